// SPDX-License-Identifier: BSD-2-Clause
/*
 * Defers replies to lbctl until the request's effect is on disk, so that a success survives a
 * crash. The effect is in the gossiped key-value (KV) store, which another thread writes
 * (state_file.h). A timer polls that thread. If the write fails or takes too long, the reply says
 * so in its field `keep_error`.
 *
 * There are two kinds of reply: a Result lists the KV entries that a command has made, and a Done
 * ends a configuration change.
 */
#include "lbnode/control/deferred_reply.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "lbnode/control/answer.h"
#include "lbnode/health/runner.h"
#include "lbnode/lbnode.h"
#include "lbnode/persist/kv_file.h"
#include "lbnode/persist/state_file.h"
#include "proto/kv_message.h"

#define POLL_MS 2
/* How long a reply waits for the disk. lbctl gives up after 5 s. A Done waits less, since the
 * reload before it has used part of that time. */
#define RESULT_TIMEOUT_MS 4000
#define DONE_TIMEOUT_MS	  2000

struct hf_queued_reply {
	TAILQ_ENTRY(hf_queued_reply) link;
	struct hf_deferred_reply to;
	/* Sequence number of the last save that must reach the disk before the reply is sent. */
	uint64_t save_sequence;
	struct hf_ms deadline;
	Holdfast__FromNode *message;
};

static void free_reply(struct hf_reply_queue *replies, struct hf_queued_reply *reply)
{
	TAILQ_REMOVE(&replies->pending, reply, link);
	holdfast__from_node__free_unpacked(reply->message, NULL);
	free(reply);
}

/* Sends the reply. If `err` is not 0, its text is put into the message's `keep_error` field. That
 * field gets its original string back afterwards, since freeing the message frees all its
 * strings. */
static void send_reply(const struct hf_queued_reply *reply, int err)
{
	Holdfast__FromNode *message = reply->message;
	char **field = message->body_case == HOLDFAST__FROM_NODE__BODY_RESULT
			       ? &message->result->keep_error
			       : &message->done->keep_error;
	char *original = *field;

	if (err)
		*field = err == -EINPROGRESS ? "the disk is too slow" : strerror(-err);
	hf_deferred_reply_send(&reply->to, &message->base);
	*field = original;
}

/* Sends the replies whose write has finished, has failed or has timed out. */
static void on_poll_timer(uv_timer_t *timer)
{
	struct hf_reply_queue *replies = timer->data;

	for (struct hf_queued_reply *reply = TAILQ_FIRST(&replies->pending), *next; reply;
	     reply = next) {
		const int err = hf_state_write_status(reply->save_sequence);

		next = TAILQ_NEXT(reply, link);
		if (err == -EINPROGRESS && hf_now().ms < reply->deadline.ms)
			continue;
		send_reply(reply, err);
		free_reply(replies, reply);
	}
	if (TAILQ_EMPTY(&replies->pending))
		uv_timer_stop(timer);
}

/* Returns a deep copy, or NULL if out of memory. */
static Holdfast__FromNode *copy_message(const ProtobufCMessage *message)
{
	uint8_t *bytes = malloc(protobuf_c_message_get_packed_size(message));
	Holdfast__FromNode *copy = NULL;

	if (bytes)
		copy = holdfast__from_node__unpack(NULL, protobuf_c_message_pack(message, bytes),
						   bytes);
	free(bytes);
	return copy;
}

/* Starts to save the KV store, and queues a copy of the message until the store is on disk. Returns
 * false if out of memory. */
static bool defer_reply(struct hf_reply_queue *replies, const ProtobufCMessage *message,
			struct hf_deferred_reply to, int64_t timeout_ms)
{
	struct hf_queued_reply *reply = calloc(1, sizeof(*reply));

	if (reply)
		reply->message = copy_message(message);
	if (!reply || !reply->message) {
		free(reply);
		return false;
	}
	hf_kv_file_save(replies->lbnode->instance, hf_shared_store(replies->shared));
	reply->to = to;
	reply->save_sequence = hf_state_last_seq();
	reply->deadline.ms = hf_now().ms + timeout_ms;
	TAILQ_INSERT_TAIL(&replies->pending, reply, link);
	if (!uv_is_active((uv_handle_t *)&replies->timer))
		uv_timer_start(&replies->timer, on_poll_timer, POLL_MS, POLL_MS);
	return true;
}

bool hf_defer_result(struct hf_reply_queue *replies, Holdfast__Result body,
		     const struct hf_kv_entry *const *entries, uint32_t count,
		     struct hf_connection *to)
{
	Holdfast__Notice packed[HF_REPLY_ENTRIES_MAX], *list[HF_REPLY_ENTRIES_MAX];

	for (uint32_t i = 0; i < count; i++) {
		hf_kv_entry_to_message(&packed[i], entries[i]);
		list[i] = &packed[i];
	}
	body.decided = list;
	body.n_decided = count;
	return defer_reply(replies, HF_ANSWER(RESULT, result, &body), hf_connection_defer_reply(to),
			   RESULT_TIMEOUT_MS);
}

bool hf_defer_entries(struct hf_reply_queue *replies, const struct hf_kv_entry *const *entries,
		      uint32_t count, struct hf_connection *to)
{
	const Holdfast__Result body = HOLDFAST__RESULT__INIT;

	return hf_defer_result(replies, body, entries, count, to);
}

/* Handles a Spread message, by which lbctl passes on the KV entries (`notices`) that a command has
 * made on another node. Returns false if the connection must be closed. */
bool hf_answer_spread(struct hf_reply_queue *replies, const Holdfast__Spread *spread,
		      struct hf_connection *to)
{
	Holdfast__Result refusal = HOLDFAST__RESULT__INIT;
	struct hf_kv_entry entry;

	for (size_t i = 0; i < spread->n_notices; i++) {
		const struct hf_kv_entry *stored;

		if (!hf_kv_entry_from_message(spread->notices[i], &entry))
			return false;
		hf_shared_merge(replies->shared, &entry, 1, hf_now());
		stored = hf_kv_find(hf_shared_store(replies->shared), entry.key, entry.key_length);
		/* If the store has neither this version nor a newer one now, it is full. */
		if (!stored || stored->version < entry.version)
			refusal.error = "it has no room for more notices";
	}
	hf_check_runner_reschedule(replies->check_runner);
	if (refusal.error[0])
		return hf_connection_send(to, HF_ANSWER(RESULT, result, &refusal)) == 0;
	return hf_defer_entries(replies, NULL, 0, to);
}

void hf_defer_done(struct hf_reply_queue *replies, const char *remark, const char *warning,
		   struct hf_deferred_reply to)
{
	Holdfast__Done body = HOLDFAST__DONE__INIT;

	body.remark = (char *)remark;
	body.warning = (char *)warning;
	/* Out of memory: reply at once, since the change itself has succeeded. */
	if (!defer_reply(replies, HF_ANSWER(DONE, done, &body), to, DONE_TIMEOUT_MS))
		hf_deferred_reply_send(&to, HF_ANSWER(DONE, done, &body));
}

void hf_reply_queue_init(struct hf_reply_queue *replies, const struct hf_lbnode *lbnode,
			 struct hf_shared_state *shared, struct hf_check_runner *check_runner)
{
	replies->lbnode = lbnode;
	replies->shared = shared;
	replies->check_runner = check_runner;
	TAILQ_INIT(&replies->pending);
	uv_timer_init(lbnode->loop, &replies->timer);
	replies->timer.data = replies;
}

void hf_reply_queue_stop(struct hf_reply_queue *replies)
{
	for (struct hf_queued_reply *reply = TAILQ_FIRST(&replies->pending), *next; reply;
	     reply = next) {
		next = TAILQ_NEXT(reply, link);
		free_reply(replies, reply);
	}
	uv_close((uv_handle_t *)&replies->timer, NULL);
}
