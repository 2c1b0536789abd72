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

struct hf_health *hf_health_new(const struct hf_health_callbacks *callbacks, void *context,
				uint64_t seed, struct hf_stamp stamp, struct hf_ms now)
{
	struct hf_health *h = calloc(1, sizeof(*h));

	if (!h)
		return NULL;
	h->store = hf_kv_store_new(seed);
	h->restored_verdicts = hf_kv_store_new(seed);
	if (!h->store || !h->restored_verdicts) {
		hf_health_delete(h);
		return NULL;
	}
	h->callbacks = *callbacks;
	h->context = context;
	h->rand_state = seed;
	h->stamp_base = h->overrides_reviewed_at = stamp;
	h->stamp_base_at = h->started_at = h->clock_jumped_at = now;
	h->next_weight_change.tenths = UINT32_MAX;
	h->self = h->nodes[0] = HF_KV_UNKNOWN_AUTHOR;
	h->node_count = 1;
	h->isolation = hf_self_isolation_init(now);
	h->withheld_review_at.ms = HF_NEVER;
	h->alone_at.ms = HF_NEVER;
	h->last_housekeeping = h->deadline = now;
	return h;
}

void hf_health_delete(struct hf_health *h)
{
	if (!h)
		return;
	hf_kv_store_free(h->store);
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

/* Returns the time on the cluster's shared clock, in tenths of a second. It is extrapolated from
 * when that clock was last set. */
struct hf_stamp hf_health_stamp(const struct hf_health *h, struct hf_ms now)
{
	return HF_STAMP(h->stamp_base.tenths + (now.ms - h->stamp_base_at.ms) / STAMP_MS);
}

/* Returns the version for a KV entry created now: ms since 1970 on the cluster's clock. */
uint64_t hf_health_version_now(const struct hf_health *h, struct hf_ms now)
{
	return hf_stamp_to_ms(hf_health_stamp(h, now)) + (now.ms - h->stamp_base_at.ms) % STAMP_MS;
}

enum hf_kv_put_result hf_health_put_and_send(struct hf_health *h, const struct hf_kv_entry *entry)
{
	enum hf_kv_put_result result = hf_kv_put(h->store, entry);

	if (result == HF_KV_PUT_STORED)
		h->callbacks.publish(h->context, entry);
	return result;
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
		.expires = HF_STAMP(hf_health_stamp(h, now).tenths + ttl),
	};

	hf_health_publish(h, entry, now);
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
		checks * hf_rise_fall_max_period(&t->rules) / STAMP_MS + HF_STAMPS_PER_SECOND;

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
	       !has_just_failed(t, hf_health_stamp(h, now));
}

/* Sets the cluster's clock as syncd, the cluster daemon, reports it; 0 means unknown. If the clock
 * jumps, the times in overrides and verdicts are shifted with it. */
void hf_health_set_clock(struct hf_health *h, struct hf_stamp clock, struct hf_ms now)
{
	const struct hf_stamp old = hf_health_stamp(h, now);
	const bool is_first = !h->has_cluster_clock;

	if (!clock.tenths)
		return;
	h->stamp_base = clock;
	h->stamp_base_at = now;
	h->has_cluster_clock = true;
	if (llabs((int64_t)clock.tenths - old.tenths) <= HF_HEALTH_CLOCK_JUMP)
		return;
	h->clock_jumped_at = now;
	/* The first report only replaces this node's own wall clock. No override was dated by that
	 * clock, so they are shifted by zero. */
	hf_overrides_on_clock_jump(h, is_first ? clock : old, now);
	hf_voting_on_clock_jump(h, old, now);
	h->callbacks.on_change(h->context);
}

/* Merges a received entry into the store, and returns whether it is new. Expired entries are
 * ignored, except overrides: an expired override must still replace older ones. */
static bool merge_entry(struct hf_health *h, const struct hf_kv_entry *entry, struct hf_ms now)
{
	const struct hf_stamp stamp = hf_health_stamp(h, now);

	if (hf_is_override_entry(entry))
		return hf_kv_entry_has_valid_version(entry, stamp) &&
		       hf_overrides_merge(h, entry, now);
	return hf_kv_entry_is_current(entry, stamp) &&
	       hf_kv_put(h->store, entry) == HF_KV_PUT_STORED;
}

/* Merges entries from other nodes, and calls on_change() if any of them can affect weights. */
void hf_health_merge_entries(struct hf_health *h, const struct hf_kv_entry *entries, uint32_t count,
			     struct hf_ms now)
{
	struct hf_health_target *t;
	bool changed = false;
	uint64_t key;

	for (const struct hf_kv_entry *entry = entries; entry < entries + count; entry++) {
		const bool is_new_removal = entry->key_length &&
					    entry->key[0] == HF_KV_REMOVED_BACKEND &&
					    !hf_kv_find(h->store, entry->key, entry->key_length);

		if (!merge_entry(h, entry, now))
			continue;
		/* These entries affect weights directly. Decisions are what operators set, such as
		 * overrides. */
		changed |= hf_kv_class_of(entry->key[0]) == HF_KV_DECISION ||
			   hf_is_reported_weight_entry(entry) || hf_is_half_open_entry(entry) ||
			   entry->key[0] == HF_KV_SLOW_START || is_new_removal;
		hf_checkers_handle_entry(h, entry, now);
		if (hf_is_override_entry(entry) || hf_is_active_entry(entry))
			h->last_override_time = now;
		/* The rest applies only to verdicts, and to the votes from which they result. */
		if (!hf_health_kv_member_key(entry, &key))
			continue;
		changed = true;
		t = hf_targets_find(h, key);
		if (t)
			hf_voting_update(h, t, now);
	}
	if (changed)
		h->callbacks.on_change(h->context);
}

uint64_t hf_health_self_id(const struct hf_health *h)
{
	return h->self;
}

/* Publishes an entry to all nodes. If its version is 0, it gets one that supersedes the stored
 * entry. The class HF_KV_DECISION comprises what operators decide, such as overrides. */
void hf_health_publish(struct hf_health *h, struct hf_kv_entry entry, struct hf_ms now)
{
	const struct hf_kv_entry *old = hf_kv_find(h->store, entry.key, entry.key_length);

	if (!entry.version) {
		entry.author = h->self;
		entry.version =
			hf_kv_version_after(old ? old->version : 0, hf_health_version_now(h, now));
	}
	if (hf_health_put_and_send(h, &entry) == HF_KV_PUT_STORED &&
	    hf_kv_class_of(entry.key[0]) == HF_KV_DECISION)
		h->callbacks.on_change(h->context);
}

void hf_health_set_preferred(struct hf_health *h, const char *pool,
			     const struct hf_pool_member *member, struct hf_ms now)
{
	struct hf_health_kv_buf buf;

	hf_active_build_entry(&buf, pool, member);
	hf_health_publish(h, buf.entry, now);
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
		hf_health_publish(h, buf.entry, now);
}

/* Publishes the active backend as the preferred one, if the KV store does not describe it yet. */
void hf_health_record_active(struct hf_health *h, const struct hf_config_pool *pool,
			     const struct hf_backend_status *statuses, uint32_t count,
			     struct hf_ms now)
{
	struct hf_health_kv_buf buf;

	if (hf_active_build_for_current(&buf, h->store, pool, statuses, count))
		hf_health_publish(h, buf.entry, now);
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
					hf_health_stamp(h, now), &h->next_weight_change);
	for (uint32_t i = 0; i < hf_members_total(pool); i++)
		statuses[i].fails_only_locally = fails_only_locally(
			h, hf_health_key(pool->config->name, statuses[i].member.identity),
			&statuses[i]);
	hf_removed_on_weights_computed(h, pool, statuses, now);
	hf_schedule_wake_for_weights(h, hf_health_stamp(h, now), now);
	return state;
}

const struct hf_kv_store *hf_health_kv_store(const struct hf_health *h)
{
	return h->store;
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
