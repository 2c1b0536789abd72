// SPDX-License-Identifier: BSD-2-Clause
/* Compares configurations key by key, as they are written in the file. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lbctl/config/diff.h"
#include "lbctl/memory.h"

/* Whether diff.c already reports changes of this key: those of services and backends, with the
 * number of affected flows. */
static bool is_told(const char *path)
{
	const char *key = strrchr(path, '.');

	if (strncmp(path, "services[", 9) == 0)
		return key && strcmp(key, ".stateless") != 0 && strcmp(key, ".mptcp") != 0 &&
		       strcmp(key, ".vip_nodes") != 0 && !strstr(path, "].allow") &&
		       !strstr(path, "].deny");
	if (key && (strcmp(key, ".backup") == 0 || strcmp(key, ".check") == 0 ||
		    strcmp(key, ".drained") == 0))
		return false;
	return strncmp(path, "pools[", 6) == 0 &&
	       (strstr(path, "].backends[") || (key && strcmp(key, ".name") == 0));
}

void hf_changes_of_values(struct hf_changes *changes, const struct hf_config_values *now,
			  const struct hf_config_values *next)
{
	for (uint32_t i = 0, k = 0; i < now->count || k < next->count;) {
		const struct hf_config_value *a = i < now->count ? &now->list[i] : NULL;
		const struct hf_config_value *b = k < next->count ? &next->list[k] : NULL;
		int order = !a ? 1 : !b ? -1 : strcmp(a->path, b->path);
		const struct hf_config_value *either = order <= 0 ? a : b;

		i += order <= 0;
		k += order >= 0;
		if (!either || is_told(either->path))
			continue;
		if (order < 0)
			hf_change_add(changes, "key", 0, "- %s: %s", a->path, a->text);
		else if (order > 0)
			hf_change_add(changes, "key", 0, "+ %s: %s", b->path, b->text);
		else if (strcmp(a->text, b->text) != 0)
			hf_change_add(changes, "key", 0, "~ %s: %s instead of %s", a->path, b->text,
				      a->text);
	}
}

/* A node's values, sorted by path. Those before `at` have been compared. */
struct values_reader {
	const char *node;
	struct hf_config_values values;
	uint32_t at;
	const char *text; /* value at the current path; NULL: not set */
};

static const char *find_next_path(const struct values_reader *readers, uint32_t count)
{
	const char *first = NULL;

	for (uint32_t i = 0; i < count; i++) {
		const struct values_reader *r = &readers[i];

		if (r->at < r->values.count &&
		    (!first || strcmp(r->values.list[r->at].path, first) < 0))
			first = r->values.list[r->at].path;
	}
	return first;
}

static bool is_equal(const char *a, const char *b)
{
	return a == b || (a && b && strcmp(a, b) == 0);
}

/* Returns a text such as "300 on lb1, lb2; not set on lb3". The caller frees it. */
static char *name_readers(const struct values_reader *readers, uint32_t count)
{
	char *text = NULL;

	for (uint32_t i = 0; i < count; i++) {
		uint32_t first = 0;

		while (!is_equal(readers[first].text, readers[i].text))
			first++;
		if (first < i)
			continue;
		hf_append_text(&text, "%s%s on %s", i ? "; " : "",
			       readers[i].text ? readers[i].text : "not set", readers[i].node);
		for (uint32_t k = i + 1; k < count; k++)
			if (is_equal(readers[k].text, readers[i].text))
				hf_append_text(&text, ", %s", readers[k].node);
	}
	return text;
}

static bool is_nodes_own(const char *path)
{
	return strncmp(path, "node.", 5) == 0 || strcmp(path, "bgp.local_as") == 0 ||
	       strcmp(path, "metrics.address") == 0 || strncmp(path, "cluster.seeds", 13) == 0;
}

static void compare_path(struct hf_changes *changes, struct values_reader *readers, uint32_t count,
			 const char *path)
{
	/* `lbctl join` writes this default out, although the first node's file may not. */
	const char *usual = strcmp(path, "cluster.name") == 0 ? HF_CONFIG_CLUSTER_DEFAULT : NULL;
	bool differs = false;
	char *camps;

	for (uint32_t i = 0; i < count; i++) {
		struct values_reader *r = &readers[i];
		bool has = r->at < r->values.count && strcmp(r->values.list[r->at].path, path) == 0;

		r->text = has ? r->values.list[r->at].text : NULL;
		differs |= !is_equal(r->text ?: usual, readers[0].text ?: usual);
	}
	if (differs && !is_nodes_own(path)) {
		camps = name_readers(readers, count);
		hf_change_add(changes, "key", 0, "%s: %s", path, camps);
		free(camps);
	}
	for (uint32_t i = 0; i < count; i++)
		readers[i].at += readers[i].text != NULL;
}

void hf_changes_between_nodes(struct hf_changes *changes, const struct hf_cluster *c)
{
	struct values_reader *readers = hf_allocate(c->count, sizeof(*readers));
	uint32_t count = 0;
	const char *path;

	for (uint32_t i = 0; i < c->count; i++) {
		readers[count].node = c->nodes[i].name;
		if (hf_node_values(&c->nodes[i], &readers[count].values) == 0)
			count++;
	}
	while ((path = find_next_path(readers, count)))
		compare_path(changes, readers, count, path);
	for (uint32_t i = 0; i < count; i++)
		hf_config_values_free(&readers[i].values);
	free(readers);
}

int hf_node_values(const struct hf_node *n, struct hf_config_values *values)
{
	FILE *text = n->written && n->written->text.len
			     ? fmemopen(n->written->text.data, n->written->text.len, "r")
			     : NULL;
	int err;

	*values = (struct hf_config_values){ NULL, 0 };
	if (!text)
		return -ENOENT;
	err = hf_config_values_read(text, values);
	fclose(text);
	if (err)
		hf_config_values_free(values);
	return err;
}
