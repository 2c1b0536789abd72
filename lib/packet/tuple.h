/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/* Reads and rewrites a packet's addresses and ports in tc, and finds the socket that has them. */
#ifndef HF_PACKET_TUPLE_H
#define HF_PACKET_TUPLE_H

#include "lib/packet/hook.h"
#include "lib/packet/parse.h"

struct hf_tuple {
	__u32 source[4], destination[4]; /* as in struct hf_packet */
	union {
		struct {
			__be16 source_port, destination_port;
		};
		__u32 ports;
	};
	__u8 family, protocol;
	/* `ports` has the ID of a fragmented datagram instead. */
	__u16 is_fragment_id;
};

enum hf_fragment_kind { HF_UNFRAGMENTED, HF_FIRST_FRAGMENT, HF_LATER_FRAGMENT };

/* An IP header, and the one that follows it. Offsets are from the start of the frame. */
struct hf_headers {
	struct hf_tuple tuple;
	__u32 fragment_id;
	__u16 l3_offset, l4_offset;
	__u8 fragment; /* enum hf_fragment_kind */
	__u8 tcp_flags;
};

/* Keeps the compiler from merging the reads of a socket's fields, which the verifier refuses. */
HF_INLINE __u32 hf_opaque_word(__u32 word)
{
	HF_OPAQUE(word);
	return word;
}

HF_INLINE void hf_tuple_reverse(struct hf_tuple *to, const struct hf_tuple *from)
{
	*to = *from;
	__builtin_memcpy(to->source, from->destination, sizeof(to->source));
	__builtin_memcpy(to->destination, from->source, sizeof(to->source));
	to->source_port = from->destination_port;
	to->destination_port = from->source_port;
}

HF_INLINE bool hf_has_ports(const struct hf_headers *h)
{
	return (h->tuple.protocol == IPPROTO_TCP || h->tuple.protocol == IPPROTO_UDP) &&
	       h->fragment != HF_LATER_FRAGMENT;
}

HF_INLINE bool hf_load_ipv4(struct __sk_buff *skb, struct hf_headers *h)
{
	struct iphdr ip;

	if (bpf_skb_load_bytes(skb, h->l3_offset, &ip, sizeof(ip)))
		return false;
	h->tuple.source[0] = ip.saddr;
	h->tuple.destination[0] = ip.daddr;
	h->tuple.protocol = ip.protocol;
	h->l4_offset = h->l3_offset + ip.ihl * 4;
	h->fragment_id = ip.id;
	if (ip.frag_off & bpf_htons(HF_IPV4_FRAGMENT))
		h->fragment = ip.frag_off & bpf_htons(HF_IPV4_OFFSET) ? HF_LATER_FRAGMENT
								      : HF_FIRST_FRAGMENT;
	return true;
}

HF_INLINE bool hf_load_ipv6(struct __sk_buff *skb, struct hf_headers *h)
{
	struct {
		__u8 next, reserved;
		__be16 offset;
		__u32 id;
	} fragment;

	if (bpf_skb_load_bytes(skb, h->l3_offset + offsetof(struct ipv6hdr, nexthdr),
			       &h->tuple.protocol, 1) ||
	    bpf_skb_load_bytes(skb, h->l3_offset + offsetof(struct ipv6hdr, saddr), &h->tuple,
			       2 * sizeof(struct in6_addr)))
		return false;
	h->l4_offset = h->l3_offset + sizeof(struct ipv6hdr);
	if (h->tuple.protocol != IPPROTO_FRAGMENT)
		return true;
	if (bpf_skb_load_bytes(skb, h->l4_offset, &fragment, sizeof(fragment)))
		return false;
	h->tuple.protocol = fragment.next;
	h->l4_offset += sizeof(fragment);
	h->fragment_id = fragment.id;
	h->fragment = bpf_ntohs(fragment.offset) >> 3 ? HF_LATER_FRAGMENT : HF_FIRST_FRAGMENT;
	return true;
}

/* Reads the IP packet at `offset`, which has the frame's family. Returns false if the frame is not
 * IP, or is too short. IPv6 extension headers, but for a fragment's, count as another protocol. */
__attribute__((noinline)) int hf_load_headers(struct __sk_buff *skb, __u32 offset,
					      struct hf_headers *h)
{
	const __be16 ethertype = skb->protocol;

	if (!h || (ethertype != bpf_htons(ETH_P_IP) && ethertype != bpf_htons(ETH_P_IPV6)))
		return false;
	__builtin_memset(h, 0, sizeof(*h));
	h->l3_offset = offset;
	h->tuple.family = ethertype == bpf_htons(ETH_P_IP) ? 4 : 6;
	if (!(h->tuple.family == 4 ? hf_load_ipv4(skb, h) : hf_load_ipv6(skb, h)))
		return false;
	if (!hf_has_ports(h))
		return true;
	/* An ICMP error need not quote the flags. */
	if (h->tuple.protocol == IPPROTO_TCP)
		bpf_skb_load_bytes(skb, h->l4_offset + 13, &h->tcp_flags, 1);
	return !bpf_skb_load_bytes(skb, h->l4_offset, &h->tuple.ports, sizeof(h->tuple.ports));
}

/* The checksum of an upper layer, as bpf_l4_csum_replace() takes it. An offset of 0: none. */
struct hf_checksum_field {
	__u32 offset, flags;
};

/* Replaces an address in the IP header `h`. `new` must be all zero beyond the address. */
HF_INLINE long hf_store_address(struct __sk_buff *skb, const struct hf_headers *h, bool is_source,
				const __u32 *new, struct hf_checksum_field checksum)
{
	const __u32 *old = is_source ? h->tuple.source : h->tuple.destination;
	const __u32 at = h->l3_offset;

	if (hf_address_words_equal(old, new))
		return 0;
	if (checksum.offset &&
	    bpf_l4_csum_replace(skb, checksum.offset, 0,
				bpf_csum_diff((__be32 *)old, 16, (__be32 *)new, 16, 0),
				checksum.flags))
		return -1;
	if (h->tuple.family == 4)
		return bpf_l3_csum_replace(skb, at + offsetof(struct iphdr, check), old[0], new[0],
					   4)
			       ?: bpf_skb_store_bytes(
					  skb,
					  at + (is_source ? offsetof(struct iphdr, saddr)
							  : offsetof(struct iphdr, daddr)),
					  new, 4, 0);
	/* Some NICs report the sum of the whole packet. An IPv6 address changes that, unless a
	 * checksum that has no pseudo-header makes up for it. */
	return bpf_skb_store_bytes(
		skb,
		at + (is_source ? offsetof(struct ipv6hdr, saddr)
				: offsetof(struct ipv6hdr, daddr)),
		new, 16,
		checksum.offset && !(checksum.flags & BPF_F_PSEUDO_HDR) ? 0 : BPF_F_RECOMPUTE_CSUM);
}

HF_INLINE long hf_store_ports(struct __sk_buff *skb, const struct hf_headers *h, __u32 ports,
			      struct hf_checksum_field checksum)
{
	if (ports == h->tuple.ports)
		return 0;
	return bpf_l4_csum_replace(skb, checksum.offset, h->tuple.ports, ports,
				   checksum.flags | sizeof(ports))
		       ?: bpf_skb_store_bytes(skb, h->l4_offset, &ports, sizeof(ports), 0);
}

/* Gives the packet `h` the addresses of `to` and, if it has any, the ports. Returns 0, or nonzero
 * if the packet must be dropped. */
__attribute__((noinline)) int hf_store_tuple(struct __sk_buff *skb, const struct hf_headers *h,
					     const struct hf_tuple *to)
{
	struct hf_checksum_field checksum = { 0, 0 };

	if (!h || !to)
		return -1;
	if (hf_has_ports(h)) {
		const bool is_tcp = h->tuple.protocol == IPPROTO_TCP;

		checksum.offset = h->l4_offset + (is_tcp ? offsetof(struct tcphdr, check)
							 : offsetof(struct udphdr, check));
		/* A UDP checksum of 0 means "none", and stays 0. */
		checksum.flags = is_tcp ? 0 : BPF_F_MARK_MANGLED_0;
		if (hf_store_ports(skb, h, to->ports, checksum))
			return -1;
		checksum.flags |= BPF_F_PSEUDO_HDR;
	}
	return hf_store_address(skb, h, true, to->source, checksum) ||
	       hf_store_address(skb, h, false, to->destination, checksum);
}

enum hf_socket_match {
	HF_NO_SOCKET,
	HF_LISTENING_SOCKET,
	HF_CONNECTED_SOCKET,
	HF_CONNECTED_ON_DEVICE, /* it receives from one interface or VRF only */
};

HF_INLINE enum hf_socket_match hf_release_match(struct bpf_sock *sk, __u32 unconnected_state)
{
	enum hf_socket_match match = HF_LISTENING_SOCKET;

	if (!sk)
		return HF_NO_SOCKET;
	if (sk->state != unconnected_state)
		match = sk->bound_dev_if ? HF_CONNECTED_ON_DEVICE : HF_CONNECTED_SOCKET;
	bpf_sk_release(sk);
	return match;
}

/* Not inlined: the verifier refuses an instruction that reads both kinds of socket. */
static __attribute__((noinline)) int hf_match_udp_socket(struct __sk_buff *skb,
							 struct bpf_sock_tuple *tuple, __u32 size)
{
	return hf_release_match(bpf_sk_lookup_udp(skb, tuple, size, BPF_F_CURRENT_NETNS, 0),
				BPF_TCP_CLOSE);
}

/* Returns an enum hf_socket_match: which socket of this host would receive a packet with this
 * tuple. A UDP socket without a peer counts as listening. */
__attribute__((noinline)) int hf_match_socket(struct __sk_buff *skb, const struct hf_tuple *t)
{
	struct bpf_sock_tuple tuple = {};
	__u32 size = sizeof(tuple.ipv4);

	if (!t)
		return HF_NO_SOCKET;
	if (t->family == 4) {
		tuple.ipv4.saddr = t->source[0];
		tuple.ipv4.daddr = t->destination[0];
		tuple.ipv4.sport = t->source_port;
		tuple.ipv4.dport = t->destination_port;
	} else {
		size = sizeof(tuple.ipv6);
		__builtin_memcpy(&tuple.ipv6, t, sizeof(tuple.ipv6));
	}
	if (t->protocol != IPPROTO_TCP)
		return hf_match_udp_socket(skb, &tuple, size);
	return hf_release_match(bpf_skc_lookup_tcp(skb, &tuple, size, BPF_F_CURRENT_NETNS, 0),
				BPF_TCP_LISTEN);
}

#endif
