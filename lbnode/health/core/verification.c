// SPDX-License-Identifier: BSD-2-Clause
/*
 * Verifies that a health check passes on this node, after a configuration reload has added or
 * changed it. A canary (the first node to try a new configuration) needs that result quickly, and
 * regular probes can't provide it: each backend is checked by only a few nodes, those may still
 * have the old check, and their next probe may be a whole interval away.
 *
 * So the node makes **extra probes** of the target (the checked backend) until one passes. They
 * don't affect whether the backend is up, and they yield to regular probes, so `fall`, `rise` and
 * the interval keep their meaning.
 *
 * A check that only the backend's own machine can run (hf_health_probes_host_only()) is not
 * verified by other nodes.
 */
#include "lbnode/health/core/internal.h"
#include "lib/config/digest.h"

#define FIRST_PROBE_SPREAD_MS 250  /* the first probes are spread over this time */
#define RETRY_INTERVAL_MS     1000 /* wait after a failure */
/* How long failures are retried: as long as a canary waits for the result. */
#define RETRY_DURATION_MS 20000
/* A backend that appears this soon after a reload is verified too, since the reload may have
 * changed how backends are discovered. */
#define DISCOVERY_LAG_MS 30000

/* Returns a hash of all settings that decide whether a probe of the target passes. It is never
 * 0. */
uint64_t hf_health_check_digest(const struct hf_health_target *t)
{
	const uint64_t settings = hf_config_check_digest(&t->pool->check);
	const uint64_t others = (uint64_t)t->rules.timeout << 32 | t->member->port << 1 |
				t->pool->check.has_own_port;

	return (settings ^ t->key ^ others) ?: 1;
}

/* Continues the verification of `old`, the same backend's previous target, if the check is
 * unchanged. Otherwise starts a new one if there was a recent reload. `old` may be NULL. */
void hf_verification_init(struct hf_health *h, struct hf_health_target *t,
			  struct hf_health_target *old, struct hf_ms now)
{
	const bool is_after_reload =
		h->reloaded_at.ms && now.ms - h->reloaded_at.ms < DISCOVERY_LAG_MS;

	if (t->member->is_removed || !t->pool->check.type)
		return;
	h->has_verifications = true;
	if (old && !t->is_relisted && hf_health_check_digest(old) == hf_health_check_digest(t)) {
		t->verification = old->verification;
		/* Take over the running extra probe. An ID of 0 means that none is running. */
		if (old->probe.id && old->verification.is_extra_probe) {
			t->probe = old->probe;
			old->probe.id = 0;
		}
	} else if (is_after_reload) {
		/* The key, a hash, serves as jitter. A probe that is already running uses the old
		 * check, so its result is stale. */
		t->verification = (struct hf_verification){
			.state = HF_VERIFICATION_PENDING,
			.next_probe = HF_MS(now.ms + t->key % FIRST_PROBE_SPREAD_MS),
			.retry_until = HF_MS(now.ms + RETRY_DURATION_MS),
			.is_stale_probe = t->probe.id,
		};
	}
}

/* Returns when the next extra probe is due, or HF_NEVER. */
struct hf_ms hf_verification_next_probe(const struct hf_health_target *t)
{
	const struct hf_verification *v = &t->verification;
	const bool is_retried =
		v->state == HF_VERIFICATION_FAILED && v->next_probe.ms < v->retry_until.ms;

	if (hf_health_probes_host_only(t) || (v->state != HF_VERIFICATION_PENDING && !is_retried))
		return HF_MS(HF_NEVER);
	return v->next_probe;
}

void hf_verification_postpone(struct hf_health *h, struct hf_health_target *t, struct hf_ms now)
{
	t->verification.next_probe.ms = now.ms + RETRY_INTERVAL_MS;
	/* Another target's extra probe may be waiting for this one to finish. */
	hf_health_wake_at(h, now);
}

void hf_verification_handle_result(struct hf_health *h, struct hf_health_target *t, bool passed,
				   const struct hf_cause *cause, struct hf_ms now)
{
	struct hf_verification *v = &t->verification;

	if (v->state == HF_VERIFICATION_NONE || v->state == HF_VERIFICATION_PASSED ||
	    v->is_stale_probe || hf_health_probes_host_only(t))
		return;
	v->state = passed ? HF_VERIFICATION_PASSED : HF_VERIFICATION_FAILED;
	v->failures += !passed;
	v->cause = passed ? hf_cause_make(HF_CAUSE_OTHER, "") : *cause;
	hf_verification_postpone(h, t, now);
}
