/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/* Makes one frame a packet of many flows, which differ in source address and port. */
#ifndef HF_TESTS_BPF_SCATTER_H
#define HF_TESTS_BPF_SCATTER_H

#include "lib/packet/parse.h"

const volatile __u32 source_offset; /* of the source address's last 4 bytes in the frame */
const volatile __u32 port_offset;   /* of the source port */
const volatile __u32 id_offset;	    /* of the IPv4 id, which keeps the header's checksum good */
const volatile __u32 flows = 1;	    /* how many to cycle through, in a scattered order */
const volatile __u32 vips;	    /* consecutive ones, from the frame's on, which ends in .0.0 */
const volatile __u32 syn_each;	    /* one of so many packets begins a further flow; 0: none */

bool is_random; /* else flows always come in the same order, which some tables like better */

/* MurmurHash3's finalizer, which is in the public domain. */
HF_INLINE __u32 shuffle(__u32 number)
{
	number = (number ^ number >> 16) * 0x85ebca6bU;
	number = (number ^ number >> 13) * 0xc2b2ae35U;
	return number ^ number >> 16;
}

/* Puts 16 bits into the word that has them, which is written whole, as its readers take it: a
 * processor waits where one read needs several writes, which a device's never do. */
HF_INLINE void write_half(void *word, bool second, __be16 half)
{
	__u32 old = *(__u32 *)word;

	*(__u32 *)word = second ? (old & 0xffff) | (__u32)half << 16 : (old & 0xffff0000) | half;
}

/* The number's bits fill 16 bits of the source address and 12 of the port: 2^28 flows. Few flows
 * have different ports, too, for where the port alone tells them apart: in an error's quote. There
 * it is the second one. */
HF_INLINE bool choose_flow(struct xdp_md *ctx, __u32 number)
{
	void *data = (void *)(long)ctx->data, *end = (void *)(long)ctx->data_end;
	const bool is_syn = syn_each && number % syn_each == 0;
	/* An odd multiplier visits every flow once, neighbours far apart. */
	const __u32 scattered = is_random ? shuffle(number) : number * 2654435761U;
	const __u32 flow = is_syn ? scattered >> 4 | flows : scattered & (flows - 1);
	__u32 sum = flow & 0xffff;
	__u32 at = source_offset, id = id_offset, second = (port_offset - ETH_HLEN) & 2;
	__u32 ports = port_offset - second;

	if (at > 64 || ports > 64 || id > 64 || data + at + 8 > end || data + ports + 4 > end ||
	    data + id + 4 > end)
		return false;
	*(__be32 *)(data + at) = bpf_htonl(0xc0000000 | (flow & 0xffff));
	if (vips > 1) { /* other cases must not pay for this: builds are compared by them */
		const __u32 vip = (__u64)(flow * 0x85ebca6bU) * vips >> 32;

		write_half(data + at + 4, true, bpf_htons(vip));
		sum += vip + ((sum + vip) >> 16);
	}
	write_half(data + id, false, bpf_htons(~sum));
	write_half(data + ports, second, bpf_htons(1024 + ((flow >> 16 ^ flow) & 0xfff)));
	if (syn_each && data + ports + 16 <= end)
		write_half(data + ports + 12, false,
			   bpf_htons(0x5000 | (is_syn ? HF_TCP_SYN : HF_TCP_ACK)));
	return true;
}

#endif
