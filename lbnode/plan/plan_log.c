// SPDX-License-Identifier: BSD-2-Clause
/*
 * Logs the differences between two plans, which are snapshots of the states and weights of all
 * pools' backends. Logged are backends that go up or down or are drained, and pools that fail open,
 * panic, or switch to their backups.
 */
#include "lbnode/plan/plan_log.h"

#include <stdlib.h>
#include <string.h>

#include "lib/base/log.h"

/* Logs what happens to a backend that the configuration or service discovery no longer lists, but
 * that still has flows. */
static void log_removed_backend(const struct hf_config_pool *pool,
				const struct hf_backend_status *old,
				const struct hf_backend_status *next)
{
	if (next->resets_connections && !old->resets_connections && next->is_replaced_primary)
		hf_warning("removed backend %s of pool %s is no longer the primary; its "
			   "connections are reset",
			   next->member.name, pool->name);
	else if (next->resets_connections && !old->resets_connections)
		hf_warning("removed backend %s of pool %s is down: %s; its connections are reset",
			   next->member.name, pool->name, next->verdict.cause.text);
	else if (next->has_stopped && !old->has_stopped)
		hf_notice("removed backend %s of pool %s has stopped: %s; its UDP flows move",
			  next->member.name, pool->name, next->verdict.cause.text);
}

static void log_backend(const struct hf_config_pool *pool, const struct hf_backend_status *old,
			const struct hf_backend_status *next)
{
	const char *name = next->member.name;

	if (pool->has_one_active && next->weight && !old->weight)
		hf_notice("backend %s of pool %s is active", name, pool->name);
	if (next->state == HF_USABLE_REMOVED)
		log_removed_backend(pool, old, next);
	/* The same state is logged again only if a backend is down for a new cause, or starts or
	 * stops having its connections reset. */
	if (old->state == next->state &&
	    (next->state != HF_USABLE_DOWN ||
	     (old->resets_connections == next->resets_connections &&
	      !strcmp(old->verdict.cause.text, next->verdict.cause.text))))
		return;
	switch (next->state) {
	case HF_USABLE_DOWN:
		/* A server that is down only because it lacks the pool's `role` is not faulty, so
		 * don't warn. */
		hf_log(next->has_other_role ? HF_LOG_NOTICE : HF_LOG_WARNING,
		       "backend %s of pool %s is down: %s%s", name, pool->name,
		       next->verdict.cause.text,
		       next->resets_connections ? "; its connections are reset" : "");
		return;
	case HF_USABLE_STARTING:
		hf_log(old->state == HF_USABLE_DOWN ? HF_LOG_NOTICE : HF_LOG_INFO,
		       "backend %s of pool %s is up again, at first with %u of its weight of %u",
		       name, pool->name, next->weight, next->full_weight);
		return;
	case HF_USABLE_UP:
		hf_log(old->state == HF_USABLE_DOWN ? HF_LOG_NOTICE : HF_LOG_INFO,
		       "backend %s of pool %s is up at full weight", name, pool->name);
		return;
	case HF_USABLE_PENDING:
		hf_info("backend %s of pool %s gets clients when a new check has passed", name,
			pool->name);
		return;
	case HF_USABLE_REMOVED:
		return;
	case HF_USABLE_DRAINED:
	case HF_USABLE_DISABLED:
		/* An override is logged as a change by the node that has set it. */
		hf_log(next->override.author[0] ? HF_LOG_INFO : HF_LOG_NOTICE,
		       "backend %s of pool %s is %s%s%s, by %s%s%s", name, pool->name,
		       hf_usable_state_name(next->state),
		       next->override.hold[0] ? " for hold " : "", next->override.hold,
		       next->override.author, next->override.reason[0] ? ": " : "",
		       next->override.reason);
		return;
	}
}

static void log_pool_state(const struct hf_config_pool *pool, enum hf_pool_state old,
			   enum hf_pool_state next)
{
	if (old == next)
		return;
	if (next == HF_POOL_FAIL_OPEN)
		hf_error(
			"pool %s: all backends fail their checks, so those with the least evidence "
			"against them are used: examine the backends%s",
			pool->name, pool->check.type ? ", and the check itself" : "");
	else if (next == HF_POOL_PANIC)
		hf_error("pool %s: more than %u %% of its backends failed at once, so all of them "
			 "are used: examine the backends, and the check itself; disable those that "
			 "are dead",
			 pool->name, pool->panic_threshold);
	else
		hf_notice("pool %s: only backends that are up are used again", pool->name);
}

/* Returns whether any backup backend gets new flows. The last argument of the count selects the
 * backups (true) or the other backends (false). */
static bool is_on_backups(const struct hf_plan_pool *pool)
{
	return hf_pool_count_serving(pool->backends, pool->backend_count, true);
}

static bool is_serving(const struct hf_plan_pool *pool)
{
	return is_on_backups(pool) ||
	       hf_pool_count_serving(pool->backends, pool->backend_count, false);
}

static void log_serving_change(const struct hf_plan_pool *old, const struct hf_plan_pool *next)
{
	const char *name = next->config->name;

	if (is_serving(old) && !is_serving(next))
		hf_error("pool %s: no backend takes new flows; see `lbctl backends`", name);
	else if (!is_on_backups(old) && is_on_backups(next))
		hf_warning(
			"pool %s: too few backends serve, so its backups do; see `lbctl backends`",
			name);
	else if (is_on_backups(old) && !is_on_backups(next))
		hf_notice(
			"pool %s: its backups get no more new flows, and keep those that they have",
			name);
}

/* Logs the changes of each backend. A removed backend's position in the array changes when it
 * serves again, so backends are matched by their stable `index`. */
static void log_backends(const struct hf_plan_pool *old, const struct hf_plan_pool *next)
{
	uint32_t *position = calloc(hf_plan_total_backends(old) + 1, sizeof(*position));

	if (!position)
		return;
	for (uint32_t i = 0; i < hf_plan_total_backends(old); i++)
		position[old->backends[i].index] = i;
	for (const struct hf_backend_status *u = next->backends;
	     u < next->backends + hf_plan_total_backends(next); u++)
		log_backend(next->config, &old->backends[position[u->index]], u);
	free(position);
}

/* Logs changes in the number of fallbacks: removed backends that serve again because no listed one
 * is usable. */
void hf_plan_log_fallbacks(const struct hf_plan *old, const struct hf_plan *next)
{
	for (uint32_t p = 0; p < next->config->pool_count; p++) {
		const uint32_t count = hf_plan_count_fallbacks(&next->pools[p]);
		const char *name = next->pools[p].config->name;

		if (count == hf_plan_count_fallbacks(&old->pools[p]))
			continue;
		if (count)
			hf_notice("pool %s: it lists no usable backend, so %u that were "
				  "removed serve; see `lbctl backends`",
				  name, count);
		else
			hf_notice("pool %s: removed backends no longer serve", name);
	}
}

void hf_plan_log_changes(const struct hf_plan *old, const struct hf_plan *next)
{
	for (uint32_t p = 0; p < next->config->pool_count; p++) {
		const struct hf_plan_pool *pool = &next->pools[p];

		log_backends(&old->pools[p], pool);
		log_pool_state(pool->config, old->pools[p].state, pool->state);
		log_serving_change(&old->pools[p], pool);
	}
	hf_plan_log_fallbacks(old, next);
}
