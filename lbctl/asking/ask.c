// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/asking/ask.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "lbctl/message.h"
#include "lbctl/memory.h"
#include "lib/base/format.h"
#include "lib/socket/client.h"
#include "lib/socket/last_error.h"

#define AT_ONCE 200 /* syncd accepts 256 open calls */

/* Questions that are sent together. */
struct hf_question_round {
	uv_loop_t loop;
	uv_timer_t timer;
	struct hf_question_to *questions;
	uint32_t count, open;
	uint32_t open_before;	 /* `open` at the last run of the timer */
	struct hf_client *syncd; /* forwards questions to other nodes */
	const char *instance;
	bool is_syncd_there;
};

void hf_ask_program(struct hf_question_to *q, Holdfast__Program program, const char *name,
		    const ProtobufCMessage *body)
{
	HF_SCOPED ProtobufCMessage *message =
		hf_message_new(hf_program_find(program)->request_type);

	hf_message_set_body(message, name, body);
	q->program = program;
	q->length = protobuf_c_message_get_packed_size(message);
	if (q->length <= sizeof(q->message))
		protobuf_c_message_pack(message, q->message);
	else
		q->length = 0;
}

void hf_ask_lbnode(struct hf_question_to *q, const char *name, const ProtobufCMessage *body)
{
	hf_ask_program(q, HOLDFAST__PROGRAM__PROGRAM_LBNODE, name, body);
}

void *hf_answer_body(const struct hf_question_to *q, const char *name)
{
	void **body = q->answer ? hf_message_field(q->answer, name) : NULL;

	return body ? *body : NULL;
}

/* `why` is "" if the question has got its answer. */
static void end_question(struct hf_question_to *q, const char *why)
{
	if (q->answer)
		hf_message_sanitize(q->answer);
	snprintf(q->why, sizeof(q->why), "%s", why);
	q->over = true;
	if (--q->asking->open == 0)
		uv_stop(&q->asking->loop);
}

/* Daemons hang up on users who may not ask. Root always may, so its daemon has just ended. */
static enum hf_query_failure silence_of(int err)
{
	if (err == -ECONNRESET || err == -EPIPE)
		return geteuid() ? HF_QUERY_DENIED : HF_QUERY_NOT_RUNNING;
	if (err == -ENOENT || err == -ECONNREFUSED)
		return HF_QUERY_NOT_RUNNING;
	if (err == -EACCES || (err == -ENODATA && geteuid()))
		return HF_QUERY_DENIED;
	return HF_QUERY_OTHER_ERROR;
}

static const char *why_not(int err)
{
	if (silence_of(err) == HF_QUERY_NOT_RUNNING)
		return "it does not run";
	if (err == -ENODATA)
		return geteuid() ? "permission denied; use sudo"
				 : "it does not know this request; does it have another version?";
	if (silence_of(err) == HF_QUERY_DENIED)
		return "permission denied; use sudo, or join the group holdfast";
	if (err == -EAGAIN)
		return "it hangs: it accepts no connections";
	return err == -EBADMSG ? "invalid answer; does it have another version?" : strerror(-err);
}

static void ask_here(void *context, const Holdfast__NodeHello *hello)
{
	struct hf_question_to *q = context;
	int err = hf_client_send_packed(q->client, q->message, q->length);

	(void)hello;
	if (err)
		hf_client_disconnect(q->client, err);
}

static void take_local_answer(void *context, const ProtobufCMessage *answer)
{
	struct hf_question_to *q = context;

	if (q->over)
		return;
	hf_client_retain_message(q->client);
	q->answer = (ProtobufCMessage *)answer;
	end_question(q, "");
}

static void lose_program(void *context, int err)
{
	struct hf_question_to *q = context;
	char words[HF_LAST_ERROR_SIZE] = "";

	if (q->over)
		return;
	q->silence = silence_of(err);
	if (q->silence == HF_QUERY_NOT_RUNNING)
		hf_last_error_load(q->program, q->asking->instance, words);
	end_question(q, HF_FORMAT("%s%s%.120s", why_not(err), words[0] ? "; its last error: " : "",
				  words));
}

static void ask_there(struct hf_question_round *a, struct hf_question_to *q)
{
	Holdfast__ToSync message = HOLDFAST__TO_SYNC__INIT;
	Holdfast__CallAsk call = HOLDFAST__CALL_ASK__INIT;
	int err;

	call.ticket = q - a->questions;
	call.node = q->node;
	call.program = q->program;
	call.message.data = q->message;
	call.message.len = q->length;
	message.body_case = HOLDFAST__TO_SYNC__BODY_CALL;
	message.call = &call;
	err = hf_client_send(a->syncd, &message.base);
	if (err)
		end_question(q, why_not(err));
}

static void ask_all_there(void *context, const Holdfast__NodeHello *hello)
{
	struct hf_question_round *a = context;

	(void)hello;
	a->is_syncd_there = true;
	for (uint32_t i = 0; i < a->count; i++)
		if (!a->questions[i].local && !a->questions[i].over)
			ask_there(a, &a->questions[i]);
}

static void take_call(void *context, const ProtobufCMessage *any)
{
	const Holdfast__FromSync *message = (const Holdfast__FromSync *)any;
	const struct hf_question_round *a = context;
	const Holdfast__CallAnswer *call = message->call;
	struct hf_question_to *q;

	if (message->body_case != HOLDFAST__FROM_SYNC__BODY_CALL || call->ticket >= a->count)
		return;
	q = &a->questions[call->ticket];
	if (q->local || q->over)
		return;
	if (!call->error[0])
		q->answer = protobuf_c_message_unpack(hf_program_find(q->program)->reply_type, NULL,
						      call->message.len, call->message.data);
	end_question(q, q->answer || call->error[0] ? call->error : why_not(-EBADMSG));
}

static void lose_syncd(void *context, int err)
{
	const struct hf_question_round *a = context;

	(void)err;
	for (uint32_t i = 0; i < a->count; i++)
		if (!a->questions[i].local && !a->questions[i].over)
			end_question(&a->questions[i],
				     a->is_syncd_there ? "this node's syncd has stopped meanwhile"
						       : "can't reach this node's syncd, which "
							 "forwards requests to other nodes");
}

/* libuv runs timers before it reads sockets. If this process was delayed, answers may be waiting,
 * so the time is up only when a further round has brought none. */
static void on_time_up(uv_timer_t *timer)
{
	struct hf_question_round *a = timer->data;

	if (a->open == a->open_before) {
		uv_stop(&a->loop);
		return;
	}
	a->open_before = a->open;
	uv_timer_start(timer, on_time_up, 1, 0);
}

static void begin_question(struct hf_question_round *a, struct hf_question_to *q)
{
	static const struct hf_client_callbacks here = { .once = true,
							 .on_connect = ask_here,
							 .on_message = take_local_answer,
							 .on_disconnect = lose_program };
	static const struct hf_client_callbacks there = { .once = true,
							  .on_connect = ask_all_there,
							  .on_message = take_call,
							  .on_disconnect = lose_syncd };

	q->asking = a;
	q->answer = NULL;
	q->client = NULL;
	q->over = false;
	q->silence = HF_QUERY_OTHER_ERROR;
	if (!q->length)
		end_question(q, "the question is too long");
	else if (q->local)
		q->client = hf_client_new(&a->loop, q->program, a->instance, &here, q);
	else if (!a->syncd)
		a->syncd = hf_client_new(&a->loop, HOLDFAST__PROGRAM__PROGRAM_SYNCD, a->instance,
					 &there, a);
}

static void ask_some(const char *instance, struct hf_question_to *questions, uint32_t count,
		     uint32_t patience_ms)
{
	struct hf_question_round a = {
		.questions = questions, .count = count, .open = count, .instance = instance
	};

	uv_loop_init(&a.loop);
	uv_timer_init(&a.loop, &a.timer);
	a.timer.data = &a;
	uv_timer_start(&a.timer, on_time_up, patience_ms, 0);
	for (uint32_t i = 0; i < count; i++)
		begin_question(&a, &questions[i]);
	uv_run(&a.loop, UV_RUN_DEFAULT);
	for (uint32_t i = 0; i < count; i++) {
		if (!questions[i].over) {
			questions[i].silence = HF_QUERY_TIMED_OUT;
			end_question(&questions[i], HF_FORMAT("it has not answered within %.3g s",
							      patience_ms / 1000.0));
		}
		hf_client_free(questions[i].client);
	}
	hf_client_free(a.syncd);
	uv_close((uv_handle_t *)&a.timer, NULL);
	while (uv_run(&a.loop, UV_RUN_DEFAULT))
		;
	uv_loop_close(&a.loop);
}

void hf_ask(const char *instance, struct hf_question_to *questions, uint32_t count,
	    uint32_t patience_ms)
{
	for (uint32_t i = 0; i < count; i += AT_ONCE)
		ask_some(instance, questions + i, count - i < AT_ONCE ? count - i : AT_ONCE,
			 patience_ms);
}

void hf_ask_free(struct hf_question_to *questions, uint32_t count)
{
	for (uint32_t i = 0; i < count; i++)
		if (questions[i].answer)
			protobuf_c_message_free_unpacked(questions[i].answer, NULL);
}
