// SPDX-License-Identifier: BSD-2-Clause
#include "lib/config/base_comment.h"

#include <inttypes.h>
#include <string.h>
#include <sys/param.h>

#define BYTE_ORDER_MARK "\xef\xbb\xbf"

/* Returns what follows the comment's first words, or NULL if the line is another one. */
static const char *find_fields(const char *line, const char *end)
{
	const size_t length = strlen(HF_BASE_COMMENT);

	if (end - line >= 3 && memcmp(line, BYTE_ORDER_MARK, 3) == 0)
		line += 3;
	while (line < end && (*line == ' ' || *line == '\t'))
		line++;
	return (size_t)(end - line) >= length && memcmp(line, HF_BASE_COMMENT, length) == 0
		       ? line + length
		       : NULL;
}

bool hf_is_base_comment(const char *line, const char *end)
{
	return find_fields(line, end);
}

static bool parse_fields(const char *fields, const char *end, struct hf_base_comment *c)
{
	char copy[80] = "";

	memcpy(copy, fields, MIN((size_t)(end - fields), sizeof(copy) - 1));
	return sscanf(copy, "%16" SCNx64 "-%16" SCNx64 " %8" SCNx32 " %8" SCNx32,
		      &c->digest.unordered, &c->digest.ordered, &c->lineage, &c->place) == 4 &&
	       c->digest.unordered;
}

struct hf_base_comment hf_base_comment_find(const char *text, size_t length)
{
	const char *const end = text + length;
	struct hf_base_comment last = { .place = 0 }, parsed;

	for (const char *line = text, *next; line < end; line = next) {
		const char *fields;

		next = memchr(line, '\n', (size_t)(end - line));
		next = next ? next + 1 : end;
		fields = find_fields(line, next);
		if (fields && parse_fields(fields, next, &parsed))
			last = parsed;
	}
	return last;
}

void hf_base_comment_write(FILE *out, struct hf_base_comment c)
{
	fprintf(out,
		HF_BASE_COMMENT " %016" PRIx64 "-%016" PRIx64 " %08" PRIx32 " %08" PRIx32
				" (lets apply detect an outdated copy)\n",
		c.digest.unordered, c.digest.ordered, c.lineage, c.place);
}
