// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/memory.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/base/array.h"
#include "lib/base/text.h"

void *hf_exit_if_null(void *memory)
{
	if (memory)
		return memory;
	fputs("lbctl: out of memory\n", stderr);
	exit(EXIT_FAILURE);
}

void *hf_allocate(size_t count, size_t size)
{
	return hf_exit_if_null(calloc(count ? count : 1, size));
}

void *hf_resize_array(void *list, size_t count, size_t size)
{
	return hf_exit_if_null(hf_array_grow(list, count, size));
}

void hf_free_nothing(void *entry)
{
	(void)entry;
}

char *hf_vformat_text(const char *format, va_list arguments)
{
	char *text = NULL;

	if (vasprintf(&text, format, arguments) < 0)
		text = NULL;
	hf_exit_if_null(text);
	hf_text_sanitize(text);
	return text;
}

void hf_append_text(char **text, const char *format, ...)
{
	size_t used = *text ? strlen(*text) : 0;
	va_list arguments;
	char *suffix;

	va_start(arguments, format);
	suffix = hf_vformat_text(format, arguments);
	va_end(arguments);
	*text = hf_resize_array(*text, used + strlen(suffix) + 1, 1);
	memcpy(*text + used, suffix, strlen(suffix) + 1);
	free(suffix);
}
