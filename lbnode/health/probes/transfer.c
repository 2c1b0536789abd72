// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/health/probes/transfer.h"

#include <unistd.h>

#include "lbnode/health/probes/probe_tls.h"
#include "lib/config/check_type.h"
#include "lib/version.h"

static struct hf_curl_loop *curl;
static struct hf_tls_sessions sessions;

static void on_transfer_done(CURL *easy, CURLcode result)
{
	struct hf_transfer *transfer;

	curl_easy_getinfo(easy, CURLINFO_PRIVATE, (char **)&transfer);
	transfer->has_failed = result != CURLE_OK;
	transfer->on_done(transfer->context, result);
}

bool hf_transfers_init(uv_loop_t *loop)
{
	curl = hf_curl_loop_new(loop, on_transfer_done);
	return curl;
}

/* libcurl requests only one socket, since it knows only one address, and closes it itself. */
static curl_socket_t provide_socket(void *context, curlsocktype purpose,
				    struct curl_sockaddr *address)
{
	struct hf_transfer *transfer = context;
	const int fd = transfer->socket;

	(void)purpose;
	(void)address;
	transfer->socket = -1;
	return fd;
}

static int skip_connecting(void *context, curl_socket_t socket, curlsocktype purpose)
{
	(void)context;
	(void)socket;
	(void)purpose;
	return CURL_SOCKOPT_ALREADY_CONNECTED;
}

static bool set_up_tls(struct hf_transfer *transfer, const Holdfast__ExchangeRequest *request)
{
	const struct hf_certificate certificate = { request->chain[0] ? request->chain : NULL,
						    request->key };

	hf_probe_tls_set_options(transfer->easy, &certificate);
	/* A handle has only one share, and a stream needs it for its connection. */
	if (request->method == HF_METHOD_STREAM)
		return true;
	transfer->session = hf_tls_sessions_remove(&sessions, request->target_key, hf_now());
	return transfer->session && curl_easy_setopt(transfer->easy, CURLOPT_SHARE,
						     transfer->session->share) == CURLE_OK;
}

/* libcurl takes a stream's connection for an idle one. Other transfers with the same cache would
 * close it when it has unread data. */
static bool set_up_stream(struct hf_transfer *transfer)
{
	curl_easy_setopt(transfer->easy, CURLOPT_CONNECT_ONLY, 1L);
	/* ALPN would offer HTTP, which servers of other protocols may refuse. */
	curl_easy_setopt(transfer->easy, CURLOPT_SSL_ENABLE_ALPN, 0L);
	transfer->cache = curl_share_init();
	return curl_share_setopt(transfer->cache, CURLSHOPT_SHARE, CURL_LOCK_DATA_CONNECT) == 0 &&
	       curl_easy_setopt(transfer->easy, CURLOPT_SHARE, transfer->cache) == CURLE_OK;
}

bool hf_transfer_start(struct hf_transfer *transfer, const Holdfast__ExchangeRequest *request)
{
	/* libcurl must not resolve the URL's host, so it gets an address to which it never
	 * connects. That is always the same one, since each transfer scans its cache of addresses.
	 */
	static struct curl_slist connect_to = { .data = "::192.0.0.8:" };
	CURL *easy = transfer->easy = curl_easy_init();

	if (!easy) {
		close(transfer->socket);
		return false;
	}
	curl_easy_setopt(easy, CURLOPT_PRIVATE, transfer);
	curl_easy_setopt(easy, CURLOPT_FRESH_CONNECT, 1L);
	curl_easy_setopt(easy, CURLOPT_CONNECT_TO, &connect_to);
	/* No certificate is verified, and libcurl would copy these paths several times. */
	curl_easy_setopt(easy, CURLOPT_CAINFO, NULL);
	curl_easy_setopt(easy, CURLOPT_CAPATH, NULL);
	curl_easy_setopt(easy, CURLOPT_USERAGENT, "holdfast/" HF_VERSION);
	curl_easy_setopt(easy, CURLOPT_ERRORBUFFER, transfer->error);
	curl_easy_setopt(easy, CURLOPT_OPENSOCKETFUNCTION, provide_socket);
	curl_easy_setopt(easy, CURLOPT_OPENSOCKETDATA, transfer);
	curl_easy_setopt(easy, CURLOPT_SOCKOPTFUNCTION, skip_connecting);
	return curl_easy_setopt(easy, CURLOPT_URL, request->url) == CURLE_OK &&
	       (!request->uses_tls || set_up_tls(transfer, request)) &&
	       (request->method != HF_METHOD_STREAM || set_up_stream(transfer)) &&
	       hf_curl_loop_add(curl, easy) == 0;
}

void hf_transfer_close(struct hf_transfer *transfer)
{
	if (!transfer->easy)
		return;
	hf_curl_loop_remove(curl, transfer->easy);
	curl_easy_cleanup(transfer->easy);
	transfer->easy = NULL;
	curl_share_cleanup(transfer->cache);
	if (transfer->socket >= 0)
		close(transfer->socket);
	if (transfer->session && !transfer->has_failed)
		hf_tls_sessions_keep(&sessions, transfer->session);
	else if (transfer->session)
		hf_tls_session_free(transfer->session);
}

struct hf_cause hf_transfer_cause(const struct hf_transfer *transfer, CURLcode result)
{
	return hf_cause_make(HF_CAUSE_OTHER,
			     transfer->error[0] ? transfer->error : curl_easy_strerror(result));
}
