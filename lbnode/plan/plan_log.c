// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/plan/plan_log.h"

#include <stdlib.h>
#include <string.h>

#include "lib/base/log.h"

static void log_removed(const struct hf_config_pool *pool, const struct hf_usable *before,
			const struct hf_usable *now)
{
	if (now->is_reset && !before->is_reset && now->is_replaced_primary)
		hf_warning("removed backend %s of pool %s is no longer the primary; its "
			   "connections are reset",
			   now->member.name, pool->name);
	else if (now->is_reset && !before->is_reset)
		hf_warning("removed backend %s of pool %s is down: %s; its connections are reset",
			   now->member.name, pool->name, now->verdict.cause);
	else if (now->has_stopped && !before->has_stopped)
		hf_notice("removed backend %s of pool %s has stopped: %s; its UDP flows move",
			  now->member.name, pool->name, now->verdict.cause);
}

static void log_backend(const struct hf_config_pool *pool, const struct hf_usable *before,
			const struct hf_usable *now)
{
	const char *name = now->member.name;

	if (pool->has_one_active && now->weight && !before->weight)
		hf_notice("backend %s of pool %s is active", name, pool->name);
	if (now->is_half_open && !before->is_half_open)
		hf_notice("backend %s of pool %s is tried with a small share", name, pool->name);
	else if (before->is_half_open && !now->is_half_open && now->state == HF_USABLE_DOWN)
		hf_notice("backend %s of pool %s stays down after its trial", name, pool->name);
	if (now->state == HF_USABLE_REMOVED)
		log_removed(pool, before, now);
	if (before->state == now->state &&
	    (now->state != HF_USABLE_DOWN || (before->is_reset == now->is_reset &&
					      !strcmp(before->verdict.cause, now->verdict.cause))))
		return;
	switch (now->state) {
	case HF_USABLE_DOWN:
		hf_log(now->has_other_role ? HF_LOG_NOTICE : HF_LOG_WARNING,
		       "backend %s of pool %s is down: %s%s", name, pool->name, now->verdict.cause,
		       now->is_reset ? "; its connections are reset" : "");
		return;
	case HF_USABLE_STARTING:
		hf_notice("backend %s of pool %s is up again, at first with %u of its weight of %u",
			  name, pool->name, now->weight, now->full_weight);
		return;
	case HF_USABLE_UP:
		hf_notice("backend %s of pool %s is up at full weight", name, pool->name);
		return;
	case HF_USABLE_PENDING:
		hf_notice("backend %s of pool %s gets clients when a new check has passed", name,
			  pool->name);
		return;
	case HF_USABLE_REMOVED:
		return;
	case HF_USABLE_DRAINED:
	case HF_USABLE_DISABLED:
		hf_notice("backend %s of pool %s is %s%s%s, by %s%s%s", name, pool->name,
			  hf_usable_state_name(now->state),
			  now->override.hold[0] ? " for hold " : "", now->override.hold,
			  now->override.author, now->override.reason[0] ? ": " : "",
			  now->override.reason);
		return;
	}
}

static void log_pool(const struct hf_config_pool *pool, enum hf_pool_state before,
		     enum hf_pool_state now)
{
	if (before == now)
		return;
	if (now == HF_POOL_FAIL_OPEN)
		hf_error("pool %s: all backends fail their checks, so all of them are used: "
			 "examine the backends, and the check itself",
			 pool->name);
	else if (now == HF_POOL_PANIC)
		hf_error("pool %s: more than %u %% of its backends failed at once, so all of them "
			 "are used: examine the backends, and the check itself; disable those that "
			 "are dead",
			 pool->name, pool->panic_threshold);
	else
		hf_notice("pool %s: only backends that are up are used again", pool->name);
}

static bool is_on_backups(const struct hf_plan_pool *pool)
{
	return hf_usable_count_serving(pool->backends, pool->backend_count, true);
}

static bool is_serving(const struct hf_plan_pool *pool)
{
	return is_on_backups(pool) ||
	       hf_usable_count_serving(pool->backends, pool->backend_count, false);
}

static void log_serving(const struct hf_plan_pool *before, const struct hf_plan_pool *now)
{
	const char *name = now->config->name;

	if (is_serving(before) && !is_serving(now))
		hf_error("pool %s: no backend takes new flows; see `lbctl backends`", name);
	else if (!is_on_backups(before) && is_on_backups(now))
		hf_warning(
			"pool %s: too few backends serve, so its backups do; see `lbctl backends`",
			name);
	else if (is_on_backups(before) && !is_on_backups(now))
		hf_notice(
			"pool %s: its backups get no more new flows, and keep those that they have",
			name);
}

/* Fallbacks change the order of a plan's backends. */
static void log_backends(const struct hf_plan_pool *before, const struct hf_plan_pool *now)
{
	uint32_t *position = calloc(hf_plan_total(before) + 1, sizeof(*position));

	if (!position)
		return;
	for (uint32_t i = 0; i < hf_plan_total(before); i++)
		position[before->backends[i].index] = i;
	for (const struct hf_usable *u = now->backends; u < now->backends + hf_plan_total(now); u++)
		log_backend(now->config, &before->backends[position[u->index]], u);
	free(position);
}

void hf_plan_log_fallbacks(const struct hf_plan *before, const struct hf_plan *now)
{
	for (uint32_t p = 0; p < now->config->pool_count; p++) {
		const uint32_t count = hf_plan_count_fallbacks(&now->pools[p]);
		const char *name = now->pools[p].config->name;

		if (count == hf_plan_count_fallbacks(&before->pools[p]))
			continue;
		if (count)
			hf_warning("pool %s: its source lists no usable backend, so %u that it has "
				   "dropped serve again; see `lbctl backends`",
				   name, count);
		else
			hf_notice("pool %s: backends that its source has dropped no longer serve",
				  name);
	}
}

void hf_plan_log_changes(const struct hf_plan *before, const struct hf_plan *now)
{
	for (uint32_t p = 0; p < now->config->pool_count; p++) {
		const struct hf_plan_pool *pool = &now->pools[p];

		log_backends(&before->pools[p], pool);
		log_pool(pool->config, before->pools[p].state, pool->state);
		log_serving(&before->pools[p], pool);
	}
	hf_plan_log_fallbacks(before, now);
}
