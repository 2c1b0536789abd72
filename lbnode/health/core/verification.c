// SPDX-License-Identifier: BSD-2-Clause
/*
 * Verifies that a health check which a reload has added or changed passes on this node. A canary
 * (the first node to try a new configuration) needs that result. It may not be among the nodes that
 * check the backend, those nodes may still have the old check, and the next regular probe may be a
 * whole interval away.
 *
 * So the node makes **extra probes** until one passes. They affect no vote or verdict, and yield to
 * regular probes, so `fall`, `rise` and the interval keep their meaning.
 */
#include <stdio.h>

#include "lbnode/health/core/internal.h"
#include "lib/config/digest.h"

#define FIRST_PROBE_SPREAD_MS 1000  /* the first probes are spread over this time */
#define RETRY_INTERVAL_MS     1000  /* wait after a failure */
#define RETRY_DURATION_MS     20000 /* as long as a canary waits */
/* Members that appear this soon after a reload may be due to it. */
#define DISCOVERY_LAG_MS 30000

uint64_t hf_health_check_digest(const struct hf_health_target *t)
{
	const uint64_t settings = hf_config_check_digest(&t->pool->check);
	const uint64_t others = (uint64_t)t->rules.timeout << 32 | t->member->port << 1 |
				t->pool->check.has_own_port;

	return (settings ^ t->key ^ others) ?: 1;
}

void hf_verification_init(struct hf_health *h, struct hf_health_target *t,
			  struct hf_health_target *old, struct hf_ms now)
{
	const bool is_after_reload =
		h->reloaded_at.ms && now.ms - h->reloaded_at.ms < DISCOVERY_LAG_MS;

	if (t->member->is_removed)
		return;
	if (old && !t->is_relisted && hf_health_check_digest(old) == hf_health_check_digest(t)) {
		t->verification = old->verification;
		if (old->probe_id && old->verification.is_extra_probe) {
			t->probe_id = old->probe_id;
			t->probe_deadline = old->probe_deadline;
			t->probe_timeout_ms = old->probe_timeout_ms;
			old->probe_id = 0;
		}
	} else if (is_after_reload) {
		t->verification = (struct hf_verification){
			.state = HF_VERIFICATION_PENDING,
			.next_probe = HF_MS(now.ms + t->key % FIRST_PROBE_SPREAD_MS),
			.retry_until = HF_MS(now.ms + RETRY_DURATION_MS),
			.is_stale_probe = t->probe_id,
		};
	}
}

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
	hf_schedule_wake_at(h, now); /* another extra probe may be waiting for this one to finish */
}

void hf_verification_handle_result(struct hf_health *h, struct hf_health_target *t, bool passed,
				   const char *cause, struct hf_ms now)
{
	struct hf_verification *v = &t->verification;

	if (v->state == HF_VERIFICATION_NONE || v->state == HF_VERIFICATION_PASSED ||
	    v->is_stale_probe || hf_health_probes_host_only(t))
		return;
	v->state = passed ? HF_VERIFICATION_PASSED : HF_VERIFICATION_FAILED;
	v->failures += !passed;
	snprintf(v->cause, sizeof(v->cause), "%s", passed ? "" : cause);
	hf_verification_postpone(h, t, now);
}
