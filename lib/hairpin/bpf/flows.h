/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/* The hairpin's flows. Each direction of a flow has an entry, which says how its packets are
 * rewritten, and where they go. */
#ifndef HF_HAIRPIN_BPF_FLOWS_H
#define HF_HAIRPIN_BPF_FLOWS_H

#include <linux/if_packet.h>
#include <linux/pkt_cls.h>

#include "lib/hairpin/bpf/services.h"
#include "lib/packet/own_backend.h"

/* The skb->tc_index of a packet that has been translated for this host's own server. */
#define HF_TC_TRANSLATED 0x4870

enum hf_hairpin_action {
	HF_ACTION_STAY,	   /* leave the packet to this host's stack */
	HF_ACTION_MAP,	   /* the same, with the port on which the host's server listens */
	HF_ACTION_LEAVE,   /* send it to a node */
	HF_ACTION_DELIVER, /* hand it to a socket of this host, or to a container */
};

struct hf_hairpin_flow {
	struct hf_tuple to;
	__u32 used_at_s;
	/* For HF_ACTION_DELIVER: the interface, and the frame's two MAC addresses. */
	__u32 ifindex;
	__u8 macs[2 * ETH_ALEN];
	__u16 action;
	__u16 redirect_flags; /* BPF_F_INGRESS: the client is a socket of this host */
};

/* Open TCP connections that are translated. They have a map of their own, so that short flows can't
 * evict them. All other entries can be made again from their next packet. */
HF_KEYED_MAP(LRU_HASH, struct hf_tuple, struct hf_hairpin_flow, 16384) hairpin_conns SEC(".maps");
HF_KEYED_MAP(LRU_HASH, struct hf_tuple, struct hf_hairpin_flow, 8192) hairpin_recent SEC(".maps");

HF_INLINE bool hf_is_from_container(const struct __sk_buff *skb)
{
	return skb->ifindex != HF_LOOPBACK_IFINDEX && skb->ingress_ifindex;
}

/* Whether the host's NAT has led the packet of one of the host's sockets to a container. */
HF_INLINE bool hf_is_after_nat(const struct __sk_buff *skb)
{
	return skb->ifindex != HF_LOOPBACK_IFINDEX && !skb->ingress_ifindex;
}

/* Returns the flags of the redirect that takes a packet back to its sender. */
HF_INLINE __u16 hf_flags_to_sender(const struct __sk_buff *skb)
{
	return hf_is_from_container(skb) ? 0 : BPF_F_INGRESS;
}

HF_INLINE void hf_get_fragment_key(struct hf_tuple *key, const struct hf_headers *h)
{
	*key = h->tuple;
	key->ports = h->fragment_id;
	key->is_fragment_id = true;
}

HF_INLINE struct hf_hairpin_flow *hf_find_flow(const struct hf_tuple *key)
{
	return bpf_map_lookup_elem(&hairpin_conns, key)
		       ?: bpf_map_lookup_elem(&hairpin_recent, key);
}

/* Finds the entry of a packet, which may be a fragment. */
HF_INLINE struct hf_hairpin_flow *hf_find_flow_of(const struct hf_headers *h)
{
	struct hf_tuple key;

	if (h->fragment != HF_LATER_FRAGMENT)
		return hf_find_flow(&h->tuple);
	hf_get_fragment_key(&key, h);
	return bpf_map_lookup_elem(&hairpin_recent, &key);
}

/* Lets an entry of a closing connection be evicted soon. */
HF_INLINE void hf_retire_entry(const struct hf_tuple *key)
{
	const struct hf_hairpin_flow *flow = bpf_map_lookup_elem(&hairpin_conns, key);

	if (flow && !bpf_map_update_elem(&hairpin_recent, key, flow, BPF_ANY))
		bpf_map_delete_elem(&hairpin_conns, key);
}

HF_INLINE int hf_redirect_to_node(struct __sk_buff *skb, const struct hf_tuple *t)
{
	const struct hf_hairpin_vip *vip = hf_find_vip(t->destination, t->family);
	struct bpf_redir_neigh hop;

	if (!vip)
		return TC_ACT_SHOT;
	if (vip->is_node_link)
		return bpf_skb_store_bytes(skb, 0, (__u8[ETH_ALEN]){ HF_NODE_LINK_MAC }, ETH_ALEN,
					   0)
			       ? TC_ACT_SHOT
			       : bpf_redirect(vip->ifindex, 0);
	hop.nh_family = (vip->gateway_family ?: t->family) == 4 ? HF_AF_INET : HF_AF_INET6;
	if (vip->gateway_family)
		__builtin_memcpy(hop.ipv6_nh, vip->gateway, sizeof(hop.ipv6_nh));
	else
		__builtin_memcpy(hop.ipv6_nh, t->destination, sizeof(hop.ipv6_nh));
	return bpf_redirect_neigh(vip->ifindex, &hop, sizeof(hop), 0);
}

/* The host's own sockets get their packets through the interface by which theirs have left. A NIC
 * would refuse a source address that is local. */
HF_INLINE int hf_deliver(struct __sk_buff *skb, const struct hf_hairpin_flow *flow)
{
	if (skb->vlan_present)
		bpf_skb_vlan_pop(skb);
	if (bpf_skb_store_bytes(skb, 0, flow->macs, sizeof(flow->macs), 0))
		return TC_ACT_SHOT;
	if (flow->action == HF_ACTION_MAP) {
		skb->tc_index = HF_TC_TRANSLATED;
		return bpf_redirect(HF_LOOPBACK_IFINDEX, 0);
	}
	bpf_skb_change_type(skb, PACKET_HOST);
	return bpf_redirect(flow->ifindex, flow->redirect_flags);
}

/* Rewrites and redirects a packet as its flow says. Returns tc's verdict. */
HF_SUBPROGRAM int hf_apply_flow(struct __sk_buff *skb, const struct hf_headers *h,
				const struct hf_hairpin_flow *flow)
{
	struct hf_tuple key;
	int verdict;

	if (flow->action == HF_ACTION_STAY)
		return TC_ACT_UNSPEC;
	if (h->fragment == HF_FIRST_FRAGMENT) {
		hf_get_fragment_key(&key, h);
		bpf_map_update_elem(&hairpin_recent, &key, flow, BPF_ANY);
	}
	if (hf_store_tuple(skb, h, &flow->to))
		return TC_ACT_SHOT;
	verdict = flow->action == HF_ACTION_LEAVE ? hf_redirect_to_node(skb, &flow->to)
						  : hf_deliver(skb, flow);
	if (h->tcp_flags & (HF_TCP_FIN | HF_TCP_RST)) {
		hf_tuple_reverse(&key, &flow->to);
		hf_retire_entry(&key);
		hf_retire_entry(&h->tuple);
	}
	return verdict;
}

#endif
