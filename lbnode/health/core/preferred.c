// SPDX-License-Identifier: BSD-2-Clause
/* Publishes which backend of an active/standby pool is the **preferred** one, which is active
 * whenever it can serve. active.h has the rule, and builds the entries. */
#include "lbnode/health/core/active.h"
#include "lbnode/health/core/internal.h"

void hf_health_set_preferred(struct hf_health *h, const char *pool,
			     const struct hf_pool_member *member, struct hf_ms now)
{
	struct hf_health_kv_buf buf;

	hf_active_build_entry(&buf, pool, member);
	hf_shared_publish(h->shared, buf.entry, now);
	h->last_override_time = now;
}

/* After a failover in an active/standby pool without preemption, publishes the new active backend
 * as the preferred one. Otherwise a node that serves clients renews a preference that was only
 * restored from disk. */
void hf_health_update_preferred(struct hf_health *h, const struct hf_config_pool *pool,
				const struct hf_backend_status *statuses, uint32_t count,
				bool has_clients, struct hf_ms now)
{
	const struct hf_backend_status *successor =
		hf_active_find_successor(h->store, pool, statuses, count);
	struct hf_health_kv_buf buf;

	if (successor)
		hf_health_set_preferred(h, pool->name, &successor->member, now);
	else if (has_clients && hf_active_build_renewal(&buf, h->store, pool))
		hf_shared_publish(h->shared, buf.entry, now);
}

/* Publishes the active backend as the preferred one, if the KV store does not describe it yet. */
void hf_health_record_active(struct hf_health *h, const struct hf_config_pool *pool,
			     const struct hf_backend_status *statuses, uint32_t count,
			     struct hf_ms now)
{
	struct hf_health_kv_buf buf;

	if (hf_active_build_for_current(&buf, h->store, pool, statuses, count))
		hf_shared_publish(h->shared, buf.entry, now);
}
