// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/config/stale_copy.h"

#include <string.h>

/* One key in the three configurations; NULL: that one lacks it. */
struct key_versions {
	const char *path;
	const struct hf_config_value *base, *running, *file;
};

static bool is_same(const struct hf_config_value *a, const struct hf_config_value *b)
{
	return a && b ? strcmp(a->text, b->text) == 0 : a == b;
}

static bool is_written(const struct hf_config_value *v)
{
	return v && !v->is_default;
}

static size_t measure_item(const char *item)
{
	const char *end = strstr(item, ", ");

	return end ? (size_t)(end - item) : strlen(item);
}

/* A value is a list of items, as in "a, b", or a single item. */
#define EACH_ITEM(item, value)                                            \
	for (const char *(item) = (value) ? (value)->text : NULL; (item); \
	     (item) = (item)[measure_item(item)] ? (item) + measure_item(item) + 2 : NULL)

static bool has_item(const struct hf_config_value *v, const char *wanted)
{
	const size_t length = measure_item(wanted);

	EACH_ITEM (item, v)
		if (measure_item(item) == length && memcmp(item, wanted, length) == 0)
			return true;
	return false;
}

/* Whether the file has all items that the change has added, and none that it has removed. */
static bool has_change(const struct key_versions *k)
{
	if (is_same(k->file, k->running))
		return true;
	if (is_same(k->file, k->base) || !k->running)
		return false;
	EACH_ITEM (item, k->running)
		if (!has_item(k->file, item) && !has_item(k->base, item))
			return false;
	EACH_ITEM (item, k->base)
		if (has_item(k->file, item) && !has_item(k->running, item))
			return false;
	return true;
}

static bool is_change_lost(const struct key_versions *k)
{
	if (is_written(k->base) || is_written(k->running))
		return !has_change(k);
	/* Such a value follows from other keys, or from the order of a list. */
	return k->base && k->running && is_same(k->file, k->base);
}

/* An entry's name is no evidence, since colleagues may choose the same one. */
static bool is_change_kept(const struct key_versions *k)
{
	return (is_written(k->base) || is_written(k->running)) && !strstr(k->path, "].name") &&
	       has_change(k);
}

static bool is_single(const struct hf_config_value *v)
{
	return v && !v->text[measure_item(v->text)];
}

/* A file that gives a single value a third one loses that change, but on purpose. */
static bool is_change_overlooked(const struct key_versions *k)
{
	return is_change_lost(k) && (is_same(k->file, k->base) || !is_single(k->base) ||
				     !is_single(k->running) || !is_single(k->file));
}

/* Returns the first key that has changed since `base` and passes the test, or NULL. */
static const char *find_changed_key(const struct hf_copy_facts *f,
				    const struct hf_config_values *base,
				    bool (*test)(const struct key_versions *k))
{
	for (uint32_t i = 0; i < f->running_values->count + base->count; i++) {
		const char *path = i < base->count ? base->list[i].path
						   : f->running_values->list[i - base->count].path;
		const struct key_versions k = { path, hf_config_values_find(base, path),
						hf_config_values_find(f->running_values, path),
						hf_config_values_find(f->file_values, path) };

		if (!is_same(k.base, k.running) && test(&k))
			return path;
	}
	return NULL;
}

/* Whether the last apply was of an earlier state of this very file. That needs the same author and
 * base. Since colleagues may both be root, it also needs the same path, or else a sign that the
 * file comes from a pipeline: it builds on the changes since its base, sets all their keys itself,
 * or reverts exactly to it. */
static bool continues_last_apply(const struct hf_copy_facts *f)
{
	if (!f->running.lineage || f->running.lineage != f->next.lineage)
		return false;
	return (f->next.place && f->next.place == f->running.place) || !f->base_values ||
	       hf_shared_digest_equal(f->next.digest, f->file.digest) ||
	       find_changed_key(f, f->base_values, is_change_kept) ||
	       !find_changed_key(f, f->base_values, is_change_overlooked);
}

struct hf_copy_verdict hf_copy_evaluate(const struct hf_copy_facts *f)
{
	const struct hf_config_values *base;
	const char *key;

	/* Reloads leave the comment alone, so the node's file has all that they have changed. */
	if (f->is_running_file && hf_shared_digest_equal(f->file.digest, f->running.digest))
		return (struct hf_copy_verdict){ .is_stale = false };
	base = continues_last_apply(f) ? f->applied_values : f->base_values;
	if (!base)
		return (struct hf_copy_verdict){ .is_stale = !f->is_foreign };
	key = find_changed_key(f, base, is_change_lost);
	return (struct hf_copy_verdict){ key != NULL, key };
}
