// SPDX-License-Identifier: BSD-2-Clause
#include "lib/config/summary.h"

#include <string.h>

#include "lib/base/format.h"
#include "lib/base/text.h"
#include "lib/config/secret.h"
#include "lib/config/text_digest.h"
#include "lib/config/values.h"

#define TEXT_MAX  (512 << 10) /* Larger files are not compared, since that would delay a reload. */
#define MORE_SIZE 20	      /* space for the longest suffix, "; 4294967295 more" */

struct summary {
	char *text;
	uint32_t omitted;
	char last[HF_FORMAT_SIZE];
};

static void add_item(struct summary *s, const char *item)
{
	const size_t length = strlen(s->text), capacity = HF_SUMMARY_SIZE - MORE_SIZE;

	if (strcmp(item, s->last) == 0)
		return;
	snprintf(s->last, sizeof(s->last), "%s", item);
	if (s->omitted || (length && length + 2 + strlen(item) >= capacity))
		s->omitted++;
	else
		snprintf(s->text + length, capacity - length, "%s%s", length ? "; " : "", item);
}

static size_t count_common(const char *a, const char *b)
{
	size_t i = 0;

	while (a[i] && a[i] == b[i])
		i++;
	return i;
}

static bool has_secret(const struct hf_config_value *v)
{
	return hf_secret_find(v->path, v->text);
}

static void add_changed(struct summary *s, const struct hf_config_value *from,
			const struct hf_config_value *to)
{
	/* Even a command without arguments is left out: see hf_secret_cut_summary(). */
	if (has_secret(from) || has_secret(to) || hf_secret_find(to->path, " -> "))
		add_item(s, HF_FORMAT("%s changed", to->path));
	else
		add_item(s, HF_FORMAT("%s: %s -> %s", to->path, from->text, to->text));
}

/* Reports a value that only one of the two files has. `other` has the other file's sorted values,
 * and `at` is where the value would be among them. If `other` lacks the whole pool, backend or
 * service, only that is named. */
static void add_missing(struct summary *s, const struct hf_config_value *v,
			const struct hf_config_values *other, uint32_t at, bool is_added)
{
	const size_t before = at ? count_common(v->path, other->list[at - 1].path) : 0;
	const size_t after = at < other->count ? count_common(v->path, other->list[at].path) : 0;
	const char *end = strchr(v->path + (before > after ? before : after), ']');

	if (end)
		add_item(s, HF_FORMAT("%.*s %s", (int)(end + 1 - v->path), v->path,
				      is_added ? "added" : "removed"));
	else if (is_added && has_secret(v))
		add_item(s, HF_FORMAT("%s added", v->path));
	else if (is_added)
		add_item(s, HF_FORMAT("%s: %s", v->path, v->text));
	else
		add_item(s, HF_FORMAT("%s removed", v->path));
}

static void compare_values(struct summary *s, const struct hf_config_values *from,
			   const struct hf_config_values *to)
{
	for (uint32_t i = 0, k = 0; i < from->count || k < to->count;) {
		const int order = i == from->count ? 1
				  : k == to->count ? -1
						   : strcmp(from->list[i].path, to->list[k].path);

		if (order < 0)
			add_missing(s, &from->list[i], to, k, false);
		else if (order > 0)
			add_missing(s, &to->list[k], from, i, true);
		else if (strcmp(from->list[i].text, to->list[k].text) != 0)
			add_changed(s, &from->list[i], &to->list[k]);
		i += order <= 0;
		k += order >= 0;
	}
}

static bool read_values(const char *text, size_t length, struct hf_config_values *values)
{
	FILE *file = length <= TEXT_MAX ? fmemopen((char *)text, length, "r") : NULL;
	const bool is_read = file && hf_config_values_read(file, values) == 0;

	if (file)
		fclose(file);
	return is_read;
}

/* Given two texts with the same values, returns whether their lists are in a different order. */
static bool is_reordered(const char *from, size_t from_length, const char *to, size_t to_length)
{
	return !hf_shared_digest_equal(hf_text_digest_make(from, from_length).shared,
				       hf_text_digest_make(to, to_length).shared);
}

void hf_config_summarize(const char *from, size_t from_length, const char *to, size_t to_length,
			 char summary[HF_SUMMARY_SIZE])
{
	struct hf_config_values before = { NULL, 0 }, after = { NULL, 0 };
	struct summary s = { .text = summary };

	summary[0] = '\0';
	if (read_values(from, from_length, &before) && read_values(to, to_length, &after)) {
		compare_values(&s, &before, &after);
		if (!summary[0] && is_reordered(from, from_length, to, to_length))
			add_item(&s, "the order of a list");
	}
	if (s.omitted)
		snprintf(summary + strlen(summary), MORE_SIZE, "; %u more", s.omitted);
	hf_text_sanitize(summary);
	hf_config_values_free(&before);
	hf_config_values_free(&after);
}
