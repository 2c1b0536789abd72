/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Writes the headers that a tunnel puts in front of a packet: IPv4 or IPv6, and UDP with GUE.
 *
 * The sender stands for the VIP and is not a router, so the inner TTL is not decremented (RFC 2003
 * section 3.1, RFC 2473 section 3.1). No packet can loop: each passes a few senders at most, and
 * each of them sets the outer TTL. Outer IPv4 headers always forbid fragmentation: a tunnel's end
 * does not accept fragments, and RFC 2003 section 3.1 allows this.
 */
#ifndef HF_PACKET_TUNNEL_H
#define HF_PACKET_TUNNEL_H

#include "lib/packet/envelope.h"
#include "lib/packet/parse.h"

#define HF_TUNNEL_VERSION 0x45 /* IPv4, without options */
#define HF_TUNNEL_TTL	  64

/* UDP and GUE, without private data. */
#define HF_GUE_BYTES (sizeof(struct udphdr) + sizeof(struct hf_gue_header))

/* The fields of an outer IP header that differ between packets, except its length. */
struct hf_outer_header {
	__u32 source[4]; /* network order; IPv4: in word 0 */
	__u32 destination[4];
	__u32 flow_label; /* IPv6 */
	__u8 protocol;
	/* 0 for HF_TUNNEL_TTL, or HF_RETURN_TTL to ask the backend to return packets of unknown
	 * connections. */
	__u8 ttl;
	__u8 tos; /* DSCP and ECN: the inner packet's (RFC 6040 section 4.1, normal mode) */
};

/* Writes the outer IPv4 header. `length` is that of the outer packet, in bytes, this header
 * included. The header's id is 0, since a datagram that can't be fragmented needs none (RFC 6864
 * section 4.1). */
HF_INLINE void hf_write_ipv4(struct iphdr *ip, const struct hf_outer_header *o, __u32 length)
{
	__u32 *word = (__u32 *)ip;

	word[4] = o->destination[0];
	word[3] = o->source[0];
	word[0] = bpf_htonl((HF_TUNNEL_VERSION << 24 | o->tos << 16) + length);
	word[1] = bpf_htonl(HF_IPV4_DF);
	/* TTL and protocol, in a little-endian word. */
	word[2] = o->protocol << 8 | o->ttl | HF_TUNNEL_TTL;
	word[2] |= (__u32)hf_checksum_fold(hf_sum_ipv4(ip)) << 16;
}

/* Writes the outer IPv6 header. `payload` is the number of bytes after it. */
HF_INLINE void hf_write_ipv6(struct ipv6hdr *ip, const struct hf_outer_header *o, __u16 payload)
{
	*(__be32 *)ip = bpf_htonl(6U << 28 | (__u32)o->tos << 20 | o->flow_label);
	ip->payload_len = bpf_htons(payload);
	ip->nexthdr = o->protocol;
	ip->hop_limit = o->ttl | HF_TUNNEL_TTL;
	for (int i = 0; i < 4; i++) {
		ip->saddr.s6_addr32[i] = o->source[i];
		ip->daddr.s6_addr32[i] = o->destination[i];
	}
}

/*
 * Writes UDP and GUE headers (variant 0, no control message): HF_GUE_BYTES at `udp`, whose ports
 * the caller writes. `words` of private data follow, then the inner packet of `length` bytes, whose
 * type is `protocol`. There is no UDP checksum: RFC 768 allows this over IPv4, RFC 6935 for tunnels
 * over IPv6, and the inner packet has its own.
 */
HF_INLINE void hf_write_gue(struct udphdr *udp, __u32 words, __u32 length, __u8 protocol)
{
	struct hf_gue_header *gue = (void *)(udp + 1);

	udp->len = bpf_htons(HF_GUE_BYTES + words * 4 + length);
	udp->check = 0;
	gue->version_length_protocol = bpf_htons(words << 8 | protocol);
	gue->flags = 0;
}

#endif
