// SPDX-License-Identifier: BSD-2-Clause
/*
 * Builds a new **plan** whenever the configuration, service discovery or health changes, and
 * applies it to the data plane. The **members** are the backends that the configuration and
 * discovery list for each pool, plus removed ones that still drain. A plan adds each member's
 * current state and weight.
 *
 * If the members change, the health checks are reconfigured, and the plan is applied synchronously.
 * If only states or weights change, or the members of many pools, a worker thread first computes
 * the Maglev tables. Changes that come close together are coalesced. If applying fails, the old
 * plan stays active.
 */
#include "lbnode/plan/planner.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "lbnode/discovery/core/removed.h"
#include "lbnode/discovery/discovery.h"
#include "lbnode/forwarding/forwarding.h"
#include "lbnode/health/runner.h"
#include "lbnode/lbnode.h"
#include "lbnode/persist/kv_file.h"
#include "lbnode/plan/core/plan.h"
#include "lbnode/plan/key_files.h"
#include "lbnode/plan/node_tunnels.h"
#include "lbnode/plan/plan_log.h"
#include "lbnode/plan/worker.h"
#include "lbnode/sync/sync_client.h"
#include "lib/base/log.h"
#include "lib/base/step.h"
#include "lib/base/time.h"

/* How long a first change waits for further ones, and the minimum time between two changes of the
 * tables. Each change costs new tables, and flow table entries that must be shared with other
 * nodes. */
#define COALESCE_MS	20
#define MIN_INTERVAL_MS 250

/* For up to this many pools with new lists, the tables are computed in the event loop. */
#define SYNCHRONOUS_POOLS_MAX 16

/* After each change, the nodes' tables differ for a moment. Only if a pool's tables differ for this
 * long are the nodes assumed to have different members in it. */
#define LASTING_DIFFERENCE_MS 3000

#define TOO_MANY_BACKENDS \
	"its list exceeds the limit of 65535 backends in all pools, with those that drain"

struct hf_planner {
	struct hf_planner_deps deps;
	struct hf_health *health;
	const struct hf_config *config;
	struct hf_discovery *discovery; /* the discovery sources of `config` */
	struct hf_pool_keys *pool_keys; /* the secret keys of the pools of `config` */
	struct hf_all_members *members; /* the members from which `plan` was built */
	struct hf_plan *plan;		/* the active plan */
	struct hf_plan *pending_plan;	/* waits for its Maglev tables; NULL: none does */
	/* A forecast of the next plan, for the worker, which computes its tables; NULL: none. */
	struct hf_plan *preview;
	uint64_t generation;	   /* number of plans applied so far */
	struct hf_ms last_planned; /* when the last plan was built */
	bool members_changed;	   /* members have changed since the last plan */
	uv_timer_t timer;
	bool is_running;
};

struct hf_planner *hf_planner_new(const struct hf_planner_deps *deps)
{
	struct hf_planner *planner = calloc(1, sizeof(*planner));

	if (!planner)
		return NULL;
	planner->deps = *deps;
	planner->health = deps->check_runner->health;
	return planner;
}

void hf_planner_delete(struct hf_planner *planner)
{
	if (!planner)
		return;
	hf_discovery_delete(planner->discovery);
	hf_plan_delete(planner->preview);
	hf_plan_delete(planner->pending_plan);
	hf_plan_delete(planner->plan);
	hf_all_members_delete(planner->members);
	hf_pool_keys_free(planner->pool_keys, planner->config);
	free(planner);
}

/* Stores the plan that has just been applied, and notifies the callback. */
static void set_active_plan(struct hf_planner *planner, struct hf_plan *plan)
{
	hf_plan_delete(planner->plan);
	planner->plan = plan;
	planner->generation++;
	planner->deps.on_applied(planner->deps.context, plan);
}

/* Starts health checks for these members, and applies a plan built from them. On success the
 * planner owns `members`. Returns 0 or a negative errno. */
static int apply_members(struct hf_planner *planner, struct hf_all_members *members,
			 const struct hf_all_members *old_members)
{
	struct hf_plan *plan;
	/* Removed backends stay members while they drain: those of `old_members`, and those that
	 * only other nodes know of. */
	int err = hf_removed_inherit(members, old_members, hf_now());

	if (!err)
		err = hf_health_add_removed(planner->health, members, hf_now());
	if (err)
		return err;
	hf_node_tunnels_assign(members, planner->deps.shared,
			       hf_forwarding_peers(planner->deps.forwarding));
	err = hf_check_runner_configure(planner->deps.check_runner, members);
	if (err)
		return err;
	plan = hf_plan_next(planner->plan, planner->preview, members, planner->health, hf_now());
	planner->preview = NULL;
	err = plan ? hf_forwarding_apply(planner->deps.forwarding, plan, planner->plan, hf_now())
		   : -ENOMEM;
	if (err) {
		hf_plan_delete(plan);
		return err;
	}
	if (planner->plan && planner->plan->config == plan->config)
		hf_plan_log_fallbacks(planner->plan, plan);
	set_active_plan(planner, plan);
	hf_all_members_delete(planner->members);
	planner->members = members;
	planner->last_planned = hf_now();
	hf_check_runner_mark_own_backends(planner->deps.check_runner, planner->deps.forwarding);
	return 0;
}

/* Builds the members from the current results of discovery, and applies them. On failure, the
 * health checks go back to `old_members`. */
static int try_apply_discovery(struct hf_planner *planner, const struct hf_all_members *old_members)
{
	const struct hf_config *config = planner->config;
	uint32_t left_out[HF_CONFIG_POOLS_MAX] = { 0 };
	struct hf_all_members *members = hf_discovery_build_members(planner->discovery, left_out);
	int err = members ? apply_members(planner, members, old_members) : -ENOMEM;

	if (err) {
		hf_check_runner_configure(planner->deps.check_runner, old_members);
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

/* Applies planner->config with the members that discovery has found. If the backend ids run out
 * (-ENOSPC), the longest list of discovered members is rejected, so that one pool does not block
 * the others. */
static int apply_discovery_with_retries(struct hf_planner *planner,
					const struct hf_all_members *old_members)
{
	int err;

	do
		err = try_apply_discovery(planner, old_members);
	while (err == -ENOSPC &&
	       hf_discovery_reject_longest_list(planner->discovery, TOO_MANY_BACKENDS));
	if (!err)
		hf_discovery_commit(planner->discovery);
	return err;
}

/* Applies the pending plan, whose Maglev tables the worker has computed. On failure, the old plan
 * stays active, and the next change tries again. */
static void on_maglev_tables_ready(void *context)
{
	struct hf_planner *planner = context;
	struct hf_plan *plan = planner->pending_plan;

	planner->pending_plan = NULL;
	if (hf_forwarding_apply(planner->deps.forwarding, plan, planner->plan, hf_now()) == 0) {
		hf_plan_log_changes(planner->plan, plan);
		set_active_plan(planner, plan);
	} else {
		hf_plan_delete(plan);
	}
	hf_plan_worker_end(planner->deps.worker);
}

/* Builds a new plan from the same members, after health verdicts, overrides or weights have
 * changed. */
static void replan_same_members(struct hf_planner *planner)
{
	struct hf_plan *plan =
		hf_plan_next(planner->plan, NULL, planner->members, planner->health, hf_now());

	planner->last_planned = hf_now();
	/* This node's own check result may have changed without changing the cluster's verdict on
	 * the backend. The plan is then the same. */
	if (!plan || hf_plan_equal(plan, planner->plan)) {
		hf_plan_delete(plan);
		return;
	}
	planner->pending_plan = plan;
	hf_plan_worker_begin(planner->deps.worker);
	hf_plan_worker_build_choices(planner->deps.worker, plan, on_maglev_tables_ready, planner);
}

/* Has the worker compute the tables that these lists will probably need. Returns false if out of
 * memory. */
static bool prepare_tables(struct hf_planner *planner, const struct hf_discovery *discovery,
			   void (*done)(void *context), void *context)
{
	struct hf_all_members *members = hf_discovery_build_members(discovery, NULL);

	planner->preview = members ? hf_plan_preview(members, planner->health, hf_now()) : NULL;
	hf_all_members_delete(members);
	if (!planner->preview)
		return false;
	hf_plan_worker_build_choices(planner->deps.worker, planner->preview, done, context);
	return true;
}

int hf_planner_prepare(struct hf_planner *planner, const struct hf_config *config,
		       void (*done)(void *context), void *context)
{
	struct hf_discovery *discovery = hf_discovery_preview(config, planner->discovery);
	const bool has_started = discovery && prepare_tables(planner, discovery, done, context);

	hf_discovery_delete(discovery);
	return has_started ? 0 : -ENOMEM;
}

void hf_planner_discard_preview(struct hf_planner *planner)
{
	hf_plan_delete(planner->preview);
	planner->preview = NULL;
}

/* Saves the gossiped key-value store, which has the health verdicts, for the next lbnode
 * process. */
static void finish_planning(struct hf_planner *planner)
{
	planner->members_changed = false;
	hf_kv_file_save(planner->deps.lbnode->instance, hf_shared_store(planner->deps.shared));
	hf_check_runner_reschedule(planner->deps.check_runner);
}

static void on_tables_of_lists_ready(void *context)
{
	HF_TIMED_STEP("planning a change of backends");
	struct hf_planner *planner = context;

	apply_discovery_with_retries(planner, planner->members);
	hf_planner_discard_preview(planner);
	finish_planning(planner);
	hf_plan_worker_end(planner->deps.worker);
}

static void apply_many_lists(struct hf_planner *planner)
{
	hf_plan_worker_begin(planner->deps.worker);
	if (!prepare_tables(planner, planner->discovery, on_tables_of_lists_ready, planner))
		on_tables_of_lists_ready(planner);
}

static void on_plan_timer(uv_timer_t *timer)
{
	HF_TIMED_STEP("planning a change of backends");
	struct hf_planner *planner = timer->data;

	/* If another change is in progress, the worker calls hf_planner_schedule() when it ends. */
	if (hf_plan_worker_defer_if_busy(planner->deps.worker, hf_planner_schedule, planner))
		return;
	if (planner->members_changed &&
	    hf_discovery_count_uncommitted(planner->discovery) > SYNCHRONOUS_POOLS_MAX) {
		apply_many_lists(planner);
		return;
	}
	/* The members must also be rebuilt if other nodes report removed backends that this node
	 * does not have yet. */
	if (planner->members_changed ||
	    hf_health_has_unknown_removed(planner->health, planner->members, hf_now()))
		apply_discovery_with_retries(planner, planner->members);
	else
		replan_same_members(planner);
	finish_planning(planner);
}

void hf_planner_schedule(void *context)
{
	struct hf_planner *planner = context;
	int64_t wait = planner->last_planned.ms + MIN_INTERVAL_MS - hf_now().ms;

	if (!planner->is_running || uv_is_active((uv_handle_t *)&planner->timer) ||
	    hf_plan_worker_defer_if_busy(planner->deps.worker, hf_planner_schedule, planner))
		return;
	uv_timer_start(&planner->timer, on_plan_timer, wait < COALESCE_MS ? COALESCE_MS : wait, 0);
}

int hf_planner_reapply(struct hf_planner *planner, struct hf_ms now)
{
	return hf_forwarding_apply(planner->deps.forwarding, planner->plan, NULL, now);
}

void hf_planner_refresh_services(struct hf_planner *planner, struct hf_ms now)
{
	struct hf_forwarding *forwarding = planner->deps.forwarding;

	if (hf_forwarding_is_service_table_stale(forwarding, now))
		hf_pools_apply(hf_forwarding_pools(forwarding), planner->plan, now);
}

static void on_members_changed(void *context)
{
	struct hf_planner *planner = context;

	planner->members_changed = true;
	hf_planner_schedule(planner);
}

/* Marks the pools in which other nodes seem to have different members. */
static void update_differing_pools(struct hf_planner *planner)
{
	bool differs[HF_CONFIG_POOLS_MAX] = { false };

	hf_pools_find_differing(hf_forwarding_pools(planner->deps.forwarding), planner->config,
				LASTING_DIFFERENCE_MS, hf_now(), differs);
	for (uint32_t i = 0; i < planner->config->pool_count; i++)
		planner->members->pools[i].may_differ = differs[i];
}

void hf_planner_tick(struct hf_planner *planner, hf_has_flows_fn has_flows, void *context)
{
	if (hf_node_tunnels_tick(planner->members, planner->deps.shared,
				 hf_forwarding_peers(planner->deps.forwarding),
				 planner->deps.sync->ready))
		on_members_changed(planner);
	hf_health_update_removed(planner->health, planner->members, has_flows, context, hf_now());
	update_differing_pools(planner);
}

static void set_config(struct hf_planner *planner, const struct hf_config *config,
		       struct hf_discovery *discovery, struct hf_pool_keys *keys)
{
	planner->config = config;
	planner->discovery = discovery;
	planner->pool_keys = keys;
	hf_pools_set_keys(hf_forwarding_pools(planner->deps.forwarding), config, keys);
}

/* Applies a configuration, and rolls back on failure. The new one starts from the results of
 * `inherited_discovery` and from `old_members`. Those are the planner's own at a reload, and the
 * previous process's at lbnode's start. */
static int configure(struct hf_planner *planner, const struct hf_config *config,
		     const struct hf_discovery *inherited_discovery,
		     const struct hf_all_members *old_members)
{
	HF_TIMED_STEP("applying the configuration");
	const struct hf_config *old_config = planner->config;
	struct hf_discovery *old_discovery = planner->discovery;
	struct hf_pool_keys *old_keys = planner->pool_keys;
	int err;

	set_config(planner, config,
		   hf_discovery_new(config, inherited_discovery, on_members_changed, planner),
		   hf_pool_keys_read(config));
	err = !planner->discovery   ? -ENOMEM
	      : !planner->pool_keys ? -EINVAL
				    : apply_discovery_with_retries(planner, old_members);
	if (err) {
		hf_discovery_delete(planner->discovery);
		hf_pool_keys_free(planner->pool_keys, config);
		set_config(planner, old_config, old_discovery, old_keys);
		return err;
	}
	hf_discovery_delete(old_discovery);
	hf_pool_keys_free(old_keys, old_config);
	if (planner->is_running)
		hf_discovery_start(planner->discovery, planner->deps.lbnode->loop);
	return 0;
}

int hf_planner_configure(struct hf_planner *planner, const struct hf_config *config)
{
	return configure(planner, config, planner->discovery, planner->members);
}

/* Applies the first configuration after lbnode's start. Reconstructs the previous process's members
 * from `old_config` and the saved results of discovery, so that changes made while lbnode was down
 * are handled like a reload. */
static int configure_after_start(struct hf_planner *planner, const struct hf_config *config,
				 const struct hf_config *old_config)
{
	struct hf_discovery *saved_discovery =
		hf_discovery_load(old_config ?: config, planner->deps.lbnode->instance);
	struct hf_all_members *members =
		saved_discovery ? hf_discovery_build_members(saved_discovery, NULL) : NULL;
	int err;

	hf_health_restore_members(planner->health, old_config ? members : NULL);
	err = members ? configure(planner, config, saved_discovery, members) : -ENOMEM;
	hf_all_members_delete(members);
	hf_discovery_delete(saved_discovery);
	return err;
}

/* Applies a saved configuration, which may be NULL. Returns its plan, or NULL. The caller deletes
 * that once the next plan is applied. */
static struct hf_plan *replay(struct hf_planner *planner, const struct hf_config *config)
{
	struct hf_plan *plan = config ? hf_plan_of_config(config, NULL, hf_now()) : NULL;

	if (plan)
		hf_forwarding_apply(planner->deps.forwarding, plan, NULL, hf_now());
	return plan;
}

int hf_planner_configure_first(struct hf_planner *planner, const struct hf_config *config,
			       const struct hf_saved_configs *saved, bool must_replay)
{
	struct hf_plan *previous = must_replay ? replay(planner, saved->previous) : NULL;
	struct hf_plan *last = must_replay ? replay(planner, saved->last) : NULL;
	const int err = configure_after_start(planner, config, saved->last);

	hf_plan_delete(previous);
	hf_plan_delete(last);
	return err;
}

void hf_planner_start(struct hf_planner *planner)
{
	uv_timer_init(planner->deps.lbnode->loop, &planner->timer);
	planner->timer.data = planner;
	planner->is_running = true;
	hf_plan_worker_start(planner->deps.worker);
	hf_discovery_start(planner->discovery, planner->deps.lbnode->loop);
}

void hf_planner_stop(struct hf_planner *planner)
{
	/* The gossiped key-value store is normally saved after each plan. Save it now, since its
	 * latest entries may not have led to a plan yet. */
	hf_kv_file_save(planner->deps.lbnode->instance, hf_shared_store(planner->deps.shared));
	planner->is_running = false;
	uv_close((uv_handle_t *)&planner->timer, NULL);
	hf_plan_worker_stop(planner->deps.worker);
	/* Delete discovery now, while the event loop still runs and can close its libuv handles. */
	hf_discovery_delete(planner->discovery);
	planner->discovery = NULL;
}

const struct hf_pool_keys *hf_planner_keys(const struct hf_planner *planner,
					   const struct hf_config_pool *pool)
{
	return &planner->pool_keys[pool - planner->config->pools];
}

const struct hf_discovery *hf_planner_discovery(const struct hf_planner *planner)
{
	return planner->discovery;
}

const struct hf_plan *hf_planner_plan(const struct hf_planner *planner)
{
	return planner->plan;
}

uint64_t hf_planner_generation(const struct hf_planner *planner)
{
	return planner->generation;
}

void hf_planner_log(const struct hf_planner *planner, enum hf_log_level level, const char *event)
{
	const struct hf_config *config = planner->config;
	uint32_t backends = 0;

	for (uint32_t i = 0; i < config->pool_count; i++)
		backends += planner->members->pools[i].count;
	hf_log(level, "%s: %u services, %u pools, %u backends", event, config->service_count,
	       config->pool_count, backends);
}
