// SPDX-License-Identifier: BSD-2-Clause
/*
 * Connects the pools to the cluster's key-value (KV) store, which the daemon syncd replicates
 * (forwarding/pool_kv.h). Nodes share three things there:
 *
 * - Drains: services and backends that were removed from the configuration, but still have flows. A
 *   starting node can't know them from its own configuration.
 * - Backends that only some nodes have, as while a new configuration spreads.
 * - UDP slots: Maglev table entries that have UDP flows on another backend than their own.
 *
 * Whenever this node learns a drain or a backend, the planner rebuilds the data plane's tables with
 * it.
 */
#include "lbnode/drains/drain_sync.h"

#include "lbnode/forwarding/forwarding.h"
#include "lbnode/forwarding/pool_kv.h"
#include "lbnode/homes/core/all_homes.h"
#include "lbnode/plan/planner.h"
#include "lbnode/sync/sync_client.h"
#include "lib/base/log.h"
#include "lib/base/step.h"

/* A node learns drains from others for this long after its syncd has become ready. Later drains
 * begin with a change of its own configuration. */
#define LEARNING_MS 15000
/* How often the KV store is compared with the pools while nodes have different tables. */
#define SHARE_BACKENDS_MS 200

static void learn_drains(struct hf_drain_sync *drains, const struct hf_kv_access *access)
{
	struct hf_pools *pools = hf_forwarding_pools(drains->forwarding);
	const uint32_t services = hf_planner_plan(drains->planner)->config->is_for_kubernetes
					  ? 0
					  : hf_pools_learn_service_drains(pools, access);
	uint32_t backends;

	if (services)
		hf_planner_reapply(drains->planner, access->now);
	backends = hf_pools_learn_backend_drains(pools, drains->backends, access);
	if (backends) {
		hf_planner_reapply(drains->planner, access->now);
		/* Other nodes' flow table entries for these backends have been ignored so far,
		 * because the backends were unknown. */
		hf_sync_client_fetch_again(drains->sync);
	}
	if (!services && !backends)
		return;
	drains->vips_changed(drains->context);
	hf_info("learned from the cluster that %u services and %u backends still drain", services,
		backends);
}

/* Learns drains from the KV store whenever its digest has changed, during the first LEARNING_MS.
 * `ready_at` is 0 until syncd is ready. */
void hf_drain_sync_learn(struct hf_drain_sync *drains)
{
	HF_TIMED_STEP("learning drains from other nodes");
	const struct hf_kv_access access = hf_shared_access(drains->shared, hf_now());

	if (!drains->sync->status.ready)
		return;
	if (!drains->ready_at.ms)
		drains->ready_at = access.now;
	if (access.now.ms - drains->ready_at.ms > LEARNING_MS ||
	    drains->learned_digest == hf_kv_digest(access.store))
		return;
	drains->learned_digest = hf_kv_digest(access.store);
	learn_drains(drains, &access);
	hf_pools_read_udp_slots(hf_forwarding_pools(drains->forwarding), &access);
}

/* Publishes backends that other nodes may lack, and learns those that only other nodes have. */
void hf_drain_sync_share_backends(struct hf_drain_sync *drains)
{
	HF_TIMED_STEP("sharing backends that only some nodes have");
	const struct hf_kv_access access = hf_shared_access(drains->shared, hf_now());
	struct hf_pools *pools = hf_forwarding_pools(drains->forwarding);
	const bool is_cut_off =
		hf_pools_has_peers(pools) && !hf_peers_reach_any(drains->forwarding);
	uint32_t learned;

	hf_pools_repeat_hints(pools, is_cut_off, access.now);
	if (hf_pools_publish_new_backends(pools, is_cut_off, &access))
		hf_planner_reapply(drains->planner, access.now);
	if (!hf_pools_has_peers(pools) ||
	    access.now.ms - drains->backends_shared_at.ms < SHARE_BACKENDS_MS)
		return;
	drains->backends_shared_at = access.now;
	/* This publishes only the pools whose tables keep differing between nodes. */
	if (drains->sync->status.ready)
		hf_pools_publish_all_backends(pools, &access);
	learned = hf_pools_learn_remote_backends(
		pools, drains->backends,
		hf_planner_plan(drains->planner)->config->timeouts.drain_ms, &access);
	if (!learned)
		return;
	hf_planner_reapply(drains->planner, access.now);
	drains->backends_learned(drains->context);
	hf_debug("learned the state of %u backends that only other nodes have", learned);
}

/* Ends the drains of removed VIPs early. The proof that a VIP has no connections comes from the
 * backends' own reports, which `homes` has, and from the number of flow table entries per backend.
 * `unused_vips` is a bitmap over the removed VIPs. */
static void end_drains_without_connections(struct hf_drain_sync *drains, struct hf_ms now)
{
	struct hf_pools *pools = hf_forwarding_pools(drains->forwarding);
	const struct hf_all_homes *homes = drains->homes;
	const uint64_t unused_vips =
		hf_removed_vips_find_unused(homes, drains->backends, drains->pin_counts);
	char text[HF_ADDRESS_TEXT];

	if (!unused_vips)
		return;
	for (uint32_t i = 0; i < HF_REMOVED_VIPS_MAX; i++) {
		const struct hf_prefix *vips = &homes->removed_vips.vips[i];

		if (!(unused_vips >> i & 1))
			continue;
		hf_notice("removed VIP %s has no connections, so its drain ends",
			  hf_vips_format(vips, text));
		hf_pools_end_service_drains(pools, vips, now);
		drains->vips_drained(drains->context, vips);
	}
	hf_planner_reapply(drains->planner, now);
	drains->vips_changed(drains->context);
}

void hf_drain_sync_publish(struct hf_drain_sync *drains)
{
	HF_TIMED_STEP("sharing drains and exceptions");
	const struct hf_kv_access access = hf_shared_access(drains->shared, hf_now());
	struct hf_pools *pools = hf_forwarding_pools(drains->forwarding);

	if (!drains->ready_at.ms)
		return;
	hf_pools_publish_udp_slots(pools, &access);
	hf_pools_read_udp_slots(pools, &access);
	/* If a drain ended within LEARNING_MS, this node would learn it again from the others. */
	if (access.now.ms - drains->ready_at.ms > LEARNING_MS)
		end_drains_without_connections(drains, access.now);
	hf_pools_publish_drains(pools, &access);
	hf_pools_withdraw_drains(pools, &access);
}
