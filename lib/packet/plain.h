/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * A short cut through parse.h for plain packets: valid, whole, and without IPv4 options or IPv6
 * extension headers. Nearly all packets are like that. For them, these functions return the same as
 * hf_parse(). For all others they return HF_PARSED_MALFORMED, and hf_parse() has to determine what
 * they are. `beyond`: how many bytes of the frame are known to follow `end`.
 */
#ifndef HF_PACKET_PLAIN_H
#define HF_PACKET_PLAIN_H

#include "lib/packet/parse.h"

#define HF_IPV4_PLAIN 0x45 /* the first byte of an IPv4 header without options */

HF_INLINE __u32 hf_plain_available_bytes(void *l3, void *end, __u32 beyond)
{
	__u64 readable = end - l3;

	/* Otherwise clang adds 32 bits to a pointer, which Linux 6.1 refuses. */
	if (!__builtin_constant_p(beyond))
		HF_OPAQUE(readable);
	return readable + beyond;
}

HF_INLINE enum hf_parsed hf_parse_plain_ipv4(struct hf_packet *p, void *l3, void *end, __u32 beyond)
{
	const struct iphdr *ip = hf_bytes_at(l3, sizeof(*ip), end);

	if (!HF_LIKELY(ip && *(const __u8 *)ip == HF_IPV4_PLAIN &&
		       !(ip->frag_off & bpf_htons(HF_IPV4_FRAGMENT)) &&
		       !hf_checksum_fold(hf_sum_ipv4(ip))))
		return HF_PARSED_MALFORMED;
	p->length = bpf_ntohs(ip->tot_len);
	if (!HF_LIKELY(p->length >= sizeof(*ip) &&
		       hf_packet_fits_frame(p, hf_plain_available_bytes(l3, end, beyond))))
		return HF_PARSED_MALFORMED;
	hf_copy_ipv4_addresses(p, ip);
	p->protocol = ip->protocol;
	p->tos = ip->tos;
	p->l4_offset = sizeof(*ip);
	return hf_parse_l4(p, l3 + sizeof(*ip), end, true);
}

HF_INLINE enum hf_parsed hf_parse_plain_ipv6(struct hf_packet *p, void *l3, void *end, __u32 beyond)
{
	const struct ipv6hdr *ip = hf_bytes_at(l3, sizeof(*ip), end);
	enum hf_parsed parsed;

	if (!HF_LIKELY(ip && ip->version == 6))
		return HF_PARSED_MALFORMED;
	p->length = bpf_ntohs(ip->payload_len) + sizeof(*ip);
	if (!HF_LIKELY(p->length > sizeof(*ip) &&
		       hf_packet_fits_frame(p, hf_plain_available_bytes(l3, end, beyond))))
		return HF_PARSED_MALFORMED;
	hf_copy_ipv6_addresses(p, ip);
	p->protocol = ip->nexthdr;
	p->tos = bpf_ntohs(*(const __be16 *)ip) >> 4;
	p->l4_offset = sizeof(*ip);
	parsed = hf_parse_l4(p, l3 + sizeof(*ip), end, true);
	return parsed == HF_PARSED_OTHER && hf_is_ipv6_extension(p->protocol) ? HF_PARSED_MALFORMED
									      : parsed;
}

HF_INLINE enum hf_parsed hf_parse_plain(void *data, void *end, __u32 beyond, struct hf_packet *p)
{
	__be16 protocol = 0;
	void *l3 = hf_parse_ethernet(p, data, end, &protocol);

	if (l3 && protocol == bpf_htons(ETH_P_IP))
		return hf_parse_plain_ipv4(p, l3, end, beyond);
	if (l3 && protocol == bpf_htons(ETH_P_IPV6))
		return hf_parse_plain_ipv6(p, l3, end, beyond);
	return HF_PARSED_MALFORMED;
}

#endif
