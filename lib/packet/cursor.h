/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Bounds checks: everything that reads or writes a packet gets its pointers here.
 *
 * The kernel's verifier allows an access only after a comparison of that very pointer with the
 * packet's end. A compiler may separate the two: it removes a comparison that others imply (clang
 * 19 does), or computes the pointer twice, compares one copy and reads by the other. So the pointer
 * that is compared passes through an empty asm statement, after which the compiler knows nothing
 * about it, and the pointer to read by is computed from it. This costs no instruction.
 */
#ifndef HF_PACKET_CURSOR_H
#define HF_PACKET_CURSOR_H

#include "lib/packet/base.h"

/* Returns a pointer to the `size` bytes at `at`, or NULL if the packet, which ends at `end`, does
 * not hold all of them. They must be accessed by this pointer only. */
HF_INLINE void *hf_bytes_at(const void *at, __u64 size, const void *end)
{
	const void *past_end = at + size;

	HF_OPAQUE(past_end);
	if (!HF_LIKELY(past_end <= end))
		return NULL;
	/* Tells the compiler that the result is not NULL here, so it merges the caller's check for
	 * NULL with the bounds check above. */
	if (!(past_end - size))
		__builtin_unreachable();
	return (void *)(past_end - size);
}

#endif
