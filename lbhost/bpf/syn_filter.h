/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Remembers which SYNs have reached this host. A SYN cookie only proves that a kernel has answered
 * a SYN, and all containers of a machine share its secret.
 *
 * This is a Bloom filter with two generations. A flood fills it, and the cookie alone then decides.
 * No maps and no I/O, so that the simulator can use it.
 */
#ifndef HF_LBHOST_BPF_SYN_FILTER_H
#define HF_LBHOST_BPF_SYN_FILTER_H

#include "lib/packet/parse.h"

#define HF_SYN_CELLS		65536 /* for each generation */
#define HF_SYN_CELL_BITS	56    /* a cell's lowest byte has its generation */
#define HF_SYN_GENERATION_SHIFT 37    /* 137 s; a cookie is valid for two minutes at most */

struct hf_syn_filter {
	__u64 cell[HF_SYN_CELLS][2];
};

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

HF_INLINE void hf_syn_filter_add(struct hf_syn_filter *filter, __u64 hash, __u64 now_ns)
{
	const __u8 generation = now_ns >> HF_SYN_GENERATION_SHIFT;
	__u64 *cell = &filter->cell[hash % HF_SYN_CELLS][generation % 2];

	*cell = ((__u8)*cell == generation ? *cell : generation) | hf_syn_bits(hash);
}

HF_INLINE bool hf_syn_filter_has(const struct hf_syn_filter *filter, __u64 hash, __u64 now_ns)
{
	for (int i = 0; i < 2; i++) {
		const __u64 cell = filter->cell[hash % HF_SYN_CELLS][i];
		const __u8 age = (now_ns >> HF_SYN_GENERATION_SHIFT) - cell;

		if (age < 2 && !(hf_syn_bits(hash) & ~cell))
			return true;
	}
	return false;
}

#endif
