/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/* Helpers for tc programs that add tunnel headers and VLAN tags. The kernel must know which headers
 * were added, because segmentation and checksum offloads depend on them. */
#ifndef HF_LBNODE_BPF_HOOK_OFFLOADS_H
#define HF_LBNODE_BPF_HOOK_OFFLOADS_H

#include "lbnode/bpf/maps/types.h"
#include "lib/packet/hook.h"

/* Returns the flags that describe the encapsulation to bpf_skb_adjust_room(). */
HF_INLINE __u64 hf_adjust_room_flags(__u8 encapsulation)
{
	switch (encapsulation) {
	case HF_ENCAP_IPIP_OVER_IPV4:
		return BPF_F_ADJ_ROOM_ENCAP_L3_IPV4;
	case HF_ENCAP_IPIP_OVER_IPV6:
		return BPF_F_ADJ_ROOM_ENCAP_L3_IPV6;
	case HF_ENCAP_GUE_OVER_IPV4:
		return BPF_F_ADJ_ROOM_ENCAP_L3_IPV4 | BPF_F_ADJ_ROOM_ENCAP_L4_UDP;
	default:
		return BPF_F_ADJ_ROOM_ENCAP_L3_IPV6 | BPF_F_ADJ_ROOM_ENCAP_L4_UDP;
	}
}

/* Adds the next hop's VLAN tags, the inner one first. Returns false on failure. */
HF_INLINE bool hf_push_vlan_tags(struct __sk_buff *skb, const struct hf_nexthop *nexthop)
{
	if (nexthop->vlan_tags > 1 &&
	    bpf_skb_vlan_push(skb, nexthop->vlan[1].protocol, bpf_ntohs(nexthop->vlan[1].tci)))
		return false;
	return !nexthop->vlan_tags ||
	       !bpf_skb_vlan_push(skb, nexthop->vlan[0].protocol, bpf_ntohs(nexthop->vlan[0].tci));
}

#endif
