// SPDX-License-Identifier: BSD-2-Clause
/*
 * Compares configurations key by key, by their effective values (lib/config/effective.h). Of a
 * section or an entry that only one side has, only the written keys are reported.
 *
 * If this version can't load a node's file, which may have newer keys, texts are compared as
 * written.
 */
#include "lbctl/config/diff_values.h"

#include <stdio.h>
#include <string.h>

#include "lbctl/memory.h"
#include "lib/base/log.h"
#include "lib/config/effective.h"
#include "lib/config/secret.h"

static bool has_suffix(const char *path, const char *suffix)
{
	const size_t length = strlen(path), suffix_length = strlen(suffix);

	return length >= suffix_length && strcmp(path + length - suffix_length, suffix) == 0;
}

/* Whether changes of this key are already reported by another diff_*.c, which also counts the
 * affected flows. */
static bool is_reported_elsewhere(const char *path)
{
	static const struct {
		const char *prefix, *suffix;
	} keys[] = {
		{ "services[", "].address" },
		{ "services[", "].port" },
		{ "services[", "].protocol" },
		{ "services[", "].pool" },
		{ "pools[", "].name" },
		{ "pools[", "].address" },
		{ "pools[", "].weight" },
		{ "pools[", "].check (VIP)" },
		{ "pools[", "].backends (order)" },
	};

	HF_EACH_IN (key, keys, sizeof(keys) / sizeof(*keys))
		if (strncmp(path, key->prefix, strlen(key->prefix)) == 0 &&
		    has_suffix(path, key->suffix))
			return true;
	return strstr(path, "].backends[") && has_suffix(path, "].encapsulation");
}

/* Reports a key whose value changes. `now` is NULL if the key is added, and `next` if it is
 * removed. */
static void diff_value(struct hf_changes *changes, const struct hf_config_value *now,
		       const struct hf_config_value *next)
{
	const bool are_defaults = (!now || now->is_default) && (!next || next->is_default);

	if (now && next) {
		/* Ignore a default node.name: it is the name of whichever host parses the file,
		 * which here is lbctl's host. */
		if (strcmp(now->text, next->text) == 0 ||
		    (are_defaults && strcmp(now->path, "node.name") == 0))
			return;
		hf_change_add(changes, "key", HF_FLOWS_UNKNOWN, "~ %s: %s instead of %s%s",
			      now->path, HF_WITHOUT_SECRET(now->path, next->text),
			      HF_WITHOUT_SECRET(now->path, now->text),
			      are_defaults ? ", because its default changes"
			      : strstr(now->text, HF_SECRET_PREFIX)
				      ? ", perhaps: only root can compare secrets"
				      : "");
	} else if (!are_defaults) {
		hf_change_add(changes, "key", HF_FLOWS_UNKNOWN, "%c %s: %s", now ? '-' : '+',
			      (now ?: next)->path,
			      HF_WITHOUT_SECRET((now ?: next)->path, (now ?: next)->text));
	}
}

static void diff_value_lists(struct hf_changes *changes, const struct hf_config_values *now,
			     const struct hf_config_values *next)
{
	for (uint32_t i = 0, k = 0; i < now->count || k < next->count;) {
		const struct hf_config_value *a = i < now->count ? &now->list[i] : NULL;
		const struct hf_config_value *b = k < next->count ? &next->list[k] : NULL;
		const int order = !a ? 1 : !b ? -1 : strcmp(a->path, b->path);
		const struct hf_config_value *either = order <= 0 ? a : b;

		i += order <= 0;
		k += order >= 0;
		if (either && !is_reported_elsewhere(either->path))
			diff_value(changes, order <= 0 ? a : NULL, order >= 0 ? b : NULL);
	}
}

/* Returns whether the text was read. The caller frees the values in any case. */
static bool read_written(const void *text, size_t length, struct hf_config_values *values)
{
	FILE *file = length ? fmemopen((void *)text, length, "r") : NULL;
	const bool is_read = file && hf_config_values_read(file, values) == 0;

	if (file)
		fclose(file);
	return is_read;
}

bool hf_node_written(const struct hf_node *n, struct hf_config_values *values)
{
	return n->written && read_written(n->written->text.data, n->written->text.len, values);
}

void hf_diff_values(const struct hf_comparison *c)
{
	struct hf_config_values now = { NULL, 0 }, next = { NULL, 0 };
	bool is_read;

	if (c->old)
		is_read = hf_config_effective_values(c->old, &c->edit, &now) == 0 &&
			  hf_config_effective_values(c->next, &c->edit, &next) == 0;
	else
		is_read = hf_node_written(c->node, &now) &&
			  read_written(c->next->text, c->next->text_length, &next);
	if (!is_read)
		hf_warning("%s does not tell its configuration: only services, pools and backends "
			   "are compared",
			   c->node->name);
	else if (!c->old)
		hf_warning("this version can't load the configuration of %s: keys are compared as "
			   "written, without defaults or consequences",
			   c->node->name);
	if (is_read)
		diff_value_lists(c->changes, &now, &next);
	hf_config_values_free(&now);
	hf_config_values_free(&next);
}
