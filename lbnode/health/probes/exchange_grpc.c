// SPDX-License-Identifier: BSD-2-Clause
/* gRPC health checks, with libcurl's HTTP/2. core/grpc.h has the protocol. A transfer never shares
 * its connection (transfer.h), which also avoids that libcurl 7.88 fails to reuse one that began
 * with prior knowledge. */
#include <string.h>

#include "lbnode/health/core/grpc.h"
#include "lbnode/health/probes/exchange.h"
#include "lbnode/health/probes/prober_process.h"
#include "lib/base/format.h"
#include "lib/base/log.h"

struct grpc_exchange {
	struct hf_exchange base;
	struct hf_grpc_response response;
};

/* libcurl 8.12 and 8.13 remove `te: trailers`, without which gRPC's C core refuses a call. */
static bool strips_te_header(void)
{
	const unsigned int version = curl_version_info(CURLVERSION_NOW)->version_num;

	return version >= 0x080c00 && version < 0x080e00;
}

bool hf_prober_supports_grpc(void)
{
	static bool has_warned;
	const bool has_http2 = curl_version_info(CURLVERSION_NOW)->features & CURL_VERSION_HTTP2;

	if (!has_warned && (!has_http2 || strips_te_header()))
		hf_warning("this libcurl can't run gRPC checks%s, so these test only the port; "
			   "install libcurl 8.14 with nghttp2",
			   has_http2 ? " of C++, Python and Ruby servers" : "");
	has_warned = true;
	return has_http2;
}

/* Explains the errors that libcurl's texts leave unclear. */
static struct hf_cause transfer_error(const struct grpc_exchange *g, CURLcode result)
{
	const struct hf_cause cause = hf_transfer_cause(&g->base.transfer, result);

	/* A server that answers before it has the request's body then resets the stream, and
	 * libcurl 7.88 drops that answer. */
	if (result == CURLE_HTTP2_STREAM && !g->response.header_length)
		return hf_cause_make(HF_CAUSE_GRPC_CALL,
				     " a reset stream (the server may have no health service)");
	if (g->base.request->uses_tls || g->response.header_length)
		return cause;
	/* Nothing negotiates HTTP/2, so a server of another protocol answers in that, or closes. */
	return hf_cause_make(
		HF_CAUSE_NOT_GRPC,
		HF_FORMAT(": the server may need TLS, or lack HTTP/2 (%s)", cause.text));
}

static void on_call_done(void *context, CURLcode result)
{
	struct grpc_exchange *g = context;
	const struct hf_cause error = transfer_error(g, result);
	struct hf_cause cause;
	const bool passed = hf_grpc_evaluate(&g->response, result ? &error : NULL, &cause);
	const bool lacks_te = strips_te_header() &&
			      (result == CURLE_HTTP2_STREAM || strstr(cause.text, "te header"));

	hf_exchange_complete(&g->base, passed || lacks_te, &cause);
}

/* libcurl's callbacks. Returning 0 aborts the transfer. */
static size_t on_grpc_header(char *line, size_t size, size_t count, void *response)
{
	return hf_grpc_add_header(response, line, size * count) ? size * count : 0;
}

static size_t on_grpc_body(char *bytes, size_t size, size_t count, void *response)
{
	return hf_grpc_add_body(response, bytes, size * count) ? size * count : 0;
}

static bool start_grpc(struct hf_exchange *e)
{
	static struct curl_slist te = { "te: trailers", NULL };
	static struct curl_slist header = { "content-type: " HF_GRPC_CONTENT_TYPE, &te };
	struct hf_grpc_response *response = &((struct grpc_exchange *)e)->response;
	uint8_t body[HF_GRPC_REQUEST_MAX];
	const size_t length = hf_grpc_encode_request(e->request->service, body);
	CURL *easy = hf_exchange_start_transfer(e, on_call_done) ? e->transfer.easy : NULL;

	if (!easy)
		return false;
	curl_easy_setopt(easy, CURLOPT_HTTPHEADER, &header);
	/* With TLS, ALPN also offers HTTP/1.1, so that the cause can name a server that picks it.
	 */
	curl_easy_setopt(easy, CURLOPT_HTTP_VERSION,
			 (long)(e->request->uses_tls ? CURL_HTTP_VERSION_2TLS
						     : CURL_HTTP_VERSION_2_PRIOR_KNOWLEDGE));
	/* libcurl 7.88 would end the transfer before its trailers. */
	curl_easy_setopt(easy, CURLOPT_IGNORE_CONTENT_LENGTH, 1L);
	curl_easy_setopt(easy, CURLOPT_HEADERFUNCTION, on_grpc_header);
	curl_easy_setopt(easy, CURLOPT_HEADERDATA, response);
	curl_easy_setopt(easy, CURLOPT_WRITEFUNCTION, on_grpc_body);
	curl_easy_setopt(easy, CURLOPT_WRITEDATA, response);
	curl_easy_setopt(easy, CURLOPT_POSTFIELDSIZE, (long)length);
	return curl_easy_setopt(easy, CURLOPT_COPYPOSTFIELDS, body) == CURLE_OK;
}

const struct hf_exchange_ops hf_exchange_grpc = { sizeof(struct grpc_exchange),
						  .start = start_grpc };
