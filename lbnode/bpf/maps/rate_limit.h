/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Rate limits per source, for packets that could harm others: ICMP errors, each of which costs a
 * backend a look-up; answers, which hit the owner of a forged source address; and fragments that
 * must wait, for which there is little room.
 *
 * This is the generic cell rate algorithm (ITU-T I.371): a cell holds the time up to which a source
 * has used its rate. Sources that hash to the same cell share its rate. The hash is strongly
 * universal under its random key (pair-multiply-shift: Thorup, "High speed hashing for integers and
 * strings", 2015), so nobody can choose with whom to share a cell.
 */
#ifndef HF_LBNODE_BPF_MAPS_RATE_LIMIT_H
#define HF_LBNODE_BPF_MAPS_RATE_LIMIT_H

#include "lbnode/bpf/maps/maps.h"

/* 1,000 per second, in bursts of up to 100. Fragments: 100 per second, in bursts of up to 64, which
 * is the most that a datagram of 64 KB has. New MPTCP connections: 100 per second, in bursts of up
 * to 4,096, as a carrier's gateway may have. */
#define HF_LIMIT_US		 1000
#define HF_LIMIT_BURST		 100
#define HF_LIMIT_FRAGMENTS_US	 10000
#define HF_LIMIT_FRAGMENTS_BURST 64
#define HF_LIMIT_TOKENS_US	 10000
#define HF_LIMIT_TOKENS_BURST	 4096

/* Flows that are new here: in bursts as large as a rehash may bring from one carrier's gateway. */
#define HF_LIMIT_UNKNOWN_US    100
#define HF_LIMIT_UNKNOWN_BURST 16384

/* All sources together, since they may be forged: 250,000 per second and CPU. Shards are spread
 * over all nodes. So an owner gets no more than that per CPU, and as many again on their second
 * hop, however large the flood is. */
#define HF_LIMIT_NODE_US    4
#define HF_LIMIT_NODE_BURST 65536

/* Packets that lbnode fragments: 5,000 per second for all CPUs. A burst fills half of the ring,
 * and the fragments that queue behind them fill the rest. */
#define HF_LIMIT_OVERSIZED_US	 200
#define HF_LIMIT_OVERSIZED_BURST 320

/* Up to 50 of them per second are not reported to operators. */
#define HF_LIMIT_UNREPORTED_US	  20000
#define HF_LIMIT_UNREPORTED_BURST 50

#define HF_LIMIT_STRAYS_US    1000
#define HF_LIMIT_STRAYS_BURST 4096

/* Tries in the rest of a pool multiply a packet, so all CPUs share 100,000 per second. */
#define HF_LIMIT_POOL_TRIES_US	  10
#define HF_LIMIT_POOL_TRIES_BURST 262144

#define HF_LIMIT_YOUNG_US    200
#define HF_LIMIT_YOUNG_BURST 4096

#define HF_SAMPLE_US	100000
#define HF_SAMPLE_BURST 20

/* A sample makes its pool's flows in its range of digests read the flow table, for some seconds. So
 * beyond 200 per second, samples are taken only in one range of 64, or after 10 s without any. */
#define HF_SAMPLE_ANY_RANGE_US	  5000
#define HF_SAMPLE_ANY_RANGE_BURST 400
#define HF_SAMPLE_MAX_GAP_US	  10000000
#define HF_SAMPLE_RANGE_STRIDE	  64

enum hf_limit_kind {
	HF_LIMITED_ERRORS,
	HF_LIMITED_REPLIES,
	HF_LIMITED_FRAGMENTS,
	HF_LIMITED_UNKNOWN,
	HF_LIMITED_CLAIMS,
	HF_LIMITED_TOKENS,
};

/* A source is an IPv4 address, or an IPv6 /64, in which one host can choose its addresses. */
HF_INLINE __u64 *hf_limit_cell(const __u32 *source, __u8 family, enum hf_limit_kind kind)
{
	__u64 product = (limit_key.k0 + source[0]) * (limit_key.k1 + source[1]);
	__u32 key = ((product >> 48) + kind * 8191 + family) % HF_LIMIT_CELLS;

	return bpf_map_lookup_elem(&limits, &key);
}

/* When the next event is due; 0: the rate is exceeded. It is one per `interval`, in microseconds,
 * in bursts of up to `burst`. */
HF_INLINE __u64 hf_rate_next_time(const __u64 *cell, __u64 interval, __u64 burst)
{
	__u64 now = hf_coarse_us(), used_until;

	if (!cell)
		return 0;
	burst *= interval;
	used_until = *(const volatile __u64 *)cell;
	/* It can't be further ahead than a full burst, unless the clock has started again. */
	if (used_until < now || used_until > now + 2 * burst)
		used_until = now;
	return used_until + interval > now + burst ? 0 : used_until + interval;
}

/* Counts an event. True: the rate is exceeded. Two CPUs may let one too many pass, which does no
 * harm. */
HF_INLINE bool hf_exceeds_rate(__u64 *cell, __u64 interval, __u64 burst)
{
	const __u64 next = hf_rate_next_time(cell, interval, burst);

	if (cell && next)
		*(volatile __u64 *)cell = next;
	return !next;
}

/* True: the source has exceeded its rate of `what`. */
HF_INLINE bool hf_source_exceeds_rate(const __u32 *source, __u8 family, enum hf_limit_kind kind)
{
	__u64 *cell = hf_limit_cell(source, family, kind);

	switch (kind) {
	case HF_LIMITED_FRAGMENTS:
		return hf_exceeds_rate(cell, HF_LIMIT_FRAGMENTS_US, HF_LIMIT_FRAGMENTS_BURST);
	case HF_LIMITED_UNKNOWN:
		return hf_exceeds_rate(cell, HF_LIMIT_UNKNOWN_US, HF_LIMIT_UNKNOWN_BURST);
	case HF_LIMITED_TOKENS:
		return hf_exceeds_rate(cell, HF_LIMIT_TOKENS_US, HF_LIMIT_TOKENS_BURST);
	default:
		return hf_exceeds_rate(cell, HF_LIMIT_US, HF_LIMIT_BURST);
	}
}

/* The same for ICMP errors about one flow, whose sources may be forged. 0 stands for all flows that
 * are not known here. A digest needs no further hashing, since it is a keyed hash already. */
HF_INLINE bool hf_exceeds_flow_icmp_rate(__u64 flow_hash)
{
	__u32 key = flow_hash % HF_LIMIT_CELLS;

	return hf_exceeds_rate(bpf_map_lookup_elem(&limits, &key), HF_LIMIT_US, HF_LIMIT_BURST);
}

/* True: this CPU has exceeded its rate of packets to other nodes, whatever their sources. */
HF_INLINE bool hf_exceeds_peer_rate(void)
{
	__u32 key = HF_CPU_PACKETS;

	return hf_exceeds_rate(bpf_map_lookup_elem(&second_chances, &key), HF_LIMIT_NODE_US,
			       HF_LIMIT_NODE_BURST);
}

/* True: the source has exceeded its rate of unknown flows. As long as all sources together stay
 * below the rate of a single one on this CPU, the source's own cell is not read. */
HF_INLINE bool hf_exceeds_unknown_rate(const __u32 *source, __u8 family)
{
	__u32 key = HF_CPU_FLOWS;

	return hf_exceeds_rate(bpf_map_lookup_elem(&second_chances, &key), HF_LIMIT_UNKNOWN_US,
			       HF_LIMIT_UNKNOWN_BURST) &&
	       hf_source_exceeds_rate(source, family, HF_LIMITED_UNKNOWN);
}

#define HF_STRAY_EPOCHS 4096 /* some minutes, or seconds if lbnode is busy */

HF_INLINE __u16 *hf_history_cell(__u64 flow_hash, __u16 key)
{
	return &flow_history[((flow_hash >> 8) + key) & (HF_HISTORY_CELLS - 1)];
}

/* Notes that the flow has sent a packet, or that the backend `by` has returned one. */
HF_INLINE void hf_history_add(__u64 flow_hash, __u16 key)
{
	*hf_history_cell(flow_hash, key) = flow_hash >> 32;
}

HF_INLINE bool hf_history_has(__u64 flow_hash, __u16 key)
{
	return *hf_history_cell(flow_hash, key) == (__u16)(flow_hash >> 32);
}

HF_INLINE void hf_history_remove(__u64 flow_hash, __u16 key)
{
	if (hf_history_has(flow_hash, key))
		*hf_history_cell(flow_hash, key) = ~(flow_hash >> 32);
}

/* In place of `by`: a SYN has gone past the flow's pin to this backend. */
HF_INLINE __u16 hf_history_key_bypass(__u16 backend)
{
	return ~backend;
}

/* In place of `by`: the backend was tried as one of the rest of its pool. */
HF_INLINE __u16 hf_history_key_scan(__u16 backend)
{
	return backend ^ 0x8000;
}

/* The other half of the burst is for the packets that are on their way. */
HF_INLINE bool hf_may_scan_pool(void)
{
	return hf_rate_next_time(&pool_tries_until, HF_LIMIT_POOL_TRIES_US,
				 HF_LIMIT_POOL_TRIES_BURST / 2);
}

HF_INLINE void hf_record_scan_try(__u64 flow_hash, __u16 backend)
{
	hf_exceeds_rate(&pool_tries_until, HF_LIMIT_POOL_TRIES_US, HF_LIMIT_POOL_TRIES_BURST);
	hf_history_add(flow_hash, hf_history_key_scan(backend));
}

HF_INLINE bool hf_is_dropping_strays(void)
{
	return stray_drop_end_epoch - epoch - 1 < HF_STRAY_EPOCHS;
}

/* True: this CPU has had too many strays of the service. A flood has a new flow in each packet. A
 * real client sends again, so only a flow's first packet counts. */
HF_INLINE bool hf_exceeds_stray_rate(__u64 flow_hash, __u16 service)
{
	const bool is_known = hf_history_has(flow_hash, HF_NO_BACKEND);
	__u32 key = HF_CPU_STRAYS + service;

	hf_history_add(flow_hash, HF_NO_BACKEND);
	if (is_known || !hf_exceeds_rate(bpf_map_lookup_elem(&second_chances, &key),
					 HF_LIMIT_STRAYS_US, HF_LIMIT_STRAYS_BURST))
		return false;
	if (stray_drop_end_epoch != epoch + HF_STRAY_EPOCHS)
		stray_drop_end_epoch = epoch + HF_STRAY_EPOCHS;
	return true;
}

HF_INLINE __u64 *hf_sample_cell(__u32 key)
{
	return bpf_map_lookup_elem(&watched, &key);
}

HF_INLINE bool hf_is_sample_due(__u32 key, bool is_costly)
{
	const __u64 *cell = hf_sample_cell(key);

	return is_costly ? cell && *cell + HF_SAMPLE_MAX_GAP_US < hf_coarse_us()
			 : hf_rate_next_time(cell, HF_SAMPLE_US, HF_SAMPLE_BURST) != 0;
}

/* Whether a new connection that needs no pin gets one all the same. Pins show whether clients get
 * an answer, so each backend and each service has a sample of up to ten per second. A backend that
 * `reports` can do with fewer. */
HF_INLINE bool hf_wants_sample(__u32 backend, __u32 service, __u64 flow_hash, bool reports_health)
{
	const bool is_costly =
		reports_health && hf_pin_range(flow_hash) % HF_SAMPLE_RANGE_STRIDE &&
		!hf_rate_next_time(hf_sample_cell(HF_SAMPLE_CELL_ALL), HF_SAMPLE_ANY_RANGE_US,
				   HF_SAMPLE_ANY_RANGE_BURST);

	return hf_is_sample_due(backend, is_costly) ||
	       hf_is_sample_due(HF_MAX_BACKENDS + service, is_costly);
}

HF_INLINE void hf_count_sample(__u32 backend, __u32 service, __u64 flow_hash)
{
	if (hf_pin_range(flow_hash) % HF_SAMPLE_RANGE_STRIDE)
		hf_exceeds_rate(hf_sample_cell(HF_SAMPLE_CELL_ALL), HF_SAMPLE_ANY_RANGE_US,
				HF_SAMPLE_ANY_RANGE_BURST);
	hf_exceeds_rate(hf_sample_cell(backend), HF_SAMPLE_US, HF_SAMPLE_BURST);
	hf_exceeds_rate(hf_sample_cell(HF_MAX_BACKENDS + service), HF_SAMPLE_US, HF_SAMPLE_BURST);
}

#endif
