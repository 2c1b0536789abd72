/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Lowers the MSS that a VIP's SYN-ACK announces to MTU - tunnel - IP - TCP (RFC 9293 section
 * 3.7.1). Then the client's packets fit the path with the tunnel's header in front. An ICMP "packet
 * too big" alone would not be enough: it may never reach the client, or the client may ignore it.
 */
#ifndef HF_LBHOST_BPF_CLAMP_H
#define HF_LBHOST_BPF_CLAMP_H

#include <linux/pkt_cls.h>
#include "lbhost/bpf/returns.h"
#include "lib/packet/tcp_options.h"

#define HF_MSS_BYTES 4	 /* size of the MSS option */
#define HF_MSS_MIN   536 /* the default MSS of IPv4 (RFC 9293); never clamp below it */

HF_INLINE __u32 hf_path_mtu(struct __sk_buff *skb)
{
	__u32 mtu = 0;

	if (tunnel_mtu)
		return tunnel_mtu;
	bpf_check_mtu(skb, 0, &mtu, 0, 0);
	return mtu;
}

/* Writes the lower MSS at `offset` in the packet, and updates the TCP checksum. */
HF_INLINE void hf_set_mss(struct __sk_buff *skb, __u32 offset, __u32 checksum_offset, __be16 old,
			  __u16 mss)
{
	__be16 new = bpf_htons(mss);
	/* An option may start at an odd offset. The MSS then straddles two 16-bit words of the
	 * checksum, so its bytes are swapped for the update. */
	bool odd = (offset ^ checksum_offset) & 1;

	if (bpf_skb_store_bytes(skb, offset, &new, sizeof(new), 0))
		return;
	if (odd)
		bpf_l4_csum_replace(skb, checksum_offset, bpf_htons(old), bpf_htons(new),
				    sizeof(new));
	else
		bpf_l4_csum_replace(skb, checksum_offset, old, new, sizeof(new));
	hf_count(HF_HOST_MSS_CLAMPED);
}

/* Lowers the MSS option of a SYN-ACK if it is too large. `l4` is the offset of the TCP header, and
 * `overhead` the number of bytes that the tunnel adds. */
HF_INLINE void hf_clamp_mss(struct __sk_buff *skb, const struct hf_packet *p, __u32 l4,
			    __u32 tcp_header_length, __u32 overhead)
{
	__u32 length = tcp_header_length - sizeof(struct tcphdr);
	__u32 ip_length = p->family == 4 ? sizeof(struct iphdr) : sizeof(struct ipv6hdr);
	__u32 mtu = hf_path_mtu(skb), all_headers = overhead + ip_length + sizeof(struct tcphdr);
	struct hf_tcp_options options = {};
	__be16 mss;
	__u32 offset;

	if (length < 4 || length > HF_TCP_OPTIONS_MAX || mtu < all_headers + HF_MSS_MIN)
		return;
	if (bpf_skb_load_bytes(skb, l4 + sizeof(struct tcphdr), &options, length))
		return;
	offset = hf_find_tcp_option(&options, HF_TCP_OPTION_MSS);
	if (offset + HF_MSS_BYTES > length)
		return;
	offset += sizeof(struct tcphdr) + 2;
	if (bpf_skb_load_bytes(skb, l4 + offset, &mss, sizeof(mss)) == 0 &&
	    bpf_ntohs(mss) > mtu - all_headers)
		hf_set_mss(skb, l4 + offset, l4 + offsetof(struct tcphdr, check), mss,
			   mtu - all_headers);
}

/* Parses an outgoing packet. Not static, so that the verifier checks the caller's remaining code
 * once, and not for each form of headers. */
__attribute__((noinline)) int hf_parse_outgoing(struct __sk_buff *skb, struct hf_packet *p)
{
	return p ? hf_parse((void *)(long)skb->data, (void *)(long)skb->data_end, p)
		 : HF_PARSED_NOT_IP;
}

/* Handles an outgoing SYN-ACK or reset from a VIP. A reply to a test connection of `lbhost
 * --doctor` is dropped. Any other SYN-ACK has its MSS clamped. Returns tc's verdict. */
HF_INLINE int hf_handle_syn_reply(struct __sk_buff *skb)
{
	struct hf_host_address vip;
	const struct tcphdr *tcp;
	struct hf_packet p = {};
	__u32 *overhead, tcp_header_length;

	if (hf_parse_outgoing(skb, &p) != HF_PARSED_FLOW || p.protocol != IPPROTO_TCP ||
	    !(p.tcp_flags & HF_TCP_ACK) || !(p.tcp_flags & (HF_TCP_SYN | HF_TCP_RST)))
		return TC_ACT_UNSPEC;
	vip = hf_host_address(p.source, p.family);
	overhead = bpf_map_lookup_elem(&vips, &vip);
	tcp = hf_bytes_at(hf_l4_header(&p, (void *)(long)skb->data), sizeof(*tcp),
			  (void *)(long)skb->data_end);
	if (!overhead || !tcp)
		return TC_ACT_UNSPEC;
	if (hf_capture_selftest_reply(&p))
		return TC_ACT_SHOT;
	if (!(p.tcp_flags & HF_TCP_SYN))
		return TC_ACT_UNSPEC;
	tcp_header_length = tcp->doff * 4;
	hf_update_visibility(skb, &p);
	hf_clamp_mss(skb, &p, p.l2_length + p.l4_offset, tcp_header_length, *overhead);
	return TC_ACT_UNSPEC;
}

#endif
