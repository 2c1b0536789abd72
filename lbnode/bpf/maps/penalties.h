/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Looks up the penalties of passive health (lbnode/passive/core/penalty.h). They change no slot: a
 * new flow that must avoid its slot's choice is pinned to another backend (flow.h).
 */
#ifndef HF_LBNODE_BPF_PENALTIES_H
#define HF_LBNODE_BPF_PENALTIES_H

#include "lbnode/bpf/maps/maps.h"

#define HF_NO_PENALTY (HF_PENALTY_PARTS + 1)

/* Returns how many of HF_PENALTY_PARTS parts of its new flows the backend gets, or HF_NO_PENALTY.
 * Not static: the verifier looks at it once. */
__attribute__((noinline)) __u32 hf_lookup_penalty_share(const struct hf_service *service,
							__be16 port, __u16 backend)
{
	const __u32 *port_share, *pool_share;
	__u64 key;

	if (!service)
		return HF_NO_PENALTY;
	key = hf_port_penalty_key(service->id, port, backend);
	port_share =
		service->protocol == IPPROTO_TCP ? bpf_map_lookup_elem(&penalties, &key) : NULL;
	key = hf_pool_penalty_key(service->pool, service->protocol, backend);
	pool_share = bpf_map_lookup_elem(&penalties, &key);
	if (pool_share && (!port_share || *pool_share < *port_share))
		return *pool_share;
	return port_share ? *port_share : HF_NO_PENALTY;
}

HF_INLINE __u32 hf_penalty_share(const struct hf_service *service, __be16 port, __u16 backend)
{
	return HF_LIKELY(!has_penalties) ? HF_NO_PENALTY
					 : hf_lookup_penalty_share(service, port, backend);
}

HF_INLINE bool hf_is_penalised(const struct hf_service *service, __be16 port, __u16 backend)
{
	return hf_penalty_share(service, port, backend) < HF_PENALTY_PARTS;
}

#endif
