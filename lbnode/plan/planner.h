/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * This folder decides what is to be in force: the members of each pool, their weights, and the
 * tables that follow. Start with core/plan.h. forwarding/ writes the result into the maps.
 *
 * Makes the plan from configuration, discovery and health, and applies it. The first change is
 * applied at once, and those that follow closely are applied together.
 */
#ifndef HF_LBNODE_PLANNER_H
#define HF_LBNODE_PLANNER_H

#include "lbnode/health/core/health.h"

struct hf_discovery;
struct hf_plan;
struct hf_planner;

struct hf_planner_deps {
	const struct hf_lbnode *lbnode;
	struct hf_forwarding *forwarding;
	struct hf_check_runner *checking;
	struct hf_plan_worker *worker;
	const struct hf_sync_status *sync;
	/* A plan has been put in force. */
	void (*on_applied)(void *context, const struct hf_plan *plan);
	void *context;
};

/* NULL: out of memory. */
struct hf_planner *hf_planner_new(const struct hf_planner_deps *deps);
void hf_planner_delete(struct hf_planner *planner);
/* Between these two, it follows discovery and health. */
void hf_planner_start(struct hf_planner *planner);
void hf_planner_stop(struct hf_planner *planner);

/* Puts a configuration in force, which must live until the next one is. If that fails, the former
 * one stays. 0 or a negative errno, logged. */
int hf_planner_configure(struct hf_planner *planner, const struct hf_config *config);

/* The same for the first configuration. `former` is that of the previous lbnode, or NULL. */
int hf_planner_configure_first(struct hf_planner *planner, const struct hf_config *config,
			       const struct hf_config *old_config);

/* Verdicts, overrides or weights have changed: a new plan follows soon. */
void hf_planner_schedule(void *planner);
/* To be called every second. Follows which backends are nodes (node_tunnels.h), which removed ones
 * have flows, and which pools differ between nodes. */
void hf_planner_tick(struct hf_planner *planner, hf_has_flows_fn has_flows, void *context);

/* The plan in force, valid until the event loop continues; and how many have been in force. */
const struct hf_plan *hf_planner_plan(const struct hf_planner *planner);
uint64_t hf_planner_generation(const struct hf_planner *planner);

/* `pool` is one of the configuration in force. */
const struct hf_pool_keys *hf_planner_keys(const struct hf_planner *planner,
					   const struct hf_config_pool *pool);

/* The sources of the configuration in force; NULL after hf_planner_stop(). */
const struct hf_discovery *hf_planner_discovery(const struct hf_planner *planner);

/* Logs the size of the configuration in force. `what`: what has happened to it. */
void hf_planner_log(const struct hf_planner *planner, const char *event);

#endif
