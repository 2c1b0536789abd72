// SPDX-License-Identifier: BSD-2-Clause
/*
 * Collects what is known of each member of a pool, and has weights.h compute the members' states
 * and weights from it. The inputs are this node's own checks, and entries of the cluster's
 * key-value (KV) store: **verdicts** (the health results that the nodes agree on), and
 * **overrides** (operators' drains, disables and weights).
 */
#include <sys/param.h>

#include "lbnode/health/core/active.h"
#include "lbnode/health/core/factor_kv.h"
#include "lbnode/health/core/internal.h"

/* Returns the verdict that this node acts on, which is normally the cluster's. Sets
 * *is_local_verdict if it returns a "down" verdict that only this node holds. */
static struct hf_verdict current_verdict(const struct hf_health *h, uint64_t key,
					 bool *is_local_verdict, struct hf_ms now)
{
	const struct hf_health_target *t = hf_health_lookup_target(h, key);
	struct hf_verdict verdict = hf_verdict_read(h->store, key);
	struct hf_verdict restored;

	/* The backend was just added, and this node waits for its first check. */
	if (t && t->pending.reason == HF_REASON_ADDED)
		return hf_verdict_make_initial(&verdict, t->pending.since);
	if (!t || !t->is_checked_here)
		return verdict;
	/* The backend was down before this node restarted, and nothing newer is known. */
	if (!t->has_passed && hf_restore_was_down(h, t, &restored)) {
		*is_local_verdict = true;
		return restored;
	}
	if (!hf_verdict_is_up(&verdict) || hf_cut_off_doubt(h, t, now) < HF_DOUBT_CUT_OFF)
		return verdict;
	*is_local_verdict = true;
	/* This node finds the backend down, but withholds its vote, for example because it may be
	 * cut off itself. An odd incarnation means down, and a tentative verdict resets no
	 * connections. */
	verdict.incarnation++;
	verdict.since = t->result_since;
	verdict.is_tentative =
		hf_health_suspects_pool_outage(t) || hf_cut_off_may_be_isolated(h, t);
	verdict.cause = t->cause;
	return verdict;
}

bool hf_health_is_up_here(const struct hf_health *h, uint64_t key, struct hf_ms now)
{
	bool is_local_verdict;
	const struct hf_verdict verdict = current_verdict(h, key, &is_local_verdict, now);

	return hf_verdict_is_up(&verdict);
}

/* Fills in the inputs for the state and weight of the pool's i-th member, from the KV store and
 * this node's checks. */
static void fill_status_inputs(const struct hf_health *h, const struct hf_pool_members *pool,
			       uint32_t i, struct hf_backend_status *s, struct hf_ms now)
{
	const uint64_t key = hf_health_key(pool->config->name, pool->member[i].identity);
	const struct hf_health_target *t = hf_health_lookup_target(h, key);

	*s = (struct hf_backend_status){
		.key = key,
		.fails_only_locally = t && t->is_checked_here && !hf_rise_fall_is_up(&t->check),
		.has_returned_from_drain = t && t->pending.reason == HF_REASON_RETURNED,
		.is_fallback_candidate =
			t && pool->member[i].is_removed && hf_removed_is_fallback_candidate(t, now),
		.is_replaced_primary = t && pool->member[i].is_removed && t->is_replaced_primary,
		.was_fallback = t && t->is_fallback,
		.joined_at = hf_slow_start_read(h, pool->config, key),
		.override = hf_health_find_override(h, pool->config->name, &pool->member[i]),
	};
	if (!t && pool->config->slow_start_ms)
		s->joined_at.tenths = MAX(
			s->joined_at.tenths,
			hf_override_last_ended(h->store, pool->config->name, pool->member[i].name)
				.tenths);
	if (t)
		s->verdict = current_verdict(h, key, &s->is_local_verdict, now);
	if (t && !hf_verdict_is_up(&s->verdict))
		s->server = t->server;
	if (t && pool->config->check.reads_weight)
		s->reported = hf_reported_weight_read(h->store, key);
	if (pool->config->balance)
		s->factor = s->override.action == HF_OVERRIDE_WEIGHT
				    ? HF_FACTOR_ONE
				    : hf_factor_in_force(h->store, hf_name_key(pool->config->name),
							 key);
}

/* Fills `statuses` with the states and weights of one pool's members, and returns the pool's
 * state. */
enum hf_pool_state hf_health_compute_weights(struct hf_health *h,
					     const struct hf_all_members *members,
					     uint32_t pool_index,
					     struct hf_backend_status *statuses, struct hf_ms now)
{
	const struct hf_pool_members *pool = &members->pools[pool_index];
	const struct hf_pool_member *preferred =
		pool->config->has_one_active ? hf_active_find_preferred(h->store, pool) : NULL;
	enum hf_pool_state state;

	for (uint32_t i = 0; i < hf_members_total(pool); i++) {
		fill_status_inputs(h, pool, i, &statuses[i], now);
		statuses[i].is_preferred = &pool->member[i] == preferred;
	}
	state = hf_pool_compute_weights(statuses, pool, members->config->timeouts.drain_ms,
					hf_shared_stamp(h->shared, now), &h->next_weight_change);
	hf_removed_on_weights_computed(h, pool, statuses, now);
	hf_health_wake_for_weights(h, hf_shared_stamp(h->shared, now), now);
	return state;
}
