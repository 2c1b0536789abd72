// SPDX-License-Identifier: BSD-2-Clause
#include "lib/backend/environment_file.h"

#include <string.h>

#define BLANKS	 " \t"
#define NEWLINES "\n\r"

static bool is_one_of(char c, const char *set)
{
	return c && strchr(set, c);
}

/* read_quoted() and read_unquoted() append to *out, and return where the text continues. */
static const char *read_quoted(const char *at, char **out)
{
	const char quote = *at++;

	for (; *at && *at != quote; at++) {
		if (quote == '"' && *at == '\\' && is_one_of(at[1], "\"\\`$\n") && *++at == '\n')
			continue;
		*(*out)++ = *at;
	}
	return *at ? at + 1 : at;
}

/* Reads an unquoted value up to the end of its line. Quotes inside it are ordinary characters, and
 * trailing blanks are dropped. */
static const char *read_unquoted(const char *at, char **out)
{
	char *next = *out;

	for (; *at && !is_one_of(*at, NEWLINES); at++) {
		const bool is_escaped = *at == '\\';

		if (is_escaped && !*++at)
			break;
		if (!is_one_of(*at, NEWLINES))
			*next++ = *at;
		if (is_escaped || !is_one_of(*at, BLANKS))
			*out = next;
	}
	return at;
}

static const char *read_value(const char *at, char *out)
{
	for (at += strspn(at, BLANKS); is_one_of(*at, "\"'"); at += strspn(at, BLANKS))
		at = read_quoted(at, &out);
	at = read_unquoted(at, &out);
	*out = '\0';
	at += *at == '\r';
	return at + (*at == '\n');
}

/* A comment ends with its line even if a backslash comes last, as in systemd 254 and later. */
bool hf_env_file_next_assignment(const char *text, struct hf_env_assignment *a)
{
	for (; *(text += strspn(text, NEWLINES)); text += strcspn(text, NEWLINES)) {
		const char *name = text + strspn(text, BLANKS);
		size_t length = strcspn(name, "=" NEWLINES);

		if (is_one_of(*name, "#;") || name[length] != '=')
			continue;
		a->begin = text;
		a->end = read_value(name + length + 1, a->value);
		while (length && is_one_of(name[length - 1], BLANKS))
			length--;
		a->name = name;
		a->name_length = length;
		return true;
	}
	return false;
}
