/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * A filter that saves most packets the look-up in the flow table. For both BPF and user space.
 *
 * Most TCP flows have no pin (flow table entry), and go by the Maglev table alone.
 * hf_may_have_pin() shows which flows may have one. Flow hashes are divided into 65,536 ranges, and
 * ranges->pools has a byte for each. Each pool is assigned one of the eight bits, so several pools
 * may share a bit. Creating a pin marks its range, by setting the pool's bit.
 *
 * Marks expire, or all ranges would end up marked. lbnode sweeps the flow table regularly, and
 * renews the mark of each pin that is still needed (homes/core/pin_marks.h). ranges->renewed
 * collects these marks, and replaces ranges->pools every HF_RANGE_SWEEPS sweeps.
 *
 * No lock is needed, since a lost mark does no harm: the packet goes to the Maglev table's backend,
 * which lacks the connection and sends the packet back to the node.
 */
#ifndef HF_LBNODE_BPF_PIN_RANGES_H
#define HF_LBNODE_BPF_PIN_RANGES_H

#include "lbnode/bpf/maps/types.h"

#define HF_RANGE_SWEEPS 4
#define HF_POOL_BITS	8
#define HF_ALL_POOLS	0xff

HF_INLINE __u32 hf_pin_range(__u64 flow_hash)
{
	return flow_hash >> 48;
}

/* Returns the position of the pool's bit. It follows from the pool's id, plus an offset by which
 * lbnode can move the pool to a less busy bit. */
HF_INLINE __u32 hf_pool_bit_number(const struct hf_pin_ranges *ranges, __u32 pool)
{
	return (pool + ranges->shift[pool & (HF_MAX_POOLS - 1)]) % HF_POOL_BITS;
}

/* Returns the mask of the pool's bit in a range's byte. */
HF_INLINE __u8 hf_pool_bit(const struct hf_pin_ranges *ranges, __u16 pool)
{
	return 1U << hf_pool_bit_number(ranges, pool);
}

HF_INLINE bool hf_may_have_pin(const struct hf_pin_ranges *ranges, __u64 flow_hash, __u16 pool)
{
	return ranges->pools[hf_pin_range(flow_hash)] & hf_pool_bit(ranges, pool);
}

/* Marks the flow's range for the pools whose bits are set in `pools`. Writes only if needed, since
 * a write takes the cache line away from all other CPUs. */
HF_INLINE void hf_mark_pin_range(struct hf_pin_ranges *ranges, __u64 flow_hash, __u8 pools)
{
	const __u32 range = hf_pin_range(flow_hash);

	if (pools & ~ranges->renewed[range])
		ranges->renewed[range] |= pools;
	if (pools & ~ranges->pools[range])
		ranges->pools[range] |= pools;
}

HF_INLINE void hf_mark_pool_pin_range(struct hf_pin_ranges *ranges, __u64 flow_hash, __u16 pool)
{
	hf_mark_pin_range(ranges, flow_hash, hf_pool_bit(ranges, pool));
}

#ifndef __bpf__
/* Moves the pool to another bit. `bit` is a mask with that one bit set. */
static inline void hf_set_pool_bit(struct hf_pin_ranges *ranges, __u16 pool, __u8 bit)
{
	ranges->shift[pool] = (__u32)(__builtin_ctz(bit) - pool) % HF_POOL_BITS;
}

/* Makes all packets read the flow table, until the marks are next aged after HF_RANGE_SWEEPS
 * sweeps. */
static inline void hf_mark_all_pin_ranges(struct hf_pin_ranges *ranges)
{
	__builtin_memset(ranges->pools, HF_ALL_POOLS, HF_PIN_RANGES);
	ranges->sweeps = 0;
}

/* Makes each mark apply to all pools. Call this before flows move to other pools. */
static inline void hf_widen_pin_ranges(struct hf_pin_ranges *ranges)
{
	for (__u32 i = 0; i < HF_PIN_RANGES; i++)
		if (ranges->pools[i])
			ranges->pools[i] = ranges->renewed[i] = HF_ALL_POOLS;
}

/* Call this after each sweep. Every HF_RANGE_SWEEPS calls, it clears the marks that were not
 * renewed. */
static inline void hf_age_pin_ranges(struct hf_pin_ranges *ranges)
{
	if (++ranges->sweeps < HF_RANGE_SWEEPS)
		return;
	ranges->sweeps = 0;
	for (__u32 i = 0; i < HF_PIN_RANGES; i++) {
		if (ranges->pools[i] != ranges->renewed[i])
			ranges->pools[i] = ranges->renewed[i];
		if (ranges->renewed[i])
			ranges->renewed[i] = 0;
	}
}
#endif

#endif
