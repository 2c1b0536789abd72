/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/* ICMP errors for the hairpin's clients. */
#ifndef HF_HAIRPIN_BPF_ERRORS_H
#define HF_HAIRPIN_BPF_ERRORS_H

#include "lib/hairpin/bpf/flows.h"
#include "lib/packet/reply.h"

#define HF_TUNNEL_ROOM 52 /* GUE over IPv6 */

/* An error's headers, and its quote. That has room for an IPv6 fragment header and the ports. */
struct hf_short_error {
	union {
		struct ipv6hdr ip6;
		struct {
			__u8 unused[sizeof(struct ipv6hdr) - sizeof(struct iphdr)];
			struct iphdr ip;
		};
	};
	struct hf_icmp icmp;
	__u8 quote[sizeof(struct ipv6hdr) + 2 * HF_ICMP_QUOTED_L4];
};

/* Returns the length on the wire of the packet, or of each of its segments. */
HF_INLINE __u32 hf_segment_size(struct __sk_buff *skb, const struct hf_headers *h)
{
	__u8 offset = sizeof(struct udphdr) << 2; /* as in TCP's header */

	if (!skb->gso_size)
		return skb->len - ETH_HLEN;
	if (h->tuple.protocol == IPPROTO_TCP)
		bpf_skb_load_bytes(skb, h->l4_offset + 12, &offset, 1);
	return h->l4_offset - ETH_HLEN + (offset >> 4) * 4 + skb->gso_size;
}

/* Turns a packet into the error that tells its sender which size fits `mtu`, that of the path to
 * the nodes. Returns tc's verdict. */
HF_SUBPROGRAM int hf_reply_too_big(struct __sk_buff *skb, const struct hf_headers *h, __u32 mtu)
{
	const __u32 payload = sizeof(struct hf_short_error) - sizeof(struct ipv6hdr);
	struct hf_short_error e = {};
	struct hf_packet p;
	long err;

	if (h->fragment == HF_LATER_FRAGMENT ||
	    bpf_skb_load_bytes(skb, ETH_HLEN, e.quote, sizeof(e.quote)))
		return TC_ACT_SHOT;
	/* With room for the tunnel, the node need not send a second error. */
	if (mtu >= HF_IPV6_MTU_MIN + HF_TUNNEL_ROOM)
		mtu -= HF_TUNNEL_ROOM;
	__builtin_memcpy(p.source, h->tuple.source, sizeof(p.source));
	__builtin_memcpy(p.destination, h->tuple.destination, sizeof(p.destination));
	if (h->tuple.family == 4) {
		hf_write_reply4(&e.ip, &p, IPPROTO_ICMP, sizeof(e.ip) + payload);
		hf_write_icmp_error(&e.icmp, HF_ICMP4_UNREACHABLE, HF_ICMP4_TOO_BIG_CODE, mtu);
		e.icmp.checksum = hf_csum_bytes(&e.icmp, payload, 0);
		err = bpf_skb_change_tail(skb, ETH_HLEN + sizeof(e.ip) + payload, 0)
			      ?: bpf_skb_store_bytes(skb, ETH_HLEN, &e.ip, sizeof(e.ip) + payload,
						     0);
	} else {
		const __u64 sum = hf_write_reply6(&e.ip6, &p, IPPROTO_ICMPV6, payload);

		hf_write_icmp_error(&e.icmp, HF_ICMP6_TOO_BIG, 0, mtu);
		e.icmp.checksum = hf_csum_bytes(&e.icmp, payload, sum);
		err = bpf_skb_change_tail(skb, ETH_HLEN + sizeof(e), 0)
			      ?: bpf_skb_store_bytes(skb, ETH_HLEN, &e, sizeof(e), 0);
	}
	/* The quote's buffer is free again, and takes the swapped MAC addresses. */
	if (err || bpf_skb_load_bytes(skb, ETH_ALEN, e.quote, ETH_ALEN) ||
	    bpf_skb_load_bytes(skb, 0, e.quote + ETH_ALEN, ETH_ALEN) ||
	    bpf_skb_store_bytes(skb, 0, e.quote, 2 * ETH_ALEN, 0))
		return TC_ACT_SHOT;
	return bpf_redirect(skb->ifindex, hf_flags_to_sender(skb));
}

/* Gives an error, and the packet that it quotes, the addresses and ports that the client knows. */
HF_INLINE bool hf_translate_error(struct __sk_buff *skb, const struct hf_headers *h,
				  const struct hf_headers *quoted, const struct hf_tuple *reply)
{
	const __u32 offset = h->l4_offset + offsetof(struct hf_icmp, checksum);
	/* IPv4 has no pseudo-header here, and a quoted header's own checksum makes up for it. */
	const __u32 of_addresses = h->tuple.family == 6 ? offset : 0;

	return !hf_store_address(skb, h, false, reply->destination,
				 (struct hf_checksum_field){ of_addresses, BPF_F_PSEUDO_HDR }) &&
	       !hf_store_address(skb, quoted, true, reply->destination,
				 (struct hf_checksum_field){ of_addresses, 0 }) &&
	       !hf_store_address(skb, quoted, false, reply->source,
				 (struct hf_checksum_field){ of_addresses, 0 }) &&
	       !hf_store_ports(skb, quoted, reply->ports >> 16 | reply->ports << 16,
			       (struct hf_checksum_field){ offset, 0 });
}

/* Delivers an ICMP error if it is about a packet that has left. Returns tc's verdict. */
HF_SUBPROGRAM int hf_deliver_error(struct __sk_buff *skb, const struct hf_headers *h)
{
	const struct hf_hairpin_flow *flow;
	struct hf_headers quoted = {};
	struct hf_tuple reply;
	struct hf_icmp icmp;

	if (h->fragment != HF_UNFRAGMENTED ||
	    bpf_skb_load_bytes(skb, h->l4_offset, &icmp, sizeof(icmp)) ||
	    hf_icmp_classify(h->tuple.family, &icmp) != HF_ICMP_IS_ERROR ||
	    !hf_load_headers(skb, h->l4_offset + sizeof(icmp), &quoted) || !hf_has_ports(&quoted))
		return TC_ACT_UNSPEC;
	hf_tuple_reverse(&reply, &quoted.tuple);
	flow = hf_find_flow(&reply);
	if (!flow || flow->action != HF_ACTION_DELIVER)
		return TC_ACT_UNSPEC;
	return hf_translate_error(skb, h, &quoted, &flow->to) ? hf_deliver(skb, flow) : TC_ACT_SHOT;
}

HF_INLINE bool hf_is_icmp_protocol(__u8 protocol)
{
	return protocol == IPPROTO_ICMP || protocol == IPPROTO_ICMPV6;
}

#endif
