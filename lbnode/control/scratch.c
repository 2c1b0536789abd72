// SPDX-License-Identifier: BSD-2-Clause
/* A bump allocator for the protobuf messages and strings of one reply to lbctl. It is reset before
 * each command. */
#include "lbnode/control/scratch.h"

#include <stdlib.h>
#include <string.h>

static uint64_t arena[1 << 18]; /* 2 MB: several times what the largest reply needs */
static size_t used_words;

void hf_scratch_clear(void)
{
	used_words = 0;
}

void *hf_scratch(size_t size)
{
	void *start = arena + used_words;

	used_words += (size + sizeof(arena[0]) - 1) / sizeof(arena[0]);
	if (used_words > sizeof(arena) / sizeof(arena[0]))
		abort();
	return start;
}

char *hf_scratch_copy(const char *text)
{
	return memcpy(hf_scratch(strlen(text) + 1), text, strlen(text) + 1);
}

void *hf_scratch_message(const ProtobufCMessageDescriptor *type)
{
	void *message = hf_scratch(type->sizeof_message);

	protobuf_c_message_init(type, message);
	return message;
}

/* Returns an array with the `count` pointers of `list`, and space for one more. No capacity is
 * stored: it doubles each time, so an array is full exactly when `count` is a power of two. */
void *hf_scratch_grow(void *list, size_t count)
{
	if (!count)
		return hf_scratch(sizeof(void *));
	if (count & (count - 1))
		return list;
	return memcpy(hf_scratch(2 * count * sizeof(void *)), list, count * sizeof(void *));
}
