// SPDX-License-Identifier: BSD-2-Clause
/* Selects fallbacks: backends that discovery has recently dropped, and that serve again because the
 * pool's list has too few usable members (fallback.h). */
#include "lbnode/health/core/fallback.h"

#include <stdlib.h>
#include <string.h>

static bool has_had_fallbacks(const struct hf_usable *usable, const struct hf_pool_members *pool)
{
	for (uint32_t i = pool->count; i < hf_members_total(pool); i++)
		if (usable[i].was_fallback)
			return true;
	return false;
}

/* Whether a listed member can serve. That includes a new member before its first check if the pool
 * fails open, because it is used if no other backend is up. */
static bool is_usable(const struct hf_usable *u, const struct hf_config_pool *pool)
{
	return hf_usable_is_up(u) || u->reason == HF_REASON_RETURNED ||
	       (u->state == HF_USABLE_PENDING && !pool->fails_closed);
}

static bool needs_fallback(const struct hf_usable *usable, const struct hf_pool_members *pool)
{
	bool has_backup = false, has_configured = false, has_only_drained = true;
	uint32_t count = 0;

	for (uint32_t i = 0; i < pool->count; i++) {
		const struct hf_usable *u = &usable[i];
		const bool is_counted = is_usable(u, pool->config) && !u->member.is_backup;

		count += is_counted;
		has_backup |= hf_usable_is_up(u) && u->member.is_backup;
		if (i < pool->config->backend_count)
			has_configured |= is_counted;
		else
			has_only_drained &= hf_usable_is_out_of_service(u);
	}
	if (has_only_drained && has_backup)
		return false;
	if (!count || (pool->source.is_empty && !has_configured))
		return true;
	return count < pool->config->min_backends &&
	       (pool->source.is_empty || has_had_fallbacks(usable, pool));
}

bool hf_fallback_can_serve(const struct hf_usable *u)
{
	return u->can_be_fallback && !hf_backend_is_drained_or_disabled(&u->member, &u->override) &&
	       hf_verdict_is_up(&u->verdict) && !u->is_undrained;
}

/* Sorts members in use first, and then by address. So all nodes get the same order even if their
 * last lists differ. */
static int compare_by_use(const void *a, const void *b)
{
	const struct hf_usable *x = a, *y = b;
	const bool is_x_unused = x->member.is_removed && !x->is_fallback;
	const bool is_y_unused = y->member.is_removed && !y->is_fallback;

	if (is_x_unused != is_y_unused)
		return is_x_unused - is_y_unused;
	return memcmp(&x->member.address, &y->member.address, sizeof(x->member.address));
}

uint32_t hf_fallback_select(struct hf_usable *usable, const struct hf_pool_members *pool)
{
	const uint32_t first = pool->config->backend_count, total = hf_members_total(pool);
	uint32_t count = 0;

	if (!needs_fallback(usable, pool))
		return 0;
	for (uint32_t i = pool->count; i < total; i++) {
		usable[i].is_fallback = hf_fallback_can_serve(&usable[i]) &&
					pool->count + count < pool->config->table_size;
		count += usable[i].is_fallback;
	}
	if (count)
		qsort(usable + first, total - first, sizeof(*usable), compare_by_use);
	return count;
}
