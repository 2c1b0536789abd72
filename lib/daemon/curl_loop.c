// SPDX-License-Identifier: BSD-2-Clause
#define CURL_DISABLE_DEPRECATION /* for CURLOPT_PROTOCOLS, whose successor needs libcurl 7.85 */
#include "lib/daemon/curl_loop.h"

#include <ctype.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "lib/base/step.h"
#include "lib/daemon/handle.h"

struct hf_curl_loop {
	CURLM *multi;
	uv_loop_t *loop;
	uv_timer_t timer;
	hf_curl_done done;
};

/* A socket of libcurl that is polled. */
struct watch {
	uv_poll_t poll;
	struct hf_curl_loop *curl;
	curl_socket_t fd;
	int events;
};

static void report_finished(struct hf_curl_loop *curl)
{
	CURLMsg *message;
	int left;

	while ((message = curl_multi_info_read(curl->multi, &left)))
		if (message->msg == CURLMSG_DONE)
			curl->done(message->easy_handle, message->data.result);
}

static void on_curl_timer(uv_timer_t *timer)
{
	struct hf_curl_loop *curl = timer->data;
	int running;

	curl_multi_socket_action(curl->multi, CURL_SOCKET_TIMEOUT, 0, &running);
	report_finished(curl);
}

static int set_curl_timer(CURLM *multi, long ms, void *context)
{
	struct hf_curl_loop *curl = context;

	(void)multi;
	if (ms < 0)
		uv_timer_stop(&curl->timer);
	else
		uv_timer_start(&curl->timer, on_curl_timer, ms, 0);
	return 0;
}

static void on_curl_socket(uv_poll_t *poll, int status, int events)
{
	HF_TIMED_STEP("reading an HTTP answer");
	struct watch *watch = poll->data;
	struct hf_curl_loop *curl = watch->curl;
	int running, flags = 0;

	/* After a socket error libuv stops polling, so restart it. A response may have arrived
	 * before the reset. libcurl may need several loop iterations to read it, and then finds the
	 * error itself. */
	if (status < 0) {
		events = watch->events;
		uv_poll_start(poll, events, on_curl_socket);
	}
	if (events & UV_READABLE)
		flags |= CURL_CSELECT_IN;
	if (events & UV_WRITABLE)
		flags |= CURL_CSELECT_OUT;
	curl_multi_socket_action(curl->multi, watch->fd, flags, &running);
	report_finished(curl);
}

static int watch_curl_socket(CURL *easy, curl_socket_t fd, int action, void *context,
			     void *socket_data)
{
	struct hf_curl_loop *curl = context;
	struct watch *watch = socket_data;

	(void)easy;
	if (action == CURL_POLL_REMOVE) {
		if (watch) {
			uv_poll_stop(&watch->poll);
			uv_close((uv_handle_t *)&watch->poll, hf_handle_free_data);
			curl_multi_assign(curl->multi, fd, NULL);
		}
		return 0;
	}
	if (!watch) {
		watch = calloc(1, sizeof(*watch));
		if (!watch)
			return -1;
		watch->curl = curl;
		watch->fd = fd;
		watch->poll.data = watch;
		uv_poll_init(curl->loop, &watch->poll, fd);
		curl_multi_assign(curl->multi, fd, watch);
	}
	watch->events = (action & CURL_POLL_IN ? UV_READABLE : 0) |
			(action & CURL_POLL_OUT ? UV_WRITABLE : 0);
	uv_poll_start(&watch->poll, watch->events, on_curl_socket);
	return 0;
}

struct hf_curl_loop *hf_curl_loop_new(uv_loop_t *loop, hf_curl_done done)
{
	struct hf_curl_loop *curl = calloc(1, sizeof(*curl));

	if (!curl || curl_global_init(CURL_GLOBAL_DEFAULT) != CURLE_OK ||
	    !(curl->multi = curl_multi_init())) {
		free(curl);
		return NULL;
	}
	curl->loop = loop;
	curl->done = done;
	curl->timer.data = curl;
	uv_timer_init(loop, &curl->timer);
	curl_multi_setopt(curl->multi, CURLMOPT_TIMERFUNCTION, set_curl_timer);
	curl_multi_setopt(curl->multi, CURLMOPT_TIMERDATA, curl);
	curl_multi_setopt(curl->multi, CURLMOPT_SOCKETFUNCTION, watch_curl_socket);
	curl_multi_setopt(curl->multi, CURLMOPT_SOCKETDATA, curl);
	return curl;
}

void hf_curl_loop_free(struct hf_curl_loop *curl)
{
	if (!curl)
		return;
	curl_multi_cleanup(curl->multi);
	uv_close((uv_handle_t *)&curl->timer, hf_handle_free_data);
}

int hf_curl_loop_add(struct hf_curl_loop *curl, CURL *easy)
{
	curl_easy_setopt(easy, CURLOPT_NOSIGNAL, 1L);
	curl_easy_setopt(easy, CURLOPT_PROTOCOLS, (long)(CURLPROTO_HTTP | CURLPROTO_HTTPS));
	curl_easy_setopt(easy, CURLOPT_PROXY, ""); /* no proxy, even if the environment names one */
	curl_easy_setopt(easy, CURLOPT_FORBID_REUSE, 1L);
	return curl_multi_add_handle(curl->multi, easy) == CURLM_OK ? 0 : -ENOMEM;
}

void hf_curl_loop_remove(struct hf_curl_loop *curl, CURL *easy)
{
	curl_multi_remove_handle(curl->multi, easy);
}

void hf_curl_field_read(struct hf_curl_field *field, const char *name, const char *line,
			size_t length)
{
	size_t at = strlen(name) + 1;

	if (length > 5 && memcmp(line, "HTTP/", 5) == 0)
		*field = (struct hf_curl_field){ .count = 0 };
	while (length && isspace((unsigned char)line[length - 1]))
		length--;
	field->is_complete |= !length;
	if (field->is_complete || length < at || line[at - 1] != ':' ||
	    strncasecmp(line, name, at - 1) != 0)
		return;
	while (at < length && isblank((unsigned char)line[at]))
		at++;
	if (!field->count++ && length - at < sizeof(field->value))
		memcpy(field->value, line + at, length - at);
}
