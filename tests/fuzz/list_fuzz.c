// SPDX-License-Identifier: BSD-2-Clause
/* Any bytes as a list of connections, in pieces of any size: each entry is what the bytes say. */
#include <stdlib.h>
#include <string.h>

#include "lib/backend/connection_list.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length);

static bool compare(void *context, const struct hf_conn_list_entry *read)
{
	const uint8_t **next = context;
	uint8_t entry[HF_CONN_LIST_ENTRY_SIZE];
	size_t length = hf_conn_list_write_entry(entry, read);

	if (memcmp(entry, *next, length) != 0)
		abort();
	*next += length;
	return true;
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length)
{
	const size_t piece = length ? bytes[length - 1] + 1 : 1;
	enum hf_conn_list_state state = HF_CONN_LIST_INCOMPLETE;
	struct hf_conn_list_reader reader = { .count = 0 };
	const uint8_t *next = bytes;

	for (size_t at = 0; at < length && state == HF_CONN_LIST_INCOMPLETE; at += piece)
		state = hf_conn_list_read(&reader, bytes + at,
					  piece < length - at ? piece : length - at, compare,
					  &next);
	if ((state == HF_CONN_LIST_COMPLETE) !=
	    (next < bytes + length && *next == HF_CONN_LIST_END))
		abort();
	return 0;
}
