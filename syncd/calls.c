// SPDX-License-Identifier: BSD-2-Clause
#include "syncd/calls.h"

#include <errno.h>
#include <stdlib.h>

#include "lib/socket/program.h"
#include "lib/socket/seqpacket.h"
#include "syncd/core/call.h"
#include "syncd/tcp.h"

#define CALLS_MAX	256
#define CALL_TIMEOUT_MS 20000 /* the calling command may time out sooner */
#define RETRY_MS	10
#define TRIES_MAX	200

struct hf_pending_call {
	struct hf_tcp tcp;
	struct hf_calls *calls;
	LIST_ENTRY(hf_pending_call) link;
	struct hf_call *call;
	struct hf_call_request request;
	uint32_t ticket, tries;
	struct hf_connection *client;
};

static void end_call(struct hf_pending_call *c)
{
	LIST_REMOVE(c, link);
	c->calls->count--;
	hf_call_free(c->call);
	hf_tcp_close(&c->tcp);
}

void hf_calls_refuse(struct hf_connection *client, uint32_t ticket, const char *reason)
{
	Holdfast__CallAnswer body = HOLDFAST__CALL_ANSWER__INIT;

	body.ticket = ticket;
	body.error = (char *)reason;
	hf_connection_send_body(client, &body.base);
}

static void fail_call(void *pending, int err)
{
	struct hf_pending_call *c = pending;
	const char *reason = err == UV_EOF     ? HF_PROGRAM_SILENT
			     : err == -ETIME   ? "it has not answered in time"
			     : err == -EBADMSG ? "its answer was not authentic"
					       : uv_strerror(err);

	hf_calls_refuse(c->client, c->ticket, reason);
	end_call(c);
}

_Static_assert(HF_CALL_ANSWER_MAX + 64 <= HF_ANSWER_MAX, "every answer can be passed on");

/* Passes the answer to the client, or tries again soon if the client can't take it now. */
static void deliver_answer(uv_timer_t *timer)
{
	struct hf_pending_call *c = timer->data;
	Holdfast__CallAnswer body = HOLDFAST__CALL_ANSWER__INIT;

	body.ticket = c->ticket;
	body.message = (ProtobufCBinaryData){ c->call->length, c->call->answer };
	if (hf_connection_send_body(c->client, &body.base) == 0 || ++c->tries == TRIES_MAX)
		end_call(c);
	else
		uv_timer_start(timer, deliver_answer, RETRY_MS, 0);
}

static void on_call_bytes(void *pending, const uint8_t *bytes, size_t length)
{
	struct hf_pending_call *c = pending;
	int result = hf_call_receive(c->call, bytes, length);

	if (result < 0) {
		fail_call(c, result);
	} else if (result) {
		uv_read_stop((uv_stream_t *)&c->tcp.handle);
		deliver_answer(&c->tcp.timer);
	}
}

static const char *describe_error(int err)
{
	switch (err) {
	case -ENOENT:
		return "it is not a live member of the cluster";
	case -EMSGSIZE:
		return "the question is too long";
	case -EAGAIN:
		return "this node's syncd has too many open questions";
	default:
		return "out of memory";
	}
}

void hf_calls_start(struct hf_calls *calls, const Holdfast__CallAsk *request,
		    struct hf_connection *client)
{
	struct hf_pending_call *c = calls->count < CALLS_MAX ? calloc(1, sizeof(*c)) : NULL;
	int err = calls->count < CALLS_MAX ? -ENOMEM : -EAGAIN;

	if (c)
		err = hf_call_new(calls->syncd->sync, request->node, request->program,
				  request->message.data, request->message.len, hf_now_us(),
				  &c->call, &c->request);
	if (err) {
		free(c);
		hf_calls_refuse(client, request->ticket, describe_error(err));
		return;
	}
	c->calls = calls;
	c->ticket = request->ticket;
	c->client = client;
	c->tcp = (struct hf_tcp){ .on_data = on_call_bytes, .on_error = fail_call };
	hf_tcp_init(&c->tcp, &calls->syncd->loop);
	hf_tcp_set_timeout(&c->tcp, CALL_TIMEOUT_MS);
	LIST_INSERT_HEAD(&calls->all, c, link);
	calls->count++;
	err = hf_tcp_send_request(&c->tcp, &c->request.to, c->request.bytes, c->request.length);
	if (err)
		fail_call(c, err);
}

void hf_calls_cancel(struct hf_calls *calls, const struct hf_connection *client)
{
	struct hf_pending_call *next;

	for (struct hf_pending_call *c = LIST_FIRST(&calls->all); c; c = next) {
		next = LIST_NEXT(c, link);
		if (c->client == client)
			end_call(c);
	}
}
