/* SPDX-License-Identifier: BSD-2-Clause */
/* Holds answers back until what their requests have decided is on disk, or can't be written.
 * Functions that return false have sent no answer, and the connection must end. */
#ifndef HF_LBNODE_CONTROL_DEFERRED_REPLY_H
#define HF_LBNODE_CONTROL_DEFERRED_REPLY_H

#include <sys/queue.h>
#include <uv.h>

#include "lib/cluster/kv_store.h"
#include "lib/socket/server.h"
#include "proto/control.pb-c.h"

/* The notices in one answer. Gossip spreads any others. */
#define HF_REPLY_ENTRIES_MAX 32

struct hf_reply_queue {
	const struct hf_lbnode *lbnode;
	struct hf_check_runner *check_runner; /* whose health has the board */
	TAILQ_HEAD(, hf_queued_reply) pending;
	uv_timer_t timer;
};

void hf_reply_queue_start(struct hf_reply_queue *replies, const struct hf_lbnode *lbnode,
			  struct hf_check_runner *check_runner);
void hf_reply_queue_stop(struct hf_reply_queue *replies);

/* Saves the board, and then answers with a Result that has these notices. The first function takes
 * its other fields from `body`. */
bool hf_defer_result(struct hf_reply_queue *replies, Holdfast__Result body,
		     const struct hf_kv_entry *const *entries, uint32_t count,
		     struct hf_connection *to);
bool hf_defer_entries(struct hf_reply_queue *replies, const struct hf_kv_entry *const *entries,
		      uint32_t count, struct hf_connection *to);
/* Takes another node's notices, saves the board, and then answers with a Result. */
bool hf_answer_spread(struct hf_reply_queue *replies, const Holdfast__Spread *spread,
		      struct hf_connection *to);
/* Saves the board, and then answers with a Done. That has no error if the board can't be
 * written, since the configuration file is on disk already. */
void hf_defer_done(struct hf_reply_queue *replies, const char *remark, const char *warning,
		   struct hf_deferred_reply to);

#endif
