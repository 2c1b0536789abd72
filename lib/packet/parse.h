/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * This folder reads and writes packets, for BPF and C alike. Start here, and then read tunnel.h and
 * flow_hash.h.
 *
 * Parses a frame: Ethernet with up to two VLAN tags, IPv4 with options, IPv6 with extension
 * headers, TCP and UDP. It is used by all BPF programs, and by tests and tools in C.
 *
 * In all functions `l3` and `l4` point to the headers of these layers, and `end` points after the
 * last byte that can be read. A frame of up to 9,000 bytes may continue in other buffers, which
 * hold no headers.
 */
#ifndef HF_PACKET_PARSE_H
#define HF_PACKET_PARSE_H

#include <linux/if_ether.h>
#include <linux/ip.h>
#include <linux/ipv6.h>
#include <bpf/bpf_endian.h>
#ifdef __bpf__
#include <linux/in.h>
#include <linux/tcp.h>
#include <linux/udp.h>
#else /* the C library's equivalents, which conflict with the kernel's headers */
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <netinet/udp.h>
#endif

#include "lib/packet/checksum.h"
#include "lib/packet/cursor.h"

#define HF_MAX_VLAN_TAGS 2
/* RFC 8200 section 4.1 names six kinds of extension header, one of which may come twice. */
#define HF_MAX_IPV6_EXTENSIONS 7
/* A bound on the upper layer's offset, which the verifier needs. It is far more than any packet
 * needs. */
#define HF_L4_OFFSET_MAX 0x1fff

/* Every extension header has 8 bytes at least (RFC 8200 section 4). */
#define HF_IPV6_EXTENSION_MIN 8

#define HF_IPV4_FRAGMENT     0x3fff /* MF and the offset, of iphdr.frag_off in host order */
#define HF_IPV4_OFFSET	     0x1fff
#define HF_IPV4_DF	     0x4000
#define HF_IPV6_FRAGMENT     0xfff9 /* M and the offset, of the fragment header's third field */
#define HF_IPV4_OPTION_WORDS 10
/* The maximum number of bytes that a frame can have after its packet. Short frames are padded to 60
 * bytes, and some hardware adds a trailer; both are forwarded with the packet. */
#define HF_PADDING_MAX 64

/* The kernel's numbers, which BPF programs get from no header. */
#define HF_AF_INET	    2
#define HF_AF_INET6	    10
#define HF_LOOPBACK_IFINDEX 1

enum hf_parsed {
	HF_PARSED_FLOW,	    /* TCP or UDP: every field of struct hf_packet is set */
	HF_PARSED_OTHER,    /* IP with another protocol: addresses and protocol are set */
	HF_PARSED_FRAGMENT, /* a part of a datagram: all but ports and flags are set */
	/* More IPv6 extension headers than the parser skips: only addresses are set. */
	HF_PARSED_EXTENSIONS,
	HF_PARSED_MALFORMED, /* lengths, IPv4 checksum or TCP flags are wrong: addresses are set */
	HF_PARSED_NOT_IP,    /* nothing is set */
};

HF_INLINE bool hf_address_words_equal(const __u32 a[4], const __u32 b[4])
{
	return a[0] == b[0] && a[1] == b[1] && a[2] == b[2] && a[3] == b[3];
}

/* Whether the packet may belong to a flow. Packets of protocols other than TCP and UDP have the
 * ports 0. */
HF_INLINE bool hf_has_flow(enum hf_parsed parsed)
{
	return parsed == HF_PARSED_FLOW || parsed == HF_PARSED_OTHER;
}

/*
 * What was read of a packet. Addresses are in network order; an IPv4 address is in word 0, the
 * other words are 0. It has offsets instead of pointers, so a program can pass it to the next one.
 */
struct hf_packet {
	__u32 source[4];
	__u32 destination[4];
	union {
		struct {
			__be16 source_port;
			__be16 destination_port;
		};
		__u32 ports; /* both ports as one word, to load or compare them at once */
	};
	__u16 length; /* length of the IP packet with its header; a frame may be padded beyond it */
	__u16 l2_length;       /* bytes before the IP header: Ethernet header and VLAN tags */
	__u16 l4_offset;       /* offset of the upper layer from the IP header's start */
	__u16 fragment_offset; /* in units of 8 bytes */
	__u32 fragment_id;     /* set only for a fragment */
	__u8 family;	       /* 4 or 6 */
	__u8 protocol;
	__u8 tos; /* type of service, or traffic class: DSCP and ECN */
	__u8 tcp_flags;
};

/* Returns `at` + `offset`, within a bound that the verifier knows. hf_bytes_at() checks how much
 * can be read there. */
HF_INLINE void *hf_bounded_offset(void *at, __u32 offset)
{
	/* Otherwise the compiler drops the mask as redundant, but the verifier needs it. */
	if (!__builtin_constant_p(offset))
		HF_OPAQUE(offset);
	return at + (offset & HF_L4_OFFSET_MAX);
}

/* Returns the packet's IP header in the frame at `data`. */
HF_INLINE void *hf_l3_header(const struct hf_packet *p, void *data)
{
	return hf_bounded_offset(data, p->l2_length);
}

/* Returns the header of the packet's upper layer. */
HF_INLINE void *hf_l4_header(const struct hf_packet *p, void *data)
{
	return hf_bounded_offset(hf_l3_header(p, data), p->l4_offset);
}

/*
 * Returns `number` unchanged, but makes the verifier forget its value. The verifier would otherwise
 * check all later code once for each possible length of the IPv6 extension headers. After this
 * call, it can merge those paths.
 */
#ifdef __bpf__
__attribute__((noinline)) __u32 hf_hide_from_verifier(__u32 number)
{
	HF_OPAQUE(number);
	return number;
}
#else
HF_INLINE __u32 hf_hide_from_verifier(__u32 number)
{
	return number;
}
#endif

/* Returns `to` - `from`. The verifier treats the result as an unknown number, as with
 * hf_hide_from_verifier(), but without the cost of a call. */
HF_INLINE __u32 hf_pointer_distance(const void *from, const void *to)
{
	HF_OPAQUE(to); /* otherwise the compiler replaces the subtraction by its known result */
	return to - from;
}

struct hf_vlan_header {
	__be16 tci;
	__be16 protocol;
};

#define HF_L2_LENGTH_MAX (ETH_HLEN + HF_MAX_VLAN_TAGS * sizeof(struct hf_vlan_header))

struct hf_ipv6_extension {
	__u8 next;
	__u8 length; /* in units of 8 bytes, the first 8 not counted; AH counts in fours */
	__be16 rest;
};

/* Reads two 32-bit words of an address as one 64-bit number, which halves the registers that the
 * hot path needs. BPF can load it from any offset; in C that would be an unaligned access. */
HF_INLINE __u64 hf_get_word_pair(const __u32 *words)
{
#ifdef __bpf__
	typedef __u64 __attribute__((may_alias)) pair;

	return *(const pair *)words;
#else
	return (__u64)words[1] << 32 | words[0];
#endif
}

HF_INLINE void hf_set_word_pair(__u32 *words, __u64 value)
{
#ifdef __bpf__
	typedef __u64 __attribute__((may_alias)) pair;

	*(pair *)words = value;
#else
	words[0] = value;
	words[1] = value >> 32;
#endif
}

/* Clears the fields that the parser does not set for every packet. The compiler may still copy
 * them, and the verifier refuses reads of uninitialised memory. */
HF_INLINE void hf_packet_clear_optional(struct hf_packet *p)
{
	p->l4_offset = 0;
	p->ports = 0;
	p->tcp_flags = 0;
	p->fragment_offset = 0;
	p->fragment_id = 0;
}

/*
 * A bitmap of the valid combinations of FIN (1), SYN (2), RST (4) and ACK (16): bit n is set if the
 * flags n are valid. Every segment but a reset and the first SYN has ACK, and SYN goes with neither
 * FIN nor RST (RFC 9293 section 3.10.7).
 */
#define HF_TCP_VALID_FLAGS                                                                      \
	(1U << HF_TCP_SYN | 1U << HF_TCP_RST | 1U << (HF_TCP_RST | HF_TCP_FIN) |                \
	 1U << HF_TCP_ACK | 1U << (HF_TCP_ACK | HF_TCP_SYN) | 1U << (HF_TCP_ACK | HF_TCP_FIN) | \
	 1U << (HF_TCP_ACK | HF_TCP_RST) | 1U << (HF_TCP_ACK | HF_TCP_RST | HF_TCP_FIN))

HF_INLINE bool hf_tcp_flags_are_valid(__u8 flags)
{
	return HF_TCP_VALID_FLAGS >> (flags & (HF_TCP_FIN | HF_TCP_SYN | HF_TCP_RST | HF_TCP_ACK)) &
	       1;
}

HF_INLINE enum hf_parsed hf_parse_tcp(struct hf_packet *p, void *l4, void *end)
{
	const struct tcphdr *tcp = hf_bytes_at(l4, sizeof(*tcp), end);

	if (!tcp || tcp->doff < 5)
		return HF_PARSED_MALFORMED;
	if (p->l4_offset + tcp->doff * 4U > p->length)
		return HF_PARSED_MALFORMED;
	p->ports = *(const __u32 *)tcp;
	p->tcp_flags = ((__u8 *)tcp)[13];
	return HF_LIKELY(hf_tcp_flags_are_valid(p->tcp_flags)) ? HF_PARSED_FLOW
							       : HF_PARSED_MALFORMED;
}

/* Like bpf_ntohs(), but the verifier knows that the result has 16 bits. Linux 6.1 loses that bound
 * in a byte swap. The mask that restores it is in assembly, since the compiler would optimise an
 * ordinary one away. */
HF_INLINE __u32 hf_ntohs(__be16 number)
{
	__u32 host = bpf_ntohs(number);

#ifdef __bpf__
	asm volatile("%0 &= 0xffff" : "+r"(host));
#endif
	return host;
}

/* Parses the UDP header. `is_whole` is false for a first fragment, where UDP's length field covers
 * all fragments, and so may exceed this packet. */
HF_INLINE enum hf_parsed hf_parse_udp(struct hf_packet *p, void *l4, void *end, bool is_whole)
{
	const struct udphdr *udp = hf_bytes_at(l4, sizeof(*udp), end);
	__u32 length;

	if (!udp || p->l4_offset + sizeof(*udp) > p->length)
		return HF_PARSED_MALFORMED;
	length = hf_ntohs(udp->len);
	if (length < sizeof(*udp) || (is_whole && p->l4_offset + length > p->length))
		return HF_PARSED_MALFORMED;
	p->ports = *(const __u32 *)udp;
	p->tcp_flags = 0;
	return HF_PARSED_FLOW;
}

HF_INLINE enum hf_parsed hf_parse_l4(struct hf_packet *p, void *l4, void *end, bool is_whole)
{
	if (p->protocol == IPPROTO_TCP)
		return hf_parse_tcp(p, l4, end);
	if (p->protocol == IPPROTO_UDP)
		return hf_parse_udp(p, l4, end, is_whole);
	return HF_PARSED_OTHER;
}

/* Returns the sum of the words of the IPv4 options, for the checksum. It is not inlined, so that
 * the verifier continues with one state, however many options there are. */
static __attribute__((noinline)) __u64 hf_sum_ipv4_options(const struct iphdr *ip, void *end)
{
	__u32 words = ip->ihl - 5;
	__u64 sum = 0;

	for (__u32 i = 0; i < HF_IPV4_OPTION_WORDS && i < words; i++) {
		const __u32 *option =
			hf_bytes_at((const __u32 *)(ip + 1) + i, sizeof(*option), end);

		if (!option)
			break;
		sum += *option;
	}
	return sum;
}

/* The sum of the header's words, without its options. */
HF_INLINE __u64 hf_sum_ipv4(const struct iphdr *ip)
{
	const __u32 *word = (const __u32 *)ip;

	return (__u64)word[0] + word[1] + word[2] + word[3] + word[4];
}

/* RFC 1071: the words of a valid header, with its checksum, add up to 0xffff. The header, which is
 * at least 20 bytes, lies within the frame. */
HF_INLINE bool hf_ipv4_checksum_is_valid(const struct iphdr *ip, void *end)
{
	__u64 sum = hf_sum_ipv4(ip);

	if (!HF_LIKELY(ip->ihl <= 5))
		sum += hf_sum_ipv4_options(ip, end);
	return hf_checksum_fold(sum) == 0;
}

HF_INLINE void hf_copy_ipv4_addresses(struct hf_packet *p, const struct iphdr *ip)
{
	p->family = 4;
	hf_set_word_pair(p->source, ip->saddr);
	hf_set_word_pair(p->source + 2, 0);
	hf_set_word_pair(p->destination, ip->daddr);
	hf_set_word_pair(p->destination + 2, 0);
}

/* Whether the frame holds all of the packet, and not much more. `available`: the bytes from the
 * packet's start to the frame's end. */
HF_INLINE bool hf_packet_fits_frame(const struct hf_packet *p, __u32 available)
{
	return (__u64)available - p->length <= HF_PADDING_MAX;
}

/* `available`: the bytes from l3 to the end of the whole frame, in whichever buffer that is. */
HF_INLINE enum hf_parsed hf_parse_ipv4(struct hf_packet *p, void *l3, void *end, __u32 available)
{
	const struct iphdr *ip = hf_bytes_at(l3, sizeof(*ip), end);
	__u32 header;

	if (!ip)
		return HF_PARSED_NOT_IP;
	hf_copy_ipv4_addresses(p, ip);
	p->protocol = ip->protocol;
	p->tos = ip->tos;
	p->length = bpf_ntohs(ip->tot_len);
	header = ip->ihl * 4;
	if (ip->version != 4 || header < sizeof(*ip) || p->length < header)
		return HF_PARSED_MALFORMED;
	if (!hf_packet_fits_frame(p, available) || !hf_ipv4_checksum_is_valid(ip, end))
		return HF_PARSED_MALFORMED;
	p->l4_offset = header;
	if (HF_UNLIKELY(ip->frag_off & bpf_htons(HF_IPV4_FRAGMENT))) {
		p->fragment_id = ip->id;
		p->fragment_offset = bpf_ntohs(ip->frag_off) & HF_IPV4_OFFSET;
		return HF_PARSED_FRAGMENT;
	}
	return hf_parse_l4(p, l3 + header, end, true);
}

HF_INLINE bool hf_is_ipv6_extension(__u8 protocol)
{
	return protocol == IPPROTO_HOPOPTS || protocol == IPPROTO_ROUTING ||
	       protocol == IPPROTO_DSTOPTS || protocol == IPPROTO_AH ||
	       protocol == IPPROTO_FRAGMENT;
}

/* Returns the extension header's length in bytes. */
HF_INLINE __u32 hf_ipv6_extension_length(__u8 protocol, const struct hf_ipv6_extension *x)
{
	if (protocol == IPPROTO_FRAGMENT)
		return 8;
	if (protocol == IPPROTO_AH) /* RFC 4302 section 2.2 */
		return ((__u32)x->length + 2) * 4;
	return ((__u32)x->length + 1) * 8;
}

/* Walks the extension headers from l4 on. Sets l4_offset and protocol to those of the upper layer,
 * and returns HF_PARSED_FLOW if it was found. */
HF_INLINE enum hf_parsed hf_walk_ipv6_extensions(struct hf_packet *p, void *l4, void *end)
{
	for (int i = 0; i <= HF_MAX_IPV6_EXTENSIONS; i++) {
		const struct hf_ipv6_extension *x;
		__u32 length;

		if (!hf_is_ipv6_extension(p->protocol))
			return HF_PARSED_FLOW;
		x = hf_bytes_at(l4, HF_IPV6_EXTENSION_MIN, end);
		if (!x)
			return HF_PARSED_MALFORMED;
		/* RFC 6946: a datagram with a fragment header may still be whole. */
		if (p->protocol == IPPROTO_FRAGMENT && x->rest & bpf_htons(HF_IPV6_FRAGMENT)) {
			p->protocol = x->next;
			p->l4_offset += 8;
			p->fragment_id = *(__u32 *)(x + 1);
			p->fragment_offset = bpf_ntohs(x->rest) >> 3;
			return HF_PARSED_FRAGMENT;
		}
		length = hf_hide_from_verifier(hf_ipv6_extension_length(p->protocol, x)) & 0xfff;
		l4 += length;
		p->l4_offset += length;
		p->protocol = x->next;
	}
	return HF_PARSED_EXTENSIONS;
}

/* Skips the IPv6 extension headers from l3 + l4_offset on, and hides the results from the verifier,
 * so that it continues with one state. l4_offset is then at most HF_L4_OFFSET_MAX, or the result is
 * HF_PARSED_EXTENSIONS. */
HF_INLINE enum hf_parsed hf_skip_ipv6_extensions(struct hf_packet *p, void *l3, void *end)
{
	enum hf_parsed parsed = hf_hide_from_verifier(
		hf_walk_ipv6_extensions(p, hf_bounded_offset(l3, p->l4_offset), end));

	p->l4_offset = hf_hide_from_verifier(p->l4_offset);
	return p->l4_offset > HF_L4_OFFSET_MAX ? HF_PARSED_EXTENSIONS : parsed;
}

/* Finds the flow of a datagram's first fragment. The datagram is malformed if its upper layer's
 * header continues in the next fragment (RFC 1858, RFC 8200 section 4.5). */
HF_INLINE enum hf_parsed hf_parse_first_fragment(struct hf_packet *p, void *l3, void *end)
{
	enum hf_parsed parsed = HF_PARSED_FLOW;

	if (p->family == 6)
		parsed = hf_skip_ipv6_extensions(p, l3, end);
	if (parsed == HF_PARSED_FRAGMENT)
		return HF_PARSED_MALFORMED; /* a fragment in a fragment */
	return parsed == HF_PARSED_FLOW
		       ? hf_parse_l4(p, hf_bounded_offset(l3, p->l4_offset), end, false)
		       : parsed;
}

HF_INLINE void hf_copy_ipv6_addresses(struct hf_packet *p, const struct ipv6hdr *ip)
{
	p->family = 6;
	for (int i = 0; i < 4; i += 2) {
		hf_set_word_pair(p->source + i, hf_get_word_pair(ip->saddr.s6_addr32 + i));
		hf_set_word_pair(p->destination + i, hf_get_word_pair(ip->daddr.s6_addr32 + i));
	}
}

/* The IPv6 counterpart of hf_parse_ipv4(). */
HF_INLINE enum hf_parsed hf_parse_ipv6(struct hf_packet *p, void *l3, void *end, __u32 available)
{
	const struct ipv6hdr *ip = hf_bytes_at(l3, sizeof(*ip), end);
	enum hf_parsed parsed;
	__u16 payload;

	if (!ip)
		return HF_PARSED_NOT_IP;
	hf_copy_ipv6_addresses(p, ip);
	p->protocol = ip->nexthdr;
	p->tos = ip->priority << 4 | ip->flow_lbl[0] >> 4;
	payload = bpf_ntohs(ip->payload_len);
	p->length = payload + sizeof(*ip);
	/* A payload length of 0 means a jumbogram (RFC 2675), which no Ethernet link can carry. */
	if (ip->version != 6 || payload == 0 || p->length < payload ||
	    !hf_packet_fits_frame(p, available))
		return HF_PARSED_MALFORMED;
	p->l4_offset = sizeof(*ip);
	if (p->protocol == IPPROTO_TCP || p->protocol == IPPROTO_UDP)
		return hf_parse_l4(p, l3 + sizeof(*ip), end, true);
	parsed = hf_skip_ipv6_extensions(p, l3, end);
	return parsed == HF_PARSED_FLOW
		       ? hf_parse_l4(p, hf_bounded_offset(l3, p->l4_offset), end, true)
		       : parsed;
}

/* Returns what follows the Ethernet header and its tags, and sets *protocol to its EtherType.
 * Returns NULL if they are not all there. */
HF_INLINE void *hf_parse_ethernet(struct hf_packet *p, void *data, void *end, __be16 *protocol)
{
	const __be16 *ethernet = hf_bytes_at(data, ETH_HLEN, end);
	void *next = data + ETH_HLEN;

	if (!ethernet)
		return NULL;
	/* Not through struct ethhdr: it is packed, so the field would be loaded byte by byte. */
	*protocol = ethernet[ETH_HLEN / 2 - 1];
	hf_packet_clear_optional(p);
	for (int i = 0; i < HF_MAX_VLAN_TAGS; i++) {
		const struct hf_vlan_header *vlan;

		if (HF_LIKELY(*protocol != bpf_htons(ETH_P_8021Q) &&
			      *protocol != bpf_htons(ETH_P_8021AD)))
			break;
		vlan = hf_bytes_at(next, sizeof(*vlan), end);
		if (!vlan)
			return NULL;
		*protocol = vlan->protocol;
		next += sizeof(*vlan);
	}
	p->l2_length = hf_pointer_distance(data, next);
	return next;
}

/* Parses a frame that may continue in other buffers. `length` is that of the whole frame. */
HF_INLINE enum hf_parsed hf_parse_multi_buffer(void *data, void *end, __u32 length,
					       struct hf_packet *p)
{
	__be16 protocol = 0;
	void *l3 = hf_parse_ethernet(p, data, end, &protocol);

	if (l3 && protocol == bpf_htons(ETH_P_IP))
		return hf_parse_ipv4(p, l3, end, length - p->l2_length);
	if (l3 && protocol == bpf_htons(ETH_P_IPV6))
		return hf_parse_ipv6(p, l3, end, length - p->l2_length);
	return HF_PARSED_NOT_IP;
}

/* Parses a frame in one buffer. */
HF_INLINE enum hf_parsed hf_parse(void *data, void *end, struct hf_packet *p)
{
	return hf_parse_multi_buffer(data, end, end - data, p);
}

#endif
