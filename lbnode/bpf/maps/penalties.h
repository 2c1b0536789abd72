/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Looks up penalties. Passive health checks give a penalty to a backend that fails its clients. The
 * backend then gets no new flows, or only a share of them (lbnode/passive/core/penalty.h). A
 * penalty applies to one port of a service, or to a whole pool. It does not change the Maglev
 * table: a new flow that must avoid the backend gets a flow table entry for another one (flow.h).
 */
#ifndef HF_LBNODE_BPF_PENALTIES_H
#define HF_LBNODE_BPF_PENALTIES_H

#include "lbnode/bpf/maps/maps.h"

/* A share is from 0 to HF_PENALTY_PARTS; the full share means that a penalty has just ended.
 * HF_NO_PENALTY means that the backend has had none lately. */
#define HF_NO_PENALTY (HF_PENALTY_PARTS + 1)

/* Returns the share of its new flows that the backend gets, in units of 1 / HF_PENALTY_PARTS, or
 * HF_NO_PENALTY. If both the port and the pool have a penalty, the smaller share applies. Not
 * static, so that the verifier checks it only once. */
__attribute__((noinline)) __u32 hf_lookup_penalty_share(const struct hf_service *service,
							__be16 port, __u16 backend)
{
	const struct hf_penalty_value *of_port, *of_pool;
	__u64 key;

	if (!service)
		return HF_NO_PENALTY;
	key = hf_port_penalty_key(service->id, port, backend);
	of_port = bpf_map_lookup_elem(&penalties, &key);
	key = hf_pool_penalty_key(service->pool, service->protocol, backend);
	of_pool = bpf_map_lookup_elem(&penalties, &key);
	if (of_pool && (!of_port || of_pool->share < of_port->share))
		return of_pool->share;
	return of_port ? of_port->share : HF_NO_PENALTY;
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

/* Only a closed port gives a UDP service a penalty of its own. Not static, so that the verifier
 * checks it only once. */
__attribute__((noinline)) int hf_lookup_closed_udp_port(const struct hf_service *service,
							__be16 port, __u16 backend)
{
	const struct hf_penalty_value *penalty;
	__u64 key;

	if (!service || service->protocol != IPPROTO_UDP)
		return false;
	key = hf_port_penalty_key(service->id, port, backend);
	penalty = bpf_map_lookup_elem(&penalties, &key);
	return penalty && !penalty->share;
}

/* Whether even the flows that the backend has must leave it. */
HF_INLINE bool hf_has_closed_udp_port(const struct hf_service *service, __be16 port, __u16 backend)
{
	return HF_UNLIKELY(has_penalties) && hf_lookup_closed_udp_port(service, port, backend);
}

#endif
