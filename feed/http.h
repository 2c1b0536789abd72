/* SPDX-License-Identifier: BSD-2-Clause */
/* Sends a source's requests to its server, one at a time, over HTTP or HTTPS. */
#ifndef HF_FEED_HTTP_H
#define HF_FEED_HTTP_H

#include "feed/core/source.h"
#include "lib/daemon/curl_loop.h"

struct hf_feed_server {
	const char *url;	/* scheme, host, port, and a path if all requests begin with it */
	const char *token_file; /* file with a bearer token; NULL: none */
	const char *ca_file;	/* file with the trusted CA certificates; NULL: the system's */
};

/* Whether others can read what is sent to the server: it goes by plain HTTP, and leaves this
 * machine. */
bool hf_feed_http_is_cleartext(const char *url);

struct hf_feed_http {
	const struct hf_feed_server *server;
	struct hf_feed_source *source;
	/* Called at the end of each response, but never from within hf_feed_http_send(). */
	void (*on_end)(void *context, const struct hf_feed_response *response);
	/* Called after each part of a body. */
	void (*on_data)(void *context);
	void *context;
	struct hf_curl_loop *curl;
	CURL *easy; /* NULL: no request is in progress */
	struct curl_slist *headers;
	struct hf_curl_field index, filtered; /* headers of Consul's response */
	char error[CURL_ERROR_SIZE];
};

/* Initializes the client. The caller must have set the first five members, and what they point to
 * must outlive `http`. Returns 0 or -ENOMEM. */
int hf_feed_http_init(struct hf_feed_http *http, uv_loop_t *loop);
/* Cancels the current request and frees the client. The event loop must then run once more, to
 * close its handles. */
void hf_feed_http_stop(struct hf_feed_http *http);

/* Ends the current request, if there is one, without a call of on_end(). */
void hf_feed_http_cancel(struct hf_feed_http *http);
/* Starts a request. Returns 0, or a negative errno with `error` set. */
int hf_feed_http_send(struct hf_feed_http *http, const struct hf_feed_request *request, char *error,
		      size_t size);

#endif
