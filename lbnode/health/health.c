// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/health/health.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "lbnode/health/active.h"
#include "lbnode/health/suspicion.h"
#include "lib/format.h"
#include "lib/lateness.h"

#define STAMP_MS (1000 / HF_STAMPS_SECOND)
/* In ms: how often opinions and verdicts are looked through for those that must be repeated; and
 * how long, at least, the next probe waits if this node could not make one. */
#define TIDY_EVERY 1000
#define RETRY	   1000
/* In ms: how soon a backend that has joined is checked. */
#define FIRST_WITHIN 1000

/* Thousands may be due at once, and libcurl's cost grows with the square of those under way. */
#define PROBES_A_TURN 128

#define LEFT_MOST 1024
#define WITNESSES 16

/* When a member left its pool. */
struct left {
	uint64_t key;
	struct hf_stamp at;
};

struct hf_health {
	struct hf_health_output output;
	void *context;
	struct hf_board *board;
	uint64_t self;
	uint64_t nodes[HF_HEALTH_NODES_MAX];
	uint32_t node_count;
	struct hf_sight sight;
	struct hf_ms clearer; /* when a failure may count that has no witness yet */
	bool connected;
	struct hf_ms alone_at; /* when it counts as alone if syncd stays away; HF_NEVER: not due */
	struct hf_health_target *targets; /* sorted by key */
	uint32_t count;
	uint32_t next_target;	     /* where the next turn begins */
	struct left left[LEFT_MOST]; /* the last ones, in a ring */
	uint32_t next_left;
	struct hf_stamp stamp_base; /* the cluster's clock at stamp_at */
	struct hf_ms stamp_at;
	struct hf_stamp again; /* when time alone changes weights; UINT32_MAX: never */
	struct hf_ms deadline, tidied, overridden;
	uint64_t chance;
	struct hf_health_counters counters;
};

struct hf_health *hf_health_new(const struct hf_health_output *output, void *context, uint64_t seed,
				struct hf_stamp stamp, struct hf_ms now)
{
	struct hf_health *h = calloc(1, sizeof(*h));

	if (!h)
		return NULL;
	h->board = hf_board_new(seed);
	if (!h->board) {
		free(h);
		return NULL;
	}
	h->output = *output;
	h->context = context;
	h->chance = seed;
	h->stamp_base = stamp;
	h->stamp_at = now;
	h->again.tenths = UINT32_MAX;
	h->self = h->nodes[0] =
		1; /* until syncd reports the real one; no node has so small an id */
	h->node_count = 1;
	h->sight = hf_sight_begin(now);
	h->clearer.ms = HF_NEVER;
	h->alone_at.ms = HF_NEVER;
	h->tidied = h->deadline = now;
	return h;
}

void hf_health_delete(struct hf_health *h)
{
	if (!h)
		return;
	hf_board_delete(h->board);
	free(h->targets);
	free(h);
}

static uint32_t chance(struct hf_health *h)
{
	h->chance = h->chance * 6364136223846793005ULL + 1442695040888963407ULL;
	return h->chance >> 33;
}

struct hf_stamp hf_health_stamp(const struct hf_health *h, struct hf_ms now)
{
	return HF_STAMP(h->stamp_base.tenths + (now.ms - h->stamp_at.ms) / STAMP_MS);
}

/* Returns the version of a notice that this node makes now: ms since 1970 by the cluster's clock.
 */
static uint64_t version_now(const struct hf_health *h, struct hf_ms now)
{
	return (uint64_t)HF_STAMP_EPOCH * 1000 +
	       (uint64_t)hf_health_stamp(h, now).tenths * STAMP_MS +
	       (now.ms - h->stamp_at.ms) % STAMP_MS;
}

static void wake(struct hf_health *h, struct hf_ms at)
{
	if (at.ms < h->deadline.ms)
		h->deadline = at;
}

static void wake_again(struct hf_health *h, struct hf_stamp stamp, struct hf_ms now)
{
	if (h->again.tenths != UINT32_MAX)
		wake(h, HF_MS(now.ms + (int64_t)(h->again.tenths - stamp.tenths) * STAMP_MS));
}

static enum hf_posted emit(struct hf_health *h, const struct hf_notice *notice)
{
	enum hf_posted posted = hf_board_post(h->board, notice);

	if (posted == HF_POSTED)
		h->output.post(h->context, notice);
	return posted;
}

static void forget_target(struct hf_health *h, struct hf_health_target *t)
{
	if (t->probe)
		h->output.give_up(h->context, t - h->targets);
	t->probe = 0;
}

bool hf_health_finds_up(const struct hf_health_target *t)
{
	return hf_check_is_up(&t->check);
}

bool hf_health_is_isolated(const struct hf_health *h)
{
	return h->sight.nodes_before && h->sight.nodes == 1;
}

bool hf_health_dissents(const struct hf_health_target *t, const struct hf_verdict *verdict,
			struct hf_stamp stamp)
{
	const uint32_t checks = t->rules.fall > t->rules.rise ? t->rules.fall : t->rules.rise;
	const uint32_t patience = checks * hf_check_period(&t->rules) / STAMP_MS + HF_STAMPS_SECOND;

	return hf_health_finds_up(t) != hf_verdict_is_up(verdict) &&
	       hf_stamp_age(t->turned, stamp).tenths > patience &&
	       hf_stamp_age(verdict->since, stamp).tenths > patience;
}

/* Whether this node's check has failed only now. If that is the backend's fault, the others' checks
 * fail within an interval, and there is a verdict soon. Until then the VIP stays announced. */
static bool has_just_failed(const struct hf_health_target *t, struct hf_stamp stamp)
{
	return hf_stamp_age(t->turned, stamp).tenths <=
	       hf_check_period(&t->rules) * HF_STAMPS_SECOND / 1000 + HF_STAMPS_SECOND;
}

bool hf_health_fails_only_here(const struct hf_health *h, const struct hf_health_target *t,
			       struct hf_ms now)
{
	const struct hf_verdict verdict = hf_verdict_read(h->board, t->key);

	return hf_verdict_is_up(&verdict) && !hf_health_finds_up(t) &&
	       !has_just_failed(t, hf_health_stamp(h, now));
}

static bool checks_itself(const struct hf_health_target *t)
{
	return t->pool->check.through == HF_CONFIG_THROUGH_LOCAL && t->is_own;
}

/* Begins to check a target, in the state that the cluster has agreed on. */
static void begin_check(struct hf_health *h, struct hf_health_target *t, struct hf_ms now)
{
	struct hf_verdict verdict = hf_verdict_read(h->board, t->key);

	hf_check_begin(&t->check, &t->rules, hf_verdict_is_up(&verdict), now, chance(h));
	if (hf_verdict_is_awaited(&verdict))
		t->check.next.ms = now.ms + chance(h) % FIRST_WITHIN;
	if (now.ms < t->suspect_until.ms || checks_itself(t))
		t->check.next = now;
	t->has_passed = false;
	wake(h, t->check.next);
}

static struct hf_stamp left_at(const struct hf_health *h, uint64_t key)
{
	struct hf_stamp last = HF_STAMP(0);

	for (uint32_t i = 0; i < LEFT_MOST; i++)
		if (h->left[i].key == key && h->left[i].at.tenths > last.tenths)
			last = h->left[i].at;
	return last;
}

/* If this node checks a backend that has joined, posts that it waits for its first check. */
static void await_joined(struct hf_health *h, struct hf_health_target *t, struct hf_stamp stamp)
{
	struct hf_health_notice notice;

	if (t->has_joined && hf_verdict_await(&notice, h->board, t->key, left_at(h, t->key), stamp))
		emit(h, &notice.notice);
}

/* One checker is enough to bring in a backend that has joined. The others are a majority, so their
 * failures from before that must not take it out again. */
static void look_again(struct hf_health *h, struct hf_health_target *t,
		       const struct hf_verdict *verdict, struct hf_ms now)
{
	t->turned = hf_health_stamp(h, now);
	if (verdict->since.tenths)
		return;
	forget_target(h, t);
	t->is_outdated = true;
	t->check.next = now;
	wake(h, now);
}

/* If other checkers have seen the backend answer, this one agrees, unless it has seen a failure
 * since its last success. Then it may only be slower, and gets the time to look again. */
static void follow_verdict(struct hf_health *h, struct hf_health_target *t, struct hf_ms now)
{
	struct hf_verdict verdict = hf_verdict_read(h->board, t->key);

	if (!hf_check_is_up(&t->check) && hf_verdict_is_up(&verdict)) {
		if (!t->check.failed)
			begin_check(h, t, now);
		else if (t->incarnation != verdict.incarnation)
			look_again(h, t, &verdict, now);
	}
	/* Only a passed check may contradict the others, not the assumption that a check begins
	 * with. If they have found this very host dead, the check must pass again. */
	if (hf_check_is_up(&t->check) && !hf_verdict_is_up(&verdict) &&
	    (!t->has_passed || (checks_itself(t) && t->incarnation != verdict.incarnation)))
		begin_check(h, t, now);
	t->incarnation = verdict.incarnation;
}

static void await_witness(struct hf_health *h, struct hf_ms failing, struct hf_ms now)
{
	int64_t clearer = failing.ms + HF_SIGHT_NODES_LOST_AFTER;

	if (clearer > now.ms && clearer < h->clearer.ms)
		h->clearer.ms = clearer;
	wake(h, h->clearer);
}

/* If all backends that this node checks are dead, none of them can show that its network works
 * (sight.h). So after it has lost other nodes it checks a few more, until one answers. */
static bool is_witness(const struct hf_health *h, const struct hf_health_target *t)
{
	return h->sight.nodes_before && t - h->targets < WITNESSES;
}

static uint32_t find_checkers(const struct hf_health *h, const struct hf_health_target *t,
			      uint64_t checkers[HF_CHECKERS])
{
	if (checks_itself(t)) {
		checkers[0] = h->self;
		return 1;
	}
	checkers[0] = hf_health_checks_only_host(t) ? hf_self_checker_read(h->board, t->key) : 0;
	for (uint32_t i = 0; checkers[0] && i < h->node_count; i++)
		if (h->nodes[i] == checkers[0])
			return 1;
	return hf_checkers(h->nodes, h->node_count, t->key, checkers);
}

static void claim_own_check(struct hf_health *h, const struct hf_health_target *t, struct hf_ms now)
{
	struct hf_health_notice notice;

	if (!checks_itself(t) || !h->connected || hf_self_checker_read(h->board, t->key) == h->self)
		return;
	hf_self_checker_write(&notice, t->key);
	hf_health_post(h, notice.notice, now);
}

/* Whether the target's failure may be that of this node's network. */
static bool lacks_witness(const struct hf_health *h, const struct hf_health_target *t,
			  struct hf_ms now)
{
	return !hf_check_is_up(&t->check) && !checks_itself(t) &&
	       hf_sight_must_wait(&h->sight, t->check.failing, now);
}

/* Decides whether this node checks the target, and posts its opinion and the verdict if needed. */
static void consider(struct hf_health *h, struct hf_health_target *t, struct hf_ms now)
{
	struct hf_stamp stamp = hf_health_stamp(h, now);
	uint64_t checkers[HF_CHECKERS];
	uint32_t count = find_checkers(h, t, checkers);
	struct hf_health_notice notice;
	bool is_checker = false, mine;

	claim_own_check(h, t, now);
	for (uint32_t i = 0; i < count; i++)
		is_checker |= checkers[i] == h->self;
	mine = is_checker || is_witness(h, t);
	if (mine && !t->mine) {
		await_joined(h, t, stamp);
		begin_check(h, t, now);
	}
	t->has_joined = false;
	if (!mine)
		forget_target(h, t);
	t->mine = mine;
	if (!is_checker)
		return;
	follow_verdict(h, t, now);
	if (lacks_witness(h, t, now)) {
		await_witness(h, t->check.failing, now);
		return;
	}
	if (!t->is_outdated &&
	    hf_opinion_write(&notice, h->board, t->key, h->self, hf_health_finds_up(t), t->cause,
			     stamp, version_now(h, now))) {
		h->counters.opinions++;
		emit(h, &notice.notice);
	}
	if (!hf_health_finds_up(t) &&
	    hf_verdict_explain(&notice, h->board, t->key, t->cause, stamp))
		emit(h, &notice.notice);
	if (hf_verdict_write(&notice, h->board, t->key, checkers, count, stamp)) {
		h->counters.verdicts++;
		emit(h, &notice.notice);
		follow_verdict(h, t, now);
		h->output.changed(h->context);
	}
}

static void consider_all(struct hf_health *h, struct hf_ms now)
{
	for (uint32_t i = 0; i < h->count; i++)
		consider(h, &h->targets[i], now);
}

/* This node was cut off, so checks that have failed since then say nothing about backends. */
static void begin_anew(struct hf_health *h, struct hf_ms since, struct hf_ms now)
{
	for (uint32_t i = 0; i < h->count; i++) {
		struct hf_health_target *t = &h->targets[i];

		if (!t->mine || t->check.state == HF_CHECK_UP || t->check.failing.ms < since.ms)
			continue;
		forget_target(h, t);
		begin_check(h, t, now);
	}
	h->output.changed(h->context);
}

static int order_targets(const void *a, const void *b)
{
	const struct hf_health_target *left = a, *right = b;

	return (left->key > right->key) - (left->key < right->key);
}

static struct hf_health_target *find_target(const struct hf_health *h, uint64_t key)
{
	const struct hf_health_target wanted = { .key = key };

	return h->count ? bsearch(&wanted, h->targets, h->count, sizeof(wanted), order_targets)
			: NULL;
}

/* Takes over what was known of the target before the members were set again. */
static void inherit(struct hf_health *h, struct hf_health_target *t, struct hf_ms now)
{
	struct hf_health_target *former = find_target(h, t->key);

	t->is_own = former && former->is_own;
	if (!former || !former->mine)
		return;
	t->mine = true;
	memcpy(t->cause, former->cause, sizeof(t->cause));
	t->turned = former->turned;
	t->has_passed = former->has_passed;
	t->is_outdated = former->is_outdated;
	t->suspect_until = former->suspect_until;
	t->has_node_died = former->has_node_died;
	t->incarnation = former->incarnation;
	hf_check_begin(&t->check, &t->rules, hf_check_is_up(&former->check), now, chance(h));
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

static bool is_checked(const struct hf_pool_members *pool, uint32_t i)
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
			hf_override_find(h->board, name, member->name).action;

		if (find_target(h, key) && pool->config->fails_closed)
			return true;
		if (find_target(h, key) && hf_verdict_is_up(&verdict) && !member->is_drained &&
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
			     struct hf_health_target *targets, struct hf_ms now)
{
	uint32_t count = 0;

	for (uint32_t p = 0; p < members->config->pool_count; p++) {
		const struct hf_pool_members *pool = &members->pools[p];
		const struct hf_config_check *check = &pool->config->check;
		bool lives = check->type && has_living(h, pool);

		for (uint32_t i = 0; i < pool->count; i++) {
			const struct hf_pool_member *member = &pool->member[i];
			struct hf_health_target *t = &targets[count];

			if (!is_checked(pool, i))
				continue;
			count++;
			*t = (struct hf_health_target){
				.key = hf_health_key(pool->config->name, member->identity),
				.pool = pool->config,
				.member = member,
				.rules = { check->interval_ms, check->timeout_ms, check->fall,
					   check->rise },
			};
			t->has_joined =
				(lives || must_pass_first(h, pool, i)) && !find_target(h, t->key);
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

		if (is_checked(pool, i))
			continue;
		if (hf_verdict_lift(&notice, h->board, key, stamp))
			emit(h, &notice.notice);
		if (hf_opinion_write(&notice, h->board, key, h->self, true, "", stamp,
				     version_now(h, now)))
			emit(h, &notice.notice);
	}
}

/* Notes which members are not among the new targets. */
static void note_left(struct hf_health *h, const struct hf_health_target *targets, uint32_t count,
		      struct hf_stamp stamp)
{
	for (uint32_t i = 0; i < h->count; i++)
		if (!count ||
		    !bsearch(&h->targets[i], targets, count, sizeof(*targets), order_targets))
			h->left[h->next_left++ % LEFT_MOST] =
				(struct left){ h->targets[i].key, stamp };
}

int hf_health_configure(struct hf_health *h, const struct hf_all_members *members, struct hf_ms now)
{
	struct hf_health_target *targets;
	uint32_t most = 1, count;

	for (uint32_t p = 0; p < members->config->pool_count; p++)
		most += members->pools[p].count;
	targets = calloc(most, sizeof(*targets));
	count = targets ? fill_targets(h, members, targets, now) : 0;
	for (uint32_t i = 0; i < h->count; i++)
		forget_target(h, &h->targets[i]);
	if (count)
		qsort(targets, count, sizeof(*targets), order_targets);
	note_left(h, targets, count, hf_health_stamp(h, now));
	free(h->targets);
	h->targets = targets;
	h->count = count;
	h->deadline = now;
	consider_all(h, now);
	for (uint32_t p = 0; p < members->config->pool_count; p++)
		lift_verdicts(h, &members->pools[p], now);
	return targets ? 0 : -ENOMEM;
}

static void count_nodes(struct hf_health *h, struct hf_ms now)
{
	if (hf_sight_set_nodes(&h->sight, h->node_count))
		begin_anew(h, h->sight.answered, now);
	consider_all(h, now);
}

static void be_alone(struct hf_health *h, struct hf_ms now)
{
	h->alone_at.ms = HF_NEVER;
	h->nodes[0] = h->self;
	h->node_count = 1;
	count_nodes(h, now);
}

void hf_health_set_nodes(struct hf_health *h, uint64_t self, const uint64_t *nodes, uint32_t count,
			 struct hf_ms now)
{
	h->self = self;
	h->node_count = count < HF_HEALTH_NODES_MAX ? count : HF_HEALTH_NODES_MAX;
	memcpy(h->nodes, nodes, h->node_count * sizeof(*nodes));
	if (h->node_count)
		count_nodes(h, now);
	else
		be_alone(h, now);
}

/* If the node has gone, a few others are probed at once, too, since a failure needs a witness. */
void hf_health_follow_node(struct hf_health *h, const struct hf_address *host,
			   enum hf_presence presence, struct hf_ms now)
{
	bool needs_witness = false;

	for (struct hf_health_target *t = h->targets; t < h->targets + h->count; t++) {
		if (!hf_address_equal(&t->member->address, host))
			continue;
		if (!hf_suspicion_follow(t, presence, now))
			forget_target(h, t);
		needs_witness = presence == HF_PRESENCE_LEFT || presence == HF_PRESENCE_DEAD;
		wake(h, now);
	}
	for (uint32_t i = 0; needs_witness && i < MIN(h->count, WITNESSES); i++)
		h->targets[i].check.next = now;
}

void hf_health_set_own(struct hf_health *h, uint32_t target, bool is_own, struct hf_ms now)
{
	struct hf_health_target *t = &h->targets[target];

	if (t->is_own == is_own)
		return;
	t->is_own = is_own;
	if (t->pool->check.through == HF_CONFIG_THROUGH_LOCAL) {
		forget_target(h, t);
		t->mine = false; /* so that it begins anew, with the other kind of probe */
	}
	consider(h, t, now);
}

/* This node's network works. */
static void take_witness(struct hf_health *h, struct hf_ms now)
{
	const struct hf_ms answered = h->sight.answered;

	if (!hf_sight_answered(&h->sight, now))
		return;
	begin_anew(h, answered, now);
	consider_all(h, now);
}

/* Unlike after a backend's answer, failed checks still count: clients could not reach a node that
 * has just lost its peer before it had taken the VIP. */
void hf_health_hear_clients(struct hf_health *h, struct hf_ms now)
{
	if (hf_sight_answered(&h->sight, now) || h->clearer.ms != HF_NEVER)
		consider_all(h, now);
}

void hf_health_set_connected(struct hf_health *h, bool connected, struct hf_ms now)
{
	if (connected == h->connected)
		return;
	h->connected = connected;
	h->alone_at.ms = connected ? HF_NEVER : now.ms + HF_HEALTH_ALONE_AFTER;
	wake(h, h->alone_at);
}

/* A syncd that does not know the clock reports 0. */
void hf_health_set_clock(struct hf_health *h, struct hf_stamp clock, struct hf_ms now)
{
	if (!clock.tenths)
		return;
	h->stamp_base = clock;
	h->stamp_at = now;
}

void hf_health_take(struct hf_health *h, const struct hf_notice *notices, uint32_t count,
		    struct hf_ms now)
{
	struct hf_stamp stamp = hf_health_stamp(h, now);
	struct hf_override override;
	struct hf_health_target *t;
	bool changed = false;
	uint64_t key;

	for (uint32_t i = 0; i < count; i++) {
		if ((notices[i].expires.tenths && notices[i].expires.tenths <= stamp.tenths) ||
		    !hf_notice_is_credible(&notices[i], stamp) ||
		    hf_board_post(h->board, &notices[i]) != HF_POSTED)
			continue;
		if (hf_is_weight_notice(&notices[i]) || hf_notice_is_trial(&notices[i])) {
			changed = true;
		} else if (hf_override_read(&notices[i], &override) ||
			   hf_is_active_notice(&notices[i])) {
			changed = true;
			h->overridden = now;
		} else if (hf_health_notice_key(&notices[i], &key)) {
			changed = true;
			t = find_target(h, key);
			if (t)
				consider(h, t, now);
		}
	}
	if (changed)
		h->output.changed(h->context);
}

uint64_t hf_health_self(const struct hf_health *h)
{
	return h->self;
}

void hf_health_post(struct hf_health *h, struct hf_notice notice, struct hf_ms now)
{
	const struct hf_notice *before = hf_board_find(h->board, notice.key, notice.key_length);

	notice.author = h->self;
	notice.version = MAX(version_now(h, now), before ? before->version + 1 : 0);
	emit(h, &notice);
}

int hf_health_override(struct hf_health *h, const struct hf_override *override, struct hf_ms now)
{
	struct hf_override dated = *override;
	struct hf_override_notice notice;

	if (!dated.version)
		dated.version = version_now(h, now);
	if (!hf_override_write(&notice, h->board, &dated, h->self))
		return -EINVAL;
	if (emit(h, &notice.notice) == HF_POSTED_FULL)
		return -ENOSPC;
	h->overridden = now;
	h->output.changed(h->context);
	return 0;
}

void hf_health_prefer(struct hf_health *h, const char *pool, uint64_t identity, struct hf_ms now)
{
	struct hf_health_notice notice;

	hf_active_write(&notice, pool, identity);
	hf_health_post(h, notice.notice, now);
	h->overridden = now;
	h->output.changed(h->context);
}

struct hf_ms hf_health_last_override(const struct hf_health *h)
{
	return h->overridden;
}

static bool is_one_success_enough(const struct hf_health *h, const struct hf_health_target *t)
{
	struct hf_verdict verdict = hf_verdict_read(h->board, t->key);

	return hf_verdict_is_awaited(&verdict) || hf_verdict_is_up(&verdict);
}

/* No verdict can follow a failure while checkers wait for a witness. */
static struct hf_stamp counts_from(const struct hf_health *h, const struct hf_health_target *t,
				   struct hf_ms now)
{
	if (lacks_witness(h, t, now) && !hf_sight_is_in_doubt(&h->sight, t->check.failing))
		now.ms = t->check.failing.ms + HF_SIGHT_NODES_LOST_AFTER;
	return hf_health_stamp(h, now);
}

/* A replica that says that it is one shows, too, that this node's network works. */
static bool has_answered(bool good, const char *cause)
{
	return good || strncmp(cause, HF_CAUSE_STATUS, strlen(HF_CAUSE_STATUS)) == 0;
}

static void conclude(struct hf_health *h, struct hf_health_target *t, bool good, const char *cause,
		     struct hf_ms now)
{
	struct hf_check_rules rules;

	t->probe = 0;
	t->took.ms = now.ms - (t->until.ms - t->patience);
	t->has_passed |= good;
	t->is_outdated = false;
	if (!good) {
		h->counters.failures++;
		h->counters.unable += strncmp(cause, HF_CAUSE_UNABLE, strlen(HF_CAUSE_UNABLE)) == 0;
		snprintf(t->cause, sizeof(t->cause), "%s", cause);
	}
	if (good && !hf_check_is_up(&t->check) && is_one_success_enough(h, t))
		hf_check_await(&t->check, &t->rules);
	rules = hf_suspicion_rules(t, now);
	if (hf_check_ended(&t->check, &rules, good, now, chance(h))) {
		t->turned = counts_from(h, t, now);
		consider(h, t, now);
		h->output.changed(h->context);
	}
	if (has_answered(good, cause) && !t->is_own)
		take_witness(h, now);
	wake(h, t->check.next);
}

/* That a host answers says nothing about a service that its node has checked, so it stays as it
 * is. Before any node has, that is all that can be known. */
static void conclude_by_host(struct hf_health *h, struct hf_health_target *t, struct hf_ms now)
{
	if (hf_check_is_up(&t->check) || !hf_self_checker_read(h->board, t->key)) {
		conclude(h, t, true, NULL, now);
		return;
	}
	conclude(h, t, false, "its host answers, but its node, which checks it, is away", now);
	take_witness(h, now);
}

void hf_health_ended(struct hf_health *h, uint32_t target, bool good, const char *cause,
		     struct hf_ms now)
{
	struct hf_health_target *t = target < h->count ? &h->targets[target] : NULL;

	if (!t || !t->probe)
		return;
	if (hf_health_checks_only_host(t) && (good || strcmp(cause, HF_CAUSE_REFUSED) == 0))
		conclude_by_host(h, t, now);
	else
		conclude(h, t, good, cause, now);
}

void hf_health_take_weight(struct hf_health *h, uint32_t target, struct hf_reported_weight weight,
			   struct hf_ms now)
{
	const struct hf_health_target *t = target < h->count ? &h->targets[target] : NULL;
	uint64_t checkers[HF_CHECKERS];
	struct hf_health_notice notice;
	uint32_t count;

	if (!t || !t->probe || !t->pool->check.reads_weight)
		return;
	count = find_checkers(h, t, checkers);
	if (hf_weight_poster(h->board, t->key, checkers, count) == h->self &&
	    hf_weight_write(&notice, h->board, t->key, h->self, weight, hf_health_stamp(h, now),
			    version_now(h, now)) &&
	    emit(h, &notice.notice) == HF_POSTED)
		h->output.changed(h->context);
}

/* The next probes are spread, since too many at once may have been the reason. */
static void try_again(struct hf_health *h, struct hf_health_target *t, struct hf_ms now)
{
	t->probe = 0;
	h->counters.unable++;
	t->check.next.ms = now.ms + RETRY + chance(h) % RETRY;
	wake(h, t->check.next);
}

void hf_health_lost(struct hf_health *h, uint32_t target, struct hf_ms now)
{
	if (target < h->count && h->targets[target].probe)
		try_again(h, &h->targets[target], now);
}

/* A command that can't be run counts as a failed check. If this node lacks something else, such as
 * sockets, that says nothing about the backend. */
static void miss_probe(struct hf_health *h, struct hf_health_target *t, struct hf_ms now)
{
	char cause[HF_CAUSE_MAX];

	if (t->pool->check.type != HF_CONFIG_CHECK_COMMAND || hf_health_checks_only_host(t)) {
		try_again(h, t, now);
		return;
	}
	snprintf(cause, sizeof(cause), HF_CAUSE_UNABLE " %s", t->pool->check.command[0]);
	conclude(h, t, false, cause, now);
}

static void time_out_probe(struct hf_health *h, struct hf_health_target *t, struct hf_ms now)
{
	const struct hf_unfinished u = h->output.give_up(h->context, t - h->targets);

	if (u.is_accepted && hf_suspicion_clear(t, now))
		return;
	conclude(h, t, false,
		 HF_FORMAT("%s within %u ms%s%s",
			   u.is_accepted ? "accepts connections, but does not answer"
					 : HF_CAUSE_SILENT,
			   t->patience, u.output[0] ? ": " : "", u.output),
		 now);
}

static void judge_target(struct hf_health *h, struct hf_health_target *t, bool may_begin,
			 struct hf_ms now)
{
	if (t->probe && now.ms >= t->until.ms)
		time_out_probe(h, t, now);
	if (may_begin && !t->probe && now.ms >= t->check.next.ms) {
		h->counters.probes++;
		t->check.started = now;
		t->patience = hf_suspicion_patience(t, now);
		t->until.ms = now.ms + t->patience;
		t->probe = h->output.probe(h->context, t - h->targets);
		if (!t->probe)
			miss_probe(h, t, now);
	}
	wake(h, t->probe ? t->until : HF_MS(MAX(t->check.next.ms, now.ms)));
}

/* Repeats opinions and verdicts, and removes notices that have expired. */
static void tidy(struct hf_health *h, struct hf_ms now)
{
	struct hf_stamp stamp = hf_health_stamp(h, now);

	if (now.ms - h->tidied.ms >= TIDY_EVERY || now.ms >= h->clearer.ms) {
		h->tidied = now;
		h->clearer.ms = HF_NEVER;
		if (hf_board_expire(h->board, stamp))
			h->output.changed(h->context);
		consider_all(h, now);
	}
	wake(h, HF_MS(h->tidied.ms + TIDY_EVERY));
	wake(h, h->clearer);
	if (stamp.tenths >= h->again.tenths) {
		h->again.tenths = UINT32_MAX;
		h->output.changed(h->context);
	}
	wake_again(h, stamp, now);
}

/* If this turn is late, answers may be late because of this node itself, so they get more time. */
static void excuse(struct hf_health *h, struct hf_ms now)
{
	const struct hf_ms due = h->deadline;

	if (!hf_is_late(due, now))
		return;
	h->alone_at = hf_lateness_move(h->alone_at, due, now);
	for (uint32_t i = 0; i < h->count; i++)
		if (h->targets[i].probe)
			h->targets[i].until = hf_lateness_move(h->targets[i].until, due, now);
}

void hf_health_turn(struct hf_health *h, struct hf_ms now)
{
	const uint64_t most = h->counters.probes + PROBES_A_TURN;
	const uint32_t first = h->next_target;

	excuse(h, now);
	h->deadline.ms = HF_NEVER;
	if (now.ms >= h->alone_at.ms)
		be_alone(h, now);
	wake(h, h->alone_at);
	for (uint32_t i = 0; i < h->count; i++) {
		const uint32_t at = (first + i) % h->count;
		const bool may_begin = h->counters.probes < most;

		if (h->targets[at].mine)
			judge_target(h, &h->targets[at], may_begin, now);
		if (may_begin)
			h->next_target = at + 1;
	}
	tidy(h, now);
}

struct hf_ms hf_health_deadline(const struct hf_health *h)
{
	return h->deadline;
}

/* Returns the verdict that the cluster has agreed on. If this node's check fails, and there is no
 * witness that its network works (sight.h), returns this node's own result instead, and sets
 * *is_doubted. */
static struct hf_verdict current_verdict(const struct hf_health *h, uint64_t key, bool *is_doubted)
{
	const struct hf_health_target *t = find_target(h, key);
	struct hf_verdict verdict = hf_verdict_read(h->board, key);

	if (!t || !t->mine || hf_check_is_up(&t->check) || !hf_verdict_is_up(&verdict) ||
	    !hf_sight_is_in_doubt(&h->sight, t->check.failing))
		return verdict;
	*is_doubted = true;
	verdict.incarnation++;
	verdict.since = t->turned;
	memcpy(verdict.cause, t->cause, sizeof(verdict.cause));
	return verdict;
}

/* Whether all nodes agree that it is up, but this node's own check fails. */
static bool is_cut_off(const struct hf_health *h, uint64_t key, const struct hf_usable *u)
{
	const struct hf_health_target *t = find_target(h, key);

	return hf_usable_is_up(u) && t && t->mine && !hf_health_finds_up(t);
}

enum hf_pool_state hf_health_weigh(struct hf_health *h, const struct hf_all_members *members,
				   uint32_t p, struct hf_usable *usable, struct hf_ms now)
{
	const struct hf_pool_members *pool = &members->pools[p];
	const char *name = pool->config->name;
	const uint64_t preferred =
		pool->config->has_one_active ? hf_active_read(h->board, name) : 0;
	enum hf_pool_state state;

	memset(usable, 0, pool->count * sizeof(*usable));
	for (uint32_t i = 0; i < pool->count; i++) {
		uint64_t key = hf_health_key(name, pool->member[i].identity);

		if (is_checked(pool, i))
			usable[i].verdict = current_verdict(h, key, &usable[i].is_doubted);
		usable[i].is_on_trial = hf_verdict_is_on_trial(h->board, key, &usable[i].verdict);
		if (is_checked(pool, i) && pool->config->check.reads_weight)
			usable[i].reported = hf_weight_read(h->board, key);
		usable[i].override = hf_override_find(h->board, name, pool->member[i].name);
		usable[i].is_preferred = preferred && pool->member[i].identity == preferred;
	}
	state = hf_usable_weigh(usable, pool, members->config->timeouts.drain_ms,
				hf_health_stamp(h, now), &h->again);
	for (uint32_t i = 0; i < pool->count; i++)
		usable[i].cut_off =
			is_cut_off(h, hf_health_key(name, pool->member[i].identity), &usable[i]);
	wake_again(h, hf_health_stamp(h, now), now);
	return state;
}

const struct hf_board *hf_health_board(const struct hf_health *h)
{
	return h->board;
}

uint32_t hf_health_target_count(const struct hf_health *h)
{
	return h->count;
}

const struct hf_health_target *hf_health_target(const struct hf_health *h, uint32_t target)
{
	return &h->targets[target];
}

const struct hf_health_target *hf_health_find(const struct hf_health *h, uint64_t key)
{
	return find_target(h, key);
}

const struct hf_health_counters *hf_health_counters(const struct hf_health *h)
{
	return &h->counters;
}
