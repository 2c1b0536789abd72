/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * This folder computes the **plan**: the members of each pool with their states and weights, and
 * the tables that follow from them. Start with core/plan.h. forwarding/ writes the result into the
 * BPF maps.
 *
 * The planner builds the plan from the configuration, service discovery and health checks, and
 * applies it to the data plane. No other part applies a plan. The first change is applied almost at
 * once, and those that follow closely are applied together.
 */
#ifndef HF_LBNODE_PLANNER_H
#define HF_LBNODE_PLANNER_H

#include "lbnode/health/core/health.h"
#include "lib/base/log.h"

struct hf_discovery;
struct hf_plan;
struct hf_planner;

struct hf_planner_deps {
	const struct hf_lbnode *lbnode;
	struct hf_forwarding *forwarding;
	struct hf_shared_state *shared;
	struct hf_check_runner *check_runner;
	struct hf_plan_worker *worker;
	const struct hf_sync_status *sync;
	/* Called when a plan has become active. */
	void (*on_applied)(void *context, const struct hf_plan *plan);
	void *context;
};

/* Returns NULL if out of memory. */
struct hf_planner *hf_planner_new(const struct hf_planner_deps *deps);
void hf_planner_delete(struct hf_planner *planner);
/* Between start and stop, the planner reacts to changes from discovery and health. */
void hf_planner_start(struct hf_planner *planner);
void hf_planner_stop(struct hf_planner *planner);

/* Applies a configuration, which must live until the next one is applied. On failure, the old one
 * stays active. Returns 0 or a negative errno, which is logged. */
int hf_planner_configure(struct hf_planner *planner, const struct hf_config *config);

/* The configurations that earlier lbnode processes have saved. Either may be NULL. */
struct hf_saved_configs {
	const struct hf_config *last; /* the one that the previous process used */
	/* The one before that, if its removed backends may still be draining. */
	const struct hf_config *previous;
};

/* Like hf_planner_configure(), for the first configuration after lbnode's start. If `must_replay`
 * is set, the saved configurations are applied first, so that each Maglev bucket remembers its
 * previous backend, which may still have connections. The data plane must not be attached yet. */
int hf_planner_configure_first(struct hf_planner *planner, const struct hf_config *config,
			       const struct hf_saved_configs *saved, bool must_replay);

/* Schedules a new plan. Call it when a backend's health, its weight, or an operator's override of
 * its state has changed. */
void hf_planner_schedule(void *planner);
/* Applies the active plan again, at once. Call it when something else that goes into the tables has
 * changed: the drains or backends that were learned from other nodes, or the shadow mode. Returns 0
 * or a negative errno, which is logged. */
int hf_planner_reapply(struct hf_planner *planner, struct hf_ms now);
/* Rebuilds the service table if it is stale. Call it every second. */
void hf_planner_refresh_services(struct hf_planner *planner, struct hf_ms now);
/* Checks which backends are also load balancer nodes (node_tunnels.h), which removed backends still
 * have flows, and in which pools this node's backends differ from the other nodes'. Call it every
 * second. */
void hf_planner_tick(struct hf_planner *planner, hf_has_flows_fn has_flows, void *context);

/* hf_planner_plan() returns the active plan, which is valid until control returns to the event
 * loop. hf_planner_generation() returns the number of plans applied so far. */
const struct hf_plan *hf_planner_plan(const struct hf_planner *planner);
uint64_t hf_planner_generation(const struct hf_planner *planner);

/* Returns the secret keys of a pool of the active configuration. */
const struct hf_pool_keys *hf_planner_keys(const struct hf_planner *planner,
					   const struct hf_config_pool *pool);

/* Returns the discovery sources of the active configuration; NULL after hf_planner_stop(). */
const struct hf_discovery *hf_planner_discovery(const struct hf_planner *planner);

/* Logs the numbers of services, pools and backends, after the text `event`, which says what has
 * happened to the configuration. */
void hf_planner_log(const struct hf_planner *planner, enum hf_log_level level, const char *event);

/* Has the worker, which the caller has reserved, compute the Maglev tables that `config` will
 * probably need. Returns -ENOMEM, or else 0 and calls done() later. Then call
 * hf_planner_configure(), or not, and in any case hf_planner_discard_preview() before `config` is
 * freed. */
int hf_planner_prepare(struct hf_planner *planner, const struct hf_config *config,
		       void (*done)(void *context), void *context);
void hf_planner_discard_preview(struct hf_planner *planner);

#endif
