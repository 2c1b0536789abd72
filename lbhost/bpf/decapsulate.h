/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Removes the outer header: IPIP (RFC 2003, RFC 2473, RFC 4213) or GUE (variant 0), IPv4 and IPv6
 * in each other. Only tunnels to this host that carry a packet for a VIP are touched. They are
 * decapsulated only if their source is allowed, because a host that may send tunnel packets can
 * forge any client's address.
 */
#ifndef HF_LBHOST_BPF_DECAPSULATE_H
#define HF_LBHOST_BPF_DECAPSULATE_H

#include "lbhost/bpf/close_events.h"
#include "lbhost/bpf/selftest.h"
#include "lbhost/bpf/conn_sampling.h"
#include "lib/hairpin/bpf/receive.h"
#include "lib/packet/l2.h"
#include "lib/packet/source.h"

#define HF_GUE_VARIANT(byte)	  ((byte) >> 6)
#define HF_GUE_CONTROL(byte)	  ((byte) >> 5 & 1)
#define HF_GUE_OPTION_WORDS(byte) ((byte)&0x1f)

/* Bound on the offset of the inner packet; far more than any outer headers need. */
#define HF_INNER_OFFSET_MAX HF_L4_OFFSET_MAX

#define HF_ECN_MASK 3
#define HF_ECN_NONE 0
#define HF_ECN_ECT1 1
#define HF_ECN_CE   3

struct hf_tunnel {
	struct hf_packet outer;
	/* Total length of the headers from the outer IP header to the inner one. */
	__u32 outer_length;
	__u8 inner_protocol; /* IPPROTO_IPIP or IPPROTO_IPV6 */
	bool is_gue;
	__u8 option_words;
};

/* Offsets of the tunnel's parts, from the start of the frame. */
struct hf_tunnel_offsets {
	__u32 outer, inner;
	__u32 end; /* end of the packet, according to the outer header's length */
	__u8 inner_protocol;
	__u8 tos; /* TOS byte of the outer header */
	__u16 reserved;
};

HF_INLINE struct hf_tunnel_offsets hf_get_tunnel_offsets(const struct hf_tunnel *t)
{
	return (struct hf_tunnel_offsets){
		.outer = t->outer.l2_length,
		.inner = t->outer.l2_length + t->outer_length,
		.end = t->outer.l2_length + t->outer.length,
		.inner_protocol = t->inner_protocol,
		.tos = t->outer.tos,
	};
}

enum hf_tunnel_match {
	HF_MATCH_TUNNEL,
	HF_MATCH_NO_TUNNEL,
	HF_MATCH_MALFORMED,
	HF_MATCH_FRAGMENT, /* the first fragment of a tunnel packet */
};

HF_INLINE enum hf_tunnel_match hf_match_ipip(struct hf_tunnel *t, enum hf_parsed parsed)
{
	t->inner_protocol = t->outer.protocol;
	t->outer_length = t->outer.l4_offset;
	if (parsed == HF_PARSED_FRAGMENT)
		return t->outer.fragment_offset ? HF_MATCH_NO_TUNNEL : HF_MATCH_FRAGMENT;
	return parsed == HF_PARSED_OTHER ? HF_MATCH_TUNNEL : HF_MATCH_MALFORMED;
}

HF_INLINE enum hf_tunnel_match hf_match_gue(struct hf_tunnel *t, void *data, void *end)
{
	const __u8 *gue =
		hf_bytes_at(hf_l4_header(&t->outer, data) + sizeof(struct udphdr), 4, end);

	if (!gue || HF_GUE_VARIANT(gue[0]) != 0 || HF_GUE_CONTROL(gue[0]))
		return HF_MATCH_MALFORMED;
	t->is_gue = true;
	t->option_words = HF_GUE_OPTION_WORDS(gue[0]);
	t->inner_protocol = gue[1];
	t->outer_length =
		t->outer.l4_offset + sizeof(struct udphdr) + 4 + HF_GUE_OPTION_WORDS(gue[0]) * 4;
	return t->inner_protocol == IPPROTO_IPIP || t->inner_protocol == IPPROTO_IPV6
		       ? HF_MATCH_TUNNEL
		       : HF_MATCH_MALFORMED;
}

/* Checks whether the outer headers are those of a tunnel. If so, stores in `t` where the inner
 * packet is, and its protocol. */
HF_INLINE enum hf_tunnel_match hf_match_tunnel(struct hf_tunnel *t, enum hf_parsed parsed,
					       void *data, void *end)
{
	const struct hf_packet *p = &t->outer;

	if (parsed == HF_PARSED_NOT_IP)
		return HF_MATCH_NO_TUNNEL;
	if (p->protocol == IPPROTO_IPIP || p->protocol == IPPROTO_IPV6)
		return hf_match_ipip(t, parsed);
	if (parsed == HF_PARSED_FLOW && p->protocol == IPPROTO_UDP &&
	    p->destination_port == bpf_htons(gue_port))
		return hf_match_gue(t, data, end);
	return HF_MATCH_NO_TUNNEL;
}

HF_INLINE bool hf_has_local_destination(const struct hf_packet *p)
{
	struct hf_host_address key = hf_host_address(p->destination, p->family);

	return bpf_map_lookup_elem(&local_addresses, &key) != NULL;
}

/* Whether the address is in a prefix that lbhost's options name for this role: node, VIP or
 * backend. */
HF_INLINE bool hf_is_allowed(enum hf_host_role role, const __u32 *address, __u8 family)
{
	struct hf_host_prefix key = {
		.length = HF_HOST_FAMILY_BITS + 128,
		.address = hf_host_address(address, family),
	};

	key.address.family = hf_host_role_family(family, role);
	return bpf_map_lookup_elem(&allowed, &key) != NULL;
}

/* Changes the ECN field of the IP header at `inner` from `old` to `new`. */
HF_INLINE void hf_set_ecn(void *inner, void *end, __u8 family, __u8 old, __u8 new)
{
	struct iphdr *ip = hf_bytes_at(inner, sizeof(*ip), end);

	if (!ip)
		return;
	if (family == 6) {
		/* The traffic class starts in the middle of the first byte. */
		((__u8 *)ip)[1] = (((__u8 *)ip)[1] & ~(HF_ECN_MASK << 4)) | new << 4;
		return;
	}
	ip->tos = (ip->tos & ~HF_ECN_MASK) | new;
	ip->check = hf_checksum_replace(ip->check, bpf_htons(old), bpf_htons(new));
}

/* Combines the outer and the inner ECN field (RFC 6040 section 4.2, figure 4). Returns false if the
 * packet must be dropped. */
HF_INLINE bool hf_combine_ecn(const struct hf_tunnel_offsets *at, const struct hf_packet *inner,
			      void *data, void *end)
{
	__u8 outer_ecn = at->tos & HF_ECN_MASK, inner_ecn = inner->tos & HF_ECN_MASK;

	if (outer_ecn == HF_ECN_CE && inner_ecn == HF_ECN_NONE)
		return false;
	if (inner_ecn == HF_ECN_NONE || inner_ecn == HF_ECN_CE)
		return true;
	if (outer_ecn == HF_ECN_CE || (outer_ecn == HF_ECN_ECT1 && inner_ecn != HF_ECN_ECT1))
		hf_set_ecn(hf_l3_header(inner, data), end, inner->family, inner_ecn, outer_ecn);
	return true;
}

/* Stores in the map `vips` how many bytes the tunnel of this SYN adds. The egress program needs
 * that number to clamp the MSS of the VIP's SYN-ACK (clamp.h). */
HF_INLINE void hf_store_tunnel_overhead(const struct hf_tunnel_offsets *at,
					const struct hf_packet *inner)
{
	struct hf_host_address vip = hf_host_address(inner->destination, inner->family);
	__u32 overhead = at->inner - at->outer;
	const __u32 *known = bpf_map_lookup_elem(&vips, &vip);

	/* Update only on a change, since that takes locks that all CPUs share. */
	if (!known || *known != overhead)
		bpf_map_update_elem(&vips, &vip, &overhead, BPF_ANY);
}

/* Whether the inner packet is itself IPIP or GUE. Nodes never forward a client's tunnel packets, so
 * such a packet must be forged. */
HF_INLINE bool hf_is_nested(const struct hf_packet *inner, enum hf_parsed parsed)
{
	if (parsed == HF_PARSED_FLOW)
		return inner->protocol == IPPROTO_UDP &&
		       inner->destination_port == bpf_htons(gue_port);
	return inner->protocol == IPPROTO_IPIP || inner->protocol == IPPROTO_IPV6;
}

/* Whether the inner source address can be a client's. A client can't have an address that is
 * invalid for any host, nor one of this host, such as the VIP. Only the hairpin's may come back,
 * and hf_hairpin_receive() checks those packets. */
HF_INLINE bool hf_has_valid_source(const struct hf_packet *inner)
{
	struct hf_host_address key = hf_host_address(inner->source, inner->family);

	return hf_is_host_address(inner->source, inner->family) &&
	       (!bpf_map_lookup_elem(&local_addresses, &key) ||
		hf_is_hairpin_source(inner->source, inner->destination, inner->family));
}

/* Whether the inner packet's destination is a VIP. The test keeps a sender that forges a node's
 * address from reaching 127.0.0.1, or hosts behind this one. With --vip, the VIPs are those listed.
 * Without it, the addresses on the loopback device count and, unless `strict`, others that may be
 * VIPs. */
HF_INLINE bool hf_is_for_vip(const struct hf_packet *inner, bool strict)
{
	struct hf_host_address key = hf_host_address(inner->destination, inner->family);
	const __u8 *kind;

	if (!hf_is_host_address(inner->destination, inner->family))
		return false;
	if (has_vip_list)
		return hf_is_allowed(HF_HOST_VIP, inner->destination, inner->family);
	kind = bpf_map_lookup_elem(&local_addresses, &key);
	return kind && *kind >= (strict ? HF_HOST_ON_LOOPBACK : HF_HOST_MAYBE_VIP);
}

/* Whether the tunnel's inner packet is for a VIP. The tunnel's own destination never counts as a
 * VIP. */
HF_INLINE bool hf_carries_vip(const struct hf_packet *outer, const struct hf_packet *inner,
			      bool strict)
{
	return !hf_address_words_equal(inner->destination, outer->destination) &&
	       hf_is_for_vip(inner, strict);
}

enum hf_inner_target { HF_TARGET_UNREADABLE, HF_TARGET_VIP, HF_TARGET_OTHER };

/* Returns an enum hf_inner_target: whether the inner packet is for a VIP. Only its addresses are
 * read, since the tunnel may belong to other software. Not static, so that the verifier checks it
 * once. */
__attribute__((noinline)) int hf_classify_target(hf_context *ctx, const struct hf_tunnel *t,
						 __u32 strict)
{
	void *data = (void *)(long)ctx->data, *end = (void *)(long)ctx->data_end, *l3;
	struct hf_packet inner = { .family = 0 };
	__u32 inner_length;

	if (!t)
		return HF_TARGET_UNREADABLE;
	inner_length = t->outer.length > t->outer_length ? t->outer.length - t->outer_length : 0;
	data = hf_bounded_offset(data, t->outer.l2_length + t->outer_length);
	if (t->inner_protocol == IPPROTO_IPIP && inner_length >= sizeof(struct iphdr) &&
	    (l3 = hf_bytes_at(data, sizeof(struct iphdr), end)))
		hf_copy_ipv4_addresses(&inner, l3);
	else if (t->inner_protocol == IPPROTO_IPV6 && inner_length >= sizeof(struct ipv6hdr) &&
		 (l3 = hf_bytes_at(data, sizeof(struct ipv6hdr), end)))
		hf_copy_ipv6_addresses(&inner, l3);
	else
		return HF_TARGET_UNREADABLE;
	return hf_carries_vip(&t->outer, &inner, strict) ? HF_TARGET_VIP : HF_TARGET_OTHER;
}

/* Parses the inner packet, which must be complete and lie within the outer one. Returns an enum
 * hf_parsed. Not static, so that the verifier checks it once. */
__attribute__((noinline)) int hf_parse_inner(hf_context *ctx, const struct hf_tunnel_offsets *at,
					     struct hf_packet *inner)
{
	void *data = (void *)(long)ctx->data, *end = (void *)(long)ctx->data_end, *l3;
	enum hf_parsed parsed;
	__u32 inner_length;

	if (!at || !inner)
		return HF_PARSED_MALFORMED;
	inner_length = at->end - at->inner;
	hf_packet_clear_optional(inner);
	inner->l2_length = at->inner;
	l3 = hf_l3_header(inner, data);
	parsed = at->inner_protocol == IPPROTO_IPIP ? hf_parse_ipv4(inner, l3, end, inner_length)
						    : hf_parse_ipv6(inner, l3, end, inner_length);
	if (parsed == HF_PARSED_NOT_IP || at->inner + inner->length > at->end)
		return HF_PARSED_MALFORMED;
	return parsed;
}

/* Reads the ports of a first fragment. Returns an enum hf_parsed. Not static, so that the verifier
 * checks it once. */
__attribute__((noinline)) int hf_parse_inner_ports(hf_context *ctx, struct hf_packet *inner)
{
	void *data = (void *)(long)ctx->data, *end = (void *)(long)ctx->data_end;

	return inner ? hf_parse_first_fragment(inner, hf_l3_header(inner, data), end)
		     : HF_PARSED_MALFORMED;
}

/* Like hf_parse_inner(), but treats the first fragment of a TCP segment as a whole segment. */
HF_INLINE enum hf_parsed hf_parse_inner_segment(hf_context *ctx, const struct hf_tunnel_offsets *at,
						struct hf_packet *inner)
{
	const enum hf_parsed parsed = hf_parse_inner(ctx, at, inner);

	if (parsed != HF_PARSED_FRAGMENT || inner->fragment_offset ||
	    inner->protocol != IPPROTO_TCP)
		return parsed;
	return hf_parse_inner_ports(ctx, inner) == HF_PARSED_FLOW ? HF_PARSED_FLOW : parsed;
}

/* Not static, so that the verifier checks it only once. */
__attribute__((noinline)) int hf_remember_syn(__u64 hash)
{
	struct hf_syn_filter *filter = bpf_map_lookup_elem(&syn_filter, &(__u32){ 0 });

	if (filter)
		hf_syn_filter_add(filter, hash, bpf_ktime_get_coarse_ns());
	return 0;
}

/* Records a client's request for a service. */
HF_INLINE void hf_record_syn(hf_context *ctx, const struct hf_packet *syn)
{
	const struct tcphdr *tcp = hf_bytes_at(hf_l4_header(syn, (void *)(long)ctx->data),
					       sizeof(*tcp), (void *)(long)ctx->data_end);

	if (tcp)
		hf_remember_syn(hf_syn_hash(syn, bpf_ntohl(tcp->seq)));
	hf_update_last_syn(syn);
}

#define HF_HOST_NO_DROP HF_HOST_COUNTER_END

/*
 * Checks the inner packet, and prepares it for the host. Returns HF_HOST_NO_DROP, or the enum
 * hf_host_counter that is the reason to drop it. Not static, so that the verifier checks it once,
 * and not once for each form that the outer headers can have.
 */
__attribute__((noinline)) int hf_check_inner(hf_context *ctx, const struct hf_tunnel_offsets *at)
{
	void *data = (void *)(long)ctx->data, *end = (void *)(long)ctx->data_end;
	struct hf_packet inner = { .l4_offset = 0 };
	enum hf_parsed parsed;

	if (!at || at->inner > HF_INNER_OFFSET_MAX)
		return HF_HOST_DROP_MALFORMED;
	parsed = hf_parse_inner_segment(ctx, at, &inner);
	if (parsed == HF_PARSED_MALFORMED)
		return HF_HOST_DROP_MALFORMED;
	if (hf_is_nested(&inner, parsed))
		return HF_HOST_DROP_NESTED;
	if (!hf_has_valid_source(&inner))
		return HF_HOST_DROP_CLIENT;
	if (!hf_combine_ecn(at, &inner, data, end))
		return HF_HOST_DROP_ECN;
	if (inner.protocol == IPPROTO_TCP && inner.tcp_flags & HF_TCP_SYN) {
		hf_store_tunnel_overhead(at, &inner);
		/* A SYN-ACK answers a connection that this host has opened itself. */
		if (!(inner.tcp_flags & HF_TCP_ACK))
			hf_record_syn(ctx, &inner);
	}
	if (inner.protocol == IPPROTO_TCP && parsed == HF_PARSED_FLOW)
		hf_sample_incoming(ctx, &inner);
	if (inner.tcp_flags & HF_TCP_RST)
		hf_report_close(&inner);
	return HF_HOST_NO_DROP;
}

HF_INLINE int hf_drop(enum hf_host_counter reason)
{
	hf_count(reason);
	return XDP_DROP;
}

/* The kernel's BPF_F_ADJ_ROOM_DECAP_* flags for bpf_skb_adjust_room(), which Debian's headers
 * lack. */
#define HF_DECAP_L3_IPV4 (1 << 7)
#define HF_DECAP_L3_IPV6 (1 << 8)
#define HF_DECAP_L4_UDP	 (1 << 10)
#define HF_DECAP_IPXIP4	 (1 << 11)
#define HF_DECAP_IPXIP6	 (1 << 12)

/* Returns the flags for bpf_skb_adjust_room() that name the kind of tunnel being removed, and the
 * family of the inner packet. */
HF_INLINE __u64 hf_decap_flags(const struct hf_tunnel *t)
{
	const __u64 inner = t->inner_protocol == IPPROTO_IPIP ? HF_DECAP_L3_IPV4 : HF_DECAP_L3_IPV6;

	if (t->is_gue)
		return inner | HF_DECAP_L4_UDP;
	return inner | (t->outer.family == 4 ? HF_DECAP_IPXIP4 : HF_DECAP_IPXIP6);
}

HF_INLINE bool hf_remove_outer(hf_context *ctx, const struct hf_tunnel *t)
{
	__be16 protocol =
		t->inner_protocol == IPPROTO_IPIP ? bpf_htons(ETH_P_IP) : bpf_htons(ETH_P_IPV6);

#ifdef HF_IN_TC
	if (kernel_clears_tunnel_mark && t->outer.l2_length == ETH_HLEN)
		return hf_adjust_room(ctx, t->outer_length, protocol, hf_decap_flags(t));
#endif
	return hf_move_l2(ctx, t->outer.l2_length, t->outer_length, protocol);
}

bool has_seen_gue;

/* Removes the outer headers, and counts the packet. Returns XDP's verdict. */
HF_INLINE int hf_strip_tunnel(hf_context *ctx, const struct hf_tunnel *t)
{
	if (t->is_gue && !has_seen_gue)
		has_seen_gue = true;
	if (!hf_remove_outer(ctx, t))
		return hf_drop(HF_HOST_DROP_INTERNAL);
	hf_count(t->is_gue ? HF_HOST_DECAPSULATED_GUE : HF_HOST_DECAPSULATED_IPIP);
	return XDP_PASS;
}

#endif
