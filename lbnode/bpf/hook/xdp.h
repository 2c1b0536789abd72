/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/* Frames in XDP. */
#ifndef HF_LBNODE_BPF_HOOK_XDP_H
#define HF_LBNODE_BPF_HOOK_XDP_H

#include "lbnode/bpf/hook/verdict.h"
#include "lbnode/bpf/maps/maps.h"
#include "lbnode/bpf/hot/outer.h"
#include "lib/packet/l2.h"

/* Whether this node has sent the frame on its way already. Then it stores the program's result. */
#define hf_is_in_transit(ctx, verdict) false

/* Whether the kernel has found the frame to be for this host, whatever its MAC address. */
#define hf_kernel_accepts(ctx) false

/* Makes the frame readable for another program and, if asked, the same as on a wire. Returns 0 if
 * it is ready. Otherwise it will arrive again, and the program must end with this result. */
#define hf_prepare_tail_call(ctx, needs_wire_form) 0

/* The length that a packet of `length` bytes needs on a wire. */
#define hf_wire_length(ctx, length) (length)

/* Removes `outer` bytes after the Ethernet header, and sets the EtherType. */
#define hf_remove_tunnel hf_move_l2

/* The length of the next hop's Ethernet header and tags. If the flow table is not in the cache, the
 * next hop is known late. The processor then predicts that there are no tags, and goes on with the
 * packet, but only if there is a branch to predict. */
HF_INLINE __u32 hf_l2_length_to(const struct hf_nexthop *nexthop)
{
	__u32 length = sizeof(struct ethhdr);

	HF_OPAQUE(length);
	if (HF_LIKELY(!nexthop->vlan_tags))
		return length;
	return length + nexthop->vlan_tags * sizeof(struct hf_vlan_header);
}

/* Makes room for `outer` bytes and the next hop's Ethernet header, in place of the `l2_length`
 * bytes in front of the packet. False: the kernel has no room, and the frame is unchanged. */
HF_INLINE bool hf_make_headroom(hf_context *ctx, __u32 l2_length, const struct hf_nexthop *nexthop,
				__u8 encapsulation __attribute__((unused)), __u32 outer_len)
{
	const int delta = l2_length - hf_l2_length_to(nexthop) - outer_len;

	return (__builtin_constant_p(outer_len) && !outer_len && !delta) ||
	       HF_LIKELY(!bpf_xdp_adjust_head(ctx, delta));
}

/* Writes the Ethernet header into that room, and returns the address after it. */
#define hf_write_l2 hf_write_ethernet

/* Tells the kernel that `outer` bytes have been written. */
#define hf_add_outer_to_csum(ctx, outer_len) ((void)0)

/* Whether the packet arrived on a member of the bond `ifindex`. The program runs on a bond's
 * members, but next hops name the bond. With XDP_TX the kernel chooses the member
 * (xdp_master_redirect), and as often as not this is the one on which the packet arrived. So fewer
 * packets need a driver that accepts redirected ones. */
HF_INLINE bool hf_arrived_on_bond(const hf_context *ctx, __u32 ifindex)
{
	__u32 member = hf_ingress_ifindex(ctx);
	const __u32 *bond = bpf_map_lookup_elem(&bond_members, &member);

	return bond && *bond == ifindex;
}

HF_INLINE struct hf_outcome hf_send_to_nexthop(hf_context *ctx, const struct hf_nexthop *nexthop)
{
	const __u32 ifindex = nexthop->ifindex;

	if (HF_LIKELY(ifindex == hf_ingress_ifindex(ctx)) ||
	    (nexthop->is_bond && hf_arrived_on_bond(ctx, ifindex)))
		return hf_final_outcome(XDP_TX, HF_COUNT_FORWARDED);
	if (ifindex & HF_OWN_BACKEND)
		return hf_final_outcome(XDP_PASS, HF_COUNT_FORWARDED);
	if (bpf_redirect_map(&devices, ifindex, XDP_DROP) == XDP_REDIRECT)
		return hf_final_outcome(XDP_REDIRECT, HF_COUNT_FORWARDED);
	if (!(ifindex & HF_BY_KERNEL))
		return hf_drop(HF_COUNT_DROP_NO_NEXTHOP);
	hf_count(HF_COUNT_BY_KERNEL);
	return hf_final_outcome(XDP_PASS, HF_COUNT_FORWARDED);
}

#endif
