// SPDX-License-Identifier: BSD-2-Clause
/* Any text: a copy of its sections has the same base comment if that is wanted. */
#include <stdlib.h>
#include <string.h>

#include "lib/config/base_comment.h"
#include "lib/config/sections.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length);

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length)
{
	const struct hf_base_comment found = hf_base_comment_find((const char *)bytes, length);
	struct hf_base_comment copied;
	char *copy = NULL;
	size_t size;
	FILE *out = open_memstream(&copy, &size);

	hf_sections_write(out, (const char *)bytes, length, HF_SECTIONS_BASE);
	fclose(out);
	copied = hf_base_comment_find(copy, size);
	if (memcmp(&found, &copied, sizeof(found)) != 0)
		abort();
	free(copy);
	return 0;
}
