// SPDX-License-Identifier: BSD-2-Clause
/* Builds a plan: a snapshot of all pools' backends (their "members"), each a struct
 * hf_backend_status with its current state and weight. Also computes the plan's digests, the hashes
 * by which nodes compare their tables. No I/O. */
#include "lbnode/plan/core/plan.h"

#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>

#include "lib/base/array.h"
#include "lib/config/digest.h"

/* Computes the states and weights of pool `i`. Without `health`, all members serve with their
 * configured weights. Returns false if out of memory. */
static bool fill_plan_pool(struct hf_plan *plan, const struct hf_all_members *members, uint32_t i,
			   struct hf_health *health, struct hf_ms now)
{
	const struct hf_pool_members *from = &members->pools[i];
	struct hf_plan_pool *pool = &plan->pools[i];
	const uint32_t total = hf_members_total(from);
	struct hf_stamp never = HF_STAMP(UINT32_MAX);

	pool->config = from->config;
	pool->source = from->source;
	if (!HF_ARRAY_RESERVE(pool->backends, total + 1))
		return false;
	memset(pool->backends, 0, (total + 1) * sizeof(*pool->backends));
	pool->state =
		health ? hf_health_compute_weights(health, members, i, pool->backends, now)
		       : hf_pool_compute_weights(pool->backends, from, 0, HF_STAMP(0), &never);
	/* Removed backends, which only keep their flows, come last in the array. */
	pool->backend_count = hf_pool_count_in_use(pool->backends, total);
	pool->removed_count = total - pool->backend_count;
	return true;
}

static void hash_planned_pool(struct hf_config_hash *hash, const struct hf_plan_pool *pool)
{
	hf_config_hash_pool(hash, pool->config, pool->backend_count);
	for (const struct hf_backend_status *b = pool->backends;
	     b < pool->backends + pool->backend_count; b++)
		hf_config_hash_backend(hash, b->member.name, &b->member.address,
				       hf_backend_apply_factor(b, b->weight));
}

static uint64_t compute_plan_digest(const struct hf_plan *plan)
{
	struct hf_config_hash hash;

	hf_config_hash_begin(&hash, plan->config);
	for (uint32_t i = 0; i < plan->config->pool_count; i++)
		hash_planned_pool(&hash, &plan->pools[i]);
	return hf_config_hash_end(&hash);
}

/* Returns whether the service covers several addresses, ports or protocols, so that a more specific
 * service can get some of its flows. */
static bool is_wildcard(const struct hf_config_service *s)
{
	return !hf_prefix_is_host(&s->vips) || s->port != s->last_port ||
	       (s->protocol != IPPROTO_TCP && s->protocol != IPPROTO_UDP);
}

/* Computes the digests that depend only on the configuration. Which flows a wildcard service gets
 * depends on all other services, so its pool's digest covers those, too. Hashes are added up, so
 * that the order of the services does not matter. */
static void compute_config_digests(struct hf_plan *plan)
{
	const struct hf_config *config = plan->config;
	bool has_wildcard[HF_CONFIG_POOLS_MAX] = { false };
	struct hf_config_hash hash;

	for (uint32_t i = 0; i < config->service_count; i++) {
		const struct hf_config_service *s = &config->services[i];
		uint64_t digest;

		hf_config_hash_init(&hash);
		hf_config_hash_service(&hash, s, config->pools[s->pool].name);
		digest = hf_config_hash_end(&hash);
		plan->pools[s->pool].services_digest += digest;
		plan->services_digest += digest;
		has_wildcard[s->pool] |= is_wildcard(s);
	}
	for (uint32_t i = 0; i < config->pool_count; i++)
		plan->pools[i].services_digest += has_wildcard[i] ? plan->services_digest : 0;
	plan->config_digest = hf_config_digest(config);
}

static void copy_config_digests(struct hf_plan *plan, const struct hf_plan *previous)
{
	for (uint32_t i = 0; i < plan->config->pool_count; i++)
		plan->pools[i].services_digest = previous->pools[i].services_digest;
	plan->services_digest = previous->services_digest;
	plan->config_digest = previous->config_digest;
}

/* Whether hash_planned_pool() has the same result for two states of one pool. */
static bool has_same_hash(const struct hf_plan_pool *a, const struct hf_plan_pool *b)
{
	if (a->backend_count != b->backend_count)
		return false;
	for (uint32_t i = 0; i < a->backend_count; i++) {
		const struct hf_backend_status *x = &a->backends[i], *y = &b->backends[i];

		if (hf_backend_apply_factor(x, x->weight) !=
			    hf_backend_apply_factor(y, y->weight) ||
		    !hf_address_equal(&x->member.address, &y->member.address) ||
		    strcmp(x->member.name, y->member.name) != 0)
			return false;
	}
	return true;
}

static uint64_t compute_backends_digest(const struct hf_plan_pool *pool)
{
	struct hf_config_hash hash;

	hf_config_hash_init(&hash);
	hash_planned_pool(&hash, pool);
	return hf_config_hash_end(&hash);
}

/* `previous` is a plan of the same configuration, or NULL. */
static void compute_digests(struct hf_plan *plan, const struct hf_plan *previous)
{
	bool has_changed = !previous;

	if (previous)
		copy_config_digests(plan, previous);
	else
		compute_config_digests(plan);
	for (uint32_t i = 0; i < plan->config->pool_count; i++) {
		struct hf_plan_pool *pool = &plan->pools[i];
		const bool is_same = previous && has_same_hash(pool, &previous->pools[i]);

		pool->backends_digest = is_same ? previous->pools[i].backends_digest
						: compute_backends_digest(pool);
		pool->digest = pool->services_digest + pool->backends_digest;
		has_changed |= !is_same;
	}
	plan->digest = has_changed ? compute_plan_digest(plan) : previous->digest;
}

static struct hf_plan *allocate_plan(const struct hf_config *config)
{
	struct hf_plan *plan = calloc(1, sizeof(*plan));

	if (!plan)
		return NULL;
	plan->config = config;
	plan->pools = calloc(config->pool_count + 1, sizeof(*plan->pools));
	if (plan->pools)
		return plan;
	free(plan);
	return NULL;
}

/* Computes all pools of the plan, and returns it. If out of memory, deletes it and returns NULL.
 * `plan` may be NULL. */
static struct hf_plan *fill_plan(struct hf_plan *plan, const struct hf_all_members *members,
				 struct hf_health *health, struct hf_ms now)
{
	for (uint32_t i = 0; plan && i < plan->config->pool_count; i++) {
		if (fill_plan_pool(plan, members, i, health, now))
			continue;
		hf_plan_delete(plan);
		return NULL;
	}
	return plan;
}

struct hf_plan *hf_plan_preview(const struct hf_all_members *members, struct hf_health *health,
				struct hf_ms now)
{
	return fill_plan(allocate_plan(members->config), members, health, now);
}

struct hf_plan *hf_plan_next(const struct hf_plan *previous, struct hf_plan *preview,
			     const struct hf_all_members *members, struct hf_health *health,
			     struct hf_ms now)
{
	struct hf_plan *plan =
		fill_plan(preview ?: allocate_plan(members->config), members, health, now);

	if (plan)
		compute_digests(plan,
				previous && previous->config == plan->config ? previous : NULL);
	return plan;
}

struct hf_plan *hf_plan_new(const struct hf_all_members *members, struct hf_health *health,
			    struct hf_ms now)
{
	return hf_plan_next(NULL, NULL, members, health, now);
}

struct hf_plan *hf_plan_of_config(const struct hf_config *config, struct hf_health *health,
				  struct hf_ms now)
{
	struct hf_all_members *members = hf_all_members_new(config, NULL, NULL);
	struct hf_plan *plan = members ? hf_plan_new(members, health, now) : NULL;

	hf_all_members_delete(members);
	return plan;
}

void hf_plan_delete(struct hf_plan *plan)
{
	if (!plan)
		return;
	for (uint32_t i = 0; plan->pools && i < plan->config->pool_count; i++)
		free(plan->pools[i].backends);
	free(plan->pools);
	free(plan);
}

/* Counts the removed backends that serve again because the pool has no other usable one. */
uint32_t hf_plan_count_fallbacks(const struct hf_plan_pool *pool)
{
	uint32_t count = 0;

	for (uint32_t i = 0; i < pool->backend_count; i++)
		count += pool->backends[i].is_fallback;
	return count;
}

/* Returns whether two plans of the same members have the same states and weights. */
bool hf_plan_equal(const struct hf_plan *a, const struct hf_plan *b)
{
	if (a->digest != b->digest)
		return false;
	for (uint32_t i = 0; i < a->config->pool_count; i++) {
		const struct hf_plan_pool *left = &a->pools[i], *right = &b->pools[i];

		if (left->state != right->state)
			return false;
		for (uint32_t j = 0; j < hf_plan_total_backends(left); j++)
			if (!hf_backend_status_equal(&left->backends[j], &right->backends[j]))
				return false;
	}
	return true;
}
