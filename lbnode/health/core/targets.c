// SPDX-License-Identifier: BSD-2-Clause
/*
 * Builds the sorted array of health check **targets**, one for each checked member (backend) of
 * each pool. When the members change, hf_health_configure() creates all targets anew, and each
 * inherits the state of the same backend's old target.
 *
 * A target's **key** is a hash of its pool's name and its tunnel endpoint. The backend's
 * **verdict**, the health result that the nodes agree on, is stored under that key in the cluster's
 * KV store. So a backend whose key changes leaves its verdict behind.
 *
 * A backend that **joins** a pool normally waits for a passed check before it serves;
 * `has_just_joined` requests that wait (pending.c). One that leaves the pool's list stays for a
 * while as **removed**, and may serve as a **fallback** if the list has no usable member left. It
 * is **relisted** if it returns.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "lbnode/discovery/core/identity.h"
#include "lbnode/health/core/internal.h"

/* Returns the same backend's target from before the change, or NULL. `old_pool` is the pool before
 * a configuration edit, which may have changed its name or tunnel; it may be NULL. */
static struct hf_health_target *find_old_target(const struct hf_health *h,
						const struct hf_config_pool *pool,
						const struct hf_config_pool *old_pool,
						const struct hf_pool_member *member)
{
	struct hf_health_target *same =
		hf_health_lookup_target(h, hf_health_key(pool->name, member->identity));
	uint64_t identity;

	if (same || !old_pool)
		return same;
	identity =
		hf_backend_identity(&member->address, old_pool->encapsulation, old_pool->gue_port);
	return hf_health_lookup_target(h, hf_health_key(old_pool->name, identity));
}

/* Copies the state that belongs to the backend itself, and so stays valid under a new key. */
static void inherit_server_state(struct hf_health_target *t, const struct hf_health_target *old)
{
	t->is_own_host = old->is_own_host;
	t->server = old->server;
	t->has_answered = old->has_answered && t->pool->check.type;
	t->is_answer_missing = old->is_answer_missing && !t->member->is_removed;
	t->is_out_of_service = old->is_out_of_service;
	t->out_of_service_since = old->out_of_service_since;
	t->pending = old->pending;
	t->fast_retry_until = old->fast_retry_until;
	t->pool_health->last_answer = old->pool_health->last_answer;
	t->pool_health->awaits_answer = old->pool_health->awaits_answer;
	t->is_fallback = old->is_fallback && t->member->is_removed;
	t->awaits_slow_start = old->awaits_slow_start && !t->member->is_removed;
	t->is_unneeded = old->is_unneeded;
	if (!t->member->is_removed)
		return;
	t->fallback_until.ms = MAX(t->fallback_until.ms, old->fallback_until.ms);
	t->new_primary_since = old->new_primary_since;
	t->is_replaced_primary = old->is_replaced_primary;
}

/* Copies the state of a target that this node checks, including its running probe if possible. */
static void inherit_check_state(struct hf_health *h, struct hf_health_target *t,
				struct hf_health_target *old, struct hf_ms now)
{
	t->is_checked_here = true;
	t->cause = old->cause;
	t->result_since = old->result_since;
	t->has_passed = old->has_passed;
	t->is_result_stale = old->is_result_stale;
	t->fast_fail_until = old->fast_fail_until;
	t->has_node_died = old->has_node_died;
	t->failover = old->failover;
	t->awaits_clients = old->awaits_clients;
	t->recheck_at = old->recheck_at;
	t->reference_until = old->reference_until;
	t->incarnation = old->incarnation;
	hf_rise_fall_init(&t->check, &t->rules, hf_rise_fall_is_up(&old->check), now,
			  hf_health_random(h));
	t->check.failures = old->check.failures;
	t->check.failing_since = old->check.failing_since;
	/* If the check's timing and thresholds are unchanged, the count towards `rise` or `fall`
	 * continues. Otherwise frequent changes of other pools would keep a backend from ever
	 * reaching `fall`. */
	if (memcmp(&t->rules, &old->rules, sizeof(t->rules)) != 0)
		return;
	t->check = old->check;
	t->probe_duration = old->probe_duration;
	t->lost_probes = old->lost_probes;
	/* hf_verification_init() decides about a probe that only verifies a changed check. */
	if (old->verification.is_extra_probe)
		return;
	if (t->pool->check.through != old->pool->check.through)
		return; /* the running probe's tunnel may be gone */
	t->probe = old->probe;
	old->probe.id = 0;
}

/* Whether the target was listed, or served as a fallback. `old` may be NULL. */
static bool was_in_pool(const struct hf_health_target *old)
{
	return old && (!old->member->is_removed || old->is_fallback);
}

/* Whether the target serves although its discovery source does not list it now: it is a fallback,
 * or the source reports nothing, so that its last list is still used. */
static bool is_used_unlisted(const struct hf_health_target *t)
{
	return t->member->is_removed ? t->is_fallback : t->pool_health->members->source.is_empty;
}

/* Whether the pool has a backend that was there before the change, and can serve. If not, new
 * backends must serve without waiting for a check. A pool that fails closed (never uses backends
 * that are down) prefers to wait, so any earlier backend counts there. */
static bool has_serving_old_backend(const struct hf_health *h, const struct hf_pool_members *pool,
				    const struct hf_config_pool *old_pool)
{
	for (uint32_t i = pool->count; i < hf_members_total(pool); i++)
		if (pool->member[i].removal.may_stand_in)
			return true;
	for (const struct hf_pool_member *m = pool->member; m < pool->member + pool->count; m++) {
		const struct hf_health_target *old = find_old_target(h, pool->config, old_pool, m);
		const struct hf_override override =
			hf_health_find_override(h, pool->config->name, m);

		if (was_in_pool(old) && (pool->config->fails_closed ||
					 (hf_stored_verdict_is_up(h->store, old->key) &&
					  !hf_backend_is_drained_or_disabled(m, &override))))
			return true;
	}
	return false;
}

/* Whether the i-th member must pass a check even if no other backend can serve. A pool that fails
 * closed never sends clients to an untested backend, even if a reload replaces all backends. */
static bool must_pass_first(const struct hf_health *h, const struct hf_pool_members *pool,
			    uint32_t i)
{
	/* Two groups may already be serving on other nodes, and are exempt: the members at this
	 * node's start (is_configured is still false), and discovered ones (from index
	 * backend_count on). */
	return pool->config->check.type && pool->config->fails_closed && h->is_configured &&
	       i < pool->config->backend_count;
}

/* Whether the i-th member was added to the configuration while lbnode was not running. Other nodes
 * may have used it for a long time, so only this node waits for a check. */
static bool is_added_at_start(const struct hf_health *h, const struct hf_config_pool *pool,
			      const struct hf_config_pool *old_pool, uint32_t i)
{
	if (h->is_configured || !old_pool || i >= pool->backend_count)
		return false;
	/* The search starts at index i, where an unchanged backend is. */
	for (uint32_t k = 0; k < old_pool->backend_count; k++)
		if (hf_address_equal(&old_pool->backends[(i + k) % old_pool->backend_count].address,
				     &pool->backends[i].address))
			return false;
	return true;
}

/* Copies the old target's state, as far as it is valid under the target's key. */
static void inherit_target(struct hf_health *h, struct hf_health_target *t,
			   struct hf_health_target *old, struct hf_ms now)
{
	inherit_server_state(t, old);
	t->has_new_key = t->key != old->key;
	/* A new key may have no verdict, which means up. So a backend that was down is kept out by
	 * other means: a removed one can no longer be a fallback, and a listed one must pass a
	 * check. */
	if (t->has_new_key && t->member->is_removed)
		t->fallback_until =
			hf_stored_verdict_is_up(h->store, old->key) ? t->fallback_until : HF_MS(0);
	else if (t->has_new_key)
		t->has_just_joined = !hf_stored_verdict_is_up(h->store, old->key) ||
				     !hf_stored_verdict_is_up(h->store, t->key);
	/* The failures of a check end with it. */
	else if (old->is_checked_here && (t->pool->check.type || !old->pool->check.type))
		inherit_check_state(h, t, old, now);
}

/* Whether the i-th member, which has no old target, was configured with another address before. */
static bool has_new_address(const struct hf_config_pool *pool,
			    const struct hf_config_pool *old_pool, uint32_t i)
{
	return old_pool && old_pool->check.type && i < pool->backend_count &&
	       hf_config_matching_backend(pool, &pool->backends[i], old_pool);
}

/* Initialises the target of a member that is new or relisted, and decides whether it must pass a
 * check before it serves. `has_other_backend` says whether another backend of the pool can serve
 * meanwhile. */
static void init_joined_target(struct hf_health *h, struct hf_health_target *t,
			       const struct hf_config_pool *old_pool, bool has_other_backend,
			       struct hf_ms now)
{
	const struct hf_pool_members *pool = t->pool_health->members;
	const uint32_t i = t->member - pool->member;

	if (pool->config->check.type && is_added_at_start(h, pool->config, old_pool, i)) {
		t->pending = (struct hf_pending){ HF_REASON_ADDED,
						  .since = hf_shared_stamp(h->shared, now) };
		return;
	}
	t->has_new_key = h->is_configured && has_new_address(pool->config, old_pool, i);
	/* Wait for a check if the pool can afford that, if it fails closed, or if this key was last
	 * known as down. */
	t->has_just_joined =
		has_other_backend || must_pass_first(h, pool, i) ||
		((t->has_new_key || t->is_relisted) && !hf_stored_verdict_is_up(h->store, t->key));
}

/* Without a check, the results come from evidence that has been confirmed already. */
static struct hf_rise_fall_rules rules_of(const struct hf_config_check *check)
{
	if (!check->type)
		return (struct hf_rise_fall_rules){ .interval = 1000, .fall = 3, .rise = 1 };
	return (struct hf_rise_fall_rules){ check->interval_ms, check->timeout_ms, check->fall,
					    check->rise };
}

/* Creates the targets of one pool, and returns their number. */
static uint32_t fill_targets(struct hf_health *h, struct hf_pool_health *pool_health,
			     const struct hf_config_pool *old_pool,
			     struct hf_health_target *targets, struct hf_ms now)
{
	const struct hf_pool_members *pool = pool_health->members;
	const struct hf_config_check *check = &pool->config->check;
	const bool has_other_backend = check->type && has_serving_old_backend(h, pool, old_pool);
	struct hf_health_target *t = targets, *old;

	for (uint32_t i = 0; i < hf_members_total(pool); i++) {
		const struct hf_pool_member *member = &pool->member[i];

		pool_health->has_unchecked |= member->is_unchecked && !member->is_removed;
		if (member->is_unchecked)
			continue;
		*t = (struct hf_health_target){
			.key = hf_health_key(pool->config->name, member->identity),
			.pool = pool->config,
			.member = member,
			.pool_health = pool_health,
			.rules = rules_of(check),
			.is_fallback = member->removal.was_fallback_elsewhere,
			.fallback_until = member->removal.initial_fallback_until,
		};
		old = find_old_target(h, pool->config, old_pool, member);
		t->is_relisted = old && !was_in_pool(old) && !member->is_removed;
		if (old)
			t->last_unlisted_use = is_used_unlisted(old) ? now : old->last_unlisted_use;
		if (old && !t->is_relisted)
			inherit_target(h, t, old, now);
		else if (!member->is_removed)
			init_joined_target(h, t, old_pool, has_other_backend, now);
		hf_verification_init(h, t++, old, now);
	}
	return t - targets;
}

/* Withdraws the "down" verdicts that a former check has left, and this node's votes for them. */
static void clear_unchecked_verdicts(struct hf_health *h, const struct hf_pool_members *pool,
				     struct hf_ms now)
{
	const struct hf_stamp stamp = hf_shared_stamp(h->shared, now);
	struct hf_health_kv_buf buf;

	for (uint32_t i = 0; i < pool->count; i++) {
		const uint64_t key = hf_health_key(pool->config->name, pool->member[i].identity);
		const struct hf_verdict verdict = hf_verdict_read(h->store, key);
		const struct hf_verdict up = { verdict.incarnation + 1, .since = stamp };

		if (!pool->member[i].is_unchecked &&
		    (pool->config->check.type || hf_verdict_is_up(&verdict) ||
		     hf_verdict_is_about_server(&verdict)))
			continue;
		if (!hf_verdict_is_up(&verdict))
			hf_health_publish_verdict(h, key, &up, stamp);
		if (hf_vote_build(&buf, h->store, key, hf_shared_self_id(h->shared), true, NULL,
				  stamp, hf_shared_version_now(h->shared, now)))
			hf_shared_put_and_send(h->shared, &buf.entry);
	}
}

/* Records the departure time of each member that was listed, and is missing or removed in the new
 * `targets`. */
static void record_departures(struct hf_health *h, const struct hf_health_target *targets,
			      uint32_t count, struct hf_stamp stamp)
{
	for (const struct hf_health_target *t = h->targets; t < h->targets + h->target_count; t++) {
		const struct hf_health_target *next =
			count ? bsearch(t, targets, count, sizeof(*targets),
					hf_health_compare_targets)
			      : NULL;

		if (!t->member->is_removed && (!next || next->member->is_removed))
			h->departures[h->next_departure++ % DEPARTURES_MAX] =
				(struct departure){ t->key, stamp };
	}
}

/* Selects the first few listed targets for tests of this node's own connectivity. It probes them
 * after it has lost other nodes. */
static void select_connectivity_targets(struct hf_health_target *targets, uint32_t count)
{
	for (uint32_t i = 0, chosen = 0; i < count && chosen < CONNECTIVITY_TARGETS_MAX; i++) {
		targets[i].is_connectivity_target =
			targets[i].pool->check.type && !targets[i].member->is_removed;
		chosen += targets[i].is_connectivity_target;
	}
}

/* Initialises the state of the p-th pool, with the contact that this node had before. */
static void init_pool(const struct hf_health *h, const struct hf_all_members *members,
		      const struct hf_config_edit *edit, uint32_t p, struct hf_pool_health *pool)
{
	const struct hf_pool_health *old = NULL;

	pool->members = &members->pools[p];
	pool->index = p;
	pool->hash = hf_name_key(pool->members->config->name);
	if (h->is_configured && h->members && h->members->config == members->config)
		old = &h->pools[p];
	else if (h->is_configured && edit && edit->old_pool[p])
		old = &h->pools[edit->old_pool[p] - edit->old->pools];
	if (!old)
		return;
	pool->is_lacked_somewhere = old->is_lacked_somewhere;
	pool->contact = old->contact;
	pool->contact.unreached = NULL;
}

/* Replaces all targets. `edit` is NULL if the configuration is unchanged, or is the first one.
 * Returns 0 or -ENOMEM. */
static int replace_targets(struct hf_health *h, const struct hf_all_members *members,
			   const struct hf_config_edit *edit, struct hf_ms now)
{
	struct hf_pool_health *pools = calloc(members->config->pool_count + 1, sizeof(*pools));
	struct hf_health_target *targets;
	uint32_t capacity = 1, count = 0;

	for (uint32_t p = 0; p < members->config->pool_count; p++)
		capacity += hf_members_total(&members->pools[p]);
	targets = pools ? calloc(capacity, sizeof(*targets)) : NULL;
	for (uint32_t p = 0; targets && p < members->config->pool_count; p++) {
		init_pool(h, members, edit, p, &pools[p]);
		count += fill_targets(h, &pools[p], edit ? edit->old_pool[p] : NULL,
				      targets + count, now);
	}
	for (uint32_t i = 0; i < h->target_count; i++)
		hf_health_cancel_probe(h, &h->targets[i]);
	if (count)
		qsort(targets, count, sizeof(*targets), hf_health_compare_targets);
	select_connectivity_targets(targets, count);
	record_departures(h, targets, count, hf_shared_stamp(h->shared, now));
	free(h->targets);
	free(h->pools);
	h->targets = targets;
	h->pools = pools;
	h->target_count = count;
	h->is_configured = targets;
	return targets ? 0 : -ENOMEM;
}

/* Updates the KV entries that refer to backends which the edit has renamed: the preferred backend
 * of each active/standby pool, and overrides (operators' drains, disables and weights). Returns 0
 * or a negative errno. */
static int apply_edit_to_decisions(struct hf_health *h, const struct hf_all_members *members,
				   const struct hf_config_edit *edit, struct hf_ms now)
{
	for (uint32_t p = 0; p < members->config->pool_count; p++)
		if (edit->old_pool[p])
			hf_active_apply_edit(
				h, &h->members->pools[edit->old_pool[p] - edit->old->pools],
				&members->pools[p], now);
	return hf_override_renames_apply(h, edit, now);
}

/* Sets the members, and rebuilds all targets. Returns 0 or a negative errno. */
int hf_health_configure(struct hf_health *h, const struct hf_all_members *members, struct hf_ms now)
{
	const bool is_edited = h->members && h->members->config != members->config;
	const bool is_first = !h->is_configured;
	struct hf_config_edit edit = { 0 };
	int err = is_edited ? hf_config_edit_init(&edit, h->members->config, members->config) : 0;

	if (is_edited && !is_first)
		h->reloaded_at = now;
	if (!err && is_edited)
		err = apply_edit_to_decisions(h, members, &edit, now);
	err = replace_targets(h, members, is_edited && !err ? &edit : NULL, now) ?: err;
	hf_config_edit_free(&edit);
	h->members = members;
	h->deadline = now;
	for (uint32_t i = 0; i < h->target_count; i++)
		hf_undrain_on_members_set(h, &h->targets[i], now);
	if (is_first)
		hf_overrides_replay_ended(h, now);
	for (uint32_t p = 0; p < members->config->pool_count; p++)
		hf_slow_start_on_members_set(h, &members->pools[p], now);
	hf_voting_update_all(h, now);
	for (uint32_t p = 0; p < members->config->pool_count; p++)
		clear_unchecked_verdicts(h, &members->pools[p], now);
	return err;
}

/* Sets the members from before a restart, so that hf_health_configure() detects edits made
 * meanwhile. */
void hf_health_restore_members(struct hf_health *h, const struct hf_all_members *members)
{
	h->members = members;
}
