/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The list of a backend's TCP connections, which a node fetches from lbhost over TCP. All numbers
 * are in network order. No I/O.
 *
 *	request		| version: 1 | 0 (3 bytes) | the list's greatest age, in ms (4) |
 *	each entry	| family: 4 or 6 | client's port (2) | VIP's port (2) | client | VIP |
 *	end		| 0 |
 *
 * A list without its end is incomplete.
 */
#ifndef HF_CONNECTION_LIST_H
#define HF_CONNECTION_LIST_H

#include <stdint.h>

#include "lib/packet/parse.h"
#include "lib/time.h"

#define HF_LIST_PORT	     6091
#define HF_LIST_REQUEST_SIZE 8
#define HF_LIST_ENTRY_MAX    37
#define HF_LIST_END	     0
#define HF_LIST_MOST	     (1 << 24) /* entries */

void hf_list_write_request(uint8_t out[HF_LIST_REQUEST_SIZE], struct hf_ms age);
/* False: it is of another version. */
bool hf_list_read_request(const uint8_t in[HF_LIST_REQUEST_SIZE], struct hf_ms *age);

/* `flow`: a packet from the client. Returns the entry's length. */
size_t hf_list_write_entry(uint8_t out[HF_LIST_ENTRY_MAX], const struct hf_packet *flow);

/* All zero at first. */
struct hf_list_reader {
	uint8_t entry[HF_LIST_ENTRY_MAX];
	uint8_t used;
	uint32_t count; /* of entries so far */
};

enum hf_list_state { HF_LIST_GOES_ON, HF_LIST_COMPLETE, HF_LIST_INVALID };

/* Reads the next bytes of a list, and calls take() for each entry. */
enum hf_list_state hf_list_read(struct hf_list_reader *reader, const uint8_t *bytes, size_t length,
				void (*take)(void *context, const struct hf_packet *flow),
				void *context);

#endif
