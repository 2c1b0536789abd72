// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/memory.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/base/text.h"

static void *must_be_there(void *memory)
{
	if (memory)
		return memory;
	fputs("lbctl: out of memory\n", stderr);
	exit(EXIT_FAILURE);
}

void *hf_allocate(size_t count, size_t size)
{
	return must_be_there(calloc(count ? count : 1, size));
}

void *hf_grow(void *list, size_t count, size_t size)
{
	return must_be_there(reallocarray(list, count ? count : 1, size));
}

void hf_keep_entry(void *entry)
{
	(void)entry;
}

char *hf_write_text(const char *format, va_list arguments)
{
	char *text = NULL;

	if (vasprintf(&text, format, arguments) < 0)
		text = NULL;
	must_be_there(text);
	hf_text_sanitize(text);
	return text;
}

void hf_append_text(char **text, const char *format, ...)
{
	size_t used = *text ? strlen(*text) : 0;
	va_list arguments;
	char *more;

	va_start(arguments, format);
	more = hf_write_text(format, arguments);
	va_end(arguments);
	*text = hf_grow(*text, used + strlen(more) + 1, 1);
	memcpy(*text + used, more, strlen(more) + 1);
	free(more);
}
