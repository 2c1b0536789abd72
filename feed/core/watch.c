// SPDX-License-Identifier: BSD-2-Clause
#include "feed/core/watch.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "feed/core/managed_fields.h"

#define NO_PROXY_HINT "; name the API server itself, not a proxy, by --kubernetes"

#define LIST_TIMEOUT HF_MS(30000)
/* We ask the server to end each watch after WATCH_SECONDS. One that is still open at WATCH_TIMEOUT
 * has a dead connection. */
#define WATCH_SECONDS "300"
#define WATCH_TIMEOUT HF_MS(330000)
/* A watch that lasted this long was successful, even without events: proxies end idle ones. */
#define WATCH_MIN_DURATION HF_MS(5000)
#define GONE		   410
/* Size limit of a watch event or a multi-object page. etcd allows objects of 1.5 MB, and JSON
 * escaping can make them six times as large. */
#define EVENT_MAX   (10 << 20)
#define SHORT_PAGES 100

static json_t *parse_objects(char *text, size_t length)
{
	hf_managed_fields_blank(text, length);
	return hf_feed_parse(text, length);
}

static void build_kubernetes_request(struct hf_feed_source *source, struct hf_feed_request *q,
				     struct hf_ms now)
{
	struct hf_watch *k = (struct hf_watch *)source;

	source->length = 0;
	k->has_event = k->is_gone = k->is_oversized = false;
	source->abort_reason[0] = '\0';
	k->requested_at = now;
	*q = (struct hf_feed_request){
		.path = k->path,
		.timeout = k->version ? WATCH_TIMEOUT : LIST_TIMEOUT,
	};
	if (k->selector)
		hf_feed_add_parameter(q, k->kind->selector_name, k->selector);
	if (!k->version) {
		hf_feed_add_parameter(q, "limit", k->short_pages ? "1" : k->kind->page_size);
		if (k->continue_token)
			hf_feed_add_parameter(q, "continue", k->continue_token);
		return;
	}
	hf_feed_add_parameter(q, "watch", "1");
	hf_feed_add_parameter(q, "allowWatchBookmarks", "true");
	hf_feed_add_parameter(q, "resourceVersion", k->version);
	hf_feed_add_parameter(q, "timeoutSeconds", WATCH_SECONDS);
}

void hf_watch_relist(struct hf_watch *k)
{
	k->kind->end_list(k, false);
	free(k->continue_token);
	free(k->version);
	k->continue_token = k->version = NULL;
	k->pages = k->short_pages = 0;
}

static void report_objects(struct hf_watch *k)
{
	k->has_changed = false;
	k->kind->report(k);
	if (k->watch_error[0] && !k->source.error[0])
		hf_feed_fail(&k->source, k->watch_error);
}

static void clear_watch_error(struct hf_watch *k)
{
	if (!k->watch_error[0])
		return;
	k->watch_error[0] = '\0';
	report_objects(k);
}

/* Replaces *text by a member of an object's metadata. One that is missing or "" becomes NULL. */
static void copy_metadata(char **text, const json_t *object, const char *name)
{
	const json_t *metadata = json_object_get(object, "metadata");
	const char *value = json_string_value(json_object_get(metadata, name));

	free(*text);
	*text = value && *value ? strdup(value) : NULL;
}

static void abort_on_error(struct hf_watch *k, int err)
{
	if (err == -EINVAL)
		hf_feed_abort(&k->source, "its answer is not a list of %s", k->kind->objects);
	else if (err == -E2BIG)
		hf_feed_abort(&k->source,
			      "the service has more than 65535 members, or 4096 slices; split it");
	else if (err)
		hf_feed_abort(&k->source, "out of memory");
}

/* Replaces the token by that of the next page, and refuses a list that may never end. */
static void update_continue_token(struct hf_watch *k, const json_t *list)
{
	char *last = k->continue_token;

	k->short_pages -= k->short_pages > 0; /* single-object pages don't count toward pages_max */
	k->continue_token = NULL;
	copy_metadata(&k->continue_token, list, "continue");
	if (k->continue_token && last && strcmp(k->continue_token, last) == 0)
		hf_feed_abort(&k->source,
			      "its list does not end, but repeats a page" NO_PROXY_HINT);
	else if (k->continue_token && !k->short_pages && ++k->pages == k->kind->pages_max)
		hf_feed_abort(&k->source, "its list has more than %u pages" NO_PROXY_HINT,
			      k->pages);
	free(last);
}

/* Sets the source's `abort_reason` if the page is wrong. */
static void parse_page(struct hf_watch *k)
{
	json_t *list = parse_objects(k->source.body, k->source.length);
	const json_t *items = json_object_get(list, "items");
	int err = json_is_array(items) || json_is_null(items) ? 0 : -EINVAL;

	for (size_t i = 0; !err && i < json_array_size(items); i++)
		err = k->kind->put(k, json_array_get(items, i));
	if (!err)
		update_continue_token(k, list);
	if (!err && !k->continue_token) {
		copy_metadata(&k->version, list, "resourceVersion");
		err = k->version ? 0 : -EINVAL;
	}
	abort_on_error(k, err);
	json_decref(list);
}

/* Handles an ERROR event, whose object is a Status. */
static void handle_error_event(struct hf_watch *k, const json_t *status)
{
	const char *message = json_string_value(json_object_get(status, "message"));

	k->is_gone = json_integer_value(json_object_get(status, "code")) == GONE;
	hf_feed_abort(&k->source, "the watch ended: %s", message ? message : "no reason");
}

static void apply_change(struct hf_watch *k, const char *type, const json_t *object)
{
	if (strcmp(type, "DELETED") == 0)
		k->kind->remove(k, object);
	else
		abort_on_error(k, k->kind->put(k, object));
	k->has_changed = true;
}

/* Sets the source's `abort_reason` if the watch can't go on. */
static void parse_event(struct hf_watch *k, char *line, size_t length)
{
	json_t *event = parse_objects(line, length);
	const char *type = json_string_value(json_object_get(event, "type"));
	const json_t *object = json_object_get(event, "object");

	if (!type)
		hf_feed_abort(&k->source, "it sent something that is not an event");
	else if (strcmp(type, "ERROR") == 0)
		handle_error_event(k, object);
	else if (strcmp(type, "BOOKMARK") != 0)
		apply_change(k, type, object);
	if (!k->source.abort_reason[0]) {
		copy_metadata(&k->version, object, "resourceVersion");
		k->has_event = true;
		clear_watch_error(k);
	}
	json_decref(event);
}

/* Each event is a line. An incomplete last line stays in the body until the next part arrives. */
static bool parse_events(struct hf_watch *k)
{
	struct hf_feed_source *s = &k->source;
	char *line = s->body, *end;

	while (k->version && !k->source.abort_reason[0] &&
	       (end = memchr(line, '\n', s->body + s->length - line))) {
		parse_event(k, line, end - line);
		line = end + 1;
	}
	s->length -= line - s->body;
	memmove(s->body, line, s->length);
	if (s->length > EVENT_MAX)
		hf_feed_abort(&k->source, "it sends an event of more than 10 MB" NO_PROXY_HINT);
	if (k->has_changed)
		report_objects(k);
	return k->version && !k->source.abort_reason[0];
}

static bool on_kubernetes_data(struct hf_feed_source *source, long status, const char *bytes,
			       size_t length)
{
	struct hf_watch *k = (struct hf_watch *)source;

	if (!hf_feed_append_body(source, bytes, length))
		return false;
	if (status != 200)
		return true;
	if (k->version)
		return (source->length <= EVENT_MAX && !memchr(bytes, '\n', length)) ||
		       parse_events(k);
	k->is_oversized = !k->short_pages && source->length > EVENT_MAX;
	return !k->is_oversized;
}

/* Returns whether the list can go on, or is complete. */
static bool end_list(struct hf_watch *k, const struct hf_feed_response *response)
{
	if (!hf_feed_response_is_ok(response)) {
		/* 410 Gone for a continue token only means that it has expired. The list restarts
		 * without an error. */
		if (response->status != GONE || !k->continue_token)
			hf_feed_fail_response(&k->source, response);
		return false;
	}
	parse_page(k);
	if (k->source.abort_reason[0]) {
		hf_feed_fail(&k->source, k->source.abort_reason);
		return false;
	}
	if (k->version) {
		k->kind->end_list(k, true);
		report_objects(k);
	}
	return true;
}

/* Returns whether a watch ended routinely: its resourceVersion has expired (410 Gone), or the
 * server or a proxy closed the stream. Neither is reported as an error. */
static bool is_usual_end(const struct hf_watch *k, const struct hf_feed_response *response)
{
	return response->status == GONE || k->is_gone ||
	       (response->status == 200 && !k->source.abort_reason[0]);
}

/* Handles the end of a watch. Returns true if the next watch can resume from the current
 * resourceVersion. */
static bool end_watch(struct hf_watch *k, const struct hf_feed_response *response, struct hf_ms now)
{
	struct hf_feed_source *s = &k->source;

	if (is_usual_end(k, response)) {
		clear_watch_error(k);
		if (k->has_event || now.ms - k->requested_at.ms >= WATCH_MIN_DURATION.ms)
			s->failures = 0;
	} else {
		hf_feed_fail_response(s, response);
		if (response->status)
			snprintf(k->watch_error, sizeof(k->watch_error), "%s", s->error);
	}
	return hf_feed_response_is_ok(response);
}

static struct hf_ms on_kubernetes_end(struct hf_feed_source *source,
				      const struct hf_feed_response *response, struct hf_ms now,
				      uint32_t random)
{
	struct hf_watch *k = (struct hf_watch *)source;
	bool was_listing = !k->version;
	bool good;

	if (k->is_oversized) {
		k->short_pages = SHORT_PAGES;
		return now;
	}
	good = was_listing ? end_list(k, response) : end_watch(k, response, now);
	if (good && was_listing)
		return now;
	/* A busy server gets the same request again. A new list would only add to its load. */
	if (!good && response->status != HF_HTTP_TOO_MANY_REQUESTS)
		hf_watch_relist(k);
	return hf_feed_back_off(source, hf_feed_retry_at(response, now), random);
}

static void free_kubernetes(struct hf_feed_source *source)
{
	struct hf_watch *k = (struct hf_watch *)source;

	hf_watch_relist(k);
	hf_feed_source_clear(source);
	free(k->path);
	free(k->selector);
	k->kind->free(k);
}

static const struct hf_feed_ops kubernetes_ops = { build_kubernetes_request, on_kubernetes_data,
						   on_kubernetes_end, free_kubernetes };

int hf_watch_init(struct hf_watch *k, const struct hf_watch_kind *kind, const char *path,
		  const char *selector)
{
	k->source.ops = &kubernetes_ops;
	k->kind = kind;
	k->path = strdup(path);
	k->selector = selector ? strdup(selector) : NULL;
	return k->path && (k->selector || !selector) ? 0 : -ENOMEM;
}
