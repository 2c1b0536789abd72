// SPDX-License-Identifier: BSD-2-Clause
/*
 * Prevents a failover when all backends of a pool fall **silent** (stop answering health checks)
 * together, as when their rack's switch restarts. A failover resets a backend's connections, or
 * makes another backend the active one. tests/sim/failover tests the rule:
 *
 *     A silent backend is failed over only if another backend of its pool answers meanwhile,
 *     or if all the others were dead before.
 *
 * Until then, an outage of the whole pool is **suspected**. The nodes' common verdict on the
 * backend is then only tentatively down, which ends no connections. When the first silent backend
 * answers again, the others get a new `failover_delay` to return too.
 *
 * Each **target** (a backend with a health check) is checked by only a few nodes, so this node may
 * be checking no other target of the pool. Along with a silent one, it therefore probes a few
 * others as **references**.
 */
#include <sys/param.h>

#include "lbnode/health/core/internal.h"

/* After this long, some pools give up waiting and reset connections; see has_timed_out(). */
#define SILENCE_MAX_MS 15000
/* Minimum time between two rounds of reference probes in a pool. */
#define REFERENCE_INTERVAL_MS 100
#define REFERENCES_MAX	      8
#define SAMPLE_MAX	      64 /* number of members from which references are selected */
/* The sample takes members at this distance, modulo their number. It is a prime, so that the sample
 * is spread over all racks of a long list. */
#define SAMPLE_STRIDE 65537

static struct hf_health_target *find_member_target(const struct hf_health *h,
						   const struct hf_pool_members *pool, uint32_t i)
{
	return hf_health_lookup_target(h,
				       hf_health_key(pool->config->name, pool->member[i].identity));
}

/* Whether the backend may answer a probe: it is not down for certain because of silence. A backend
 * can be down and still answer, as a replica does in a pool that wants the primary. */
static bool may_answer(const struct hf_health *h, const struct hf_health_target *t)
{
	const struct hf_verdict verdict = hf_verdict_read(h->store, t->key);

	return hf_verdict_is_up(&verdict) || verdict.is_tentative ||
	       hf_failure_classify(&verdict.cause) != HF_FAILURE_SILENCE;
}

/* Finds other backends of the target's pool that may answer, to probe as references. Returns their
 * number. */
static uint32_t find_references(const struct hf_health *h, const struct hf_health_target *t,
				struct hf_health_target *references[REFERENCES_MAX])
{
	const struct hf_pool_members *pool = t->pool_health->members;
	uint32_t count = 0;

	for (uint64_t i = 0; i < MIN(pool->count, SAMPLE_MAX) && count < REFERENCES_MAX; i++) {
		struct hf_health_target *other =
			find_member_target(h, pool, i * SAMPLE_STRIDE % pool->count);

		if (other && other != t && may_answer(h, other))
			references[count++] = other;
	}
	return count;
}

/* Whether the target can be probed ahead of schedule. An extra probe must not speed up its count
 * towards `fall` or `rise`. */
static bool may_probe_early(const struct hf_health_target *t)
{
	return t->check.state == HF_RISE_FALL_UP ||
	       (t->check.state == HF_RISE_FALL_DOWN && !t->failover.is_silent);
}

/* If an outage of the target's pool is suspected, makes this node probe some references now. */
void hf_pool_silence_probe_references(struct hf_health *h, const struct hf_health_target *t,
				      struct hf_ms now)
{
	struct hf_health_target *references[REFERENCES_MAX];

	if (!hf_health_suspects_pool_outage(t) || now.ms < t->pool_health->next_reference_probe.ms)
		return;
	t->pool_health->next_reference_probe.ms = now.ms + REFERENCE_INTERVAL_MS;
	for (uint32_t i = find_references(h, t, references); i-- > 0;) {
		struct hf_health_target *reference = references[i];

		reference->reference_until.ms =
			now.ms + 2 * (int64_t)hf_rise_fall_max_period(&t->rules);
		/* hf_voting_update() starts checking the reference, because reference_until is
		 * set. */
		if (!reference->is_checked_here)
			hf_voting_update(h, reference, now);
		else if (may_probe_early(reference))
			reference->check.next_probe = now;
	}
	hf_health_wake_at(h, now);
}

/*
 * Whether the pool has been silent for so long that the target's connections are reset anyway, so
 * that clients stop waiting.
 *
 * This applies only to a pool that would not use its silent backends: it fails closed, or has
 * members without a check, which always serve. Other pools fail open, so a timeout would only let
 * the first backend that returns replace the active one. There is also no timeout if this node has
 * lost other nodes, since it may be cut off itself.
 */
static bool has_timed_out(const struct hf_health *h, const struct hf_health_target *t,
			  struct hf_ms now)
{
	return (t->pool->fails_closed || t->pool_health->has_unchecked) &&
	       !h->network.nodes_before_loss &&
	       hf_failover_delay_is_silent_for(h, t, SILENCE_MAX_MS, now);
}

/* Handles a failed probe, and decides whether an outage of the whole pool can be ruled out. */
void hf_pool_silence_handle_failure(struct hf_health *h, struct hf_health_target *t,
				    struct hf_ms now)
{
	struct hf_health_target *references[REFERENCES_MAX];
	struct hf_pool_health *pool = t->pool_health;

	if (!hf_health_suspects_pool_outage(t))
		return;
	t->failover.last_unanswered_probe = t->check.probe_started;
	/* The target must have been silent for `failover_delay` (is_confirmed). Then the failover
	 * may proceed if another backend has answered since this probe started, if the wait has
	 * timed out, or if no other backend can be expected to answer. */
	t->failover.is_pool_outage_ruled_out =
		t->failover.is_confirmed &&
		(pool->last_answer.ms >= t->failover.last_unanswered_probe.ms ||
		 has_timed_out(h, t, now) || !find_references(h, t, references));
	pool->awaits_answer |= pool->last_answer.ms < t->failover.last_unanswered_probe.ms;
	if (pool->last_answer.ms < t->failover.last_unanswered_probe.ms)
		hf_pool_silence_probe_references(h, t, now);
}

static void restart_failover_delay(struct hf_health *h, struct hf_health_target *t,
				   struct hf_ms now)
{
	t->failover.is_confirmed = false;
	t->failover.silent_since = t->check.next_probe = now;
	hf_health_wake_at(h, now);
}

/* Handles any answer from a backend, and decides about the silent backends that were waiting for
 * one. `was_silent` says whether the answering backend was silent itself until now. */
void hf_pool_silence_handle_answer(struct hf_health *h, const struct hf_health_target *answering,
				   bool was_silent, struct hf_ms now)
{
	struct hf_pool_health *pool = answering->pool_health;
	const struct hf_ms last_answer = pool->last_answer;

	pool->last_answer = now;
	if (!pool->awaits_answer)
		return;
	pool->awaits_answer = false;
	for (uint32_t i = 0; i < hf_members_total(pool->members); i++) {
		struct hf_health_target *t = find_member_target(h, pool->members, i);

		if (!t || !t->is_checked_here || !hf_health_suspects_pool_outage(t) ||
		    last_answer.ms >= t->failover.last_unanswered_probe.ms)
			continue;
		/* If the answering backend was silent too, the pool is returning from an outage,
		 * and `t` gets time to follow. Otherwise `t` has failed alone. */
		if (was_silent)
			restart_failover_delay(h, t, now);
		t->failover.is_pool_outage_ruled_out = t->failover.is_confirmed;
		hf_voting_update(h, t, now);
		h->callbacks.on_change(h->context);
	}
}
