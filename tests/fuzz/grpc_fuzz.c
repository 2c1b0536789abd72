// SPDX-License-Identifier: BSD-2-Clause
/* No response to a gRPC check passes without a message or after a failed call, and each gives a
 * printable cause in which nodes of 0.5.0 find the same code. */
#include <stdlib.h>
#include <string.h>

#include "lbnode/health/core/grpc.h"
#include "lbnode/migration/core/cause_texts.h"
#include "lib/base/text.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length);

/* The input is the lines of the header and trailers, an empty line, and the body. */
int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length)
{
	const char *at = (const char *)bytes, *end = at + length, *line_end;
	struct hf_grpc_response response = { .body_length = 0 };
	struct hf_cause cause;
	bool is_empty = false, has_failed;

	for (; !is_empty && (line_end = memchr(at, '\n', end - at)); at = line_end + 1) {
		hf_grpc_add_header(&response, at, line_end + 1 - at);
		is_empty = line_end == at;
	}
	hf_grpc_add_body(&response, at, end - at);
	has_failed = response.grpc_status[0] && strcmp(response.grpc_status, "0") != 0;
	if (hf_grpc_evaluate(&response, NULL, &cause) && (has_failed || !response.body_length))
		abort();
	if (hf_text_unprintable_reason(cause.text) ||
	    hf_migration_parse_cause(cause.text).code != cause.code)
		abort();
	return 0;
}
