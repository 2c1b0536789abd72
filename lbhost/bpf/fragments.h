/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Returns all fragments of a TCP segment to the node if this host lacks the segment's connection.
 * Only the first fragment has the ports that show this. If it is returned, a hash of its datagram
 * is stored, and the other fragments are returned, too. Nodes send fragments in order. A fragment
 * that overtakes the first, or whose stored hash is overwritten, stays on this host, and the client
 * retransmits the segment.
 */
#ifndef HF_LBHOST_BPF_FRAGMENTS_H
#define HF_LBHOST_BPF_FRAGMENTS_H

#include "lbhost/bpf/decapsulate.h"

#define HF_GOLDEN_RATIO 0x9e3779b97f4a7c15ULL

/* The hashes (hf_datagram_tag()) of fragmented datagrams whose first fragment was sent back to the
 * node, so that their other fragments are sent back, too. Some bits of the hash are the index. */
HF_MAP(ARRAY, __u64, HF_HOST_DATAGRAM_CELLS) returned_datagrams SEC(".maps");

/* A hash of the fields that identify a datagram (RFC 791 section 3.2). It is never 0. */
HF_INLINE __u64 hf_datagram_tag(const struct hf_packet *p)
{
	__u64 hash = p->fragment_id;

	for (int i = 0; i < 4; i++) {
		hash = (hash ^ hash >> 32) * HF_GOLDEN_RATIO;
		hash ^= (__u64)p->source[i] << 32 | p->destination[i];
	}
	return hash * HF_GOLDEN_RATIO | 1;
}

/* Whether the inner packet may be a fragment. This quick test of its IP header spares unfragmented
 * TCP packets a second parse. */
HF_INLINE bool hf_may_be_fragment(hf_context *ctx, const struct hf_tunnel_offsets *at)
{
	const struct iphdr *ip = hf_bytes_at(hf_bounded_offset((void *)(long)ctx->data, at->inner),
					     sizeof(*ip), (void *)(long)ctx->data_end);

	if (!ip)
		return false;
	return at->inner_protocol == IPPROTO_IPIP
		       ? ip->frag_off & bpf_htons(HF_IPV4_FRAGMENT)
		       : ((const struct ipv6hdr *)ip)->nexthdr != IPPROTO_TCP;
}

/* Whether the inner packet must be sent back to the node. `is_unknown` is true if its ports belong
 * to no connection of this host. Later fragments have no ports, so they are sent back if their
 * first fragment was. Not static, so that it has a stack frame of its own. */
__attribute__((noinline)) int
hf_should_return_datagram(hf_context *ctx, const struct hf_tunnel_offsets *at, __u32 is_unknown)
{
	struct hf_packet inner = { .l4_offset = 0 };
	__u64 tag, *stored_tag;

	if (!at || !hf_may_be_fragment(ctx, at) ||
	    hf_parse_inner(ctx, at, &inner) != HF_PARSED_FRAGMENT || inner.protocol != IPPROTO_TCP)
		return is_unknown;
	tag = hf_datagram_tag(&inner);
	stored_tag = bpf_map_lookup_elem(&returned_datagrams,
					 &(__u32){ (tag >> 32) % HF_HOST_DATAGRAM_CELLS });
	if (!stored_tag)
		return false;
	if (inner.fragment_offset)
		return *stored_tag == tag;
	if (is_unknown || *stored_tag == tag)
		*stored_tag = is_unknown ? tag : 0;
	return is_unknown;
}

#endif
