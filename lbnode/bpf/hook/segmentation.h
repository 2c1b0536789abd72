/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * tc sees packets that no wire carries: segments that GRO has joined, and packets from a virtual
 * machine whose checksum is left to the card. Those of known flows are forwarded as they are.
 *
 * But BPF can't move them from one kind of tunnel to another, turn them into an answer, or send
 * them under another EtherType. So all others take a detour through the node's veth pair, whose
 * offloads are off. The kernel splits them and completes their checksums, and they arrive again:
 *
 *	eth0: tc --> holdfast-host ==> holdfast-node: tc --> eth0: tc
 *
 * Thus the programs of tail_calls.h see the same packets in both hooks.
 */
#ifndef HF_LBNODE_BPF_HOOK_SEGMENTATION_H
#define HF_LBNODE_BPF_HOOK_SEGMENTATION_H

#include "lbnode/bpf/maps/maps.h"

/* Values of skb->tc_index, which survives the detour. */
enum hf_tc_stage {
	HF_TC_SEGMENTING = 0x4801, /* skb->mark is the interface on which it has arrived */
	HF_TC_SEGMENTED,
	HF_TC_STALE_OFFSETS, /* the kernel does not know where its new headers begin */
};

/* No field tells this. But the kernel does not update a checksum that it has yet to compute, so
 * this asks it to update two bytes of the MAC address. */
HF_INLINE bool hf_has_partial_checksum(struct __sk_buff *skb)
{
	__u16 before = 0, after = 0;

	if (bpf_skb_load_bytes(skb, 0, &before, sizeof(before)) ||
	    bpf_l4_csum_replace(skb, 0, 0, 1, sizeof(before)))
		return false;
	bpf_skb_load_bytes(skb, 0, &after, sizeof(after));
	bpf_skb_store_bytes(skb, 0, &before, sizeof(before), 0);
	return after == before;
}

/* Redirects the packet if it needs the detour, and returns whether it did. None takes it twice. */
HF_INLINE bool hf_redirect_to_segment(struct __sk_buff *skb)
{
	if (!host_link_ifindex || skb->tc_index == HF_TC_SEGMENTED ||
	    (!skb->gso_size && !hf_has_partial_checksum(skb)))
		return false;
	skb->tc_index = HF_TC_SEGMENTING;
	skb->mark = skb->ifindex;
	return bpf_redirect(host_link_ifindex, 0) == TC_ACT_REDIRECT;
}

HF_INLINE int hf_reinject_segment(struct __sk_buff *skb)
{
	const __u32 ifindex = skb->mark;

	skb->tc_index = HF_TC_SEGMENTED;
	skb->mark = 0;
	return bpf_redirect(ifindex, BPF_F_INGRESS);
}

#endif
