// SPDX-License-Identifier: BSD-2-Clause
/* Finds characters that an editor does not show, or shows like others, but that make a line
 * invalid. They come with text from web pages, chats and word processors. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/config/internal.h"

static const struct lookalike {
	const char *bytes, *name;
	const char *meant; /* the ASCII text that was meant */
} lookalikes[] = {
	{ "\u00a0", "a no-break space (U+00A0)", " " },
	{ "\u202f", "a narrow no-break space (U+202F)", " " },
	{ "\u2002", "an en space (U+2002)", " " },
	{ "\u2003", "an em space (U+2003)", " " },
	{ "\u2007", "a figure space (U+2007)", " " },
	{ "\u2009", "a thin space (U+2009)", " " },
	{ "\u3000", "an ideographic space (U+3000)", " " },
	{ "\u00ad", "a soft hyphen (U+00AD)", "" },
	{ "\u200b", "a zero-width space (U+200B)", "" },
	{ "\u200e", "a left-to-right mark (U+200E)", "" },
	{ "\u2060", "a word joiner (U+2060)", "" },
	{ "\ufeff", "a byte order mark (U+FEFF)", "" },
	{ "\u2011", "a no-break hyphen (U+2011)", "-" },
	{ "\u2013", "an en dash (U+2013)", "-" },
	{ "\u2014", "an em dash (U+2014)", "-" },
	{ "\u2018", "a curly quote (U+2018)", "\"" },
	{ "\u2019", "a curly quote (U+2019)", "\"" },
	{ "\u201c", "a curly quote (U+201C)", "\"" },
	{ "\u201d", "a curly quote (U+201D)", "\"" },
	{ "\uff0c", "a full-width comma (U+FF0C)", "," },
	{ "\uff1a", "a full-width colon (U+FF1A)", ":" },
};

/* Returns the lookalike character whose bytes begin at `at`, or NULL. */
static const struct lookalike *match_lookalike(const char *at, const char *end)
{
	for (size_t i = 0; *at & 0x80 && i < sizeof(lookalikes) / sizeof(lookalikes[0]); i++) {
		const size_t length = strlen(lookalikes[i].bytes);

		if ((size_t)(end - at) >= length && memcmp(at, lookalikes[i].bytes, length) == 0)
			return &lookalikes[i];
	}
	return NULL;
}

bool hf_config_has_invisible_edge(const char *value)
{
	const char *end = value + strlen(value);

	for (const char *at = value; at < end; at++) {
		const struct lookalike *l = match_lookalike(at, end);

		if (l && (!l->meant[0] || l->meant[0] == ' ') &&
		    (at == value || at + strlen(l->bytes) == end))
			return true;
	}
	return false;
}

/* Returns the lookalike outside comments that is nearest to the line, or NULL, and sets *found to
 * its line. A byte order mark may begin the file. */
static const struct lookalike *find_nearest(const struct hf_config_text *text, long line,
					    long *found)
{
	const char *end = text->bytes + text->length;
	const struct lookalike *nearest = NULL;
	bool is_comment = false;
	long number = 1;

	for (const char *at = text->bytes; at < end; at++) {
		const struct lookalike *l = match_lookalike(at, end);
		const bool is_first = at == text->bytes;

		number += *at == '\n';
		is_comment |= *at == '#' && (is_first || strchr(" \t\n", at[-1]));
		is_comment &= *at != '\n';
		if (!l || is_comment || (is_first && strcmp(l->bytes, "\ufeff") == 0) ||
		    (nearest && labs(number - line) >= labs(*found - line)))
			continue;
		nearest = l;
		*found = number;
	}
	return nearest;
}

static bool has_read_error(struct hf_config_text text, const struct hf_config_error *error)
{
	struct hf_config_error own = { "" };
	struct hf_yaml_node *root;
	int err;

	text.error = &own;
	err = hf_yaml_parse_by_schema(&text, &root);
	hf_yaml_free(root);
	return err && strcmp(own.text, error->text) == 0;
}

/* Whether the lookalike character causes the error: parsing fails with this error, but no longer
 * does once the character is replaced by its ASCII form. */
static bool is_cause(const struct hf_config_text *text, const struct lookalike *l,
		     const struct hf_config_error *error)
{
	struct hf_config_text fixed = { .path = text->path, .bytes = malloc(text->length + 1) };
	const char *end = text->bytes + text->length;
	bool is_the_cause;

	for (const char *at = text->bytes; fixed.bytes && at < end;) {
		const bool matches = match_lookalike(at, end) == l;

		fixed.bytes[fixed.length] = *(matches ? l->meant : at);
		fixed.length += matches ? strlen(l->meant) : 1;
		at += matches ? strlen(l->bytes) : 1;
	}
	is_the_cause = fixed.bytes && has_read_error(*text, error) && !has_read_error(fixed, error);
	free(fixed.bytes);
	return is_the_cause;
}

/* Whether line `number` begins with `start`, after its spaces. */
static bool begins_with(const struct hf_config_text *text, long number, const char *start)
{
	const char *at = text->bytes, *end = text->bytes + text->length, *next;

	while (--number && (next = memchr(at, '\n', end - at)))
		at = next + 1;
	while (at < end && *at == ' ')
		at++;
	return (size_t)(end - at) >= strlen(start) && memcmp(at, start, strlen(start)) == 0;
}

static void append_lookalike_hint(const struct hf_config_text *text, const struct lookalike *l,
				  struct hf_config_error *error)
{
	const size_t used = strlen(error->text);
	char pattern[16] = "";

	for (size_t i = 0; l->bytes[i]; i++)
		snprintf(pattern + 4 * i, 5, "\\x%02x", (unsigned char)l->bytes[i]);
	snprintf(error->text + used, sizeof(error->text) - used,
		 "; this line has %s; replace it: sed -i 's/%s/%s/g' %s", l->name, pattern,
		 l->meant, text->path);
}

void hf_config_explain_invisible(const struct hf_config_text *text, struct hf_config_error *error)
{
	const long line = strtol(error->text + strlen(text->path) + 1, NULL, 10);
	const size_t used = strlen(error->text);
	long found = 0;
	const struct lookalike *l = find_nearest(text, line, &found);

	if (!line)
		return;
	if (l && found == line) {
		append_lookalike_hint(text, l, error);
	} else if (begins_with(text, line, "\t")) {
		snprintf(error->text + used, sizeof(error->text) - used,
			 "; this line has a tab before its text, where YAML needs spaces; replace "
			 "it: sed -i 's/\\t/    /g' %s",
			 text->path);
	} else if (begins_with(text, line, "```")) {
		snprintf(error->text + used, sizeof(error->text) - used,
			 "; this line is a code fence of Markdown; remove it");
	} else if (l && is_cause(text, l, error)) {
		snprintf(error->text, sizeof(error->text),
			 "%s:%ld: a character that YAML reads as text", text->path, found);
		append_lookalike_hint(text, l, error);
	}
}
