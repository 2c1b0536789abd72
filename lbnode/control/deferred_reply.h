/* SPDX-License-Identifier: BSD-2-Clause */
/* Defers the reply to an operator's request until its effect is on disk, or the write has failed.
 * The effect is a set of entries in the gossiped key-value (KV) store, such as an override. If a
 * function returns false, it has sent no reply, and the connection must be closed. */
#ifndef HF_LBNODE_CONTROL_DEFERRED_REPLY_H
#define HF_LBNODE_CONTROL_DEFERRED_REPLY_H

#include <sys/queue.h>
#include <uv.h>

#include "lib/cluster/kv_store.h"
#include "lib/socket/server.h"
#include "proto/control.pb-c.h"

/* Limit on the KV entries in one reply. lbctl passes a reply's entries on to the other nodes; any
 * further ones reach them by gossip. */
#define HF_REPLY_ENTRIES_MAX 32

struct hf_reply_queue {
	const struct hf_lbnode *lbnode;
	struct hf_shared_state *shared;
	struct hf_check_runner *check_runner; /* merged entries can make health checks due */
	TAILQ_HEAD(, hf_queued_reply) pending;
	/* Polls the state of the write while replies are pending. */
	uv_timer_t timer;
};

void hf_reply_queue_init(struct hf_reply_queue *replies, const struct hf_lbnode *lbnode,
			 struct hf_shared_state *shared, struct hf_check_runner *check_runner);
void hf_reply_queue_stop(struct hf_reply_queue *replies);

/* These two functions save the KV store, and then reply with a Result message that lists `entries`.
 * hf_defer_result() copies the Result's other fields from `body`. */
bool hf_defer_result(struct hf_reply_queue *replies, Holdfast__Result body,
		     const struct hf_kv_entry *const *entries, uint32_t count,
		     struct hf_connection *to);
bool hf_defer_entries(struct hf_reply_queue *replies, const struct hf_kv_entry *const *entries,
		      uint32_t count, struct hf_connection *to);
/* When a command has made KV entries on one node, lbctl sends them to the others in a Spread
 * message. This function merges them, saves the store, and then replies with a Result. */
bool hf_answer_spread(struct hf_reply_queue *replies, const Holdfast__Spread *spread,
		      struct hf_connection *to);
/* Saves the KV store after a configuration change, and then replies with a Done message. If the
 * store can't be written, the message still has no `error`, since the configuration file itself is
 * on disk already. */
void hf_defer_done(struct hf_reply_queue *replies, const char *remark, const char *warning,
		   struct hf_deferred_reply to);

#endif
