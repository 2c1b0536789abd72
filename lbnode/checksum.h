/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef HF_LBNODE_CHECKSUM_H
#define HF_LBNODE_CHECKSUM_H

#include <arpa/inet.h>

#include "lib/packet/checksum.h"

/* The Internet checksum of these bytes, in network order. 0: they contain a correct one. */
static inline uint16_t hf_checksum_of(const void *bytes, size_t length)
{
	uint64_t sum = 0;

	for (size_t i = 0; i < length; i++)
		sum += ((const uint8_t *)bytes)[i] << (i % 2 ? 0 : 8);
	return htons(hf_checksum_fold(sum));
}

#endif
