// SPDX-License-Identifier: BSD-2-Clause
/* Reads the text of a configuration file into a tree, and checks its form by the keys of schema.c.
 * Errors have the same format as those of the validators: "FILE:LINE: ...". */
#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include <sodium.h>
#include <yaml.h>

#include "lib/base/array.h"
#include "lib/config/internal.h"
#include "lib/config/secret.h"

struct file_reader {
	const struct hf_config_text *text;
	yaml_parser_t parser;
	struct hf_yaml_node *root;
	struct hf_yaml_node *open; /* the list or section that gets the next value */
	uint32_t line;		   /* line of the last text, from 1 */
	uint32_t depth, documents, values;
};

#define READ_SIZE 65536

/* The largest configuration, with 65,535 backends, takes some 5 MB. */
#define FILE_MAX   (64UL << 20)
#define VALUES_MAX 2000000 /* 65,535 backends with all their keys have 1.1 million values */

/* A configuration nests four deep. libyaml needs quadratic time for thousands of levels. */
#define DEPTH_MAX 10

int hf_config_read_bytes(FILE *file, struct hf_config_text *text)
{
	size_t got;

	do {
		if (text->length >= FILE_MAX)
			return -EFBIG;
		if (!HF_ARRAY_RESERVE(text->bytes, text->length + READ_SIZE))
			return -ENOMEM;
		got = fread(text->bytes + text->length, 1, READ_SIZE, file);
		text->length += got;
	} while (got == READ_SIZE);
	return ferror(file) ? -errno : 0;
}

__attribute__((format(printf, 3, 4))) static int report_fault(const struct hf_config_text *text,
							      size_t line, const char *format, ...)
{
	struct hf_config_error *error = text->error;
	size_t used = snprintf(error->text, sizeof(error->text), "%s:%zu: ", text->path, line);
	va_list arguments;

	va_start(arguments, format);
	if (used < sizeof(error->text))
		vsnprintf(error->text + used, sizeof(error->text) - used, format, arguments);
	va_end(arguments);
	return -EINVAL;
}

/* Reports invalid UTF-8. For this error libyaml gives only a byte offset, so the line is counted
 * here. */
static int encoding_fault(struct file_reader *r)
{
	size_t line = 1;

	for (size_t i = 0; i < r->parser.problem_offset && i < r->text->length; i++)
		line += r->text->bytes[i] == '\n';
	return report_fault(
		r->text, line,
		"a character that is not UTF-8; if the file comes from Windows, convert it: "
		"iconv -f WINDOWS-1252 -t UTF-8 %.200s",
		r->text->path);
}

/* Reports the error for which libyaml has stopped parsing. */
static int syntax_fault(struct file_reader *r)
{
	const yaml_parser_t *p = &r->parser;
	/* libyaml detects two errors too late: an unfinished construct at the end of the file, and
	 * a key without a colon on the next line. For these, report the line where the construct
	 * began. */
	bool is_late = p->context && (p->problem_mark.index >= r->text->length ||
				      strstr(p->context, "simple key"));

	if (p->error == YAML_READER_ERROR && strstr(p->problem, "UTF-8"))
		return encoding_fault(r);
	return report_fault(r->text, (is_late ? p->context_mark.line : p->problem_mark.line) + 1,
			    "not YAML: %s%s%s", p->problem ? p->problem : "unreadable",
			    p->context ? ", " : "", p->context ? p->context : "");
}

static bool is_null(const char *text, bool is_plain, const char *tag)
{
	if (tag)
		return strcmp(tag, YAML_NULL_TAG) == 0;
	return is_plain && (!strcmp(text, "null") || !strcmp(text, "Null") ||
			    !strcmp(text, "NULL") || !strcmp(text, "~"));
}

/* Adds a node, with space for a text, to the open list or section. Returns NULL if there is no
 * memory. */
static struct hf_yaml_node *add_node(struct file_reader *r, enum hf_yaml_type type, size_t line,
				     size_t length)
{
	struct hf_yaml_node *open = r->open, *w;

	if (open && !HF_ARRAY_RESERVE(open->entries, open->count + 1))
		return NULL;
	w = calloc(1, sizeof(*w) + length + 1);
	if (!w)
		return NULL;
	r->values++;
	*w = (struct hf_yaml_node){
		.file = r->text, .parent = open, .type = type, .line = line, .length = length
	};
	if (!open)
		return r->root = w;
	w->index = open->count++;
	return open->entries[w->index] = w;
}

static int add_scalar(struct file_reader *r, const yaml_event_t *event, size_t line)
{
	struct hf_yaml_node *w = add_node(r, HF_YAML_TEXT, line, event->data.scalar.length);
	const char *tag = (const char *)event->data.scalar.tag;

	if (!w)
		return -ENOMEM;
	memcpy(w->text, event->data.scalar.value, w->length + 1);
	w->is_plain = event->data.scalar.style == YAML_PLAIN_SCALAR_STYLE;
	w->is_null = is_null(w->text, w->is_plain, tag);
	w->is_binary = tag && strcmp(tag, "tag:yaml.org,2002:binary") == 0;
	r->line = line;
	return 0;
}

/* Adds one parser event to the tree. Refuses features of YAML that no configuration needs, such as
 * aliases and several documents. */
static int add_event(struct file_reader *r, const yaml_event_t *event)
{
	size_t line = event->start_mark.line + 1;

	if (r->values > VALUES_MAX)
		return report_fault(r->text, line, "too many values for a configuration");
	switch (event->type) {
	case YAML_DOCUMENT_START_EVENT:
		if (++r->documents > 1)
			return report_fault(r->text, line, "a second document; use only one");
		return 0;
	case YAML_ALIAS_EVENT:
		return report_fault(r->text, line, "an alias (*); write out its value");
	case YAML_SEQUENCE_START_EVENT:
	case YAML_MAPPING_START_EVENT:
		if (++r->depth > DEPTH_MAX)
			return report_fault(r->text, line, "nested too deep for a configuration");
		r->open = add_node(
			r, event->type == YAML_MAPPING_START_EVENT ? HF_YAML_SECTION : HF_YAML_LIST,
			line, 0);
		return r->open ? 0 : -ENOMEM;
	case YAML_SEQUENCE_END_EVENT:
	case YAML_MAPPING_END_EVENT:
		r->depth--;
		r->open->last_line = r->line;
		r->open = r->open->parent;
		return 0;
	case YAML_SCALAR_EVENT:
		return add_scalar(r, event, line);
	default:
		return 0;
	}
}

int hf_yaml_parse(const struct hf_config_text *text, struct hf_yaml_node **root)
{
	struct file_reader r = { .text = text };
	int err = yaml_parser_initialize(&r.parser) ? 0 : -ENOMEM;
	yaml_event_t event;

	if (!err)
		yaml_parser_set_input_string(&r.parser, (unsigned char *)text->bytes, text->length);
	while (!err && !r.parser.stream_end_produced) {
		err = yaml_parser_parse(&r.parser, &event) ? add_event(&r, &event)
							   : syntax_fault(&r);
		yaml_event_delete(&event);
	}
	yaml_parser_delete(&r.parser);
	*root = r.root;
	return err;
}

void hf_yaml_free(struct hf_yaml_node *w)
{
	if (!w)
		return;
	for (uint32_t i = 0; i < w->count; i++)
		hf_yaml_free(w->entries[i]);
	free(w->entries);
	free(w);
}

static int refuse_type(const struct hf_yaml_node *w, const char *name, const char *needed)
{
	return report_fault(w->file, w->line, "%s: %s is needed here", name, needed);
}

static int refuse_null(const struct hf_yaml_node *w, const char *name)
{
	return report_fault(
		w->file, w->line,
		"%s: null means \"not set\", but a value is needed here; if you mean the word, "
		"put it in quotes",
		name);
}

static int read_bytes(struct hf_yaml_node *w, const char *name)
{
	size_t size = w->length;

	if (w->is_binary &&
	    sodium_base642bin((unsigned char *)w->text, size, w->text, size, " \r\n\t", &size, NULL,
			      sodium_base64_VARIANT_ORIGINAL) != 0)
		size = 0;
	w->length = (uint32_t)size;
	if (size)
		return 0;
	return report_fault(w->file, w->line, "%s: empty, or not the base64 that !!binary needs",
			    name);
}

static int read_single_value(struct hf_yaml_node *w, const struct hf_config_key *key)
{
	if (w->type != HF_YAML_TEXT)
		return refuse_type(w, key->name, "a single value");
	/* An unquoted value that begins or ends with an invisible character, such as a no-break
	 * space, is a mistake: YAML strips only ordinary spaces. */
	if (w->is_plain && hf_config_has_invisible_edge(w->text))
		return report_fault(w->file, w->line,
				    "%s: its value begins or ends with an invisible character",
				    key->name);
	if (key->kind == HF_KEY_BYTES)
		return read_bytes(w, key->name);
	if (!w->text[0])
		return report_fault(w->file, w->line, "%s: empty; give it a value, or remove it",
				    key->name);
	return 0;
}

static int read_word(struct hf_yaml_node *w, const struct hf_config_key *key)
{
	char all[128] = "";
	size_t used = 0;

	if (w->type != HF_YAML_TEXT)
		return refuse_type(w, key->name, "a single word");
	for (const struct hf_config_word *k = key->words; k->word && used < sizeof(all); k++) {
		w->word = k->value;
		if (strcasecmp(k->word, w->text) == 0)
			return 0;
		used += snprintf(all + used, sizeof(all) - used, "%s%s",
				 !used	     ? ""
				 : k[1].word ? ", "
					     : " or ",
				 k->word);
	}
	return report_fault(w->file, w->line, "%s: \"%.40s\" is unknown; use %s", key->name,
			    w->text, all);
}

static int read_entries(struct hf_yaml_node *w, const struct hf_config_key *key)
{
	int err = 0;

	if (w->type != HF_YAML_LIST)
		return refuse_type(w, key->name, "a list");
	if (!w->count && !w->file->is_service_file)
		return report_fault(w->file, w->line, "%s: empty; give it an entry, or remove it",
				    key->name);
	for (uint32_t i = 0; i < w->count && !err; i++) {
		struct hf_yaml_node *entry = w->entries[i];

		if (i == key->highest)
			return report_fault(w->file, entry->line, "%s: more than %u entries",
					    key->name, i);
		if (entry->is_null)
			return refuse_null(entry, key->name);
		err = key->keys ? hf_yaml_validate_section(entry, key->name, key->keys)
				: read_single_value(entry, key);
	}
	return err;
}

static int read_value(struct hf_yaml_node *w, const struct hf_config_key *key)
{
	if (w->is_null)
		return key->is_required ? refuse_null(w, key->name) : 0;
	switch (key->kind) {
	case HF_KEY_WORD:
		return read_word(w, key);
	case HF_KEY_SECTION:
		return hf_yaml_validate_section(w, key->name, key->keys);
	case HF_KEY_TEXTS:
	case HF_KEY_LIST:
		return read_entries(w, key);
	default:
		return read_single_value(w, key);
	}
}

static int refuse_key(const struct hf_yaml_node *w)
{
	const char *similar = hf_config_similar_key(w->text);
	const int word = (int)strcspn(w->text, " :=\"'");

	/* Without ": ", a key and its value are read as one key. */
	if (w->text[word] && hf_secret_find(HF_FORMAT("check.%.*s", word, w->text), w->text + word))
		return report_fault(w->file, w->line, "%.*s: needs a colon and a space after it",
				    word, w->text);
	if (!similar)
		return report_fault(w->file, w->line,
				    "%.63s: unknown key; `man holdfast.yaml` lists all", w->text);
	if (strcmp(similar, w->text) == 0)
		return report_fault(w->file, w->line, "%s: unknown key here; it belongs elsewhere",
				    similar);
	return report_fault(w->file, w->line, "%.63s: unknown key; perhaps you mean %s", w->text,
			    similar);
}

int hf_yaml_validate_section(struct hf_yaml_node *w, const char *name,
			     const struct hf_config_key *keys)
{
	const struct hf_config_key *key;
	uint64_t seen = 0;

	if (w->type != HF_YAML_SECTION)
		return refuse_type(w, name, "a section with keys");
	for (uint32_t i = 0; i < w->count; i += 2) {
		const struct hf_yaml_node *k = w->entries[i];

		if (k->type != HF_YAML_TEXT)
			return refuse_type(k, name, "a key");
		for (key = keys; key->name && strcmp(key->name, k->text) != 0; key++)
			;
		if (!key->name)
			return refuse_key(k);
		if (seen >> (key - keys) & 1)
			return report_fault(k->file, k->line, "%s: given twice; keep one",
					    key->name);
		seen |= 1ULL << (key - keys);
		if (read_value(w->entries[i + 1], key) < 0)
			return -EINVAL;
	}
	for (key = keys; key->name; key++)
		if (key->is_required && !(seen >> (key - keys) & 1) &&
		    (key->kind != HF_KEY_LIST || !hf_yaml_get(w, "service_files")))
			return report_fault(w->file, w->last_line, "%s: missing, and required",
					    key->name);
	return 0;
}

/* Parses all of the YAML before it checks the schema. A syntax error is reported first because it
 * may cause schema errors: wrong indentation can move a key to another section. */
int hf_yaml_parse_by_schema(const struct hf_config_text *text, struct hf_yaml_node **root)
{
	int err = hf_yaml_parse(text, root);

	if (err)
		return err;
	if (!*root)
		return report_fault(text, 1, "services: missing, and required: the file is empty");
	return hf_yaml_validate_section(*root, "the file", hf_config_keys);
}
