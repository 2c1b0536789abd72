// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/import/resources.h"

#include <stdbool.h>
#include <string.h>
#include <yaml.h>

#define DEPTH_MAX 64

struct resource_reader {
	yaml_parser_t parser;
	json_t *anchors;
	const char *problem;
};

static json_t *read_yaml_value(struct resource_reader *r, int depth);

static json_t *read_yaml_list(struct resource_reader *r, int depth)
{
	json_t *list = json_array(), *entry;

	while ((entry = read_yaml_value(r, depth)))
		json_array_append_new(list, entry);
	return list;
}

static json_t *read_yaml_object(struct resource_reader *r, size_t line, int depth)
{
	json_t *object = json_pack("{si}", HF_RESOURCE_LINE, (int)line), *key;

	while ((key = read_yaml_value(r, depth))) {
		json_auto_t *value = read_yaml_value(r, depth);

		if (json_is_string(key) && strcmp(json_string_value(key), "<<") == 0)
			json_object_update_missing(object, value);
		else if (!json_is_null(value))
			json_object_set(object, json_string_value(key), value);
		json_decref(key);
	}
	return object;
}

static json_t *read_yaml_scalar(const yaml_event_t *e)
{
	const char *text = (const char *)e->data.scalar.value;
	const bool is_null = !*text || strcmp(text, "null") == 0 || strcmp(text, "~") == 0;

	return is_null && e->data.scalar.style == YAML_PLAIN_SCALAR_STYLE ? json_null()
									  : json_string(text);
}

static json_t *store_anchor(struct resource_reader *r, const yaml_char_t *anchor, json_t *value)
{
	if (anchor)
		json_object_set(r->anchors, (const char *)anchor, value);
	return value;
}

/* Builds the JSON value that begins with this YAML event. The stream becomes an array of documents,
 * and each document an array with its one value. */
static json_t *parse_yaml_event(struct resource_reader *r, const yaml_event_t *e, int depth)
{
	json_t *value;

	switch (e->type) {
	case YAML_STREAM_START_EVENT:
	case YAML_DOCUMENT_START_EVENT:
		return read_yaml_list(r, depth);
	case YAML_SEQUENCE_START_EVENT:
		return store_anchor(r, e->data.sequence_start.anchor, read_yaml_list(r, depth));
	case YAML_MAPPING_START_EVENT:
		return store_anchor(r, e->data.mapping_start.anchor,
				    read_yaml_object(r, e->start_mark.line + 1, depth));
	case YAML_SCALAR_EVENT:
		return store_anchor(r, e->data.scalar.anchor, read_yaml_scalar(e));
	case YAML_ALIAS_EVENT:
		value = json_object_get(r->anchors, (const char *)e->data.alias.anchor);
		r->problem = value ? NULL : "an alias has no anchor";
		return json_incref(value);
	default:
		return NULL;
	}
}

/* Returns NULL at the end of a list or an object, and after a problem. */
static json_t *read_yaml_value(struct resource_reader *r, int depth)
{
	yaml_event_t event;
	json_t *value;

	if (depth > DEPTH_MAX)
		r->problem = "it is nested too deeply";
	if (r->problem)
		return NULL;
	if (!yaml_parser_parse(&r->parser, &event)) {
		r->problem = r->parser.problem ? r->parser.problem : "out of memory";
		return NULL;
	}
	value = parse_yaml_event(r, &event, depth + 1);
	yaml_event_delete(&event);
	return value;
}

json_t *hf_resources_read(struct hf_import *import, const char *file, const char *text)
{
	struct resource_reader r = { .anchors = json_object() };
	json_t *all = json_array(), *document;
	json_auto_t *stream = NULL;
	size_t i;

	yaml_parser_initialize(&r.parser);
	yaml_parser_set_input_string(&r.parser, (const yaml_char_t *)text, strlen(text));
	stream = read_yaml_value(&r, 0);
	json_array_foreach (stream, i, document)
		if (!r.problem &&
		    json_array_extend(all, json_object_get(json_array_get(document, 0), "items")) <
			    0)
			json_array_extend(all, document);
	if (r.problem)
		hf_import_report(import, (struct hf_location){ file, r.parser.mark.line + 1, NULL },
				 HF_IMPORT_REFUSED, "invalid YAML: %s", r.problem);
	yaml_parser_delete(&r.parser);
	json_decref(r.anchors);
	return all;
}
