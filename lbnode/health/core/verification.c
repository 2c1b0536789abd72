// SPDX-License-Identifier: BSD-2-Clause
/*
 * Finds out whether a check that a reload has added or changed passes on this node. A canary needs
 * that: it may not be among the backend's checkers, these may have the former check, and the next
 * regular probe may be a whole interval away.
 *
 * So the node makes **extra probes** until one passes. They count for no opinion or verdict, and
 * give way to regular probes, so `fall`, `rise` and the interval keep their meaning.
 */
#include <stdio.h>

#include "lbnode/health/core/internal.h"
#include "lib/config/digest.h"

/* All in ms. */
#define FIRST_WITHIN  1000  /* first probes are spread */
#define RETRY_AFTER   1000  /* a failure */
#define RETRY_FOR     20000 /* as long as a canary waits */
#define DISCOVERY_LAG 30000 /* members that appear so soon may be due to the reload */

uint64_t hf_health_check_digest(const struct hf_health_target *t)
{
	const uint64_t settings = hf_config_check_digest(&t->pool->check);
	const uint64_t others =
		(uint64_t)t->rules.timeout << 32 | t->member->port << 1 | t->pool->check.names_port;

	return (settings ^ t->key ^ others) ?: 1;
}

void hf_verification_init(struct hf_health *h, struct hf_health_target *t,
			  struct hf_health_target *former, struct hf_ms now)
{
	const bool follows_reload = h->reloaded.ms && now.ms - h->reloaded.ms < DISCOVERY_LAG;

	if (t->member->is_removed)
		return;
	if (former && !t->is_listed_again &&
	    hf_health_check_digest(former) == hf_health_check_digest(t)) {
		t->verification = former->verification;
		if (former->probe && former->verification.is_extra_probe) {
			t->probe = former->probe;
			t->until = former->until;
			t->patience = former->patience;
			former->probe = 0;
		}
	} else if (follows_reload) {
		t->verification = (struct hf_verification){
			.state = HF_VERIFICATION_AWAITED,
			.next = HF_MS(now.ms + t->key % FIRST_WITHIN),
			.until = HF_MS(now.ms + RETRY_FOR),
			.is_stale_probe = t->probe,
		};
	}
}

struct hf_ms hf_verification_next_probe(const struct hf_health_target *t)
{
	const struct hf_verification *v = &t->verification;
	const bool is_retried = v->state == HF_VERIFICATION_FAILED && v->next.ms < v->until.ms;

	if (hf_health_checks_only_host(t) || (v->state != HF_VERIFICATION_AWAITED && !is_retried))
		return HF_MS(HF_NEVER);
	return v->next;
}

void hf_verification_postpone(struct hf_health *h, struct hf_health_target *t, struct hf_ms now)
{
	t->verification.next.ms = now.ms + RETRY_AFTER;
	hf_schedule_wake(h, now); /* another extra probe may have waited for room */
}

void hf_verification_handle_result(struct hf_health *h, struct hf_health_target *t, bool good,
				   const char *cause, struct hf_ms now)
{
	struct hf_verification *v = &t->verification;

	if (v->state == HF_VERIFICATION_NONE || v->state == HF_VERIFICATION_PASSED ||
	    v->is_stale_probe || hf_health_checks_only_host(t))
		return;
	v->state = good ? HF_VERIFICATION_PASSED : HF_VERIFICATION_FAILED;
	v->failures += !good;
	snprintf(v->cause, sizeof(v->cause), "%s", good ? "" : cause);
	hf_verification_postpone(h, t, now);
}
