// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/health/core/failover_delay.h"

#include <sys/param.h>

#include "lbnode/health/core/failure.h"

/* In ms. A command that takes longer to fail may have given up waiting. */
#define SLOW_FAILURE_MS 500

/* A command does not say whether it got an answer. If it uses the network, it may also fail at once
 * because this node has none. */
static bool may_be_silence(const struct hf_health_target *t,
			   const struct hf_self_isolation *isolation, struct hf_ms now)
{
	const enum hf_failure failure = hf_failure_classify(t->cause);

	if (failure != HF_FAILURE_COMMAND)
		return failure == HF_FAILURE_SILENCE;
	return now.ms - t->check.probe_started.ms >= SLOW_FAILURE_MS || t->failover.is_silent ||
	       (!t->is_local && isolation->node_count == 1);
}

/* Time in which this node was deaf does not count. */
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

/* TCP doubles its pauses, so the backend may have returned in a probe's second half. */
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
		state->is_confirmed |= hf_failure_classify(t->cause) != HF_FAILURE_UNCHECKED;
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

/* A deaf node never gets proof. In the end it finds the backend down for itself, so that it does
 * not show as up what it can't reach. */
bool hf_failover_delay_must_stay_up(const struct hf_health_target *t,
				    const struct hf_self_isolation *isolation, struct hf_ms now)
{
	return t->pool->has_one_active && hf_failover_delay_is_running(t) &&
	       !was_silent_until(t, find_delay_end(t, isolation), now);
}

void hf_failover_delay_schedule_probe(struct hf_health_target *t,
				      const struct hf_self_isolation *isolation, struct hf_ms now)
{
	/* The next probe may be a little shorter than the last one. */
	const int64_t due = find_delay_end(t, isolation).ms - t->probe_duration.ms / 3;

	if (!hf_failover_delay_is_running(t) ||
	    was_silent_until(t, find_delay_end(t, isolation), now))
		return;
	if (due < t->check.next_probe.ms + t->probe_duration.ms)
		t->check.next_probe.ms = MAX(due, now.ms);
}
