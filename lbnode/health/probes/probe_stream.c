// SPDX-License-Identifier: BSD-2-Clause
/*
 * TCP health checks with `send`, `expect` or `tls`. libcurl connects, and does the TLS handshake.
 * The probe then sends its bytes, and passes as soon as the expected bytes have arrived, anywhere
 * in the stream. Without `expect` it passes once it has sent all.
 *
 * A stream does not show where an answer ends. So a wrong answer fails the probe only when the
 * server closes, or has sent HF_PROBE_ANSWER_MAX bytes. Otherwise the caller times the probe out,
 * and gets what has arrived from hf_probe_cancel().
 */
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "lbnode/health/probes/transfer.h"
#include "lib/base/format.h"
#include "lib/config/secret.h"
#include "lib/daemon/handle.h"

#define QUOTE_SIZE 112 /* leaves room for the rest of a cause's text */

struct stream_probe {
	struct hf_probe probe;
	struct hf_prober *prober;
	struct hf_transfer transfer;
	/* A connection cache for this probe alone. libcurl takes the connection for an idle one, so
	 * other transfers with the same cache would close it when it has unread data. */
	CURLSH *cache;
	int fd; /* a duplicate of the socket, which outlives libcurl's */
	uv_poll_t poll;
	uint32_t linger_ms; /* 0: the probe has not passed, and its connection is closed at once */
	size_t sent, received; /* bytes */
	char answer[];	       /* HF_PROBE_ANSWER_MAX bytes, if the check has `expect` */
};

_Static_assert(QUOTE_SIZE <= HF_EXCERPT_TEXT, "a quote must fit into a probe's progress");

static void quote_answer(const struct hf_probe *probe, char text[HF_EXCERPT_TEXT])
{
	const struct stream_probe *s = (const struct stream_probe *)probe;
	char start[QUOTE_SIZE];

	text[0] = '\0';
	if (s->received)
		hf_text_quote(text, QUOTE_SIZE, start,
			      hf_secret_hide_echo(probe->target->check, s->answer, s->received,
						  start, sizeof(start)));
}

static void pass_stream(struct stream_probe *s)
{
	s->linger_ms = s->probe.target->check->timeout_ms;
	hf_probe_complete(&s->probe, true, NULL);
}

/* Fails the probe. `result` is CURLE_OK if the stream has ended, or the buffer is full. */
static void fail_stream(struct stream_probe *s, CURLcode result)
{
	const char *limit = s->received == HF_PROBE_ANSWER_MAX ? " in its first 64 KiB" : "";
	char quote[HF_EXCERPT_TEXT];
	struct hf_cause cause;

	quote_answer(&s->probe, quote);
	if (s->received)
		cause = hf_cause_make(HF_CAUSE_REPLY, HF_FORMAT("%s: %s", limit, quote));
	else if (result == CURLE_OK)
		cause = hf_cause_make(HF_CAUSE_EOF, "");
	else
		cause = hf_transfer_cause(&s->transfer, result);
	hf_probe_complete(&s->probe, false, &cause);
}

/* Appends received bytes to the answer. Returns whether it now contains the expected ones, which
 * may begin in an earlier segment. */
static bool extend_answer(struct stream_probe *s, size_t length)
{
	const struct hf_config_check *check = s->probe.target->check;
	const size_t start = s->received - MIN(s->received, check->expect_length - 1);

	s->received += length;
	return memmem(s->answer + start, s->received - start, check->expect, check->expect_length);
}

/* Reads until libcurl has no more, because poll(2) does not see what TLS has buffered. */
static void on_stream_readable(uv_poll_t *poll, int status, int events)
{
	struct stream_probe *s = poll->data;
	CURLcode result;
	size_t length;

	(void)events;
	do {
		result = curl_easy_recv(s->transfer.easy, s->answer + s->received,
					HF_PROBE_ANSWER_MAX - s->received, &length);
		if (result == CURLE_OK && extend_answer(s, length)) {
			pass_stream(s);
			return;
		}
	} while (result == CURLE_OK && length && s->received < HF_PROBE_ANSWER_MAX);
	if (result != CURLE_AGAIN)
		fail_stream(s, result);
	else if (status < 0) /* libuv has stopped polling */
		uv_poll_start(poll, UV_READABLE, on_stream_readable);
}

static CURLcode send_request(struct stream_probe *s)
{
	const struct hf_config_check *check = s->probe.target->check;
	CURLcode result = CURLE_OK;

	while (result == CURLE_OK && s->sent < check->send_length) {
		size_t length = 0;

		result = curl_easy_send(s->transfer.easy, check->send + s->sent,
					check->send_length - s->sent, &length);
		s->sent += length;
	}
	return result;
}

static void on_stream_writable(uv_poll_t *poll, int status, int events)
{
	struct stream_probe *s = poll->data;
	const CURLcode result = send_request(s);

	(void)status;
	(void)events;
	if (result == CURLE_AGAIN)
		uv_poll_start(poll, UV_WRITABLE, on_stream_writable);
	/* A server that has closed early may have said why, so read even after an error. */
	else if (s->probe.target->check->expect)
		uv_poll_start(poll, UV_READABLE, on_stream_readable);
	else if (result == CURLE_OK)
		pass_stream(s);
	else
		fail_stream(s, result);
}

static void on_stream_connected(void *context, CURLcode result)
{
	struct stream_probe *s = context;

	if (result == CURLE_OK)
		on_stream_writable(&s->poll, 0, UV_WRITABLE);
	else
		fail_stream(s, result);
}

static void end_stream(struct hf_probe *probe)
{
	struct stream_probe *s = (struct stream_probe *)probe;

	uv_close((uv_handle_t *)&s->poll, hf_handle_free_data);
	hf_transfer_close(&s->transfer);
	curl_share_cleanup(s->cache);
	if (s->linger_ms)
		hf_linger_start(s->prober, s->fd, s->linger_ms);
	else
		close(s->fd);
}

static bool start_connecting(struct stream_probe *s)
{
	CURL *easy = s->transfer.easy;

	s->cache = curl_share_init();
	if (!s->cache || curl_share_setopt(s->cache, CURLSHOPT_SHARE, CURL_LOCK_DATA_CONNECT))
		return false;
	curl_easy_setopt(easy, CURLOPT_SHARE, s->cache);
	curl_easy_setopt(easy, CURLOPT_CONNECT_ONLY, 1L);
	/* ALPN would offer HTTP, which servers of other protocols may refuse. */
	curl_easy_setopt(easy, CURLOPT_SSL_ENABLE_ALPN, 0L);
	if (hf_curl_loop_add(s->transfer.curl, easy) < 0)
		return false;
	/* hf_curl_loop_add() sets this option, which would close the connection once it is open. */
	curl_easy_setopt(easy, CURLOPT_FORBID_REUSE, 0L);
	return true;
}

static struct hf_probe *start_stream(struct hf_prober *prober, const struct hf_probe_target *target,
				     int socket)
{
	struct stream_probe *s =
		malloc(sizeof(*s) + (target->check->expect ? HF_PROBE_ANSWER_MAX : 0));
	const int fd = fcntl(socket, F_DUPFD_CLOEXEC, 0);

	if (s)
		*s = (struct stream_probe){ .prober = prober, .fd = fd };
	if (!s || fd < 0 || uv_poll_init(prober->loop, &s->poll, fd) < 0) {
		if (fd >= 0)
			close(fd);
		close(socket);
		free(s);
		return NULL;
	}
	s->poll.data = s;
	s->transfer = (struct hf_transfer){ .on_done = on_stream_connected, .context = s };
	if (hf_transfer_open(&s->transfer, prober, target, socket, "/") && start_connecting(s))
		return &s->probe;
	end_stream(&s->probe);
	return NULL;
}

const struct hf_probe_ops hf_probe_stream = {
	.start = start_stream,
	.end = end_stream,
	.socket_type = SOCK_STREAM,
	.needs_sandbox = true,
	.read_output = quote_answer,
};
