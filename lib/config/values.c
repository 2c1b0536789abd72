// SPDX-License-Identifier: BSD-2-Clause
#include "lib/config/values.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <yaml.h>

#include "lib/config/internal.h"

/* Limits, because anchors and aliases can make a small file expand to more than fits in memory. */
#define DEPTH_MOST  8
#define VALUES_MOST 1000000
#define PATH_SIZE   512

struct values_reading {
	struct hf_config_values *values;
	yaml_document_t *tree;
	char path[PATH_SIZE];
	uint32_t room;
	int err;
};

static void add_value(struct values_reading *r, const char *text)
{
	struct hf_config_values *v = r->values;

	if (v->count == r->room) {
		uint32_t room = r->room ? 2 * r->room : 64;
		void *list = room > VALUES_MOST ? NULL : realloc(v->list, room * sizeof(*v->list));

		if (!list) {
			r->err = room > VALUES_MOST ? -EINVAL : -ENOMEM;
			return;
		}
		v->list = list;
		r->room = room;
	}
	v->list[v->count] = (struct hf_config_value){ strdup(r->path), strdup(text) };
	if (!v->list[v->count].path || !v->list[v->count].text)
		r->err = -ENOMEM;
	v->count++;
}

/* libyaml gives the tag of strings to all scalars that have none. */
static bool is_unset(const yaml_node_t *node)
{
	const char *tag = (const char *)node->tag;

	return node->type == YAML_SCALAR_NODE &&
	       hf_config_is_null((const char *)node->data.scalar.value,
				 node->data.scalar.style == YAML_PLAIN_SCALAR_STYLE,
				 strcmp(tag, YAML_STR_TAG) == 0 ? NULL : tag);
}

static const char *text_of(const yaml_node_t *node)
{
	return node && node->type == YAML_SCALAR_NODE && !is_unset(node)
		       ? (const char *)node->data.scalar.value
		       : "";
}

static const char *find_text(struct values_reading *r, const yaml_node_t *item, const char *key)
{
	const yaml_node_pair_t *pair = item->data.mapping.pairs.start;

	for (; pair < item->data.mapping.pairs.top; pair++)
		if (strcmp(text_of(yaml_document_get_node(r->tree, pair->key)), key) == 0)
			return text_of(yaml_document_get_node(r->tree, pair->value));
	return "";
}

/* Items are identified by their names, but services, which have none, by address, port and
 * protocol. */
static void name_item(struct values_reading *r, const yaml_node_t *item, char *to, size_t size)
{
	const char *name = find_text(r, item, "name");

	if (name[0])
		snprintf(to, size, "[%s]", name);
	else
		snprintf(to, size, "[%s %s %s]", find_text(r, item, "address"),
			 find_text(r, item, "port"), find_text(r, item, "protocol"));
}

/* Adds a list of scalars as one value: "a, b". */
static void add_texts(struct values_reading *r, const yaml_node_t *list)
{
	const yaml_node_item_t *item = list->data.sequence.items.start;
	char *text = NULL;
	size_t size;
	FILE *out = open_memstream(&text, &size);

	if (!out) {
		r->err = -ENOMEM;
		return;
	}
	for (; item < list->data.sequence.items.top; item++)
		fprintf(out, "%s%s", item == list->data.sequence.items.start ? "" : ", ",
			text_of(yaml_document_get_node(r->tree, *item)));
	fclose(out);
	add_value(r, text);
	free(text);
}

static void visit(struct values_reading *r, const yaml_node_t *node, int depth);

static void visit_mapping(struct values_reading *r, const yaml_node_t *node, int depth)
{
	size_t length = strlen(r->path);

	for (const yaml_node_pair_t *pair = node->data.mapping.pairs.start;
	     pair < node->data.mapping.pairs.top && !r->err; pair++) {
		snprintf(r->path + length, PATH_SIZE - length, "%s%s", length ? "." : "",
			 text_of(yaml_document_get_node(r->tree, pair->key)));
		visit(r, yaml_document_get_node(r->tree, pair->value), depth + 1);
	}
	r->path[length] = '\0';
}

static void visit_items(struct values_reading *r, const yaml_node_t *node, int depth)
{
	size_t length = strlen(r->path);

	for (const yaml_node_item_t *item = node->data.sequence.items.start;
	     item < node->data.sequence.items.top && !r->err; item++) {
		const yaml_node_t *child = yaml_document_get_node(r->tree, *item);

		if (child->type != YAML_MAPPING_NODE)
			continue;
		name_item(r, child, r->path + length, PATH_SIZE - length);
		visit(r, child, depth + 1);
	}
	r->path[length] = '\0';
}

static void visit(struct values_reading *r, const yaml_node_t *node, int depth)
{
	const yaml_node_t *first = NULL;

	if (depth > DEPTH_MOST) {
		r->err = -EINVAL;
		return;
	}
	if (node->type == YAML_SEQUENCE_NODE &&
	    node->data.sequence.items.start < node->data.sequence.items.top)
		first = yaml_document_get_node(r->tree, *node->data.sequence.items.start);
	if (node->type == YAML_MAPPING_NODE)
		visit_mapping(r, node, depth);
	else if (first && first->type == YAML_MAPPING_NODE)
		visit_items(r, node, depth);
	else if (node->type == YAML_SEQUENCE_NODE)
		add_texts(r, node);
	else if (!is_unset(node))
		add_value(r, text_of(node));
}

static int by_path(const void *a, const void *b)
{
	return strcmp(((const struct hf_config_value *)a)->path,
		      ((const struct hf_config_value *)b)->path);
}

int hf_config_values_read(FILE *from, struct hf_config_values *values)
{
	yaml_document_t tree;
	yaml_parser_t parser;
	struct values_reading r = { .values = values, .tree = &tree };

	*values = (struct hf_config_values){ NULL, 0 };
	if (!yaml_parser_initialize(&parser))
		return -ENOMEM;
	yaml_parser_set_input_file(&parser, from);
	if (yaml_parser_load(&parser, &tree)) {
		const yaml_node_t *root = yaml_document_get_root_node(&tree);

		if (root)
			visit(&r, root, 0);
		yaml_document_delete(&tree);
	} else {
		r.err = -EINVAL;
	}
	yaml_parser_delete(&parser);
	if (!r.err && values->count)
		qsort(values->list, values->count, sizeof(*values->list), by_path);
	return r.err;
}

void hf_config_values_free(struct hf_config_values *values)
{
	for (uint32_t i = 0; i < values->count; i++) {
		free(values->list[i].path);
		free(values->list[i].text);
	}
	free(values->list);
	*values = (struct hf_config_values){ NULL, 0 };
}
