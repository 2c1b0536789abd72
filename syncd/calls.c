// SPDX-License-Identifier: BSD-2-Clause
#include "syncd/calls.h"

#include <errno.h>
#include <stdlib.h>

#include "lib/socket/program.h"
#include "lib/socket/seqpacket.h"
#include "syncd/core/call.h"
#include "syncd/tcp.h"

#define CALLS_MAX   256
#define PATIENCE_MS 20000 /* commands may give up sooner */
#define AGAIN_MS    10
#define TRIES_MAX   200

struct hf_calling {
	struct hf_tcp tcp;
	struct hf_calls *calls;
	LIST_ENTRY(hf_calling) link;
	struct hf_call *call;
	struct hf_call_request request;
	uint32_t ticket, tries;
	struct hf_connection *asker;
};

static void end_call(struct hf_calling *c)
{
	LIST_REMOVE(c, link);
	c->calls->count--;
	free(c->call);
	hf_tcp_end(&c->tcp);
}

void hf_calls_refuse(struct hf_connection *asker, uint32_t ticket, const char *why)
{
	Holdfast__CallAnswer body = HOLDFAST__CALL_ANSWER__INIT;

	body.ticket = ticket;
	body.error = (char *)why;
	hf_connection_send_body(asker, &body.base);
}

static void fail_call(void *calling, int err)
{
	struct hf_calling *c = calling;
	const char *why = err == UV_EOF	    ? HF_PROGRAM_SILENT
			  : err == -ETIME   ? "it has not answered in time"
			  : err == -EBADMSG ? "its answer was not authentic"
					    : uv_strerror(err);

	hf_calls_refuse(c->asker, c->ticket, why);
	end_call(c);
}

_Static_assert(HF_CALL_ANSWER_MAX + 64 <= HF_PACKET_MAX, "every answer fits a packet");

/* Passes the answer to the client, or tries again soon if the client can't take it now. */
static void deliver_answer(uv_timer_t *timer)
{
	struct hf_calling *c = timer->data;
	Holdfast__CallAnswer body = HOLDFAST__CALL_ANSWER__INIT;

	body.ticket = c->ticket;
	body.message = (ProtobufCBinaryData){ c->call->length, c->call->answer };
	if (hf_connection_send_body(c->asker, &body.base) == 0 || ++c->tries == TRIES_MAX)
		end_call(c);
	else
		uv_timer_start(timer, deliver_answer, AGAIN_MS, 0);
}

static void on_call_bytes(void *calling, const uint8_t *bytes, size_t length)
{
	struct hf_calling *c = calling;
	int taken = hf_call_receive(c->call, bytes, length);

	if (taken < 0) {
		fail_call(c, taken);
	} else if (taken) {
		uv_read_stop((uv_stream_t *)&c->tcp.handle);
		deliver_answer(&c->tcp.timer);
	}
}

static const char *why_not(int err)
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

void hf_calls_make(struct hf_calls *calls, const Holdfast__CallAsk *ask,
		   struct hf_connection *asker)
{
	struct hf_calling *c = calls->count < CALLS_MAX ? calloc(1, sizeof(*c)) : NULL;
	int err = calls->count < CALLS_MAX ? -ENOMEM : -EAGAIN;

	if (c)
		err = hf_call_new(calls->host->sync, ask->node, ask->program, ask->message.data,
				  ask->message.len, hf_now_us(), &c->call, &c->request);
	if (err) {
		free(c);
		hf_calls_refuse(asker, ask->ticket, why_not(err));
		return;
	}
	c->calls = calls;
	c->ticket = ask->ticket;
	c->asker = asker;
	c->tcp = (struct hf_tcp){ .take = on_call_bytes, .fail = fail_call };
	hf_tcp_init(&c->tcp, &calls->host->loop);
	hf_tcp_limit(&c->tcp, PATIENCE_MS);
	LIST_INSERT_HEAD(&calls->all, c, link);
	calls->count++;
	err = hf_tcp_ask(&c->tcp, &c->request.to, c->request.bytes, c->request.length);
	if (err)
		fail_call(c, err);
}

void hf_calls_cancel(struct hf_calls *calls, const struct hf_connection *asker)
{
	struct hf_calling *next;

	for (struct hf_calling *c = LIST_FIRST(&calls->all); c; c = next) {
		next = LIST_NEXT(c, link);
		if (c->asker == asker)
			end_call(c);
	}
}
