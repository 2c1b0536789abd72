// SPDX-License-Identifier: BSD-2-Clause
#include "feed/core/source.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "lib/base/array.h"
#include "lib/base/text.h"
#include "lib/discovery/feed_status.h"

/* A response for 65,535 members needs less than half of this. */
#define BODY_MAX	  (64 << 20)
#define BACK_OFF_MS	  500
#define BACK_OFF_STEPS	  6
#define RETRY_AFTER_MAX_S 300
#define URGENT_STEPS	  2

void hf_feed_add_parameter(struct hf_feed_request *q, const char *name, const char *value)
{
	q->parameter[q->parameter_count].name = name;
	q->parameter[q->parameter_count++].value = value;
}

bool hf_feed_append_body(struct hf_feed_source *s, const char *bytes, size_t length)
{
	if (length > BODY_MAX - s->length) {
		hf_feed_abort(s, "it answers with more than 64 MB");
		return false;
	}
	if (!HF_ARRAY_RESERVE(s->body, s->length + length))
		return false;
	memcpy(s->body + s->length, bytes, length);
	s->length += length;
	return true;
}

/* Allows \u0000 in strings, so that one such annotation can't make a whole list unparsable. */
json_t *hf_feed_parse(const char *bytes, size_t length)
{
	return json_loadb(bytes ? bytes : "", length, JSON_ALLOW_NUL, NULL);
}

void hf_feed_abort(struct hf_feed_source *s, const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(s->abort_reason, sizeof(s->abort_reason), format, arguments);
	va_end(arguments);
}

void hf_feed_set_members(struct hf_feed_source *s, struct hf_feed_list *list)
{
	char *text;

	if (list->count > HF_CONFIG_BACKENDS_MAX) {
		hf_feed_fail(s, HF_FEED_TOO_MANY);
		return;
	}
	hf_feed_list_normalize(list);
	if (!list->count) {
		hf_feed_fail(s, HF_FEED_NO_MEMBERS);
		return;
	}
	text = hf_feed_list_text(list);
	if (!text) {
		hf_feed_fail(s, "out of memory");
		return;
	}
	s->is_new |= !s->text || strcmp(s->text, text) != 0;
	free(s->text);
	s->text = text;
	s->members = list->count;
	s->drained = hf_feed_list_count_drained(list);
	s->left_out = list->left_out;
	s->error[0] = '\0';
}

void hf_feed_fail(struct hf_feed_source *s, const char *reason)
{
	snprintf(s->error, sizeof(s->error), "%s", reason);
	hf_text_sanitize(s->error);
}

/* Kubernetes explains an error in a Status object, Consul in a line of text. */
static void write_explanation(const struct hf_feed_source *s, char *out, size_t size)
{
	json_t *status = hf_feed_parse(s->body, s->length);
	const char *message = json_string_value(json_object_get(status, "message"));

	if (message)
		snprintf(out, size, ": %s", message);
	else if (s->length)
		snprintf(out, size, ": %.*s", (int)(s->length < size ? s->length : size), s->body);
	json_decref(status);
}

void hf_feed_fail_response(struct hf_feed_source *s, const struct hf_feed_response *response)
{
	char explanation[150] = "", reason[200];

	if (s->abort_reason[0] || !response->status || response->status == 200) {
		hf_feed_fail(s, s->abort_reason[0] ? s->abort_reason : response->error);
		return;
	}
	write_explanation(s, explanation, sizeof(explanation));
	snprintf(reason, sizeof(reason), "it answers with status %ld%s", response->status,
		 explanation);
	hf_feed_fail(s, reason);
}

bool hf_feed_response_is_ok(const struct hf_feed_response *response)
{
	return response->status == 200 && !response->error;
}

struct hf_ms hf_feed_back_off(struct hf_feed_source *s, struct hf_ms now, uint32_t random)
{
	uint32_t max_delay = BACK_OFF_MS << s->failures;

	if (s->failures < (s->is_urgent ? URGENT_STEPS : BACK_OFF_STEPS))
		s->failures++;
	return HF_MS(now.ms + (int64_t)(((uint64_t)max_delay * random) >> 32));
}

struct hf_ms hf_feed_retry_at(const struct hf_feed_response *response, struct hf_ms now)
{
	return HF_MS(now.ms + 1000 * MIN(MAX(response->retry_after_s, 0), RETRY_AFTER_MAX_S));
}

void hf_feed_source_clear(struct hf_feed_source *s)
{
	free(s->text);
	free(s->body);
}
