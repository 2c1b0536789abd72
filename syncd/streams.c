// SPDX-License-Identifier: BSD-2-Clause
#include "lib/base/format.h"
#include "lib/net/sockaddr.h"
#include "syncd/core/call.h"
#include "syncd/core/snapshot.h"
#include "syncd/streams.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "lib/base/log.h"
#include "lib/socket/caller.h"
#include "lib/socket/client.h"
#include "syncd/tcp.h"

#define BACKLOG	   128
#define SERVED_MAX 144
#define CALLS_MAX  128	 /* for calls (`lbctl status` makes five); the rest is for snapshots */
#define REQUEST_MS 3000	 /* to receive a request, or to send a chunk */
#define ANSWER_MS  20000 /* for a program to answer */

/* A stream that another node opened. */
struct served {
	struct hf_tcp tcp;
	struct hf_streams *streams;
	LIST_ENTRY(served) link;
	struct hf_request wants;
	struct hf_snapshot *snapshot; /* for HF_REQUEST_SNAPSHOT */
	ProtobufCMessage *question;   /* for HF_REQUEST_CALL */
	struct hf_client *program;    /* that is asked; NULL: it has answered */
	uint8_t request[2 + HF_SYNC_DATAGRAM_MAX];
	size_t filled;
	bool asked;			  /* the request is complete */
	uint8_t chunk[HF_CALL_REPLY_MAX]; /* a part of a snapshot, or the whole reply to a call */
};

/* The stream that this node opened. */
struct fetched {
	struct hf_tcp tcp;
	struct hf_streams *streams;
	uint8_t request[2 + HF_SYNC_DATAGRAM_MAX];
};

static void end_served(struct served *s)
{
	LIST_REMOVE(s, link);
	s->streams->served_count--;
	hf_snapshot_delete(s->snapshot);
	hf_client_free(s->program);
	protobuf_c_message_free_unpacked(s->question, NULL);
	hf_tcp_end(&s->tcp);
}

static void fail_served(void *served, int err)
{
	(void)err;
	end_served(served);
}

/* Sends so many bytes of s->chunk. False: there are none, or they can't be sent. */
static bool send_chunk(struct served *s, size_t length)
{
	hf_tcp_limit(&s->tcp, REQUEST_MS);
	return length && hf_tcp_write(&s->tcp, uv_buf_init((char *)s->chunk, length)) == 0;
}

/* A snapshot's next chunk follows when TCP has taken the last one. */
static void on_written(void *served, int err)
{
	struct served *s = served;

	if (err || !s->snapshot || !send_chunk(s, hf_snapshot_next(s->snapshot, s->chunk)))
		end_served(s);
}

static void ask_program(void *served, const Holdfast__NodeHello *hello)
{
	struct served *s = served;

	(void)hello;
	if (hf_client_send(s->program, s->question) < 0)
		hf_client_disconnect(s->program, -EAGAIN);
}

static void relay_answer(void *served, const ProtobufCMessage *answer)
{
	struct served *s = served;
	uint8_t packed[HF_CALL_ANSWER_MAX];
	size_t length = 0;

	if (protobuf_c_message_get_packed_size(answer) <= sizeof(packed))
		length = protobuf_c_message_pack(answer, packed);
	hf_client_free(s->program);
	s->program = NULL;
	if (!length || !send_chunk(s, hf_call_write_reply(&s->wants, packed, length, s->chunk)))
		end_served(s);
}

static uint32_t count_relays(const struct hf_streams *streams)
{
	uint32_t count = 0;

	for (const struct served *s = LIST_FIRST(&streams->served); s; s = LIST_NEXT(s, link))
		count += s->question != NULL;
	return count;
}

/* Passes a call's question to a program of this node. False: it can't be asked. */
static bool start_relay(struct served *s, struct hf_host *host)
{
	static const struct hf_client_callbacks calls = {
		.once = true,
		.on_connect = ask_program,
		.on_message = relay_answer,
		.on_disconnect = fail_served,
	};

	s->question = hf_caller_unpack_call(s->wants.program, s->wants.message, s->wants.length);
	/* Only passes questions that operators ask. Other nodes must not send this node's programs
	 * anything else, such as a lease, a hand-over or lbnode's hello. */
	if (s->question && hf_caller_required_for(s->question) <= HF_CALLER_SYNCD)
		s->program =
			hf_client_new(&host->loop, s->wants.program, host->instance, &calls, s);
	return s->program != NULL;
}

/* False: it is refused. */
static bool take_request(struct served *s, size_t length)
{
	struct hf_host *host = s->streams->host;

	s->asked = true;
	if (!hf_request_open(host->sync, s->request + 2, length, hf_now_us(), &s->wants))
		return false;
	if (s->wants.kind == HF_REQUEST_CALL) {
		hf_tcp_limit(&s->tcp, ANSWER_MS);
		return count_relays(s->streams) < CALLS_MAX && start_relay(s, host);
	}
	s->snapshot = hf_snapshot_new(host->sync, &s->wants);
	return s->snapshot && send_chunk(s, hf_snapshot_next(s->snapshot, s->chunk));
}

/* Ends a stream that has anything but one valid request. */
static void on_request(void *served, const uint8_t *bytes, size_t got)
{
	struct served *s = served;
	size_t length;

	memcpy(s->request + s->filled, bytes, MIN(got, sizeof(s->request) - s->filled));
	s->filled += got;
	length = hf_request_length(s->request);
	if (s->filled < 2 || (length && s->filled < 2 + length))
		return;
	if (!length || s->asked || !take_request(s, length) || s->filled > 2 + length)
		end_served(s);
}

/* If there are too many streams, ends the oldest one without a valid request. False: all have
 * one. */
static bool make_room(const struct served *newest)
{
	struct served *oldest = NULL;

	if (newest->streams->served_count <= SERVED_MAX)
		return true;
	for (struct served *s = LIST_NEXT(newest, link); s; s = LIST_NEXT(s, link))
		if (!s->snapshot && !s->question)
			oldest = s;
	if (oldest)
		end_served(oldest);
	return oldest != NULL;
}

static void on_stream_connection(uv_stream_t *listener, int status)
{
	struct hf_streams *streams = listener->data;
	struct served *s = status < 0 ? NULL : calloc(1, sizeof(*s));

	if (!s)
		return;
	s->streams = streams;
	s->tcp = (struct hf_tcp){ .take = on_request, .fail = fail_served, .sent = on_written };
	hf_tcp_init(&s->tcp, &streams->host->loop);
	hf_tcp_limit(&s->tcp, REQUEST_MS);
	LIST_INSERT_HEAD(&streams->served, s, link);
	streams->served_count++;
	if (hf_tcp_accept(&s->tcp, listener) < 0 || !make_room(s))
		end_served(s);
}

static int listen_on(struct hf_streams *s, uv_tcp_t *listener,
		     const struct hf_gossip_address *endpoint)
{
	struct sockaddr_storage address;
	int err;

	listener->data = s;
	hf_sockaddr_set(&address, &endpoint->address, endpoint->port);
	uv_tcp_init(&s->host->loop, listener);
	err = uv_tcp_bind(listener, (struct sockaddr *)&address, 0);
	if (!err)
		err = uv_listen((uv_stream_t *)listener, BACKLOG, on_stream_connection);
	if (err)
		hf_error("can't listen on TCP %s: %s; is the port free? (cluster.port)",
			 HF_ENDPOINT_STR(&endpoint->address, endpoint->port), uv_strerror(err));
	return err;
}

int hf_streams_open(struct hf_streams *s, struct hf_host *host,
		    const struct hf_gossip_address *endpoint)
{
	s->host = host;
	return listen_on(s, &s->listener, endpoint);
}

int hf_streams_move(struct hf_streams *s, const struct hf_gossip_address *endpoint)
{
	const int err = listen_on(s, &s->moved_listener, endpoint);

	uv_close((uv_handle_t *)(err ? &s->moved_listener : &s->listener), NULL);
	return err;
}

static void end_fetched(struct fetched *f)
{
	f->streams->fetched = NULL;
	hf_tcp_end(&f->tcp);
}

static void fail_fetch(void *fetched, int err)
{
	struct fetched *f = fetched;

	(void)err;
	end_fetched(f);
	hf_sync_fetched(f->streams->host->sync, NULL, 0, hf_now_us());
}

static void on_stream_bytes(void *fetched, const uint8_t *bytes, size_t length)
{
	struct fetched *f = fetched;

	if (!hf_sync_fetched(f->streams->host->sync, bytes, length, hf_now_us()))
		end_fetched(f);
}

void hf_streams_fetch(void *streams, const struct hf_gossip_address *from, const uint8_t *request,
		      size_t length)
{
	struct hf_streams *s = streams;
	struct fetched *f = calloc(1, sizeof(*f));

	if (s->fetched)
		end_fetched(s->fetched);
	if (!f)
		return; /* the core notices that the stream is silent */
	s->fetched = f;
	f->streams = s;
	memcpy(f->request, request, length);
	f->tcp = (struct hf_tcp){ .take = on_stream_bytes, .fail = fail_fetch };
	hf_tcp_init(&f->tcp, &s->host->loop);
	/* The core is calling, so the loop must report the failure. */
	if (hf_tcp_ask(&f->tcp, from, f->request, length) < 0)
		hf_tcp_limit(&f->tcp, 0);
}
