// SPDX-License-Identifier: BSD-2-Clause
/* Adds to a list of changes, and frees it. */
#include "lbctl/config/change_list.h"

#include <stdarg.h>

#include "lbctl/memory.h"

void hf_change_add(struct hf_changes *changes, const char *category, uint64_t flows,
		   const char *format, ...)
{
	const bool is_known = flows != HF_FLOWS_UNKNOWN;
	va_list arguments;
	char *text;

	va_start(arguments, format);
	text = hf_vformat_text(format, arguments);
	va_end(arguments);
	changes->list = hf_resize_array(changes->list, changes->count + 1, sizeof(*changes->list));
	changes->list[changes->count++] =
		(struct hf_change){ category, is_known ? flows : 0, is_known, text };
}

void hf_changes_free(struct hf_changes *changes)
{
	for (uint32_t i = 0; i < changes->count; i++)
		free(changes->list[i].text);
	free(changes->list);
}
