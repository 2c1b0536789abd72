// SPDX-License-Identifier: BSD-2-Clause
/* HTTP and HTTPS health checks, with libcurl. A probe passes if the status is within the configured
 * range, and the body contains the configured text. The result is reported as soon as it is
 * known. */
#include <string.h>
#include <sys/param.h>

#include "lbnode/health/probes/exchange.h"
#include "lib/base/format.h"

struct http_exchange {
	struct hf_exchange base;
	size_t header_length; /* bytes so far */
	struct hf_curl_field weight, encoding;
};

/* Whether the response is complete. A response with neither a length nor chunks ends with its
 * connection, so a receive error after some of the body also counts as its end. A server resets the
 * connection if it has not read the request, as a script under inetd may do. */
static bool is_complete(const struct http_exchange *h, CURLcode result)
{
	curl_off_t length = -1;

	curl_easy_getinfo(h->base.transfer.easy, CURLINFO_CONTENT_LENGTH_DOWNLOAD_T, &length);
	return result == CURLE_OK ||
	       (result == CURLE_RECV_ERROR && h->base.received && length < 0 && !h->encoding.count);
}

/* Returns whether the response passes the check. If not, *cause says why. */
static bool check_response(const struct http_exchange *h, CURLcode result, struct hf_cause *cause)
{
	const struct hf_exchange *e = &h->base;
	long status = 0;

	if (h->header_length > HF_EXAMINED_MAX) {
		*cause = hf_cause_make(HF_CAUSE_OTHER, "the answer's header is longer than 64 KiB");
		return false;
	}
	if (!is_complete(h, result)) {
		*cause = hf_transfer_cause(&e->transfer, result);
		return false;
	}
	curl_easy_getinfo(e->transfer.easy, CURLINFO_RESPONSE_CODE, &status);
	if (status < e->request->status_min || status > e->request->status_max) {
		*cause = hf_cause_make(HF_CAUSE_STATUS, HF_FORMAT(" %ld", status));
		return false;
	}
	/* The cause is written in advance, and used only if the body lacks the text. */
	*cause = hf_cause_make(HF_CAUSE_BODY, e->received < HF_EXAMINED_MAX
						      ? ""
						      : "; only its first 64 KiB are read");
	return !e->answer ||
	       memmem(e->answer, e->received, e->request->body, strlen(e->request->body));
}

/* Reports the result, unless that has been done. */
static void report_response(struct http_exchange *h, CURLcode result)
{
	struct hf_cause cause;
	bool passed;

	if (h->base.state == HF_EXCHANGE_REPORTED)
		return;
	passed = check_response(h, result, &cause);
	/* A backend can report its own weight in a header. That counts only if the header occurs
	 * once: two would either contradict each other or form a list. */
	if (passed && h->base.request->reads_weight && h->weight.count == 1)
		h->base.weight = hf_reported_weight_parse(h->weight.value);
	hf_exchange_report(&h->base, passed, &cause);
}

static void on_response_done(void *context, CURLcode result)
{
	report_response(context, result);
	hf_exchange_end(context);
}

/* libcurl's callback for body data. Even a check that ignores the body gets one: probes use GET,
 * since some servers don't support HEAD. Returning 0 aborts the transfer. */
static size_t on_body_data(char *bytes, size_t size, size_t count, void *context)
{
	struct hf_exchange *e = context;
	const size_t length = size * count, stored = MIN(length, HF_EXAMINED_MAX - e->received);

	if (e->state == HF_EXCHANGE_REPORTED) {
		e->discarded += length;
		return e->discarded <= HF_DISCARDED_MAX ? length : 0;
	}
	if (e->answer)
		memcpy(e->answer + e->received, bytes, stored);
	e->received += stored;
	if (e->received == HF_EXAMINED_MAX)
		report_response(context, CURLE_OK);
	return length;
}

/* libcurl's callback for each header line. An empty line ends the header, but after a 1xx status
 * another header follows. Returning 0 aborts the transfer. */
static size_t on_header_line(char *bytes, size_t size, size_t count, void *context)
{
	struct http_exchange *h = context;
	long status = 0;

	h->header_length += size * count;
	hf_curl_field_read(&h->weight, HF_WEIGHT_HEADER, bytes, size * count);
	hf_curl_field_read(&h->encoding, "Transfer-Encoding", bytes, size * count);
	curl_easy_getinfo(h->base.transfer.easy, CURLINFO_RESPONSE_CODE, &status);
	/* If the check expects no text in the body, the result is known at the end of the
	 * header. */
	if (!h->base.answer && status >= 200 && (bytes[0] == '\r' || bytes[0] == '\n'))
		report_response(h, CURLE_OK);
	return h->header_length <= HF_EXAMINED_MAX ? size * count : 0;
}

static bool start_http(struct hf_exchange *e)
{
	e->answer = e->request->body[0] ? malloc(HF_EXAMINED_MAX) : NULL;
	if ((e->request->body[0] && !e->answer) || !hf_exchange_start_transfer(e, on_response_done))
		return false;
	curl_easy_setopt(e->transfer.easy, CURLOPT_WRITEFUNCTION, on_body_data);
	curl_easy_setopt(e->transfer.easy, CURLOPT_WRITEDATA, e);
	curl_easy_setopt(e->transfer.easy, CURLOPT_HEADERFUNCTION, on_header_line);
	curl_easy_setopt(e->transfer.easy, CURLOPT_HEADERDATA, e);
	return true;
}

const struct hf_exchange_ops hf_exchange_http = { sizeof(struct http_exchange),
						  .start = start_http };
