// SPDX-License-Identifier: BSD-2-Clause
/* Confirms that a backend is down before a failover: at once if it answers and fails its check, or
 * after `failover_delay` if it is silent (gives no answer). Time in which this node was isolated
 * from the network does not count. */
#include "lbnode/health/core/failover_delay.h"

#include <sys/param.h>

#include "lbnode/health/core/failure.h"

/* A check command that takes this long to fail may have timed out waiting for an answer. */
#define SLOW_FAILURE_MS 500

/* Whether the failed probe may have got no answer at all. A command does not report that, so it is
 * inferred. A command that uses the network may also fail at once, because this node has no
 * network. */
static bool may_be_silence(const struct hf_health_target *t,
			   const struct hf_self_isolation *isolation, struct hf_ms now)
{
	const enum hf_failure failure = hf_failure_classify(t->cause);

	if (failure != HF_FAILURE_COMMAND)
		return failure == HF_FAILURE_SILENCE;
	return now.ms - t->check.probe_started.ms >= SLOW_FAILURE_MS || t->failover.is_silent ||
	       (!t->is_local && isolation->node_count == 1);
}

/* Returns since when the target's silence counts. Time in which this node was isolated is
 * excluded. */
static struct hf_ms find_silence_start(const struct hf_health_target *t,
				       const struct hf_self_isolation *isolation)
{
	return HF_MS(MAX(t->failover.silent_since.ms, isolation->connected_since.ms));
}

static struct hf_ms find_delay_end(const struct hf_health_target *t,
				   const struct hf_self_isolation *isolation)
{
	return HF_MS(find_silence_start(t, isolation).ms + t->pool->failover_delay_ms);
}

/* Whether the probe that has just failed shows silence up to `time`. Only its first half counts:
 * TCP doubles its retransmission intervals, so the backend may have returned unseen in the second
 * half. */
static bool was_silent_until(const struct hf_health_target *t, struct hf_ms time, struct hf_ms now)
{
	return now.ms - t->probe_duration.ms / 2 >= time.ms;
}

bool hf_failover_delay_is_silent_for(const struct hf_health_target *t,
				     const struct hf_self_isolation *isolation, uint32_t ms,
				     struct hf_ms now)
{
	return was_silent_until(t, HF_MS(find_silence_start(t, isolation).ms + ms), now);
}

void hf_failover_delay_on_failure(struct hf_health_target *t, struct hf_self_isolation *isolation,
				  struct hf_ms now)
{
	struct hf_failover_delay *state = &t->failover;

	if (!may_be_silence(t, isolation, now)) {
		state->is_silent = false;
		state->is_confirmed |= hf_failure_classify(t->cause) != HF_FAILURE_NOT_RUN;
		return;
	}
	if (!state->is_silent)
		*state = (struct hf_failover_delay){
			.is_silent = true,
			.silent_since = HF_MS(now.ms - t->probe_duration.ms),
		};
	if (!state->is_confirmed)
		hf_self_isolation_on_no_answer(isolation, state->silent_since,
					       hf_failover_delay_is_running(t), now);
	state->is_confirmed |=
		!isolation->is_isolated && was_silent_until(t, find_delay_end(t, isolation), now);
}

bool hf_failover_delay_is_unconfirmed(const struct hf_health_target *t)
{
	return hf_config_pool_fails_over(t->pool) && !t->failover.is_confirmed;
}

bool hf_failover_delay_is_running(const struct hf_health_target *t)
{
	return t->failover.is_silent && hf_failover_delay_is_unconfirmed(t);
}

bool hf_failover_delay_may_be_isolated(const struct hf_health_target *t,
				       const struct hf_self_isolation *isolation)
{
	return hf_config_pool_fails_over(t->pool) && t->failover.is_silent &&
	       isolation->node_count > 1 &&
	       isolation->last_received.ms < t->failover.silent_since.ms;
}

/* An isolated node never confirms a failure. After the delay it still marks the backend down
 * locally, so that it does not show an unreachable backend as up. */
bool hf_failover_delay_must_stay_up(const struct hf_health_target *t,
				    const struct hf_self_isolation *isolation, struct hf_ms now)
{
	return t->pool->has_one_active && hf_failover_delay_is_running(t) &&
	       !was_silent_until(t, find_delay_end(t, isolation), now);
}

void hf_failover_delay_schedule_probe(struct hf_health_target *t,
				      const struct hf_self_isolation *isolation, struct hf_ms now)
{
	/* Aim a little later than needed, since the next probe may be shorter than the last one. */
	const int64_t due = find_delay_end(t, isolation).ms - t->probe_duration.ms / 3;

	if (!hf_failover_delay_is_running(t) ||
	    was_silent_until(t, find_delay_end(t, isolation), now))
		return;
	if (due < t->check.next_probe.ms + t->probe_duration.ms)
		t->check.next_probe.ms = MAX(due, now.ms);
}
