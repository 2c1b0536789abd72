/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Rejects a packet that no backend can serve, if the packet did not come straight from the router.
 *
 * A reset or ICMP error goes to the MAC address from which the frame came (reject.h). But while the
 * backend of an unknown flow is searched for, the packet comes from backends and other nodes. If
 * these are on this link, the reply would go to them, and never reach the client.
 *
 * Only the packet's origin, the node that first received it, gets frames from the client's side. So
 * hf_defer_reject() sends the packet back there, and marks the flow in the map `refusals`. The
 * origin then rejects the client's next packet of that flow (hf_consume_deferred_reject()).
 */
#ifndef HF_LBNODE_BPF_SEARCH_DEFERRED_REJECT_H
#define HF_LBNODE_BPF_SEARCH_DEFERRED_REJECT_H

#include "lbnode/bpf/search/search_facts.h"
#include "lbnode/bpf/search/target.h"

HF_INLINE __u64 *hf_deferred_reject_cell(const struct hf_packet_meta *meta)
{
	const __u32 index = meta->flow_hash >> 8 & (HF_REFUSAL_CELLS - 1);

	return bpf_map_lookup_elem(&refusals, &index);
}

/* Whether this packet is to be rejected in place of an earlier one of its flow. If so, clears the
 * flow's mark. */
HF_INLINE bool hf_consume_deferred_reject(const struct hf_packet_meta *meta,
					  const struct hf_search_facts *f)
{
	__u64 *cell;

	/* The packet must come straight from the router, and there must still be no backend for it:
	 * no flow table entry (`pin`), and either none in the Maglev table (`slot`), or a service
	 * that accepts no new flows. */
	if (f->hops || f->was_returned || f->pin || (f->slot.backend && !f->refuses_unknown))
		return false;
	cell = hf_deferred_reject_cell(meta);
	if (!cell || *cell != meta->flow_hash)
		return false;
	*cell = 0;
	return true;
}

/* Whether any other node is on a link of this node. Not static, so that the verifier checks it only
 * once. */
__attribute__((noinline)) int hf_has_peer_on_link(void)
{
	const struct hf_cluster *c = hf_active_cluster();

	for (__u32 i = 1; c && i < HF_MAX_PEERS; i++)
		if (c->peer[i].is_on_link)
			return true;
	return false;
}

/* Whether the frame may come from a node or backend on this link, so that a reply to its sender
 * would not reach the client. */
HF_INLINE bool hf_is_relayed_on_link(const struct hf_packet_meta *meta)
{
	/* `hops` is set if the packet comes from another node, and `was_returned` if a backend has
	 * sent it back. */
	return meta->hops ? hf_has_peer_on_link() : meta->was_returned && has_backends_on_link;
}

/* Marks the flow so that its next packet is rejected. Returns the index of the node to which this
 * packet goes back, or 0 to drop it here. Every node marks the flow, not only the origin, because a
 * packet that came without an envelope (the tunnel header between nodes) does not identify its
 * origin for sure. Not static, so that the verifier checks it only once. */
__attribute__((noinline)) __u32 hf_defer_reject(void)
{
	const struct hf_cluster *c = hf_active_cluster();
	const struct hf_packet_meta *meta = hf_current_packet();
	__u64 *cell = meta ? hf_deferred_reject_cell(meta) : NULL;
	__u32 origin;

	if (!cell)
		return 0;
	*cell = meta->flow_hash;
	if (!c || !meta->hops || !meta->origin || meta->origin == c->self)
		return 0;
	origin = hf_find_peer(meta->origin) & (HF_MAX_PEERS - 1);
	/* A packet that is too big for an envelope can still go without one. hf_find_origin() would
	 * return 0 for it. */
	if (meta->hops < HF_HOPS_MAX && hf_must_omit_envelope(&c->peer[origin], meta))
		return origin;
	return hf_find_origin(c, meta);
}

#endif
