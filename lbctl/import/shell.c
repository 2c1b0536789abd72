// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/import/shell.h"

#include <ctype.h>
#include <string.h>

#include "lbctl/import/keywords.h"

/* Limits of the parser. A script that exceeds one ends with an HF_SHELL_UNCLEAR step. */
#define WORD_MAX      4096
#define WORDS_MAX     128
#define NESTING_MAX   16
#define VARIABLES_MAX 256

#define VALUE_MAX 256 /* a variable with a longer value counts as unknown */

#define IDENTIFIER "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_"
#define RESERVED   "if then elif else fi while until do done esac { } ! time"

struct shell_variable {
	const char *name, *value; /* value NULL: unknown */
};

struct shell {
	struct hf_import *import;
	const char *at;
	const char *const *arguments;
	const char *delimiter; /* ends the here-document that begins with the next line */
	struct hf_shell_step **end;
	struct shell_variable variables[VARIABLES_MAX];
	uint32_t variable_count, depth;
	bool is_unclear;
};

/* A simple command while it is read. */
struct simple_command {
	const char *words[WORDS_MAX];
	char word[WORD_MAX];
	uint32_t count, length;
	bool has_word;	   /* a word has begun, even if it is still empty, as after "" */
	bool is_pattern;   /* a pattern of a `case` is being read */
	bool is_delimiter; /* the next word is a here-document's delimiter */
	/* HF_SHELL_INPUT or HF_SHELL_OUTPUT if the next word is the file of a redirection; else
	 * HF_SHELL_COMMAND. */
	enum hf_shell_kind redirect;
};

static void read_commands(struct shell *s, char closer);

static void add_step(struct shell *s, enum hf_shell_kind kind, const char *const *words,
		     uint32_t count)
{
	struct hf_shell_step *step = hf_import_allocate(s->import, sizeof(*step));
	void *copy = hf_import_allocate(s->import, (count + 1) * sizeof(*words));

	step->kind = kind;
	step->words = memcpy(copy, words, count * sizeof(*words));
	*s->end = step;
	s->end = &step->next;
}

static bool skip_text(struct shell *s, const char *text)
{
	if (strncmp(s->at, text, strlen(text)) != 0)
		return false;
	s->at += strlen(text);
	return true;
}

/* Skips the text up to and including `end`. If that text has a command substitution, or `end` is
 * missing, the script is marked as unclear. */
static void skip_data(struct shell *s, const char *end)
{
	while (!s->is_unclear && !skip_text(s, end))
		if (!*s->at || skip_text(s, "`") || skip_text(s, "$("))
			s->is_unclear = true;
		else
			s->at++;
}

static struct shell_variable *find_variable(struct shell *s, const char *name, size_t length)
{
	HF_EACH_IN (v, s->variables, s->variable_count)
		if (strncmp(v->name, name, length) == 0 && !v->name[length])
			return v;
	return NULL;
}

static const char *lookup_value(struct shell *s, const char *name, size_t length)
{
	const struct shell_variable *v = find_variable(s, name, length);

	for (int i = 0; length == 1 && s->arguments && i < 9 && s->arguments[i]; i++)
		if (name[0] == '1' + i && strlen(s->arguments[i]) <= VALUE_MAX)
			return s->arguments[i];
	return v ? v->value : NULL;
}

static void assign_variable(struct shell *s, const char *word)
{
	const size_t length = strcspn(word, "=");
	struct shell_variable *v = find_variable(s, word, length);

	add_step(s, HF_SHELL_ASSIGNMENT, &word, 1);
	if (v)
		v->value = NULL;
	else if (s->variable_count == VARIABLES_MAX)
		s->is_unclear = true;
	else
		s->variables[s->variable_count++] = (struct shell_variable){
			.name = hf_import_copy(s->import, word, length),
			.value = strlen(word) <= VALUE_MAX ? word + length + 1 : NULL,
		};
}

static bool begins_with(const struct simple_command *p, const char *choices)
{
	return p->count && hf_import_is_choice(choices, p->words[0]);
}

static bool is_assignment(const struct simple_command *p)
{
	const size_t length = strspn(p->word, IDENTIFIER);

	return length && p->word[length] == '=' &&
	       (!p->count || begins_with(p, "export local readonly declare"));
}

/* Records a shell function. From here on the script's arguments are not substituted, since a
 * function has its own $1. */
static void define_function(struct shell *s, struct simple_command *p, const char *name)
{
	add_step(s, HF_SHELL_FUNCTION, &name, 1);
	s->arguments = NULL;
	p->count = 0;
}

static void dispatch_word(struct shell *s, struct simple_command *p, const char *word)
{
	if (p->is_delimiter) {
		s->delimiter = word;
	} else if (p->redirect != HF_SHELL_COMMAND) {
		add_step(s, p->redirect, &word, 1);
	} else if (p->is_pattern) {
		p->is_pattern = strcmp(word, "esac") != 0;
	} else if (is_assignment(p)) {
		assign_variable(s, word);
	} else if (begins_with(p, "function")) {
		define_function(s, p, word);
	} else if (begins_with(p, "case") && strcmp(word, "in") == 0) {
		p->count = 0;
		p->is_pattern = true;
	} else if (begins_with(p, "for") && strcmp(word, "do") == 0) {
		p->count = 0;
	} else if (p->count == WORDS_MAX) {
		s->is_unclear = true;
	} else if (p->count || !hf_import_is_choice(RESERVED, word)) {
		p->words[p->count++] = word;
	}
}

static void clear_word(struct simple_command *p)
{
	p->has_word = p->is_delimiter = false;
	p->redirect = HF_SHELL_COMMAND;
	p->length = 0;
	p->word[0] = '\0';
}

static void end_word(struct shell *s, struct simple_command *p)
{
	if (!p->has_word)
		return;
	dispatch_word(s, p, hf_import_copy(s->import, p->word, p->length));
	clear_word(p);
}

static void end_command(struct shell *s, struct simple_command *p)
{
	end_word(s, p);
	if (p->count)
		add_step(s, HF_SHELL_COMMAND, p->words, p->count);
	p->count = 0;
}

static void extend_word(struct shell *s, struct simple_command *p, const char *text, size_t length)
{
	p->has_word = true;
	if (p->length + length >= WORD_MAX) {
		s->is_unclear = true;
		return;
	}
	memcpy(p->word + p->length, text, length);
	p->length += length;
	p->word[p->length] = '\0';
}

static void read_variable(struct shell *s, struct simple_command *p, bool is_quoted)
{
	const char *start = s->at++;
	const bool has_braces = skip_text(s, "{");
	const size_t length = strspn(s->at, IDENTIFIER);
	const char *value = lookup_value(s, s->at, length);

	s->at += length;
	if (has_braces && !skip_text(s, "}")) {
		skip_data(s, "}");
		value = NULL;
	}
	if (!value)
		extend_word(s, p, start, (size_t)(s->at - start));
	for (; value && *value; value++)
		if (*value == ' ' && !is_quoted && !is_assignment(p))
			end_word(s, p);
		else
			extend_word(s, p, value, 1);
}

/* Reads a character or an expansion. */
static void read_piece(struct shell *s, struct simple_command *p, bool is_quoted)
{
	if (skip_text(s, "$((")) {
		skip_data(s, "))");
		extend_word(s, p, "0", 1);
	} else if (skip_text(s, "$(") || skip_text(s, "`")) {
		read_commands(s, s->at[-1] == '(' ? ')' : '`');
		extend_word(s, p, "$(...)", strlen("$(...)"));
	} else if (*s->at == '$') {
		read_variable(s, p, is_quoted);
	} else if (!skip_text(s, "\\\n")) {
		s->at += s->at[0] == '\\' && s->at[1];
		extend_word(s, p, s->at++, 1);
	}
}

static void read_quoted(struct shell *s, struct simple_command *p)
{
	const char quote[] = { *s->at++, '\0' };

	p->has_word = true;
	while (!s->is_unclear && !skip_text(s, quote))
		if (!*s->at)
			s->is_unclear = true;
		else if (quote[0] == '"')
			read_piece(s, p, true);
		else
			extend_word(s, p, s->at++, 1);
}

static void read_redirection(struct shell *s, struct simple_command *p)
{
	if (p->length == 1 && isdigit((unsigned char)p->word[0]))
		clear_word(p); /* drop the descriptor number, as in 2>file */
	end_word(s, p);
	if (skip_text(s, "<(") || skip_text(s, ">(")) {
		read_commands(s, ')');
		clear_word(p);
	} else if (s->at[1] == '&' && strspn(s->at + 2, "0123456789-")) {
		s->at += strlen(">&2");
	} else if (skip_text(s, "<<<")) {
		p->redirect = HF_SHELL_INPUT;
	} else if (skip_text(s, "<<-") || skip_text(s, "<<")) {
		p->is_delimiter = true;
	} else {
		const size_t length = strspn(s->at, "<>&|");

		p->redirect = memchr(s->at, '>', length) ? HF_SHELL_OUTPUT : HF_SHELL_INPUT;
		s->at += length;
	}
}

static void skip_here_document(struct shell *s)
{
	while (s->delimiter && !s->is_unclear) {
		s->at += strspn(s->at, "\t");
		if (skip_text(s, s->delimiter) && (*s->at == '\n' || !*s->at))
			s->delimiter = NULL;
		else
			skip_data(s, "\n");
	}
}

static void read_operator(struct shell *s, struct simple_command *p)
{
	if (p->is_pattern) {
		p->is_pattern = *s->at++ != ')';
	} else if (skip_text(s, "((")) {
		skip_data(s, "))");
	} else if (skip_text(s, "()")) {
		if (p->count)
			define_function(s, p, p->words[0]);
	} else if (skip_text(s, "(")) {
		read_commands(s, ')');
	} else if (skip_text(s, ")")) {
		s->is_unclear = true;
	} else if (skip_text(s, ";;")) {
		end_command(s, p);
		p->is_pattern = true;
	} else {
		end_command(s, p);
		if (*s->at++ == '\n')
			skip_here_document(s);
	}
}

/* Between [[ and ]], operators belong to the condition. */
static bool is_in_condition(const struct simple_command *p)
{
	return begins_with(p, "[[") && strcmp(p->words[p->count - 1], "]]") != 0 &&
	       strcmp(p->word, "]]") != 0;
}

static void read_next(struct shell *s, struct simple_command *p)
{
	if (skip_text(s, " ") || skip_text(s, "\t")) {
		end_word(s, p);
	} else if (*s->at == '#' && !p->has_word) {
		s->at += strcspn(s->at, "\n");
	} else if (*s->at == '"' || *s->at == '\'') {
		read_quoted(s, p);
	} else if (*s->at == '(' && is_assignment(p)) {
		skip_data(s, ")"); /* skip an array assignment's elements */
		extend_word(s, p, "$(...)", strlen("$(...)"));
	} else if (!strchr("<>;&|()\n", *s->at) || is_in_condition(p)) {
		read_piece(s, p, false);
	} else if (strchr("<>", *s->at) || strncmp(s->at, "&>", 2) == 0) {
		read_redirection(s, p);
	} else {
		end_word(s, p);
		read_operator(s, p);
	}
}

static void read_commands(struct shell *s, char closer)
{
	struct simple_command p = { .count = 0 };

	s->is_unclear |= ++s->depth > NESTING_MAX;
	while (!s->is_unclear && *s->at && (*s->at != closer || p.is_pattern))
		read_next(s, &p);
	s->is_unclear |= is_in_condition(&p);
	end_command(s, &p);
	s->is_unclear |= *s->at != closer || p.is_pattern;
	s->at += *s->at != '\0';
	s->depth--;
}

const struct hf_shell_step *hf_shell_read(struct hf_import *import, const char *text,
					  const char *const *arguments)
{
	struct hf_shell_step *first = NULL;
	struct shell s = { import, text, arguments, .end = &first };

	read_commands(&s, '\0');
	if (s.is_unclear)
		add_step(&s, HF_SHELL_UNCLEAR, (const char *[]){ "" }, 1);
	return first;
}
