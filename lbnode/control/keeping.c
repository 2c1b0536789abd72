// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/control/keeping.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "lbnode/control/answer.h"
#include "lbnode/health/runner.h"
#include "lbnode/keep/notices_file.h"
#include "lbnode/keep/state_file.h"
#include "lbnode/lbnode.h"
#include "proto/notice.h"

#define LOOK_MS 2
/* lbctl waits for 5 s, and a reload has taken some of that. */
#define RESULT_MS 4000
#define DONE_MS	  2000

struct hf_held_answer {
	TAILQ_ENTRY(hf_held_answer) link;
	struct hf_later to;
	uint64_t mark;
	struct hf_ms until;
	Holdfast__FromNode *message;
};

static void free_held(struct hf_keeping *k, struct hf_held_answer *held)
{
	TAILQ_REMOVE(&k->held, held, link);
	holdfast__from_node__free_unpacked(held->message, NULL);
	free(held);
}

/* The text is lent to the message, which frees all that it has. */
static void send_held(const struct hf_held_answer *held, int err)
{
	Holdfast__FromNode *message = held->message;
	char **field = message->body_case == HOLDFAST__FROM_NODE__BODY_RESULT
			       ? &message->result->keep_error
			       : &message->done->keep_error;
	char *own = *field;

	if (err)
		*field = err == -EINPROGRESS ? "the disk is too slow" : strerror(-err);
	hf_later_answer(&held->to, &message->base);
	*field = own;
}

static void on_disk_look(uv_timer_t *timer)
{
	struct hf_keeping *k = timer->data;

	for (struct hf_held_answer *held = TAILQ_FIRST(&k->held), *next; held; held = next) {
		const int err = hf_state_outcome(held->mark);

		next = TAILQ_NEXT(held, link);
		if (err == -EINPROGRESS && hf_now().ms < held->until.ms)
			continue;
		send_held(held, err);
		free_held(k, held);
	}
	if (TAILQ_EMPTY(&k->held))
		uv_timer_stop(timer);
}

/* Returns NULL without memory. */
static Holdfast__FromNode *copy_answer(const ProtobufCMessage *message)
{
	uint8_t *bytes = malloc(protobuf_c_message_get_packed_size(message));
	Holdfast__FromNode *copy = NULL;

	if (bytes)
		copy = holdfast__from_node__unpack(NULL, protobuf_c_message_pack(message, bytes),
						   bytes);
	free(bytes);
	return copy;
}

static bool hold_answer(struct hf_keeping *k, const ProtobufCMessage *message, struct hf_later to,
			int64_t patience_ms)
{
	struct hf_held_answer *held = calloc(1, sizeof(*held));

	if (held)
		held->message = copy_answer(message);
	if (!held || !held->message) {
		free(held);
		return false;
	}
	hf_notices_save(k->lbnode->instance, hf_health_board(k->checking->health));
	held->to = to;
	held->mark = hf_state_mark();
	held->until.ms = hf_now().ms + patience_ms;
	TAILQ_INSERT_TAIL(&k->held, held, link);
	if (!uv_is_active((uv_handle_t *)&k->timer))
		uv_timer_start(&k->timer, on_disk_look, LOOK_MS, LOOK_MS);
	return true;
}

bool hf_keeping_answer_result(struct hf_keeping *k, Holdfast__Result body,
			      const struct hf_notice *const *notices, uint32_t count,
			      struct hf_connection *to)
{
	Holdfast__Notice decided[HF_DECIDED_MAX], *list[HF_DECIDED_MAX];

	for (uint32_t i = 0; i < count; i++) {
		hf_notice_write(&decided[i], notices[i]);
		list[i] = &decided[i];
	}
	body.decided = list;
	body.n_decided = count;
	return hold_answer(k, HF_ANSWER(RESULT, result, &body), hf_connection_later(to), RESULT_MS);
}

bool hf_keeping_answer_decided(struct hf_keeping *k, const struct hf_notice *const *notices,
			       uint32_t count, struct hf_connection *to)
{
	const Holdfast__Result body = HOLDFAST__RESULT__INIT;

	return hf_keeping_answer_result(k, body, notices, count, to);
}

bool hf_keeping_answer_spread(struct hf_keeping *k, const Holdfast__Spread *spread,
			      struct hf_connection *to)
{
	struct hf_health *health = k->checking->health;
	Holdfast__Result refusal = HOLDFAST__RESULT__INIT;
	struct hf_notice notice;

	for (size_t i = 0; i < spread->n_notices; i++) {
		const struct hf_notice *kept;

		if (!hf_notice_read(spread->notices[i], &notice))
			return false;
		hf_health_merge_entries(health, &notice, 1, hf_now());
		kept = hf_board_find(hf_health_board(health), notice.key, notice.key_length);
		if (!kept || kept->version < notice.version)
			refusal.error = "it has no room for more notices";
	}
	hf_check_runner_reschedule(k->checking);
	if (refusal.error[0])
		return hf_connection_send(to, HF_ANSWER(RESULT, result, &refusal)) == 0;
	return hf_keeping_answer_decided(k, NULL, 0, to);
}

void hf_keeping_answer_done(struct hf_keeping *k, const char *remark, const char *warning,
			    struct hf_later to)
{
	Holdfast__Done body = HOLDFAST__DONE__INIT;

	body.remark = (char *)remark;
	body.warning = (char *)warning;
	if (!hold_answer(k, HF_ANSWER(DONE, done, &body), to, DONE_MS))
		hf_later_answer(&to, HF_ANSWER(DONE, done, &body));
}

void hf_keeping_start(struct hf_keeping *k, const struct hf_lbnode *lbnode,
		      struct hf_check_runner *checking)
{
	k->lbnode = lbnode;
	k->checking = checking;
	TAILQ_INIT(&k->held);
	uv_timer_init(lbnode->loop, &k->timer);
	k->timer.data = k;
}

void hf_keeping_stop(struct hf_keeping *k)
{
	for (struct hf_held_answer *held = TAILQ_FIRST(&k->held), *next; held; held = next) {
		next = TAILQ_NEXT(held, link);
		free_held(k, held);
	}
	uv_close((uv_handle_t *)&k->timer, NULL);
}
