// SPDX-License-Identifier: BSD-2-Clause
/*
 * The centre of health checking. Holds this node's copy of the key-value (KV) store that all nodes
 * replicate, and merges and publishes its entries. Also collects the inputs from which each
 * backend's weight is computed. When those change, the callback on_change() makes lbnode compute
 * the weights again.
 *
 * A few nodes check each **target** (a backend with a health check), and agree on its **verdict**,
 * up or down, which all nodes use. An **override** is an operator's drain, disable or weight.
 */
#include "lbnode/health/core/health.h"

#include <stdlib.h>
#include <string.h>

#include "lbnode/health/core/active.h"
#include "lbnode/health/core/failover_delay.h"
#include "lbnode/health/core/internal.h"

/* Handles an entry from another node. Returns whether it can affect weights. */
static bool on_entry_merged(void *context, const struct hf_kv_entry *entry, bool is_new_key,
			    struct hf_ms now)
{
	struct hf_health *h = context;
	struct hf_health_target *t;
	uint64_t key;

	hf_checkers_handle_entry(h, entry, now);
	if (hf_kv_is_override(entry->key[0]) || hf_is_active_entry(entry))
		h->last_override_time = now;
	/* Only verdicts, and the votes from which they result, have a member's key. */
	if (!hf_health_kv_member_key(entry, &key))
		return hf_is_reported_weight_entry(entry) || hf_is_half_open_entry(entry) ||
		       entry->key[0] == HF_KV_SLOW_START ||
		       (entry->key[0] == HF_KV_REMOVED_BACKEND && is_new_key);
	t = hf_targets_find(h, key);
	if (t)
		hf_voting_update(h, t, now);
	return true;
}

static bool merge_override(void *health, const struct hf_kv_entry *entry, struct hf_ms now)
{
	return hf_overrides_merge(health, entry, now);
}

/* Handles an entry from disk. One kind of decision yields to any live entry: the preferred backend
 * of a pool without preemption, where a failover may have happened meanwhile. */
static bool on_entry_restored(void *health, const struct hf_kv_entry *entry,
			      const struct hf_config *config)
{
	if (entry->key[0] == HF_KV_VERDICT)
		hf_restore_add_verdict(health, entry);
	return hf_active_yields_to_live_entry(entry, config);
}

/* Shifts the times in overrides and verdicts with the clock. */
static void on_clock_jump(void *context, struct hf_stamp from, bool is_first, struct hf_ms now)
{
	struct hf_health *h = context;

	/* No override was dated by this node's own wall clock, so when the cluster's clock first
	 * replaces that one, they are shifted by zero. */
	hf_overrides_on_clock_jump(h, is_first ? hf_shared_stamp(h->shared, now) : from, now);
	hf_voting_on_clock_jump(h, from, now);
}

static const struct hf_shared_subscriber subscriber = {
	.merge_override = merge_override,
	.on_merged = on_entry_merged,
	.on_restore = on_entry_restored,
	.on_clock_jump = on_clock_jump,
};

struct hf_health *hf_health_new(struct hf_shared_state *shared,
				const struct hf_health_callbacks *callbacks, void *context,
				uint64_t seed, struct hf_ms now)
{
	struct hf_health *h = calloc(1, sizeof(*h));

	if (!h)
		return NULL;
	h->restored_verdicts = hf_kv_store_new(seed);
	if (!h->restored_verdicts) {
		free(h);
		return NULL;
	}
	h->shared = shared;
	h->store = hf_shared_store(shared);
	h->callbacks = *callbacks;
	h->context = context;
	h->rand_state = seed;
	h->overrides_reviewed_at = hf_shared_stamp(shared, now);
	h->started_at = now;
	h->next_weight_change.tenths = UINT32_MAX;
	h->nodes[0] = hf_shared_self_id(shared);
	h->node_count = 1;
	h->isolation = hf_self_isolation_init(now);
	h->withheld_review_at.ms = HF_NEVER;
	h->alone_at.ms = HF_NEVER;
	h->last_housekeeping = h->deadline = now;
	hf_shared_subscribe(shared, &subscriber, h);
	return h;
}

void hf_health_delete(struct hf_health *h)
{
	if (!h)
		return;
	hf_kv_store_free(h->restored_verdicts);
	free(h->targets);
	free(h->pools);
	free(h->holds.items);
	free(h);
}

/* Returns 31 pseudo-random bits from a linear congruential generator. */
uint32_t hf_health_random(struct hf_health *h)
{
	h->rand_state = h->rand_state * 6364136223846793005ULL + 1442695040888963407ULL;
	return h->rand_state >> 33;
}

void hf_health_publish_member_entry(struct hf_health *h, struct hf_member_kv_key key,
				    const void *body, uint16_t length, uint32_t ttl,
				    struct hf_ms now)
{
	const struct hf_kv_entry entry = {
		.key = (const uint8_t *)&key,
		.key_length = hf_member_kv_key_length(&key),
		.body = body,
		.body_length = length,
		.expires = HF_STAMP(hf_shared_stamp(h->shared, now).tenths + ttl),
	};

	hf_shared_publish(h->shared, entry, now);
}

/* Whether the entry exists and has more than half of its TTL left, so that it needs no refresh. */
bool hf_health_is_entry_fresh(const struct hf_kv_entry *entry, struct hf_stamp stamp)
{
	return entry && entry->expires.tenths > stamp.tenths + MEMBER_ENTRY_TTL / 2;
}

bool hf_health_is_locally_up(const struct hf_health_target *t)
{
	return hf_rise_fall_is_up(&t->check);
}

/* Whether this node has lost all other nodes, and no backend has answered since. */
bool hf_health_has_lost_cluster(const struct hf_health *h)
{
	return h->isolation.nodes_before_loss && h->isolation.node_count == 1;
}

/* Whether this node's own result has differed from the verdict for longer than the other nodes need
 * to reach the same result. */
bool hf_health_disagrees_with_verdict(const struct hf_health_target *t,
				      const struct hf_verdict *verdict, struct hf_stamp stamp)
{
	const uint32_t checks = t->rules.fall > t->rules.rise ? t->rules.fall : t->rules.rise;
	const uint32_t grace =
		checks * hf_rise_fall_max_period(&t->rules) / HF_STAMP_MS + HF_STAMPS_PER_SECOND;

	return hf_health_is_locally_up(t) != hf_verdict_is_up(verdict) &&
	       hf_stamp_age(t->result_since, stamp).tenths > grace &&
	       hf_stamp_age(verdict->since, stamp).tenths > grace;
}

/* Whether this node's check has failed for at most an interval and a second. That is too early to
 * blame this node: if the backend is at fault, the other nodes' checks are about to fail too. */
static bool has_just_failed(const struct hf_health_target *t, struct hf_stamp stamp)
{
	return hf_stamp_age(t->result_since, stamp).tenths <=
	       hf_rise_fall_max_period(&t->rules) * HF_STAMPS_PER_SECOND / 1000 +
		       HF_STAMPS_PER_SECOND;
}

/* Whether this node's check keeps failing although the cluster finds the backend up. */
bool hf_health_keeps_failing_here(const struct hf_health *h, const struct hf_health_target *t,
				  struct hf_ms now)
{
	const struct hf_verdict verdict = hf_verdict_read(h->store, t->key);

	return hf_verdict_is_up(&verdict) && !hf_health_is_locally_up(t) &&
	       !has_just_failed(t, hf_shared_stamp(h->shared, now));
}

void hf_health_set_preferred(struct hf_health *h, const char *pool,
			     const struct hf_pool_member *member, struct hf_ms now)
{
	struct hf_health_kv_buf buf;

	hf_active_build_entry(&buf, pool, member);
	hf_shared_publish(h->shared, buf.entry, now);
	h->last_override_time = now;
}

/* After a failover in an active/standby pool without preemption, publishes the new active backend
 * as the preferred one. Otherwise a node that serves clients renews a preference that was only
 * restored from disk. */
void hf_health_update_preferred(struct hf_health *h, const struct hf_config_pool *pool,
				const struct hf_backend_status *statuses, uint32_t count,
				bool has_clients, struct hf_ms now)
{
	const struct hf_backend_status *successor =
		hf_active_find_successor(h->store, pool, statuses, count);
	struct hf_health_kv_buf buf;

	if (successor)
		hf_health_set_preferred(h, pool->name, &successor->member, now);
	else if (has_clients && hf_active_build_renewal(&buf, h->store, pool))
		hf_shared_publish(h->shared, buf.entry, now);
}

/* Publishes the active backend as the preferred one, if the KV store does not describe it yet. */
void hf_health_record_active(struct hf_health *h, const struct hf_config_pool *pool,
			     const struct hf_backend_status *statuses, uint32_t count,
			     struct hf_ms now)
{
	struct hf_health_kv_buf buf;

	if (hf_active_build_for_current(&buf, h->store, pool, statuses, count))
		hf_shared_publish(h->shared, buf.entry, now);
}

struct hf_ms hf_health_last_override_time(const struct hf_health *h)
{
	return h->last_override_time;
}

/* Returns the verdict that this node acts on, which is normally the cluster's. Sets
 * *is_local_verdict if it returns a "down" verdict that only this node holds. */
static struct hf_verdict current_verdict(const struct hf_health *h, uint64_t key,
					 bool *is_local_verdict, struct hf_ms now)
{
	const struct hf_health_target *t = hf_targets_find(h, key);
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
	if (!hf_verdict_is_up(&verdict) ||
	    !hf_withheld_is_down_locally(hf_voting_withhold_reason(h, t, now)))
		return verdict;
	*is_local_verdict = true;
	/* This node finds the backend down, but withholds its vote, for example because it may be
	 * cut off itself. An odd incarnation means down, and a tentative verdict resets no
	 * connections. */
	verdict.incarnation++;
	verdict.since = t->result_since;
	verdict.is_tentative = hf_pool_silence_is_suspected(t) ||
			       hf_failover_delay_may_be_isolated(t, &h->isolation);
	memcpy(verdict.cause, t->cause, sizeof(verdict.cause));
	return verdict;
}

/* Fills in the inputs for the state and weight of the pool's i-th member, from the KV store and
 * this node's checks. */
static void fill_status_inputs(const struct hf_health *h, const struct hf_pool_members *pool,
			       uint32_t i, struct hf_backend_status *s, struct hf_ms now)
{
	const uint64_t key = hf_health_key(pool->config->name, pool->member[i].identity);
	const struct hf_health_target *t = hf_targets_find(h, key);

	*s = (struct hf_backend_status){
		.has_returned_from_drain = t && t->pending.reason == HF_REASON_RETURNED,
		.is_fallback_candidate =
			t && pool->member[i].is_removed && hf_removed_is_fallback_candidate(t, now),
		.is_replaced_primary = t && pool->member[i].is_removed && t->is_replaced_primary,
		.was_fallback = t && t->is_fallback,
		.joined_at = hf_slow_start_read(h, pool->config, key),
		.override = hf_health_find_override(h, pool->config->name, &pool->member[i]),
	};
	if (hf_targets_is_checked(pool, i))
		s->verdict = current_verdict(h, key, &s->is_local_verdict, now);
	s->is_half_open = hf_verdict_is_half_open(h->store, key, &s->verdict);
	if (hf_targets_is_checked(pool, i) && pool->config->check.reads_weight)
		s->reported = hf_reported_weight_read(h->store, key);
}

/* Whether the backend is up by the cluster's verdict, but this node's own check fails. Unlike
 * hf_health_keeps_failing_here(), this is true at once. */
static bool fails_only_locally(const struct hf_health *h, uint64_t key,
			       const struct hf_backend_status *s)
{
	const struct hf_health_target *t = hf_targets_find(h, key);

	return hf_backend_is_up(s) && t && t->is_checked_here && !hf_health_is_locally_up(t);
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
	for (uint32_t i = 0; i < hf_members_total(pool); i++)
		statuses[i].fails_only_locally = fails_only_locally(
			h, hf_health_key(pool->config->name, statuses[i].member.identity),
			&statuses[i]);
	hf_removed_on_weights_computed(h, pool, statuses, now);
	hf_schedule_wake_for_weights(h, hf_shared_stamp(h->shared, now), now);
	return state;
}

uint32_t hf_health_target_count(const struct hf_health *h)
{
	return h->target_count;
}

const struct hf_health_target *hf_health_target(const struct hf_health *h, uint32_t target)
{
	return &h->targets[target];
}

const struct hf_health_target *hf_health_find_target(const struct hf_health *h, uint64_t key)
{
	return hf_targets_find(h, key);
}

const struct hf_health_counters *hf_health_counters(const struct hf_health *h)
{
	return &h->counters;
}
