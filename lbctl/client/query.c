// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/client/query.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "lbctl/message.h"
#include "lbctl/memory.h"
#include "lib/base/format.h"
#include "lib/socket/client.h"
#include "lib/socket/last_error.h"

#define MAX_BATCH_SIZE 200 /* syncd accepts at most 256 pending calls to other nodes */

/* Queries that are sent together. */
struct hf_query_batch {
	uv_loop_t loop;
	uv_timer_t timer;
	struct hf_daemon_query *queries;
	uint32_t count, pending;
	uint32_t previous_pending; /* `pending` when the timer last fired */
	struct hf_client *syncd;   /* forwards queries to other nodes */
	const char *instance;
	bool is_syncd_connected;
};

void hf_query_set_request(struct hf_daemon_query *q, Holdfast__Program program, const char *name,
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

void hf_query_set_lbnode_request(struct hf_daemon_query *q, const char *name,
				 const ProtobufCMessage *body)
{
	hf_query_set_request(q, HOLDFAST__PROGRAM__PROGRAM_LBNODE, name, body);
}

void *hf_answer_body(const struct hf_daemon_query *q, const char *name)
{
	void **body = q->answer ? hf_message_field(q->answer, name) : NULL;

	return body ? *body : NULL;
}

/* Marks the query as done, and stops the loop after the batch's last one. `error` is "" if the
 * query was answered. */
static void finish_query(struct hf_daemon_query *q, const char *error)
{
	if (q->answer)
		hf_message_sanitize(q->answer);
	snprintf(q->error, sizeof(q->error), "%s", error);
	q->done = true;
	if (--q->batch->pending == 0)
		uv_stop(&q->batch->loop);
}

/* Daemons close the connection of users who lack permission. Root always has permission, so for
 * root a closed connection means that the daemon has just exited. */
static enum hf_query_failure classify_error(int err)
{
	if (err == -ECONNRESET || err == -EPIPE)
		return geteuid() ? HF_QUERY_DENIED : HF_QUERY_NOT_RUNNING;
	if (err == -ENOENT || err == -ECONNREFUSED)
		return HF_QUERY_NOT_RUNNING;
	if (err == -EACCES || (err == -ENODATA && geteuid()))
		return HF_QUERY_DENIED;
	return HF_QUERY_OTHER_ERROR;
}

static const char *describe_error(int err)
{
	if (classify_error(err) == HF_QUERY_NOT_RUNNING)
		return "it does not run";
	if (err == -ENODATA)
		return geteuid() ? "permission denied; use sudo"
				 : "it does not know this request; does it have another version?";
	if (classify_error(err) == HF_QUERY_DENIED)
		return "permission denied; use sudo, or join the group holdfast";
	if (err == -EAGAIN)
		return "it hangs: it accepts no connections";
	return err == -EBADMSG ? "invalid answer; does it have another version?" : strerror(-err);
}

static void on_local_connected(void *context, const Holdfast__NodeHello *hello)
{
	struct hf_daemon_query *q = context;
	int err = hf_client_send_packed(q->client, q->message, q->length);

	(void)hello;
	if (err)
		hf_client_disconnect(q->client, err);
}

static void on_local_answer(void *context, const ProtobufCMessage *answer)
{
	struct hf_daemon_query *q = context;

	if (q->done)
		return;
	hf_client_retain_message(q->client);
	q->answer = (ProtobufCMessage *)answer;
	finish_query(q, "");
}

static void on_local_closed(void *context, int err)
{
	struct hf_daemon_query *q = context;
	char last_error[HF_LAST_ERROR_SIZE] = "";

	if (q->done)
		return;
	q->failure = classify_error(err);
	if (q->failure == HF_QUERY_NOT_RUNNING)
		hf_last_error_load(q->program, q->batch->instance, last_error);
	finish_query(q, HF_FORMAT("%s%s%.120s", describe_error(err),
				  last_error[0] ? "; its last error: " : "", last_error));
}

static void send_remote_query(struct hf_query_batch *batch, struct hf_daemon_query *q)
{
	Holdfast__ToSync message = HOLDFAST__TO_SYNC__INIT;
	Holdfast__CallAsk call = HOLDFAST__CALL_ASK__INIT;
	int err;

	call.ticket = q - batch->queries;
	call.node = q->node_id;
	call.program = q->program;
	call.message.data = q->message;
	call.message.len = q->length;
	message.body_case = HOLDFAST__TO_SYNC__BODY_CALL;
	message.call = &call;
	err = hf_client_send(batch->syncd, &message.base);
	if (err)
		finish_query(q, describe_error(err));
}

static void on_syncd_connected(void *context, const Holdfast__NodeHello *hello)
{
	struct hf_query_batch *batch = context;

	(void)hello;
	batch->is_syncd_connected = true;
	for (uint32_t i = 0; i < batch->count; i++)
		if (!batch->queries[i].local && !batch->queries[i].done)
			send_remote_query(batch, &batch->queries[i]);
}

static void on_remote_answer(void *context, const ProtobufCMessage *any)
{
	const Holdfast__FromSync *message = (const Holdfast__FromSync *)any;
	const struct hf_query_batch *batch = context;
	const Holdfast__CallAnswer *call = message->call;
	struct hf_daemon_query *q;

	if (message->body_case != HOLDFAST__FROM_SYNC__BODY_CALL || call->ticket >= batch->count)
		return;
	q = &batch->queries[call->ticket];
	if (q->local || q->done)
		return;
	if (!call->error[0])
		q->answer = protobuf_c_message_unpack(hf_program_find(q->program)->reply_type, NULL,
						      call->message.len, call->message.data);
	finish_query(q, q->answer || call->error[0] ? call->error : describe_error(-EBADMSG));
}

static void on_syncd_closed(void *context, int err)
{
	const struct hf_query_batch *batch = context;

	(void)err;
	for (uint32_t i = 0; i < batch->count; i++)
		if (!batch->queries[i].local && !batch->queries[i].done)
			finish_query(&batch->queries[i],
				     batch->is_syncd_connected
					     ? "this node's syncd has stopped meanwhile"
					     : "can't reach this node's syncd, which "
					       "forwards requests to other nodes");
}

/* libuv runs timers before it reads sockets. If this process was delayed, answers may be waiting,
 * so the batch times out only when a further loop iteration has brought no answer. */
static void on_timeout(uv_timer_t *timer)
{
	struct hf_query_batch *batch = timer->data;

	if (batch->pending == batch->previous_pending) {
		uv_stop(&batch->loop);
		return;
	}
	batch->previous_pending = batch->pending;
	uv_timer_start(timer, on_timeout, 1, 0);
}

static void start_query(struct hf_query_batch *batch, struct hf_daemon_query *q)
{
	static const struct hf_client_callbacks local_callbacks = { .once = true,
								    .on_connect =
									    on_local_connected,
								    .on_message = on_local_answer,
								    .on_disconnect =
									    on_local_closed };
	static const struct hf_client_callbacks remote_callbacks = { .once = true,
								     .on_connect =
									     on_syncd_connected,
								     .on_message = on_remote_answer,
								     .on_disconnect =
									     on_syncd_closed };

	q->batch = batch;
	q->answer = NULL;
	q->client = NULL;
	q->done = false;
	q->failure = HF_QUERY_OTHER_ERROR;
	if (!q->length)
		finish_query(q, "the question is too long");
	else if (q->local)
		q->client = hf_client_new(&batch->loop, q->program, batch->instance,
					  &local_callbacks, q);
	else if (!batch->syncd)
		batch->syncd = hf_client_new(&batch->loop, HOLDFAST__PROGRAM__PROGRAM_SYNCD,
					     batch->instance, &remote_callbacks, batch);
}

static void run_batch(const char *instance, struct hf_daemon_query *queries, uint32_t count,
		      uint32_t timeout_ms)
{
	struct hf_query_batch batch = {
		.queries = queries, .count = count, .pending = count, .instance = instance
	};

	uv_loop_init(&batch.loop);
	uv_timer_init(&batch.loop, &batch.timer);
	batch.timer.data = &batch;
	uv_timer_start(&batch.timer, on_timeout, timeout_ms, 0);
	for (uint32_t i = 0; i < count; i++)
		start_query(&batch, &queries[i]);
	uv_run(&batch.loop, UV_RUN_DEFAULT);
	for (uint32_t i = 0; i < count; i++) {
		if (!queries[i].done) {
			queries[i].failure = HF_QUERY_TIMED_OUT;
			finish_query(&queries[i], HF_FORMAT("it has not answered within %.3g s",
							    timeout_ms / 1000.0));
		}
		hf_client_free(queries[i].client);
	}
	hf_client_free(batch.syncd);
	uv_close((uv_handle_t *)&batch.timer, NULL);
	while (uv_run(&batch.loop, UV_RUN_DEFAULT))
		;
	uv_loop_close(&batch.loop);
}

void hf_query_run(const char *instance, struct hf_daemon_query *queries, uint32_t count,
		  uint32_t timeout_ms)
{
	for (uint32_t i = 0; i < count; i += MAX_BATCH_SIZE)
		run_batch(instance, queries + i,
			  count - i < MAX_BATCH_SIZE ? count - i : MAX_BATCH_SIZE, timeout_ms);
}

void hf_query_free_answers(struct hf_daemon_query *queries, uint32_t count)
{
	for (uint32_t i = 0; i < count; i++)
		if (queries[i].answer)
			protobuf_c_message_free_unpacked(queries[i].answer, NULL);
}
