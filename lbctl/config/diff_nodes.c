// SPDX-License-Identifier: BSD-2-Clause
/* Compares the configurations of all nodes key by key, by the same rules as diff_values.c. */
#include <string.h>

#include "lbctl/config/comparison.h"
#include "lbctl/config/diff.h"
#include "lbctl/config/diff_values.h"
#include "lbctl/memory.h"
#include "lib/config/effective.h"
#include "lib/config/secret.h"

/* A node's values, sorted by path. Those before `position` have been compared. */
struct values_reader {
	const char *node;
	struct hf_config_values values;
	uint32_t position;
	const char *text; /* value at the current path; NULL: not set */
};

static const char *find_next_path(const struct values_reader *readers, uint32_t count)
{
	const char *first = NULL;

	for (uint32_t i = 0; i < count; i++) {
		const struct values_reader *r = &readers[i];

		if (r->position < r->values.count &&
		    (!first || strcmp(r->values.list[r->position].path, first) < 0))
			first = r->values.list[r->position].path;
	}
	return first;
}

static bool is_equal(const char *a, const char *b)
{
	return a == b || (a && b && strcmp(a, b) == 0);
}

/* Returns a text such as "300 on lb1, lb2; not set on lb3". The caller frees it. */
static char *describe_values(const struct values_reader *readers, uint32_t count, const char *path)
{
	char *text = NULL;

	for (uint32_t i = 0; i < count; i++) {
		uint32_t first = 0;

		while (!is_equal(readers[first].text, readers[i].text))
			first++;
		if (first < i)
			continue;
		hf_append_text(&text, "%s%s on %s", i ? "; " : "",
			       readers[i].text ? HF_WITHOUT_SECRET(path, readers[i].text)
					       : "not set",
			       readers[i].node);
		for (uint32_t k = i + 1; k < count; k++)
			if (is_equal(readers[k].text, readers[i].text))
				hf_append_text(&text, ", %s", readers[k].node);
	}
	return text;
}

bool hf_is_per_node_key(const char *path)
{
	return strncmp(path, "node.", 5) == 0 || strcmp(path, "bgp.local_as") == 0 ||
	       strcmp(path, "metrics.address") == 0 || strncmp(path, "cluster.seeds", 13) == 0;
}

static void compare_path(struct hf_changes *changes, struct values_reader *readers, uint32_t count,
			 const char *path)
{
	const char *first = NULL;
	bool differs = false, is_missing = false, is_written = false;
	char *groups;

	for (uint32_t i = 0; i < count; i++) {
		struct values_reader *r = &readers[i];
		bool has = r->position < r->values.count &&
			   strcmp(r->values.list[r->position].path, path) == 0;

		r->text = has ? r->values.list[r->position].text : NULL;
		first = first ?: r->text;
		differs |= has && !is_equal(r->text, first);
		is_missing |= !has;
		is_written |= has && !r->values.list[r->position].is_default;
	}
	if ((differs || (is_missing && is_written)) && !hf_is_per_node_key(path)) {
		groups = describe_values(readers, count, path);
		hf_change_add(changes, "key", HF_FLOWS_UNKNOWN, "%s: %s", path, groups);
		free(groups);
	}
	for (uint32_t i = 0; i < count; i++)
		readers[i].position += readers[i].text != NULL;
}

static bool can_load_all(const struct hf_cluster *c)
{
	HF_EACH_NODE (n, c) {
		const struct hf_config *config = hf_node_config(n);

		if (!config && n->written && n->written->text.len)
			return false;
		hf_config_free(config);
	}
	return true;
}

static bool read_node_effective(const struct hf_node *n, struct hf_config_values *values)
{
	const struct hf_config *config = hf_node_config(n);
	const bool is_read = config && hf_config_effective_values(config, NULL, values) == 0;

	hf_config_free(config);
	return is_read;
}

uint32_t hf_changes_between_nodes(struct hf_changes *changes, const struct hf_cluster *c)
{
	struct values_reader *readers = hf_allocate(c->count, sizeof(*readers));
	const bool is_effective = can_load_all(c);
	uint32_t count = 0;
	const char *path;

	HF_EACH_NODE (n, c) {
		struct hf_config_values *values = &readers[count].values;

		if (is_effective ? read_node_effective(n, values) : hf_node_written(n, values))
			readers[count++].node = n->name;
		else
			hf_config_values_free(values);
	}
	while ((path = find_next_path(readers, count)))
		compare_path(changes, readers, count, path);
	for (uint32_t i = 0; i < count; i++)
		hf_config_values_free(&readers[i].values);
	free(readers);
	return count;
}
