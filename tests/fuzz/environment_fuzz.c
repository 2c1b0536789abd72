// SPDX-License-Identifier: BSD-2-Clause
/* Any text as an environment file: each assignment lies after the last, and its value fits. */
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "lib/backend/environment_file.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length);

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length)
{
	char *text = strndup((const char *)bytes, length);
	struct hf_env_assignment a = { .value = malloc(strlen(text) + 1) };

	for (const char *rest = text; hf_env_file_next_assignment(rest, &a); rest = a.end)
		if (a.begin < rest || a.end <= a.begin + strlen(a.value))
			abort();
	free(a.value);
	free(text);
	return 0;
}
