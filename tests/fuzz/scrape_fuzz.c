// SPDX-License-Identifier: BSD-2-Clause
/* Any bytes as a request for metrics. They are served only if they name the path, however they are
 * split into pieces. */
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "lib/daemon/scrape_request.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length);

static enum hf_scrape_verdict read_in_pieces(const uint8_t *bytes, size_t length, size_t piece)
{
	enum hf_scrape_verdict verdict = HF_SCRAPE_INCOMPLETE;
	struct hf_scrape_request request = { .length = 0 };

	for (size_t at = 0; at < length && verdict == HF_SCRAPE_INCOMPLETE; at += piece)
		verdict = hf_scrape_request_read(&request, (const char *)bytes + at,
						 MIN(piece, length - at));
	return verdict;
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length)
{
	const size_t pieces[] = { 1, 7, length };

	for (size_t i = 0; i < sizeof(pieces) / sizeof(pieces[0]); i++)
		if (read_in_pieces(bytes, length, pieces[i]) == HF_SCRAPE_WANTS_METRICS &&
		    !memmem(bytes, length, "/metrics", strlen("/metrics")))
			abort();
	return 0;
}
