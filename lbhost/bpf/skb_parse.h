/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/* Parses packets in tc programs. */
#ifndef HF_LBHOST_BPF_SKB_PARSE_H
#define HF_LBHOST_BPF_SKB_PARSE_H

#include "lib/packet/hook.h"
#include "lib/packet/parse.h"

/* Returns the protocol of an IPv4 packet that has no VLAN tag, has no options and is no fragment.
 * Returns 0 for any other packet. Nothing else is checked. */
HF_INLINE __u8 hf_peek_at_protocol(void *data, void *end)
{
	const __be16 *frame = hf_bytes_at(data, ETH_HLEN + sizeof(struct iphdr), end);
	const struct iphdr *ip;

	if (!frame || frame[ETH_HLEN / 2 - 1] != bpf_htons(ETH_P_IP))
		return 0;
	ip = (const void *)frame + ETH_HLEN;
	return ip->ihl == 5 && !(ip->frag_off & bpf_htons(HF_IPV4_FRAGMENT)) ? ip->protocol : 0;
}

/* Reads the addresses of a packet, and the offset of its transport header. Returns false if it has
 * no such header, like all fragments but the first. hf_parse() can't be used here, because packets
 * that GRO has merged, or that GSO will split, may be too long for the length field of an IP
 * header. */
HF_INLINE bool hf_parse_skb(struct __sk_buff *skb, struct hf_packet *p)
{
	void *data = (void *)(long)skb->data, *end = (void *)(long)skb->data_end, *l3;
	const struct ipv6hdr *ipv6;
	const struct iphdr *ipv4;
	enum hf_parsed parsed;
	__be16 protocol = 0;

	l3 = hf_parse_ethernet(p, data, end, &protocol);
	if (l3 && protocol == bpf_htons(ETH_P_IP)) {
		ipv4 = hf_bytes_at(l3, sizeof(*ipv4), end);
		if (!ipv4 || ipv4->frag_off & bpf_htons(HF_IPV4_OFFSET))
			return false;
		hf_copy_ipv4_addresses(p, ipv4);
		p->protocol = ipv4->protocol;
		p->l4_offset = ipv4->ihl * 4;
		return true;
	}
	if (!l3 || protocol != bpf_htons(ETH_P_IPV6))
		return false;
	ipv6 = hf_bytes_at(l3, sizeof(*ipv6), end);
	if (!ipv6)
		return false;
	hf_copy_ipv6_addresses(p, ipv6);
	p->protocol = ipv6->nexthdr;
	p->l4_offset = sizeof(*ipv6);
	parsed = hf_skip_ipv6_extensions(p, l3, end);
	if (parsed == HF_PARSED_FRAGMENT && !p->fragment_offset)
		parsed = hf_skip_ipv6_extensions(p, l3, end);
	return parsed == HF_PARSED_FLOW;
}

/* Reads the ports of a packet that hf_parse_skb() has parsed. Returns false unless it is TCP or
 * UDP. */
HF_INLINE bool hf_read_skb_ports(struct __sk_buff *skb, struct hf_packet *p)
{
	return (p->protocol == IPPROTO_TCP || p->protocol == IPPROTO_UDP) &&
	       !bpf_skb_load_bytes(skb, p->l2_length + p->l4_offset, &p->ports, sizeof(p->ports));
}

#endif
