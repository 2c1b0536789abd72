/* SPDX-License-Identifier: BSD-2-Clause */
/* Holds answers back until what their requests have decided is on disk, or can't be written.
 * Functions that return false have sent no answer, and the connection must end. */
#ifndef HF_LBNODE_KEEPING_H
#define HF_LBNODE_KEEPING_H

#include <sys/queue.h>
#include <uv.h>

#include "lib/cluster/board.h"
#include "lib/socket/server.h"
#include "proto/control.pb-c.h"

/* The notices in one answer. Gossip spreads any others. */
#define HF_DECIDED_MAX 32

struct hf_keeping {
	const struct hf_lbnode *lbnode;
	struct hf_check_runner *checking; /* whose health has the board */
	TAILQ_HEAD(, hf_held_answer) held;
	uv_timer_t timer;
};

void hf_keeping_start(struct hf_keeping *keeping, const struct hf_lbnode *lbnode,
		      struct hf_check_runner *checking);
void hf_keeping_stop(struct hf_keeping *keeping);

/* Saves the board, and then answers with a Result that has these notices. The first function takes
 * its other fields from `body`. */
bool hf_keeping_answer_result(struct hf_keeping *keeping, Holdfast__Result body,
			      const struct hf_notice *const *notices, uint32_t count,
			      struct hf_connection *to);
bool hf_keeping_answer_decided(struct hf_keeping *keeping, const struct hf_notice *const *notices,
			       uint32_t count, struct hf_connection *to);
/* Takes another node's notices, saves the board, and then answers with a Result. */
bool hf_keeping_answer_spread(struct hf_keeping *keeping, const Holdfast__Spread *spread,
			      struct hf_connection *to);
/* Saves the board, and then answers with a Done. That has no error if the board can't be
 * written, since the configuration file is on disk already. */
void hf_keeping_answer_done(struct hf_keeping *keeping, const char *remark, const char *warning,
			    struct hf_later to);

#endif
