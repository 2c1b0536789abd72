/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Handles UDP packets to the GUE port that are for no service. They come from other nodes or from
 * backends, and may be forged. hf_handle_tunnel_port(), at the end, passes most kinds on to other
 * programs. This file itself handles envelopes.
 *
 * A node that does not know a flow passes its packet to another node, which may. That is called a
 * second chance, and the envelope is its GUE header. It holds the number of hops so far, the id of
 * the origin (the node that got the packet from the router), and an authentication tag. The
 * envelope is checked and removed here, and HF_PROG_SEARCH (unknown.h) then searches for the
 * backend of the inner packet.
 */
#ifndef HF_LBNODE_BPF_ENVELOPE_H
#define HF_LBNODE_BPF_ENVELOPE_H

#include "lbnode/bpf/maps/cluster.h"
#include "lbnode/bpf/search/cookie.h"
#include "lbnode/bpf/search/last_chance/claim.h"
#include "lbnode/bpf/search/target.h"
#include "lbnode/bpf/other/fragment.h"
#include "lbnode/bpf/other/own_tunnel.h"
#include "lbnode/bpf/search/returned.h"

/* Returns the EtherType of the packet in the envelope, or 0 if this is not an envelope that this
 * node understands. */
HF_INLINE __be16 hf_envelope_ethertype(const struct hf_gue_header *gue, const struct hf_envelope *e)
{
	__u16 length_and_protocol = bpf_ntohs(gue->version_length_protocol);

	if (gue->flags || e->version != HF_ENVELOPE_VERSION ||
	    e->kind != HF_ENVELOPE_SECOND_CHANCE || e->hops > HF_HOPS_MAX)
		return 0;
	if (length_and_protocol == (HF_ENVELOPE_WORDS << 8 | IPPROTO_IPIP))
		return bpf_htons(ETH_P_IP);
	if (length_and_protocol == (HF_ENVELOPE_WORDS << 8 | IPPROTO_IPV6))
		return bpf_htons(ETH_P_IPV6);
	return 0;
}

HF_INLINE bool hf_is_envelope(hf_context *ctx, const struct hf_packet *p)
{
	const void *udp =
		hf_bytes_at(hf_l4_header(p, (void *)(long)ctx->data),
			    HF_GUE_BYTES + sizeof(struct hf_envelope), (void *)(long)ctx->data_end);

	/* Without this barrier, clang 19 tests one copy of `udp` for NULL and reads through
	 * another, which the verifier refuses. */
	HF_OPAQUE(udp);
	return udp && hf_envelope_ethertype(udp + sizeof(struct udphdr), udp + HF_GUE_BYTES);
}

/* Removes the envelope from the packet, and stores it in *envelope. Returns HF_CONTINUE or a
 * drop. */
HF_INLINE struct hf_outcome hf_remove_envelope(hf_context *ctx, const struct hf_packet *p,
					       struct hf_envelope *envelope)
{
	const __u32 bytes = HF_GUE_BYTES + sizeof(*envelope);
	const void *udp = hf_bytes_at(hf_l4_header(p, (void *)(long)ctx->data), bytes,
				      (void *)(long)ctx->data_end);
	__be16 ethertype;

	/* Without this barrier, clang 19 tests one copy of `udp` for NULL and reads through
	 * another, which the verifier refuses. */
	HF_OPAQUE(udp);
	if (!udp)
		return hf_drop(HF_COUNT_DROP_ENVELOPE);
	*envelope = *(const struct hf_envelope *)(udp + HF_GUE_BYTES);
	ethertype = hf_envelope_ethertype(udp + sizeof(struct udphdr), envelope);
	if (!ethertype)
		return hf_drop(HF_COUNT_DROP_ENVELOPE);
	if (!hf_remove_tunnel(ctx, p->l2_length, p->l4_offset + bytes, ethertype))
		return hf_drop(HF_COUNT_DROP_INTERNAL);
	return hf_continue();
}

/* Whether the envelope's authentication tag was made with this key. Not static, so that the
 * verifier checks it only once, and not for each key. */
__attribute__((noinline)) int hf_tag_matches_key(const struct hf_envelope *e, __u64 flow_hash,
						 __u64 k0, __u64 k1)
{
	return e && hf_envelope_tag(e, flow_hash, (struct hf_sip_key){ k0, k1 }) ==
			    ((__u64)e->tag[1] << 32 | e->tag[0]);
}

HF_INLINE bool hf_is_tag_valid(const struct hf_cluster *c, const struct hf_envelope *e,
			       __u64 flow_hash)
{
	for (__u32 i = 0; i < HF_HOP_KEYS_MAX && i < c->hop_key_count; i++)
		if (hf_tag_matches_key(e, flow_hash, c->hop_key[i].k0, c->hop_key[i].k1))
			return true;
	return false;
}

/* Parses the decapsulated packet, and stores its service and flow in `meta`. The packet may be
 * whole, a fragment, or an ICMP error. Returns false for anything else. A packet for no service
 * gets the flow hash 0, for which no node makes a tag, so the check of its tag fails. */
HF_INLINE bool hf_classify_packet(hf_context *ctx, struct hf_packet_meta *meta)
{
	switch (hf_parse_current(ctx)) {
	case HF_PARSED_FLOW:
		hf_classify_flow(&meta->packet, HF_KIND_WHOLE);
		return true;
	case HF_PARSED_OTHER:
		if (hf_is_icmp(&meta->packet))
			return hf_classify_quoted_flow(ctx);
		hf_classify_flow(&meta->packet, HF_KIND_WHOLE);
		return true;
	case HF_PARSED_FRAGMENT:
		return hf_classify_fragment(ctx, meta);
	default:
		return false;
	}
}

/* Removes and authenticates an envelope, and hands the inner packet to the search for its
 * backend. */
HF_INLINE struct hf_outcome hf_handle_envelope(hf_context *ctx, struct hf_packet_meta *meta,
					       const struct hf_cluster *c)
{
	struct hf_envelope envelope;
	/* The sender sets a special outer TTL if backends have already been tried, and have sent
	 * the packet back. */
	const bool was_returned =
		hf_has_return_ttl(hf_l3_header(&meta->packet, (void *)(long)ctx->data),
				  meta->packet.family, (void *)(long)ctx->data_end);
	struct hf_outcome removed = hf_remove_envelope(ctx, &meta->packet, &envelope);

	if (!hf_should_continue(removed))
		return removed;
	/* The flags must describe the inner packet. The last hop that is allowed is the one back to
	 * the origin. */
	if (!hf_classify_packet(ctx, meta) || hf_envelope_flags(meta) != envelope.flags ||
	    (envelope.hops == HF_HOPS_MAX && bpf_ntohl(envelope.origin) != c->self))
		return hf_drop(HF_COUNT_DROP_ENVELOPE);
	if (!hf_is_tag_valid(c, &envelope, meta->flow_hash))
		return hf_drop(HF_COUNT_DROP_ENVELOPE_TAG);
	meta->hops = envelope.hops + 1;
	/* The top bit of `epoch` is a flag: send the packet back to its origin if no node knows the
	 * flow. */
	meta->origin_wants_back = bpf_ntohl(envelope.epoch) & HF_ENVELOPE_SEND_BACK;
	meta->was_returned = was_returned;
	meta->origin = bpf_ntohl(envelope.origin);
	return hf_search_passed_packet(meta);
}

/* Returns the id of the node with this MAC address, or 0. Searches only the nodes that may know the
 * flow, its shard's candidates. Not static, so that the verifier checks it only once. */
__attribute__((noinline)) __u32 hf_candidate_with_mac(__u64 mac, __u64 flow_hash)
{
	const struct hf_cluster *c = hf_active_cluster();

	for (int i = 0; c && i < HF_CANDIDATES_MAX; i++) {
		const struct hf_backend *peer =
			&c->peer[c->shard[hf_shard_of(flow_hash)].candidate[i] &
				 (HF_MAX_PEERS - 1)];
		const __u32 key = peer->nexthop;
		const struct hf_nexthop *hop = bpf_map_lookup_elem(&nexthops, &key);

		if (hop &&
		    hf_read_mac(hop->ifindex & HF_BY_KERNEL ? hop->real_macs : hop->macs) == mac)
			return peer->identity;
	}
	return 0;
}

/* Handles a bare packet: one that was too big for an envelope, so that a node on the same link has
 * passed it on without one. Its EtherType is HF_BARE_ETHERTYPE plus the number of hops so far. It
 * has no authentication tag, since whoever is on the link can send to the backends anyway. Other
 * frames with these EtherTypes go to the kernel. */
HF_INLINE struct hf_outcome hf_handle_bare(hf_context *ctx)
{
	struct hf_packet_meta *meta = hf_current_packet();
	void *data = (void *)(long)ctx->data, *end = (void *)(long)ctx->data_end;
	const void *macs = hf_bytes_at(data, ETH_HLEN, end);
	struct hf_packet frame;
	__be16 old_type = 0, *type;
	void *l3 = hf_parse_ethernet(&frame, data, end, &old_type);
	const __u16 hops = bpf_ntohs(old_type) - HF_BARE_ETHERTYPE;

	/* `type` covers the EtherType and the first byte of the IP header. */
	if (!meta || !macs || !l3 || hops >= HF_HOPS_MAX || !(type = hf_bytes_at(l3 - 2, 3, end)))
		return hf_pass();
	/* Restore the usual EtherType from the IP version. */
	*type = *(__u8 *)(type + 1) >> 4 == 4 ? bpf_htons(ETH_P_IP) : bpf_htons(ETH_P_IPV6);
	if (!hf_classify_packet(ctx, meta) || !meta->flow_hash) {
		*type = old_type;
		return hf_pass();
	}
	meta->hops = hops + 1;
	/* The origin is unknown. Use the sender in its place, so that the search does not pass the
	 * packet back to it. */
	meta->origin = hf_candidate_with_mac(hf_read_mac(macs + ETH_ALEN), meta->flow_hash);
	return hf_search_passed_packet(meta);
}

/* Dispatches a packet to the GUE port. A claim is a backend's report that it has a connection. */
HF_INLINE struct hf_outcome hf_handle_tunnel_port(hf_context *ctx)
{
	const struct hf_service_table *table = hf_active_services();
	const struct hf_cluster *c = hf_active_cluster();
	struct hf_packet_meta *meta = hf_current_packet();
	const struct hf_packet *p;

	if (!table || !meta)
		return hf_drop(HF_COUNT_DROP_INTERNAL);
	p = &meta->packet;
	/* A backend sends a packet back, because it lacks the connection. */
	if (hf_is_returned(ctx, table, p))
		return hf_tail_call_or_drop(HF_PROG_RETURNED);
	if (hf_is_to_tunnel_source(p->family == 4 ? &table->tunnel_source4 : &table->tunnel_source6,
				   p) &&
	    hf_is_claim(ctx, p))
		return hf_tail_call_or_drop(HF_PROG_CLAIM);
	/* Anything else must be an envelope to this node's own address. If this machine is a
	 * backend, too (`backend_interface`), it also gets ordinary GUE packets there, which go to
	 * the kernel. */
	if (!c || c->own_family != p->family ||
	    !hf_address_words_equal(c->own_address, p->destination) ||
	    (backend_interface && !hf_is_envelope(ctx, p)))
		return hf_is_tunnel_to_us(table, p, HF_PARSED_FLOW)
			       ? hf_drop(HF_COUNT_DROP_TUNNEL)
			       : hf_handle_other_tunnel(ctx, table, p);
	if (!hf_is_peer(c, p->source))
		return hf_drop(HF_COUNT_DROP_TUNNEL);
	return hf_handle_envelope(ctx, meta, c);
}

#endif
