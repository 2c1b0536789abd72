/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/* Moving a frame's Ethernet header and VLAN tags. */
#ifndef HF_PACKET_L2_H
#define HF_PACKET_L2_H

#include <linux/version.h>
#include "lib/packet/hook.h"
#include "lib/packet/parse.h"

/* The most bytes of headers that a frame can have: Ethernet, a node-to-node GUE tunnel over IPv6,
 * and in it IPv6 and TCP with all of their options. */
#define HF_HEADERS_MAX 224

#ifdef HF_IN_TC
/* Not needed in tc, where the Ethernet header can always be read. */
#define hf_pull_headers(ctx) false
#else
extern int LINUX_KERNEL_VERSION __kconfig;
extern int bpf_xdp_pull_data(struct xdp_md *ctx, __u32 length) __ksym __weak;

/*
 * Some drivers leave the first buffer empty, and put even the smallest frame into the next one:
 * mlx5 does if the MTU is large. Programs can read only the first buffer through pointers, so this
 * moves the headers there. Returns true if it did; then all pointers into the packet are invalid.
 * Kernels before Linux 6.18 can't do this: the daemons then name the setting that helps
 * (lib/nic/nic.h).
 */
HF_INLINE bool hf_pull_headers(struct xdp_md *ctx)
{
	__u64 length;

	if (LINUX_KERNEL_VERSION < KERNEL_VERSION(6, 18, 0) ||
	    hf_bytes_at((void *)(long)ctx->data, ETH_HLEN, (void *)(long)ctx->data_end))
		return false;
	length = bpf_xdp_get_buff_len(ctx);
	return bpf_xdp_pull_data(ctx, length < HF_HEADERS_MAX ? length : HF_HEADERS_MAX) == 0;
}
#endif

/* Returns how many bytes of the frame lie after data_end, in other buffers. In XDP this is always
 * 0: the fast path handles only frames in one buffer. */
#ifdef HF_IN_TC
HF_INLINE __u32 hf_bytes_beyond_data_end(const struct __sk_buff *skb)
{
	__u64 readable = hf_pointer_distance((void *)(long)skb->data, (void *)(long)skb->data_end);

	/* Otherwise clang adds the length to a pointer, which Linux 6.1 refuses. */
	HF_OPAQUE(readable);
	return skb->len - readable;
}
#else
#define hf_bytes_beyond_data_end(ctx) 0
#endif

/* Parses a frame that may span several buffers. The fast path uses hf_parse() instead, which saves
 * the helper call for the frame's length. */
HF_INLINE enum hf_parsed hf_parse_frame(hf_context *ctx, struct hf_packet *p)
{
	return hf_parse_multi_buffer((void *)(long)ctx->data, (void *)(long)ctx->data_end,
				     hf_frame_length(ctx), p);
}

struct hf_l2 {
	__be16 word[HF_L2_LENGTH_MAX / 2];
};

/* Does the work of hf_shift_l2() for one header length. `length` must be a compile-time constant,
 * for the copies and the verifier. */
HF_INLINE bool hf_shift_l2_fixed(hf_context *ctx, __u32 length, int by, __be16 protocol)
{
	void *data = hf_bytes_at((void *)(long)ctx->data, length, (void *)(long)ctx->data_end);
	struct hf_l2 l2;

	if (!data)
		return false;
	__builtin_memcpy(&l2, data, length);
	if (hf_adjust_head(ctx, by))
		return false;
	data = hf_bytes_at((void *)(long)ctx->data, length, (void *)(long)ctx->data_end);
	if (!data)
		return false;
	l2.word[length / 2 - 1] = protocol;
	__builtin_memcpy(data, &l2, length);
	return true;
}

/*
 * Removes `by` bytes between the Ethernet header and the packet, or inserts them if `by` is
 * negative, by moving that header. With its VLAN tags the header has `length` bytes. Sets its
 * EtherType to `protocol`. All pointers into the packet become invalid. Returns false if the kernel
 * refused. In tc it can only insert, and only in a frame that is sent at once.
 */
HF_INLINE bool hf_shift_l2(hf_context *ctx, __u32 length, int by, __be16 protocol)
{
	const __u32 tag = sizeof(struct hf_vlan_header);

	switch (length) {
	case ETH_HLEN:
		return hf_shift_l2_fixed(ctx, ETH_HLEN, by, protocol);
	case ETH_HLEN + tag:
		return hf_shift_l2_fixed(ctx, ETH_HLEN + tag, by, protocol);
	default:
		return hf_shift_l2_fixed(ctx, ETH_HLEN + 2 * tag, by, protocol);
	}
}

#ifdef HF_IN_TC
/* Removes `by` bytes behind the Ethernet header, or adds them if that is negative, and sets the
 * EtherType. `flags` are those of bpf_skb_adjust_room(). */
HF_INLINE bool hf_adjust_room(struct __sk_buff *skb, int by, __be16 protocol, __u64 flags)
{
	__be16 *frame;

	if (by && bpf_skb_adjust_room(skb, -by, BPF_ADJ_ROOM_MAC, BPF_F_ADJ_ROOM_FIXED_GSO | flags))
		return false;
	frame = hf_bytes_at((void *)(long)skb->data, ETH_HLEN, (void *)(long)skb->data_end);
	return (frame && frame[ETH_HLEN / 2 - 1] == protocol) ||
	       !bpf_skb_store_bytes(skb, ETH_HLEN - sizeof(protocol), &protocol, sizeof(protocol),
				    0);
}

/* Like hf_shift_l2(), but it can both insert and remove bytes in tc, and the kernel's stack can
 * still process the frame afterwards. The kernel has already removed the frame's VLAN tag.
 * Switching between IPv4 and IPv6 itself adds or removes 20 bytes, so `by` is corrected for
 * that. */
HF_INLINE bool hf_move_l2(struct __sk_buff *skb, __u32 length, int by, __be16 protocol)
{
	const int growth = sizeof(struct ipv6hdr) - sizeof(struct iphdr);

	if (length != ETH_HLEN)
		return false;
	if (protocol != skb->protocol) {
		if (bpf_skb_change_proto(skb, protocol, 0))
			return false;
		by += protocol == bpf_htons(ETH_P_IPV6) ? growth : -growth;
	}
	return hf_adjust_room(skb, by, protocol, 0);
}
#else
#define hf_move_l2 hf_shift_l2
#endif

/* Swaps the MAC addresses, to send a frame back to where it came from. */
HF_INLINE bool hf_swap_macs(hf_context *ctx)
{
	__u16 *mac = hf_bytes_at((void *)(long)ctx->data, 12, (void *)(long)ctx->data_end);

	if (!mac)
		return false;
	for (int i = 0; i < 3; i++) {
		__u16 word = mac[i];

		mac[i] = mac[i + 3];
		mac[i + 3] = word;
	}
	return true;
}

#endif
