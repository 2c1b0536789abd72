// SPDX-License-Identifier: BSD-2-Clause
/* Reports the active backend of each active/standby pool in the plan to the health checker, which
 * publishes it as the preferred one. */
#include "lbnode/plan/active_backends.h"

#include "lbnode/health/core/health.h"
#include "lbnode/sync/sync_client.h"

void hf_active_backends_record(struct hf_health *health, const struct hf_plan *plan,
			       const struct hf_sync_status *sync, bool has_had_clients)
{
	/* True if this node is alone, or all nodes have the same tables, and so the same members.
	 * Otherwise the store may name a backend that only another node knows, which must not be
	 * overwritten. */
	const bool do_nodes_agree = !sync->has_other_owners || sync->common_tables == plan->digest;

	for (const struct hf_plan_pool *pool = plan->pools;
	     pool < plan->pools + plan->config->pool_count; pool++) {
		if (!pool->config->has_one_active)
			continue;
		hf_health_update_preferred(health, pool->config, pool->backends,
					   pool->backend_count, has_had_clients, hf_now());
		if (do_nodes_agree)
			hf_health_record_active(health, pool->config, pool->backends,
						pool->backend_count, hf_now());
	}
}
