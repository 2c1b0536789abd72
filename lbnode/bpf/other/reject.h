/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Rejects a packet that no backend can serve, so that the client need not wait for its own timeout.
 * The reply is a TCP reset (RFC 9293 section 3.10.7.1) or "port unreachable" (RFC 1122 section
 * 4.1.3.1). It comes from the VIP, and is rate-limited by source like all replies.
 */
#ifndef HF_LBNODE_BPF_REJECT_H
#define HF_LBNODE_BPF_REJECT_H

#include "lib/packet/reply.h"
#include "lbnode/bpf/maps/rate_limit.h"

#define HF_ICMP4_PORT_CODE 3
#define HF_ICMP6_PORT_CODE 4

struct hf_reset4 {
	struct iphdr ip;
	struct tcphdr tcp;
};

struct hf_reset6 {
	struct ipv6hdr ip;
	struct tcphdr tcp;
};

/* A "port unreachable" error. It quotes the required minimum: the datagram's IP header and its
 * ports. */
struct hf_unreachable4 {
	struct iphdr ip;
	struct hf_icmp icmp;
	__u8 quote[sizeof(struct iphdr) + HF_ICMP_QUOTED_L4];
};

struct hf_unreachable6 {
	struct ipv6hdr ip;
	struct hf_icmp icmp;
	__u8 quote[sizeof(struct ipv6hdr) + HF_ICMP_QUOTED_L4];
};

/* Returns the TCP header of the reset for this segment, without its checksum. */
HF_INLINE struct tcphdr hf_make_reset_header(const struct hf_packet *p, const struct tcphdr *tcp)
{
	__u32 sequence_length = p->length - p->l4_offset - tcp->doff * 4 + tcp->syn + tcp->fin;
	struct tcphdr reset = {
		.source = tcp->dest,
		.dest = tcp->source,
		.doff = sizeof(reset) / 4,
		.rst = 1,
	};

	if (tcp->ack) {
		reset.seq = tcp->ack_seq;
	} else {
		reset.ack = 1;
		reset.ack_seq = bpf_htonl(bpf_ntohl(tcp->seq) + sequence_length);
	}
	return reset;
}

/* Rewrites the segment's frame into a reset, which is never longer than the segment. Returns false
 * if that fails, or if the segment is a reset itself. */
HF_INLINE bool hf_reply_with_reset(hf_context *ctx, const struct hf_packet *p)
{
	const struct tcphdr *tcp = hf_bytes_at(hf_l4_header(p, (void *)(long)ctx->data),
					       sizeof(*tcp), (void *)(long)ctx->data_end);
	__u64 l2 = p->l2_length,
	      ip = p->family == 4 ? sizeof(struct iphdr) : sizeof(struct ipv6hdr);
	struct hf_reset4 *reply4;
	struct hf_reset6 *reply6;
	struct tcphdr reset;
	void *end;

	if (!tcp || tcp->rst)
		return false;
	reset = hf_make_reset_header(p, tcp);
	if (hf_set_length(ctx, l2 + ip + sizeof(reset)) || !hf_swap_macs(ctx))
		return false;
	end = (void *)(long)ctx->data_end;
	if (p->family == 4) {
		reply4 =
			hf_bytes_at(hf_l3_header(p, (void *)(long)ctx->data), sizeof(*reply4), end);
		if (!reply4)
			return false;
		hf_write_reply4(&reply4->ip, p, IPPROTO_TCP, sizeof(*reply4));
		reply4->tcp = reset;
		/* The last argument is the sum of the IPv4 pseudo-header. */
		reply4->tcp.check =
			hf_csum_bytes(&reply4->tcp, sizeof(reset),
				      (__u64)p->source[0] + p->destination[0] +
					      bpf_htonl(IPPROTO_TCP) + bpf_htonl(sizeof(reset)));
		return true;
	}
	reply6 = hf_bytes_at(hf_l3_header(p, (void *)(long)ctx->data), sizeof(*reply6), end);
	if (!reply6)
		return false;
	reply6->tcp = reset;
	reply6->tcp.check =
		hf_csum_bytes(&reply6->tcp, sizeof(reset),
			      hf_write_reply6(&reply6->ip, p, IPPROTO_TCP, sizeof(reset)));
	return true;
}

/* Rewrites the datagram's frame into a "port unreachable" error. Returns false on failure. */
HF_INLINE bool hf_reply_unreachable(hf_context *ctx, const struct hf_packet *p)
{
	struct hf_unreachable4 *reply4;
	struct hf_unreachable6 *reply6;
	__u64 sum;

	if (p->family == 4) {
		reply4 = hf_resize_for_reply(ctx, p, sizeof(reply4->quote),
					     sizeof(*reply4) - sizeof(reply4->quote));
		if (!reply4)
			return false;
		hf_write_reply4(&reply4->ip, p, IPPROTO_ICMP, sizeof(*reply4));
		hf_write_icmp_error(&reply4->icmp, HF_ICMP4_UNREACHABLE, HF_ICMP4_PORT_CODE, 0);
		reply4->icmp.checksum = hf_csum_bytes(
			&reply4->icmp, sizeof(reply4->icmp) + sizeof(reply4->quote), 0);
		return true;
	}
	reply6 = hf_resize_for_reply(ctx, p, sizeof(reply6->quote),
				     sizeof(*reply6) - sizeof(reply6->quote));
	if (!reply6)
		return false;
	sum = hf_write_reply6(&reply6->ip, p, IPPROTO_ICMPV6,
			      sizeof(reply6->icmp) + sizeof(reply6->quote));
	hf_write_icmp_error(&reply6->icmp, HF_ICMP6_UNREACHABLE, HF_ICMP6_PORT_CODE, 0);
	reply6->icmp.checksum =
		hf_csum_bytes(&reply6->icmp, sizeof(reply6->icmp) + sizeof(reply6->quote), sum);
	return true;
}

/* Rejects the current packet, which must not be a fragment or an ICMP error. */
HF_INLINE struct hf_outcome hf_reject(hf_context *ctx)
{
	const struct hf_packet_meta *meta = hf_current_packet();
	const struct hf_packet *p;
	bool has_replied;

	if (!meta)
		return hf_drop(HF_COUNT_DROP_INTERNAL);
	p = &meta->packet;
	if (hf_source_exceeds_rate(p->source, p->family, HF_LIMITED_REPLIES))
		return hf_drop(HF_COUNT_DROP_NO_BACKEND);
	if (p->protocol == IPPROTO_TCP)
		has_replied = hf_reply_with_reset(ctx, p);
	/* UDP gets no error if it has IP options or extension headers: the quote would lack the
	 * ports. */
	else
		has_replied = p->protocol == IPPROTO_UDP &&
			      p->l4_offset == (p->family == 4 ? sizeof(struct iphdr)
							      : sizeof(struct ipv6hdr)) &&
			      hf_reply_unreachable(ctx, p);
	return has_replied ? hf_final_outcome(XDP_TX, HF_COUNT_REJECTED)
			   : hf_drop(HF_COUNT_DROP_NO_BACKEND);
}

#endif
