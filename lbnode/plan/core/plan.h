/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The plan: the members of all pools, with the states and weights that follow from health verdicts,
 * operators' overrides and the clock. The data plane's tables are built from a plan, never from the
 * configuration alone. No I/O.
 */
#ifndef HF_LBNODE_PLAN_H
#define HF_LBNODE_PLAN_H

#include "lbnode/health/core/health.h"
#include "lib/base/time.h"

struct hf_plan_pool {
	const struct hf_config_pool *config;
	enum hf_pool_state state;
	struct hf_usable *backends;
	uint32_t backend_count; /* number of listed backends, and of fallbacks in use */
	/* Number of removed backends after those, which only keep their flows. */
	uint32_t removed_count;
	struct hf_source_state source;
	uint64_t digest; /* hash of this pool and its services, for comparing nodes */
};

static inline uint32_t hf_plan_total_backends(const struct hf_plan_pool *pool)
{
	return pool->backend_count + pool->removed_count;
}

struct hf_plan {
	const struct hf_config *config;
	struct hf_plan_pool *pools; /* one for each pool of the configuration, in its order */
	uint64_t digest; /* a hash that is the same on all nodes whose tables are equal */
	uint64_t services_digest;
};

/*
 * Builds a plan from the members as they are at `now`. If `health` is NULL, all members serve with
 * their configured weights. The members' configuration must outlive the plan; the members need not.
 * The caller frees the plan with hf_plan_delete(). Returns NULL if out of memory.
 */
struct hf_plan *hf_plan_new(const struct hf_all_members *members, struct hf_health *health,
			    struct hf_ms now);
/* Builds a plan from the backends that the configuration lists, without discovered members. */
struct hf_plan *hf_plan_of_config(const struct hf_config *config, struct hf_health *health,
				  struct hf_ms now);
void hf_plan_delete(struct hf_plan *plan);

/* Returns the number of fallbacks: removed backends that serve again
 * (lbnode/health/core/fallback.h). */
uint32_t hf_plan_count_fallbacks(const struct hf_plan_pool *pool);

/* Returns whether two plans of the same members have the same states and weights. */
bool hf_plan_equal(const struct hf_plan *a, const struct hf_plan *b);

#endif
