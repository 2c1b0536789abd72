// SPDX-License-Identifier: BSD-2-Clause
#include "feed/http.h"

#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/version.h"

#define TOKEN_MAX	16384
#define CONNECT_SECONDS 10L
/* A connection ends if the server acknowledges nothing for USER_TIMEOUT_MS. While it is idle, a
 * keepalive probe is sent every KEEPALIVE_SECONDS. */
#define KEEPALIVE_SECONDS 15L
#define USER_TIMEOUT_MS	  30000U

void hf_feed_http_cancel(struct hf_feed_http *h)
{
	if (!h->easy)
		return;
	hf_curl_loop_remove(h->curl, h->easy);
	curl_easy_cleanup(h->easy);
	curl_slist_free_all(h->headers);
	h->easy = NULL;
	h->headers = NULL;
}

static size_t on_header(char *line, size_t size, size_t count, void *context)
{
	struct hf_feed_http *h = context;

	hf_curl_field_read(&h->index, "X-Consul-Index", line, size * count);
	hf_curl_field_read(&h->filtered, "X-Consul-Results-Filtered-By-ACLs", line, size * count);
	return size * count;
}

static void on_transfer_done(CURL *easy, CURLcode result)
{
	struct hf_feed_http *h;
	struct hf_feed_response response = { .error = NULL };
	char index[32], error[CURL_ERROR_SIZE];
	curl_off_t retry_after = 0;

	curl_easy_getinfo(easy, CURLINFO_PRIVATE, (char **)&h);
	curl_easy_getinfo(easy, CURLINFO_RESPONSE_CODE, &response.status);
	curl_easy_getinfo(easy, CURLINFO_RETRY_AFTER, &retry_after);
	response.retry_after_s = retry_after;
	snprintf(index, sizeof(index), "%.31s", h->index.value);
	response.index = index;
	response.is_filtered = strcasecmp(h->filtered.value, "true") == 0;
	if (result != CURLE_OK) {
		snprintf(error, sizeof(error), "%s",
			 h->error[0] ? h->error : curl_easy_strerror(result));
		response.error = error;
	}
	hf_feed_http_cancel(h);
	h->on_end(h->context, &response);
}

static size_t on_body_part(char *bytes, size_t size, size_t count, void *context)
{
	struct hf_feed_http *h = context;
	long status = 0;
	bool wants_more;

	curl_easy_getinfo(h->easy, CURLINFO_RESPONSE_CODE, &status);
	wants_more = h->source->ops->on_data(h->source, status, bytes, size * count);
	h->on_data(h->context);
	return wants_more ? size * count : 0;
}

static bool is_this_machine(const char *host)
{
	struct hf_address address;
	char text[HF_ADDRESS_TEXT];
	uint16_t port;

	if (strcasecmp(host, "localhost") == 0)
		return true;
	/* Appends a dummy port, since the endpoint parser handles IPv6 brackets. */
	snprintf(text, sizeof(text), "%s:1", host);
	return hf_endpoint_parse(text, &address, &port) == 0 && hf_address_is_loopback(&address);
}

bool hf_feed_http_is_cleartext(const char *url)
{
	CURLU *parts = curl_url();
	char *host = NULL;
	bool is_cleartext;

	is_cleartext = strncmp(url, "https://", 8) != 0 &&
		       curl_url_set(parts, CURLUPART_URL, url, 0) == CURLUE_OK &&
		       curl_url_get(parts, CURLUPART_HOST, &host, 0) == CURLUE_OK &&
		       !is_this_machine(host);
	curl_free(host);
	curl_url_cleanup(parts);
	return is_cleartext;
}

/* The file is read for each request, since tokens are replaced while they are in use. */
static int add_token(struct hf_feed_http *h, char *error, size_t size)
{
	char token[TOKEN_MAX] = "", header[TOKEN_MAX + 32];
	FILE *file;

	if (!h->server->token_file)
		return 0;
	file = fopen(h->server->token_file, "re");
	if (!file || !fgets(token, sizeof(token), file)) {
		snprintf(error, size, "can't read a token from %s: %s", h->server->token_file,
			 file ? "it is empty" : strerror(errno));
		if (file)
			fclose(file);
		return -EIO;
	}
	fclose(file);
	token[strcspn(token, "\r\n")] = '\0';
	snprintf(header, sizeof(header), "Authorization: Bearer %s", token);
	h->headers = curl_slist_append(NULL, header);
	explicit_bzero(token, sizeof(token));
	explicit_bzero(header, sizeof(header));
	return h->headers ? 0 : -ENOMEM;
}

static bool set_base(CURLU *url, const char *base, const char *path)
{
	size_t length = strlen(base);
	char *text;
	bool good;

	/* Drops a trailing slash, since `path` begins with one. */
	length -= length && base[length - 1] == '/';
	if (asprintf(&text, "%.*s%s", (int)length, base, path) < 0)
		return false;
	good = curl_url_set(url, CURLUPART_URL, text, 0) == CURLUE_OK;
	free(text);
	return good;
}

static bool add_parameter(CURLU *url, const char *name, const char *value)
{
	char *text;
	bool good;

	if (asprintf(&text, "%s=%s", name, value) < 0)
		return false;
	good = curl_url_set(url, CURLUPART_QUERY, text, CURLU_APPENDQUERY | CURLU_URLENCODE) ==
	       CURLUE_OK;
	free(text);
	return good;
}

static bool set_url(struct hf_feed_http *h, const struct hf_feed_request *q)
{
	CURLU *url = curl_url();
	char *text = NULL;
	bool good = url && set_base(url, h->server->url, q->path);

	for (uint32_t i = 0; good && i < q->parameter_count; i++)
		good = add_parameter(url, q->parameter[i].name, q->parameter[i].value);
	good = good && curl_url_get(url, CURLUPART_URL, &text, 0) == CURLUE_OK &&
	       curl_easy_setopt(h->easy, CURLOPT_URL, text) == CURLE_OK;
	curl_free(text);
	curl_url_cleanup(url);
	return good;
}

/* Sets TCP_USER_TIMEOUT, for which libcurl has no option. */
static int set_user_timeout(void *context, curl_socket_t fd, curlsocktype purpose)
{
	const unsigned int limit = USER_TIMEOUT_MS;

	(void)context;
	(void)purpose;
	setsockopt(fd, IPPROTO_TCP, TCP_USER_TIMEOUT, &limit, sizeof(limit));
	return CURL_SOCKOPT_OK;
}

/* Sets libcurl's options for a request. GET requests don't reuse connections, so each one is
 * verified against the current CA file. */
static void set_request_options(struct hf_feed_http *h, struct hf_ms timeout)
{
	CURL *easy = h->easy;

	h->error[0] = '\0';
	h->index = h->filtered = (struct hf_curl_field){ .count = 0 };
	curl_easy_setopt(easy, CURLOPT_PRIVATE, h);
	curl_easy_setopt(easy, CURLOPT_CONNECTTIMEOUT, CONNECT_SECONDS);
	curl_easy_setopt(easy, CURLOPT_TIMEOUT_MS, (long)timeout.ms);
	curl_easy_setopt(easy, CURLOPT_TCP_KEEPALIVE, 1L);
	curl_easy_setopt(easy, CURLOPT_TCP_KEEPIDLE, KEEPALIVE_SECONDS);
	curl_easy_setopt(easy, CURLOPT_TCP_KEEPINTVL, KEEPALIVE_SECONDS);
	curl_easy_setopt(easy, CURLOPT_SOCKOPTFUNCTION, set_user_timeout);
	curl_easy_setopt(easy, CURLOPT_USERAGENT, "holdfast-feed/" HF_VERSION);
	curl_easy_setopt(easy, CURLOPT_HTTPHEADER, h->headers);
	curl_easy_setopt(easy, CURLOPT_ERRORBUFFER, h->error);
	curl_easy_setopt(easy, CURLOPT_WRITEFUNCTION, on_body_part);
	curl_easy_setopt(easy, CURLOPT_WRITEDATA, h);
	curl_easy_setopt(easy, CURLOPT_HEADERFUNCTION, on_header);
	curl_easy_setopt(easy, CURLOPT_HEADERDATA, h);
	if (h->server->ca_file) {
		curl_easy_setopt(easy, CURLOPT_CAINFO, h->server->ca_file);
		/* Also stops trusting the system's CA directory. */
		curl_easy_setopt(easy, CURLOPT_CAPATH, NULL);
	}
#if CURL_AT_LEAST_VERSION(7, 87, 0) /* older versions of libcurl have no CA cache */
	curl_easy_setopt(easy, CURLOPT_CA_CACHE_TIMEOUT, 0L);
#endif
}

/* Sets the method and body of a write request. Writes come in bursts, so they reuse a connection.
 * They use HTTP/1.1, where a timeout closes the connection, so that a dead one is not reused. */
static bool set_body(struct hf_feed_http *h, const struct hf_feed_request *q)
{
	const char *type = strcmp(q->method, "PATCH") == 0
				   ? "Content-Type: application/merge-patch+json"
				   : "Content-Type: application/json";
	struct curl_slist *headers = curl_slist_append(h->headers, type);

	if (!headers)
		return false;
	h->headers = headers;
	curl_easy_setopt(h->easy, CURLOPT_HTTPHEADER, headers);
	curl_easy_setopt(h->easy, CURLOPT_CUSTOMREQUEST, q->method);
	curl_easy_setopt(h->easy, CURLOPT_POSTFIELDS, q->body);
	curl_easy_setopt(h->easy, CURLOPT_HTTP_VERSION, (long)CURL_HTTP_VERSION_1_1);
	curl_easy_setopt(h->easy, CURLOPT_FORBID_REUSE, 0L);
	return true;
}

int hf_feed_http_send(struct hf_feed_http *h, const struct hf_feed_request *q, char *error,
		      size_t size)
{
	int err = add_token(h, error, size);

	if (err)
		return err;
	snprintf(error, size, "out of memory, or %s is no URL", h->server->url);
	h->easy = curl_easy_init();
	if (h->easy && set_url(h, q)) {
		set_request_options(h, q->timeout);
		if (hf_curl_loop_add(h->curl, h->easy) == 0 && (!q->method || set_body(h, q)))
			return 0;
	}
	hf_feed_http_cancel(h);
	return -ENOMEM;
}

int hf_feed_http_init(struct hf_feed_http *h, uv_loop_t *loop)
{
	h->curl = hf_curl_loop_new(loop, on_transfer_done);
	return h->curl ? 0 : -ENOMEM;
}

void hf_feed_http_stop(struct hf_feed_http *h)
{
	hf_feed_http_cancel(h);
	hf_curl_loop_free(h->curl);
}
