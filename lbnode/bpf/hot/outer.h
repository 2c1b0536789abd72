/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Writes the headers that a node puts in front of a packet: the tunnel headers, IPIP or GUE
 * (lib/packet/tunnel.h), and the next hop's Ethernet header. With direct routing there is no tunnel
 * header. Used for clients' packets, and for this node's own health checks.
 */
#ifndef HF_LBNODE_BPF_OUTER_H
#define HF_LBNODE_BPF_OUTER_H

#include "lbnode/bpf/maps/types.h"
#include "lib/packet/tunnel.h"

#define HF_FLOW_LABEL_MASK 0x000fffff
/* The range of GUE source ports, 49152 to 57343. That is only the first half of the dynamic range
 * (RFC 6335), because Azure drops packets from port 65330. */
#define HF_GUE_PORT_MIN	 0xc000
#define HF_GUE_PORT_MASK 0x1fff

/* The facts about the inner packet that the outer header needs. They are copied, because the inner
 * packet has moved by the time the header is written. */
struct hf_inner_info {
	/* Bits of the flow hash. They go into the outer header, so that ECMP and RSS spread the
	 * tunnel's flows. */
	__u32 entropy;
	/* The length of the inner IP packet. */
	__u16 length;
	__u8 tos;
	__u8 family;
	/* The length of the Ethernet header and VLAN tags with which the packet arrived. */
	__u8 l2_length;
	__u8 ttl;	   /* outer TTL; 0: the default */
	__u8 option_words; /* number of 32-bit words of private data after the GUE header */
	/* EtherType for a frame without a tunnel; 0: use that of the packet's family. */
	__be16 ethertype;
};

/* The maximum length of the option, which is the private data after a GUE header, in 32-bit words.
 * The longest option is a last chance: the address of a second backend for the receiver to try, and
 * a token for its reply. Packets to other nodes have a shorter one. */
#define HF_OPTION_WORDS_MAX (HF_LAST_CHANCE6_WORDS + HF_TOKEN_WORDS)
struct hf_gue_option {
	__u32 word[HF_OPTION_WORDS_MAX];
};

/* Whether the backend's address, and so any outer header, is IPv4. */
HF_INLINE bool hf_is_over_ipv4(__u8 encapsulation)
{
	return encapsulation == HF_ENCAP_IPIP_OVER_IPV4 ||
	       encapsulation == HF_ENCAP_GUE_OVER_IPV4 || encapsulation == HF_ENCAP_DIRECT_IPV4;
}

HF_INLINE __be16 hf_ethertype_of(__u8 encapsulation, const struct hf_inner_info *in)
{
	if (in->ethertype)
		return in->ethertype;
	return (hf_is_direct(encapsulation) ? in->family == 4 : hf_is_over_ipv4(encapsulation))
		       ? bpf_htons(ETH_P_IP)
		       : bpf_htons(ETH_P_IPV6);
}

/* Returns the GUE encapsulation of the same family. IPIP can't carry an option, but lbhost, the
 * backend's agent, accepts GUE, too. */
HF_INLINE __u8 hf_as_gue(__u8 encapsulation)
{
	return hf_is_over_ipv4(encapsulation) ? HF_ENCAP_GUE_OVER_IPV4 : HF_ENCAP_GUE_OVER_IPV6;
}

/* Returns the length of the tunnel headers without any option; 0 for direct routing. */
HF_INLINE __u32 hf_outer_length(__u8 encapsulation)
{
	switch (encapsulation) {
	case HF_ENCAP_IPIP_OVER_IPV4:
		return sizeof(struct iphdr);
	case HF_ENCAP_IPIP_OVER_IPV6:
		return sizeof(struct ipv6hdr);
	case HF_ENCAP_GUE_OVER_IPV4:
		return sizeof(struct iphdr) + HF_GUE_BYTES;
	case HF_ENCAP_GUE_OVER_IPV6:
		return sizeof(struct ipv6hdr) + HF_GUE_BYTES;
	default:
		return 0;
	}
}

/* Writes the outer IPv4 header. The flow's entropy fills the free bits of the source address. */
HF_INLINE void hf_write_ipv4_to(struct iphdr *ip, const struct hf_backend *backend,
				const struct hf_inner_info *in, __u8 protocol, __u32 length)
{
	const struct hf_outer_header o = {
		.source = { backend->source[0] | (in->entropy & backend->entropy_mask) },
		.destination = { backend->address[0] },
		.protocol = protocol,
		.tos = in->tos,
		.ttl = in->ttl,
	};

	hf_write_ipv4(ip, &o, length);
}

/* Writes the outer IPv6 header. Both the source address and the flow label (RFC 6438) carry the
 * flow's entropy. */
HF_INLINE void hf_write_ipv6_to(struct ipv6hdr *ip, const struct hf_backend *backend,
				const struct hf_inner_info *in, __u8 protocol, __u16 payload)
{
	const __u32 *from = backend->source, *to = backend->address;
	const struct hf_outer_header o = {
		.source = { from[0], from[1], from[2],
			    from[3] | (in->entropy & backend->entropy_mask) },
		.destination = { to[0], to[1], to[2], to[3] },
		.flow_label = in->entropy & HF_FLOW_LABEL_MASK,
		.protocol = protocol,
		.tos = in->tos,
		.ttl = in->ttl,
	};

	hf_write_ipv6(ip, &o, payload);
}

HF_INLINE void hf_write_gue_to(struct udphdr *udp, const struct hf_backend *backend,
			       const struct hf_inner_info *in)
{
	udp->source = bpf_htons(HF_GUE_PORT_MIN | (in->entropy & HF_GUE_PORT_MASK));
	udp->dest = backend->gue_port;
	hf_write_gue(udp, in->option_words, in->length,
		     in->family == 4 ? IPPROTO_IPIP : IPPROTO_IPV6);
}

/* Writes the outer header at `out`, in front of the inner packet. Returns false if there is no room
 * for it. This never happens, but the verifier requires the check. */
HF_INLINE bool hf_write_outer(void *out, void *end, const struct hf_backend *backend,
			      __u8 encapsulation, const struct hf_inner_info *in, __u32 outer_len)
{
	__u8 ip_in_ip = in->family == 4 ? IPPROTO_IPIP : IPPROTO_IPV6;

	switch (encapsulation) {
	case HF_ENCAP_IPIP_OVER_IPV4:
		out = hf_bytes_at(out, sizeof(struct iphdr), end);
		if (!out)
			return false;
		hf_write_ipv4_to(out, backend, in, ip_in_ip, in->length + outer_len);
		return true;
	case HF_ENCAP_IPIP_OVER_IPV6:
		out = hf_bytes_at(out, sizeof(struct ipv6hdr), end);
		if (!out)
			return false;
		hf_write_ipv6_to(out, backend, in, ip_in_ip, in->length);
		return true;
	case HF_ENCAP_GUE_OVER_IPV4:
		out = hf_bytes_at(out, sizeof(struct iphdr) + HF_GUE_BYTES, end);
		if (!out)
			return false;
		hf_write_ipv4_to(out, backend, in, IPPROTO_UDP, in->length + outer_len);
		hf_write_gue_to(out + sizeof(struct iphdr), backend, in);
		return true;
	case HF_ENCAP_GUE_OVER_IPV6:
		out = hf_bytes_at(out, sizeof(struct ipv6hdr) + HF_GUE_BYTES, end);
		if (!out)
			return false;
		hf_write_ipv6_to(out, backend, in, IPPROTO_UDP,
				 in->length + HF_GUE_BYTES + in->option_words * 4);
		hf_write_gue_to(out + sizeof(struct ipv6hdr), backend, in);
		return true;
	default:
		return true;
	}
}

/* Writes the Ethernet header at `data`, and returns the address after it. It writes whole words,
 * because packed structs would be written byte by byte. */
HF_INLINE void *hf_write_untagged(void *data, const struct hf_nexthop *nexthop, __be16 protocol)
{
	const __u32 *from = (const __u32 *)nexthop->macs;
	__be16 *type = data + 2 * ETH_ALEN;
	__u32 *macs = data;

	for (int i = 0; i < 3; i++)
		macs[i] = from[i];
	*type = protocol;
	return data + ETH_HLEN;
}

/* Writes the Ethernet header and the next hop's VLAN tags, and returns the address after them. */
HF_INLINE void *hf_write_ethernet(void *data, const struct hf_nexthop *nexthop, __be16 protocol)
{
	struct hf_vlan_header *vlan = hf_write_untagged(data, nexthop, protocol);
	__be16 *type = data + 2 * ETH_ALEN;

	if (HF_LIKELY(!nexthop->vlan_tags))
		return vlan;
	*type = nexthop->vlan[0].protocol;
	vlan->tci = nexthop->vlan[0].tci;
	vlan->protocol = protocol;
	if (nexthop->vlan_tags == 1)
		return vlan + 1;
	vlan->protocol = nexthop->vlan[1].protocol;
	vlan[1].tci = nexthop->vlan[1].tci;
	vlan[1].protocol = protocol;
	return vlan + 2;
}

/* Writes `words` words of the option at `at`, between the GUE header and the inner packet. Returns
 * false if the frame is too short. */
HF_INLINE bool hf_write_option(void *at, void *end, const struct hf_gue_option *option, __u32 words)
{
	for (__u32 i = 0; i < HF_OPTION_WORDS_MAX && i < words; i++) {
		__u32 *word = hf_bytes_at(at + i * sizeof(*word), sizeof(*word), end);

		if (!word)
			return false;
		*word = option->word[i];
	}
	return true;
}

#endif
