// SPDX-License-Identifier: BSD-2-Clause
/* Describes problems with the source from which a pool discovers its backends: a file, a DNS name,
 * or holdfast-feed, which writes such files from Kubernetes. Each problem has a text and a remedy
 * for the operator. */
#include "lbnode/control/discovery_problems.h"

#include "lbnode/discovery/discovery.h"
#include "lbnode/persist/feed_file.h"
#include "lbnode/plan/core/plan.h"
#include "lbnode/plan/planner.h"

/* Returns the error of the holdfast-feed that writes the pool's file, or NULL. An empty list of
 * backends is no error if the pool's configuration allows it. */
static const char *find_feed_error(const struct hf_config_discover *discover,
				   struct hf_feed_status *feed)
{
	if (!discover->file || !hf_feed_file_read(discover->file, feed) || !feed->error[0])
		return NULL;
	return discover->allows_empty && hf_feed_status_is_empty(feed) ? NULL : feed->error;
}

/* If the pool's source currently fails, fills in *problem and returns true. `index` is the pool's
 * index in the configuration. */
static bool describe_source_failure(const struct hf_discovery *discovery,
				    const struct hf_plan_pool *plan_pool, uint32_t index,
				    struct hf_discovery_problem *problem)
{
	const struct hf_config_pool *pool = plan_pool->config;
	const struct hf_config_discover *discover = &pool->discover;
	struct hf_feed_status feed;
	const char *feed_error = find_feed_error(discover, &feed);
	const char *reason = feed_error ?: hf_discovery_error(discovery, index);
	const char *source = feed_error ? "holdfast-feed" : (discover->file ?: discover->dns);

	if (!reason)
		return false;
	if (hf_discovery_is_switching_source(discovery, index))
		hf_format(problem->text,
			  "pool %s keeps its former backends until its source answers: %s: %s",
			  pool->name, source, reason);
	else
		hf_format(problem->text, "the backends of pool %s may be outdated: %s: %s%s",
			  pool->name, source, reason,
			  hf_plan_count_fallbacks(plan_pool)
				  ? "; those that it dropped last serve, too"
				  : "");
	if (feed_error)
		problem->code = HOLDFAST__PROBLEM__FEED_STUCK;
	if (discover->file)
		hf_format(problem->remedy, "%s",
			  feed_error ? "journalctl -u 'holdfast-feed@*'" : "lbctl check");
	else
		hf_format(problem->remedy, "Check that %s answers this node for that name.",
			  discover->server ?: "the name server in /etc/resolv.conf");
	return true;
}

/* Returns whether the pool has a problem, and if so fills in *problem. */
bool hf_discovery_problem_find(const struct hf_planner *planner, uint32_t index,
			       struct hf_discovery_problem *problem)
{
	const struct hf_plan_pool *pool = &hf_planner_plan(planner)->pools[index];
	const char *name = pool->config->name;

	problem->code = HOLDFAST__PROBLEM__DISCOVERY_FAILS;
	if (!hf_config_has_discovery(&pool->config->discover))
		return false;
	if (describe_source_failure(hf_planner_discovery(planner), pool, index, problem))
		return true;
	/* The source lists more backends than the pool's Maglev table has slots. */
	if (pool->source.is_truncated) {
		hf_format(problem->text, "pool %s uses only %u of its backends, one for each slot",
			  name, pool->config->table_size);
		hf_format(problem->remedy, "Raise the table_size of pool %s.", name);
		return true;
	}
	/* Fallbacks are backends that the source has dropped recently. They serve again only if it
	 * lists no usable backend. */
	if (!hf_plan_count_fallbacks(pool))
		return false;
	hf_format(problem->text,
		  "the source of pool %s lists no usable backend, so backends that it has dropped "
		  "serve again",
		  name);
	hf_format(problem->remedy, "lbctl backends --pool %s", name);
	return true;
}
