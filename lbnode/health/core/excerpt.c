// SPDX-License-Identifier: BSD-2-Clause
/* Retains the start (`head`) and the end (`tail`, a ring buffer) of the output of a health check's
 * command. Each run of whitespace is reduced to one space. `length` counts all bytes of the
 * resulting line, including those dropped from its middle. */
#include "lbnode/health/core/excerpt.h"

#include <ctype.h>
#include <string.h>
#include <sys/param.h>

#include "lib/base/text.h"

static void append_byte(struct hf_excerpt *e, char byte)
{
	if (e->length < HF_EXCERPT_HEAD)
		e->head[e->length] = byte;
	else
		e->tail[e->length % HF_EXCERPT_TAIL] = byte;
	e->length++;
}

void hf_excerpt_add(struct hf_excerpt *e, const char *bytes, size_t length)
{
	for (size_t i = 0; i < length; i++) {
		if (!bytes[i] || isspace((unsigned char)bytes[i])) {
			/* Whitespace at the start of the line is dropped. */
			e->needs_space = e->length;
			continue;
		}
		if (e->needs_space)
			append_byte(e, ' ');
		e->needs_space = false;
		append_byte(e, bytes[i]);
	}
}

const char *hf_excerpt_format(const struct hf_excerpt *e, char text[HF_EXCERPT_TEXT])
{
	size_t pos = MIN(e->length, HF_EXCERPT_HEAD);
	char *end = mempcpy(text, e->head, pos);

	if (e->length - pos > HF_EXCERPT_TAIL) {
		end = stpcpy(end, HF_EXCERPT_GAP);
		pos = e->length - HF_EXCERPT_TAIL;
	}
	while (pos < e->length)
		*end++ = e->tail[pos++ % HF_EXCERPT_TAIL];
	*end = '\0';
	hf_text_sanitize(text);
	return text;
}
