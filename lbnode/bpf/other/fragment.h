/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Forwards IP fragments to a VIP (hf_handle_fragment()). Only a datagram's first fragment has
 * ports, and so a flow. It goes where its flow goes, and an entry in the map `fragments` sends the
 * other fragments there, too. A fragment that arrives before the first one is held: the daemon,
 * lbnode, queues it, and runs the data plane on it again when the entry exists or after a timeout
 * (lbnode/flows/core/fragment_queue.h). The Maglev paper (NSDI 2016, section 4.3) and nfqlb do the
 * same.
 *
 * Fragments must stay in order. The first one may visit other nodes or backends while its flow's
 * backend is searched for, and a fragment that overtook it would find no entry there. Linux also
 * discards a datagram if 64 other fragments from its source come in between. So all fragments of a
 * datagram take one network path.
 *
 * An attacker can't create more entries than the map holds, and an entry is valid for no longer
 * than hosts wait for the rest of a datagram.
 */
#ifndef HF_LBNODE_BPF_FRAGMENT_H
#define HF_LBNODE_BPF_FRAGMENT_H

#include "lbnode/bpf/maps/rate_limit.h"
#include "lbnode/bpf/hot/classify.h"
#include "lib/packet/icmp.h"

/* Lifetime of a datagram's entry: RFC 791's upper bound of 15 s. After that, its id may be used
 * again. */
#define HF_DATAGRAM_TIMEOUT_US 15000000
#define HF_DATAGRAM_MAX	       65535

/* Hashes the fields that identify a datagram: RFC 791 section 3.2, RFC 8200 section 4.5. Not
 * static, so that the verifier checks it only once. */
__attribute__((noinline)) __u64 hf_datagram_key(const struct hf_packet *p)
{
	struct hf_sip sip;
	__u8 protocol;

	if (!p)
		return 0;
	protocol = p->family == 4 ? p->protocol : 0;
	hf_sip_init(&sip, (struct hf_sip_key){ flow_key.k0, flow_key.k1 });
	for (int i = 0; i < (p->family == 4 ? 1 : 4); i++)
		hf_sip_update(&sip, (__u64)p->source[i] << 32 | p->destination[i]);
	hf_sip_update(&sip, (__u64)p->family << 56 | (__u64)protocol << 32 | p->fragment_id);
	return hf_sip_final(&sip);
}

/* Copies `length` bytes of the frame, and returns false if they don't fit. Linux 6.1's verifier
 * forgets the bounds of a length that was on the stack, and understands only two separate
 * comparisons. The barriers keep the compiler from removing or merging them. */
HF_INLINE bool hf_copy_frame(hf_context *ctx, __u8 *to, __u32 capacity, __u64 length)
{
	HF_OPAQUE(length);
	if (length > capacity)
		return false;
	HF_OPAQUE(length);
	return length >= ETH_HLEN && hf_load_bytes(ctx, 0, to, length) == 0;
}

/* Gives a copy of the packet to lbnode, which queues it, and drops the original. The outcome has
 * `held_counter`, or `drop_counter` if the packet can't be queued. */
HF_INLINE struct hf_outcome hf_hold_packet(hf_context *ctx, const struct hf_packet_meta *meta,
					   enum hf_counter held_counter,
					   enum hf_counter drop_counter)
{
	__u64 length = hf_frame_length(ctx);
	struct hf_held_packet *copy;

	if (length < ETH_HLEN || length > HF_HELD_BYTES_MAX ||
	    hf_source_exceeds_rate(meta->packet.source, meta->packet.family, HF_LIMITED_FRAGMENTS))
		return hf_drop(drop_counter);
	copy = bpf_ringbuf_reserve(&held, sizeof(*copy), 0);
	if (!copy)
		return hf_drop(drop_counter);
	copy->datagram_key = meta->datagram_key;
	copy->ifindex = hf_ingress_ifindex(ctx);
	copy->length = length;
	copy->awaits_client = held_counter == HF_COUNT_CLIENTS_HELD;
	if (!hf_copy_frame(ctx, copy->frame, sizeof(copy->frame), length)) {
		bpf_ringbuf_discard(copy, 0);
		return hf_drop(HF_COUNT_DROP_INTERNAL);
	}
	bpf_ringbuf_submit(copy, 0);
	return hf_final_outcome(XDP_DROP, held_counter);
}

HF_INLINE void hf_store_datagram(const struct hf_packet_meta *meta, struct hf_datagram_entry entry)
{
	entry.seen_us = hf_coarse_us();
	hf_growing_update(fragments, &meta->datagram_key, &entry);
}

/* Returns the entry of the packet's datagram, or NULL. Deletes an expired entry, since lbnode would
 * mistake it for a new one. */
HF_INLINE const struct hf_datagram_entry *hf_lookup_datagram(const struct hf_packet_meta *meta)
{
	const struct hf_datagram_entry *entry = hf_growing_lookup(fragments, &meta->datagram_key);

	if (!entry || hf_coarse_us() - entry->seen_us <= HF_DATAGRAM_TIMEOUT_US)
		return entry;
	hf_growing_delete(fragments, &meta->datagram_key);
	return NULL;
}

HF_INLINE struct hf_outcome hf_handle_first_fragment(hf_context *ctx, struct hf_packet_meta *meta,
						     const struct hf_service_table *table)
{
	enum hf_parsed parsed = hf_parse_fragment_ports(ctx, &meta->packet);

	if (!hf_has_flow(parsed))
		return hf_drop(parsed == HF_PARSED_EXTENSIONS ? HF_COUNT_DROP_EXTENSIONS
							      : HF_COUNT_DROP_MALFORMED);
	if (hf_is_tunnel(&meta->packet, parsed))
		return hf_drop(HF_COUNT_DROP_TUNNEL);
	/* The search also creates the datagram's entry, so even the first fragments of known flows
	 * go there. */
	if (hf_classify_flow(&meta->packet, HF_KIND_FIRST_FRAGMENT))
		return hf_tail_call_or_drop(HF_PROG_SEARCH);
	/* An entry without a backend makes the other fragments share this one's fate. */
	hf_store_datagram(meta, (struct hf_datagram_entry){ .backend = HF_NO_BACKEND });
	return hf_handle_no_service(table, &meta->packet);
}

HF_INLINE struct hf_outcome hf_forward_fragment(hf_context *ctx, const struct hf_packet_meta *meta,
						const struct hf_datagram_entry *entry)
{
	const struct hf_flow f = { .packet = &meta->packet, .backend_id = entry->backend };
	const struct hf_backend *backend = hf_find_backend(f.backend_id);
	struct hf_inner_info inner = hf_inner_of(&meta->packet, meta->datagram_key);

	if (!backend)
		return hf_drop(HF_COUNT_DROP_NO_BACKEND);
	hf_account_to_backend(f.backend_id, &f);
	hf_count(HF_COUNT_FRAGMENTS_PLACED);
	inner.ttl = entry->ttl;
	return hf_transmit(ctx, &inner, backend, backend->encapsulation, NULL);
}

/* Forwards a fragment other than the first, by its datagram's entry. */
HF_INLINE struct hf_outcome hf_handle_later_fragment(hf_context *ctx, struct hf_packet_meta *meta,
						     const struct hf_service_table *table,
						     bool is_held)
{
	const struct hf_datagram_entry *entry = hf_lookup_datagram(meta);

	/* The first fragment is missing, or still waits for lbnode to split it (too_big.h). A
	 * fragment may be held only once. */
	if (is_held && (!entry || entry->split_length))
		return hf_drop(HF_COUNT_DROP_FRAGMENT);
	/* The search holds the fragment, or passes it to the node to which the first one went. */
	if (!entry || entry->split_length || entry->peer) {
		hf_meta_set_later_fragment(meta);
		return hf_tail_call_or_drop(HF_PROG_SEARCH);
	}
	return entry->backend ? hf_forward_fragment(ctx, meta, entry)
			      : hf_handle_no_service(table, &meta->packet);
}

/* Handles any fragment. `is_held` means that lbnode has queued or created it, so it must now be
 * forwarded or dropped. The kernel gets fragments that are not for a VIP, and fragments of ICMP,
 * which are large pings. */
HF_INLINE struct hf_outcome hf_handle_fragment(hf_context *ctx, bool is_held)
{
	const struct hf_service_table *table = hf_active_services();
	struct hf_packet_meta *meta = hf_current_packet();
	const struct hf_packet *p;

	if (!table || !meta)
		return hf_drop(HF_COUNT_DROP_INTERNAL);
	p = &meta->packet;
	if (!hf_is_vip(table, p->destination, p->family) || hf_is_icmp(p))
		return hf_pass();
	/* Drop a fragment that ends beyond the maximum size of a datagram. In a malformed packet,
	 * l4_offset may exceed `length`, but not by enough to break this test. */
	if (p->fragment_offset * 8 + p->length - p->l4_offset > HF_DATAGRAM_MAX)
		return hf_drop(HF_COUNT_DROP_MALFORMED);
	meta->datagram_key = hf_datagram_key(p);
	if (p->fragment_offset)
		return hf_handle_later_fragment(ctx, meta, table, is_held);
	return hf_handle_first_fragment(ctx, meta, table);
}

/* For a fragment that another node or a backend has sent here: stores its datagram key in `meta`,
 * and also its flow if it is the first fragment. Returns false if it is malformed. */
HF_INLINE bool hf_classify_fragment(hf_context *ctx, struct hf_packet_meta *meta)
{
	meta->datagram_key = hf_datagram_key(&meta->packet);
	if (meta->packet.fragment_offset) {
		hf_meta_set_later_fragment(meta);
		return true;
	}
	if (!hf_has_flow(hf_parse_fragment_ports(ctx, &meta->packet)))
		return false;
	hf_classify_flow(&meta->packet, HF_KIND_FIRST_FRAGMENT);
	return true;
}

#endif
