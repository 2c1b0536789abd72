// SPDX-License-Identifier: BSD-2-Clause
/* Which backends have checks, and what they keep when the members change. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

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

/* Takes over what was known of the target before the members were set again. */
static void inherit(struct hf_health *h, struct hf_health_target *t, struct hf_ms now)
{
	struct hf_health_target *former = hf_targets_find(h, t->key);

	t->is_own = former && former->is_own;
	if (former) {
		t->is_out = former->is_out;
		t->out_since = former->out_since;
		t->pending = former->pending;
		t->urgent_until = former->urgent_until;
		t->pool_health->answered = former->pool_health->answered;
		t->pool_health->awaits_answer = former->pool_health->awaits_answer;
	}
	if (!former || !former->mine)
		return;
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
	hf_check_begin(&t->check, &t->rules, hf_check_is_up(&former->check), now,
		       hf_health_chance(h));
	t->check.failed = former->check.failed;
	t->check.failing = former->check.failing;
	/* Else frequent changes of other pools would keep a backend from ever reaching `fall`. */
	if (memcmp(&t->rules, &former->rules, sizeof(t->rules)) != 0)
		return;
	t->check = former->check;
	t->took = former->took;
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

/* Whether a pool has a backend that was there before, and can serve. If not, new ones must serve at
 * once. In a pool that does not fail open, any backend that was there before is enough. */
static bool has_living(const struct hf_health *h, const struct hf_pool_members *pool)
{
	const char *name = pool->config->name;

	for (uint32_t i = 0; i < pool->count; i++) {
		const struct hf_pool_member *member = &pool->member[i];
		uint64_t key = hf_health_key(name, member->identity);
		struct hf_verdict verdict = hf_verdict_read(h->board, key);
		enum hf_override_action action =
			hf_holds_find_override(&h->holds, h->board, name, member->name).action;

		if (hf_targets_find(h, key) && pool->config->fails_closed)
			return true;
		if (hf_targets_find(h, key) && hf_verdict_is_up(&verdict) && !member->is_drained &&
		    (action == HF_OVERRIDE_NONE || action == HF_OVERRIDE_WEIGHT))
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
	return pool->config->fails_closed && h->targets && i < pool->config->backend_count;
}

static uint32_t fill_targets(struct hf_health *h, const struct hf_all_members *members,
			     struct hf_health_target *targets, struct hf_pool_health *pools,
			     struct hf_ms now)
{
	uint32_t count = 0;

	for (uint32_t p = 0; p < members->config->pool_count; p++) {
		const struct hf_pool_members *pool = &members->pools[p];
		const struct hf_config_check *check = &pool->config->check;
		bool lives = check->type && has_living(h, pool);

		pools[p].members = pool;
		for (uint32_t i = 0; i < pool->count; i++) {
			const struct hf_pool_member *member = &pool->member[i];
			struct hf_health_target *t = &targets[count];

			pools[p].has_unchecked |= member->is_unchecked;
			if (!hf_targets_is_checked(pool, i))
				continue;
			count++;
			*t = (struct hf_health_target){
				.key = hf_health_key(pool->config->name, member->identity),
				.pool = pool->config,
				.member = member,
				.pool_health = &pools[p],
				.rules = { check->interval_ms, check->timeout_ms, check->fall,
					   check->rise },
			};
			t->has_joined = (lives || must_pass_first(h, pool, i)) &&
					!hf_targets_find(h, t->key);
			inherit(h, t, now);
		}
	}
	return count;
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

/* Notes which members are not among the new targets. */
static void note_left(struct hf_health *h, const struct hf_health_target *targets, uint32_t count,
		      struct hf_stamp stamp)
{
	for (uint32_t i = 0; i < h->count; i++)
		if (!count ||
		    !bsearch(&h->targets[i], targets, count, sizeof(*targets), order_targets))
			h->left[h->next_left++ % LEFT_MAX] =
				(struct left){ h->targets[i].key, stamp };
}

int hf_health_configure(struct hf_health *h, const struct hf_all_members *members, struct hf_ms now)
{
	struct hf_pool_health *pools = calloc(members->config->pool_count + 1, sizeof(*pools));
	struct hf_health_target *targets;
	uint32_t most = 1, count;

	for (uint32_t p = 0; p < members->config->pool_count; p++)
		most += members->pools[p].count;
	targets = pools ? calloc(most, sizeof(*targets)) : NULL;
	count = targets ? fill_targets(h, members, targets, pools, now) : 0;
	for (uint32_t i = 0; i < h->count; i++)
		hf_targets_cancel_probe(h, &h->targets[i]);
	if (count)
		qsort(targets, count, sizeof(*targets), order_targets);
	note_left(h, targets, count, hf_health_stamp(h, now));
	free(h->targets);
	free(h->pools);
	h->targets = targets;
	h->pools = pools;
	h->count = count;
	h->deadline = now;
	for (uint32_t i = 0; i < count; i++)
		hf_pending_handle_list(h, &targets[i], now);
	hf_voting_consider_all(h, now);
	for (uint32_t p = 0; p < members->config->pool_count; p++)
		lift_verdicts(h, &members->pools[p], now);
	return targets ? 0 : -ENOMEM;
}
