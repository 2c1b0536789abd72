// SPDX-License-Identifier: BSD-2-Clause
/* Reads the text of a configuration file into a `struct written_config`, by the keys of schema.c.
 * Errors are reported in the same form as those of the checks. */
#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include <sodium.h>
#include <yaml.h>

#include "lib/config/internal.h"
#include "lib/config/schema.h"

struct file_reader {
	const struct hf_config_text *text;
	struct hf_config_error *error;
	struct written_config *written;
	yaml_parser_t parser;
	yaml_event_t event; /* the current one */
	size_t line;	    /* of the last scalar, from 1 */
	uint32_t depth, documents;
	bool is_over; /* nothing more can be read: it is the end, or there was a fault */
};

/* A configuration nests four deep. libyaml needs quadratic time for thousands of levels. */
#define DEPTH_MAX 10

/* Memory for what was written: a list of blocks. */
struct written_memory {
	struct written_memory *next;
	max_align_t bytes[];
};

__attribute__((format(printf, 3, 4))) static int fault(struct file_reader *r, size_t line,
						       const char *format, ...)
{
	size_t used =
		snprintf(r->error->text, sizeof(r->error->text), "%s:%zu: ", r->text->path, line);
	va_list arguments;

	va_start(arguments, format);
	if (used < sizeof(r->error->text))
		vsnprintf(r->error->text + used, sizeof(r->error->text) - used, format, arguments);
	va_end(arguments);
	return -EINVAL;
}

/* Copies the bytes, and adds a NUL. Returns NULL if there is no memory. */
static void *keep_bytes(struct file_reader *r, const void *bytes, size_t size)
{
	struct written_memory *memory = calloc(1, sizeof(*memory) + size + 1);

	if (!memory)
		return NULL;
	memory->next = r->written->memory;
	r->written->memory = memory;
	return memcpy(memory->bytes, bytes, size);
}

/* For such an error the parser's marks don't give the line, so this counts lines. */
static int encoding_fault(struct file_reader *r)
{
	size_t line = 1;

	for (size_t i = 0; i < r->parser.problem_offset && i < r->text->length; i++)
		line += r->text->bytes[i] == '\n';
	return fault(r, line,
		     "a character that is not UTF-8; if the file comes from Windows, convert it: "
		     "iconv -f WINDOWS-1252 -t UTF-8 %.200s",
		     r->text->path);
}

/* The file is cut short in the middle of a line, or is not YAML. */
static int syntax_fault(struct file_reader *r)
{
	const yaml_parser_t *p = &r->parser;
	/* At the end of the file, the line where the unfinished part began is more useful, and so
	 * is that of a key without a colon, which only the next line proves. */
	bool is_late = p->context && (p->problem_mark.index >= r->text->length ||
				      strstr(p->context, "simple key"));

	if (p->error == YAML_READER_ERROR && strstr(p->problem, "UTF-8"))
		return encoding_fault(r);
	return fault(r, (is_late ? p->context_mark.line : p->problem_mark.line) + 1,
		     "not YAML: %s%s%s", p->problem ? p->problem : "unreadable",
		     p->context ? ", " : "", p->context ? p->context : "");
}

/* Refuses YAML that no configuration needs. */
static int check_event(struct file_reader *r)
{
	size_t line = r->event.start_mark.line + 1;

	switch (r->event.type) {
	case YAML_DOCUMENT_START_EVENT:
		if (++r->documents > 1)
			return fault(r, line, "a second document; use only one");
		return 0;
	case YAML_ALIAS_EVENT:
		return fault(r, line, "an alias (*); write out its value");
	case YAML_SEQUENCE_START_EVENT:
	case YAML_MAPPING_START_EVENT:
		if (++r->depth > DEPTH_MAX)
			return fault(r, line, "nested too deep for a configuration");
		return 0;
	case YAML_SEQUENCE_END_EVENT:
	case YAML_MAPPING_END_EVENT:
		r->depth--;
		return 0;
	case YAML_SCALAR_EVENT:
		r->line = line;
		return 0;
	default:
		return 0;
	}
}

/* Reads the next event. */
static int next_event(struct file_reader *r)
{
	int err;

	yaml_event_delete(&r->event);
	err = yaml_parser_parse(&r->parser, &r->event) ? check_event(r) : syntax_fault(r);
	r->is_over = err || r->event.type == YAML_STREAM_END_EVENT;
	return err;
}

/* Reports a fault, which says what is needed, unless the current event is of this type. */
static int expect(struct file_reader *r, const char *name, yaml_event_type_t type, const char *what)
{
	if (r->event.type == type)
		return 0;
	return fault(r, r->event.start_mark.line + 1, "%s: %s is needed here", name, what);
}

bool hf_config_is_null(const char *text, bool is_plain, const char *tag)
{
	if (tag)
		return strcmp(tag, YAML_NULL_TAG) == 0;
	return is_plain && (!strcmp(text, "null") || !strcmp(text, "Null") ||
			    !strcmp(text, "NULL") || !strcmp(text, "~"));
}

static bool is_at_null(const struct file_reader *r)
{
	return r->event.type == YAML_SCALAR_EVENT &&
	       hf_config_is_null((const char *)r->event.data.scalar.value,
				 r->event.data.scalar.style == YAML_PLAIN_SCALAR_STYLE,
				 (const char *)r->event.data.scalar.tag);
}

static int refuse_null(struct file_reader *r, const char *name)
{
	return fault(
		r, r->line,
		"%s: null means \"not set\", but a value is needed here; if you mean the word, "
		"put it in quotes",
		name);
}

/* A value without quotes can't be meant to begin or end with a space that YAML does not strip. */
static int expect_single_value(struct file_reader *r, const char *name)
{
	int err = expect(r, name, YAML_SCALAR_EVENT, "a single value");

	if (err || r->event.data.scalar.style != YAML_PLAIN_SCALAR_STYLE ||
	    !hf_config_has_unseen_edge((const char *)r->event.data.scalar.value))
		return err;
	return fault(r, r->line, "%s: its value begins or ends with an invisible character", name);
}

static int read_one_text(struct file_reader *r, const char *name, char **to)
{
	int err = expect_single_value(r, name);
	const char *value;

	if (err)
		return err;
	value = (const char *)r->event.data.scalar.value;
	if (!value[0])
		return fault(r, r->line, "%s: empty; give it a value, or remove it", name);
	*to = keep_bytes(r, value, strlen(value));
	return *to ? 0 : -ENOMEM;
}

static int read_bytes(struct file_reader *r, const char *name, char **to, uint32_t *length)
{
	static const char binary[] = "tag:yaml.org,2002:binary";
	int err = expect_single_value(r, name);
	const char *value, *tag;
	size_t size;

	if (err)
		return err;
	value = (const char *)r->event.data.scalar.value;
	tag = (const char *)r->event.data.scalar.tag;
	size = r->event.data.scalar.length;
	*to = keep_bytes(r, value, size);
	if (!*to)
		return -ENOMEM;
	if (tag && strcmp(tag, binary) == 0 &&
	    sodium_base642bin((unsigned char *)*to, size, value, size, " \r\n\t", &size, NULL,
			      sodium_base64_VARIANT_ORIGINAL) != 0)
		size = 0;
	*length = (uint32_t)size;
	if (size)
		return 0;
	return fault(r, r->line, "%s: empty, or not the base64 that !!binary needs", name);
}

static int read_word(struct file_reader *r, const struct hf_config_key *key, void *to)
{
	int err = expect(r, key->name, YAML_SCALAR_EVENT, "a single word");
	const struct hf_config_word *w = key->words;
	char all[128] = "";
	size_t used = 0;

	if (err)
		return err;
	while (w->word && strcasecmp(w->word, (const char *)r->event.data.scalar.value) != 0)
		w++;
	if (w->word) {
		memcpy(to, &w->value, sizeof(w->value));
		return 0;
	}
	for (w = key->words; w->word && used < sizeof(all); w++)
		used += snprintf(all + used, sizeof(all) - used, "%s%s",
				 w == key->words ? ""
				 : w[1].word	 ? ", "
						 : " or ",
				 w->word);
	return fault(r, r->line, "%s: \"%.40s\" is unknown; use %s", key->name,
		     (const char *)r->event.data.scalar.value, all);
}

static int read_section(struct file_reader *r, const char *name, const struct hf_config_key *keys,
			void *section);

static int read_one_entry(struct file_reader *r, const struct hf_config_key *key, void *entry)
{
	if (is_at_null(r))
		return refuse_null(r, key->name);
	return key->kind == HF_KEY_TEXTS ? read_one_text(r, key->name, entry)
					 : read_section(r, key->name, key->keys, entry);
}

static int read_all_entries(struct file_reader *r, const struct hf_config_key *key, size_t size,
			    char **entries, uint32_t *count)
{
	uint32_t room = 0;
	int err = next_event(r);

	for (*count = 0; !err && r->event.type != YAML_SEQUENCE_END_EVENT; ++*count) {
		if (*count == key->most)
			return fault(r, r->event.start_mark.line + 1, "%s: more than %u entries",
				     key->name, key->most);
		if (*count == room) {
			char *more = reallocarray(*entries, room = room ? 2 * room : 4, size);

			if (!more)
				return -ENOMEM;
			*entries = more;
		}
		memset(*entries + *count * size, 0, size);
		err = read_one_entry(r, key, *entries + *count * size);
		if (!err)
			err = next_event(r);
	}
	return err;
}

static int read_entries(struct file_reader *r, const struct hf_config_key *key, void *to,
			uint32_t *count)
{
	size_t size = key->kind == HF_KEY_TEXTS ? sizeof(char *) : key->size;
	size_t line = r->event.start_mark.line + 1;
	char *entries = NULL;
	int err = expect(r, key->name, YAML_SEQUENCE_START_EVENT, "a list");

	if (!err)
		err = read_all_entries(r, key, size, &entries, count);
	if (!err && !*count)
		err = fault(r, line, "%s: empty; give it an entry, or remove it", key->name);
	if (!err) {
		void *kept = keep_bytes(r, entries, *count * size);

		memcpy(to, &kept, sizeof(kept));
		err = kept ? 0 : -ENOMEM;
	}
	free(entries);
	return err;
}

static int read_value(struct file_reader *r, const struct hf_config_key *key, char *section)
{
	void *to = section + key->at;
	uint32_t *count = (uint32_t *)(section + key->count_at);

	if (is_at_null(r))
		return key->is_required ? refuse_null(r, key->name) : 0;
	switch (key->kind) {
	case HF_KEY_TEXT:
		return read_one_text(r, key->name, to);
	case HF_KEY_BYTES:
		return read_bytes(r, key->name, to, count);
	case HF_KEY_WORD:
		return read_word(r, key, to);
	case HF_KEY_SECTION:
		return read_section(r, key->name, key->keys, to);
	case HF_KEY_TEXTS:
	case HF_KEY_LIST:
		return read_entries(r, key, to, count);
	}
	return -EINVAL;
}

static int refuse_key(struct file_reader *r, const char *name)
{
	const char *like = hf_config_key_like(name);

	if (!like)
		return fault(r, r->line, "%.63s: unknown key; `man holdfast.yaml` lists all", name);
	if (strcmp(like, name) == 0)
		return fault(r, r->line, "%s: unknown key here; it belongs elsewhere", name);
	return fault(r, r->line, "%.63s: unknown key; perhaps you mean %s", name, like);
}

/* Finds the key that the current event names. It must not have been `seen` in this section. */
static int find_key(struct file_reader *r, const char *section, const struct hf_config_key *keys,
		    uint64_t *seen, const struct hf_config_key **key)
{
	int err = expect(r, section, YAML_SCALAR_EVENT, "a key");
	const char *name;

	if (err)
		return err;
	name = (const char *)r->event.data.scalar.value;
	for (*key = keys; (*key)->name && strcmp((*key)->name, name) != 0; ++*key)
		;
	if (!(*key)->name)
		return refuse_key(r, name);
	if (*seen >> (*key - keys) & 1)
		return fault(r, r->line, "%s: given twice; keep one", name);
	*seen |= 1ULL << (*key - keys);
	return 0;
}

static int read_section(struct file_reader *r, const char *name, const struct hf_config_key *keys,
			void *section)
{
	int err = expect(r, name, YAML_MAPPING_START_EVENT, "a section with keys");
	const struct hf_config_key *key;
	uint64_t seen = 0;

	if (!err)
		err = next_event(r);
	while (!err && r->event.type != YAML_MAPPING_END_EVENT) {
		err = find_key(r, name, keys, &seen, &key);
		if (!err)
			err = next_event(r);
		if (!err)
			err = read_value(r, key, section);
		if (!err)
			err = next_event(r);
	}
	for (key = keys; !err && key->name; key++)
		if (key->is_required && !(seen >> (key - keys) & 1))
			err = fault(r, r->line, "%s: missing, and required", key->name);
	return err;
}

static int read_document(struct file_reader *r)
{
	int err = next_event(r); /* the stream's beginning */

	if (!err)
		err = next_event(r);
	if (!err && r->is_over)
		return fault(r, 1, "services: missing, and required: the file is empty");
	if (!err)
		err = next_event(r);
	return err ? err : read_section(r, "the file", hf_config_keys, r->written);
}

/* Reads the rest of the file. If that is not YAML, it reports this fault instead of the earlier
 * one, which may be a consequence: wrong indentation can move a key to the wrong section. */
static int read_rest(struct file_reader *r, int err)
{
	const struct hf_config_error first = *r->error;

	while (!r->is_over)
		if (next_event(r) < 0)
			return -EINVAL;
	*r->error = first;
	return err;
}

int hf_config_read(const struct hf_config_text *text, struct written_config **written,
		   struct hf_config_error *error)
{
	struct file_reader r = { .text = text, .error = error };
	int err = -ENOMEM;

	r.written = *written = calloc(1, sizeof(**written));
	if (r.written && yaml_parser_initialize(&r.parser)) {
		yaml_parser_set_input_string(&r.parser, (unsigned char *)text->bytes, text->length);
		err = read_rest(&r, read_document(&r));
		yaml_event_delete(&r.event);
		yaml_parser_delete(&r.parser);
	}
	if (err == -ENOMEM)
		snprintf(error->text, sizeof(error->text), "%s: out of memory", text->path);
	return err;
}

void hf_config_free_written(struct written_config *written)
{
	while (written && written->memory) {
		struct written_memory *memory = written->memory;

		written->memory = memory->next;
		free(memory);
	}
	free(written);
}
