// SPDX-License-Identifier: BSD-2-Clause
#include "feed/core/managed_fields.h"

#include <string.h>

#define KEY "\"managedFields\""

/* Skips one token at `at`: a whole JSON string, or else a single character. Returns the position
 * after it. */
static char *skip_token(char *at, const char *end)
{
	if (*at++ != '"')
		return at;
	while (at < end && *at != '"')
		at += *at == '\\' && at + 1 < end ? 2 : 1;
	return at + (at < end);
}

/* Blanks the contents of the JSON array that follows a key, starting the search at `at`. Returns
 * where to continue scanning. */
static char *blank_list(char *at, const char *end)
{
	size_t depth = 1;
	char *first;

	while (at < end && strchr(": \t\r\n", *at))
		at++;
	if (at == end || *at != '[')
		return at;
	for (first = ++at; at < end && depth; at = skip_token(at, end))
		depth += (*at == '[') - (*at == ']');
	if (!depth)
		memset(first, ' ', at - 1 - first);
	return at;
}

void hf_managed_fields_blank(char *text, size_t length)
{
	const char *end = length ? text + length : text;

	while (text != end) {
		const char *token = text;

		text = skip_token(text, end);
		if (text - token == sizeof(KEY) - 1 && memcmp(token, KEY, sizeof(KEY) - 1) == 0)
			text = blank_list(text, end);
	}
}
