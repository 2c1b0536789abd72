// SPDX-License-Identifier: BSD-2-Clause
/*
 * Decides when failed health checks justify a **failover**, a step that can't be undone: resetting
 * a backend's connections (`on_down: reset`), or making another backend the active one (`active:
 * one`).
 * tests/sim/failover tests the rule:
 *
 *     A backend that answers but fails its check is **confirmed** down. A **silent** one, which
 *     does not answer, is confirmed down when it has been silent for `failover_delay` while
 *     this node received packets from other hosts (cut_off.c).
 *
 * Until then, an active/standby pool does not mark the backend down. Any other pool does, so that
 * new connections avoid the backend, but resets none of its connections yet. pool_silence.c adds a
 * condition for backends that all fall silent together.
 */
#include <sys/param.h>

#include "lbnode/health/core/internal.h"

/* A check command that takes this long to fail may have timed out waiting for an answer. */
#define SLOW_FAILURE_MS 500

/* Whether the failed probe may have got no answer at all. A check that runs a command reports only
 * an exit status, so silence is inferred. */
static bool may_be_silence(const struct hf_health *h, const struct hf_health_target *t,
			   struct hf_ms now)
{
	const enum hf_failure failure = hf_failure_classify(&t->cause);

	if (failure != HF_FAILURE_COMMAND)
		return failure == HF_FAILURE_SILENCE;
	/* Assume silence if the command was slow, or if the backend was silent before. Also assume
	 * it if this node is alone and the backend is another machine: without a network, a command
	 * fails at once. */
	return now.ms - t->check.probe_started.ms >= SLOW_FAILURE_MS || t->failover.is_silent ||
	       (!t->is_own_host && h->node_count == 1);
}

/* Returns the time from which the target's silence counts: when it began or, if that is later, when
 * this node's last isolation ended. */
static struct hf_ms find_silence_start(const struct hf_health *h, const struct hf_health_target *t)
{
	return HF_MS(MAX(t->failover.silent_since.ms, h->network.connected_since.ms));
}

static struct hf_ms find_delay_end(const struct hf_health *h, const struct hf_health_target *t)
{
	return HF_MS(find_silence_start(h, t).ms + t->pool->failover_delay_ms);
}

/* Whether the probe that has just failed shows that the backend was silent up to `time`. Only the
 * first half of the probe's duration counts: TCP doubles its retransmission intervals, so the
 * backend may have returned unnoticed in the second half. */
static bool was_silent_until(const struct hf_health_target *t, struct hf_ms time, struct hf_ms now)
{
	return now.ms - t->probe_duration.ms / 2 >= time.ms;
}

bool hf_failover_delay_is_silent_for(const struct hf_health *h, const struct hf_health_target *t,
				     uint32_t ms, struct hf_ms now)
{
	return was_silent_until(t, HF_MS(find_silence_start(h, t).ms + ms), now);
}

/* Handles a failed probe: records whether the target is silent, and whether it is confirmed
 * down. */
void hf_failover_delay_on_failure(struct hf_health *h, struct hf_health_target *t, struct hf_ms now)
{
	struct hf_failover_delay *state = &t->failover;

	if (!may_be_silence(h, t, now)) {
		state->is_silent = false;
		/* The backend has answered, which confirms the failure, unless the check did not
		 * run at all. */
		state->is_confirmed |= hf_failure_classify(&t->cause) != HF_FAILURE_NOT_RUN;
		return;
	}
	if (!state->is_silent)
		*state = (struct hf_failover_delay){
			.is_silent = true,
			.silent_since = HF_MS(now.ms - t->probe_duration.ms),
		};
	if (!state->is_confirmed)
		hf_cut_off_on_silence(h, t, now);
	state->is_confirmed |=
		!h->network.is_isolated && was_silent_until(t, find_delay_end(h, t), now);
}

/* Whether a silent backend of an active/standby pool stays up, because the delay has not passed.
 * This tests the time as well as is_confirmed: an isolated node never confirms a failure, but must
 * not show an unreachable backend as up forever. */
bool hf_failover_delay_must_stay_up(const struct hf_health *h, const struct hf_health_target *t,
				    struct hf_ms now)
{
	return t->pool->has_one_active && hf_failover_delay_is_running(t) &&
	       !was_silent_until(t, find_delay_end(h, t), now);
}

/* Schedules the next probe so that its failure would confirm the target as down as early as
 * possible. */
void hf_failover_delay_schedule_probe(const struct hf_health *h, struct hf_health_target *t,
				      struct hf_ms now)
{
	/* A probe that starts half its duration before the end of the delay would be enough
	 * (was_silent_until()). A third leaves a margin, since the next probe may be shorter than
	 * the last one. */
	const int64_t due = find_delay_end(h, t).ms - t->probe_duration.ms / 3;

	if (!hf_failover_delay_is_running(t) || was_silent_until(t, find_delay_end(h, t), now))
		return;
	/* Move the regular probe if it would start after `due`, or still be running then. */
	if (due < t->check.next_probe.ms + t->probe_duration.ms)
		t->check.next_probe.ms = MAX(due, now.ms);
}
