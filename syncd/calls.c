// SPDX-License-Identifier: BSD-2-Clause
#include "syncd/calls.h"

#include <errno.h>
#include <stdlib.h>

#include "lib/socket/program.h"
#include "syncd/core/call.h"
#include "syncd/endpoint.h"

#define CALLS_MOST  256
#define PATIENCE_MS 20000 /* commands may give up sooner */
#define AGAIN_MS    10
#define TRIES_MOST  200

struct hf_calling {
	uv_tcp_t tcp;
	uv_connect_t connect;
	uv_write_t write;
	uv_timer_t timer;
	struct hf_calls *calls;
	LIST_ENTRY(hf_calling) link;
	struct hf_call *call;
	struct hf_call_request request;
	uint32_t ticket, tries;
	hf_calls_done done;
	void *context;
	int handles; /* not closed yet */
	uint8_t bytes[16384];
};

static void on_call_closed(uv_handle_t *handle)
{
	struct hf_calling *c = handle->data;

	if (--c->handles)
		return;
	free(c->call);
	free(c);
}

static void end_call(struct hf_calling *c)
{
	LIST_REMOVE(c, link);
	c->calls->count--;
	uv_close((uv_handle_t *)&c->tcp, on_call_closed);
	uv_close((uv_handle_t *)&c->timer, on_call_closed);
}

static void fail_call(struct hf_calling *c, const char *why)
{
	c->done(c->context, c->ticket, why, NULL, 0);
	end_call(c);
}

static void on_late(uv_timer_t *timer)
{
	fail_call(timer->data, "it has not answered in time");
}

/* Passes the answer to the client, or tries again soon if the client can't take it now. */
static void deliver_answer(uv_timer_t *timer)
{
	struct hf_calling *c = timer->data;

	if (c->done(c->context, c->ticket, NULL, c->call->answer, c->call->length) ||
	    ++c->tries == TRIES_MOST)
		end_call(c);
	else
		uv_timer_start(timer, deliver_answer, AGAIN_MS, 0);
}

static void give_room(uv_handle_t *handle, size_t suggested, uv_buf_t *room)
{
	struct hf_calling *c = handle->data;

	(void)suggested;
	*room = uv_buf_init((char *)c->bytes, sizeof(c->bytes));
}

static void on_call_bytes(uv_stream_t *stream, ssize_t got, const uv_buf_t *room)
{
	struct hf_calling *c = stream->data;
	int taken;

	(void)room;
	if (got == 0)
		return;
	if (got < 0) {
		fail_call(c, got == UV_EOF ? HF_PROGRAM_SILENT : uv_strerror((int)got));
		return;
	}
	taken = hf_call_take(c->call, c->bytes, got);
	if (taken < 0) {
		fail_call(c, "its answer was not authentic");
	} else if (taken) {
		uv_read_stop(stream);
		deliver_answer(&c->timer);
	}
}

static void on_call_connected(uv_connect_t *connect, int status)
{
	struct hf_calling *c = connect->data;
	uv_buf_t part = uv_buf_init((char *)c->request.bytes, c->request.length);

	if (uv_is_closing((uv_handle_t *)&c->tcp))
		return;
	if (status < 0)
		fail_call(c, uv_strerror(status));
	else if (uv_write(&c->write, (uv_stream_t *)&c->tcp, &part, 1, NULL) < 0 ||
		 uv_read_start((uv_stream_t *)&c->tcp, give_room, on_call_bytes) < 0)
		fail_call(c, "out of memory");
}

static void start_call(struct hf_calling *c)
{
	uv_loop_t *loop = &c->calls->host->loop;
	struct sockaddr_storage address;
	int err;

	hf_endpoint_set(&c->request.to, &address);
	c->tcp.data = c->timer.data = c->connect.data = c;
	c->handles = 2;
	uv_tcp_init(loop, &c->tcp);
	uv_timer_init(loop, &c->timer);
	uv_timer_start(&c->timer, on_late, PATIENCE_MS, 0);
	LIST_INSERT_HEAD(&c->calls->all, c, link);
	c->calls->count++;
	err = uv_tcp_connect(&c->connect, &c->tcp, (struct sockaddr *)&address, on_call_connected);
	if (err)
		fail_call(c, uv_strerror(err));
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

void hf_calls_make(struct hf_calls *calls, const Holdfast__CallAsk *ask, hf_calls_done done,
		   void *context)
{
	struct hf_calling *c = calls->count < CALLS_MOST ? calloc(1, sizeof(*c)) : NULL;
	int err = calls->count < CALLS_MOST ? -ENOMEM : -EAGAIN;

	if (c)
		err = hf_call_new(calls->host->sync, ask->node, ask->program, ask->message.data,
				  ask->message.len, hf_precise_now(), &c->call, &c->request);
	if (err) {
		free(c);
		done(context, ask->ticket, why_not(err), NULL, 0);
		return;
	}
	c->calls = calls;
	c->ticket = ask->ticket;
	c->done = done;
	c->context = context;
	start_call(c);
}

void hf_calls_cancel(struct hf_calls *calls, const void *context)
{
	struct hf_calling *next;

	for (struct hf_calling *c = LIST_FIRST(&calls->all); c; c = next) {
		next = LIST_NEXT(c, link);
		if (c->context == context)
			end_call(c);
	}
}
