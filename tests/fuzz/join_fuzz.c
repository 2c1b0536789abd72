// SPDX-License-Identifier: BSD-2-Clause
/* Any bytes as a request to join, as its reply, and as a file to take sections from. No message is
 * accepted without the token, and no line gets into two kinds of sections. */
#include <stdlib.h>
#include <string.h>

#include "lbctl/setup/handshake.h"
#include "lib/config/sections.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length);

static void must(bool condition)
{
	if (!condition)
		abort();
}

static size_t measure_sections(const uint8_t *bytes, size_t length, unsigned int kinds)
{
	char *text = NULL;
	size_t size;
	FILE *out = open_memstream(&text, &size);
	const unsigned int found = hf_sections_write(out, (const char *)bytes, length, kinds);

	fclose(out);
	must(!size == !(found & kinds) && (!size || text[size - 1] == '\n'));
	free(text);
	return size;
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length)
{
	static const struct hf_join_token token = { { 7, 1, 200, 33 } };
	static const struct hf_join_key_pair pair = { { 9 }, { 1, 2, 3 } };
	struct hf_join_request request = { .host_name = "" };
	char *text = malloc(length + 1);

	memcpy(&request, bytes, length < sizeof(request) ? length : sizeof(request));
	must(!hf_join_is_invited(&token, &request));
	must(!hf_join_open(&token, &pair, bytes, length, text));
	free(text);
	must(measure_sections(bytes, length, HF_SECTIONS_OWN) +
		     measure_sections(bytes, length, HF_SECTIONS_SHARED) <=
	     4 * length + 1); /* in braces, a section may be one letter, and gets ": \n" */
	return 0;
}
