// SPDX-License-Identifier: BSD-2-Clause
/* When probes begin and time out, and what their results count for. */
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "lbnode/health/core/failover_delay.h"
#include "lbnode/health/core/fast_fail.h"
#include "lbnode/health/core/internal.h"
#include "lib/base/format.h"
#include "lib/base/lateness.h"

/* In ms: how often opinions and verdicts are looked through for those that must be repeated; and
 * how long, at least, the next probe waits if this node could not make one. */
#define TIDY_EVERY   1000
#define RETRY	     1000
#define URGENT_RETRY 50

/* In ms. A node that is so late was not just busy, and has heard nobody meanwhile. */
#define FROZEN 1000

/* Thousands may be due at once, and libcurl's cost grows with the square of those under way. */
#define PROBES_A_TURN 128
/* Under way at a time (verification.c). They must leave room for regular ones. */
#define EXTRA_PROBES_MAX 128

void hf_schedule_wake(struct hf_health *h, struct hf_ms at)
{
	if (at.ms < h->deadline.ms)
		h->deadline = at;
}

void hf_schedule_wake_again(struct hf_health *h, struct hf_stamp stamp, struct hf_ms now)
{
	if (h->again.tenths != UINT32_MAX)
		hf_schedule_wake(
			h, HF_MS(now.ms + (int64_t)(h->again.tenths - stamp.tenths) * STAMP_MS));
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
	if (hf_voting_withheld(h, t, now) == HF_WITHHELD_FOR_GOSSIP)
		now.ms = t->check.failing_since.ms + HF_NODE_LOSS_DETECTION_MS;
	return hf_health_stamp(h, now);
}

/* A replica that says that it is one shows, too, that this node's network works. */
static bool has_answered(bool good, const char *cause)
{
	return good || strncmp(cause, HF_CAUSE_STATUS, strlen(HF_CAUSE_STATUS)) == 0;
}

/* These two return whether the result may change this node's opinion. */
static bool count_pass(struct hf_health *h, struct hf_health_target *t, struct hf_ms now)
{
	const bool was_pending = hf_pending_handle_pass(h, t, now);
	struct hf_verdict guess;

	if (!t->has_passed && hf_stored_guess_down(h, t, &guess))
		h->output.changed(h->context);
	t->has_passed = true;
	t->proof = (struct hf_proof){ 0 };
	t->doubted_until.ms = 0;
	t->awaits_clients = false;
	if (!hf_rise_fall_is_up(&t->check) && is_one_success_enough(h, t))
		hf_rise_fall_arm_rise(&t->check, &t->rules);
	return hf_rise_fall_record_result(&t->check, &t->rules, true, now, hf_health_chance(h)) ||
	       was_pending;
}

/* An active server's own check stands for a track script, whose time-out is usually its interval.
 * If probes came sooner, `fall: 2` would depose the server within a millisecond. */
static bool needs_full_intervals(const struct hf_health_target *t)
{
	return t->is_own && t->pool->has_one_active &&
	       t->pool->check.through == HF_CONFIG_THROUGH_LOCAL;
}

static bool count_failed_probe(struct hf_health *h, struct hf_health_target *t, const char *cause,
			       struct hf_ms now)
{
	const bool was_held_back = t->doubted_until.ms || hf_failover_delay_is_running(t);
	const bool was_covered = hf_pool_silence_covers(t);
	struct hf_rise_fall_rules rules;
	bool has_turned, has_reached_fall;

	h->counters.failures++;
	h->counters.unable += strncmp(cause, HF_CAUSE_UNABLE, strlen(HF_CAUSE_UNABLE)) == 0;
	snprintf(t->cause, sizeof(t->cause), "%s", cause);
	hf_failover_delay_on_failure(t, &h->sight, now);
	hf_pool_silence_handle_failure(h, t, now);
	h->awaits_proof |= hf_failover_delay_is_running(t);

	rules = hf_fast_fail_rules(t, now);
	if (needs_full_intervals(t))
		rules.timeout = 0; /* no time is set aside for the last answer (rise_fall.h) */
	has_reached_fall = hf_rise_fall_is_down_on_failure(&t->check, &rules);
	if (has_reached_fall && hf_failover_delay_must_stay_up(t, &h->sight, now))
		rules.fall = UINT32_MAX;
	has_turned = hf_rise_fall_record_result(&t->check, &rules, false, now, hf_health_chance(h));
	if (has_reached_fall)
		hf_failover_delay_schedule_probe(t, &h->sight, now);

	hf_island_take_failure(h, t, now);
	if (now.ms >= t->doubted_until.ms)
		t->doubted_until.ms = 0;
	else if (has_reached_fall)
		t->check.next_probe.ms = MIN(t->check.next_probe.ms, t->doubted_until.ms);
	return has_turned || (was_held_back && !hf_failover_delay_is_running(t)) ||
	       (was_covered && !hf_pool_silence_covers(t));
}

static void conclude(struct hf_health *h, struct hf_health_target *t, bool good, const char *cause,
		     struct hf_ms now)
{
	const bool was_silent = t->proof.is_silent;

	t->probe = 0;
	hf_verification_handle_result(h, t, good, cause, now);
	if (t->verification.is_extra_probe)
		return;
	t->took.ms = now.ms - (t->until.ms - t->patience);
	t->is_outdated = false;
	t->urgent_until.ms = 0;
	if (good ? count_pass(h, t, now) : count_failed_probe(h, t, cause, now)) {
		t->turned = counts_from(h, t, now);
		hf_voting_consider(h, t, now);
		h->output.changed(h->context);
	}
	if (has_answered(good, cause) && !t->is_own)
		hf_voting_take_witness(h, now);
	if (!t->proof.is_silent && (good || hf_failure_of(cause) != HF_FAILURE_UNCHECKED))
		hf_pool_silence_handle_answer(h, t, was_silent, now);
	hf_schedule_wake(h, t->check.next_probe);
}

/* That a host answers says nothing about a service that its node has checked, so it stays as it
 * is. Before any node has, that is all that can be known. */
static void conclude_by_host(struct hf_health *h, struct hf_health_target *t, struct hf_ms now)
{
	const struct hf_verdict verdict = hf_verdict_read(h->board, t->key);

	if (hf_rise_fall_is_up(&t->check) || hf_verdict_is_up(&verdict) ||
	    !hf_self_checker_read(h->board, t->key)) {
		conclude(h, t, true, NULL, now);
		return;
	}
	conclude(h, t, false, HF_CAUSE_NODE_AWAY, now);
	hf_voting_take_witness(h, now);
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

/* The next probes are spread, since too many at once may have been the reason. */
static void try_again(struct hf_health *h, struct hf_health_target *t, struct hf_ms now)
{
	t->probe = 0;
	if (t->verification.is_extra_probe) {
		hf_verification_postpone(h, t, now);
		return;
	}
	if (now.ms < t->urgent_until.ms) {
		t->check.next_probe.ms = now.ms + URGENT_RETRY;
	} else {
		h->counters.unable++;
		t->check.next_probe.ms = now.ms + RETRY + hf_health_chance(h) % RETRY;
	}
	hf_schedule_wake(h, t->check.next_probe);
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
	const struct hf_probe_progress u = h->output.give_up(h->context, t - h->targets);

	if (u.is_accepted && !t->verification.is_extra_probe &&
	    hf_fast_fail_discard_short_probe(t, now))
		return;
	conclude(h, t, false,
		 HF_FORMAT("%s within %u ms%s%s",
			   u.is_accepted ? HF_CAUSE_STALLED : HF_CAUSE_SILENT, t->patience,
			   u.output[0] ? ": " : "", u.output),
		 now);
}

static void begin_probe(struct hf_health *h, struct hf_health_target *t, bool is_extra,
			struct hf_ms now)
{
	h->counters.probes++;
	t->verification.is_extra_probe = is_extra;
	t->verification.is_stale_probe = false;
	t->patience = hf_suspicion_patience(t, now);
	t->until.ms = now.ms + t->patience;
	t->probe = h->output.probe(h->context, t - h->targets);
	if (!t->probe)
		miss_probe(h, t, now);
}

static bool has_extra_probe(const struct hf_health_target *t)
{
	return t->probe && t->verification.is_extra_probe;
}

static void judge_target(struct hf_health *h, struct hf_health_target *t, bool may_begin,
			 struct hf_ms now)
{
	if (t->probe && now.ms >= t->until.ms)
		time_out_probe(h, t, now);
	if (may_begin && has_extra_probe(t) && now.ms >= t->check.next_probe.ms)
		hf_targets_cancel_probe(h, t);
	if (may_begin && !t->probe && now.ms >= t->check.next_probe.ms) {
		t->check.probe_started = now;
		begin_probe(h, t, false, now);
		hf_pool_silence_poll(h, t, now);
	}
	h->awaits_proof |= hf_failover_delay_is_running(t);
	hf_schedule_wake(h, t->probe && !has_extra_probe(t)
				    ? t->until
				    : HF_MS(MAX(t->check.next_probe.ms, now.ms)));
}

static void run_extra_probes(struct hf_health *h, struct hf_ms now)
{
	uint32_t running = 0;

	for (uint32_t i = 0; i < h->count; i++) {
		struct hf_health_target *t = &h->targets[i];

		if (has_extra_probe(t) && now.ms >= t->until.ms)
			time_out_probe(h, t, now);
		running += has_extra_probe(t);
	}
	for (uint32_t i = 0; i < h->count; i++) {
		struct hf_health_target *t = &h->targets[i];
		const struct hf_ms due = hf_verification_next_probe(t);

		if (now.ms < due.ms) {
			hf_schedule_wake(h, due);
		} else if (!t->probe && running < EXTRA_PROBES_MAX) {
			begin_probe(h, t, true, now);
			running++;
		}
		if (has_extra_probe(t))
			hf_schedule_wake(h, t->until);
	}
}

/* Repeats opinions and verdicts, and removes notices that have expired. */
static void tidy(struct hf_health *h, struct hf_ms now)
{
	struct hf_stamp stamp = hf_health_stamp(h, now);

	if (now.ms - h->tidied.ms >= TIDY_EVERY || now.ms >= h->clearer.ms) {
		h->tidied = now;
		h->clearer.ms = HF_NEVER;
		hf_stored_end_guesses(h, now);
		hf_overrides_tick(h, now);
		if (hf_board_expire(h->board, stamp))
			h->output.changed(h->context);
		hf_checkers_tick(h, now);
		hf_voting_consider_all(h, now);
	}
	hf_schedule_wake(h, HF_MS(h->tidied.ms + TIDY_EVERY));
	hf_schedule_wake(h, h->clearer);
	if (stamp.tenths >= h->again.tenths) {
		h->again.tenths = UINT32_MAX;
		h->output.changed(h->context);
	}
	hf_schedule_wake_again(h, stamp, now);
}

/* If this turn is late, answers may be late because of this node itself, so they get more time. */
static void excuse(struct hf_health *h, struct hf_ms now)
{
	const struct hf_ms due = h->deadline;

	if (!hf_is_late(due, now))
		return;
	h->alone_at = hf_lateness_move(h->alone_at, due, now);
	for (uint32_t i = 0; i < h->count; i++) {
		struct hf_health_target *t = &h->targets[i];

		if (t->probe)
			t->until = hf_lateness_move(t->until, due, now);
		if (now.ms - due.ms >= FROZEN)
			t->proof.silent_since.ms += now.ms - due.ms;
	}
}

void hf_health_turn(struct hf_health *h, struct hf_ms now)
{
	const uint64_t most = h->counters.probes + PROBES_A_TURN;
	const uint32_t first = h->next_target;

	excuse(h, now);
	h->deadline.ms = HF_NEVER;
	h->awaits_proof = false;
	if (now.ms >= h->alone_at.ms)
		hf_voting_be_alone(h, now);
	hf_schedule_wake(h, h->alone_at);
	for (uint32_t i = 0; i < h->count; i++) {
		const uint32_t at = (first + i) % h->count;
		const bool may_begin = h->counters.probes < most;

		if (h->targets[at].mine)
			judge_target(h, &h->targets[at], may_begin, now);
		if (may_begin)
			h->next_target = at + 1;
	}
	run_extra_probes(h, now);
	tidy(h, now);
}

struct hf_ms hf_health_deadline(const struct hf_health *h)
{
	return h->deadline;
}
