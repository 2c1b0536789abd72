// SPDX-License-Identifier: BSD-2-Clause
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
#include "lbnode/sync/sync_client.h"
#include "lib/base/log.h"
#include "lib/base/time.h"
#include "lib/config/config.h"
#include "lib/system/aside.h"

/* After the start. */
#define CATCH_UP_MS 30000
#define SOURCES_MS  120000

void hf_readiness_init(struct hf_readiness *r, const struct hf_readiness_needs *needs)
{
	*r = (struct hf_readiness){ .needs = *needs, .started = hf_now() };
	hf_pools_set_aside(needs->forwarding->pools,
			   access(HF_ASIDE_FILE(needs->lbnode->instance), F_OK) == 0);
}

bool hf_readiness_stands_aside(const struct hf_readiness *r)
{
	return r->needs.forwarding->pools->stands_aside;
}

void hf_readiness_step_in(struct hf_readiness *r)
{
	struct hf_forwarding *f = r->needs.forwarding;

	if (!f->pools->stands_aside || access(HF_ASIDE_FILE(r->needs.lbnode->instance), F_OK) == 0)
		return;
	hf_pools_set_aside(f->pools, false);
	if (hf_forwarding_apply(f, f->plan, NULL, hf_now()) < 0) {
		hf_pools_set_aside(f->pools, true);
		return;
	}
	hf_notice("no longer standing aside: this node forwards packets for VIPs");
	hf_lease_client_renew_soon(r->needs.lease);
}

/* A node that serves already stays ready if it gets one more file, which is not there yet. */
static bool has_files(const struct hf_readiness_needs *n)
{
	for (uint32_t i = 0; i < n->lbnode->config->service_file_count; i++)
		if (!n->lbnode->config->learned.texts[i])
			return n->dataplane->took_over && n->lbnode->config->service_count;
	return true;
}

/* A node that has been serving goes on meanwhile. */
static bool is_catching_up(const struct hf_readiness *r)
{
	return r->is_behind && !r->needs.dataplane->took_over &&
	       hf_now().ms - r->started.ms < CATCH_UP_MS;
}

/* A stored list is as good as an answer if the other nodes have the same. */
static const struct hf_config_pool *find_doubtful_list(const struct hf_forwarding *f)
{
	for (uint32_t i = 0; i < f->plan->config->pool_count; i++) {
		const struct hf_plan_pool *pool = &f->plan->pools[i];

		if (pool->source.is_unconfirmed &&
		    hf_pools_differ(f->pools, hf_pools_find(f->pools, pool->config)))
			return pool->config;
	}
	return NULL;
}

/* Returns which source the node waits for, or NULL. It waits only while other nodes serve, and only
 * until it is ready for the first time. */
static const char *find_awaited_source(struct hf_readiness *r)
{
	const struct hf_config_pool *pool = NULL;

	if (!r->has_sources && !r->needs.dataplane->took_over && r->needs.lease->speakers.count &&
	    hf_now().ms - r->started.ms < SOURCES_MS)
		pool = find_doubtful_list(r->needs.forwarding);
	r->has_sources = !pool;
	if (!pool)
		return NULL;
	snprintf(r->awaited, sizeof(r->awaited), "pool %s waits for %s", pool->name,
		 pool->discover.dns ? "an answer from DNS" : "its member file, or for its feed");
	return r->awaited;
}

const char *hf_readiness_why_not(struct hf_readiness *r)
{
	const char *trouble = hf_interfaces_trouble(r->needs.interfaces);

	r->has_files |= has_files(&r->needs);
	if (trouble)
		return trouble;
	if (hf_readiness_stands_aside(r))
		return "it stands aside until `lbctl replace` takes over from keepalived";
	if (is_catching_up(r))
		return "it catches up with a configuration that was applied while it was away";
	if (!r->has_files)
		return "a service file has not been read yet";
	r->synced |= r->needs.dataplane->took_over ||
		     hf_now().ms - r->started.ms >= r->needs.lbnode->config->bgp.sync_timeout_ms;
	if (r->synced)
		return find_awaited_source(r);
	return r->needs.sync->status.ready ? "backends have not listed their connections yet"
					   : "syncd has not fetched the other nodes' records yet";
}

void hf_readiness_set_informed(struct hf_readiness *r)
{
	r->synced = true;
	hf_lease_client_renew_soon(r->needs.lease);
}

void hf_readiness_set_behind(struct hf_readiness *r, bool is_behind)
{
	r->is_behind = is_behind;
}

static struct hf_node_drain drain_of_hold(const struct hf_override *hold)
{
	struct hf_node_drain drain = { .at_ms = hold->set_at, .is_forced = hold->is_forced };

	snprintf(drain.author, sizeof(drain.author), "%s", hold->author);
	snprintf(drain.reason, sizeof(drain.reason), "%s", hold->reason);
	snprintf(drain.hold, sizeof(drain.hold), "%s", hold->hold);
	return drain;
}

static void log_drain(bool draining, const char *author, const char *reason)
{
	hf_notice("%s%s%s%s%s",
		  draining ? "draining: this node owns no records any more, but keeps forwarding"
			   : "in service again",
		  author[0] ? "; by " : "", author, reason[0] ? ": " : "", reason);
}

/* `author` and `reason` are those of an undrain. */
static bool update_drain(struct hf_readiness *r, const char *author, const char *reason)
{
	const struct hf_override *hold =
		hf_health_find_node_hold(r->needs.health, r->needs.lbnode->config->node.name);
	const bool draining = hold || r->has_plain_drain;

	r->drain = hold ? drain_of_hold(hold) : r->plain;
	r->drain.is_forced |= r->plain.is_forced;
	if (draining == r->draining)
		return false;
	r->draining = draining;
	r->quiet_since = hf_now();
	hf_sync_client_set_draining(r->needs.sync, draining);
	hf_lease_client_renew_soon(r->needs.lease);
	log_drain(draining, draining ? r->drain.author : author,
		  draining ? r->drain.reason : reason);
	return true;
}

bool hf_readiness_update_drain(struct hf_readiness *r)
{
	return update_drain(r, "", "");
}

/* The command is also repeated to wait for the drain, which stays forced then. */
void hf_readiness_drain(struct hf_readiness *r, const struct hf_node_drain *drain)
{
	if (!r->has_plain_drain)
		r->plain = *drain;
	r->has_plain_drain = true;
	r->plain.is_leaving = drain->is_leaving;
	r->plain.is_forced |= drain->is_forced;
	update_drain(r, "", "");
}

void hf_readiness_undrain(struct hf_readiness *r, const char *author, const char *reason)
{
	r->has_plain_drain = false;
	r->plain = (struct hf_node_drain){ 0 };
	update_drain(r, author, reason);
}

bool hf_readiness_has_forwarded(struct hf_readiness *r)
{
	const uint64_t before = r->forwarded;

	r->forwarded = hf_dataplane_count(r->needs.dataplane, HF_COUNT_FORWARDED);
	if (r->forwarded != before)
		r->quiet_since = hf_now();
	return r->forwarded != before;
}

bool hf_readiness_has_had_clients(struct hf_readiness *r)
{
	if (!r->has_had_clients)
		r->has_had_clients = hf_dataplane_count(r->needs.dataplane, HF_COUNT_FORWARDED);
	return r->has_had_clients;
}

struct hf_ms hf_readiness_quiet(struct hf_readiness *r)
{
	hf_readiness_has_forwarded(r);
	return HF_MS(hf_now().ms - r->quiet_since.ms);
}
