// SPDX-License-Identifier: BSD-2-Clause
#include "lib/config/sections.h"

#include <stdbool.h>
#include <string.h>
#include <yaml.h>

#include "lib/config/base_comment.h"

#define BYTE_ORDER_MARK "\xef\xbb\xbf"
#define SECTIONS_MAX	64 /* no valid file has as many top-level keys */
#define DEPTH_MAX	16 /* no valid file is nested as deeply */

/* A key of the top-level mapping, and its value. */
struct section {
	unsigned int kind;
	const char *key, *key_end, *value, *value_end;
};

struct outline {
	struct section list[SECTIONS_MAX];
	size_t count;
	bool is_in_braces;
	size_t indent;

	/* The remaining fields are the parser's state while it reads the text. */
	const char *at, *end;
	size_t index; /* index of the character at `at` */
	unsigned int depth;
	bool is_in_value;
};

static bool has_prefix(const char *line, const char *end, const char *prefix)
{
	return (size_t)(end - line) >= strlen(prefix) && memcmp(line, prefix, strlen(prefix)) == 0;
}

unsigned int hf_sections_kind_of(const char *name)
{
	if (strcmp(name, "cluster") == 0)
		return HF_SECTIONS_CLUSTER;
	if (strcmp(name, "node") == 0)
		return HF_SECTIONS_NODE;
	if (strcmp(name, "bgp") == 0 || strcmp(name, "metrics") == 0 || strcmp(name, "tables") == 0)
		return HF_SECTIONS_HOST;
	return HF_SECTIONS_SHARED;
}

static unsigned int find_kind(const yaml_event_t *key)
{
	return hf_sections_kind_of(
		key->type == YAML_SCALAR_EVENT ? (const char *)key->data.scalar.value : "");
}

/* Returns the address of a parser's mark in the text. Marks count UTF-8 characters, not bytes. This
 * only moves forwards, so marks must be passed in ascending order. */
static const char *locate(struct outline *o, yaml_mark_t mark)
{
	for (; o->index < mark.index && o->at < o->end; o->index++)
		do
			o->at++;
		while (o->at < o->end && (*o->at & 0xc0) == 0x80);
	return o->at;
}

/* Records where a top-level key, or its value, begins. `e` is its first parser event. */
static void begin_node(struct outline *o, const yaml_event_t *e)
{
	const char *at = locate(o, e->start_mark);

	if (o->is_in_value) {
		o->list[o->count - 1].value = at;
		return;
	}
	if (!o->count)
		o->indent = e->start_mark.column;
	o->list[o->count++] = (struct section){ find_kind(e), at, at, at, at };
}

static void end_node(struct outline *o, const yaml_event_t *e)
{
	struct section *s = &o->list[o->count - 1];

	s->value_end = locate(o, e->end_mark);
	if (!o->is_in_value)
		s->key_end = s->value = s->value_end;
	o->is_in_value = !o->is_in_value;
}

/* Returns whether more events are wanted. */
static bool handle_yaml_event(struct outline *o, const yaml_event_t *e)
{
	const bool opens =
		e->type == YAML_MAPPING_START_EVENT || e->type == YAML_SEQUENCE_START_EVENT;
	const bool closes = e->type == YAML_MAPPING_END_EVENT || e->type == YAML_SEQUENCE_END_EVENT;

	if (!o->depth && e->type == YAML_MAPPING_START_EVENT) {
		o->is_in_braces = e->data.mapping_start.style == YAML_FLOW_MAPPING_STYLE;
		o->depth++;
		return true;
	}
	if (!o->depth)
		return e->type == YAML_STREAM_START_EVENT || e->type == YAML_DOCUMENT_START_EVENT;
	if (o->depth == 1 && !closes) {
		if (!o->is_in_value && o->count == SECTIONS_MAX)
			return false;
		begin_node(o, e);
	}
	o->depth = o->depth + opens - closes;
	if (o->depth == 1)
		end_node(o, e);
	return o->depth && o->depth < DEPTH_MAX;
}

/* Finds the text's top-level sections. After a syntax error, the last section extends to the end of
 * the text, and counts as shared. So the faulty text is copied, and the error is reported when that
 * copy is loaded. */
static void read_outline(struct outline *o, const char *text, const char *end)
{
	yaml_parser_t parser;
	yaml_event_t event;
	bool wants_more = true;

	*o = (struct outline){ .at = text, .end = end };
	if (!yaml_parser_initialize(&parser))
		return;
	yaml_parser_set_encoding(&parser, YAML_UTF8_ENCODING);
	yaml_parser_set_input_string(&parser, (const unsigned char *)text, (size_t)(end - text));
	while (wants_more && yaml_parser_parse(&parser, &event)) {
		wants_more = handle_yaml_event(o, &event);
		yaml_event_delete(&event);
	}
	yaml_parser_delete(&parser);
	if (!o->depth || !o->count)
		return;
	o->list[o->count - 1].kind = HF_SECTIONS_SHARED;
	o->list[o->count - 1].value_end = end;
}

/* Writes whole lines, without the file's indentation and its base comment. */
static void write_lines(FILE *out, const char *line, const char *end, size_t indent)
{
	for (const char *next; line < end; line = next) {
		next = memchr(line, '\n', (size_t)(end - line));
		next = next ? next + 1 : end;
		if (hf_is_base_comment(line, next))
			continue;
		for (size_t i = 0; i < indent && line + 1 < next && *line == ' '; i++)
			line++;
		fwrite(line, 1, (size_t)(next - line), out);
		fputs(next[-1] == '\n' ? "" : "\n", out);
	}
}

static unsigned int write_blocks(FILE *out, const char *text, const struct outline *o,
				 unsigned int kinds)
{
	const struct section *s = o->list;
	const char *unwritten = text;
	unsigned int kind = 0, found = 0;

	for (const char *line = text, *next; line < o->end; line = next) {
		next = memchr(line, '\n', (size_t)(o->end - line));
		next = next ? next + 1 : o->end;
		if (has_prefix(line, next, "---") || has_prefix(line, next, "..."))
			unwritten = next;
		if (*line == '#' || unwritten == next)
			continue;
		for (; s < o->list + o->count && s->key < next; s++)
			kind = s->kind;
		found |= kind;
		if (kind & kinds)
			write_lines(out, unwritten, next, o->indent);
		if (kind)
			unwritten = next;
	}
	return found;
}

/* Writes the sections of a file that is in braces, as JSON is. */
static unsigned int write_pairs(FILE *out, const struct outline *o, unsigned int kinds)
{
	unsigned int found = 0;

	for (const struct section *s = o->list; s < o->list + o->count; s++) {
		found |= s->kind;
		if (!(s->kind & kinds))
			continue;
		fwrite(s->key, 1, (size_t)(s->key_end - s->key), out);
		fputs(": ", out);
		fwrite(s->value, 1, (size_t)(s->value_end - s->value), out);
		fputc('\n', out);
	}
	return found;
}

unsigned int hf_sections_write(FILE *out, const char *text, size_t length, unsigned int kinds)
{
	const char *end = text + length;
	const struct hf_base_comment base =
		hf_base_comment_find(text, kinds & HF_SECTIONS_BASE ? length : 0);
	struct outline o;

	if (base.digest.unordered)
		hf_base_comment_write(out, base);
	if (has_prefix(text, end, BYTE_ORDER_MARK))
		text += strlen(BYTE_ORDER_MARK);
	read_outline(&o, text, end);
	if (o.is_in_braces)
		return write_pairs(out, &o, kinds) | HF_SECTIONS_INDENTED;
	return write_blocks(out, text, &o, kinds) | (o.indent ? HF_SECTIONS_INDENTED : 0);
}
