// SPDX-License-Identifier: BSD-2-Clause
#include "lib/config/values.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "lib/base/array.h"
#include "lib/base/format.h"
#include "lib/base/text.h"
#include "lib/config/parse_tree.h"

#define PATH_SIZE 512

struct values_reading {
	struct hf_config_values *values;
	char path[PATH_SIZE];
	int err;
};

int hf_config_values_add(struct hf_config_values *v, const char *path, const char *text,
			 bool is_default)
{
	struct hf_config_value *added;

	if (!HF_ARRAY_RESERVE(v->list, v->count + 1))
		return -ENOMEM;
	added = &v->list[v->count++];
	*added = (struct hf_config_value){ strdup(path), strdup(text), is_default };
	return added->path && added->text ? 0 : -ENOMEM;
}

static const char *text_of(const struct hf_yaml_node *w)
{
	return w && !w->is_null ? w->text : "";
}

/* Writes the label of a list's item in a path: its name or, for a service, which has none, its
 * address, port and protocol. */
static void name_item(const struct hf_yaml_node *item, char *to, size_t size)
{
	const char *name = text_of(hf_yaml_get(item, "name"));

	if (name[0])
		snprintf(to, size, "[%s]", name);
	else
		snprintf(to, size, "[%s %s %s]", text_of(hf_yaml_get(item, "address")),
			 text_of(hf_yaml_get(item, "port")),
			 text_of(hf_yaml_get(item, "protocol")));
}

/* Adds a list of scalars as one value: "a, b". */
static void add_texts(struct values_reading *r, const struct hf_yaml_node *list)
{
	char *text = NULL;
	size_t size;
	FILE *out = open_memstream(&text, &size);

	if (!out) {
		r->err = -ENOMEM;
		return;
	}
	for (uint32_t i = 0; i < list->count; i++)
		fprintf(out, "%s%s", i ? ", " : "", text_of(list->entries[i]));
	fclose(out);
	r->err = hf_config_values_add(r->values, r->path, text, false);
	free(text);
}

static void visit(struct values_reading *r, const struct hf_yaml_node *w)
{
	const size_t length = strlen(r->path);

	if (w->type == HF_YAML_SECTION) {
		for (uint32_t i = 0; i < w->count && !r->err; i += 2) {
			snprintf(r->path + length, PATH_SIZE - length, "%s%s", length ? "." : "",
				 text_of(w->entries[i]));
			visit(r, w->entries[i + 1]);
		}
	} else if (w->count && w->entries[0]->type == HF_YAML_SECTION) {
		for (uint32_t i = 0; i < w->count && !r->err; i++) {
			name_item(w->entries[i], r->path + length, PATH_SIZE - length);
			visit(r, w->entries[i]);
		}
	} else if (w->type == HF_YAML_LIST) {
		add_texts(r, w);
	} else if (!w->is_null) {
		r->err = hf_config_values_add(r->values, r->path, w->text, false);
	}
}

static int compare_paths(const void *a, const void *b)
{
	return strcmp(((const struct hf_config_value *)a)->path,
		      ((const struct hf_config_value *)b)->path);
}

void hf_config_values_sort(struct hf_config_values *values)
{
	if (values->count)
		qsort(values->list, values->count, sizeof(*values->list), compare_paths);
}

const struct hf_config_value *hf_config_values_find(const struct hf_config_values *values,
						    const char *path)
{
	const struct hf_config_value key = { .path = (char *)path };

	return values->count
		       ? bsearch(&key, values->list, values->count, sizeof(key), compare_paths)
		       : NULL;
}

int hf_config_values_read(FILE *from, struct hf_config_values *values)
{
	struct hf_config_error error;
	struct hf_config_text text = { .path = "", .error = &error };
	struct values_reading r = { .values = values, .err = hf_config_read_bytes(from, &text) };
	struct hf_yaml_node *root = NULL;

	*values = (struct hf_config_values){ NULL, 0 };
	if (!r.err)
		r.err = hf_yaml_parse(&text, &root);
	if (!r.err && root)
		visit(&r, root);
	hf_yaml_free(root);
	free(text.bytes);
	if (!r.err)
		hf_config_values_sort(values);
	return r.err;
}

/* Prints the node and all below it. `prefix` is empty except for service files, whose lines are
 * sanitized because their authors are not trusted. */
static void list_node(FILE *out, const char *prefix, const struct hf_yaml_node *w)
{
	const bool has_keys = w->type == HF_YAML_SECTION;
	const bool is_binary = w->is_binary || strlen(w->text) < w->length;
	const char *text = w->is_null ? "!!null" : is_binary ? "!!binary" : w->text;
	char path[HF_YAML_PATH_SIZE], line[HF_FORMAT_SIZE];

	if (w->parent && prefix[0]) {
		hf_format(line, "%u %s%s %s", w->line, prefix, hf_yaml_path(w, "", path), text);
		hf_text_sanitize(line);
		fprintf(out, "%s\n", line);
	} else if (w->parent) {
		fprintf(out, "%u %s %.*s\n", w->line, hf_yaml_path(w, "", path),
			(int)strcspn(text, "\n"), text);
	}
	for (uint32_t i = has_keys; i < w->count; i += 1 + has_keys)
		list_node(out, prefix, w->entries[i]);
}

static int list_text(FILE *out, const char *prefix, const char *yaml, size_t length)
{
	struct hf_config_error error;
	const struct hf_config_text text = { "", (char *)yaml, length, &error, false };
	struct hf_yaml_node *root;
	const int err = hf_yaml_parse(&text, &root);

	if (!err)
		list_node(out, prefix, root);
	hf_yaml_free(root);
	return err;
}

int hf_config_values_list(FILE *out, const struct hf_config *c)
{
	int err = list_text(out, "", c->text, c->text_length);

	for (uint32_t i = 0; i < c->service_file_count && !err; i++)
		if (c->learned.texts[i])
			err = list_text(out, HF_FORMAT("service_files[%u].", i),
					c->learned.texts[i], c->learned.lengths[i]);
	return err;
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
