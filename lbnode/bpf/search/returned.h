/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Handles returned packets. A node that is unsure of a flow's backend tries one. If that backend
 * has no such connection, it sends the packet back in the same tunnel, with the outer addresses
 * swapped (lib/packet/returns.h). hf_handle_returned() decapsulates it, and the search (search.h)
 * then picks the next backend to try. The search accepts the packet only from a backend that it
 * tries for that flow, so forging a backend's address gains nothing over forging the client's.
 *
 * The daemon, lbnode, sends probes to find out which backends return packets. Those come back here,
 * too, and are given to lbnode.
 */
#ifndef HF_LBNODE_BPF_RETURNED_H
#define HF_LBNODE_BPF_RETURNED_H

#include "lbnode/bpf/maps/rate_limit.h"
#include "lbnode/bpf/hot/classify.h"
#include "lbnode/bpf/other/fragment.h"
#include "lib/packet/returns.h"

/* Returns the protocol of the packet inside an IPIP or GUE tunnel. For GUE, the result includes the
 * header's version and length, so it matches no protocol if the header has private data. */
HF_INLINE __u16 hf_inner_protocol(hf_context *ctx, const struct hf_packet *p)
{
	const struct hf_gue_header *gue =
		hf_bytes_at(hf_l4_header(p, (void *)(long)ctx->data) + sizeof(struct udphdr),
			    sizeof(*gue), (void *)(long)ctx->data_end);

	return p->protocol == IPPROTO_UDP && gue ? bpf_ntohs(gue->version_length_protocol)
						 : p->protocol;
}

HF_INLINE __u32 hf_tunnel_length(const struct hf_packet *p)
{
	return p->l4_offset + (p->protocol == IPPROTO_UDP ? HF_GUE_BYTES : 0);
}

/* Whether a tunnel carries a probe, or a packet to a VIP. Not static, so that the verifier checks
 * it only once. */
__attribute__((noinline)) int hf_is_inner_packet_ours(hf_context *ctx, __u32 inner_protocol)
{
	const struct hf_service_table *table = hf_active_services();
	const struct hf_packet_meta *meta = hf_current_packet();
	void *end = (void *)(long)ctx->data_end, *l3;
	struct hf_packet inner = { .family = 0 };

	if (!table || !meta)
		return false;
	l3 = hf_bytes_at(hf_bounded_offset(hf_l3_header(&meta->packet, (void *)(long)ctx->data),
					   hf_tunnel_length(&meta->packet)),
			 sizeof(struct ipv6hdr), end);
	if (!l3)
		return false;
	if (inner_protocol == IPPROTO_IPIP)
		hf_copy_ipv4_addresses(&inner, l3);
	else
		hf_copy_ipv6_addresses(&inner, l3);
	return hf_find_return_probe(l3, inner_protocol, end) ||
	       hf_is_vip(table, inner.destination, inner.family);
}

/* This machine may be a backend, too (`backend_interface`), and then also receives ordinary tunnel
 * packets. Returns true for those. Returned packets differ from them by their range of outer
 * TTLs. */
HF_INLINE bool hf_is_for_own_backend(hf_context *ctx, const struct hf_packet *p)
{
	const __u8 ttl = hf_outer_ttl(hf_l3_header(p, (void *)(long)ctx->data), p->family,
				      (void *)(long)ctx->data_end);

	return backend_interface && (ttl < HF_RETURNED_TTL_MIN || ttl > HF_RETURNED_TTL);
}

/* Whether the tunnel packet is one that a backend has returned. If the configuration has
 * node.addresses, tunnels come from a prefix of their own, and the destination is proof enough.
 * Otherwise they come from the node's own addresses, whose hashes are in `tunnel_sources`.
 * Unrelated tunnels may end there, too, so the inner packet is checked as well. */
HF_INLINE bool hf_is_returned(hf_context *ctx, const struct hf_service_table *table,
			      const struct hf_packet *p)
{
	const __u16 inner_protocol = hf_inner_protocol(ctx, p);
	const __u32 destination_hash = hf_address_hash(p->destination);
	__u32 index = destination_hash % HF_SOURCE_CELLS;

	if ((inner_protocol != IPPROTO_IPIP && inner_protocol != IPPROTO_IPV6) ||
	    hf_is_for_own_backend(ctx, p))
		return false;
	/* Without this barrier, the compiler drops the bounds check that the verifier needs. */
	HF_OPAQUE(index);
	return hf_is_to_tunnel_source(
		       p->family == 4 ? &table->tunnel_source4 : &table->tunnel_source6, p) ||
	       (index < HF_SOURCE_CELLS && tunnel_sources[index] == destination_hash &&
		hf_is_inner_packet_ours(ctx, inner_protocol));
}

/* Gives a returned probe to lbnode through the ring `claims`, if it comes from the backend to which
 * it was sent. `host` is the hash of its sender's address. Returns whether it did. lbnode checks
 * the probe's secret. */
HF_INLINE bool hf_report_probe(const struct hf_return_probe *in_packet, __u32 host)
{
	struct hf_return_probe probe = *in_packet;
	const struct hf_backend *backend = hf_find_backend(probe.backend);

	return backend && hf_address_hash(backend->address) == host &&
	       !hf_source_exceeds_rate(backend->address, 0, HF_LIMITED_CLAIMS) &&
	       bpf_ringbuf_output(&claims, &probe, sizeof(probe), 0) == 0;
}

/* Finds the flow of a returned packet. Returns false for kinds of packets that backends never
 * return. */
HF_INLINE bool hf_classify_returned(hf_context *ctx, struct hf_packet_meta *meta,
				    enum hf_parsed parsed)
{
	const struct hf_packet *p = &meta->packet;

	switch (parsed) {
	case HF_PARSED_FLOW:
		return hf_classify_flow(p, HF_KIND_WHOLE) && !(p->tcp_flags & HF_TCP_SYN);
	case HF_PARSED_FRAGMENT:
		return hf_classify_fragment(ctx, meta) && meta->flow_hash &&
		       !(p->tcp_flags & HF_TCP_SYN);
	case HF_PARSED_OTHER:
		return hf_is_icmp(p) && hf_classify_quoted_flow(ctx) && meta->flow_hash;
	default:
		return false;
	}
}

/* Handles a non-first fragment that the backend with the address hash `host` has returned. The
 * datagram's first fragment has come back before it and has been sent on, so the datagram's entry
 * says where this one must go. */
HF_INLINE struct hf_outcome hf_handle_returned_fragment(const struct hf_packet_meta *meta,
							__u32 host)
{
	const struct hf_datagram_entry *entry = hf_lookup_datagram(meta);
	const struct hf_backend *tried;

	/* The history shows whether the datagram was ever sent to this host. */
	if (!entry || !hf_history_has(meta->datagram_key, host))
		return hf_drop(HF_COUNT_DROP_TUNNEL);
	/* entry->ttl is set if the backend is only being tried. If that is still `host`, the first
	 * fragment was lost on its way back. Drop this one, or `host` would return it for ever. */
	tried = entry->ttl ? hf_find_backend(entry->backend) : NULL;
	return tried && hf_address_hash(tried->address) == host
		       ? hf_drop(HF_COUNT_DROP_FRAGMENT)
		       : hf_tail_call_or_drop(HF_PROG_SEARCH);
}

/* Decapsulates a returned packet and hands it to the search. Returns HF_CONTINUE for this node's
 * own probe, which is neither counted nor traced. */
HF_INLINE struct hf_outcome hf_handle_returned(hf_context *ctx)
{
	struct hf_packet_meta *meta = hf_current_packet();
	const struct hf_return_probe *probe;
	const struct hf_service *service;
	const struct hf_packet *p;
	__u32 host, inner_protocol, parsed;

	if (!meta)
		return hf_drop(HF_COUNT_DROP_INTERNAL);
	p = &meta->packet;
	host = hf_address_hash(p->source);
	inner_protocol = hf_inner_protocol(ctx, p);
	if (!hf_remove_tunnel(ctx, p->l2_length, hf_tunnel_length(p),
			      bpf_htons(inner_protocol == IPPROTO_IPIP ? ETH_P_IP : ETH_P_IPV6)))
		return hf_drop(HF_COUNT_DROP_TUNNEL);
	parsed = hf_parse_current(ctx);
	probe = hf_find_return_probe(hf_l3_header(p, (void *)(long)ctx->data), inner_protocol,
				     (void *)(long)ctx->data_end);
	/* A probe is a TCP reset to port 0. */
	if (probe && parsed == HF_PARSED_FLOW && !p->destination_port)
		return hf_report_probe(probe, host) ? hf_continue() : hf_drop(HF_COUNT_DROP_TUNNEL);
	if (!hf_classify_returned(ctx, meta, parsed))
		return hf_drop(HF_COUNT_DROP_TUNNEL);
	if (meta->kind == HF_KIND_LATER_FRAGMENT)
		return hf_handle_returned_fragment(meta, host);
	service = hf_service_of(meta);
	if (!service || meta->flow_protocol != IPPROTO_TCP || service->is_stateless)
		return hf_drop(HF_COUNT_DROP_TUNNEL);
	meta->returned_by = host;
	meta->was_returned = true;
	/* `false`: treat the flow as having no flow table entry, so that an MPTCP packet goes to
	 * the search, too. */
	return hf_tail_call_or_drop(meta->kind == HF_KIND_FIRST_FRAGMENT
					    ? HF_PROG_SEARCH
					    : hf_program_for_unknown(service, p, false));
}

#endif
