/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The plan: a snapshot of the backends of all pools. Their states and weights follow from the
 * cluster's health checks, from operators' overrides such as drains, and from the time, as in a
 * slow start. The data plane's tables are built from a plan, never from the configuration alone. No
 * I/O.
 */
#ifndef HF_LBNODE_PLAN_H
#define HF_LBNODE_PLAN_H

#include "lbnode/health/core/health.h"
#include "lib/base/time.h"

struct hf_plan_pool {
	const struct hf_config_pool *config;
	enum hf_pool_state state;
	/* Each backend with its state and weight: `backend_count` current ones, and then
	 * `removed_count` removed ones. */
	struct hf_backend_status *backends;
	/* Backends that the configuration or service discovery lists, plus removed ones that serve
	 * again because no listed one is usable. */
	uint32_t backend_count;
	/* Backends that are no longer listed, and only keep the flows that they have. */
	uint32_t removed_count;
	/* The state of the pool's service discovery. */
	struct hf_source_state source;
	uint64_t digest; /* hash of this pool and its services, for comparing nodes */
	/* Its two parts. The first depends only on the configuration. */
	uint64_t services_digest, backends_digest;
};

static inline uint32_t hf_plan_total_backends(const struct hf_plan_pool *pool)
{
	return pool->backend_count + pool->removed_count;
}

struct hf_plan {
	const struct hf_config *config;
	struct hf_plan_pool *pools; /* one for each pool of the configuration, in its order */
	uint64_t digest; /* a hash that is the same on all nodes whose tables are equal */
	/* A hash of all services. */
	uint64_t services_digest;
	uint64_t config_digest; /* hf_config_digest() */
};

/*
 * Builds a plan from `members`, the listed and removed backends of all pools, with their states at
 * `now`. If `health` is NULL, all members serve with their configured weights. members->config must
 * outlive the plan; `members` itself need not. The caller frees the plan with hf_plan_delete().
 * Returns NULL if out of memory.
 */
struct hf_plan *hf_plan_new(const struct hf_all_members *members, struct hf_health *health,
			    struct hf_ms now);
/* The same, but leaves all digests at 0. A preview only serves to compute Maglev tables. */
struct hf_plan *hf_plan_preview(const struct hf_all_members *members, struct hf_health *health,
				struct hf_ms now);
/* Like hf_plan_new(), but cheaper. It reuses the digests of what is as in `previous`. It consumes
 * `preview`, which has the same configuration, and reuses its memory: most of a large plan's time
 * goes into page faults. Both may be NULL. */
struct hf_plan *hf_plan_next(const struct hf_plan *previous, struct hf_plan *preview,
			     const struct hf_all_members *members, struct hf_health *health,
			     struct hf_ms now);
/* Builds a plan from the backends that the configuration lists, without discovered members. */
struct hf_plan *hf_plan_of_config(const struct hf_config *config, struct hf_health *health,
				  struct hf_ms now);
void hf_plan_delete(struct hf_plan *plan);

/* Returns the number of fallbacks: removed backends that serve again because no listed one is
 * usable (lbnode/health/core/fallback.h). */
uint32_t hf_plan_count_fallbacks(const struct hf_plan_pool *pool);

/* Returns whether two plans of the same members have the same states and weights. */
bool hf_plan_equal(const struct hf_plan *a, const struct hf_plan *b);

#endif
