/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Splits GRO packets that would otherwise be dropped after decapsulation. When GRO merges segments
 * that came in a tunnel, the kernel marks the result as a tunnel packet. If that mark remains after
 * decapsulation, VXLAN and some NICs drop the packet. Sockets, bridges and veth pairs don't mind
 * it.
 *
 * Recent kernels remove the mark with the tunnel (decapsulate.h). On older kernels, GRO packets
 * that NAT will send to another host take a detour first. The loopback device has no offloads for
 * tunnels, so the kernel splits them there, and they arrive again as the wire has carried them:
 *
 *	eth0: holdfast_ports --> lo ==> lo: holdfast_split --> eth0: holdfast_ports
 */
#ifndef HF_LBHOST_BPF_GRO_H
#define HF_LBHOST_BPF_GRO_H

#include <linux/if_packet.h>
#include "lbhost/bpf/fast_path.h"
#include "lbhost/bpf/receive.h"

/* Values of skb->tc_index that show how far a GRO packet is on its detour through the loopback
 * device, where the kernel splits it into segments. They differ from the values that lbnode
 * uses. */
enum hf_split_stage {
	HF_SPLIT_STARTED = 0x4811, /* skb->mark holds the ifindex on which the packet arrived */
	HF_SPLIT_DONE,
};

/* Few hosts need GRO packets split, so the program holdfast_split is attached on demand: the data
 * plane sets `wants_split`, and lbhost's daemon attaches the program and sets `can_split`. The
 * explicit initialisers give both the same offsets in the XDP and the tc object file
 * (programs.c). */
bool wants_split = false, can_split = false;

/* Runs on the loopback device, where the kernel has split a GRO packet into segments. Sends each
 * segment back to the ingress of the interface on which the packet arrived. */
HF_INLINE int hf_finish_gro_split(struct __sk_buff *skb)
{
	const __u32 ifindex = skb->mark;

	if (skb->tc_index != HF_SPLIT_STARTED)
		return TC_ACT_UNSPEC;
	skb->tc_index = HF_SPLIT_DONE;
	skb->mark = 0;
	return bpf_redirect(ifindex, BPF_F_INGRESS);
}

#ifdef HF_IN_TC
/* Whether `server`, the destination after NAT, is on another host rather than in a local container:
 * its route has a gateway, or leads back out of the packet's interface. */
HF_INLINE bool hf_is_on_other_host(struct __sk_buff *skb, const struct hf_packet *p,
				   const __u32 server[4])
{
	struct bpf_fib_lookup route = {};
	long result;

	route.family = p->family == 4 ? HF_AF_INET : HF_AF_INET6;
	route.tot_len = sizeof(struct ipv6hdr); /* a length that fits any MTU */
	route.ifindex = skb->ifindex;
	__builtin_memcpy(route.ipv6_src, p->source, sizeof(route.ipv6_src));
	__builtin_memcpy(route.ipv6_dst, server, sizeof(route.ipv6_dst));
	result = bpf_fib_lookup(skb, &route, sizeof(route), 0);
	if (result != BPF_FIB_LKUP_RET_SUCCESS && result != BPF_FIB_LKUP_RET_NO_NEIGH)
		return result == BPF_FIB_LKUP_RET_UNSUPP_LWT;
	return route.ifindex == skb->ifindex || !hf_address_words_equal(route.ipv6_dst, server);
}

/* Whether NAT forwards the packet to another host. Not static, so that the verifier checks it
 * once. */
__attribute__((noinline)) int hf_is_nat_to_other_host(struct __sk_buff *skb,
						      const struct hf_packet *p)
{
	struct nf_conn *ct;
	__u32 server[4];

	if (!has_conntrack)
		return vips_are_translated;
	if (!p || !(ct = hf_lookup_nat_entry(skb, true, p)))
		return false;
	server[0] = ct->tuplehash[1].tuple.src.u3.all[0];
	server[1] = ct->tuplehash[1].tuple.src.u3.all[1];
	server[2] = ct->tuplehash[1].tuple.src.u3.all[2];
	server[3] = ct->tuplehash[1].tuple.src.u3.all[3];
	bpf_ct_release(ct);
	return hf_is_on_other_host(skb, p, server);
}

/* Whether a GRO packet must be split before decapsulation: it is a client's TCP packet in a node's
 * tunnel, and NAT will forward it to another host. Not static, so that it has a stack frame of its
 * own. */
__attribute__((noinline)) int hf_needs_gro_split(struct __sk_buff *skb)
{
	struct hf_tunnel t = { .is_gue = false };
	struct hf_packet inner = { .l4_offset = 0 };
	const enum hf_parsed parsed = hf_parse_outer(skb, &t.outer);
	struct hf_tunnel_offsets at;

	if (hf_match_tunnel(&t, parsed, (void *)(long)skb->data, (void *)(long)skb->data_end) !=
	    HF_MATCH_TUNNEL)
		return false;
	at = hf_get_tunnel_offsets(&t);
	if (hf_parse_inner(skb, &at, &inner) != HF_PARSED_FLOW || inner.protocol != IPPROTO_TCP)
		return false;
	hf_use_service_port(&inner);
	return hf_is_nat_to_other_host(skb, &inner) && hf_is_client_traffic(&t.outer, &inner);
}

/* Redirects a GRO packet to the loopback device, if it must be split into segments there. Returns
 * true if it was redirected. No packet takes this detour twice. */
HF_INLINE bool hf_start_gro_split(struct __sk_buff *skb)
{
	if (kernel_clears_tunnel_mark || (!has_conntrack && !vips_are_translated))
		return false;
	/* The segment is back from being split. A bridge normally accepts frames for its ports' MAC
	 * addresses, but not after a redirect, so mark the segment as being for this host. */
	if (skb->tc_index == HF_SPLIT_DONE) {
		bpf_skb_change_type(skb, PACKET_HOST);
		return false;
	}
	if (!skb->gso_size || skb->pkt_type != PACKET_HOST || !hf_needs_gro_split(skb))
		return false;
	if (!can_split) {
		wants_split = true;
		return false;
	}
	skb->tc_index = HF_SPLIT_STARTED;
	skb->mark = skb->ifindex;
	return bpf_redirect(HF_LOOPBACK_IFINDEX, 0) == TC_ACT_REDIRECT;
}
#endif

#endif
