/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Parses a packet into a summary, from its outermost IP header inwards.
 *
 * The packet may be in an skb, in a driver's memory, or in a file. So the file that includes this
 * one defines how to read it: hf_summary_load() copies `length` bytes from the offset `at`, and
 * returns false if they are not all there.
 */
#ifndef HF_PACKET_SUMMARY_PARSE_H
#define HF_PACKET_SUMMARY_PARSE_H

#include "lib/packet/packet_summary.h"

HF_INLINE bool hf_summary_load(const void *frame, __u32 at, void *to, __u32 length);

#define HF_SUMMARY_GUE_WORDS 0x1f /* mask for GUE's first byte: the length of its options */

struct hf_summary_parser {
	/* Addresses, protocol and ports of the innermost packet that was parsed so far. */
	struct hf_packet packet;
	struct hf_packet_summary summary;
	__u32 at;   /* offset in the frame of the IP header, then of what follows it */
	__u16 rest; /* bytes of the packet from `at` on */
	/* The packet is known to be a tunnel's, so UDP is parsed as GUE whatever its port is. */
	bool is_tunnel;
};

/* The EtherType after the VLAN tags. Stores in *at where the packet begins. */
HF_INLINE __be16 hf_summary_ethertype(const void *frame, __u32 *at)
{
	__be16 type = 0;

	*at = ETH_HLEN;
	hf_summary_load(frame, ETH_HLEN - sizeof(type), &type, sizeof(type));
	for (int i = 0; i < HF_MAX_VLAN_TAGS; i++) {
		if (type != bpf_htons(ETH_P_8021Q) && type != bpf_htons(ETH_P_8021AD))
			break;
		if (!hf_summary_load(frame, *at + 2, &type, sizeof(type)))
			return 0;
		*at += 4;
	}
	return type;
}

HF_INLINE bool hf_summary_parse_ipv4(const void *frame, struct hf_summary_parser *r)
{
	struct iphdr ip;

	if (!hf_summary_load(frame, r->at, &ip, sizeof(ip)) || ip.version != 4)
		return false;
	hf_copy_ipv4_addresses(&r->packet, &ip);
	r->packet.protocol = ip.protocol;
	r->rest = bpf_ntohs(ip.tot_len) - ip.ihl * 4;
	r->at += ip.ihl * 4;
	return !(ip.frag_off & bpf_htons(HF_IPV4_OFFSET));
}

/* Extension headers are not walked. */
HF_INLINE bool hf_summary_parse_ipv6(const void *frame, struct hf_summary_parser *r)
{
	struct ipv6hdr ip;

	if (!hf_summary_load(frame, r->at, &ip, sizeof(ip)) || ip.version != 6)
		return false;
	hf_copy_ipv6_addresses(&r->packet, &ip);
	r->packet.protocol = ip.nexthdr;
	r->rest = bpf_ntohs(ip.payload_len);
	r->at += sizeof(ip);
	return true;
}

/* Parses the private data of a GUE header, `words` words at `at`. If its length or kind is unknown,
 * it is ignored, and the tunnel counts as plain GUE. */
HF_INLINE void hf_summary_parse_option(const void *frame, struct hf_packet_summary *g, __u32 at,
				       __u32 words)
{
	const bool is_long = words >= HF_LAST_CHANCE6_WORDS;
	struct hf_last_chance6 option = { 0 };

	/* The length shows the option's layout. One that names a second backend (struct
	 * hf_last_chance4 or 6) may be followed by a token. */
	if (words == HF_ENVELOPE_WORDS || words == HF_LAST_CHANCE4_WORDS ||
	    words == HF_LAST_CHANCE4_WORDS + HF_TOKEN_WORDS) {
		if (!hf_summary_load(frame, at, &option, sizeof(struct hf_last_chance4)))
			return;
	} else if (words == HF_LAST_CHANCE6_WORDS ||
		   words == HF_LAST_CHANCE6_WORDS + HF_TOKEN_WORDS) {
		if (!hf_summary_load(frame, at, &option, sizeof(option)))
			return;
	}
	if (option.kind == HF_ENVELOPE_SECOND_CHANCE && words == HF_ENVELOPE_WORDS) {
		g->tunnel = HF_SUMMARY_SECOND_CHANCE;
		g->hops = ((struct hf_envelope *)&option)->hops;
	} else if (option.kind == HF_ENVELOPE_LAST_CHANCE ||
		   option.kind == HF_ENVELOPE_LAST_CHANCE_QUERY) {
		g->tunnel = HF_SUMMARY_LAST_CHANCE;
		if (is_long)
			g->bits |= HF_SUMMARY_OTHER6;
		g->other =
			is_long ? option.address[1] : ((struct hf_last_chance4 *)&option)->address;
	}
}

/* If there is a tunnel, r->at becomes the inner IP header. Returns the inner protocol, or 0. */
HF_INLINE __u8 hf_summary_unwrap(const void *frame, struct hf_summary_parser *r)
{
	struct hf_packet_summary *g = &r->summary;
	struct {
		struct udphdr udp;
		__u8 words, protocol;
		__be16 flags;
	} h;

	if (r->packet.protocol == IPPROTO_IPIP || r->packet.protocol == IPPROTO_IPV6) {
		g->tunnel = HF_SUMMARY_IPIP;
		return r->packet.protocol;
	}
	if (r->packet.protocol != IPPROTO_UDP || !hf_summary_load(frame, r->at, &h, sizeof(h)) ||
	    (!r->is_tunnel && h.udp.dest != bpf_htons(HF_GUE_PORT)))
		return 0;
	g->tunnel = HF_SUMMARY_GUE;
	h.words &= HF_SUMMARY_GUE_WORDS;
	hf_summary_parse_option(frame, g, r->at + sizeof(h), h.words);
	r->at += sizeof(h) + h.words * 4;
	return h.protocol;
}

/* Reads the ports and TCP's fields. `is_quoted`: the packet is quoted in an ICMP error, which may
 * have only 8 bytes of TCP's header. */
HF_INLINE bool hf_summary_parse_l4(const void *frame, struct hf_summary_parser *r, bool is_quoted)
{
	__u8 protocol = r->packet.protocol;
	struct {
		__be16 source, destination;
		__be32 seq, ack;
		__u8 words, flags; /* the header's length stands in the upper half of `words` */
		__u8 rest[6];
	} tcp = { 0 };

	if (protocol != IPPROTO_TCP && protocol != IPPROTO_UDP)
		return false;
	if (!hf_summary_load(frame, r->at, &tcp, 8))
		return false;
	r->packet.source_port = tcp.source;
	r->packet.destination_port = tcp.destination;
	r->summary.length = r->rest - sizeof(struct udphdr);
	if (protocol == IPPROTO_UDP)
		return true;
	r->summary.seq = bpf_ntohl(tcp.seq);
	if (is_quoted)
		return true;
	if (!hf_summary_load(frame, r->at, &tcp, sizeof(tcp)))
		return false;
	r->summary.ack = bpf_ntohl(tcp.ack);
	r->summary.tcp_flags = tcp.flags;
	r->summary.length = r->rest - (tcp.words >> 4) * 4;
	return true;
}

HF_INLINE bool hf_summary_parse_ip(const void *frame, struct hf_summary_parser *r, bool is_ipv6)
{
	return is_ipv6 ? hf_summary_parse_ipv6(frame, r) : hf_summary_parse_ipv4(frame, r);
}

HF_INLINE bool hf_summary_parse_icmp_error(const void *frame, struct hf_summary_parser *r)
{
	__u8 family = r->packet.family;
	struct hf_icmp icmp;

	if (!hf_is_icmp(&r->packet) || !hf_summary_load(frame, r->at, &icmp, sizeof(icmp)) ||
	    hf_icmp_classify(family, &icmp) != HF_ICMP_IS_ERROR)
		return false;
	r->summary.bits |= HF_SUMMARY_ICMP;
	r->summary.icmp_type = icmp.type;
	r->summary.icmp_code = icmp.code;
	r->at += sizeof(icmp);
	return hf_summary_parse_ip(frame, r, family == 6) && hf_summary_parse_l4(frame, r, true);
}

/*
 * Parses the packet whose IP header is at r->at. The caller zeroes the other fields of `r`, except
 * `is_tunnel`. Returns true if the packet belongs to a flow, or is an ICMP error about one: then
 * r->packet has the flow's addresses and ports. Otherwise r->packet has only the addresses and the
 * protocol, if they could be read.
 */
HF_INLINE bool hf_summary_parse(const void *frame, struct hf_summary_parser *r, bool is_ipv6)
{
	__u8 inner;

	if (!hf_summary_parse_ip(frame, r, is_ipv6))
		return false;
	inner = hf_summary_unwrap(frame, r);
	if (inner) {
		r->summary.outer_source =
			hf_summary_short_address(r->packet.source, r->packet.family);
		r->summary.outer_destination =
			hf_summary_short_address(r->packet.destination, r->packet.family);
		r->summary.bits |= is_ipv6 ? HF_SUMMARY_OUTER6 : 0;
		if (!hf_summary_parse_ip(frame, r, inner == IPPROTO_IPV6))
			return false;
	}
	return hf_summary_parse_l4(frame, r, false) || hf_summary_parse_icmp_error(frame, r);
}

#endif
