/* SPDX-License-Identifier: BSD-2-Clause */
/* The Internet checksum of a buffer, for packets that lbnode builds or parses. */
#ifndef HF_LBNODE_CHECKSUM_H
#define HF_LBNODE_CHECKSUM_H

#include <stdint.h>
#include <string.h>

#include "lib/packet/checksum.h"

/* Returns the Internet checksum (RFC 1071) of these bytes, in network order. It is 0 if they
 * already contain a correct checksum. */
static inline uint16_t hf_checksum_of(const void *bytes, size_t length)
{
	uint64_t sum = 0;

	for (size_t i = 0; i < length; i += 2) {
		uint16_t word = 0;

		memcpy(&word, (const uint8_t *)bytes + i, length - i > 1 ? 2 : 1);
		sum += word;
	}
	return hf_checksum_fold(sum);
}

#endif
