/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/* The tc version of the functions that measure, resize and send frames. xdp.h documents what each
 * must do. */
#ifndef HF_LBNODE_BPF_HOOK_TC_H
#define HF_LBNODE_BPF_HOOK_TC_H

#include <linux/if_packet.h>
#include "lbnode/bpf/hot/by_kernel.h"
#include "lbnode/bpf/hook/offloads.h"
#include "lbnode/bpf/hook/segmentation.h"
#include "lbnode/bpf/hook/verdict.h"
#include "lbnode/bpf/hot/outer.h"
#include "lib/packet/l2.h"

#define HF_PULLED_MAX	  2048 /* bytes; as much as a driver's first buffer holds in XDP */
#define HF_OUTER_MAX	  (sizeof(struct ipv6hdr) + HF_GUE_BYTES)
#define HF_LENGTH_TOO_BIG 0x10000

/* Whether this node has already processed the frame: it comes back from segmentation
 * (segmentation.h), or is for the backend on this machine. If so, stores the program's result in
 * *verdict. */
HF_INLINE bool hf_is_in_transit(struct __sk_buff *skb, int *verdict)
{
	if (skb->tc_index == HF_TC_SEGMENTING && skb->ifindex == node_link_ifindex)
		*verdict = hf_reinject_segment(skb);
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

/* Makes the frame readable for the next program. Returns 0 if it is ready, or TC_ACT_REDIRECT if it
 * was sent off for segmentation. Not static, so that the verifier checks it only once. */
__attribute__((noinline)) int hf_prepare_tail_call(struct __sk_buff *skb, __u32 needs_wire_form)
{
	const __u32 max_pull = skb->gso_size ? HF_HEADERS_MAX : HF_PULLED_MAX, length = skb->len;

	if (needs_wire_form && hf_redirect_to_segment(skb))
		return TC_ACT_REDIRECT;
	if (hf_bytes_beyond_data_end(skb))
		bpf_skb_pull_data(skb, length < max_pull ? length : max_pull);
	return 0;
}

/* Returns the wire length of one segment of a GSO packet. Only plain TCP stays merged in a tunnel.
 * Other packets count as too big, which gets them segmented. Not static, so that the verifier
 * checks it only once. */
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

HF_INLINE bool hf_remove_tunnel(struct __sk_buff *skb, __u32 l2_length, __u32 outer_len,
				__be16 protocol)
{
	if (l2_length != ETH_HLEN)
		hf_pop_vlan_tags(skb, l2_length);
	return hf_move_l2(skb, ETH_HLEN, outer_len, protocol);
}

/* Adds `outer_len` bytes for the tunnel headers. The kernel must know of the tunnel to segment the
 * packet or to complete its checksum. bpf_skb_adjust_room() refuses a packet that was in a tunnel
 * before. Such packets need neither (segmentation.h), nor do packets that get a GUE option, so they
 * use bpf_skb_change_head(). */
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

/* VLAN tags are added last, by hf_send_to_nexthop(). */
#define hf_write_l2 hf_write_untagged

/* Adds the tunnel headers to the checksum of the whole packet that some NICs report. That sum must
 * be right if the packet stays on this host. An IPv4 header adds nothing to it. Not static, so that
 * the verifier checks it only once. */
__attribute__((noinline)) int hf_add_outer_to_csum(struct __sk_buff *skb, __u32 outer_len)
{
	__u32 word = 0;

	if (outer_len <= sizeof(struct iphdr) || skb->tc_index == HF_TC_STALE_OFFSETS ||
	    bpf_csum_update(skb, 0) < 0)
		return 0;
	for (__u32 at = 0; at < HF_OUTER_MAX && at < outer_len; at += sizeof(word))
		if (!bpf_skb_load_bytes(skb, ETH_HLEN + at, &word, sizeof(word)))
			bpf_csum_update(skb, word);
	return 0;
}

/* Delivers the frame to the backend on this machine. lbhost's program simply runs next, unless the
 * frame is on another interface or must be parsed again; then it is redirected. */
HF_INLINE struct hf_outcome hf_deliver_to_own_backend(struct __sk_buff *skb)
{
	if (HF_LIKELY(skb->ifindex != node_link_ifindex && skb->tc_index != HF_TC_STALE_OFFSETS))
		return hf_final_outcome(XDP_PASS, HF_COUNT_FORWARDED);
	bpf_redirect(backend_interface, BPF_F_INGRESS);
	return hf_final_outcome(XDP_REDIRECT, HF_COUNT_FORWARDED);
}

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
