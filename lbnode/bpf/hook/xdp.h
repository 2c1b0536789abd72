/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/* The XDP version of the functions that measure, resize and send frames. tc.h defines the same set
 * for tc, and the comments here apply to both. Steps that only tc needs are no-ops here, because
 * XDP sees no merged (GSO) packets and no checksum state. */
#ifndef HF_LBNODE_BPF_HOOK_XDP_H
#define HF_LBNODE_BPF_HOOK_XDP_H

#include "lbnode/bpf/hook/verdict.h"
#include "lbnode/bpf/maps/maps.h"
#include "lbnode/bpf/hot/outer.h"
#include "lib/packet/l2.h"

/* Whether this node has already processed the frame and is only passing it on. If so, stores the
 * program's result in *verdict. */
#define hf_is_in_transit(ctx, verdict) false

/* Whether the kernel has found the frame to be for this host, whatever its MAC address. */
#define hf_kernel_accepts(ctx) false

/* Makes the frame's data readable for the next program. If `needs_wire_form`, also has the kernel
 * segment a merged packet and complete its checksum. Returns 0 if the frame is ready. Otherwise the
 * frame will arrive again, and the program must return this result. */
#define hf_prepare_tail_call(ctx, needs_wire_form) 0

/* The length to compare with an MTU, for a packet of `length` bytes. In tc, that of one segment of
 * a merged packet. */
#define hf_wire_length(ctx, length) (length)

/* Removes the tunnel headers that follow the Ethernet header, and sets the EtherType. */
#define hf_remove_tunnel hf_move_l2

/* Returns the length of the next hop's Ethernet header and VLAN tags. The branch is faster than
 * plain arithmetic: after a cache miss in the flow table, `nexthop` arrives late, and the processor
 * can meanwhile continue on the prediction that there are no tags. */
HF_INLINE __u32 hf_l2_length_to(const struct hf_nexthop *nexthop)
{
	__u32 length = sizeof(struct ethhdr);

	HF_OPAQUE(length);
	if (HF_LIKELY(!nexthop->vlan_tags))
		return length;
	return length + nexthop->vlan_tags * sizeof(struct hf_vlan_header);
}

/* Makes room for `outer_len` bytes of tunnel headers and the next hop's Ethernet header, in place
 * of the `l2_length` bytes in front of the packet. Returns false, and leaves the frame unchanged,
 * if there is too little headroom. */
HF_INLINE bool hf_make_headroom(hf_context *ctx, __u32 l2_length, const struct hf_nexthop *nexthop,
				__u8 encapsulation __attribute__((unused)), __u32 outer_len)
{
	const int delta = l2_length - hf_l2_length_to(nexthop) - outer_len;

	return (__builtin_constant_p(outer_len) && !outer_len && !delta) ||
	       HF_LIKELY(!bpf_xdp_adjust_head(ctx, delta));
}

/* Writes the Ethernet header into the new headroom, and returns the address after it. */
#define hf_write_l2 hf_write_ethernet

/* Adds the new tunnel headers to the packet checksum that the kernel maintains. */
#define hf_add_outer_to_csum(ctx, outer_len) ((void)0)

/* Whether the packet arrived on a member of the bond `ifindex`. The program runs on a bond's
 * members, but next hops refer to the bond. Such a packet can leave by XDP_TX, for which the kernel
 * chooses the member (xdp_master_redirect). Often that is the member on which the packet arrived,
 * so it needs no redirect, which not all drivers support. */
HF_INLINE bool hf_arrived_on_bond(const hf_context *ctx, __u32 ifindex)
{
	__u32 member = hf_ingress_ifindex(ctx);
	const __u32 *bond = bpf_map_lookup_elem(&bond_members, &member);

	return bond && *bond == ifindex;
}

/* Returns the outcome that sends a finished frame to its next hop: XDP_TX if possible, else a
 * redirect, else through the kernel (hot/by_kernel.h). */
HF_INLINE struct hf_outcome hf_send_to_nexthop(hf_context *ctx, const struct hf_nexthop *nexthop)
{
	const __u32 ifindex = nexthop->ifindex;

	if (HF_LIKELY(ifindex == hf_ingress_ifindex(ctx)) ||
	    (nexthop->is_bond && hf_arrived_on_bond(ctx, ifindex)))
		return hf_final_outcome(XDP_TX, HF_COUNT_FORWARDED);
	/* The backend is this machine, where a tc program decapsulates the packet. */
	if (ifindex & HF_OWN_BACKEND)
		return hf_final_outcome(XDP_PASS, HF_COUNT_FORWARDED);
	if (bpf_redirect_map(&devices, ifindex, XDP_DROP) == XDP_REDIRECT)
		return hf_final_outcome(XDP_REDIRECT, HF_COUNT_FORWARDED);
	/* The flag HF_BY_KERNEL in `ifindex` has made the redirect fail. A tc program sends such
	 * frames. */
	if (!(ifindex & HF_BY_KERNEL))
		return hf_drop(HF_COUNT_DROP_NO_NEXTHOP);
	hf_count(HF_COUNT_BY_KERNEL);
	return hf_final_outcome(XDP_PASS, HF_COUNT_FORWARDED);
}

#endif
