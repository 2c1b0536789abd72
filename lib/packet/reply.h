/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/* Builds the replies that Holdfast itself sends to clients from the VIP, such as ICMP errors. The
 * client's frame is rewritten in place: it gets new headers, followed by the beginning of the
 * client's packet. `p` is always that packet. */
#ifndef HF_PACKET_REPLY_H
#define HF_PACKET_REPLY_H

#include "lib/packet/icmp.h"
#include "lib/packet/l2.h"

#define HF_IPV6_MTU_MIN	 1280
#define HF_REPLY_TTL	 64
#define HF_CSUM_DIFF_MAX 512 /* maximum bytes for one call of bpf_csum_diff() */

/* Returns the Internet checksum of `bytes` bytes, plus the partial sum `sum`. `bytes` must be a
 * constant, a multiple of 4, and at most 3 * HF_CSUM_DIFF_MAX. */
HF_INLINE __u16 hf_csum_bytes(void *from, __u32 bytes, __u64 sum)
{
	HF_UNROLL
	for (__u32 at = 0; at < 3 * HF_CSUM_DIFF_MAX; at += HF_CSUM_DIFF_MAX) {
		__u32 left = bytes > at ? bytes - at : 0;

		if (left > HF_CSUM_DIFF_MAX)
			left = HF_CSUM_DIFF_MAX;
		if (left)
			sum += (__u32)bpf_csum_diff(NULL, 0, from + at, left, 0);
	}
	return hf_checksum_fold(sum);
}

/* Trims the packet to the `quote` bytes that the reply quotes, adds `headers` bytes of space in
 * front, and swaps the MAC addresses. Both lengths must be constants. Returns the start of the
 * reply's IP header, or NULL. */
HF_INLINE void *hf_resize_for_reply(hf_context *ctx, const struct hf_packet *p, __u32 quote,
				    __u32 headers)
{
	__be16 protocol = p->family == 4 ? bpf_htons(ETH_P_IP) : bpf_htons(ETH_P_IPV6);
	__u32 l2 = p->l2_length;
	__u64 trimmed_length = l2 + quote;

	if (hf_set_length(ctx, trimmed_length) || !hf_swap_macs(ctx) ||
	    !hf_shift_l2(ctx, l2, -(int)headers, protocol))
		return NULL;
	return hf_bytes_at(hf_l3_header(p, (void *)(long)ctx->data), headers + quote,
			   (void *)(long)ctx->data_end);
}

/* Writes the reply's IPv4 header. `length` includes that header. */
HF_INLINE void hf_write_reply4(struct iphdr *ip, const struct hf_packet *p, __u8 protocol,
			       __u16 length)
{
	__builtin_memset(ip, 0, sizeof(*ip));
	ip->version = 4;
	ip->ihl = 5;
	ip->tot_len = bpf_htons(length);
	ip->frag_off = bpf_htons(HF_IPV4_DF);
	ip->ttl = HF_REPLY_TTL;
	ip->protocol = protocol;
	ip->saddr = p->destination[0];
	ip->daddr = p->source[0];
	ip->check = hf_csum_bytes(ip, sizeof(*ip), 0);
}

/* Writes the reply's IPv6 header. Returns the sum of the pseudo-header, for the checksum of the
 * payload. */
HF_INLINE __u64 hf_write_reply6(struct ipv6hdr *ip, const struct hf_packet *p, __u8 protocol,
				__u16 payload)
{
	__u64 sum = (__u64)bpf_htonl(payload) + bpf_htonl(protocol);

	__builtin_memset(ip, 0, sizeof(*ip));
	ip->version = 6;
	ip->payload_len = bpf_htons(payload);
	ip->nexthdr = protocol;
	ip->hop_limit = HF_REPLY_TTL;
	for (int i = 0; i < 4; i++) {
		ip->saddr.s6_addr32[i] = p->destination[i];
		ip->daddr.s6_addr32[i] = p->source[i];
		sum += (__u64)p->destination[i] + p->source[i];
	}
	return sum;
}

/* Writes the header of an ICMP error. The caller adds the checksum. */
HF_INLINE void hf_write_icmp_error(struct hf_icmp *icmp, __u8 type, __u8 code, __u16 mtu)
{
	__builtin_memset(icmp, 0, sizeof(*icmp));
	icmp->type = type;
	icmp->code = code;
	icmp->mtu = bpf_htons(mtu);
}

#endif
