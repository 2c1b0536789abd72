// SPDX-License-Identifier: BSD-2-Clause
/* Starts and ends automatic drains of backends. A drained backend keeps its flows but gets no new
 * ones. A drain is an **override**: an administrative state of a backend, which is published to all
 * nodes through the cluster's KV store. */
#include "lbnode/drains/auto_drain.h"

#include <stdio.h>
#include <string.h>

#include "lbnode/health/runner.h"
#include "lbnode/homes/core/agents.h"
#include "lbnode/plan/core/backends.h"
#include "lib/base/format.h"
#include "lib/base/log.h"

static struct hf_override find_auto_drain(const struct hf_drainer *drainer,
					  const struct hf_plan_pool *pool,
					  const struct hf_backend_status *backend)
{
	return hf_override_find_auto_drain(
		hf_shared_store(drainer->shared),
		HF_FORMAT("%s/%s", pool->config->name, backend->member.name));
}

static void handle_result(const struct hf_drainer *drainer, const struct hf_override *o, int err)
{
	if (err)
		hf_error("can't drain or undrain backend %s; see `lbctl overrides`", o->target);
	hf_check_runner_reschedule(drainer->runner);
}

void hf_auto_drain_start(const struct hf_drainer *drainer, const struct hf_plan_pool *pool,
			 const struct hf_backend_status *backend, const char *reason, uint32_t ttl)
{
	struct hf_override o = { .action = HF_OVERRIDE_DRAIN, .is_automatic = true };
	const struct hf_override current = find_auto_drain(drainer, pool, backend);

	if (current.action && !current.expires.tenths == !ttl)
		return;
	if (ttl)
		o.expires.tenths = hf_shared_stamp(drainer->shared, hf_now()).tenths + ttl;
	snprintf(o.target, sizeof(o.target), "%s/%s", pool->config->name, backend->member.name);
	snprintf(o.author, sizeof(o.author), "%s", drainer->node);
	snprintf(o.reason, sizeof(o.reason), "%s", reason);
	handle_result(drainer, &o, hf_health_set_override(drainer->runner->health, &o, hf_now()));
}

void hf_auto_drain_end(const struct hf_drainer *drainer, const struct hf_plan_pool *pool,
		       const struct hf_backend_status *backend, const char *reason)
{
	const struct hf_override o = find_auto_drain(drainer, pool, backend);

	if (o.action && strcmp(o.reason, reason) == 0)
		handle_result(drainer, &o,
			      hf_health_end_override(drainer->runner->health, &o, hf_now()));
}

/* Whether another backend of the pool is up. If not, the last backend is not drained, and serves
 * for as long as it can. */
static bool has_other_backend_up(const struct hf_plan_pool *pool,
				 const struct hf_backend_status *stopping)
{
	for (const struct hf_backend_status *backend = pool->backends;
	     backend < pool->backends + pool->backend_count; backend++)
		if (backend != stopping && hf_backend_is_up(backend))
			return true;
	return false;
}

static void update_shutdown_drain(const struct hf_drainer *drainer, const struct hf_plan_pool *pool,
				  const struct hf_backend_status *backend,
				  const struct hf_agent_state *host)
{
	if (!host->wants_drain)
		hf_auto_drain_end(drainer, pool, backend, HF_DRAIN_SHUTTING_DOWN);
	else if (has_other_backend_up(pool, backend) &&
		 !find_auto_drain(drainer, pool, backend).action)
		hf_auto_drain_start(drainer, pool, backend, HF_DRAIN_SHUTTING_DOWN,
				    HF_SHUTDOWN_DRAIN_TTL);
}

/* Drains or undrains each backend whose agent, lbhost, has changed `wants_drain`. lbhost sets that
 * flag when its machine shuts down. */
void hf_auto_drain_tick(const struct hf_drainer *drainer, const struct hf_plan *plan,
			const struct hf_backends *backends, struct hf_agents *agents)
{
	if (!agents->has_drain_changed)
		return;
	for (const struct hf_plan_pool *pool = plan->pools;
	     pool < plan->pools + plan->config->pool_count; pool++)
		for (uint32_t i = 0; i < pool->backend_count; i++) {
			const struct hf_backend_status *backend = &pool->backends[i];
			const uint16_t id = hf_backends_id(backends, backend->member.identity);

			if (agents->by_backend[id].has_drain_changed)
				update_shutdown_drain(drainer, pool, backend,
						      &agents->by_backend[id]);
		}
	hf_agents_clear_drain_changes(agents, backends->id_end);
}
