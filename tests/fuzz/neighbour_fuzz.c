// SPDX-License-Identifier: BSD-2-Clause
/* Any bytes as a frame of a segment: nothing is read beyond its end, and what is understood is read
 * again as it was written. */
#include <stdlib.h>
#include <string.h>

#include "lib/net/neighbour_frame.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length);

static void must(bool condition)
{
	if (!condition)
		abort();
}

/* An answer must not draw another one. */
static void check_answer(const uint8_t *request, struct hf_address *address)
{
	uint8_t frame[HF_NEIGHBOUR_FRAME_MAX], mac[6] = { 2 };

	must(!hf_neighbour_is_request(
		frame, hf_neighbour_write_answer(frame, request, address, mac), address));
}

static void write_again(enum hf_neighbour_kind kind, const struct hf_address *address,
			const uint8_t mac[6])
{
	uint8_t frame[HF_NEIGHBOUR_FRAME_MAX], mac_again[6];
	size_t length = hf_neighbour_write(frame, kind, address, mac);
	struct hf_address again;

	must(length <= sizeof(frame));
	must(hf_neighbour_read(frame, length, &again, mac_again) != HF_NEIGHBOUR_OTHER);
	must(hf_address_equal(&again, address) && memcmp(mac_again, mac, 6) == 0);
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length)
{
	uint8_t *frame = malloc(length + !length), mac[6]; /* of the exact size */
	struct hf_address address;
	enum hf_neighbour_kind kind;

	must(frame != NULL);
	memcpy(frame, bytes, length);
	kind = hf_neighbour_read(frame, length, &address, mac);
	if (kind != HF_NEIGHBOUR_OTHER)
		write_again(kind, &address, mac);
	if (hf_neighbour_is_request(frame, length, &address))
		check_answer(frame, &address);
	free(frame);
	return 0;
}
