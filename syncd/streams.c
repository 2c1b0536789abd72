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

#define BACKLOG	    128
#define INBOUND_MAX 144
/* Inbound streams for RPCs (`lbctl status` makes five); the rest is for snapshots. */
#define CALLS_MAX  128
#define REQUEST_MS 3000	 /* to receive a request, or to send a chunk */
#define ANSWER_MS  20000 /* for a program to answer */

/* A stream that another node opened. */
struct inbound {
	struct hf_tcp tcp;
	struct hf_streams *streams;
	LIST_ENTRY(inbound) link;
	struct hf_request parsed;
	struct hf_snapshot *snapshot; /* for HF_REQUEST_SNAPSHOT */
	ProtobufCMessage *question;   /* the RPC's request message, for HF_REQUEST_CALL */
	/* Connection to the local program that handles the RPC; NULL: it has answered. */
	struct hf_client *program;
	uint8_t request[2 + HF_SYNC_DATAGRAM_MAX];
	size_t filled;
	bool has_request; /* the request is complete */
	uint8_t *chunk;	  /* a part of a snapshot, or the whole reply to a call */
};

/* The outgoing TCP stream over which this node fetches a snapshot of records. */
struct outbound {
	struct hf_tcp tcp;
	struct hf_streams *streams;
	uint8_t request[2 + HF_SYNC_DATAGRAM_MAX];
};

static void close_inbound(struct inbound *s)
{
	LIST_REMOVE(s, link);
	s->streams->inbound_count--;
	hf_snapshot_delete(s->snapshot);
	hf_client_free(s->program);
	protobuf_c_message_free_unpacked(s->question, NULL);
	free(s->chunk);
	hf_tcp_close(&s->tcp);
}

static void fail_inbound(void *inbound, int err)
{
	(void)err;
	close_inbound(inbound);
}

/* Sends `length` bytes of s->chunk. Returns false if there are none, or they can't be sent. */
static bool send_chunk(struct inbound *s, size_t length)
{
	hf_tcp_set_timeout(&s->tcp, REQUEST_MS);
	return length && hf_tcp_write(&s->tcp, uv_buf_init((char *)s->chunk, length)) == 0;
}

/* A snapshot's next chunk follows when TCP has taken the last one. */
static void on_written(void *inbound, int err)
{
	struct inbound *s = inbound;

	if (err || !s->snapshot || !send_chunk(s, hf_snapshot_next(s->snapshot, s->chunk)))
		close_inbound(s);
}

static void send_to_program(void *inbound, const Holdfast__NodeHello *hello)
{
	struct inbound *s = inbound;

	(void)hello;
	if (hf_client_send(s->program, s->question) < 0)
		hf_client_disconnect(s->program, -EAGAIN);
}

static void relay_answer(void *inbound, const ProtobufCMessage *answer)
{
	struct inbound *s = inbound;
	size_t length = protobuf_c_message_get_packed_size(answer);
	uint8_t *packed = length ? malloc(length) : NULL;

	if (packed)
		s->chunk = hf_call_make_reply(&s->parsed, packed,
					      protobuf_c_message_pack(answer, packed), &length);
	free(packed);
	hf_client_free(s->program);
	s->program = NULL;
	if (!s->chunk || !send_chunk(s, length))
		close_inbound(s);
}

static uint32_t count_relays(const struct hf_streams *streams)
{
	uint32_t count = 0;

	for (const struct inbound *s = LIST_FIRST(&streams->inbound); s; s = LIST_NEXT(s, link))
		count += s->question != NULL;
	return count;
}

/* Forwards another node's RPC to a local program. Returns false if that is not possible. */
static bool start_relay(struct inbound *s, struct hf_syncd *syncd)
{
	static const struct hf_client_callbacks calls = {
		.once = true,
		.on_connect = send_to_program,
		.on_message = relay_answer,
		.on_disconnect = fail_inbound,
	};

	s->question = hf_caller_unpack_call(s->parsed.program, s->parsed.message, s->parsed.length);
	/* Forwards only the kinds of requests that operators make. A remote node must not be able
	 * to send internal messages, such as lbnode's lease to lbbgp. */
	if (s->question && hf_caller_required_for(s->question) <= HF_CALLER_SYNCD)
		s->program =
			hf_client_new(&syncd->loop, s->parsed.program, syncd->instance, &calls, s);
	return s->program != NULL;
}

/* Returns false if the request is refused. */
static bool handle_request(struct inbound *s, size_t length)
{
	struct hf_syncd *syncd = s->streams->syncd;

	s->has_request = true;
	if (!hf_request_open(syncd->sync, s->request + 2, length, hf_now_us(), &s->parsed))
		return false;
	if (s->parsed.kind == HF_REQUEST_CALL) {
		hf_tcp_set_timeout(&s->tcp, ANSWER_MS);
		return count_relays(s->streams) < CALLS_MAX && start_relay(s, syncd);
	}
	s->snapshot = hf_snapshot_new(syncd->sync, &s->parsed);
	s->chunk = malloc(HF_FRAMES_CHUNK);
	return s->snapshot && s->chunk && send_chunk(s, hf_snapshot_next(s->snapshot, s->chunk));
}

/* Collects the stream's length-prefixed request, and handles it when it is complete. Closes the
 * stream if the request is invalid or more bytes follow. */
static void on_request(void *inbound, const uint8_t *bytes, size_t got)
{
	struct inbound *s = inbound;
	size_t length;

	memcpy(s->request + s->filled, bytes, MIN(got, sizeof(s->request) - s->filled));
	s->filled += got;
	length = hf_request_length(s->request);
	if (s->filled < 2 || (length && s->filled < 2 + length))
		return;
	if (!length || s->has_request || !handle_request(s, length) || s->filled > 2 + length)
		close_inbound(s);
}

/* If there are too many streams, closes the oldest one without a valid request. Returns false if
 * all have a request. */
static bool evict_idle_stream(const struct inbound *newest)
{
	struct inbound *oldest = NULL;

	if (newest->streams->inbound_count <= INBOUND_MAX)
		return true;
	for (struct inbound *s = LIST_NEXT(newest, link); s; s = LIST_NEXT(s, link))
		if (!s->snapshot && !s->question)
			oldest = s;
	if (oldest)
		close_inbound(oldest);
	return oldest != NULL;
}

static void on_stream_connection(uv_stream_t *listener, int status)
{
	struct hf_streams *streams = listener->data;
	struct inbound *s = status < 0 ? NULL : calloc(1, sizeof(*s));

	if (!s)
		return;
	s->streams = streams;
	s->tcp = (struct hf_tcp){ .on_data = on_request,
				  .on_error = fail_inbound,
				  .on_sent = on_written };
	hf_tcp_init(&s->tcp, &streams->syncd->loop);
	hf_tcp_set_timeout(&s->tcp, REQUEST_MS);
	LIST_INSERT_HEAD(&streams->inbound, s, link);
	streams->inbound_count++;
	if (hf_tcp_accept(&s->tcp, listener) < 0 || !evict_idle_stream(s))
		close_inbound(s);
}

static int listen_on(struct hf_streams *s, uv_tcp_t *listener,
		     const struct hf_gossip_address *endpoint)
{
	struct sockaddr_storage address;
	int err;

	listener->data = s;
	hf_sockaddr_set(&address, &endpoint->address, endpoint->port);
	uv_tcp_init(&s->syncd->loop, listener);
	err = uv_tcp_bind(listener, (struct sockaddr *)&address, 0);
	if (!err)
		err = uv_listen((uv_stream_t *)listener, BACKLOG, on_stream_connection);
	if (err)
		hf_error("can't listen on TCP %s: %s; is the port free? (cluster.port)",
			 HF_ENDPOINT_STR(&endpoint->address, endpoint->port), uv_strerror(err));
	return err;
}

int hf_streams_open(struct hf_streams *s, struct hf_syncd *syncd,
		    const struct hf_gossip_address *endpoint)
{
	s->syncd = syncd;
	return listen_on(s, &s->listener, endpoint);
}

int hf_streams_move(struct hf_streams *s, const struct hf_gossip_address *endpoint)
{
	const int err = listen_on(s, &s->moved_listener, endpoint);

	uv_close((uv_handle_t *)(err ? &s->moved_listener : &s->listener), NULL);
	return err;
}

static void close_outbound(struct outbound *f)
{
	f->streams->outbound = NULL;
	hf_tcp_close(&f->tcp);
}

static void fail_fetch(void *outbound, int err)
{
	struct outbound *f = outbound;

	(void)err;
	close_outbound(f);
	hf_sync_receive_snapshot(f->streams->syncd->sync, NULL, 0, hf_now_us());
}

static void on_stream_bytes(void *outbound, const uint8_t *bytes, size_t length)
{
	struct outbound *f = outbound;

	if (!hf_sync_receive_snapshot(f->streams->syncd->sync, bytes, length, hf_now_us()))
		close_outbound(f);
}

void hf_streams_fetch(void *streams, const struct hf_gossip_address *from, const uint8_t *request,
		      size_t length)
{
	struct hf_streams *s = streams;
	struct outbound *f = calloc(1, sizeof(*f));

	if (s->outbound)
		close_outbound(s->outbound);
	if (!f)
		return; /* the core's idle timeout will retry the fetch */
	s->outbound = f;
	f->streams = s;
	memcpy(f->request, request, length);
	f->tcp = (struct hf_tcp){ .on_data = on_stream_bytes, .on_error = fail_fetch };
	hf_tcp_init(&f->tcp, &s->syncd->loop);
	/* Reports a failure through a zero timeout, because this callback must not call back into
	 * the core. */
	if (hf_tcp_send_request(&f->tcp, from, f->request, length) < 0)
		hf_tcp_set_timeout(&f->tcp, 0);
}
