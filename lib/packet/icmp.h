/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * ICMP and ICMPv6: echo requests, and errors with the packet that they quote (RFC 792, RFC 1122
 * section 3.2.2, RFC 4443).
 */
#ifndef HF_PACKET_ICMP_H
#define HF_PACKET_ICMP_H

#include "lib/packet/parse.h"

#define HF_ICMP4_ECHO_REPLY    0
#define HF_ICMP4_UNREACHABLE   3
#define HF_ICMP4_TOO_BIG_CODE  4 /* "fragmentation needed and DF set" */
#define HF_ICMP4_ECHO	       8
#define HF_ICMP4_TIME_EXCEEDED 11
#define HF_ICMP4_BAD_PARAMETER 12
#define HF_ICMP6_UNREACHABLE   1
#define HF_ICMP6_TOO_BIG       2
#define HF_ICMP6_BAD_PARAMETER 4
#define HF_ICMP6_ECHO	       128
#define HF_ICMP6_ECHO_REPLY    129

/* RFC 792: an error quotes at least this many bytes of the upper layer, which include the ports. */
#define HF_ICMP_QUOTED_L4 8

struct hf_icmp {
	__u8 type, code;
	__u16 checksum;
	__be16 rest;
	/* The MTU in IPv4's "fragmentation needed". In ICMPv6's "packet too big" it has 32 bits, of
	 * which `rest` is the upper half. */
	__be16 mtu;
};

enum hf_icmp_kind {
	HF_ICMP_OTHER,
	HF_ICMP_IS_ECHO, /* an echo request, not a reply */
	HF_ICMP_IS_ERROR,
};

HF_INLINE bool hf_is_icmp(const struct hf_packet *p)
{
	return p->protocol == (p->family == 4 ? IPPROTO_ICMP : IPPROTO_ICMPV6);
}

HF_INLINE enum hf_icmp_kind hf_icmp_classify(__u8 family, const struct hf_icmp *icmp)
{
	if (family == 4) {
		switch (icmp->type) {
		case HF_ICMP4_ECHO:
			return icmp->code == 0 ? HF_ICMP_IS_ECHO : HF_ICMP_OTHER;
		case HF_ICMP4_UNREACHABLE:
		case HF_ICMP4_TIME_EXCEEDED:
		case HF_ICMP4_BAD_PARAMETER:
			return HF_ICMP_IS_ERROR;
		default:
			return HF_ICMP_OTHER;
		}
	}
	if (icmp->type == HF_ICMP6_ECHO)
		return icmp->code == 0 ? HF_ICMP_IS_ECHO : HF_ICMP_OTHER;
	return icmp->type >= HF_ICMP6_UNREACHABLE && icmp->type <= HF_ICMP6_BAD_PARAMETER
		       ? HF_ICMP_IS_ERROR
		       : HF_ICMP_OTHER;
}

HF_INLINE enum hf_parsed hf_parse_quoted_ipv4(struct hf_packet *quoted, void *l3, void *end)
{
	const struct iphdr *ip = hf_bytes_at(l3, sizeof(*ip), end);

	if (!ip || ip->version != 4 || ip->ihl < 5)
		return HF_PARSED_MALFORMED;
	hf_copy_ipv4_addresses(quoted, ip);
	quoted->protocol = ip->protocol;
	quoted->l4_offset = ip->ihl * 4;
	if (ip->frag_off & bpf_htons(HF_IPV4_OFFSET))
		return HF_PARSED_FRAGMENT;
	return HF_PARSED_FLOW;
}

HF_INLINE enum hf_parsed hf_parse_quoted_ipv6(struct hf_packet *quoted, void *l3, void *end)
{
	const struct ipv6hdr *ip = hf_bytes_at(l3, sizeof(*ip), end);
	enum hf_parsed parsed;

	if (!ip || ip->version != 6)
		return HF_PARSED_MALFORMED;
	hf_copy_ipv6_addresses(quoted, ip);
	quoted->protocol = ip->nexthdr;
	quoted->l4_offset = sizeof(*ip);
	parsed = hf_skip_ipv6_extensions(quoted, l3, end);
	if (parsed == HF_PARSED_FRAGMENT && quoted->fragment_offset == 0)
		parsed = hf_skip_ipv6_extensions(quoted, l3, end);
	return parsed;
}

/*
 * Parses the packet that is quoted inside the ICMP error `p`, whose frame is at `data`. Sets the
 * addresses, protocol and ports of `quoted`. Lengths and checksum are not checked, because a quoted
 * packet is usually truncated. Returns HF_PARSED_OTHER if it is neither TCP nor UDP, and
 * HF_PARSED_MALFORMED if it ends before the ports.
 */
HF_INLINE enum hf_parsed hf_parse_quoted(const struct hf_packet *p, void *data, void *end,
					 struct hf_packet *quoted)
{
	void *l3 = hf_l4_header(p, data) + sizeof(struct hf_icmp);
	/* The quoted packet's offset from the outer IP header. */
	__u32 at = p->l4_offset + sizeof(struct hf_icmp);
	enum hf_parsed parsed;
	const __be16 *ports;

	hf_packet_clear_optional(quoted);
	quoted->l2_length = p->l2_length + at;
	parsed = p->family == 4 ? hf_parse_quoted_ipv4(quoted, l3, end)
				: hf_parse_quoted_ipv6(quoted, l3, end);
	if (parsed != HF_PARSED_FLOW)
		return parsed;
	if (quoted->protocol != IPPROTO_TCP && quoted->protocol != IPPROTO_UDP)
		return HF_PARSED_OTHER;
	ports = hf_bytes_at(hf_bounded_offset(l3, quoted->l4_offset), HF_ICMP_QUOTED_L4, end);
	if (!ports || at + quoted->l4_offset + HF_ICMP_QUOTED_L4 > p->length)
		return HF_PARSED_MALFORMED;
	quoted->ports = (__u32)ports[1] << 16 | ports[0];
	return HF_PARSED_FLOW;
}

/* Swaps source and destination, to get the flow that a packet in the other direction belongs to. */
HF_INLINE void hf_reverse_tuple(struct hf_packet *p)
{
	for (int i = 0; i < 4; i += 2) {
		__u64 pair = hf_get_word_pair(p->source + i);

		hf_set_word_pair(p->source + i, hf_get_word_pair(p->destination + i));
		hf_set_word_pair(p->destination + i, pair);
	}
	p->ports = p->ports << 16 | p->ports >> 16;
}

#endif
