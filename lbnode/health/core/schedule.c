// SPDX-License-Identifier: BSD-2-Clause
/*
 * The scheduler of health checks. hf_health_tick() starts **probes** (single checks) of each
 * **target** (a backend with a health check) and times them out; finish_probe() counts their
 * results. After `fall` failures or `rise` passes in a row, this node's result for the target
 * changes. The node then publishes a vote, and the majority of votes sets the verdict that all
 * nodes use (voting.c).
 *
 * A node may **withhold** a "down" vote: while it may itself be cut off from the network, or while
 * a **silent** target (one that gives no answer) waits out the pool's `failover_delay`. An **extra
 * probe** only verifies a check that a reload has changed, and does not count towards `fall` or
 * `rise` (verification.c).
 */
#include <sys/param.h>

#include "lbnode/health/core/internal.h"
#include "lib/base/format.h"
#include "lib/base/lateness.h"
#include "lib/config/check_type.h"
#include "lib/config/secret.h"

/* HOUSEKEEPING_MS: how often votes and verdicts are scanned for those that need a refresh.
 * RETRY_MS: the minimum wait after this node could not start a probe. */
#define HOUSEKEEPING_MS	       1000
#define RETRY_MS	       1000
#define FAST_RETRY_INTERVAL_MS 50

/* If a tick is this late, the node was not just busy but frozen, and has received nothing
 * meanwhile. */
#define FROZEN_MS 1000

/* Limit what one tick starts, so that lbnode stays responsive. Thousands may be due at once. */
#define SOCKETS_PER_TICK  256
#define COMMANDS_PER_TICK 4
/* With more targets than BATCH_TARGETS_MIN, regular probes start together every BATCH_MS. Waking
 * up costs more than a probe. */
#define BATCH_TARGETS_MIN 100
#define BATCH_MS	  100
/* A probe that should have started or ended this long ago is overdue. */
#define OVERDUE_MS	 1000
#define POOL_BACKLOG_MAX 16 /* overdue probes of a pool that still counts as keeping up */
/* Limits how many extra probes (verification.c) run at once, so that they leave capacity for
 * regular ones. */
#define EXTRA_PROBES_MAX 128

/* Whether one passed probe is enough instead of `rise`: the backend is new and has never passed, or
 * the cluster's verdict is already up. */
static bool is_one_success_enough(const struct hf_health *h, const struct hf_health_target *t)
{
	struct hf_verdict verdict = hf_verdict_read(h->store, t->key);

	return hf_verdict_awaits_first_pass(&verdict) || hf_verdict_is_up(&verdict);
}

/* Returns the time from which the target's new result counts, which is normally now. After a
 * failure, nodes may withhold their votes for HF_NODE_LOSS_DETECTION_MS, to learn whether they are
 * cut off themselves. No verdict can result before that, so the failure counts from then. */
static struct hf_stamp result_start_time(const struct hf_health *h,
					 const struct hf_health_target *t, struct hf_ms now)
{
	if (hf_cut_off_doubt(h, t, now) == HF_DOUBT_GOSSIP)
		now.ms = t->check.failing_since.ms + HF_NODE_LOSS_DETECTION_MS;
	return hf_shared_stamp(h->shared, now);
}

/* Whether the backend has answered, which shows that this node's network works. A wrong HTTP
 * status or a wrong answer over TCP, such as a replica's, counts too. */
static bool has_answered(const struct hf_health_target *t, bool passed,
			 const struct hf_cause *cause)
{
	if (!t->pool->check.type)
		return false; /* the evidence may be seconds old */
	return passed || cause->code == HF_CAUSE_STATUS || cause->code == HF_CAUSE_PORTS_CLOSED ||
	       (cause->code == HF_CAUSE_REPLY && t->pool->check.type == HF_CONFIG_CHECK_TCP);
}

/* Counts a passed probe. Returns whether that may change this node's vote or the backend's
 * state. */
static bool count_pass(struct hf_health *h, struct hf_health_target *t, struct hf_ms now)
{
	const bool was_pending = hf_pending_handle_pass(h, t, now);
	struct hf_verdict restored;

	/* This node has assumed so far that the backend is still down, as it was before the
	 * restart. */
	if (!t->has_passed && hf_restore_was_down(h, t, &restored))
		h->callbacks.on_change(h->context);
	t->has_passed = true;
	t->failover = (struct hf_failover_delay){ 0 };
	t->recheck_at.ms = 0;
	t->awaits_clients = false;
	if (!hf_rise_fall_is_up(&t->check) && is_one_success_enough(h, t))
		hf_rise_fall_arm_rise(&t->check, &t->rules);
	return hf_rise_fall_record_result(&t->check, &t->rules, true, now) || was_pending;
}

/* Counts a failed probe. Returns whether that may change this node's vote: the target has gone
 * down, or a reason to delay a failover has ended. */
static bool count_failure(struct hf_health *h, struct hf_health_target *t,
			  const struct hf_cause *cause, struct hf_ms now)
{
	const bool was_withheld = t->recheck_at.ms || hf_failover_delay_is_running(t);
	const bool was_pool_silent = hf_health_suspects_pool_outage(t);
	struct hf_rise_fall_rules rules;
	bool has_flipped, has_reached_fall;

	h->summary.failures++;
	h->summary.not_run += cause->code == HF_CAUSE_UNABLE;
	t->cause = *cause;
	hf_failover_delay_on_failure(h, t, now);
	hf_pool_silence_handle_failure(h, t, now);
	h->is_failover_delay_running |= hf_failover_delay_is_running(t);

	rules = hf_fast_fail_rules(t, now);
	/* Such a check replaces a keepalived track script, whose timeout usually equals its
	 * interval. With intervals shortened by that (rise_fall.h), `fall: 2` would take 1 ms. */
	if (t->pool->has_one_active && hf_health_is_self_checked(t))
		rules.timeout = 0;
	has_reached_fall = hf_rise_fall_is_down_on_failure(&t->check, &rules);
	/* Keep the target up until `failover_delay` has passed, by making `fall` unreachable. */
	if (has_reached_fall && hf_failover_delay_must_stay_up(h, t, now))
		rules.fall = UINT32_MAX;
	has_flipped = hf_rise_fall_record_result(&t->check, &rules, false, now);
	if (has_reached_fall)
		hf_failover_delay_schedule_probe(h, t, now);

	hf_connectivity_update_split(h, t, hf_cut_off_may_be_split(h, t), now);
	/* If the earlier failures may be due to the network, the vote waits for a failure at
	 * recheck_at or later. Make sure that a probe is due by then. */
	if (now.ms >= t->recheck_at.ms)
		t->recheck_at.ms = 0;
	else if (has_reached_fall)
		t->check.next_probe.ms = MIN(t->check.next_probe.ms, t->recheck_at.ms);
	return has_flipped || (was_withheld && !hf_failover_delay_is_running(t)) ||
	       (was_pool_silent && !hf_health_suspects_pool_outage(t));
}

/* Whether a failed probe counts as passed. A server that is full can't tell its role, but serves
 * the clients that it has. So it is not failed over, if it was known to be up. */
static bool is_merely_full(const struct hf_health_target *t, const struct hf_cause *cause)
{
	return hf_config_pool_fails_over(t->pool) && hf_cause_mentions_full_server(cause) &&
	       !t->pending.reason && hf_rise_fall_is_up(&t->check) &&
	       (t->has_passed || t->check.state == HF_RISE_FALL_UP);
}

/* Moves the next probe to a multiple of BATCH_MS, if nothing depends on its exact time. The mean
 * interval stays the same. */
static void join_batch(const struct hf_health *h, struct hf_health_target *t)
{
	if (h->target_count > BATCH_TARGETS_MIN && t->rules.interval % BATCH_MS == 0 &&
	    t->check.next_probe.ms == t->check.probe_started.ms + t->rules.interval &&
	    !t->pending.reason && !t->recheck_at.ms && !hf_failover_delay_is_running(t))
		t->check.next_probe.ms -= t->check.next_probe.ms % BATCH_MS;
}

/* Counts the result of the target's probe, and updates everything that depends on it. */
static void finish_probe(struct hf_health *h, struct hf_health_target *t, bool passed,
			 const struct hf_cause *cause, struct hf_ms now)
{
	const struct hf_cause closed = hf_cause_make(HF_CAUSE_PORTS_CLOSED, "");
	const bool was_silent = t->failover.is_silent;

	t->probe.id = 0;
	passed = passed || is_merely_full(t, cause);
	/* A check of a service's own port is newer evidence than lbhost's report. */
	if (passed && t->server.state == HF_SERVER_CLOSED &&
	    (!t->pool->check.type || t->pool->check.tests_no_service)) {
		passed = false;
		cause = &closed;
	}
	t->has_answered |= has_answered(t, passed, cause);
	hf_verification_handle_result(h, t, passed, cause, now);
	if (t->verification.is_extra_probe)
		return;
	/* The probe started one timeout before its deadline. */
	t->probe_duration.ms = now.ms - (t->probe.deadline.ms - t->probe.timeout_ms);
	t->is_result_stale = false;
	t->lost_probes = 0;
	t->fast_retry_until.ms = 0;
	if (passed ? count_pass(h, t, now)
		   : !hf_pending_is_failed_retry(t, cause) && count_failure(h, t, cause, now)) {
		t->result_since = result_start_time(h, t, now);
		hf_voting_update(h, t, now);
		h->callbacks.on_change(h->context);
	}
	if (!passed)
		hf_pending_schedule_retry(t, cause, now);
	if (has_answered(t, passed, cause) && !t->is_own_host)
		hf_health_on_backend_answer(h, now);
	/* Any answer shows that the pool as a whole is reachable, even if the check has failed. */
	if (!t->failover.is_silent && (passed || hf_failure_classify(cause) != HF_FAILURE_NOT_RUN))
		hf_pool_silence_handle_answer(h, t, was_silent, now);
	join_batch(h, t);
	hf_health_wake_at(h, t->check.next_probe);
}

/* Handles a probe which showed only that the backend's kernel answers. Such probes replace a check
 * that only the backend's own node can run, while that node is away. They say nothing about the
 * service, so the backend stays up or down as it was. If the machine has never checked itself
 * (hf_self_checker_read() is 0), it counts as up. */
static void finish_host_probe(struct hf_health *h, struct hf_health_target *t, struct hf_ms now)
{
	const struct hf_cause away = hf_cause_make(HF_CAUSE_NODE_AWAY, "");

	if (hf_rise_fall_is_up(&t->check) || hf_stored_verdict_is_up(h->store, t->key) ||
	    !hf_self_checker_read(h->store, t->key)) {
		finish_probe(h, t, true, NULL, now);
		return;
	}
	finish_probe(h, t, false, &away, now);
	hf_health_on_backend_answer(h, now);
}

void hf_health_on_probe_result(struct hf_health *h, uint32_t target, bool passed,
			       const struct hf_cause *cause, struct hf_ms now)
{
	struct hf_health_target *t = target < h->target_count ? &h->targets[target] : NULL;

	if (!t || !t->probe.id)
		return;
	/* If only the kernel is tested, a refused connection is an answer too. */
	if (hf_health_probes_host_only(t) && (passed || cause->code == HF_CAUSE_REFUSED))
		finish_host_probe(h, t, now);
	else
		finish_probe(h, t, passed, cause, now);
}

/* Schedules a new attempt after a probe was lost or could not start. Retries are spread randomly,
 * since too many probes at once may have been the cause. */
static void retry_probe_later(struct hf_health *h, struct hf_health_target *t, struct hf_ms now)
{
	t->probe.id = 0;
	if (t->verification.is_extra_probe) {
		hf_verification_postpone(h, t, now);
		return;
	}
	if (now.ms < t->fast_retry_until.ms) {
		t->check.next_probe.ms = now.ms + FAST_RETRY_INTERVAL_MS;
	} else {
		h->summary.not_run++;
		t->lost_probes++;
		t->check.next_probe.ms = now.ms + RETRY_MS + hf_health_random(h) % RETRY_MS;
	}
	hf_health_wake_at(h, t->check.next_probe);
}

/* The probe had started, so the next one can still find that the backend has died. It must not be
 * late for that. */
static void handle_lost_probe(struct hf_health *h, struct hf_health_target *t, struct hf_ms now)
{
	const uint32_t interval = t->rules.interval;
	const int64_t due =
		t->check.probe_started.ms + interval - hf_health_random(h) % (interval / 4 + 1);

	retry_probe_later(h, t, now);
	if (!t->verification.is_extra_probe)
		t->check.next_probe.ms = MIN(t->check.next_probe.ms, MAX(due, now.ms));
	hf_health_wake_at(h, t->check.next_probe);
}

void hf_health_on_probe_lost(struct hf_health *h, uint32_t target, struct hf_ms now)
{
	if (target < h->target_count && h->targets[target].probe.id)
		handle_lost_probe(h, &h->targets[target], now);
}

/* Handles a probe that could not start. A check command that can't be run counts as a failed check.
 * Any other probe is retried, since this node's lack of a resource, such as sockets, says nothing
 * about the backend. */
static void handle_start_failure(struct hf_health *h, struct hf_health_target *t, struct hf_ms now)
{
	struct hf_cause cause;

	if (hf_check_traits_of(&t->pool->check).method != HF_METHOD_COMMAND ||
	    hf_health_probes_host_only(t)) {
		retry_probe_later(h, t, now);
		return;
	}
	cause = hf_cause_make(
		HF_CAUSE_UNABLE,
		HF_FORMAT(" %s", HF_WITHOUT_SECRET("check.command", t->pool->check.command[0])));
	finish_probe(h, t, false, &cause, now);
}

/* A TCP check waits for the expected bytes until its timeout. If other bytes have come, the backend
 * is not silent, but has given a wrong answer. */
static struct hf_cause timeout_cause(const struct hf_health_target *t,
				     const struct hf_probe_progress *progress)
{
	if (t->pool->check.expect && progress->output[0])
		return hf_cause_make(HF_CAUSE_REPLY, HF_FORMAT(": %s", progress->output));
	return hf_cause_make(progress->is_accepted ? HF_CAUSE_STALLED : HF_CAUSE_SILENT,
			     HF_FORMAT(" within %u ms%s%s", t->probe.timeout_ms,
				       progress->output[0] ? ": " : "", progress->output));
}

static void time_out_probe(struct hf_health *h, struct hf_health_target *t, struct hf_ms now)
{
	const struct hf_probe_progress progress =
		h->callbacks.cancel_probe(h->callbacks.prober, t - h->targets);
	const struct hf_cause cause = timeout_cause(t, &progress);

	/* The backend has accepted the connection. If the timeout was shortened because its node
	 * seemed dead, the probe is repeated with the full timeout. */
	if (progress.is_accepted && !t->verification.is_extra_probe &&
	    hf_fast_fail_discard_short_probe(t, now))
		return;
	finish_probe(h, t, false, &cause, now);
}

/* Times out a probe that has reached its deadline, unless this node is to blame for that. */
static void handle_deadline(struct hf_health *h, struct hf_health_target *t, struct hf_ms now)
{
	if (!h->callbacks.is_probe_delayed(h->callbacks.prober, t - h->targets)) {
		time_out_probe(h, t, now);
	} else if (t->probe.extension_ms < HF_DEADLINE_EXTENSION_MAX_MS + t->rules.timeout) {
		t->probe.extension_ms += HF_TIMER_LATE_MS;
		t->probe.deadline.ms = now.ms + HF_TIMER_LATE_MS;
	} else {
		hf_health_cancel_probe(h, t);
		handle_lost_probe(h, t, now);
	}
}

static void start_probe(struct hf_health *h, struct hf_health_target *t, bool is_extra,
			struct hf_ms now)
{
	struct hf_cause cause = { .code = HF_CAUSE_OTHER };
	enum hf_probe_plan plan;

	hf_server_observe(h, t, now);
	plan = hf_server_plan_probe(h, t, &cause, now);
	t->verification.is_extra_probe = is_extra;
	if (plan == HF_PROBE_WAITS && !is_extra) {
		t->check.next_probe.ms =
			now.ms +
			(now.ms < t->fast_retry_until.ms ? FAST_RETRY_INTERVAL_MS : RETRY_MS / 2);
		return;
	}
	h->summary.probes++;
	t->verification.is_stale_probe = false;
	t->probe.timeout_ms = hf_fast_fail_probe_timeout(t, now);
	t->probe.deadline.ms = now.ms + t->probe.timeout_ms;
	t->probe.extension_ms = 0;
	if (plan >= HF_PROBE_PASSES)
		finish_probe(h, t, plan == HF_PROBE_PASSES, &cause, now);
	else if (plan == HF_PROBE_WAITS ||
		 !(t->probe.id = h->callbacks.start_probe(h->callbacks.prober, t - h->targets)))
		handle_start_failure(h, t, now);
}

static bool has_extra_probe(const struct hf_health_target *t)
{
	return t->probe.id && t->verification.is_extra_probe;
}

/* What a tick may still start. */
struct tick_budget {
	uint32_t sockets, commands;
	bool is_exceeded;
};

/* Whether the target's probe may start in this tick. Each pool that keeps up may start one beyond
 * the budget, so that it never waits for those that don't. The next tick begins with the first
 * target that has to wait. */
static bool charge_budget(struct hf_health *h, const struct hf_health_target *t,
			  struct tick_budget *budget)
{
	uint32_t *left = t->pool->check.command ? &budget->commands : &budget->sockets;

	if (*left || (t->pool_health->last_start_tick != h->ticks &&
		      t->pool_health->overdue <= POOL_BACKLOG_MAX)) {
		*left -= *left > 0;
		t->pool_health->last_start_tick = h->ticks;
		return true;
	}
	if (!budget->is_exceeded)
		h->next_target = t - h->targets;
	budget->is_exceeded = true;
	return false;
}

/* Times out the target's probe, and starts the next regular one if it is due. */
static void tick_target(struct hf_health *h, struct hf_health_target *t, struct tick_budget *budget,
			struct hf_ms now)
{
	if (t->probe.id && now.ms >= t->probe.deadline.ms)
		handle_deadline(h, t, now);
	if ((!t->probe.id || has_extra_probe(t)) && now.ms >= t->check.next_probe.ms &&
	    charge_budget(h, t, budget)) {
		hf_health_cancel_probe(h, t); /* an extra probe yields to a regular one */
		t->check.probe_started = now;
		start_probe(h, t, false, now);
		hf_pool_silence_probe_references(h, t, now);
	}
	h->is_failover_delay_running |= hf_failover_delay_is_running(t);
	hf_health_wake_at(h, t->probe.id && !has_extra_probe(t)
				     ? t->probe.deadline
				     : HF_MS(MAX(t->check.next_probe.ms, now.ms)));
}

static void run_extra_probes(struct hf_health *h, struct hf_ms now)
{
	uint32_t running = 0, awaited = 0;

	for (uint32_t i = 0; h->has_verifications && i < h->target_count; i++) {
		struct hf_health_target *t = &h->targets[i];

		if (has_extra_probe(t) && now.ms >= t->probe.deadline.ms)
			handle_deadline(h, t, now);
		running += has_extra_probe(t);
		awaited += hf_verification_next_probe(t).ms != HF_NEVER;
	}
	h->has_verifications = running || awaited;
	for (uint32_t i = 0; h->has_verifications && i < h->target_count; i++) {
		struct hf_health_target *t = &h->targets[i];
		const struct hf_ms due = hf_verification_next_probe(t);

		if (now.ms < due.ms) {
			hf_health_wake_at(h, due);
		} else if (!t->probe.id && running < EXTRA_PROBES_MAX) {
			start_probe(h, t, true, now);
			running++;
		}
		if (has_extra_probe(t))
			hf_health_wake_at(h, t->probe.deadline);
	}
}

static bool is_overdue(const struct hf_health_target *t, struct hf_ms now)
{
	/* A backend that is out of service loses its tunnel, through which probes would go. */
	if (!t->is_checked_here || !t->pool->check.type || t->is_out_of_service)
		return false;
	return t->lost_probes ||
	       (t->probe.id ? t->probe.extension_ms > OVERDUE_MS + t->rules.timeout
			    : now.ms - t->check.next_probe.ms > OVERDUE_MS);
}

static void count_overdue(struct hf_health *h, struct hf_ms now)
{
	h->summary.overdue = 0;
	for (uint32_t i = 0; i < h->target_count; i++)
		h->targets[i].pool_health->overdue = 0;
	for (uint32_t i = 0; i < h->target_count; i++) {
		if (!is_overdue(&h->targets[i], now))
			continue;
		h->targets[i].pool_health->overdue++;
		h->summary.overdue++;
	}
	h->summary.overdue_since.ms =
		h->summary.overdue ? h->summary.overdue_since.ms ?: now.ms : 0;
}

/* Refreshes votes and verdicts, and removes expired KV entries. */
static void do_housekeeping(struct hf_health *h, struct hf_ms now)
{
	struct hf_stamp stamp = hf_shared_stamp(h->shared, now);

	if (now.ms - h->last_housekeeping.ms >= HOUSEKEEPING_MS ||
	    now.ms >= h->withheld_review_at.ms) {
		h->last_housekeeping = now;
		h->withheld_review_at.ms = HF_NEVER;
		hf_restore_expire_verdicts(h, now);
		hf_overrides_tick(h, now);
		hf_overrides_prune(h, now);
		if (hf_shared_expire(h->shared, now))
			h->callbacks.on_change(h->context);
		hf_checkers_tick(h, now);
		hf_voting_update_all(h, now);
		count_overdue(h, now);
	}
	hf_health_wake_at(h, HF_MS(h->last_housekeeping.ms + HOUSEKEEPING_MS));
	hf_health_wake_at(h, h->withheld_review_at);
	/* A slow start has reached its next step. on_change() makes lbnode compute the weights
	 * again. */
	if (stamp.tenths >= h->next_weight_change.tenths) {
		h->next_weight_change.tenths = UINT32_MAX;
		h->callbacks.on_change(h->context);
	}
	hf_health_wake_for_weights(h, stamp, now);
}

/* Ticks may all be a little late, and probes must still time out. The kernel answers for a socket
 * meanwhile, so only the longest delay counts. A command is delayed by each, up to its timeout. */
static void extend_probe(struct hf_health_target *t, struct hf_ms due, struct hf_ms now)
{
	const int64_t late_ms = now.ms - due.ms;
	const int64_t total_ms = t->pool->check.command
					 ? MIN(t->probe.extension_ms + late_ms, t->probe.timeout_ms)
					 : 0;
	const int64_t added_ms = MAX(total_ms, late_ms) - t->probe.extension_ms;

	if (late_ms >= FROZEN_MS) {
		t->probe.deadline = hf_deadline_extend_if_late(t->probe.deadline, due, now);
	} else if (added_ms > 0) {
		t->probe.deadline.ms =
			MAX(t->probe.deadline.ms + added_ms, now.ms + HF_TIMER_LATE_MS);
		t->probe.extension_ms += added_ms;
	}
}

/* If this tick is late, answers may be waiting unread through this node's own fault. So running
 * probes get more time. */
static void extend_deadlines_if_late(struct hf_health *h, struct hf_ms now)
{
	const struct hf_ms due = h->deadline;

	if (!hf_timer_is_late(due, now))
		return;
	h->alone_at = hf_deadline_extend_if_late(h->alone_at, due, now);
	for (uint32_t i = 0; i < h->target_count; i++) {
		struct hf_health_target *t = &h->targets[i];

		if (t->probe.id)
			extend_probe(t, due, now);
		/* The time in which this node was frozen does not count as the backend's
		 * silence. */
		if (now.ms - due.ms >= FROZEN_MS)
			t->failover.silent_since.ms += now.ms - due.ms;
	}
}

void hf_health_tick(struct hf_health *h, struct hf_ms now)
{
	struct tick_budget budget = { .sockets = SOCKETS_PER_TICK, .commands = COMMANDS_PER_TICK };
	const uint32_t first = h->next_target;

	extend_deadlines_if_late(h, now);
	h->ticks++;
	h->deadline.ms = HF_NEVER;
	h->is_failover_delay_running = false;
	/* syncd, the cluster daemon, has been disconnected for too long, so this node decides
	 * alone. */
	if (now.ms >= h->alone_at.ms)
		hf_health_set_nodes(h, NULL, 0, now);
	hf_health_wake_at(h, h->alone_at);
	for (uint32_t i = 0; i < h->target_count; i++) {
		struct hf_health_target *t = &h->targets[(first + i) % h->target_count];

		if (t->is_checked_here)
			tick_target(h, t, &budget, now);
	}
	run_extra_probes(h, now);
	do_housekeeping(h, now);
}

struct hf_ms hf_health_deadline(const struct hf_health *h)
{
	return h->deadline;
}
