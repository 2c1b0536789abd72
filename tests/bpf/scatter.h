/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/* Makes one frame a packet of many flows, which differ in source address and port. */
#ifndef HF_TESTS_BPF_SCATTER_H
#define HF_TESTS_BPF_SCATTER_H

#include "lib/packet/parse.h"

const volatile __u32 source_offset; /* of the source address's last 4 bytes in the frame */
const volatile __u32 port_offset;   /* of the source port */
const volatile __u32 id_offset;	    /* of the IPv4 id, which keeps the checksum good; 0: IPv6 */
const volatile __u32 flows = 1;	    /* how many to cycle through, in a scattered order */
const volatile __u32 vips;	    /* consecutive ones, from the frame's on, which ends in .0.0 */
const volatile __u32 syn_each;	    /* one of so many packets begins a further flow; 0: none */
const volatile bool are_short;	    /* each flow has SHORT_PACKETS, from its SYN to its end */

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

/* As a client sends them for one request: SYN, ACK, the request, ACK, FIN, ACK. */
#define SHORT_PACKETS 6
#define SHORT_FIN     4
#define SHORT_APART   1024 /* connections begin between two packets of one */

struct scattered {
	__u32 flow;
	__u8 tcp_flags;
};

/* An odd multiplier visits every flow once, neighbours far apart. */
HF_INLINE __u32 in_fixed_order(__u32 number)
{
	return number * 2654435761U;
}

HF_INLINE struct scattered scatter_short(__u32 number)
{
	const __u32 step = number % SHORT_PACKETS;
	const __u32 flow = in_fixed_order(number / SHORT_PACKETS - step * SHORT_APART);
	const __u8 later = step == SHORT_FIN ? HF_TCP_FIN | HF_TCP_ACK : HF_TCP_ACK;

	return (struct scattered){ flow & (flows - 1), step ? later : HF_TCP_SYN };
}

HF_INLINE struct scattered scatter_long(__u32 number)
{
	const __u32 flow = is_random ? shuffle(number) : in_fixed_order(number);

	if (syn_each && number % syn_each == 0)
		return (struct scattered){ flow >> 4 | flows, HF_TCP_SYN };
	return (struct scattered){ flow & (flows - 1), HF_TCP_ACK };
}

/* Replaces the last 4 bytes of an address. Readers take those of IPv6 with the 4 before them. */
HF_INLINE void write_address_end(void *at, __be32 value)
{
	__u64 pair = (__u64)value << 32;

	if (id_offset) {
		*(__be32 *)at = value;
		return;
	}
	pair |= *(__u32 *)(at - 4);
	HF_OPAQUE(pair);
	hf_set_word_pair(at - 4, pair);
}

/* The number's bits fill 16 bits of the source address and 12 of the port: 2^28 flows. Few flows
 * have different ports, too, for where the port alone tells them apart: in an error's quote. There
 * it is the second one. */
HF_INLINE bool choose_flow(struct xdp_md *ctx, __u32 number)
{
	void *data = (void *)(long)ctx->data, *end = (void *)(long)ctx->data_end;
	const struct scattered s = are_short ? scatter_short(number) : scatter_long(number);
	const __u32 from = source_offset, to = from + (id_offset ? 4 : 16), id = id_offset;
	const __u32 second = (port_offset - ETH_HLEN) & 2, ports = port_offset - second;
	__u32 sum = s.flow & 0xffff;

	if (!hf_bytes_at(data, ports + 4, end))
		return false;
	write_address_end(data + from, bpf_htonl(0xc0000000 | (s.flow & 0xffff)));
	if (vips > 1) { /* other cases must not pay for this: builds are compared by them */
		const __u32 vip = (__u64)(s.flow * 0x85ebca6bU) * vips >> 32;

		write_address_end(data + to, *(__u16 *)(data + to) | bpf_htonl(vip));
		sum += vip + ((sum + vip) >> 16);
	}
	if (id)
		write_half(data + id, false, bpf_htons(~sum));
	write_half(data + ports, second, bpf_htons(1024 + ((s.flow >> 16 ^ s.flow) & 0xfff)));
	if ((syn_each || are_short) && data + ports + 16 <= end)
		write_half(data + ports + 12, false, bpf_htons(0x5000 | s.tcp_flags));
	return true;
}

#endif
