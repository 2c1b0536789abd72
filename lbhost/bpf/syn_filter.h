/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Remembers which SYNs have reached this host. A SYN cookie only proves that a kernel has answered
 * a SYN, and all containers of a machine share its secret.
 *
 * This is a Bloom filter with two generations. A flood fills it, and the cookie alone then decides.
 */
#ifndef HF_LBHOST_BPF_SYN_FILTER_H
#define HF_LBHOST_BPF_SYN_FILTER_H

#include "lbhost/bpf/maps.h"

#define HF_SYN_CELLS		65536 /* for each generation */
#define HF_SYN_CELL_BITS	56    /* a cell's lowest byte has its generation */
#define HF_SYN_GENERATION_SHIFT 37    /* 137 s; a cookie is valid for two minutes at most */

HF_MAP(ARRAY, __u64, 2 * HF_SYN_CELLS) syn_filter SEC(".maps");

/* Leaves out the destination port, which --port may translate. The mixer is SplitMix64's. */
HF_INLINE __u64 hf_syn_hash(const struct hf_packet *p, __u32 first_sequence)
{
	__u64 hash = ((__u64)first_sequence << 32 | (p->source[0] ^ p->source[3])) + p->source_port;

	hash = (hash ^ hash >> 30) * 0xbf58476d1ce4e5b9ULL;
	hash = (hash ^ hash >> 27) * 0x94d049bb133111ebULL;
	return hash ^ hash >> 31;
}

HF_INLINE __u64 hf_syn_bit(__u16 part_of_hash)
{
	return 256ULL << (part_of_hash * HF_SYN_CELL_BITS >> 16);
}

HF_INLINE __u64 hf_syn_bits(__u64 hash)
{
	return hf_syn_bit(hash >> 16) | hf_syn_bit(hash >> 32) | hf_syn_bit(hash >> 48);
}

HF_INLINE __u8 hf_syn_generation(void)
{
	return bpf_ktime_get_coarse_ns() >> HF_SYN_GENERATION_SHIFT;
}

HF_INLINE __u64 *hf_syn_cell(__u64 hash, __u8 generation)
{
	const __u32 index = hash % HF_SYN_CELLS * 2 + generation % 2;

	return bpf_map_lookup_elem(&syn_filter, &index);
}

/* This function and the next are not static, so that the verifier checks them only once. */
__attribute__((noinline)) int hf_remember_syn(__u64 hash)
{
	const __u8 generation = hf_syn_generation();
	__u64 *cell = hf_syn_cell(hash, generation);

	if (cell)
		*cell = ((__u8)*cell == generation ? *cell : generation) | hf_syn_bits(hash);
	return 0;
}

__attribute__((noinline)) int hf_has_seen_syn(__u64 hash)
{
	const __u8 now = hf_syn_generation();

	for (int age = 0; age < 2; age++) {
		const __u8 generation = now - age;
		const __u64 *cell = hf_syn_cell(hash, generation);

		if (cell && (__u8)*cell == generation && !(hf_syn_bits(hash) & ~*cell))
			return true;
	}
	return false;
}

#endif
