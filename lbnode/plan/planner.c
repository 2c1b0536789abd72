// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/plan/planner.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "lbnode/discovery/discovery.h"
#include "lbnode/forwarding/forwarding.h"
#include "lbnode/health/checks.h"
#include "lbnode/keep/notices_file.h"
#include "lbnode/lbnode.h"
#include "lbnode/plan/ahead.h"
#include "lbnode/plan/core/plan.h"
#include "lbnode/plan/key_files.h"
#include "lbnode/plan/node_tunnels.h"
#include "lbnode/sync/sync_client.h"
#include "lib/base/log.h"
#include "lib/base/step.h"
#include "lib/base/time.h"

/* How long the first change waits for others like it, and the least time between two changes of the
 * tables. Each costs new tables, and exceptions that must be shared. */
#define GATHER_MS 20
#define APART_MS  250

struct hf_planner {
	struct hf_planner_needs needs;
	struct hf_health *health;
	const struct hf_config *config;
	struct hf_discovery *discovery; /* of the configuration, */
	struct hf_pool_keys *pool_keys; /* as these are */
	struct hf_all_members *members; /* that the plan was made of */
	struct hf_plan *plan;		/* in force */
	struct hf_plan *next;		/* being made; NULL: none */
	uint64_t count;			/* of plans that were put in force */
	struct hf_ms planned;		/* when the last one was made */
	bool members_changed;		/* since then */
	uv_timer_t timer;
	bool is_running;
};

struct hf_planner *hf_planner_new(const struct hf_planner_needs *needs)
{
	struct hf_planner *planner = calloc(1, sizeof(*planner));

	if (!planner)
		return NULL;
	planner->needs = *needs;
	planner->health = needs->checking->health;
	return planner;
}

void hf_planner_delete(struct hf_planner *planner)
{
	if (!planner)
		return;
	hf_discovery_delete(planner->discovery);
	hf_plan_delete(planner->next);
	hf_plan_delete(planner->plan);
	hf_all_members_delete(planner->members);
	hf_pool_keys_free(planner->pool_keys, planner->config);
	free(planner);
}

static void log_backend(const struct hf_config_pool *pool, const struct hf_usable *before,
			const struct hf_usable *now)
{
	const char *name = now->member.name;

	if (pool->has_one_active && now->weight && !before->weight)
		hf_notice("backend %s of pool %s is active", name, pool->name);
	if (now->is_on_trial && !before->is_on_trial)
		hf_notice("backend %s of pool %s is tried with a small share", name, pool->name);
	else if (before->is_on_trial && !now->is_on_trial && now->state == HF_USABLE_DOWN)
		hf_notice("backend %s of pool %s stays down after its trial", name, pool->name);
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
			  name, pool->name, now->weight, now->full);
		return;
	case HF_USABLE_UP:
		hf_notice("backend %s of pool %s is up at full weight", name, pool->name);
		return;
	case HF_USABLE_PENDING:
		hf_notice("backend %s of pool %s gets clients when a new check has passed", name,
			  pool->name);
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

/* Both plans are of one configuration. */
static void log_changes(const struct hf_plan *before, const struct hf_plan *now)
{
	for (uint32_t p = 0; p < now->config->pool_count; p++) {
		const struct hf_plan_pool *pool = &now->pools[p];

		for (uint32_t b = 0; b < pool->backend_count; b++)
			log_backend(pool->config, &before->pools[p].backends[b],
				    &pool->backends[b]);
		log_pool(pool->config, before->pools[p].state, pool->state);
		log_serving(&before->pools[p], pool);
	}
}

/* Keeps the plan that is now in force, and reports it. */
static void adopt_plan(struct hf_planner *planner, struct hf_plan *plan)
{
	hf_plan_delete(planner->plan);
	planner->plan = plan;
	planner->count++;
	planner->needs.applied(planner->needs.context, plan);
}

/* Checks these members from now on, and puts a plan of them in force. */
static int apply_members(struct hf_planner *planner, struct hf_all_members *members)
{
	struct hf_plan *plan;
	int err;

	hf_node_tunnels_give(members, planner->health, &planner->needs.forwarding->cluster);
	err = hf_checking_configure(planner->needs.checking, members);
	if (err)
		return err;
	plan = hf_plan_new(members, planner->health, hf_now());
	err = plan ? hf_forwarding_apply(planner->needs.forwarding, plan, planner->plan, hf_now())
		   : -ENOMEM;
	if (err) {
		hf_plan_delete(plan);
		return err;
	}
	adopt_plan(planner, plan);
	hf_all_members_delete(planner->members);
	planner->members = members;
	planner->planned = hf_now();
	hf_checks_find_own(planner->needs.checking, planner->needs.forwarding);
	return 0;
}

/* Applies planner->config with the members that discovery has found. */
static int apply_discovery(struct hf_planner *planner)
{
	const struct hf_config *config = planner->config;
	uint32_t left_out[HF_CONFIG_POOLS_MAX] = { 0 };
	struct hf_all_members *members =
		hf_all_members_new(config, hf_discovery_lists(planner->discovery), left_out);
	int err = members ? apply_members(planner, members) : -ENOMEM;

	if (err) {
		if (planner->members)
			hf_checking_configure(planner->needs.checking, planner->members);
		hf_all_members_delete(members);
	}
	for (uint32_t i = 0; i < config->pool_count && !err; i++)
		if (left_out[i])
			hf_warning(
				"pool %s: %u discovered members can't be backends here: their "
				"address is a VIP, or node.addresses has none of their family, or "
				"table_size is too small",
				config->pools[i].name, left_out[i]);
	return err;
}

/* If the plan can't be put in force, the former one stays, and the next change tries again. */
static void on_plan_chosen(void *context)
{
	struct hf_planner *planner = context;
	struct hf_plan *plan = planner->next;

	planner->next = NULL;
	if (hf_forwarding_apply(planner->needs.forwarding, plan, planner->plan, hf_now()) == 0) {
		log_changes(planner->plan, plan);
		adopt_plan(planner, plan);
	} else {
		hf_plan_delete(plan);
	}
	hf_ahead_end(planner->needs.ahead);
}

/* Makes a new plan of the same members, since verdicts, overrides or weights have changed. */
static void plan_again(struct hf_planner *planner)
{
	struct hf_plan *plan = hf_plan_new(planner->members, planner->health, hf_now());

	planner->planned = hf_now();
	/* Opinions may change without changing a verdict. */
	if (!plan || hf_plan_equal(plan, planner->plan)) {
		hf_plan_delete(plan);
		return;
	}
	planner->next = plan;
	hf_ahead_begin(planner->needs.ahead);
	hf_ahead_choose(planner->needs.ahead, plan, on_plan_chosen, planner);
}

static void on_gathered(uv_timer_t *timer)
{
	HF_STEP("planning a change of backends");
	struct hf_planner *planner = timer->data;

	if (hf_ahead_must_wait(planner->needs.ahead, hf_planner_plan_soon, planner))
		return;
	if (planner->members_changed)
		apply_discovery(planner);
	else
		plan_again(planner);
	planner->members_changed = false;
	hf_notices_save(planner->needs.lbnode->instance, hf_health_board(planner->health));
	hf_checking_settle(planner->needs.checking);
}

void hf_planner_plan_soon(void *context)
{
	struct hf_planner *planner = context;
	int64_t wait = planner->planned.ms + APART_MS - hf_now().ms;

	if (!planner->is_running || uv_is_active((uv_handle_t *)&planner->timer) ||
	    hf_ahead_must_wait(planner->needs.ahead, hf_planner_plan_soon, planner))
		return;
	uv_timer_start(&planner->timer, on_gathered, wait < GATHER_MS ? GATHER_MS : wait, 0);
}

static void on_members_changed(void *context)
{
	struct hf_planner *planner = context;

	planner->members_changed = true;
	hf_planner_plan_soon(planner);
}

void hf_planner_follow_nodes(struct hf_planner *planner)
{
	if (hf_node_tunnels_review(planner->members, planner->health,
				   &planner->needs.forwarding->cluster, planner->needs.sync->ready))
		on_members_changed(planner);
}

static void set_config(struct hf_planner *planner, const struct hf_config *config,
		       struct hf_discovery *discovery, struct hf_pool_keys *keys)
{
	planner->config = config;
	planner->discovery = discovery;
	planner->pool_keys = keys;
	hf_pools_set_keys(planner->needs.forwarding->pools, config, keys);
}

int hf_planner_configure(struct hf_planner *planner, const struct hf_config *config)
{
	HF_STEP("applying the configuration");
	const struct hf_config *former = planner->config;
	struct hf_discovery *former_discovery = planner->discovery;
	struct hf_pool_keys *former_keys = planner->pool_keys;
	int err;

	set_config(planner, config,
		   hf_discovery_new(config, planner->needs.lbnode->instance, on_members_changed,
				    planner),
		   hf_pool_keys_read(config));
	err = !planner->discovery   ? -ENOMEM
	      : !planner->pool_keys ? -EINVAL
				    : apply_discovery(planner);
	if (err) {
		hf_discovery_delete(planner->discovery);
		hf_pool_keys_free(planner->pool_keys, config);
		set_config(planner, former, former_discovery, former_keys);
		return err;
	}
	hf_discovery_inherit(planner->discovery, former_discovery);
	hf_discovery_delete(former_discovery);
	hf_pool_keys_free(former_keys, former);
	if (planner->is_running)
		hf_discovery_start(planner->discovery, planner->needs.lbnode->loop);
	return 0;
}

int hf_planner_configure_first(struct hf_planner *planner, const struct hf_config *config,
			       const struct hf_config *former)
{
	struct hf_all_members *members = former ? hf_all_members_new(former, NULL, NULL) : NULL;
	int err;

	hf_health_restore_members(planner->health, members);
	err = hf_planner_configure(planner, config);
	hf_all_members_delete(members);
	return err;
}

void hf_planner_start(struct hf_planner *planner)
{
	uv_timer_init(planner->needs.lbnode->loop, &planner->timer);
	planner->timer.data = planner;
	planner->is_running = true;
	hf_discovery_start(planner->discovery, planner->needs.lbnode->loop);
}

void hf_planner_stop(struct hf_planner *planner)
{
	/* The latest notices may not have led to a plan yet. */
	hf_notices_save(planner->needs.lbnode->instance, hf_health_board(planner->health));
	planner->is_running = false;
	uv_close((uv_handle_t *)&planner->timer, NULL);
	/* Discovery has handles of its own, which the loop must still close. */
	hf_discovery_delete(planner->discovery);
	planner->discovery = NULL;
}

const struct hf_pool_keys *hf_planner_keys(const struct hf_planner *planner,
					   const struct hf_config_pool *pool)
{
	return &planner->pool_keys[pool - planner->config->pools];
}

const char *hf_planner_discovery_failure(const struct hf_planner *planner,
					 const struct hf_config_pool *pool)
{
	return hf_discovery_failure(planner->discovery, pool - planner->config->pools);
}

const struct hf_plan *hf_planner_plan(const struct hf_planner *planner)
{
	return planner->plan;
}

uint64_t hf_planner_count(const struct hf_planner *planner)
{
	return planner->count;
}

void hf_planner_log(const struct hf_planner *planner, const char *what)
{
	const struct hf_config *config = planner->config;
	uint32_t backends = 0;

	for (uint32_t i = 0; i < config->pool_count; i++)
		backends += planner->members->pools[i].count;
	hf_notice("%s: %u services, %u pools, %u backends", what, config->service_count,
		  config->pool_count, backends);
}
