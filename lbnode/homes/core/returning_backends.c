// SPDX-License-Identifier: BSD-2-Clause
/*
 * Writes, for each pool, the backends that the data plane may try when it searches for the backend
 * of an unknown TCP connection. These are the backends whose agent may return (send back) a packet
 * that is not theirs.
 *
 * All pools share one array, and each has a span of it. The array is double-buffered: the unused
 * half is filled, and then each pool's span is switched to it atomically.
 */
#include "lbnode/homes/core/returning_backends.h"

static bool may_return_packets(const struct hf_membership *member, const struct hf_agents *agents)
{
	return member->backend && member->state != HF_IN_POOL_REMOVED &&
	       !agents->by_backend[member->backend].is_skipped_by_search;
}

void hf_returning_backends_write(struct hf_returning_backends *returning, uint32_t pool_end,
				 const struct hf_memberships *memberships,
				 const struct hf_agents *agents)
{
	union hf_span spans[HF_MAX_POOLS] = { { .bits = 0 } };
	uint16_t counts[HF_MAX_POOLS] = { 0 };
	uint32_t used = 0;

	returning->active_half ^= 1;
	/* Count each pool's backends, then lay out the spans, and then fill them. A pool that does
	 * not fit gets an empty span. */
	for (uint32_t i = 1; i <= memberships->count; i++)
		counts[memberships->all[i].pool] +=
			may_return_packets(&memberships->all[i], agents);
	for (uint32_t pool = 0; pool < pool_end; pool++) {
		spans[pool].is_too_large = counts[pool] > HF_RETURNING_PER_POOL ||
					   used + counts[pool] > HF_RETURNING_TOTAL;
		if (spans[pool].is_too_large)
			counts[pool] = 0;
		spans[pool].first = returning->active_half * HF_RETURNING_TOTAL + used;
		used += counts[pool];
	}
	for (uint32_t i = 1; i <= memberships->count; i++) {
		const struct hf_membership *member = &memberships->all[i];
		union hf_span *span = &spans[member->pool];

		if (member->pool < pool_end && counts[member->pool] &&
		    may_return_packets(member, agents))
			returning->backend[span->first + span->count++] = member->backend;
	}
	for (uint32_t pool = 0; pool < pool_end; pool++)
		__atomic_store_n(&returning->of_pool[pool].bits, spans[pool].bits,
				 __ATOMIC_RELEASE);
}
