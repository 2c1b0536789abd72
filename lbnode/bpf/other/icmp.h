/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Handles ICMP to a VIP (hf_handle_icmp()). The node answers pings itself.
 *
 * An ICMP error is about a packet that a backend sent to a client from the VIP. It is forwarded to
 * that backend, which learns from it a path's MTU, or that a client is gone. The error may arrive
 * at any node, since ECMP does not hash the flow that it quotes. So the node finds the backend as
 * for a packet of that flow, by a search if the flow is unknown here. Errors may be forged, so they
 * neither create nor change pins (flow table entries).
 *
 * This folder handles the packets that are not whole TCP or UDP packets of a flow, and the replies
 * that a node sends itself.
 */
#ifndef HF_LBNODE_BPF_ICMP_H
#define HF_LBNODE_BPF_ICMP_H

#include "lbnode/bpf/maps/rate_limit.h"
#include "lbnode/bpf/hot/classify.h"
#include "lib/packet/icmp.h"

#define HF_ECHO_TTL 64

/* Turns an echo request into a reply, in place: RFC 1122 section 3.2.2.6, RFC 4443 section 4.2. */
HF_INLINE void hf_write_echo4(const struct hf_packet *p, struct iphdr *ip, struct hf_icmp *icmp)
{
	__be16 before = *(__be16 *)&ip->ttl;

	ip->ttl = HF_ECHO_TTL;
	ip->check = hf_checksum_replace(ip->check, before, *(__be16 *)&ip->ttl);
	ip->saddr = p->destination[0];
	ip->daddr = p->source[0];
	icmp->type = HF_ICMP4_ECHO_REPLY;
	icmp->checksum =
		hf_checksum_replace_any(icmp->checksum, HF_ICMP4_ECHO, HF_ICMP4_ECHO_REPLY);
}

HF_INLINE void hf_write_echo6(const struct hf_packet *p, struct ipv6hdr *ip, struct hf_icmp *icmp)
{
	ip->hop_limit = HF_ECHO_TTL;
	for (int i = 0; i < 4; i++) {
		ip->saddr.s6_addr32[i] = p->destination[i];
		ip->daddr.s6_addr32[i] = p->source[i];
	}
	icmp->type = HF_ICMP6_ECHO_REPLY;
	icmp->checksum =
		hf_checksum_replace_any(icmp->checksum, HF_ICMP6_ECHO, HF_ICMP6_ECHO_REPLY);
}

HF_INLINE struct hf_outcome hf_reply_to_echo(hf_context *ctx, const struct hf_packet *p,
					     const struct hf_service_table *table,
					     struct hf_icmp *icmp)
{
	void *data = (void *)(long)ctx->data, *end = (void *)(long)ctx->data_end, *ip;

	/* Leave a request with IP options or extension headers to the kernel, since they may hold a
	 * route to be reversed. */
	if (!hf_is_vip(table, p->destination, p->family) ||
	    p->l4_offset != (p->family == 4 ? sizeof(struct iphdr) : sizeof(struct ipv6hdr)))
		return hf_pass();
	if (!hf_is_valid_source(table, p->source, p->family))
		return hf_drop(HF_COUNT_DROP_SOURCE);
	if (p->family == 4 && (ip = hf_bytes_at(hf_l3_header(p, data), sizeof(struct iphdr), end)))
		hf_write_echo4(p, ip, icmp);
	else if (p->family == 6 &&
		 (ip = hf_bytes_at(hf_l3_header(p, data), sizeof(struct ipv6hdr), end)))
		hf_write_echo6(p, ip, icmp);
	return hf_swap_macs(ctx) ? hf_final_outcome(XDP_TX, HF_COUNT_ECHO_ANSWERED)
				 : hf_drop(HF_COUNT_DROP_INTERNAL);
}

/* Whether the error `p` is addressed to the VIP of the flow that it quotes. */
HF_INLINE bool hf_quotes_own_destination(const struct hf_packet *p, const struct hf_packet *flow)
{
	return hf_get_word_pair(p->destination) == hf_get_word_pair(flow->destination) &&
	       hf_get_word_pair(p->destination + 2) == hf_get_word_pair(flow->destination + 2);
}

/* Sends an error about the flow in `cached` where the flow's next packet would go. `flow` is a
 * packet of that flow from the client. */
HF_INLINE struct hf_outcome hf_forward_icmp_error(hf_context *ctx, struct hf_packet_meta *meta,
						  struct hf_flow *f, struct hf_cached_flow *cached,
						  const struct hf_packet *flow, __u8 family)
{
	/* Decide as for a packet of the flow without TCP flags. */
	const enum hf_decision decision = hf_decide(cached, f, 0, family);
	const bool is_known = decision == HF_USE_PIN || decision == HF_USE_SLOT;

	/* Each known flow has a rate limit of its own. All unknown flows share that of the hash
	 * 0. */
	if (hf_exceeds_flow_icmp_rate(is_known ? f->flow_hash : 0))
		return hf_drop(HF_COUNT_DROP_ICMP_LIMIT);
	if (!is_known) {
		hf_meta_set_flow(meta, f, flow, HF_KIND_ICMP_ERROR);
		return hf_tail_call_or_drop(HF_PROG_SEARCH);
	}
	f->backend_id = cached->backend;
	/* slot_state is set if the flow has no pin, and goes by the Maglev table alone. That
	 * backend is then to send the error back if it lacks the connection. */
	f->goes_to_home = cached->slot_state;
	/* If the backend is gone, drop the packet: an ICMP error must not be rejected with
	 * another. */
	f->outcome = hf_drop(HF_COUNT_DROP_NO_BACKEND);
	hf_count(HF_COUNT_ICMP_ERRORS);
	return hf_forward_to_backend(ctx, f);
}

/* Validates and forwards an ICMP error. `family` is passed as a constant, so that IPv4 addresses
 * take one register. */
HF_INLINE struct hf_outcome hf_handle_icmp_error(hf_context *ctx, struct hf_packet_meta *meta,
						 const struct hf_service_table *table, __u8 family)
{
	void *data = (void *)(long)ctx->data, *end = (void *)(long)ctx->data_end;
	struct hf_flow f = { .packet = &meta->packet, .table = table };
	struct hf_packet flow = { .family = 0 };
	struct hf_packet error = meta->packet;
	struct hf_cached_flow *cached;

	error.family = family;
	/* Inline only the IPv4 parser: IPv6's extension headers would be too complex for the
	 * verifier here. */
	if (!hf_has_flow(family == 4 ? (int)hf_parse_quoted(&error, data, end, &flow)
				     : hf_parse_icmp_quote(ctx, &flow)))
		return hf_drop_if_vip(table, f.packet, HF_COUNT_DROP_ICMP);
	/* The quoted packet went from the VIP to the client, but flows are keyed in the other
	 * direction. */
	hf_reverse_tuple(&flow);
	f.service = hf_service_find(table, &flow);
	if (!f.service)
		return hf_pass();
	if (!hf_quotes_own_destination(f.packet, &flow))
		return hf_drop_if_vip(table, f.packet, HF_COUNT_DROP_ICMP);
	if (!hf_is_valid_source(table, f.packet->source, family))
		return hf_drop(HF_COUNT_DROP_SOURCE);
	if (hf_is_filtered_out(f.service, &flow))
		return hf_drop(HF_COUNT_DROP_DENIED);
	/* Use the flow cache, since errors come in bursts: each packet of a TCP window causes
	 * one. */
	cached = hf_cache_lookup(&flow);
	if (!cached)
		return hf_drop(HF_COUNT_DROP_INTERNAL);
	f.flow_hash = cached->flow_hash;
	/* Prefetch the pin while the source's rate is checked. */
	hf_bucket_prefetch(hf_get_flow_table(), hf_primary_bucket(f.flow_hash, bucket_count));
	if (hf_source_exceeds_rate(f.packet->source, family, HF_LIMITED_ERRORS))
		return hf_drop(HF_COUNT_DROP_ICMP_LIMIT);
	return hf_forward_icmp_error(ctx, meta, &f, cached, &flow, family);
}

/* Handles ICMP to any address. The kernel gets what is not for a VIP. */
HF_INLINE struct hf_outcome hf_handle_icmp(hf_context *ctx, struct hf_packet_meta *meta,
					   const struct hf_service_table *table)
{
	const struct hf_packet *p = &meta->packet;
	struct hf_icmp *icmp = hf_bytes_at(hf_l4_header(p, (void *)(long)ctx->data), sizeof(*icmp),
					   (void *)(long)ctx->data_end);

	if (!icmp || p->l4_offset + sizeof(*icmp) > p->length)
		return hf_drop_if_vip(table, p, HF_COUNT_DROP_MALFORMED);
	switch (hf_icmp_classify(p->family, icmp)) {
	case HF_ICMP_IS_ECHO:
		return hf_reply_to_echo(ctx, p, table, icmp);
	case HF_ICMP_IS_ERROR:
		return p->family == 4 ? hf_handle_icmp_error(ctx, meta, table, 4)
				      : hf_handle_icmp_error(ctx, meta, table, 6);
	default:
		return hf_pass();
	}
}

#endif
