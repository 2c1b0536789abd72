// SPDX-License-Identifier: BSD-2-Clause
/*
 * Decides whether this node is ready to serve, and tracks whether an operator has drained it.
 *
 * A node that attracted traffic right after its start would misroute open connections, or use stale
 * backends. So it first waits for its interfaces, its configuration, the cluster's open
 * connections, and its pools' discovery sources, such as DNS. hf_readiness_not_ready_reason() goes
 * through these waits. An lbnode that took over a running data plane (`took_over`) is serving
 * already, and skips most of them.
 */
#include "lbnode/announce/readiness.h"

#include <stdio.h>
#include <unistd.h>

#include "lbnode/announce/lease_client.h"
#include "lbnode/bpf/maps/counters.h"
#include "lbnode/dataplane/dataplane.h"
#include "lbnode/forwarding/forwarding.h"
#include "lbnode/health/core/health.h"
#include "lbnode/lbnode.h"
#include "lbnode/network/interfaces.h"
#include "lbnode/plan/core/plan.h"
#include "lbnode/plan/planner.h"
#include "lbnode/sync/sync_client.h"
#include "lib/base/log.h"
#include "lib/base/time.h"
#include "lib/config/config.h"
#include "lib/system/shadow_mode.h"

/* The longest waits, counted from lbnode's start: for a configuration that was applied while the
 * node was down, and for the pools' discovery sources. */
#define CATCH_UP_TIMEOUT_MS	30000
#define POOL_SOURCES_TIMEOUT_MS 120000
/* How long a node that has met its first peer takes to learn what it has missed. */
#define LEARNING_MS 3000

void hf_readiness_init(struct hf_readiness *r, const struct hf_readiness_deps *deps)
{
	*r = (struct hf_readiness){ .deps = *deps, .started = hf_now() };
	hf_pools_set_shadow_mode(hf_forwarding_pools(deps->forwarding),
				 access(HF_SHADOW_MODE_FILE(deps->lbnode->instance), F_OK) == 0);
}

bool hf_readiness_is_shadow_mode(const struct hf_readiness *r)
{
	return hf_pools_is_shadow_mode(hf_forwarding_pools(r->deps.forwarding));
}

/* In shadow mode the node runs beside keepalived and forwards nothing. Ends that mode once its flag
 * file is gone. If the data plane can't be updated, the next call tries again. */
void hf_readiness_poll_shadow_mode(struct hf_readiness *r)
{
	struct hf_pools *pools = hf_forwarding_pools(r->deps.forwarding);

	if (!hf_pools_is_shadow_mode(pools) ||
	    access(HF_SHADOW_MODE_FILE(r->deps.lbnode->instance), F_OK) == 0)
		return;
	hf_pools_set_shadow_mode(pools, false);
	if (hf_planner_reapply(r->deps.planner, hf_now()) < 0) {
		hf_pools_set_shadow_mode(pools, true);
		return;
	}
	hf_notice("no longer standing aside: this node forwards packets for VIPs");
	hf_lease_client_renew_soon(r->deps.lease_client);
}

/* Returns whether all files that define further services have been read. A node that was already
 * serving tolerates a missing file, so that a newly configured one does not take it out of
 * service. */
static bool can_end_file_wait(const struct hf_readiness_deps *deps)
{
	for (uint32_t i = 0; i < deps->lbnode->config->service_file_count; i++)
		if (!deps->lbnode->config->learned.texts[i])
			return deps->dataplane->took_over && deps->lbnode->config->service_count;
	return true;
}

/* Returns whether the node must wait for a configuration that it has missed. A node that took over
 * a running data plane keeps serving meanwhile. */
static bool is_catching_up(const struct hf_readiness *r)
{
	return r->is_config_outdated && !r->has_been_ready && !r->deps.dataplane->took_over &&
	       hf_now().ms - r->started.ms < CATCH_UP_TIMEOUT_MS;
}

/* Returns a pool whose backends may be stale, or NULL. After a restart, a pool uses the backends
 * that were saved on disk until its discovery source confirms them. That is good enough if the
 * other nodes have the same backends. */
static const struct hf_config_pool *find_unconfirmed_pool(const struct hf_forwarding *f)
{
	const struct hf_plan *plan = hf_forwarding_plan(f);
	const struct hf_pools *pools = hf_forwarding_pools(f);

	for (uint32_t i = 0; i < plan->config->pool_count; i++) {
		const struct hf_plan_pool *pool = &plan->pools[i];

		if (pool->source.is_unconfirmed &&
		    hf_pools_differ(pools, hf_pools_find_id(pools, pool->config)))
			return pool->config;
	}
	return NULL;
}

/* Returns a text that names the discovery source that the node waits for; or NULL, which ends the
 * wait for good. The node waits only while there are speakers (nodes that announce VIPs) to serve
 * in its place. */
static const char *wait_for_sources(struct hf_readiness *r)
{
	const struct hf_config_pool *pool = NULL;

	if (!r->is_source_wait_over && !r->deps.dataplane->took_over &&
	    r->deps.lease_client->speakers.count &&
	    hf_now().ms - r->started.ms < POOL_SOURCES_TIMEOUT_MS)
		pool = find_unconfirmed_pool(r->deps.forwarding);
	r->is_source_wait_over = !pool;
	if (!pool)
		return NULL;
	snprintf(r->source_wait_reason, sizeof(r->source_wait_reason), "pool %s waits for %s",
		 pool->name,
		 pool->discover.dns ? "an answer from DNS" : "its member file, or for its feed");
	return r->source_wait_reason;
}

/* Returns why this node is not ready, or NULL if it is. Waits that have ended once are not
 * repeated. */
const char *hf_readiness_not_ready_reason(struct hf_readiness *r)
{
	const char *interface_problem = hf_interfaces_problem(r->deps.interfaces);

	r->is_file_wait_over |= can_end_file_wait(&r->deps);
	if (interface_problem)
		return interface_problem;
	if (hf_readiness_is_shadow_mode(r))
		return "it stands aside until `lbctl replace` takes over from keepalived";
	if (is_catching_up(r))
		return "it catches up with a configuration that was applied while it was away";
	if (!r->is_file_wait_over)
		return "a service file has not been read yet";
	/* Synced means that the node knows the cluster's open connections, or has waited long
	 * enough for them. */
	r->is_synced |= r->deps.dataplane->took_over ||
			hf_now().ms - r->started.ms >= r->deps.lbnode->config->bgp.sync_timeout_ms;
	if (r->is_synced) {
		const char *source_problem = wait_for_sources(r);

		r->has_been_ready |= !source_problem;
		return source_problem;
	}
	/* Open connections are learnt from two sources: the other nodes' records (replicated flow
	 * entries), which syncd fetches, and lists from the backends. */
	return r->deps.sync->status.ready ? "backends have not listed their connections yet"
					  : "syncd has not fetched the other nodes' records yet";
}

bool hf_readiness_is_alone(struct hf_readiness *r)
{
	const struct hf_sync_status *sync = &r->deps.sync->status;
	const struct hf_ms now = hf_now();
	/* Without syncd, only the configuration tells whether there are other nodes. */
	const bool expects_peers = sync->connected
					   ? sync->has_seeds || r->is_peer_missing
					   : !r->deps.dataplane->took_over &&
						     r->deps.lbnode->config->cluster.seed_count;

	if (!sync->has_met_peer && expects_peers && r->has_been_ready)
		r->last_alone = now;
	return r->last_alone.ms &&
	       now.ms - r->last_alone.ms <
		       (r->is_config_outdated ? CATCH_UP_TIMEOUT_MS : LEARNING_MS);
}

void hf_readiness_set_synced(struct hf_readiness *r)
{
	r->is_synced = true;
	hf_lease_client_renew_soon(r->deps.lease_client);
}

void hf_readiness_set_config_outdated(struct hf_readiness *r, bool is_config_outdated)
{
	r->is_config_outdated = is_config_outdated;
}

static struct hf_node_drain drain_from_override(const struct hf_override *stored)
{
	struct hf_node_drain drain = { .at_ms = stored->set_at, .is_forced = stored->is_forced };

	snprintf(drain.author, sizeof(drain.author), "%s", stored->author);
	snprintf(drain.reason, sizeof(drain.reason), "%s", stored->reason);
	snprintf(drain.hold, sizeof(drain.hold), "%s", stored->hold);
	return drain;
}

static void log_drain(enum hf_log_level level, bool draining, const char *author,
		      const char *reason)
{
	hf_log(level, "%s%s%s%s%s",
	       draining ? "draining: this node owns no records any more, but keeps forwarding"
			: "in service again",
	       author[0] ? "; by " : "", author, reason[0] ? ": " : "", reason);
}

/* Recomputes whether the node drains, and returns whether that has changed. `author` and `reason`
 * are logged if the drain ends. */
static bool update_drain(struct hf_readiness *r, const char *author, const char *reason)
{
	const struct hf_override *stored =
		hf_health_find_node_drain(r->deps.health, r->deps.lbnode->config->node.name);
	const bool draining = stored || r->has_transient_drain;

	r->drain = stored ? drain_from_override(stored) : r->transient_drain;
	r->drain.is_forced |= r->transient_drain.is_forced;
	if (draining == r->draining)
		return false;
	r->draining = draining;
	r->idle_since = hf_now();
	hf_sync_client_set_draining(r->deps.sync, draining);
	hf_lease_client_renew_soon(r->deps.lease_client);
	/* A stored drain is logged as a change by the node that has set or ended it. */
	log_drain(stored || r->was_drain_stored ? HF_LOG_INFO : HF_LOG_NOTICE, draining,
		  draining ? r->drain.author : author, draining ? r->drain.reason : reason);
	r->was_drain_stored = stored;
	return true;
}

bool hf_readiness_update_drain(struct hf_readiness *r)
{
	return update_drain(r, "", "");
}

void hf_readiness_drain(struct hf_readiness *r, const struct hf_node_drain *drain)
{
	if (!r->has_transient_drain)
		r->transient_drain = *drain;
	r->has_transient_drain = true;
	r->transient_drain.is_leaving = drain->is_leaving;
	r->transient_drain.is_forced |= drain->is_forced;
	update_drain(r, "", "");
}

void hf_readiness_undrain(struct hf_readiness *r, const char *author, const char *reason)
{
	r->has_transient_drain = false;
	r->transient_drain = (struct hf_node_drain){ 0 };
	update_drain(r, author, reason);
}

/* Returns whether a packet has been forwarded since the last call, and updates `idle_since`. Those
 * that the node only relays for other nodes don't count, since they keep coming while it runs. They
 * are read before and after the total, so that none is missed. */
bool hf_readiness_poll_traffic(struct hf_readiness *r)
{
	const struct hf_dataplane *dp = r->deps.dataplane;
	const uint64_t old_forwarded = r->forwarded_packets, old_relayed = r->relayed_packets;

	r->relayed_packets = hf_dataplane_read_counter(dp, HF_COUNT_ENVELOPES_SENT_ON);
	r->forwarded_packets = hf_dataplane_read_counter(dp, HF_COUNT_FORWARDED);
	if (r->forwarded_packets - old_forwarded <=
	    hf_dataplane_read_counter(dp, HF_COUNT_ENVELOPES_SENT_ON) - old_relayed)
		return false;
	r->idle_since = hf_now();
	return true;
}

bool hf_readiness_has_had_clients(struct hf_readiness *r)
{
	if (!r->has_had_clients)
		r->has_had_clients =
			hf_dataplane_read_counter(r->deps.dataplane, HF_COUNT_FORWARDED);
	return r->has_had_clients;
}

struct hf_ms hf_readiness_idle_time(struct hf_readiness *r)
{
	hf_readiness_poll_traffic(r);
	return HF_MS(hf_now().ms - r->idle_since.ms);
}
