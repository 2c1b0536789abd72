// SPDX-License-Identifier: BSD-2-Clause
#include "lib/sections.h"

#include <stdbool.h>
#include <string.h>

#define BYTE_ORDER_MARK "\xef\xbb\xbf"

static bool has_prefix(const char *line, const char *end, const char *prefix)
{
	return (size_t)(end - line) >= strlen(prefix) && memcmp(line, prefix, strlen(prefix)) == 0;
}

/* Returns the kind of the section that begins at this line, or 0. */
static unsigned int find_kind(const char *line, const char *end)
{
	static const char *const own[] = { "cluster", "node", "bgp", "metrics", "tables" };
	const char *name = line + (*line == '"' || *line == '\''), *after = name;

	while (after < end && *after >= 'A' && *after <= 'z' && *after != '[' && *after != ']')
		after++;
	if (after == name || !memchr(after, ':', (size_t)(end - after)))
		return 0;
	for (size_t i = 0; i < sizeof(own) / sizeof(own[0]); i++)
		if (after == name + strlen(own[i]) && has_prefix(name, end, own[i]))
			return i == 0	? HF_SECTIONS_CLUSTER
			       : i == 1 ? HF_SECTIONS_NODE
					: HF_SECTIONS_HOST;
	return HF_SECTIONS_SHARED;
}

unsigned int hf_sections_write(FILE *out, const char *text, size_t length, unsigned int kinds)
{
	const char *end = text + length, *unwritten;
	unsigned int kind = 0, found = 0;

	if (has_prefix(text, end, BYTE_ORDER_MARK))
		text += strlen(BYTE_ORDER_MARK);
	unwritten = text;
	for (const char *line = text, *next; line < end; line = next) {
		next = memchr(line, '\n', (size_t)(end - line));
		next = next ? next + 1 : end;
		if (has_prefix(line, next, "---") || has_prefix(line, next, "..."))
			unwritten = next;
		if (*line == '#' || unwritten == next)
			continue;
		kind = find_kind(line, next) ? find_kind(line, next) : kind;
		found |= kind;
		if (kind & kinds) {
			fwrite(unwritten, 1, (size_t)(next - unwritten), out);
			fputs(next[-1] == '\n' ? "" : "\n", out);
		}
		if (kind)
			unwritten = next;
	}
	return found;
}
