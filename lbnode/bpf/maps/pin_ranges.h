/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * A filter that saves most packets the look-up in the flow table. For both BPF and user space.
 *
 * In a settled slot (a Maglev table entry whose backend has not changed lately), only a few flows
 * have a pin (flow table entry) for another backend. So packets there read the flow table only if
 * their range of flow hashes is marked for their pool. A mark lasts for HF_RANGE_SWEEPS sweeps, or
 * up to twice as long. The sweeper renews it while its pin is needed (homes/core/exceptions.h).
 *
 * If a mark is missing, the packet goes to its slot's backend, which sends it back to the node. So
 * no lock is needed.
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

HF_INLINE __u32 hf_pool_bit_number(const struct hf_pin_ranges *ranges, __u32 pool)
{
	return (pool + ranges->shift[pool & (HF_MAX_POOLS - 1)]) % HF_POOL_BITS;
}

/* Returns the pool's bit in a range's marks. Several pools may share a bit. */
HF_INLINE __u8 hf_pool_bit(const struct hf_pin_ranges *ranges, __u16 pool)
{
	return 1U << hf_pool_bit_number(ranges, pool);
}

HF_INLINE bool hf_may_have_pin(const struct hf_pin_ranges *ranges, __u64 flow_hash, __u16 pool)
{
	return ranges->pools[hf_pin_range(flow_hash)] & hf_pool_bit(ranges, pool);
}

/* Marks the flow's range for these pools. Writes only if needed, since a write takes the cache line
 * away from all other CPUs. */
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
static inline void hf_set_pool_bit(struct hf_pin_ranges *ranges, __u16 pool, __u8 bit)
{
	ranges->shift[pool] = (__u32)(__builtin_ctz(bit) - pool) % HF_POOL_BITS;
}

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
