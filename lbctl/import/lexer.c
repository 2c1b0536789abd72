// SPDX-License-Identifier: BSD-2-Clause
/*
 * Behaves like the lexer of keepalived 2.2 (`keepalived -t`). A line goes through these steps:
 *
 *   remove comment and blanks -> @ID condition -> $NAME=VALUE -> ~SEQ -> replace $NAME, and start
 *   again at the condition -> include -> split at braces
 *
 * A definition may have several lines, if all but the last end with a backslash. Definitions in its
 * value are replaced where it is used, not where it is defined.
 */
#include "lbctl/import/lexer.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "lbctl/import/files.h"
#include "lbctl/import/lookup.h"
#include "lib/base/text.h"

#define BLANKS	     " \t"
#define INCLUDES_MAX 50		  /* limit of nested includes */
#define FILES_MAX    1000	  /* included files */
#define USES_MAX     1000	  /* nested definitions */
#define REPLACED_MAX 100000	  /* limit of the lines that $NAME and ~SEQ expand to */
#define BYTES_MAX    (64UL << 20) /* limit of the total size of expanded lines */
#define REREAD_MB    64		  /* limit of the size of all repeated includes */

struct definition {
	char *value; /* lines, separated by '\n' */
	size_t length, capacity;
};

struct lexer {
	struct hf_import *import;
	const char *id;			  /* the ID that `keepalived -i` gives; NULL: none */
	struct hf_import_map definitions; /* by name */
	/* A $NAME= definition that continues on the next line; NULL: none. */
	struct definition *open_definition;
	struct hf_statement *block;
	struct hf_location place;
	uint32_t includes, files, uses, replaced;
	size_t bytes, reread_bytes;
	struct hf_import_map include_counts; /* by file name */
	struct hf_location condition; /* the first line with an @ID condition; line 0: none */
	bool has_odd_blanks;	      /* no-break spaces were found, and have been reported */
	bool has_failed;
};

static void refuse_line(struct lexer *l, const char *text, const char *detail)
{
	hf_import_report(l->import, l->place, HF_IMPORT_REFUSED, "%s%.200s", text, detail);
}

uint32_t hf_import_split(struct hf_import *import, const char *line, size_t length,
			 const char ***words)
{
	const char *end = line + length;
	uint32_t count = 0;

	*words = hf_import_allocate(import, (length + 1) * sizeof(**words));
	while (line < end) {
		bool is_quoted = *line == '"';
		const char *start = line + is_quoted;
		const char *stop = start;

		while (stop < end && *stop != '"' && (is_quoted || !strchr(BLANKS, *stop)))
			stop++;
		if (is_quoted || stop > start) {
			char *word = hf_import_copy(import, start, (size_t)(stop - start));

			hf_text_sanitize(word);
			(*words)[count++] = word;
		}
		line = stop + (stop < end && (is_quoted || *stop != '"'));
	}
	return count;
}

static void add_statement(struct lexer *l, const char *text, size_t length)
{
	struct hf_statement *s = hf_import_allocate(l->import, sizeof(*s));

	s->place = l->place;
	s->place.statement = s;
	s->parent = l->block;
	s->word_count = hf_import_split(l->import, text, length, &s->words);
	if (!s->word_count)
		return;
	s->position = l->block->last ? l->block->last->position + 1 : 0;
	if (l->block->last)
		l->block->last->next = s;
	else
		l->block->first = s;
	l->block->last = s;
}

static void open_block(struct lexer *l)
{
	struct hf_statement *s = l->block->last;

	if (!s || s->has_block) {
		refuse_line(l, "a '{' without a keyword before it", "");
		l->has_failed = true;
		return;
	}
	s->has_block = true;
	l->block = s;
}

static void close_block(struct lexer *l)
{
	if (l->block->parent) {
		hf_import_index_block(l->import, l->block);
		l->block = l->block->parent;
		return;
	}
	hf_import_report(l->import, l->place, HF_IMPORT_SKIPPED,
			 "a '}' that closes nothing, so keepalived skips it");
}

/* Returns the next brace that is not in quotes, or the end of the text. */
static const char *find_brace(const char *text)
{
	bool is_quoted = false;

	for (; *text && (is_quoted || (*text != '{' && *text != '}')); text++)
		is_quoted ^= *text == '"';
	return text;
}

static void add_statements(struct lexer *l, const char *text)
{
	while (*text && !l->has_failed) {
		const char *brace = find_brace(text);

		if (brace > text)
			add_statement(l, text, (size_t)(brace - text));
		if (*brace == '{')
			open_block(l);
		else if (*brace == '}')
			close_block(l);
		text = brace + (*brace != '\0');
	}
}

static struct definition *find_definition(struct lexer *l, const char *name, size_t length)
{
	return hf_import_map_get(&l->definitions, name, length).pointer;
}

static struct definition *define(struct lexer *l, const char *name, size_t length,
				 const char *value, size_t value_length)
{
	struct definition *d = find_definition(l, name, length);

	if (!d) {
		d = hf_import_allocate(l->import, sizeof(*d));
		hf_import_map_at(&l->definitions, name, length)->pointer = d;
	}
	d->value = hf_import_copy(l->import, value, value_length);
	d->length = value_length;
	d->capacity = value_length + 1;
	return d;
}

static size_t length_of_name(const char *text)
{
	size_t length = 0;

	if (isalpha((unsigned char)*text) || *text == '_')
		while (isalnum((unsigned char)text[length]) || text[length] == '_')
			length++;
	return length;
}

/* Returns the length of a definition's line without trailing blanks and a continuation backslash.
 * Sets *is_open if it has that backslash. */
static size_t length_of_value(const char *text, bool *is_open)
{
	size_t length = strlen(text);

	*is_open = length && text[length - 1] == '\\';
	length -= *is_open;
	while (length && strchr(BLANKS, text[length - 1]))
		length--;
	return length;
}

/* Handles $NAME=VALUE. Returns false if the line is something else. */
static bool parse_definition(struct lexer *l, const char *line)
{
	size_t name = line[0] == '$' ? length_of_name(line + 1) : 0;
	const char *value;
	struct definition *d;
	bool is_open;
	size_t length;

	if (!name || line[1 + name] != '=')
		return false;
	value = line + name + 2;
	value += strspn(value, BLANKS);
	length = length_of_value(value, &is_open);
	d = define(l, line + 1, name, value, length);
	l->open_definition = is_open ? d : NULL;
	return true;
}

/* Adds a line to a definition. */
static void extend_definition(struct lexer *l, const char *line)
{
	struct definition *d = l->open_definition;
	bool is_open;
	size_t length = length_of_value(line, &is_open), wanted = d->length + length + 2;

	if (wanted > d->capacity) {
		d->capacity = 2 * wanted;
		d->value = memcpy(hf_import_allocate(l->import, d->capacity), d->value, d->length);
	}
	d->value[d->length] = '\n';
	memcpy(d->value + d->length + 1, line, length);
	d->length += length + 1;
	d->value[d->length] = '\0';
	if (!is_open)
		l->open_definition = NULL;
}

/* Evaluates the condition "@ID" or "@^ID" at the start of a line, which compares ID with that of
 * `keepalived -i`. Returns the rest of the line, or NULL if the condition is false. */
static const char *check_condition(struct lexer *l, const char *line)
{
	bool is_reversed = line[1] == '^', is_same;
	const char *id = line + 1 + is_reversed;
	size_t length = strcspn(id, BLANKS);

	if (!l->condition.line)
		l->condition = l->place;
	is_same = l->id && strlen(l->id) == length && memcmp(l->id, id, length) == 0;
	return is_same != is_reversed && id[length] ? id + length + strspn(id + length, BLANKS)
						    : NULL;
}

static void parse_line(struct lexer *l, const char *line);

/* Parses the lines that a $NAME or ~SEQ has expanded to, unless the expansion is too deep or too
 * large. */
static void parse_expanded_lines(struct lexer *l, const char *text)
{
	l->bytes += strlen(text);
	if (l->uses >= USES_MAX || l->replaced > REPLACED_MAX || l->bytes > BYTES_MAX) {
		if (!l->has_failed)
			refuse_line(l, "definitions that contain themselves, or too many", "");
		l->has_failed = true;
		return;
	}
	l->uses++;
	while (*text && !l->has_failed) {
		size_t length = strcspn(text, "\n");

		l->replaced++;
		parse_line(l, hf_import_copy(l->import, text, length));
		text += length + (text[length] == '\n');
	}
	l->uses--;
}

/* Handles ~SEQ(NAME, FIRST, STEP, LAST) TEXT: repeats TEXT with NAME defined as each number. STEP
 * and FIRST are optional. With ~SEQx, numbers are in hex. */
static void repeat_line(struct lexer *l, const char *line)
{
	bool is_hex = line[4] == 'x';
	const char *name = line + 4 + is_hex + strspn(line + 4 + is_hex, "( \t");
	const char *text = strchr(name, ')');
	size_t length = length_of_name(name);
	long n[3] = { 0 }, step, last;
	int count = sscanf(name + length, " , %li , %li , %li", &n[0], &n[1], &n[2]);
	char number[32];

	if (!length || !text || count < 1) {
		refuse_line(l, "not a ~SEQ(NAME, FIRST, STEP, LAST): ", line);
		return;
	}
	last = n[count - 1];
	if (count == 1)
		n[0] = last < 0 ? -1 : 1;
	step = count == 3 ? n[1] : last < n[0] ? -1 : 1;
	if (!step || (last > n[0] && step < 0) || (last < n[0] && step > 0) ||
	    labs(last / 2 - n[0] / 2) > REPLACED_MAX) {
		refuse_line(l, "a ~SEQ that does not end: ", line);
		return;
	}
	for (long i = n[0]; (step > 0 ? i <= last : i >= last) && !l->has_failed; i += step) {
		int digits = snprintf(number, sizeof(number), is_hex ? "%lx" : "%ld", i);

		define(l, name, length, number, (size_t)digits);
		parse_expanded_lines(l, text + 1 + strspn(text + 1, BLANKS));
	}
}

/* Finds the first $NAME or ${NAME} that is defined, from *start on. Sets *start and *end to its
 * limits. */
static const struct definition *find_use(struct lexer *l, const char **start, const char **end)
{
	const char *at = *start;

	while ((at = strchr(at, '$'))) {
		bool has_braces = at[1] == '{';
		const char *name = at + 1 + has_braces;
		size_t length = length_of_name(name);
		const struct definition *d = length ? find_definition(l, name, length) : NULL;

		if (d && (!has_braces || name[length] == '}')) {
			*start = at;
			*end = name + length + has_braces;
			return d;
		}
		at++;
	}
	return NULL;
}

static bool replace_use(struct lexer *l, const char *line)
{
	const char *start = line, *end;
	const struct definition *d = find_use(l, &start, &end);
	size_t size;
	char *text;

	if (!d)
		return false;
	size = (size_t)(start - line) + d->length + strlen(end) + 1;
	text = hf_import_allocate(l->import, size);
	snprintf(text, size, "%.*s%s%s", (int)(start - line), line, d->value, end);
	parse_expanded_lines(l, text);
	return true;
}

static void parse_file(struct lexer *l, const char *name, const char *text);

/* `place` is that of the include statement. */
static void include_file(struct lexer *l, struct hf_location place,
			 const struct hf_import_file *file)
{
	const uint32_t count =
		++hf_import_map_at(&l->include_counts, file->name, strlen(file->name))->number;

	l->reread_bytes += count > 1 ? strlen(file->text) : 0;
	if (l->reread_bytes <= (size_t)REREAD_MB << 20) {
		parse_file(l, file->name, file->text);
		return;
	}
	HF_REFUSE_TOO_LARGE(l->import, place,
			    "%s is included %u times up to here, and repeated includes exceed %d "
			    "MB; include it less often",
			    file->name, count, REREAD_MB);
	l->has_failed = true;
}

static bool parse_include(struct lexer *l, const char *line)
{
	struct hf_location place = l->place;
	struct hf_import_file *file;
	const char **words;

	if (strncmp(line, "include", 7) != 0 ||
	    hf_import_split(l->import, line, strlen(line), &words) != 2 ||
	    strcmp(words[0], "include") != 0)
		return false;
	file = l->includes < INCLUDES_MAX ? hf_import_find_files(l->import, words[1], place.file)
					  : NULL;
	if (!file)
		HF_REPORT_LOST(l->import, place,
			       "include %s: there is no such file, it includes itself, or its "
			       "braces stand for over 1,000 names",
			       words[1]);
	l->includes++;
	for (; file && !l->has_failed; file = file->next) {
		if (++l->files > FILES_MAX) {
			refuse_line(l, "files that include each other, or more than 1,000", "");
			l->has_failed = true;
		} else {
			include_file(l, place, file);
		}
	}
	l->includes--;
	l->place = place;
	return true;
}

static void parse_line(struct lexer *l, const char *line)
{
	line += strspn(line, BLANKS);
	if (line[0] == '@') {
		line = check_condition(l, line);
		if (!line)
			return;
	}
	if (parse_definition(l, line))
		return;
	if (strncmp(line, "~SEQ", 4) == 0)
		repeat_line(l, line);
	else if (!replace_use(l, line) && !parse_include(l, line))
		add_statements(l, line);
}

/* Replaces no-break and ideographic spaces, which come with text from web pages, with blanks.
 * keepalived treats them as letters. */
static void replace_odd_blanks(struct lexer *l, char *line)
{
	static const char *const odd[] = { "\xc2\xa0", "\xe3\x80\x80" };

	for (size_t i = 0; i < sizeof(odd) / sizeof(odd[0]); i++) {
		char *at = line;

		while ((at = strstr(at, odd[i]))) {
			memset(at, ' ', strlen(odd[i]));
			if (!l->has_odd_blanks)
				HF_REPORT_CHANGED(
					l->import, l->place,
					"no-break spaces, here and maybe below: taken for "
					"blanks, and by keepalived for letters");
			l->has_odd_blanks = true;
		}
	}
}

/* Removes a comment, and blanks at the end. Returns false if a quote is not closed. */
static bool clean_line(char *line)
{
	bool is_quoted = false;
	char *to = line;

	for (const char *from = line; *from; from++) {
		if (*from == '"')
			is_quoted = !is_quoted;
		else if (!is_quoted && (*from == '!' || *from == '#'))
			break;
		else if (!is_quoted && *from == '\\' && (from[1] == '!' || from[1] == '#'))
			from++;
		*to++ = *from;
	}
	while (to > line && strchr(BLANKS "\r", to[-1]))
		to--;
	*to = '\0';
	return !is_quoted;
}

static void parse_file(struct lexer *l, const char *name, const char *text)
{
	l->place = (struct hf_location){ .file = name };
	while (*text && !l->has_failed) {
		size_t length = strcspn(text, "\n");
		char *line = hf_import_copy(l->import, text, length);
		bool is_whole;

		l->place.line++;
		is_whole = clean_line(line);
		replace_odd_blanks(l, line);
		if (!is_whole)
			refuse_line(l, "a quote without an end: ", line);
		else if (l->open_definition)
			extend_definition(l, line);
		else
			parse_line(l, line);
		text += length + (text[length] == '\n');
	}
}

const struct hf_statement *hf_import_read(struct hf_import *import, const char *name,
					  const char *text, const char *id)
{
	struct hf_statement *root = hf_import_allocate(import, sizeof(*root));
	struct lexer l = { .import = import, .id = id, .block = root };

	if (id)
		define(&l, "_INSTANCE", strlen("_INSTANCE"), id, strlen(id));
	parse_file(&l, name, text);
	hf_import_map_clear(&l.definitions);
	hf_import_map_clear(&l.include_counts);
	for (struct hf_statement *block = l.block; block != root; block = block->parent)
		hf_import_index_block(import, block);
	hf_import_index_block(import, root);
	if (l.block != root && !l.has_failed)
		HF_REPORT_CHANGED(
			import,
			((struct hf_location){ l.block->place.file, l.block->place.line, NULL }),
			"the block of %s has no '}', and ends with the file", l.block->words[0]);
	if (l.condition.line && !id)
		HF_REPORT_CHANGED(import, l.condition,
				  "lines for an ID (@ID) are left out; name it as `keepalived -i` "
				  "does: lbctl import keepalived %s ID",
				  name);
	return root;
}
