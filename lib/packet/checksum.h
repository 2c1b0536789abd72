/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/* The Internet checksum (RFC 1071), for BPF and C alike. All words are as they stand in memory. */
#ifndef HF_PACKET_CHECKSUM_H
#define HF_PACKET_CHECKSUM_H

#include "lib/packet/base.h"

/* Folds a sum of words, which must be below 2^48, into what a header's checksum field holds. The
 * multiplication adds up its 16-bit parts, with their carries, in the top 16 bits. */
HF_INLINE __u16 hf_checksum_fold(__u64 sum)
{
	return ~(sum * 0x0001000100010001ULL) >> 48;
}

/* Returns the checksum after a 16-bit word of the data has changed (RFC 1624, equation 3). The data
 * must not be all zeros, which no IP header is. */
HF_INLINE __u16 hf_checksum_replace(__u16 checksum, __u16 old, __u16 new)
{
	return hf_checksum_fold((__u64)(__u16)~checksum + (__u16)~old + new);
}

/* Returns the checksum after a 32-bit word has changed. `is_odd`: it begins at an odd offset. */
HF_INLINE __u16 hf_checksum_replace_word(__u16 checksum, __u32 old, __u32 new, bool is_odd)
{
	if (is_odd) {
		old = __builtin_bswap32(old);
		new = __builtin_bswap32(new);
	}
	return hf_checksum_fold((__u64)(__u16)~checksum + (__u32)~old + new);
}

/* Like hf_checksum_replace(), for data that may be all zeros, such as an ICMP message: its checksum
 * is 0xffff, not 0. For all other data the two are equivalent. */
HF_INLINE __u16 hf_checksum_replace_any(__u16 checksum, __u16 old, __u16 new)
{
	__u16 replaced = hf_checksum_replace(checksum, old, new);

	return replaced ? replaced : 0xffff;
}

#endif
