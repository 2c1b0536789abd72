/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * A per-CPU cache of recent flows and their forwarding decisions. Packets of a flow arrive in
 * trains, and the costly results are the same for all of them: the flow hash, the service and the
 * backend. The cache is per CPU, so nobody can read a half-written entry. It is direct-mapped, and
 * stored in the map `recent`.
 *
 * A decision depends only on these inputs, whose changes are detected as follows:
 *
 * - Addresses, ports and protocol are compared.
 * - Packets with SYN, FIN or RST always get a new decision.
 * - The flow's pin (flow table entry) is compared, since other CPUs change pins as well.
 * - A pin that is created later goes unnoticed. That is harmless: if the cached backend is wrong,
 *   it sends the packet back, and the node searches for the right one.
 * - A deferred pin is not compared. Until the epoch ends, it keeps its backend and needs no update.
 * - Only the daemon, lbnode, writes services, Maglev tables, and the states and next hops of
 *   backends. It increments the global variable `epoch` after each iteration of its event loop,
 *   whatever it has done. A decision is valid only for the epoch in its entry; 0 there means none.
 *
 * The addresses, VLAN tags and MTU for sending are not cached, but read for each packet.
 */
#ifndef HF_LBNODE_BPF_MAPS_FLOW_CACHE_H
#define HF_LBNODE_BPF_MAPS_FLOW_CACHE_H

#include "lbnode/bpf/maps/maps.h"
#include <bpf/bpf_core_read.h>
#include "lib/packet/flow_hash.h"

HF_INLINE __u64 hf_packet_flow_hash(const struct hf_packet *p)
{
	return hf_flow_hash(p, (struct hf_sip_key){ flow_key.k0, flow_key.k1 });
}

/* Returns this CPU's cache. It is never NULL, but the verifier requires the check. */
HF_INLINE struct hf_flow_cache *hf_get_flow_cache(void)
{
	__u32 zero = 0;

	return bpf_map_lookup_elem(&recent, &zero);
}

/* Returns the cache entry for the packet's flow. This cheap hash covers only the ports and the last
 * word of the source address. Its factor spreads consecutive ports and addresses evenly, although
 * they are in network order. */
HF_INLINE struct hf_cached_flow *hf_cache_entry_for(struct hf_flow_cache *cache,
						    const struct hf_packet *p)
{
	__u32 mix =
		(p->family == 4 ? p->source[0] : hf_get_word_pair(p->source + 2) >> 32) + p->ports;

	return &cache->flow[(mix * 0x75485479U >> 16) * HF_FLOW_CACHE_SIZE >> 16];
}

/* Whether the entry belongs to the packet's flow. */
HF_INLINE bool hf_cache_matches(const struct hf_cached_flow *cached, const struct hf_packet *p)
{
	return cached->ports == p->ports && cached->source[0] == hf_get_word_pair(p->source) &&
	       cached->destination[0] == hf_get_word_pair(p->destination) &&
	       cached->protocol == p->protocol && cached->family == p->family &&
	       (p->family == 4 || (cached->source[1] == hf_get_word_pair(p->source + 2) &&
				   cached->destination[1] == hf_get_word_pair(p->destination + 2)));
}

/* Assigns the entry to the packet's flow. The caller sets its flow hash and decision. */
HF_INLINE void hf_cache_set_key(struct hf_cached_flow *cached, const struct hf_packet *p)
{
	cached->source[0] = hf_get_word_pair(p->source);
	cached->source[1] = hf_get_word_pair(p->source + 2);
	cached->destination[0] = hf_get_word_pair(p->destination);
	cached->destination[1] = hf_get_word_pair(p->destination + 2);
	cached->ports = p->ports;
	cached->protocol = p->protocol;
	cached->family = p->family;
}

/* Returns a packet that has only the entry's addresses, ports and protocol. The barrier makes the
 * compiler read them from the entry again, instead of holding earlier copies on the stack. */
HF_INLINE struct hf_packet hf_cached_tuple(const struct hf_cached_flow *cached, __u8 family)
{
	struct hf_packet p = { .family = family };

	HF_OPAQUE(cached);
	p.ports = cached->ports;
	p.protocol = cached->protocol;
	hf_set_word_pair(p.source, cached->source[0]);
	hf_set_word_pair(p.source + 2, family == 4 ? 0 : cached->source[1]);
	hf_set_word_pair(p.destination, cached->destination[0]);
	hf_set_word_pair(p.destination + 2, family == 4 ? 0 : cached->destination[1]);
	return p;
}

/* Returns the entry of the packet's flow, with its flow hash set and its decision cleared. It is
 * never NULL, but the verifier requires the check. */
HF_INLINE struct hf_cached_flow *hf_cache_lookup(const struct hf_packet *p)
{
	struct hf_flow_cache *cache = hf_get_flow_cache();
	struct hf_cached_flow *cached;

	if (!cache)
		return NULL;
	cached = hf_cache_entry_for(cache, p);
	cached->epoch = 0;
	if (!hf_cache_matches(cached, p)) {
		hf_cache_set_key(cached, p);
		cached->flow_hash = hf_packet_flow_hash(p);
	}
	return cached;
}

/* Returns the place in the flow table that holds the entry's pin, or NULL if it has no pin. In that
 * case cached->bucket is HF_NO_BUCKET, for which the look-up fails. */
HF_INLINE __u64 *hf_cached_pin_cell(const struct hf_cached_flow *cached)
{
	/* Copy the key to the stack. Linux 6.1's verifier refuses a map key that points into an
	 * argument of a global function. */
	const __u32 key = cached->bucket;
	struct hf_bucket *bucket = bpf_map_lookup_elem(&flows, &key);

	return bucket ? hf_cell_at(bucket, cached->position) : NULL;
}

/* A kernel type that exists only on x86. It serves to detect the architecture when the program is
 * loaded. */
struct cpuinfo_x86 {
};

/* Returns the current epoch. It must be read before any table, or an old decision could be cached
 * under a new epoch. Only x86 keeps loads in order by itself. Elsewhere, an atomic exchange on a
 * dummy variable serves as the memory barrier that BPF lacks. */
HF_INLINE __u32 hf_read_epoch(void)
{
	const __u32 now = *(volatile __u32 *)&epoch;

	if (!HF_LIKELY(bpf_core_type_exists(struct cpuinfo_x86)))
		__sync_lock_test_and_set(&(volatile __u32){ 0 }, now);
	return now;
}

/* Whether the entry's decision is still valid: the epoch is the same, and so is the flow's pin, if
 * it had one. */
HF_INLINE bool hf_cache_is_valid(const struct hf_cached_flow *cached)
{
	struct hf_bucket *bucket;

	/* Unlike hf_read_epoch(), this read needs no memory barrier, since no new decision is made
	 * from the tables. */
	if (cached->epoch != *(volatile __u32 *)&epoch)
		return false;
	bucket = bpf_map_lookup_elem(&flows, &cached->bucket);
	return !bucket || hf_pin_read(hf_cell_at(bucket, cached->position)) == cached->pin;
}

#endif
