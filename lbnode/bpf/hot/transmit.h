/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/* Sends a packet through a tunnel: puts the outer header (outer.h) in front of the client's packet,
 * which does not change, and a new Ethernet header in front of that. An option is private data
 * after a GUE header. */
#ifndef HF_LBNODE_BPF_TRANSMIT_H
#define HF_LBNODE_BPF_TRANSMIT_H

#include "lbnode/bpf/hook/frame.h"

/* Copies what the outer header needs to know about the packet. The lowest 8 bits of the flow hash
 * are left out, since the flow table does not store them. */
HF_INLINE struct hf_inner_info hf_inner_of(const struct hf_packet *p, __u64 flow_hash)
{
	return (struct hf_inner_info){
		.entropy = flow_hash >> 8,
		.length = p->length,
		.tos = p->tos,
		.family = p->family,
		.l2_length = p->l2_length,
	};
}

/* Writes all headers into the space from hf_make_headroom(). It never fails, but the verifier
 * requires the checks. */
HF_INLINE bool hf_write_tunnel(hf_context *ctx, const struct hf_inner_info *in,
			       const struct hf_backend *backend, const struct hf_nexthop *nexthop,
			       __u8 encapsulation, const struct hf_gue_option *option)
{
	__u32 header_len = hf_outer_length(encapsulation),
	      outer_len = header_len + in->option_words * 4;
	void *data, *end, *out;

	end = (void *)(long)ctx->data_end;
	data = hf_bytes_at((void *)(long)ctx->data, HF_L2_LENGTH_MAX, end);
	if (!data)
		return false;
	out = hf_write_l2(data, nexthop, hf_ethertype_of(encapsulation, in));
	if (!hf_write_outer(out, end, backend, encapsulation, in, outer_len) ||
	    !hf_write_option(out + header_len, end, option, in->option_words))
		return false;
	hf_add_outer_to_csum(ctx, outer_len);
	return true;
}

/* Sends the packet through the tunnel to `backend`, which may also describe another node. If the
 * packet would exceed the MTU, it stays unchanged, and the outcome is HF_PROG_TOO_BIG with the
 * largest length that fits. `encapsulation` is the backend's own, or GUE over the same family.
 * `option` is read only if in->option_words is not 0. */
HF_INLINE struct hf_outcome hf_transmit(hf_context *ctx, const struct hf_inner_info *in,
					const struct hf_backend *backend, __u8 encapsulation,
					const struct hf_gue_option *option)
{
	__u32 key = backend->nexthop,
	      outer_len = hf_outer_length(encapsulation) + in->option_words * 4;
	const struct hf_nexthop *nexthop = bpf_map_lookup_elem(&nexthops, &key);

	if (!nexthop || !nexthop->ifindex)
		return hf_drop(HF_COUNT_DROP_NO_NEXTHOP);
	if (hf_wire_length(ctx, in->length) + outer_len > nexthop->mtu)
		return hf_too_big_outcome(nexthop->mtu > outer_len ? nexthop->mtu - outer_len : 1);
	if (!hf_make_headroom(ctx, in->l2_length, nexthop, encapsulation, outer_len) ||
	    !hf_write_tunnel(ctx, in, backend, nexthop, encapsulation, option))
		return hf_drop(HF_COUNT_DROP_INTERNAL);
	return hf_send_to_nexthop(ctx, nexthop);
}

#endif
