// SPDX-License-Identifier: BSD-2-Clause
/* Marks the members that may stand in for their successors (fallback.h), and ends that. */
#include "lbnode/health/core/internal.h"

/* Whether the member is in service and up, as far as the KV store and this node know. */
static bool is_member_up(const struct hf_health *h, const struct hf_config_pool *pool,
			 const struct hf_pool_member *m)
{
	const uint64_t key = hf_health_key(pool->name, m->identity);
	const struct hf_health_target *t = hf_health_lookup_target(h, key);
	const struct hf_override override = hf_health_find_override(h, pool->name, m);

	return !hf_backend_is_drained_or_disabled(m, &override) &&
	       (!t || (hf_stored_verdict_is_up(h->store, key) && !t->pending.reason));
}

/* The old pool is asked, since a member may lose its name, and so its overrides, by the edit. */
static bool was_serving(const struct hf_health *h, const struct hf_pool_member *m)
{
	const struct hf_pool_members *old;

	if (m->removal.old_pool >= h->members->config->pool_count)
		return false;
	old = &h->members->pools[m->removal.old_pool];
	return m->removal.old_index < old->count &&
	       old->member[m->removal.old_index].identity == m->identity &&
	       is_member_up(h, old->config, &old->member[m->removal.old_index]);
}

void hf_stand_ins_mark(const struct hf_health *h, struct hf_all_members *members)
{
	if (!h->is_configured || h->members->config == members->config)
		return;
	for (uint32_t p = 0; p < members->config->pool_count; p++) {
		struct hf_pool_members *pool = &members->pools[p];

		for (uint32_t i = pool->count; i < hf_members_total(pool); i++)
			if (pool->member[i].is_just_added_or_removed)
				pool->member[i].removal.may_stand_in =
					was_serving(h, &pool->member[i]);
	}
}

void hf_stand_ins_update(struct hf_health *h, struct hf_pool_members *pool)
{
	bool has_stand_in = false, has_successor = false;

	for (uint32_t i = pool->count; i < hf_members_total(pool); i++)
		has_stand_in |= pool->member[i].removal.may_stand_in;
	for (uint32_t i = 0; has_stand_in && !has_successor && i < pool->count; i++)
		has_successor = !pool->member[i].is_backup &&
				is_member_up(h, pool->config, &pool->member[i]);
	if (!has_successor)
		return;
	for (uint32_t i = pool->count; i < hf_members_total(pool); i++)
		pool->member[i].removal.may_stand_in = false;
}
