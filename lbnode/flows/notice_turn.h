/* SPDX-License-Identifier: BSD-2-Clause */
/* Shares drains and the slots of UDP exceptions with other nodes, and ends needless drains. */
#ifndef HF_LBNODE_NOTICE_TURN_H
#define HF_LBNODE_NOTICE_TURN_H

#include <stdbool.h>

#include "lib/base/time.h"
#include "lib/net/address.h"

struct hf_notice_turn {
	/* The caller sets these, and zeroes the rest: */
	struct hf_forwarding *forwarding;
	struct hf_flows *flows;
	struct hf_health *health;
	struct hf_sync_client *sync;
	void (*vips_changed)(void *context); /* those that this node serves */
	void (*vips_drained)(void *context, const struct hf_prefix *vips);
	void *context;

	struct hf_ms ready_at; /* syncd, for the first time */
	struct hf_ms spread_at;
	uint64_t learned; /* the digest of the board that was last read */
};

/* Call it in each turn, before the node can become ready. */
void hf_notices_learn(struct hf_notice_turn *turn);
/* Call it in each turn, after the tables were compared with those of other nodes. */
void hf_notices_spread_backends(struct hf_notice_turn *turn);
/* Call it after each pass of the sweeper. */
void hf_notices_share(struct hf_notice_turn *turn);

/* The board, for the functions of forwarding/pool_notices.h. */
struct hf_board_access hf_access_board(struct hf_health *health);

#endif
