// SPDX-License-Identifier: BSD-2-Clause
/* Which backends have checks, and what they keep when the members change. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "lbnode/discovery/core/identity.h"
#include "lbnode/health/core/active.h"
#include "lbnode/health/core/internal.h"

void hf_targets_cancel_probe(struct hf_health *h, struct hf_health_target *t)
{
	if (t->probe)
		h->output.give_up(h->context, t - h->targets);
	t->probe = 0;
}

struct hf_stamp hf_targets_left_at(const struct hf_health *h, uint64_t key)
{
	struct hf_stamp last = HF_STAMP(0);

	for (uint32_t i = 0; i < LEFT_MAX; i++)
		if (h->left[i].key == key && h->left[i].at.tenths > last.tenths)
			last = h->left[i].at;
	return last;
}

static int order_targets(const void *a, const void *b)
{
	const struct hf_health_target *left = a, *right = b;

	return (left->key > right->key) - (left->key < right->key);
}

struct hf_health_target *hf_targets_find(const struct hf_health *h, uint64_t key)
{
	const struct hf_health_target wanted = { .key = key };

	return h->count ? bsearch(&wanted, h->targets, h->count, sizeof(wanted), order_targets)
			: NULL;
}

/* Returns the target of the member's server from before the members were set again, or NULL.
 * `former_pool` may be NULL. */
static struct hf_health_target *find_former(const struct hf_health *h,
					    const struct hf_config_pool *pool,
					    const struct hf_config_pool *former_pool,
					    const struct hf_pool_member *member)
{
	struct hf_health_target *same =
		hf_targets_find(h, hf_health_key(pool->name, member->identity));
	uint64_t identity;

	if (same || !former_pool)
		return same;
	identity = hf_identity(&member->address, former_pool->encapsulation, former_pool->gue_port);
	return hf_targets_find(h, hf_health_key(former_pool->name, identity));
}

/* Takes over what holds for a server whatever its pool's name and tunnel are. */
static void inherit_server(struct hf_health_target *t, const struct hf_health_target *former)
{
	t->is_own = former->is_own;
	t->is_out = former->is_out;
	t->out_since = former->out_since;
	t->pending = former->pending;
	t->urgent_until = former->urgent_until;
	t->pool_health->answered = former->pool_health->answered;
	t->pool_health->awaits_answer = former->pool_health->awaits_answer;
	t->is_fallback = former->is_fallback && t->member->is_removed;
	t->awaits_slow_start = former->awaits_slow_start && !t->member->is_removed;
	t->is_dormant = former->is_dormant;
	if (!t->member->is_removed)
		return;
	t->fallback_until.ms = MAX(t->fallback_until.ms, former->fallback_until.ms);
	t->replaced_since = former->replaced_since;
	t->is_former_primary = former->is_former_primary;
}

static void inherit_check(struct hf_health *h, struct hf_health_target *t,
			  struct hf_health_target *former, struct hf_ms now)
{
	t->mine = true;
	memcpy(t->cause, former->cause, sizeof(t->cause));
	t->turned = former->turned;
	t->has_passed = former->has_passed;
	t->is_outdated = former->is_outdated;
	t->suspect_until = former->suspect_until;
	t->has_node_died = former->has_node_died;
	t->proof = former->proof;
	t->doubted_until = former->doubted_until;
	t->witness_until = former->witness_until;
	t->incarnation = former->incarnation;
	hf_rise_fall_init(&t->check, &t->rules, hf_rise_fall_is_up(&former->check), now,
			  hf_health_chance(h));
	t->check.failures = former->check.failures;
	t->check.failing_since = former->check.failing_since;
	/* Else frequent changes of other pools would keep a backend from ever reaching `fall`. */
	if (memcmp(&t->rules, &former->rules, sizeof(t->rules)) != 0)
		return;
	t->check = former->check;
	t->took = former->took;
	if (former->verification.is_extra_probe)
		return;
	if (t->pool->check.through != former->pool->check.through)
		return; /* its tunnel may be gone */
	t->probe = former->probe;
	t->until = former->until;
	t->patience = former->patience;
	former->probe = 0;
}

bool hf_targets_is_checked(const struct hf_pool_members *pool, uint32_t i)
{
	return pool->config->check.type && !pool->member[i].is_unchecked;
}

static bool is_verdict_up(const struct hf_health *h, uint64_t key)
{
	const struct hf_verdict verdict = hf_verdict_read(h->board, key);

	return hf_verdict_is_up(&verdict);
}

/* Whether the target was listed, or served as a fallback. `former` may be NULL. */
static bool was_in_pool(const struct hf_health_target *former)
{
	return former && (!former->member->is_removed || former->is_fallback);
}

/* Whether the target serves although its source does not report it now. */
static bool is_used_unlisted(const struct hf_health_target *t)
{
	return t->member->is_removed ? t->is_fallback : t->pool_health->members->source.is_empty;
}

/* Whether a pool has a backend that was there before, and can serve. If not, new ones must serve at
 * once. In a pool that does not fail open, any backend that was there before is enough. */
static bool has_living(const struct hf_health *h, const struct hf_pool_members *pool,
		       const struct hf_config_pool *former_pool)
{
	for (const struct hf_pool_member *m = pool->member; m < pool->member + pool->count; m++) {
		const struct hf_health_target *former =
			find_former(h, pool->config, former_pool, m);
		const struct hf_override override =
			hf_health_find_override(h, pool->config->name, m);

		if (was_in_pool(former) &&
		    (pool->config->fails_closed ||
		     (is_verdict_up(h, former->key) && !hf_backend_is_taken_out(m, &override))))
			return true;
	}
	return false;
}

/* A pool that does not fail open tries no backend on its clients, even if a reload makes all of
 * them new. But those that this node has at its start, or discovers then, may be serving on other
 * nodes. */
static bool must_pass_first(const struct hf_health *h, const struct hf_pool_members *pool,
			    uint32_t i)
{
	return pool->config->fails_closed && h->is_configured && i < pool->config->backend_count;
}

/* Whether the i-th member was added to the file while lbnode did not run. Other nodes may have been
 * using it for long, so this node waits for a check by itself. */
static bool is_added_at_start(const struct hf_health *h, const struct hf_config_pool *pool,
			      const struct hf_config_pool *former_pool, uint32_t i)
{
	if (h->is_configured || !former_pool || i >= pool->backend_count)
		return false;
	for (uint32_t k = 0; k < former_pool->backend_count; k++)
		if (hf_address_equal(
			    &former_pool->backends[(i + k) % former_pool->backend_count].address,
			    &pool->backends[i].address))
			return false;
	return true;
}

/* Under a new key, a server that was up serves on, and one that was down must pass a check. */
static void inherit(struct hf_health *h, struct hf_health_target *t,
		    struct hf_health_target *former, struct hf_ms now)
{
	inherit_server(t, former);
	t->has_new_key = t->key != former->key;
	if (t->has_new_key && t->member->is_removed)
		t->fallback_until = is_verdict_up(h, former->key) ? t->fallback_until : HF_MS(0);
	else if (t->has_new_key)
		t->has_joined = !is_verdict_up(h, former->key) || !is_verdict_up(h, t->key);
	else if (former->mine)
		inherit_check(h, t, former, now);
}

/* Whether the i-th member, which has no former target, was listed with another address before. */
static bool has_new_address(const struct hf_config_pool *pool,
			    const struct hf_config_pool *former_pool, uint32_t i)
{
	return former_pool && former_pool->check.type && i < pool->backend_count &&
	       hf_config_same_backend(pool, &pool->backends[i], former_pool);
}

/* The i-th member has joined the pool. `lives`: the pool has another backend that can serve. */
static void init_joined(struct hf_health *h, struct hf_health_target *t,
			const struct hf_config_pool *former_pool, bool lives, struct hf_ms now)
{
	const struct hf_pool_members *pool = t->pool_health->members;
	const uint32_t i = t->member - pool->member;

	if (is_added_at_start(h, pool->config, former_pool, i)) {
		t->pending = (struct hf_pending){ HF_REASON_ADDED, hf_health_stamp(h, now) };
		return;
	}
	t->has_new_key = h->is_configured && has_new_address(pool->config, former_pool, i);
	t->has_joined = lives || must_pass_first(h, pool, i) ||
			((t->has_new_key || t->is_listed_again) && !is_verdict_up(h, t->key));
}

/* Returns how many targets the pool has. */
static uint32_t fill_targets(struct hf_health *h, struct hf_pool_health *pool_health,
			     const struct hf_config_pool *former_pool,
			     struct hf_health_target *targets, struct hf_ms now)
{
	const struct hf_pool_members *pool = pool_health->members;
	const struct hf_config_check *check = &pool->config->check;
	const bool lives = check->type && has_living(h, pool, former_pool);
	struct hf_health_target *t = targets, *former;

	for (uint32_t i = 0; i < hf_members_total(pool); i++) {
		const struct hf_pool_member *member = &pool->member[i];

		pool_health->has_unchecked |= member->is_unchecked && !member->is_removed;
		if (!hf_targets_is_checked(pool, i))
			continue;
		*t = (struct hf_health_target){
			.key = hf_health_key(pool->config->name, member->identity),
			.pool = pool->config,
			.member = member,
			.pool_health = pool_health,
			.rules = { check->interval_ms, check->timeout_ms, check->fall,
				   check->rise },
			.is_fallback = member->removal.is_in_use_elsewhere,
			.fallback_until = member->removal.fallback_until,
		};
		former = find_former(h, pool->config, former_pool, member);
		t->is_listed_again = former && !was_in_pool(former) && !member->is_removed;
		if (former)
			t->unlisted_use = is_used_unlisted(former) ? now : former->unlisted_use;
		if (former && !t->is_listed_again)
			inherit(h, t, former, now);
		else if (!member->is_removed)
			init_joined(h, t, former_pool, lives, now);
		hf_verification_init(h, t++, former, now);
	}
	return t - targets;
}

/* Members without a check count as up. If a verdict or an opinion outlived the check, it would
 * count again as soon as the member gets a new one, until that has a result. */
static void lift_verdicts(struct hf_health *h, const struct hf_pool_members *pool, struct hf_ms now)
{
	const struct hf_stamp stamp = hf_health_stamp(h, now);
	struct hf_health_notice notice;

	for (uint32_t i = 0; i < pool->count; i++) {
		uint64_t key = hf_health_key(pool->config->name, pool->member[i].identity);

		if (hf_targets_is_checked(pool, i))
			continue;
		if (hf_verdict_lift(&notice, h->board, key, stamp))
			hf_health_emit(h, &notice.notice);
		if (hf_opinion_write(&notice, h->board, key, h->self, true, "", stamp,
				     hf_health_version_now(h, now)))
			hf_health_emit(h, &notice.notice);
	}
}

/* Notes which members are no longer listed among the new targets. */
static void note_left(struct hf_health *h, const struct hf_health_target *targets, uint32_t count,
		      struct hf_stamp stamp)
{
	for (const struct hf_health_target *t = h->targets; t < h->targets + h->count; t++) {
		const struct hf_health_target *next =
			count ? bsearch(t, targets, count, sizeof(*targets), order_targets) : NULL;

		if (!t->member->is_removed && (!next || next->member->is_removed))
			h->left[h->next_left++ % LEFT_MAX] = (struct left){ t->key, stamp };
	}
}

static void choose_witnesses(struct hf_health_target *targets, uint32_t count)
{
	for (uint32_t i = 0, chosen = 0; i < count && chosen < WITNESSES; i++) {
		targets[i].is_first_witness = !targets[i].member->is_removed;
		chosen += targets[i].is_first_witness;
	}
}

/* `edit` is NULL if the configuration stays, or is the first one. Returns 0 or -ENOMEM. */
static int replace_targets(struct hf_health *h, const struct hf_all_members *members,
			   const struct hf_config_edit *edit, struct hf_ms now)
{
	struct hf_pool_health *pools = calloc(members->config->pool_count + 1, sizeof(*pools));
	struct hf_health_target *targets;
	uint32_t most = 1, count = 0;

	for (uint32_t p = 0; p < members->config->pool_count; p++)
		most += hf_members_total(&members->pools[p]);
	targets = pools ? calloc(most, sizeof(*targets)) : NULL;
	for (uint32_t p = 0; targets && p < members->config->pool_count; p++) {
		pools[p].members = &members->pools[p];
		count += fill_targets(h, &pools[p], edit ? edit->former_pool[p] : NULL,
				      targets + count, now);
	}
	for (uint32_t i = 0; i < h->count; i++)
		hf_targets_cancel_probe(h, &h->targets[i]);
	if (count)
		qsort(targets, count, sizeof(*targets), order_targets);
	choose_witnesses(targets, count);
	note_left(h, targets, count, hf_health_stamp(h, now));
	free(h->targets);
	free(h->pools);
	h->targets = targets;
	h->pools = pools;
	h->count = count;
	h->is_configured = targets;
	return targets ? 0 : -ENOMEM;
}

static int move_decisions(struct hf_health *h, const struct hf_all_members *members,
			  const struct hf_config_edit *edit, struct hf_ms now)
{
	struct hf_health_notice notice;

	for (uint32_t p = 0; p < members->config->pool_count; p++) {
		const struct hf_config_pool *former = edit->former_pool[p];

		if (former &&
		    hf_active_build_after_edit(&notice, h->board,
					       &h->members->pools[former - edit->former->pools],
					       &members->pools[p]))
			hf_health_post(h, notice.notice, now);
	}
	return hf_renames_apply(h, edit, now);
}

int hf_health_configure(struct hf_health *h, const struct hf_all_members *members, struct hf_ms now)
{
	const bool is_edited = h->members && h->members->config != members->config;
	const bool is_first = !h->is_configured;
	struct hf_config_edit edit = { 0 };
	int err = is_edited ? hf_config_edit_init(&edit, h->members->config, members->config) : 0;

	if (is_edited && !is_first)
		h->reloaded = now;
	if (!err && is_edited)
		err = move_decisions(h, members, &edit, now);
	err = replace_targets(h, members, is_edited && !err ? &edit : NULL, now) ?: err;
	hf_config_edit_free(&edit);
	h->members = members;
	h->deadline = now;
	for (uint32_t i = 0; i < h->count; i++)
		hf_pending_handle_list(h, &h->targets[i], now);
	if (is_first)
		hf_overrides_replay_ended(h, now);
	for (uint32_t p = 0; p < members->config->pool_count; p++)
		hf_slow_start_handle_list(h, &members->pools[p], now);
	hf_voting_consider_all(h, now);
	for (uint32_t p = 0; p < members->config->pool_count; p++)
		lift_verdicts(h, &members->pools[p], now);
	return err;
}

void hf_health_restore_members(struct hf_health *h, const struct hf_all_members *members)
{
	h->members = members;
}
