/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Handles a packet that, with its outer header, exceeds the path's MTU. The reply is ICMP
 * "fragmentation needed" (RFC 1191) or ICMPv6 "packet too big" (RFC 8201), with the size that fits.
 * It comes from the VIP, which every return path lets pass, and quotes as much of the packet as is
 * allowed: 576 bytes in all (RFC 1812 section 4.3.2.3), or 1,280 (RFC 4443 section 3.2).
 *
 * An IPv4 packet without "don't fragment" must still arrive (RFC 791). BPF can't make two packets
 * out of one, so the daemon, lbnode, gets a copy through the ring `held`, fragments it, and runs
 * the data plane on the fragments. The sender gets no ICMP error, which would fail a connected
 * socket's next call. Beyond lbnode's rate limit, the packet is dropped and the error is sent, and
 * most senders then send smaller packets.
 */
#ifndef HF_LBNODE_BPF_TOO_BIG_H
#define HF_LBNODE_BPF_TOO_BIG_H

#include "lib/packet/reply.h"
#include "lbnode/bpf/other/fragment.h"

/* If lbnode's event loop has been stalled for this long (four of its ticks), it may never fragment
 * a packet. The sender then gets the ICMP error as well. */
#define HF_LBNODE_LATE_MS 200

#define HF_QUOTE4 548  /* bytes quoted: 576 minus the IPv4 and ICMP headers */
#define HF_QUOTE6 1232 /* bytes quoted: 1,280 minus the IPv6 and ICMPv6 headers */

struct hf_too_big4 {
	struct iphdr ip;
	struct hf_icmp icmp;
	__u8 quote[HF_QUOTE4];
};

struct hf_too_big6 {
	struct ipv6hdr ip;
	struct hf_icmp icmp;
	__u8 quote[HF_QUOTE6];
};

HF_INLINE void hf_write_too_big4(struct hf_too_big4 *reply, const struct hf_packet *p, __u16 mtu)
{
	hf_write_reply4(&reply->ip, p, IPPROTO_ICMP, sizeof(*reply));
	hf_write_icmp_error(&reply->icmp, HF_ICMP4_UNREACHABLE, HF_ICMP4_TOO_BIG_CODE, mtu);
	reply->icmp.checksum =
		hf_csum_bytes(&reply->icmp, sizeof(reply->icmp) + sizeof(reply->quote), 0);
}

HF_INLINE void hf_write_too_big6(struct hf_too_big6 *reply, const struct hf_packet *p, __u16 mtu)
{
	const __u32 length = sizeof(reply->icmp) + sizeof(reply->quote);
	__u64 sum = hf_write_reply6(&reply->ip, p, IPPROTO_ICMPV6, length);

	hf_write_icmp_error(&reply->icmp, HF_ICMP6_TOO_BIG, 0, mtu);
	reply->icmp.checksum = hf_csum_bytes(&reply->icmp, length, sum);
}

/* Rewrites the frame into the ICMP error. Returns false on failure. */
HF_INLINE bool hf_write_too_big(hf_context *ctx, const struct hf_packet *p, __u16 mtu)
{
	void *reply;

	if (p->family == 4) {
		reply = hf_resize_for_reply(ctx, p, HF_QUOTE4,
					    sizeof(struct hf_too_big4) - HF_QUOTE4);
		if (reply)
			hf_write_too_big4(reply, p, mtu);
	} else {
		reply = hf_resize_for_reply(ctx, p, HF_QUOTE6,
					    sizeof(struct hf_too_big6) - HF_QUOTE6);
		if (reply)
			hf_write_too_big6(reply, p, mtu);
	}
	return reply != NULL;
}

/* Whether the sender gets an ICMP error. Non-first fragments get none (RFC 1122 section 3.2.2). An
 * IPv4 packet must be long enough to fill the quote, whose length is fixed. For IPv6, the size that
 * fits must be at least the minimum MTU, since hosts ignore smaller ones (RFC 8200 section 5). */
HF_INLINE bool hf_should_send_too_big(const struct hf_packet_meta *meta)
{
	const struct hf_packet *p = &meta->packet;

	if (meta->parsed == HF_PARSED_FRAGMENT && p->fragment_offset)
		return false;
	return p->family == 4 ? p->length >= HF_QUOTE4 : meta->max_length >= HF_IPV6_MTU_MIN;
}

/* Copies the frame into the ring for lbnode, and returns false on failure. `capacity` must be a
 * constant. */
HF_INLINE bool hf_copy_oversized(hf_context *ctx, const struct hf_packet_meta *meta, __u32 capacity)
{
	const __u64 length = meta->packet.l2_length + meta->packet.length;
	struct hf_oversized *copy = bpf_ringbuf_reserve(&held, sizeof(*copy) + capacity, 0);

	if (!copy)
		return false;
	copy->ifindex = hf_ingress_ifindex(ctx);
	copy->length = length;
	copy->l2_length = meta->packet.l2_length;
	copy->max_length = meta->max_length;
	if (!hf_copy_frame(ctx, copy->frame, capacity, length)) {
		bpf_ringbuf_discard(copy, 0);
		return false;
	}
	bpf_ringbuf_submit(copy, 0);
	return true;
}

/* Gives the frame to lbnode. A ring entry's size must be a constant, so there are two sizes. */
HF_INLINE bool hf_queue_for_lbnode(hf_context *ctx, const struct hf_packet_meta *meta)
{
	if (meta->packet.l2_length + meta->packet.length <= HF_OVERSIZED_SMALL)
		return hf_copy_oversized(ctx, meta, HF_OVERSIZED_SMALL);
	return hf_copy_oversized(ctx, meta, HF_OVERSIZED_MAX);
}

/* Gives the packet to lbnode to be fragmented, if that is allowed, and returns whether it did. Not
 * static, so that the verifier checks it only once. */
__attribute__((noinline)) int hf_request_fragmentation(hf_context *ctx)
{
	const struct hf_packet_meta *meta = hf_current_packet();
	struct iphdr ip = {};

	if (!meta || meta->packet.family != 4 || lacks_fragmenter ||
	    hf_load_bytes(ctx, meta->packet.l2_length, &ip, sizeof(ip)) ||
	    ip.frag_off & bpf_htons(HF_IPV4_DF) ||
	    hf_exceeds_rate(&oversized_until, HF_LIMIT_OVERSIZED_US, HF_LIMIT_OVERSIZED_BURST))
		return false;
	/* This is a first fragment. `split_length` makes the datagram's other fragments queue
	 * behind it in lbnode. */
	if (ip.frag_off & bpf_htons(HF_IPV4_FRAGMENT) && !meta->packet.fragment_offset)
		hf_store_datagram(meta,
				  (struct hf_datagram_entry){ .split_length = meta->max_length });
	return hf_queue_for_lbnode(ctx, meta);
}

/* Queues a later fragment in lbnode, behind its datagram's first fragment, which is waiting there
 * to be split to `max_length`. Returns false on failure. Not static, so that the verifier checks it
 * only once. */
__attribute__((noinline)) int hf_queue_behind_first(hf_context *ctx, __u32 max_length)
{
	struct hf_packet_meta *meta = hf_current_packet();

	if (!meta)
		return false;
	meta->max_length = max_length;
	return hf_queue_for_lbnode(ctx, meta);
}

/* Records an oversized packet for lbnode, which warns of senders whose packets keep being too big.
 * A packet that lbnode fragments is recorded only if there are many of them. */
HF_INLINE void hf_record_too_big(const struct hf_packet *p, bool will_fragment)
{
	if (will_fragment &&
	    !hf_exceeds_rate(&unreported_until, HF_LIMIT_UNREPORTED_US, HF_LIMIT_UNREPORTED_BURST))
		return;
	if (p->length > longest_too_big)
		longest_too_big = p->length;
	too_big_sender = will_fragment ? 0 : hf_address_hash(p->source);
}

/* Handles a packet that is larger than meta->max_length. An oversized ICMP error is dropped without
 * a reply. */
HF_INLINE struct hf_outcome hf_handle_too_big(hf_context *ctx)
{
	const struct hf_packet_meta *meta = hf_current_packet();
	bool will_fragment;

	if (!meta)
		return hf_drop(HF_COUNT_DROP_INTERNAL);
	if (hf_is_icmp(&meta->packet))
		return hf_drop(HF_COUNT_DROP_TOO_BIG);
	will_fragment = hf_request_fragmentation(ctx);
	hf_record_too_big(&meta->packet, will_fragment);
	/* Send no ICMP error if lbnode will deliver the packet, or if an error is not allowed. */
	if ((will_fragment && !hf_is_lbnode_stalled_for(HF_LBNODE_LATE_MS)) ||
	    !hf_should_send_too_big(meta) ||
	    hf_source_exceeds_rate(meta->packet.source, meta->packet.family, HF_LIMITED_REPLIES))
		return hf_final_outcome(XDP_DROP, will_fragment ? HF_COUNT_FRAGMENTED
								: HF_COUNT_DROP_TOO_BIG);
	if (will_fragment)
		hf_count(HF_COUNT_FRAGMENTED);
	return hf_write_too_big(ctx, &meta->packet, meta->max_length)
		       ? hf_final_outcome(XDP_TX, HF_COUNT_TOO_BIG_TOLD)
		       : hf_drop(HF_COUNT_DROP_INTERNAL);
}

#endif
