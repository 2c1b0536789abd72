/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * tc sees packets in forms that never appear on the wire: segments that GRO has merged, and packets
 * from a virtual machine whose checksum is left to the NIC. If the flow's backend is known, such a
 * packet is simply encapsulated and forwarded.
 *
 * BPF can't move such packets from one kind of tunnel to another, turn them into a reply, or send
 * them under another EtherType. So packets that may need any of this take a detour through a veth
 * pair, holdfast-host and holdfast-node, whose offloads are off. The kernel segments them and
 * completes their checksums, and they arrive again:
 *
 *	eth0: tc --> holdfast-host ==> holdfast-node: tc --> eth0: tc
 *
 * Thus the tail-called programs (tail_calls.h) see the same packets in tc as in XDP.
 */
#ifndef HF_LBNODE_BPF_HOOK_SEGMENTATION_H
#define HF_LBNODE_BPF_HOOK_SEGMENTATION_H

#include "lbnode/bpf/maps/maps.h"

/* What has happened to a packet so far. The value is stored in skb->tc_index, which survives the
 * detour. */
enum hf_tc_stage {
	/* On the detour; skb->mark holds the original ingress interface. */
	HF_TC_SEGMENTING = 0x4801,
	/* Back from the detour. */
	HF_TC_SEGMENTED,
	HF_TC_STALE_OFFSETS, /* headers were added without updating the skb's header offsets */
};

/* Whether the packet's checksum is still to be computed (CHECKSUM_PARTIAL). No field shows this to
 * BPF, but bpf_l4_csum_replace() leaves such a checksum unchanged. So this function passes the
 * first two bytes of the MAC address off as a checksum, tests whether the helper changes them, and
 * restores them. */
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

/* Redirects the packet to the veth pair if it needs segmentation or a checksum, and returns whether
 * it did. No packet is redirected twice. `host_link_ifindex` is that of holdfast-host, or 0 if
 * there is no such pair. */
HF_INLINE bool hf_redirect_to_segment(struct __sk_buff *skb)
{
	if (!host_link_ifindex || skb->tc_index == HF_TC_SEGMENTED ||
	    (!skb->gso_size && !hf_has_partial_checksum(skb)))
		return false;
	skb->tc_index = HF_TC_SEGMENTING;
	skb->mark = skb->ifindex;
	return bpf_redirect(host_link_ifindex, 0) == TC_ACT_REDIRECT;
}

/* Sends a packet that has passed the veth pair back to the ingress of its original interface. */
HF_INLINE int hf_reinject_segment(struct __sk_buff *skb)
{
	const __u32 ifindex = skb->mark;

	skb->tc_index = HF_TC_SEGMENTED;
	skb->mark = 0;
	return bpf_redirect(ifindex, BPF_F_INGRESS);
}

#endif
