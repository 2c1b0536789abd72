/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Holds the first packet of a flow while other nodes are asked for its sticky client's backend
 * (hot/client.h). The daemon, lbnode, writes the answer into the client's pin, and then runs the
 * data plane on the packet again.
 */
#ifndef HF_LBNODE_BPF_CLIENT_QUERY_H
#define HF_LBNODE_BPF_CLIENT_QUERY_H

#include "lbnode/bpf/other/fragment.h"
#include "lbnode/bpf/search/search_facts.h"

/* Whether to ask about the client. Beyond the rate, only a client that has tried before is asked
 * about: a flood has a new source in each packet, while a real client retransmits. */
HF_INLINE bool hf_may_query_client(__u64 key)
{
	const bool was_seen = hf_history_has(key, HF_NO_BACKEND);

	hf_history_add(key, HF_NO_BACKEND);
	return was_seen || !hf_exceeds_client_query_rate();
}

/* Queries the current packet's client, and has lbnode queue the packet. Returns the bits of its
 * outcome. Not static, so that the verifier checks it only once. */
__attribute__((noinline)) __u32 hf_query_and_hold(hf_context *ctx)
{
	struct hf_packet_meta *meta = hf_current_packet();
	const struct hf_service *service = meta ? hf_service_of(meta) : NULL;
	__u64 now, *query_cell;

	if (!service)
		return hf_drop(HF_COUNT_DROP_INTERNAL).bits;
	/* The datagram's other fragments must wait here, too, and not go where the search went. */
	if (meta->kind == HF_KIND_FIRST_FRAGMENT)
		hf_growing_delete(fragments, &meta->datagram_key);
	meta->datagram_key = hf_key_of_client(service, meta->slot_hash);
	if (!hf_may_query_client(meta->datagram_key))
		return hf_client_unknown().bits;
	query_cell = hf_query_cell_if_older(meta->datagram_key, 1, &now);
	if (query_cell) {
		*(volatile __u64 *)query_cell = now;
		hf_query_client(service, meta->slot_hash,
				hf_backend_for_new_flow(service, meta->slot_hash,
							meta->packet.destination_port));
	}
	return hf_hold_packet(ctx, meta, HF_COUNT_CLIENTS_HELD, HF_COUNT_DROP_CLIENT).bits;
}

/* Returns the outcome `o`, unless that is to wait for the client's backend. */
HF_INLINE struct hf_outcome hf_hold_if_client_unknown(hf_context *ctx, struct hf_outcome o)
{
	return hf_is_client_unknown(o) ? (struct hf_outcome){ hf_query_and_hold(ctx) } : o;
}

#endif
