/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * The tc version of the functions that measure, resize and send frames. xdp.h has the XDP version.
 *
 * Unlike XDP, tc may see GSO packets (merged segments) and packets with an unfinished checksum.
 * Where that matters, a packet is sent through a veth pair, in which the kernel segments it
 * (segmentation.h). skb->tc_index records how far the packet has come.
 *
 * This machine may be a backend, too. The tc program of lbhost, the backends' agent, then runs
 * after the data plane on `backend_interface`, and decapsulates its packets.
 */
#ifndef HF_LBNODE_BPF_HOOK_TC_H
#define HF_LBNODE_BPF_HOOK_TC_H

#include <linux/if_packet.h>
#include "lbnode/bpf/hot/by_kernel.h"
#include "lbnode/bpf/hook/offloads.h"
#include "lbnode/bpf/hook/segmentation.h"
#include "lbnode/bpf/hook/verdict.h"
#include "lbnode/bpf/hot/outer.h"
#include "lib/packet/l2.h"

/* Bytes to make linear; as much as a driver's first buffer holds in XDP. */
#define HF_PULLED_MAX 2048
/* The longest tunnel header, without GUE private data. */
#define HF_OUTER_MAX (sizeof(struct ipv6hdr) + HF_GUE_BYTES)
/* A length that exceeds every MTU. */
#define HF_LENGTH_TOO_BIG 0x10000

/* Whether this node has already processed the frame: it comes back from segmentation
 * (segmentation.h), or is for the backend on this machine. If so, stores the program's result in
 * *verdict. */
HF_INLINE bool hf_is_in_transit(struct __sk_buff *skb, int *verdict)
{
	/* The packet has reached the far end of the veth pair, so it is segmented now. */
	if (skb->tc_index == HF_TC_SEGMENTING && skb->ifindex == node_link_ifindex)
		*verdict = hf_reinject_segment(skb);
	/* Frames for this machine's backend have a special source MAC address. */
	else if (hf_has_node_link_mac((void *)(long)skb->data, ETH_ALEN,
				      (void *)(long)skb->data_end))
		*verdict = hf_send_to_own_backend(skb);
	else
		return false;
	return true;
}

/* Whether the kernel considers the frame to be for this host. Comparing MAC addresses is not
 * enough: a bridge changes its address when ports come and go, and also accepts those of its
 * ports. */
HF_INLINE bool hf_kernel_accepts(const struct __sk_buff *skb)
{
	return skb->pkt_type == PACKET_HOST || skb->tc_index == HF_TC_SEGMENTED;
}

/* Pulls the frame's data into the linear buffer for the next program. If `needs_wire_form`, a GSO
 * packet or one without a checksum is sent through the veth pair instead. Returns 0 if the frame is
 * ready, or TC_ACT_REDIRECT if it was sent off. Not static, so that the verifier checks it only
 * once. */
__attribute__((noinline)) int hf_prepare_tail_call(struct __sk_buff *skb, __u32 needs_wire_form)
{
	const __u32 max_pull = skb->gso_size ? HF_HEADERS_MAX : HF_PULLED_MAX, length = skb->len;

	if (needs_wire_form && hf_redirect_to_segment(skb))
		return TC_ACT_REDIRECT;
	if (hf_bytes_beyond_data_end(skb))
		bpf_skb_pull_data(skb, length < max_pull ? length : max_pull);
	return 0;
}

/* Returns the IP length of one segment of a GSO packet whose total length is `length`. Only TCP
 * without IP options or extension headers can stay merged in a tunnel. For other packets, returns
 * HF_LENGTH_TOO_BIG, since packets that seem too big get segmented and arrive again. Not static, so
 * that the verifier checks it only once. */
__attribute__((noinline)) __u32 hf_segment_length(struct __sk_buff *skb, __u32 length)
{
	void *data = (void *)(long)skb->data, *end = (void *)(long)skb->data_end;
	const bool is_ipv4 = skb->protocol == bpf_htons(ETH_P_IP);
	const __u32 l3_length = is_ipv4 ? sizeof(struct iphdr) : sizeof(struct ipv6hdr);
	const struct iphdr *ip = hf_bytes_at(data + ETH_HLEN, sizeof(*ip), end);
	const struct tcphdr *tcp = hf_bytes_at(data + ETH_HLEN + l3_length, sizeof(*tcp), end);

	if (!ip || !tcp || length + HF_OUTER_MAX >= HF_LENGTH_TOO_BIG)
		return HF_LENGTH_TOO_BIG;
	if (is_ipv4 ? ip->ihl != 5 || ip->protocol != IPPROTO_TCP
		    : skb->protocol != bpf_htons(ETH_P_IPV6) ||
			      ((const struct ipv6hdr *)ip)->nexthdr != IPPROTO_TCP)
		return HF_LENGTH_TOO_BIG;
	return l3_length + tcp->doff * 4 + skb->gso_size;
}

/* Returns the length to compare with an MTU, for an IP packet of `length` bytes. */
HF_INLINE __u32 hf_wire_length(struct __sk_buff *skb, __u16 length)
{
	return skb->gso_size ? hf_segment_length(skb, length) : length;
}

/* Removes all VLAN tags. The kernel stores the outermost tag outside the frame, and each pop moves
 * the next tag there. */
HF_INLINE void hf_pop_vlan_tags(struct __sk_buff *skb, __u32 l2_length)
{
	if (HF_LIKELY(l2_length == ETH_HLEN && !skb->vlan_present))
		return;
	for (int i = 0; i <= HF_MAX_VLAN_TAGS; i++)
		bpf_skb_vlan_pop(skb);
}

/* Removes any VLAN tags and `outer_len` bytes of tunnel headers, and sets the EtherType. Returns
 * false on failure. */
HF_INLINE bool hf_remove_tunnel(struct __sk_buff *skb, __u32 l2_length, __u32 outer_len,
				__be16 protocol)
{
	if (l2_length != ETH_HLEN)
		hf_pop_vlan_tags(skb, l2_length);
	return hf_move_l2(skb, ETH_HLEN, outer_len, protocol);
}

/*
 * Adds `outer_len` bytes of space for the tunnel headers. Returns false on failure.
 *
 * bpf_skb_adjust_room() is preferred, since it declares the tunnel to the kernel, which needs that
 * to segment the packet or to complete its checksum. But that helper refuses a packet that was in a
 * tunnel before, and is not used for GUE private data. Packets of both kinds have already been
 * segmented and checksummed, so bpf_skb_change_head() is enough for them.
 */
HF_INLINE bool hf_make_headroom(struct __sk_buff *skb, __u32 l2_length,
				const struct hf_nexthop *nexthop __attribute__((unused)),
				__u8 encapsulation, __u32 outer_len)
{
	const __u64 flags = hf_adjust_room_flags(encapsulation) | BPF_F_ADJ_ROOM_FIXED_GSO;

	hf_pop_vlan_tags(skb, l2_length);
	if (!outer_len || HF_LIKELY(outer_len == hf_outer_length(encapsulation) &&
				    !bpf_skb_adjust_room(skb, outer_len, BPF_ADJ_ROOM_MAC, flags)))
		return true;
	skb->tc_index = HF_TC_STALE_OFFSETS;
	return !skb->gso_size && !bpf_skb_change_head(skb, outer_len, 0);
}

/* Writes the Ethernet header without VLAN tags. hf_send_to_nexthop() adds the tags later. */
#define hf_write_l2 hf_write_untagged

/* Adds the tunnel headers to the checksum of the whole packet that some NICs report
 * (CHECKSUM_COMPLETE). That sum must be right if the packet stays on this host. An IPv4 header
 * alone sums to zero, so it needs no update. Not static, so that the verifier checks it only
 * once. */
__attribute__((noinline)) int hf_add_outer_to_csum(struct __sk_buff *skb, __u32 outer_len)
{
	__u32 word = 0;

	/* bpf_csum_update() fails if the packet has no such sum, so adding 0 tests for one. */
	if (outer_len <= sizeof(struct iphdr) || skb->tc_index == HF_TC_STALE_OFFSETS ||
	    bpf_csum_update(skb, 0) < 0)
		return 0;
	for (__u32 at = 0; at < HF_OUTER_MAX && at < outer_len; at += sizeof(word))
		if (!bpf_skb_load_bytes(skb, ETH_HLEN + at, &word, sizeof(word)))
			bpf_csum_update(skb, word);
	return 0;
}

/* Delivers the frame to the backend on this machine. Usually it is enough to let lbhost's program
 * run next. The frame is redirected to that program's interface if it is on the veth pair, or if
 * the kernel must parse its new headers. */
HF_INLINE struct hf_outcome hf_deliver_to_own_backend(struct __sk_buff *skb)
{
	if (HF_LIKELY(skb->ifindex != node_link_ifindex && skb->tc_index != HF_TC_STALE_OFFSETS))
		return hf_final_outcome(XDP_PASS, HF_COUNT_FORWARDED);
	bpf_redirect(backend_interface, BPF_F_INGRESS);
	return hf_final_outcome(XDP_REDIRECT, HF_COUNT_FORWARDED);
}

/* Adds the next hop's VLAN tags, and returns the outcome that sends the frame. Outcomes use XDP's
 * actions, which hf_verdict() converts for tc. */
HF_INLINE struct hf_outcome hf_send_to_nexthop(struct __sk_buff *skb,
					       const struct hf_nexthop *nexthop)
{
	const __u32 ifindex = nexthop->ifindex;

	if (nexthop->vlan_tags) {
		if (!hf_push_vlan_tags(skb, nexthop))
			return hf_drop(HF_COUNT_DROP_INTERNAL);
		skb->cb[HF_CB_VLAN_TAG] = *(const __u32 *)&nexthop->vlan[0];
	}
	if (HF_LIKELY(ifindex == skb->ifindex))
		return hf_final_outcome(XDP_TX, HF_COUNT_FORWARDED);
	if (ifindex & HF_OWN_BACKEND)
		return hf_deliver_to_own_backend(skb);
	bpf_redirect(ifindex, 0);
	return hf_final_outcome(XDP_REDIRECT, HF_COUNT_FORWARDED);
}

#endif
