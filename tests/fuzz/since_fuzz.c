// SPDX-License-Identifier: BSD-2-Clause
/* Any text for --since: it is refused, or gives a time that is far from an overflow. */
#include <stdlib.h>
#include <string.h>

#include "lbctl/client/since.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length);

/* Each line is one text. */
int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length)
{
	char *lines = strndup((const char *)bytes, length), *rest = lines;
	const char *line;
	int64_t since;

	while ((line = strsep(&rest, "\n")))
		if (hf_since_parse(line, 1795700000000, &since) && llabs(since) > INT64_C(1) << 52)
			abort();
	free(lines);
	return 0;
}
