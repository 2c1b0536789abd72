/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * The data plane's rate limiters, and a small lossy history of flows that some of them need.
 *
 * Most limits are per source, for packets that could harm others: ICMP errors, each of which costs
 * a backend a look-up; replies, which hit the owner of a forged source address; and fragments that
 * must be queued, for which there is little space. Other limits bound the search for the backend of
 * an unknown flow, which sends one packet to several backends and nodes in succession.
 *
 * This is the generic cell rate algorithm (ITU-T I.371): a limiter is one word, the time up to
 * which its rate has been used. hf_exceeds_rate() is the basic step. Each *_US is the interval
 * between events, in microseconds, and each *_BURST is the number of events that may come at once.
 */
#ifndef HF_LBNODE_BPF_MAPS_RATE_LIMIT_H
#define HF_LBNODE_BPF_MAPS_RATE_LIMIT_H

#include "lbnode/bpf/maps/maps.h"

/* Per source. By default: 1,000 per second, in bursts of up to 100. Fragments: 100 per second, in
 * bursts of up to 64, the most that a datagram of 64 KB has. New MPTCP connections: 100 per second,
 * in bursts of up to 4,096, as a carrier's gateway may have. */
#define HF_LIMIT_US		 1000
#define HF_LIMIT_BURST		 100
#define HF_LIMIT_FRAGMENTS_US	 10000
#define HF_LIMIT_FRAGMENTS_BURST 64
#define HF_LIMIT_MPTCP_US	 10000
#define HF_LIMIT_MPTCP_BURST	 4096

/* Unknown flows per source. The burst is as large as an ECMP rehash may bring from one carrier's
 * gateway. */
#define HF_LIMIT_UNKNOWN_US    100
#define HF_LIMIT_UNKNOWN_BURST 16384

/* Packets passed to other nodes: 250,000 per second and CPU. The limit is for all sources together,
 * since sources may be forged. These packets are spread evenly over all nodes. So however large a
 * flood is, a node receives at most this rate on their first hop, and the same again on their
 * second. */
#define HF_LIMIT_PEER_US    4
#define HF_LIMIT_PEER_BURST 65536

/* Oversized packets that the daemon, lbnode, fragments: 5,000 per second for all CPUs. A burst
 * fills only half of the ring to lbnode, which leaves space for later fragments of the same
 * datagrams. */
#define HF_LIMIT_OVERSIZED_US	 200
#define HF_LIMIT_OVERSIZED_BURST 320

/* lbnode warns operators of oversized packets that it has to fragment, but only beyond 50 per
 * second. */
#define HF_LIMIT_UNREPORTED_US	  20000
#define HF_LIMIT_UNREPORTED_BURST 50

/* Stray packets (which no backend has a connection for), per service and CPU. */
#define HF_LIMIT_STRAYS_US    1000
#define HF_LIMIT_STRAYS_BURST 4096

/* A pool scan sends one packet to every backend of a pool in succession, which multiplies the
 * packet. So all CPUs together make at most 100,000 such tries per second. */
#define HF_LIMIT_POOL_TRIES_US	  10
#define HF_LIMIT_POOL_TRIES_BURST 262144

/* Requests to lbnode to send a new connection's flow table entry to other nodes early, per CPU.
 * Young UDP flows have the same limit for all CPUs together, since many are only two DNS queries.
 */
#define HF_LIMIT_EXPORTS_US    200
#define HF_LIMIT_EXPORTS_BURST 4096

/* Sticky clients that other nodes are asked about, for all CPUs: 10,000 per second. A burst fits
 * the ring of held packets. */
#define HF_LIMIT_CLIENT_QUERIES_US    100
#define HF_LIMIT_CLIENT_QUERIES_BURST 512

/* Segments reported to lbnode, for all CPUs: 20,000 per second. Bursts fill at most half of the
 * ring. */
#define HF_LIMIT_REPORTS_US    50
#define HF_LIMIT_REPORTS_BURST 1024

/* Sample pins, per backend and per service. Most TCP connections need no pin (flow table entry),
 * but a few get one, so that passive health checks and metrics can watch them. */
#define HF_SAMPLE_PIN_US    100000
#define HF_SAMPLE_PIN_BURST 20

/* Sample pins slow other packets down. Flow hashes are divided into ranges, and one pin makes all
 * of its pool's flows in that range read the flow table for some seconds (pin_ranges.h). So only
 * 200 samples per second may come from just any range. Beyond that, they are confined to one range
 * in 64, unless a backend or service has had none for 10 s. */
#define HF_SAMPLE_ANY_RANGE_US	  5000
#define HF_SAMPLE_ANY_RANGE_BURST 400
#define HF_SAMPLE_MAX_GAP_US	  10000000
#define HF_SAMPLE_RANGE_STRIDE	  64

/* What a limiter per source counts: ICMP errors, this node's replies, queued fragments, unknown
 * flows, reports from backends, and new MPTCP connections. */
enum hf_limit_kind {
	HF_LIMITED_ERRORS,
	HF_LIMITED_REPLIES,
	HF_LIMITED_FRAGMENTS,
	HF_LIMITED_UNKNOWN,
	HF_LIMITED_CLAIMS,
	HF_LIMITED_MPTCP,
};

/* Returns the source's limiter. A source is an IPv4 address, or an IPv6 /64, in which one host can
 * choose its addresses. Sources with the same hash share a limiter. Nobody can choose with whom,
 * since the hash is strongly universal under its random key (pair-multiply-shift: Thorup, "High
 * speed hashing for integers and strings", 2015). */
HF_INLINE __u64 *hf_source_limiter(const __u32 *source, __u8 family, enum hf_limit_kind kind)
{
	__u64 product = (limit_key.k0 + source[0]) * (limit_key.k1 + source[1]);
	/* The offsets give each kind and family of one source its own limiter. */
	__u32 key = ((product >> 48) + kind * 8191 + family) % HF_LIMIT_CELLS;

	return bpf_map_lookup_elem(&limits, &key);
}

/* Returns the value that the limiter would have after one more event, or 0 if that would exceed the
 * rate. Changes nothing, so callers also use it to test whether an event is allowed. The rate is
 * one event per `interval` microseconds, in bursts of up to `burst`. */
HF_INLINE __u64 hf_limiter_after_event(const __u64 *limiter, __u64 interval, __u64 burst)
{
	__u64 now = hf_coarse_us(), used_until;

	if (!limiter)
		return 0;
	burst *= interval;
	used_until = *(const volatile __u64 *)limiter;
	/* The stored time can't be further ahead than a full burst, unless the clock has
	 * restarted. */
	if (used_until < now || used_until > now + 2 * burst)
		used_until = now;
	return used_until + interval > now + burst ? 0 : used_until + interval;
}

/* Counts an event, and returns true if it exceeds the rate. Two CPUs may race and allow one event
 * too many, which does no harm. */
HF_INLINE bool hf_exceeds_rate(__u64 *limiter, __u64 interval, __u64 burst)
{
	const __u64 next = hf_limiter_after_event(limiter, interval, burst);

	if (limiter && next)
		*(volatile __u64 *)limiter = next;
	return !next;
}

/* Counts an event of this kind, and returns true if the source has exceeded its rate. */
HF_INLINE bool hf_source_exceeds_rate(const __u32 *source, __u8 family, enum hf_limit_kind kind)
{
	__u64 *limiter = hf_source_limiter(source, family, kind);

	switch (kind) {
	case HF_LIMITED_FRAGMENTS:
		return hf_exceeds_rate(limiter, HF_LIMIT_FRAGMENTS_US, HF_LIMIT_FRAGMENTS_BURST);
	case HF_LIMITED_UNKNOWN:
		return hf_exceeds_rate(limiter, HF_LIMIT_UNKNOWN_US, HF_LIMIT_UNKNOWN_BURST);
	case HF_LIMITED_MPTCP:
		return hf_exceeds_rate(limiter, HF_LIMIT_MPTCP_US, HF_LIMIT_MPTCP_BURST);
	default:
		return hf_exceeds_rate(limiter, HF_LIMIT_US, HF_LIMIT_BURST);
	}
}

/* Counts an ICMP error against the limit of the flow that it quotes, since its source may be
 * forged. Returns true if that exceeds the rate. Callers pass the hash 0 for all unknown flows. A
 * flow hash is keyed already, so it needs no further hashing. */
HF_INLINE bool hf_exceeds_flow_icmp_rate(__u64 flow_hash)
{
	__u32 key = flow_hash % HF_LIMIT_CELLS;

	return hf_exceeds_rate(bpf_map_lookup_elem(&limits, &key), HF_LIMIT_US, HF_LIMIT_BURST);
}

/* Counts a packet passed to another node, and returns true if this CPU has exceeded its rate of
 * those, whatever their sources. The map `second_chances` holds all per-CPU limiters. */
HF_INLINE bool hf_exceeds_peer_rate(void)
{
	__u32 key = HF_CPU_PEER_PACKETS;

	return hf_exceeds_rate(bpf_map_lookup_elem(&second_chances, &key), HF_LIMIT_PEER_US,
			       HF_LIMIT_PEER_BURST);
}

/* Counts an unknown flow, and returns true if the source has exceeded its rate. As long as all
 * sources together stay below the rate of a single one on this CPU, the source's own limiter is not
 * read. */
HF_INLINE bool hf_exceeds_unknown_rate(const __u32 *source, __u8 family)
{
	__u32 key = HF_CPU_UNKNOWN_FLOWS;

	return hf_exceeds_rate(bpf_map_lookup_elem(&second_chances, &key), HF_LIMIT_UNKNOWN_US,
			       HF_LIMIT_UNKNOWN_BURST) &&
	       hf_source_exceeds_rate(source, family, HF_LIMITED_UNKNOWN);
}

/* For how many epochs hf_is_dropping_strays() stays true after a drop. lbnode increments `epoch` in
 * each iteration of its event loop, so this is some minutes, or seconds if lbnode is busy. */
#define HF_STRAY_EPOCHS 4096

/* The history is a lossy set of pairs of a flow and an event. Returns the pair's cell, which stores
 * 16 other bits of the flow hash. A new pair may overwrite another. */
HF_INLINE __u16 *hf_history_cell(__u64 flow_hash, __u16 event)
{
	return &flow_history[((flow_hash >> 8) + event) & (HF_HISTORY_CELLS - 1)];
}

/* Adds a pair to the history. The event HF_NO_BACKEND means that the flow has sent a packet. A
 * backend's id means that this backend has returned one. Three functions below make further
 * events. */
HF_INLINE void hf_history_add(__u64 flow_hash, __u16 event)
{
	*hf_history_cell(flow_hash, event) = flow_hash >> 32;
}

HF_INLINE bool hf_history_has(__u64 flow_hash, __u16 event)
{
	return *hf_history_cell(flow_hash, event) == (__u16)(flow_hash >> 32);
}

HF_INLINE void hf_history_remove(__u64 flow_hash, __u16 event)
{
	if (hf_history_has(flow_hash, event))
		*hf_history_cell(flow_hash, event) = ~(flow_hash >> 32);
}

/* The event that a SYN went to another backend, although the flow had a pin for this one. */
HF_INLINE __u16 hf_event_pin_bypassed(__u16 backend)
{
	return ~backend;
}

/* The event that this backend was tried in a scan of its whole pool. */
HF_INLINE __u16 hf_event_scanned(__u16 backend)
{
	return backend ^ 0x8000;
}

/* The event that a young UDP flow was shared. It is another one every 4 s, because the history
 * outlasts the flow. */
HF_INLINE __u16 hf_event_shared(void)
{
	return hf_coarse_us() >> 22;
}

/* Whether a new scan of a pool may start. It may use only half of the burst; the rest is for scans
 * in progress. */
HF_INLINE bool hf_may_scan_pool(void)
{
	return hf_limiter_after_event(&pool_tries_until, HF_LIMIT_POOL_TRIES_US,
				      HF_LIMIT_POOL_TRIES_BURST / 2);
}

/* Counts one try of a pool scan against the rate, and records it in the history. */
HF_INLINE void hf_record_scan_try(__u64 flow_hash, __u16 backend)
{
	hf_exceeds_rate(&pool_tries_until, HF_LIMIT_POOL_TRIES_US, HF_LIMIT_POOL_TRIES_BURST);
	hf_history_add(flow_hash, hf_event_scanned(backend));
}

/* Whether a stray packet was dropped within the last HF_STRAY_EPOCHS epochs. The unsigned
 * subtraction allows for wrap-around. */
HF_INLINE bool hf_is_dropping_strays(void)
{
	return stray_drop_end_epoch - epoch - 1 < HF_STRAY_EPOCHS;
}

/* Counts a stray packet (one that no backend has a connection for), and returns true if this CPU
 * has had too many for the service. */
HF_INLINE bool hf_exceeds_stray_rate(__u64 flow_hash, __u16 service)
{
	const bool was_seen = hf_history_has(flow_hash, HF_NO_BACKEND);
	__u32 key = HF_CPU_STRAYS + service;

	hf_history_add(flow_hash, HF_NO_BACKEND);
	/* Only a flow's first packet counts: a flood has a new flow in each packet, while a real
	 * client retransmits. */
	if (was_seen || !hf_exceeds_rate(bpf_map_lookup_elem(&second_chances, &key),
					 HF_LIMIT_STRAYS_US, HF_LIMIT_STRAYS_BURST))
		return false;
	/* All CPUs share this variable, so write it only if it changes. */
	if (stray_drop_end_epoch != epoch + HF_STRAY_EPOCHS)
		stray_drop_end_epoch = epoch + HF_STRAY_EPOCHS;
	return true;
}

/* Returns a limiter of sample pins. `key` is a backend id, HF_MAX_BACKENDS plus a service id, or
 * that of the whole node. */
HF_INLINE __u64 *hf_sample_pin_limiter(__u32 key)
{
	return bpf_map_lookup_elem(&watched, &key);
}

/* Whether the backend or service with the limiter `key` may have another sample. If `is_throttled`,
 * only after HF_SAMPLE_MAX_GAP_US without one. */
HF_INLINE bool hf_is_sample_pin_due(__u32 key, bool is_throttled)
{
	const __u64 *limiter = hf_sample_pin_limiter(key);

	return is_throttled ? limiter && *limiter + HF_SAMPLE_MAX_GAP_US < hf_coarse_us()
			    : hf_limiter_after_event(limiter, HF_SAMPLE_PIN_US,
						     HF_SAMPLE_PIN_BURST) != 0;
}

/* Whether a new connection that needs no pin gets one anyway, as a sample. Pins show whether
 * clients get a reply, so each backend and each service gets up to ten samples per second. */
HF_INLINE bool hf_wants_sample_pin(__u32 backend, __u32 service, __u64 flow_hash,
				   bool reports_health)
{
	/* Throttle a flow outside every 64th range once the node's limit is used up. That applies
	 * only if the backend's agent reports its health, which makes samples less important. */
	const bool is_throttled =
		reports_health && hf_pin_range(flow_hash) % HF_SAMPLE_RANGE_STRIDE &&
		!hf_limiter_after_event(hf_sample_pin_limiter(HF_SAMPLE_CELL_ALL),
					HF_SAMPLE_ANY_RANGE_US, HF_SAMPLE_ANY_RANGE_BURST);

	return hf_is_sample_pin_due(backend, is_throttled) ||
	       hf_is_sample_pin_due(HF_MAX_BACKENDS + service, is_throttled);
}

/* Counts a sample against the limits that hf_wants_sample_pin() tests. hf_exceeds_rate() is called
 * only to count. */
HF_INLINE void hf_count_sample_pin(__u32 backend, __u32 service, __u64 flow_hash)
{
	if (hf_pin_range(flow_hash) % HF_SAMPLE_RANGE_STRIDE)
		hf_exceeds_rate(hf_sample_pin_limiter(HF_SAMPLE_CELL_ALL), HF_SAMPLE_ANY_RANGE_US,
				HF_SAMPLE_ANY_RANGE_BURST);
	hf_exceeds_rate(hf_sample_pin_limiter(backend), HF_SAMPLE_PIN_US, HF_SAMPLE_PIN_BURST);
	hf_exceeds_rate(hf_sample_pin_limiter(HF_MAX_BACKENDS + service), HF_SAMPLE_PIN_US,
			HF_SAMPLE_PIN_BURST);
}

#endif
