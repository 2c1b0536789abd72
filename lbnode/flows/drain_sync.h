/* SPDX-License-Identifier: BSD-2-Clause */
/* Shares drains and the slots of UDP exceptions with other nodes, and ends needless drains. */
#ifndef HF_LBNODE_FLOWS_DRAIN_SYNC_H
#define HF_LBNODE_FLOWS_DRAIN_SYNC_H

#include <stdbool.h>

#include "lib/base/time.h"
#include "lib/net/address.h"

struct hf_drain_sync {
	/* The caller sets these, and zeroes the rest: */
	struct hf_forwarding *forwarding;
	struct hf_flows *flows;
	struct hf_health *health;
	struct hf_sync_client *sync;
	void (*vips_changed)(void *context); /* those that this node serves */
	void (*vips_drained)(void *context, const struct hf_prefix *vips);
	void *context;

	struct hf_ms ready_at; /* syncd, for the first time */
	struct hf_ms backends_shared_at;
	uint64_t learned_digest; /* the digest of the board that was last read */
};

/* Call it in each turn, before the node can become ready. */
void hf_drain_sync_learn(struct hf_drain_sync *drains);
/* Call it in each turn, after the tables were compared with those of other nodes. */
void hf_drain_sync_share_backends(struct hf_drain_sync *drains);
/* Call it after each pass of the sweeper. */
void hf_drain_sync_publish(struct hf_drain_sync *drains);

/* The board, for the functions of forwarding/pool_kv.h. */
struct hf_kv_access hf_kv_access_of(struct hf_health *health);

#endif
