// SPDX-License-Identifier: BSD-2-Clause
/*
 * Decides which backends this node checks, and when it publishes a vote or a verdict in the
 * key-value (KV) store that all nodes replicate. hf_voting_update() does both for one **target** (a
 * backend with a health check).
 *
 * Up to three nodes, the **checkers**, probe each target; `t->check` is this node's own result. A
 * checker that disagrees with the **verdict** (up or down), which all nodes use, publishes a
 * **vote**. A majority changes the verdict, and increments its `incarnation` (verdict.h).
 *
 * A node that doubts its own network **withholds** "down" votes (cut_off.c).
 *
 * A **silent** target, which gives no answer at all, is **confirmed** down only after the pool's
 * `failover_delay`. Until then a "down" verdict is **tentative**, and resets no connections.
 */
#include <stdlib.h>
#include <sys/param.h>

#include "lbnode/health/core/internal.h"

/* A checker that starts checking a new backend, which has never passed, sends its first probe
 * within this time. */
#define FIRST_PROBE_SPREAD_MS 1000

/* Makes lbnode compute the weights again if the target is down by this node's own checks. Call it
 * before that result is discarded, since the current weights may depend on it. */
static void notify_if_locally_down(struct hf_health *h, const struct hf_health_target *t)
{
	if (t->is_checked_here && !hf_rise_fall_is_up(&t->check))
		h->callbacks.on_change(h->context);
}

/* Starts or restarts checking a target. This node's own result starts out equal to the verdict. */
void hf_voting_start_checking(struct hf_health *h, struct hf_health_target *t, struct hf_ms now)
{
	struct hf_verdict verdict = hf_verdict_read(h->store, t->key), restored;

	notify_if_locally_down(h, t);
	hf_rise_fall_init(&t->check, &t->rules, hf_verdict_is_up(&verdict), now,
			  hf_health_random(h));
	/* The backend was down before this node restarted, so one failure is enough. */
	if (hf_restore_was_down(h, t, &restored))
		hf_rise_fall_arm_fall(&t->check, &t->rules, now);
	if (hf_verdict_awaits_first_pass(&verdict))
		t->check.next_probe.ms = now.ms + hf_health_random(h) % FIRST_PROBE_SPREAD_MS;
	/* Probe at once if the result is urgent: the backend's node was just lost, the backend was
	 * just added or undrained, no other node can check it, or its server has failed. */
	if (now.ms < t->fast_fail_until.ms || now.ms < t->fast_retry_until.ms ||
	    hf_health_is_self_checked(t) || hf_verdict_awaits_first_result(&verdict) ||
	    !t->pool->check.type)
		t->check.next_probe = now;
	t->has_passed = false;
	t->failover = (struct hf_failover_delay){ 0 };
	t->recheck_at.ms = 0;
	t->awaits_clients = false;
	hf_health_wake_at(h, t->check.next_probe);
}

static void stop_checking(struct hf_health *h, struct hf_health_target *t)
{
	notify_if_locally_down(h, t);
	hf_health_cancel_probe(h, t);
	t->is_checked_here = false;
}

/* Handles a new "up" verdict while this node's check fails. A new backend (`since` is 0) comes up
 * as soon as one checker sees it pass. The other checkers are a majority, and their earlier
 * failures must not take it down again. So this node probes again before it votes. */
static void recheck_after_up_verdict(struct hf_health *h, struct hf_health_target *t,
				     const struct hf_verdict *verdict, struct hf_ms now)
{
	t->result_since = hf_shared_stamp(h->shared, now);
	if (verdict->since.tenths)
		return;
	hf_health_cancel_probe(h, t);
	t->is_result_stale = true;
	t->check.next_probe = now;
	hf_health_wake_at(h, now);
}

/* Aligns this node's own result with the verdict. */
static void align_with_verdict(struct hf_health *h, struct hf_health_target *t, struct hf_ms now)
{
	struct hf_verdict verdict = hf_verdict_read(h->store, t->key);

	/* Down here, but the verdict is up. Adopt the verdict if the last probe has passed.
	 * Otherwise this node may merely be slower than the others, and gets time to probe
	 * again. */
	if (!hf_rise_fall_is_up(&t->check) && hf_verdict_is_up(&verdict)) {
		if (!t->check.failures)
			hf_voting_start_checking(h, t, now);
		else if (t->incarnation != verdict.incarnation)
			recheck_after_up_verdict(h, t, &verdict, now);
	}
	/* Up here, but the verdict is down. Only a passed probe may contradict it. If the backend
	 * is this very machine, and other nodes have newly declared it down, a probe must pass
	 * again. */
	if (hf_rise_fall_is_up(&t->check) && !hf_verdict_is_up(&verdict) &&
	    (!t->has_passed ||
	     (hf_health_is_self_checked(t) && t->incarnation != verdict.incarnation)))
		hf_voting_start_checking(h, t, now);
	t->incarnation = verdict.incarnation;
}

/* Schedules another evaluation of withheld votes, for the time by which syncd, the cluster daemon,
 * would have reported any lost nodes. */
static void schedule_withheld_review(struct hf_health *h, struct hf_ms failing_since,
				     struct hf_ms now)
{
	int64_t deadline = failing_since.ms + HF_NODE_LOSS_DETECTION_MS;

	if (deadline > now.ms && deadline < h->withheld_review_at.ms)
		h->withheld_review_at.ms = deadline;
	hf_health_wake_at(h, h->withheld_review_at);
}

/*
 * Whether this node probes the target although it is not one of its checkers. There are four
 * cases:
 *
 *  - This node has lost other nodes, and needs any backend's answer to confirm that its network
 *    works. The backends that it normally checks may all be dead.
 *  - Another backend of the pool is silent, and this one is probed for comparison (pool_silence.c).
 *  - The target was just added or undrained, and each node waits for it to pass (pending.c).
 *  - This node has yet to reach the target (contact.h).
 */
static bool needs_probe_as_non_checker(const struct hf_health *h, const struct hf_health_target *t,
				       struct hf_ms now)
{
	return (h->network.nodes_before_loss && t->is_connectivity_target) ||
	       now.ms < t->reference_until.ms || t->is_answer_missing ||
	       (t->pending.reason && !hf_health_probes_host_only(t));
}

/* Publishes this node's vote if it differs from the verdict. For a new backend, also publishes the
 * cause of its first failure. */
static void publish_vote(struct hf_health *h, const struct hf_health_target *t, struct hf_ms now)
{
	const struct hf_stamp stamp = hf_shared_stamp(h->shared, now);
	struct hf_verdict verdict = hf_verdict_read(h->store, t->key);
	struct hf_health_kv_buf buf;

	if (!t->is_result_stale &&
	    hf_vote_build(&buf, h->store, t->key, hf_shared_self_id(h->shared),
			  hf_rise_fall_is_up(&t->check), &t->cause, stamp,
			  hf_shared_version_now(h->shared, now))) {
		if (!hf_rise_fall_is_up(&t->check) && hf_health_suspects_pool_outage(t))
			hf_vote_mark_tentative(&buf);
		h->summary.votes++;
		hf_shared_put_and_send(h->shared, &buf.entry);
	}
	if (hf_rise_fall_is_up(&t->check) || !hf_verdict_awaits_first_result(&verdict) ||
	    !t->cause.text[0])
		return;
	verdict.cause = t->cause;
	/* Its date must advance, even within the tenth of a second in which the backend joined. */
	hf_health_publish_verdict(
		h, t->key, &verdict,
		HF_STAMP(MAX(stamp.tenths, hf_verdict_start_time(&verdict).tenths + 1)));
	h->callbacks.on_change(h->context);
}

/* Whether a backend that fails its check with this cause is still alive: it merely has another role
 * (such as replica instead of primary), or only its kube-proxy is unhealthy. */
static bool is_alive_despite_failure(const struct hf_cause *cause,
				     const struct hf_config_pool *pool)
{
	return hf_failure_indicates_other_role(cause, pool) ||
	       hf_failure_classify(cause) == HF_FAILURE_NO_PROXY;
}

static bool is_confirmed_down(const struct hf_health_target *t)
{
	return !hf_rise_fall_is_up(&t->check) && t->failover.is_confirmed &&
	       !hf_health_suspects_pool_outage(t);
}

/* Whether a "down" verdict needs this node's cause. That decides whether the backend's flows stay
 * after a drain, and whether it serves when its pool fails open. Normally the checkers vote on it.
 * Where a live backend may fail its check, only the first checker reports a change between dead and
 * alive, so that two can't contradict each other forever. */
static bool has_new_cause(struct hf_health *h, const struct hf_health_target *t,
			  const struct hf_verdict *verdict, const uint64_t *checkers,
			  uint32_t count, struct hf_ms now)
{
	const uint64_t self = hf_shared_self_id(h->shared);
	struct hf_health_kv_buf buf;

	if (t->pool->role != HF_CONFIG_ROLE_ANY || t->pool->check.needs_lbhost)
		return checkers[0] == self &&
		       is_alive_despite_failure(&t->cause, t->pool) !=
			       is_alive_despite_failure(&verdict->cause, t->pool);
	if (hf_vote_build_for_cause(&buf, h->store, t->key, self, &t->cause,
				    hf_shared_stamp(h->shared, now),
				    hf_shared_version_now(h->shared, now)))
		hf_shared_put_and_send(h->shared, &buf.entry);
	return hf_verdict_needs_new_cause(h->store, t->key, checkers, count, &t->cause);
}

static void publish_verdict(struct hf_health *h, struct hf_health_target *t,
			    const struct hf_verdict *verdict, struct hf_ms now)
{
	h->summary.verdicts++;
	hf_health_publish_verdict(h, t->key, verdict, hf_shared_stamp(h->shared, now));
	align_with_verdict(h, t, now);
	h->callbacks.on_change(h->context);
}

static void update_verdict(struct hf_health *h, struct hf_health_target *t,
			   const uint64_t *checkers, uint32_t count, struct hf_ms now)
{
	/* In an active/standby pool a verdict need not be tentative, since the votes have already
	 * waited for `failover_delay`. */
	const bool is_tentative = !t->pool->has_one_active && hf_failover_delay_is_unconfirmed(t);
	struct hf_verdict verdict;

	if (hf_verdict_from_votes(&verdict, h->store, t->key, checkers, count, is_tentative,
				  hf_shared_stamp(h->shared, now)))
		publish_verdict(h, t, &verdict, now);
	verdict = hf_verdict_read(h->store, t->key);
	/* Any checker that is sure makes a tentative verdict final. */
	if (!is_confirmed_down(t) || hf_verdict_is_up(&verdict) ||
	    !(verdict.is_tentative || has_new_cause(h, t, &verdict, checkers, count, now)))
		return;
	verdict.is_tentative = false;
	verdict.cause = t->cause;
	publish_verdict(h, t, &verdict, now);
}

/* Returns whether the target was removed from its pool, and no node needs it any more. Its checks
 * then stop and its verdict expires soon; otherwise backends that come and go would fill the KV
 * store. */
static bool update_unneeded(struct hf_health *h, struct hf_health_target *t, struct hf_ms now)
{
	const struct hf_stamp stamp = hf_shared_stamp(h->shared, now);
	const bool was_unneeded = t->is_unneeded;
	struct hf_health_kv_buf buf;
	struct hf_verdict verdict;

	t->is_unneeded =
		t->member->is_removed && !hf_health_needs_removed(h, t->pool->name, t->member, now);
	if (!t->is_unneeded || was_unneeded)
		return t->is_unneeded;
	stop_checking(h, t);
	verdict = hf_verdict_read(h->store, t->key);
	if (verdict.expires.tenths <= stamp.tenths + HF_JOINED_VERDICT_TTL)
		return true;
	hf_verdict_build(&buf, t->key, &verdict, stamp);
	buf.entry.expires.tenths = stamp.tenths + HF_VOTE_REFRESH;
	hf_shared_put_and_send(h->shared, &buf.entry);
	return true;
}

/* Decides whether this node checks the target, and publishes its vote and the verdict if needed. */
void hf_voting_update(struct hf_health *h, struct hf_health_target *t, struct hf_ms now)
{
	uint64_t checkers[HF_CHECKERS_MAX];
	bool is_checker = false, should_check;
	enum hf_doubt doubt;
	uint32_t count;

	if (update_unneeded(h, t, now))
		return;
	hf_server_observe(h, t, now);
	if (hf_server_is_at_rest(h, t, now)) {
		stop_checking(h, t);
		hf_slow_start_update(h, t, now);
		return;
	}
	count = hf_checkers_find(h, t, checkers);
	if (hf_health_is_self_checked(t) && h->is_syncd_connected)
		hf_self_checker_publish(h->shared, t->key, now);
	for (uint32_t i = 0; i < count; i++)
		is_checker |= checkers[i] == hf_shared_self_id(h->shared);
	if (t->has_just_joined)
		hf_pending_on_join(h, t, is_checker, now);
	t->has_just_joined = false;
	hf_pending_update(h, t, now);
	hf_slow_start_update(h, t, now);
	should_check = is_checker || needs_probe_as_non_checker(h, t, now);
	if (should_check && !t->is_checked_here)
		hf_voting_start_checking(h, t, now);
	/* A node that starts checking without being a checker probes at once, since a withheld vote
	 * or a new backend is waiting for the answer. */
	if (should_check && !t->is_checked_here && !is_checker) {
		t->check.next_probe = now;
		hf_health_wake_at(h, now);
	}
	if (!should_check && t->is_checked_here)
		stop_checking(h, t);
	t->is_checked_here = should_check;
	if (should_check)
		align_with_verdict(h, t, now);
	if (!is_checker)
		return;
	doubt = hf_cut_off_doubt(h, t, now);
	if (doubt == HF_DOUBT_GOSSIP || doubt == HF_DOUBT_CUT_OFF)
		schedule_withheld_review(h, t->check.failing_since, now);
	if (doubt)
		return;
	publish_vote(h, t, now);
	update_verdict(h, t, checkers, count, now);
}

void hf_voting_update_all(struct hf_health *h, struct hf_ms now)
{
	for (uint32_t i = 0; i < h->target_count; i++)
		hf_voting_update(h, &h->targets[i], now);
}

/* Publishes all verdicts again after the cluster's clock has jumped. They are dated by the old
 * clock, so by the new one they may have expired, or lie too far in the future. */
void hf_voting_on_clock_jump(struct hf_health *h, struct hf_stamp from, struct hf_ms now)
{
	const struct hf_stamp to = hf_shared_stamp(h->shared, now);
	struct hf_verdict *verdicts = calloc(h->target_count + 1, sizeof(*verdicts));

	/* The verdicts are read first, since hf_shared_expire() may remove them. */
	for (uint32_t i = 0; verdicts && i < h->target_count; i++)
		verdicts[i] = hf_verdict_read(h->store, h->targets[i].key);
	hf_shared_expire(h->shared, now);
	for (uint32_t i = 0; i < h->target_count; i++) {
		struct hf_health_target *t = &h->targets[i];
		struct hf_verdict *v = verdicts ? &verdicts[i] : NULL;

		t->result_since = hf_stamp_before(to, hf_stamp_age(t->result_since, from));
		t->pending.since = hf_stamp_before(to, hf_stamp_age(t->pending.since, from));
		if (!v || !v->incarnation)
			continue;
		if (v->since.tenths)
			v->since.tenths =
				hf_stamp_before(to, hf_stamp_age(v->since, from)).tenths ?: 1;
		v->version = 0;
		hf_health_publish_verdict(h, t->key, v, to);
	}
	free(verdicts);
}

/* Sets whether the target with this index is this machine. */
void hf_health_set_own_host(struct hf_health *h, uint32_t target, bool is_own_host,
			    struct hf_ms now)
{
	struct hf_health_target *t = &h->targets[target];

	if (t->is_own_host == is_own_host)
		return;
	t->is_own_host = is_own_host;
	if (t->pool->check.through == HF_CONFIG_THROUGH_LOCAL)
		stop_checking(h, t); /* checking then restarts with the other kind of probe */
	hf_voting_update(h, t, now);
}

/* Requires new evidence that the target is down. This node withholds its "down" vote until a probe
 * fails `wait_ms` from now, or later. If it has already marked the target down, its new connections
 * still avoid the target. */
void hf_voting_require_recheck(struct hf_health *h, struct hf_health_target *t, uint32_t wait_ms,
			       struct hf_ms now)
{
	hf_health_cancel_probe(h, t);
	t->recheck_at.ms = MAX(t->recheck_at.ms, now.ms + wait_ms);
	t->check.next_probe = now;
	hf_health_wake_at(h, now);
}

/* Publishes the weight that a backend has reported in a check, if this node is the one checker that
 * does so. */
void hf_health_on_reported_weight(struct hf_health *h, uint32_t target,
				  struct hf_reported_weight weight, struct hf_ms now)
{
	const struct hf_health_target *t = target < h->target_count ? &h->targets[target] : NULL;
	uint64_t checkers[HF_CHECKERS_MAX];
	uint32_t count;

	if (!t || !t->probe.id || !t->pool->check.reads_weight)
		return;
	count = hf_checkers_find(h, t, checkers);
	if (hf_reported_weight_publisher(h->store, t->key, checkers, count) ==
		    hf_shared_self_id(h->shared) &&
	    hf_reported_weight_publish(h->shared, t->key, weight, now))
		h->callbacks.on_change(h->context);
}
