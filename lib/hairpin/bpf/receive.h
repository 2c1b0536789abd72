/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/* Handles what a NIC receives for the hairpin's flows: replies from a VIP, and the host's own
 * packets that a node has sent back to it. */
#ifndef HF_HAIRPIN_BPF_RECEIVE_H
#define HF_HAIRPIN_BPF_RECEIVE_H

#include "lib/hairpin/bpf/errors.h"

/* Whether a packet for this VIP has the source that this host gives to the packets that leave. */
HF_INLINE bool hf_is_hairpin_source(const __u32 *source, const __u32 *destination, __u8 family)
{
	const struct hf_hairpin_vip *vip = hf_find_vip(destination, family);

	return vip && hf_address_words_equal(vip->source, source);
}

/* Whether the host has a client that gets packets with this tuple. A connection that is not
 * translated needs no entry: it may have begun before its VIP became local. */
HF_INLINE bool hf_has_client(struct __sk_buff *skb, const struct hf_tuple *reply)
{
	const struct hf_hairpin_flow *flow = hf_find_flow(reply);

	return (flow && flow->action == HF_ACTION_DELIVER) ||
	       hf_match_socket(skb, reply) == HF_CONNECTED_SOCKET;
}

/* Handles a packet that has no entry. Returns tc's verdict. */
HF_SUBPROGRAM int hf_receive_unknown(struct __sk_buff *skb, const struct hf_headers *h)
{
	struct hf_hairpin_flow flow = { .ifindex = HF_LOOPBACK_IFINDEX,
					.action = HF_ACTION_DELIVER,
					.redirect_flags = BPF_F_INGRESS };
	const struct hf_tuple *t = &h->tuple;

	if (hf_is_hairpin_source(t->source, t->destination, t->family)) {
		hf_tuple_reverse(&flow.to, t);
		/* Anybody can forge this source, and the loopback device is trusted. */
		if (!hf_has_ports(h) || !hf_has_client(skb, &flow.to))
			return TC_ACT_SHOT;
	} else if (!hf_has_ports(h) || !hf_find_vip(t->source, t->family) ||
		   hf_match_socket(skb, t) != HF_CONNECTED_SOCKET) {
		return TC_ACT_UNSPEC;
	}
	flow.to = *t;
	return hf_apply_flow(skb, h, &flow);
}

__attribute__((noinline)) int hf_receive_candidate(struct __sk_buff *skb)
{
	const struct hf_hairpin_flow *flow;
	struct hf_headers h = {};

	if (!hf_load_headers(skb, ETH_HLEN, &h))
		return TC_ACT_UNSPEC;
	if (hf_is_icmp_protocol(h.tuple.protocol))
		return hf_deliver_error(skb, &h);
	flow = hf_find_flow_of(&h);
	if (!flow || flow->action != HF_ACTION_DELIVER)
		return hf_receive_unknown(skb, &h);
	/* Only an answer shows that a node has forwarded something. */
	if (h.tuple.protocol == IPPROTO_UDP || h.tcp_flags & HF_TCP_SYN)
		hf_renew_lease();
	/* While the VIP is not local, a socket may take a former flow's tuple unseen. */
	if (h.tcp_flags & HF_TCP_SYN && hf_match_socket(skb, &h.tuple) >= HF_CONNECTED_SOCKET) {
		bpf_map_delete_elem(&hairpin_recent, &h.tuple);
		return hf_receive_unknown(skb, &h);
	}
	return hf_apply_flow(skb, &h, flow);
}

/* Returns tc's verdict for any incoming packet, after its tunnel has been removed. */
HF_INLINE int hf_hairpin_receive(struct __sk_buff *skb)
{
	const struct hf_filter_match match = hf_match_filter(skb);

	return match.source & (HF_FILTER_VIP | HF_FILTER_SOURCE) ||
			       hf_is_icmp_protocol(match.protocol)
		       ? hf_receive_candidate(skb)
		       : TC_ACT_UNSPEC;
}

#endif
