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
 * A node that has lost its network must not blame the backends. It is **cut off** if it has lost
 * other nodes and no backend has answered since (`isolation.nodes_before_loss` is not 0). It then
 * **withholds** "down" votes, and probes a few more backends to get an answer (connectivity.c).
 *
 * A **silent** target, which gives no answer at all, is **confirmed** down only after the pool's
 * `failover_delay`. Until then a "down" verdict is **tentative**, and resets no connections.
 */
#include <stdlib.h>
#include <sys/param.h>

#include "lbnode/health/core/failover_delay.h"
#include "lbnode/health/core/internal.h"

/* A checker that starts checking a new backend, which has never passed, sends its first probe
 * within this time. */
#define FIRST_PROBE_SPREAD_MS 1000

/* Whether the target is this machine, which is then both a node and a backend, and only this
 * machine can run its check. */
static bool is_self_checked(const struct hf_health_target *t)
{
	return t->pool->check.through == HF_CONFIG_THROUGH_LOCAL && t->is_own_host;
}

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
	 * just added or undrained, or no other node can check it. */
	if (now.ms < t->fast_fail_until.ms || now.ms < t->fast_retry_until.ms ||
	    is_self_checked(t) || hf_verdict_awaits_first_result(&verdict))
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
	    (!t->has_passed || (is_self_checked(t) && t->incarnation != verdict.incarnation)))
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
	return (h->isolation.nodes_before_loss && t->is_connectivity_target) ||
	       now.ms < t->reference_until.ms || t->is_answer_missing ||
	       (t->pending.reason && !hf_health_probes_host_only(t));
}

/* Fills in the target's checkers, and returns their number. With `through: local`, the backend's
 * own node is the only checker while it is in the cluster. */
static uint32_t find_checkers(const struct hf_health *h, const struct hf_health_target *t,
			      uint64_t checkers[HF_CHECKERS_MAX])
{
	if (is_self_checked(t)) {
		checkers[0] = hf_shared_self_id(h->shared);
		return 1;
	}
	checkers[0] = hf_health_probes_host_only(t) ? hf_self_checker_read(h->store, t->key) : 0;
	for (uint32_t i = 0; checkers[0] && i < h->node_count; i++)
		if (h->nodes[i] == checkers[0])
			return 1;
	return hf_checkers_select(h, t->key, t->pool_health, checkers);
}

/* Tells the other nodes that this machine is the backend, and checks itself. */
static void publish_self_checker(struct hf_health *h, const struct hf_health_target *t,
				 struct hf_ms now)
{
	struct hf_health_kv_buf buf;

	if (!is_self_checked(t) || !h->is_syncd_connected ||
	    hf_self_checker_read(h->store, t->key) == hf_shared_self_id(h->shared))
		return;
	hf_self_checker_build(&buf, t->key);
	hf_shared_publish(h->shared, buf.entry, now);
}

/* Whether this node has confirmed the target as down, and another checker already votes "down".
 * That checker was sure of its own connectivity, so this node need not be. A node that is itself
 * the standby backend may have no other way to know: no other backend is left to answer, and
 * clients arrive at a third node. */
static bool is_confirmed_by_other_checker(const struct hf_health *h,
					  const struct hf_health_target *t)
{
	uint64_t checkers[HF_CHECKERS_MAX];

	if (!hf_config_pool_fails_over(t->pool) || !t->failover.is_confirmed)
		return false;
	for (uint32_t i = find_checkers(h, t, checkers); i-- > 0;) {
		const struct hf_vote vote = hf_vote_read(h->store, t->key, checkers[i]);

		if (checkers[i] != hf_shared_self_id(h->shared) && vote.exists && !vote.up)
			return true;
	}
	return false;
}

/* Returns why this node does not yet vote that the target is down, or HF_NOT_WITHHELD (0). */
enum hf_withhold_reason hf_voting_withhold_reason(const struct hf_health *h,
						  const struct hf_health_target *t,
						  struct hf_ms now)
{
	if (hf_rise_fall_is_up(&t->check))
		return HF_NOT_WITHHELD;
	/* The failures so far may be due to this node's network; see
	 * hf_voting_require_recheck(). */
	if (t->recheck_at.ms)
		return HF_WITHHELD_FOR_RECHECK;
	if (t->pool->has_one_active && hf_failover_delay_is_running(t))
		return HF_WITHHELD_FOR_FAILOVER_DELAY;
	if (is_confirmed_by_other_checker(h, t))
		return HF_NOT_WITHHELD;
	/* The backend may still be serving on the other side of a partition (split_brain.c). */
	if (t->awaits_clients)
		return HF_WITHHELD_FOR_CLIENTS;
	if (is_self_checked(t) ||
	    !hf_self_isolation_must_wait(&h->isolation, t->check.failing_since, now))
		return HF_NOT_WITHHELD;
	/* FOR_GOSSIP: no loss of nodes is known, but syncd may be about to report one. */
	return hf_self_isolation_may_be_cut_off(&h->isolation, t->check.failing_since)
		       ? HF_WITHHELD_FOR_CONNECTIVITY
		       : HF_WITHHELD_FOR_GOSSIP;
}

/* Publishes this node's vote if it differs from the verdict. For a new backend, also publishes the
 * cause of its first failure. */
static void publish_vote(struct hf_health *h, const struct hf_health_target *t, struct hf_ms now)
{
	const struct hf_stamp stamp = hf_shared_stamp(h->shared, now);
	struct hf_health_kv_buf buf;

	if (!t->is_result_stale &&
	    hf_vote_build(&buf, h->store, t->key, hf_shared_self_id(h->shared),
			  hf_health_is_locally_up(t), &t->cause, stamp,
			  hf_shared_version_now(h->shared, now))) {
		if (!hf_health_is_locally_up(t) && hf_health_suspects_pool_outage(t))
			hf_health_kv_mark_tentative(&buf);
		h->counters.votes++;
		hf_shared_put_and_send(h->shared, &buf.entry);
	}
	if (!hf_health_is_locally_up(t) &&
	    hf_verdict_build_first_failure(&buf, h->store, t->key, &t->cause, stamp)) {
		hf_shared_put_and_send(h->shared, &buf.entry);
		h->callbacks.on_change(h->context);
	}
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
	return !hf_health_is_locally_up(t) && t->failover.is_confirmed &&
	       !hf_health_suspects_pool_outage(t);
}

/* Whether this node should publish a "down" verdict again, as final and with its own cause. */
static bool should_update_down_verdict(const struct hf_health *h, const struct hf_health_target *t,
				       bool is_first_checker)
{
	struct hf_verdict verdict;

	if (!is_confirmed_down(t))
		return false;
	verdict = hf_verdict_read(h->store, t->key);
	/* Any checker makes a tentative verdict final. Only the first reports a change between dead
	 * and alive but failing, so that two checkers can't contradict each other forever. */
	return verdict.is_tentative ||
	       (is_first_checker && is_alive_despite_failure(&t->cause, t->pool) !=
					    is_alive_despite_failure(&verdict.cause, t->pool));
}

static void publish_verdict(struct hf_health *h, struct hf_health_target *t,
			    const struct hf_kv_entry *verdict, struct hf_ms now)
{
	h->counters.verdicts++;
	hf_shared_put_and_send(h->shared, verdict);
	align_with_verdict(h, t, now);
	h->callbacks.on_change(h->context);
}

static void update_verdict(struct hf_health *h, struct hf_health_target *t,
			   const uint64_t *checkers, uint32_t count, struct hf_ms now)
{
	const struct hf_stamp stamp = hf_shared_stamp(h->shared, now);
	/* In an active/standby pool a verdict need not be tentative, since the votes have already
	 * waited for `failover_delay`. */
	const bool is_tentative = !t->pool->has_one_active && hf_failover_delay_is_unconfirmed(t);
	struct hf_health_kv_buf buf;

	if (hf_verdict_build_from_votes(&buf, h->store, t->key, checkers, count, is_tentative,
					stamp))
		publish_verdict(h, t, &buf.entry, now);
	if (should_update_down_verdict(h, t, checkers[0] == hf_shared_self_id(h->shared)) &&
	    hf_verdict_build_confirmed(&buf, h->store, t->key, &t->cause, stamp))
		publish_verdict(h, t, &buf.entry, now);
}

/* Votes on a new cause for a drained or removed backend that is down. The cause decides whether its
 * flows stay: a backend that shuts down first fails its check but still answers, and later stops
 * answering. Pools in which a live backend may fail its check (by its role, or its lbhost agent)
 * are left to should_update_down_verdict(). */
static void vote_on_cause(struct hf_health *h, struct hf_health_target *t, const uint64_t *checkers,
			  uint32_t count, struct hf_ms now)
{
	const struct hf_stamp stamp = hf_shared_stamp(h->shared, now);
	struct hf_health_kv_buf buf;

	if (!is_confirmed_down(t) || t->pool->role != HF_CONFIG_ROLE_ANY ||
	    t->pool->check.needs_lbhost ||
	    !(t->is_out_of_service || t->member->is_removed ||
	      hf_checkers_are_requested(h, t->key)))
		return;
	if (hf_vote_build_for_cause(&buf, h->store, t->key, hf_shared_self_id(h->shared), &t->cause,
				    stamp, hf_shared_version_now(h->shared, now)))
		hf_shared_put_and_send(h->shared, &buf.entry);
	if (hf_verdict_needs_new_cause(h->store, t->key, checkers, count, &t->cause) &&
	    hf_verdict_build_confirmed(&buf, h->store, t->key, &t->cause, stamp))
		publish_verdict(h, t, &buf.entry, now);
}

/* Returns whether the target was removed from its pool, and no node needs it any more. Its checks
 * then stop and its verdict expires soon; otherwise backends that come and go would fill the KV
 * store. */
static bool update_unneeded(struct hf_health *h, struct hf_health_target *t, struct hf_ms now)
{
	const bool was_unneeded = t->is_unneeded;
	struct hf_health_kv_buf buf;

	t->is_unneeded =
		t->member->is_removed && !hf_health_needs_removed(h, t->pool->name, t->member, now);
	if (!t->is_unneeded || was_unneeded)
		return t->is_unneeded;
	stop_checking(h, t);
	if (hf_verdict_build_expiring(&buf, h->store, t->key, hf_shared_stamp(h->shared, now)))
		hf_shared_put_and_send(h->shared, &buf.entry);
	return true;
}

/* Decides whether this node checks the target, and publishes its vote and the verdict if needed. */
void hf_voting_update(struct hf_health *h, struct hf_health_target *t, struct hf_ms now)
{
	uint64_t checkers[HF_CHECKERS_MAX];
	bool is_checker = false, should_check;
	enum hf_withhold_reason withheld;
	uint32_t count;

	if (update_unneeded(h, t, now))
		return;
	count = find_checkers(h, t, checkers);
	publish_self_checker(h, t, now);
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
	withheld = hf_voting_withhold_reason(h, t, now);
	if (withheld == HF_WITHHELD_FOR_CONNECTIVITY || withheld == HF_WITHHELD_FOR_GOSSIP)
		schedule_withheld_review(h, t->check.failing_since, now);
	if (withheld)
		return;
	publish_vote(h, t, now);
	update_verdict(h, t, checkers, count, now);
	vote_on_cause(h, t, checkers, count, now);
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
	struct hf_health_kv_buf *redated = calloc(h->target_count + 1, sizeof(*redated));
	uint32_t count = 0;

	for (struct hf_health_target *t = h->targets; t < h->targets + h->target_count; t++) {
		t->result_since = hf_stamp_before(to, hf_stamp_age(t->result_since, from));
		t->pending.since = hf_stamp_before(to, hf_stamp_age(t->pending.since, from));
		if (redated &&
		    hf_verdict_build_redated(&redated[count], h->store, t->key, from, to))
			count++;
	}
	/* The redated entries were built first, since this call may remove the old ones. */
	hf_shared_expire(h->shared, now);
	for (uint32_t i = 0; i < count; i++)
		hf_shared_put_and_send(h->shared, &redated[i].entry);
	free(redated);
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
	struct hf_health_kv_buf buf;
	uint32_t count;

	if (!t || !t->probe_id || !t->pool->check.reads_weight)
		return;
	count = find_checkers(h, t, checkers);
	if (hf_reported_weight_publisher(h->store, t->key, checkers, count) ==
		    hf_shared_self_id(h->shared) &&
	    hf_reported_weight_build(&buf, h->store, t->key, hf_shared_self_id(h->shared), weight,
				     hf_shared_stamp(h->shared, now),
				     hf_shared_version_now(h->shared, now)) &&
	    hf_shared_put_and_send(h->shared, &buf.entry) == HF_KV_PUT_STORED)
		h->callbacks.on_change(h->context);
}
