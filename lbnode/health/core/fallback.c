// SPDX-License-Identifier: BSD-2-Clause
/*
 * Selects fallbacks: backends that the pool's discovery source (a file or DNS) has recently
 * removed, and that serve again because too few listed members are usable. The source is then
 * assumed to be faulty (fallback.h).
 *
 * The array `statuses` has first the configured members (config->backend_count), then the
 * discovered ones (up to pool->count), and then the removed ones. A backup is a member that serves
 * only if too few others do.
 */
#include "lbnode/health/core/fallback.h"

#include <stdlib.h>
#include <string.h>

/* Whether any removed member served as a fallback when weights were last computed. */
static bool has_had_fallbacks(const struct hf_backend_status *statuses,
			      const struct hf_pool_members *pool)
{
	for (uint32_t i = pool->count; i < hf_members_total(pool); i++)
		if (statuses[i].was_fallback)
			return true;
	return false;
}

/* Whether a listed member can serve. One that waits for a check after a drain (HF_REASON_RETURNED)
 * counts, since it serves if no other is up. So does a new member that waits for its first check,
 * if the pool fails open. */
static bool is_usable(const struct hf_backend_status *s, const struct hf_config_pool *pool)
{
	return hf_backend_is_up(s) || s->reason == HF_REASON_RETURNED ||
	       (s->state == HF_USABLE_PENDING && !pool->fails_closed);
}

/* Whether the pool's listed members are too few, so that removed ones must serve. */
static bool needs_fallback(const struct hf_backend_status *statuses,
			   const struct hf_pool_members *pool)
{
	bool has_backup = false, has_configured = false, has_only_drained = true;
	uint32_t count = 0;

	for (uint32_t i = 0; i < pool->count; i++) {
		const struct hf_backend_status *s = &statuses[i];
		const bool is_counted = is_usable(s, pool->config) && !s->member.is_backup;

		count += is_counted;
		has_backup |= hf_backend_is_up(s) && s->member.is_backup;
		if (i < pool->config->backend_count)
			has_configured |= is_counted;
		else
			has_only_drained &= hf_backend_is_out_of_service(s);
	}
	/* No discovered member is in service, and a backup can take over. */
	if (has_only_drained && has_backup)
		return false;
	/* Nothing is usable, or only discovered members that the source no longer reports. (If a
	 * source reports nothing, its last members stay listed.) */
	if (!count || (pool->source.is_empty && !has_configured))
		return true;
	/* Below `min_backends`, fallbacks start only if the source is empty, but those in use
	 * continue. */
	return count < pool->config->min_backends &&
	       (pool->source.is_empty || has_had_fallbacks(statuses, pool));
}

/* Whether a removed member can serve: it was removed only recently (is_fallback_candidate), is not
 * drained, is up, and has passed a check since any drain. */
bool hf_fallback_can_serve(const struct hf_backend_status *s)
{
	return s->is_fallback_candidate &&
	       !hf_backend_is_drained_or_disabled(&s->member, &s->override) &&
	       hf_verdict_is_up(&s->verdict) && !s->has_returned_from_drain;
}

/* Whether no regular member is up, and a new one has yet to pass its check or to be discovered. */
static bool needs_stand_ins(const struct hf_backend_status *statuses,
			    const struct hf_pool_members *pool)
{
	bool has_new = !pool->count;

	for (const struct hf_backend_status *s = statuses; s < statuses + pool->count; s++) {
		if (!s->member.is_backup &&
		    (hf_backend_is_up(s) || s->reason == HF_REASON_RETURNED))
			return false;
		has_new |= !hf_backend_is_out_of_service(s) &&
			   hf_verdict_awaits_first_pass(&s->verdict);
	}
	return has_new;
}

static bool can_stand_in(const struct hf_backend_status *s)
{
	return s->member.removal.may_stand_in && hf_verdict_is_up(&s->verdict) &&
	       !hf_backend_is_drained_or_disabled(&s->member, &s->override);
}

/* Sorts members in use before unused removed ones, and then by address. So all nodes get the same
 * order, even if they disagree on which members are still listed. */
static int compare_by_use(const void *a, const void *b)
{
	const struct hf_backend_status *x = a, *y = b;
	const int by_use = hf_backend_is_unlisted(x) - hf_backend_is_unlisted(y);

	return by_use ?: memcmp(&x->member.address, &y->member.address, sizeof(x->member.address));
}

/* Marks the fallbacks, sorts them in among the discovered members, and returns their number. */
uint32_t hf_fallback_select(struct hf_backend_status *statuses, const struct hf_pool_members *pool)
{
	const uint32_t first = pool->config->backend_count, total = hf_members_total(pool);
	const bool is_source_faulty = needs_fallback(statuses, pool);
	const bool awaits_successor = needs_stand_ins(statuses, pool);
	uint32_t count = 0;

	for (uint32_t i = pool->count; i < total; i++) {
		/* A pool can't use more members than its Maglev table has slots. */
		statuses[i].is_fallback =
			((is_source_faulty && hf_fallback_can_serve(&statuses[i])) ||
			 (awaits_successor && can_stand_in(&statuses[i]))) &&
			pool->count + count < pool->config->table_size;
		count += statuses[i].is_fallback;
	}
	if (count)
		qsort(statuses + first, total - first, sizeof(*statuses), compare_by_use);
	return count;
}
