/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/* Sends a packet through a tunnel: puts the outer header (outer.h) in front of the client's packet,
 * which does not change, and a new Ethernet header in front of that. */
#ifndef HF_LBNODE_BPF_TRANSMIT_H
#define HF_LBNODE_BPF_TRANSMIT_H

#include "lbnode/bpf/maps.h"
#include "lbnode/bpf/outer.h"

HF_INLINE struct hf_inner hf_inner_of(const struct hf_packet *p, __u64 digest)
{
	return (struct hf_inner){
		.entropy = digest >> 8,
		.length = p->length,
		.tos = p->tos,
		.family = p->family,
		.l2_length = p->l2_length,
	};
}

/* Whether the packet arrived on a member of the bond `ifindex`. The program runs on a bond's
 * members, but next hops name the bond. With XDP_TX the kernel chooses the member
 * (xdp_master_redirect), and as often as not this is the one on which the packet arrived. So fewer
 * packets need a driver that accepts redirected ones. */
HF_INLINE bool hf_came_by_bond(const struct xdp_md *ctx, __u32 ifindex)
{
	__u32 member = ctx->ingress_ifindex;
	const __u32 *bond = bpf_map_lookup_elem(&bond_members, &member);

	return bond && *bond == ifindex;
}

HF_INLINE struct hf_outcome hf_leave_by(struct xdp_md *ctx, __u32 ifindex, bool is_bond)
{
	if (HF_LIKELY(ifindex == ctx->ingress_ifindex) ||
	    (is_bond && hf_came_by_bond(ctx, ifindex)))
		return hf_end_by(XDP_TX, HF_COUNT_FORWARDED);
	if (ifindex & HF_OWN_BACKEND)
		return hf_end_by(XDP_PASS, HF_COUNT_FORWARDED);
	if (bpf_redirect_map(&devices, ifindex, XDP_DROP) == XDP_REDIRECT)
		return hf_end_by(XDP_REDIRECT, HF_COUNT_FORWARDED);
	if (!(ifindex & HF_BY_KERNEL))
		return hf_drop(HF_COUNT_DROP_NO_NEXTHOP);
	hf_count(HF_COUNT_BY_KERNEL);
	return hf_end_by(XDP_PASS, HF_COUNT_FORWARDED);
}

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
HF_INLINE bool hf_make_room(struct xdp_md *ctx, __u32 l2_length, const struct hf_nexthop *nexthop,
			    __u32 outer)
{
	const int by = l2_length - hf_l2_length_to(nexthop) - outer;

	return (__builtin_constant_p(outer) && !outer && !by) ||
	       HF_LIKELY(!bpf_xdp_adjust_head(ctx, by));
}

/* Fills that room. It never fails, but the verifier requires the checks. */
HF_INLINE bool hf_write_tunnel(struct xdp_md *ctx, const struct hf_inner *in,
			       const struct hf_backend *backend, const struct hf_nexthop *nexthop,
			       __u8 encapsulation, const struct hf_option *option)
{
	__u32 header = hf_outer_length(encapsulation), outer = header + in->option_words * 4;
	void *data, *end, *out;

	end = (void *)(long)ctx->data_end;
	data = hf_bytes_at((void *)(long)ctx->data, HF_L2_LENGTH_MAX, end);
	if (!data)
		return false;
	out = hf_write_ethernet(data, nexthop, hf_ethertype_of(encapsulation, in));
	return hf_write_outer(out, end, backend, encapsulation, in, outer) &&
	       hf_write_option(out + header, end, option, in->option_words);
}

/* Sends the packet through the tunnel to a backend or node. If this returns HF_IS_TOO_BIG, the
 * packet is unchanged. `encapsulation`: the backend's, or GUE over the same family. `option` is
 * read only if in->option_words is not 0. */
HF_INLINE struct hf_outcome hf_transmit(struct xdp_md *ctx, const struct hf_inner *in,
					const struct hf_backend *backend, __u8 encapsulation,
					const struct hf_option *option)
{
	__u32 key = backend->nexthop, outer = hf_outer_length(encapsulation) + in->option_words * 4;
	const struct hf_nexthop *nexthop = bpf_map_lookup_elem(&nexthops, &key);

	if (!nexthop || !nexthop->ifindex)
		return hf_drop(HF_COUNT_DROP_NO_NEXTHOP);
	if (in->length + outer > nexthop->mtu)
		return hf_tell_too_big(nexthop->mtu > outer ? nexthop->mtu - outer : 1);
	if (!hf_make_room(ctx, in->l2_length, nexthop, outer) ||
	    !hf_write_tunnel(ctx, in, backend, nexthop, encapsulation, option))
		return hf_drop(HF_COUNT_DROP_INTERNAL);
	return hf_leave_by(ctx, nexthop->ifindex, nexthop->is_bond);
}

HF_INLINE struct hf_outcome hf_forward(struct xdp_md *ctx, const struct hf_packet *p,
				       const struct hf_backend *backend, __u64 digest)
{
	const struct hf_inner in = hf_inner_of(p, digest);

	return hf_transmit(ctx, &in, backend, backend->encapsulation, NULL);
}

#endif
