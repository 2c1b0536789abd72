/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Checks tunnel packets for this machine's own backend. Its lbhost accepts tunnels from the whole
 * subnet, and knows no services, so a neighbour could use one to reach any port of a VIP.
 *
 * Nodes' tunnels are not checked: a canary has services that this node lacks, and a health check
 * may use any port.
 */
#ifndef HF_LBNODE_BPF_OWN_TUNNEL_H
#define HF_LBNODE_BPF_OWN_TUNNEL_H

#include "lbnode/bpf/maps/cluster.h"
#include "lbnode/bpf/search/returned.h"

/* Whether the tunnel's sender is certainly not a node. That is known only for tunnels between the
 * nodes' gossip addresses. */
HF_INLINE bool hf_is_from_stranger(const struct hf_service_table *table, const struct hf_packet *p)
{
	const struct hf_cluster *c = hf_active_cluster();

	return c && c->own_family == p->family && !hf_is_peer(c, p->source) &&
	       hf_address_words_equal(c->own_address, p->destination) &&
	       !hf_address_words_equal(c->own_address, p->source) &&
	       !(p->family == 4 ? table->tunnel_source4 : table->tunnel_source6).mask[0];
}

/* Parses the packet inside the tunnel `outer`. Returns an enum hf_parsed. Not static, so that the
 * verifier checks it only once. */
__attribute__((noinline)) int hf_parse_tunnelled(hf_context *ctx, const struct hf_packet *outer,
						 struct hf_packet *inner)
{
	void *data = (void *)(long)ctx->data, *end = (void *)(long)ctx->data_end, *l3;
	__u32 protocol, offset;

	if (!outer || !inner)
		return HF_PARSED_NOT_IP;
	protocol = hf_inner_protocol(ctx, outer);
	/* GUE's private data is measured in words. */
	offset = hf_tunnel_length(outer) + (protocol >> 8 & 0x1f) * 4;
	inner->l2_length = outer->l2_length + offset;
	l3 = hf_l3_header(inner, data);
	if ((__u8)protocol == IPPROTO_IPIP)
		return hf_parse_ipv4(inner, l3, end, outer->length - offset);
	return (__u8)protocol == IPPROTO_IPV6
		       ? hf_parse_ipv6(inner, l3, end, outer->length - offset)
		       : HF_PARSED_NOT_IP;
}

/* Whether the current packet's tunnel carries a packet for a VIP that matches no service. Not
 * static, so that the verifier checks it only once. */
__attribute__((noinline)) int hf_tunnel_lacks_service(hf_context *ctx)
{
	const struct hf_service_table *table = hf_active_services();
	const struct hf_packet_meta *meta = hf_current_packet();
	struct hf_packet inner = { .family = 0 };
	const struct hf_service *marker;
	enum hf_parsed parsed;

	if (!table || !meta)
		return false;
	parsed = hf_parse_tunnelled(ctx, &meta->packet, &inner);
	if (parsed == HF_PARSED_NOT_IP || inner.fragment_offset || hf_is_icmp(&inner))
		return false;
	/* A removed VIP may have moved to another load balancer, whose tunnel this is. */
	marker = hf_find_marker(table, inner.destination, inner.family);
	if (!marker || marker->id & (HF_MARKER_OWN | HF_MARKER_NO_SERVICE))
		return false;
	if (parsed == HF_PARSED_FRAGMENT)
		parsed = hf_parse_fragment_ports(ctx, &inner);
	return !hf_has_flow(parsed) || !hf_service_find(table, &inner);
}

/* Returns the outcome for a tunnel packet that is not for the data plane itself. */
HF_INLINE struct hf_outcome hf_handle_other_tunnel(hf_context *ctx,
						   const struct hf_service_table *table,
						   const struct hf_packet *p)
{
	return backend_interface && hf_is_from_stranger(table, p) && hf_tunnel_lacks_service(ctx)
		       ? hf_drop(HF_COUNT_DROP_NO_SERVICE)
		       : hf_pass();
}

#endif
