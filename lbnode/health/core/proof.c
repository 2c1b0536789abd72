// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/health/core/proof.h"

#include <sys/param.h>

#include "lbnode/health/core/failure.h"

/* In ms. A command that takes longer to fail may have given up waiting. */
#define PROMPT 500

/* A command does not say whether it got an answer. If it uses the network, it may also fail at once
 * because this node has none. */
static bool may_be_silence(const struct hf_health_target *t, const struct hf_sight *sight,
			   struct hf_ms now)
{
	const enum hf_failure failure = hf_failure_of(t->cause);

	if (failure != HF_FAILURE_COMMAND)
		return failure == HF_FAILURE_SILENCE;
	return now.ms - t->check.started.ms >= PROMPT || t->proof.is_silent ||
	       (!t->is_own && sight->nodes == 1);
}

/* Time in which this node was deaf does not count. */
static struct hf_ms find_silence_start(const struct hf_health_target *t,
				       const struct hf_sight *sight)
{
	return HF_MS(MAX(t->proof.silent_since.ms, sight->hears_since.ms));
}

static struct hf_ms find_proof_time(const struct hf_health_target *t, const struct hf_sight *sight)
{
	return HF_MS(find_silence_start(t, sight).ms + t->pool->failover_delay_ms);
}

/* TCP doubles its pauses, so the backend may have returned in a probe's second half. */
static bool has_outlasted(const struct hf_health_target *t, struct hf_ms time, struct hf_ms now)
{
	return now.ms - t->took.ms / 2 >= time.ms;
}

bool hf_proof_has_lasted(const struct hf_health_target *t, const struct hf_sight *sight,
			 uint32_t ms, struct hf_ms now)
{
	return has_outlasted(t, HF_MS(find_silence_start(t, sight).ms + ms), now);
}

void hf_proof_take_failure(struct hf_health_target *t, struct hf_sight *sight, struct hf_ms now)
{
	struct hf_proof *proof = &t->proof;

	if (!may_be_silence(t, sight, now)) {
		proof->is_silent = false;
		proof->is_proven |= hf_failure_of(t->cause) != HF_FAILURE_UNCHECKED;
		return;
	}
	if (!proof->is_silent)
		*proof = (struct hf_proof){
			.is_silent = true,
			.silent_since = HF_MS(now.ms - t->took.ms),
		};
	if (!proof->is_proven)
		hf_sight_take_silence(sight, proof->silent_since, hf_proof_is_pending(t), now);
	proof->is_proven |= !sight->is_deaf && has_outlasted(t, find_proof_time(t, sight), now);
}

bool hf_proof_is_lacking(const struct hf_health_target *t)
{
	return hf_config_fails_over(t->pool) && !t->proof.is_proven;
}

bool hf_proof_is_pending(const struct hf_health_target *t)
{
	return t->proof.is_silent && hf_proof_is_lacking(t);
}

bool hf_proof_is_doubtful(const struct hf_health_target *t, const struct hf_sight *sight)
{
	return hf_config_fails_over(t->pool) && t->proof.is_silent && sight->nodes > 1 &&
	       sight->heard.ms < t->proof.silent_since.ms;
}

/* A deaf node never gets proof. In the end it finds the backend down for itself, so that it does
 * not show as up what it can't reach. */
bool hf_proof_keeps_up(const struct hf_health_target *t, const struct hf_sight *sight,
		       struct hf_ms now)
{
	return t->pool->has_one_active && hf_proof_is_pending(t) &&
	       !has_outlasted(t, find_proof_time(t, sight), now);
}

void hf_proof_schedule(struct hf_health_target *t, const struct hf_sight *sight, struct hf_ms now)
{
	/* The next probe may be a little shorter than the last one. */
	const int64_t due = find_proof_time(t, sight).ms - t->took.ms / 3;

	if (!hf_proof_is_pending(t) || has_outlasted(t, find_proof_time(t, sight), now))
		return;
	if (due < t->check.next.ms + t->took.ms)
		t->check.next.ms = MAX(due, now.ms);
}
