// SPDX-License-Identifier: BSD-2-Clause
/*
 * TCP health checks with `send`, `expect` or `tls`. libcurl does the TLS handshake.
 * The probe then sends its bytes, and passes as soon as the expected bytes have arrived, anywhere
 * in the stream. Without `expect` it passes once it has sent all.
 *
 * A stream does not show where an answer ends. So a wrong answer fails the probe only when the
 * server closes, or has sent HF_EXAMINED_MAX bytes. Otherwise the caller times the probe out,
 * and gets a quote of what has arrived.
 */
#include <errno.h>
#include <string.h>
#include <sys/param.h>

#include "lbnode/health/probes/exchange.h"
#include "lib/base/format.h"
#include "lib/config/secret.h"

#define QUOTE_SIZE 112 /* leaves room for the rest of a cause's text */

struct stream_exchange {
	struct hf_exchange base;
	size_t sent; /* bytes */
};

_Static_assert(QUOTE_SIZE <= HF_EXCERPT_TEXT, "a quote must fit into a probe's progress");

static void quote_answer(const struct hf_exchange *e, char text[HF_EXCERPT_TEXT])
{
	const struct hf_config_check check = { .send = (char *)e->request->send.data,
					       .send_length = e->request->send.len };
	char start[QUOTE_SIZE];

	if (e->received)
		hf_text_quote(
			text, QUOTE_SIZE, start,
			hf_secret_hide_echo(&check, e->answer, e->received, start, sizeof(start)));
}

static void discard_input(uv_poll_t *poll, int status, int events)
{
	struct hf_exchange *e = poll->data;
	char bytes[16384];
	const ssize_t length = recv(e->socket, bytes, sizeof(bytes), 0);

	(void)events;
	e->discarded += MAX(length, 0);
	if (status < 0 || !length || (length < 0 && errno != EAGAIN) ||
	    e->discarded > HF_DISCARDED_MAX)
		hf_exchange_end(e);
}

/* Reports the result, sends a FIN, and waits until the server closes too. */
static void pass_stream(struct hf_exchange *e)
{
	hf_exchange_report(e, true, NULL);
	hf_transfer_close(&e->transfer);
	shutdown(e->socket, SHUT_WR);
	uv_poll_start(&e->poll, UV_READABLE, discard_input);
}

/* Fails the probe. `result` is CURLE_OK if the stream has ended, or the buffer is full. */
static void fail_stream(struct hf_exchange *e, CURLcode result)
{
	const char *limit = e->received == HF_EXAMINED_MAX ? " in its first 64 KiB" : "";
	char quote[HF_EXCERPT_TEXT] = "";
	struct hf_cause cause;

	quote_answer(e, quote);
	if (e->received)
		cause = hf_cause_make(HF_CAUSE_REPLY, HF_FORMAT("%s: %s", limit, quote));
	else if (result == CURLE_OK)
		cause = hf_cause_make(HF_CAUSE_EOF, "");
	else
		cause = hf_transfer_cause(&e->transfer, result);
	hf_exchange_complete(e, false, &cause);
}

/* Appends received bytes to the answer. Returns whether it now contains the expected ones, which
 * may begin in an earlier segment. */
static bool extend_answer(struct hf_exchange *e, size_t length)
{
	const ProtobufCBinaryData *expect = &e->request->expect;
	const size_t start = e->received - MIN(e->received, expect->len - 1);

	e->received += length;
	return memmem(e->answer + start, e->received - start, expect->data, expect->len);
}

/* Reads until libcurl has no more, because poll(2) does not see what TLS has buffered. */
static void on_stream_readable(uv_poll_t *poll, int status, int events)
{
	struct hf_exchange *e = poll->data;
	CURLcode result;
	size_t length;

	(void)events;
	do {
		result = curl_easy_recv(e->transfer.easy, e->answer + e->received,
					HF_EXAMINED_MAX - e->received, &length);
		if (result == CURLE_OK && extend_answer(e, length)) {
			pass_stream(e);
			return;
		}
	} while (result == CURLE_OK && length && e->received < HF_EXAMINED_MAX);
	if (result != CURLE_AGAIN)
		fail_stream(e, result);
	else if (status < 0) /* libuv has stopped polling */
		uv_poll_start(poll, UV_READABLE, on_stream_readable);
}

static CURLcode send_request(struct stream_exchange *s)
{
	const ProtobufCBinaryData *send = &s->base.request->send;
	CURLcode result = CURLE_OK;

	while (result == CURLE_OK && s->sent < send->len) {
		size_t length = 0;

		result = curl_easy_send(s->base.transfer.easy, send->data + s->sent,
					send->len - s->sent, &length);
		s->sent += length;
	}
	return result;
}

static void on_stream_writable(uv_poll_t *poll, int status, int events)
{
	struct hf_exchange *e = poll->data;
	const CURLcode result = send_request(poll->data);

	(void)status;
	(void)events;
	if (result == CURLE_AGAIN)
		uv_poll_start(poll, UV_WRITABLE, on_stream_writable);
	/* A server that has closed early may have said why, so read even after an error. */
	else if (e->answer)
		uv_poll_start(poll, UV_READABLE, on_stream_readable);
	else if (result == CURLE_OK)
		pass_stream(e);
	else
		fail_stream(e, result);
}

static void on_stream_connected(void *context, CURLcode result)
{
	struct hf_exchange *e = context;

	if (result == CURLE_OK)
		on_stream_writable(&e->poll, 0, UV_WRITABLE);
	else
		fail_stream(e, result);
}

static bool start_stream(struct hf_exchange *e)
{
	e->answer = e->request->expect.len ? malloc(HF_EXAMINED_MAX) : NULL;
	if ((e->request->expect.len && !e->answer) || !hf_exchange_init_poll(e) ||
	    !hf_exchange_start_transfer(e, on_stream_connected))
		return false;
	/* hf_curl_loop_add() sets this option, which would close the connection once it is open. */
	return curl_easy_setopt(e->transfer.easy, CURLOPT_FORBID_REUSE, 0L) == CURLE_OK;
}

const struct hf_exchange_ops hf_exchange_stream = { sizeof(struct stream_exchange), start_stream,
						    quote_answer };
