/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef HF_MIX_H
#define HF_MIX_H

#include <stdint.h>

/* The finaliser of MurmurHash3, as improved by Stafford (mix 13): each bit of the result depends on
 * all bits of x. It has no key. Nodes must agree on its results: never change it. */
static inline uint64_t hf_hash_mix64(uint64_t x)
{
	x = (x ^ x >> 30) * 0xbf58476d1ce4e5b9ULL;
	x = (x ^ x >> 27) * 0x94d049bb133111ebULL;
	return x ^ x >> 31;
}

/* Returns a hash that is the same on all machines, and 0 for "". */
static inline uint64_t hf_text_hash(const char *text)
{
	uint64_t hash = 0;

	while (*text)
		hash = hf_hash_mix64(hash + (uint8_t)*text++);
	return hash;
}

#endif
