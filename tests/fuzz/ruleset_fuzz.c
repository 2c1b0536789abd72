// SPDX-License-Identifier: BSD-2-Clause
/* Any bytes as the output of nft: they are refused, or give valid ports and printable chains. */
#include <stdlib.h>
#include <string.h>

#include "lbhost/doctor/ruleset.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length);

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length)
{
	FILE *json = length ? fmemopen((void *)bytes, length, "r") : NULL;
	static struct hf_ruleset ruleset;

	if (!json)
		return 0;
	hf_ruleset_read(&ruleset, json);
	fclose(json);
	if (hf_published_has(&ruleset.published, 0))
		abort();
	for (uint32_t i = 0; i < ruleset.dropping_count; i++)
		if (strpbrk(ruleset.dropping_chains[i], "\n\r\033"))
			abort();
	return 0;
}
