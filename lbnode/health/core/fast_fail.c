// SPDX-License-Identifier: BSD-2-Clause
/*
 * One machine can be both a balancer node and a backend. If the cluster loses such a node, this
 * module detects the failure of its backend faster. The loss does not prove that the backend is
 * down, since perhaps only syncd, the node's cluster daemon, has exited. But for a few check
 * intervals, less evidence is enough.
 *
 *     the node     its backend
 *     is suspect   is probed at once
 *     has left     is down after one TCP handshake that is refused, or gets no answer
 *     is dead      is down after one failed probe, whose TCP handshake has a short timeout
 *     is back      is checked as usual
 *
 * Resets of the backend's connections, and a change of the active backend, still wait for
 * `failover_delay` (failover_delay.c).
 */
#include <netinet/in.h>
#include <sys/param.h>

#include "lbnode/health/core/internal.h"
#include "lib/config/check_type.h"

/* For how many check intervals fast failing lasts. */
#define FAST_FAIL_INTERVALS 3
/* The maximum timeout of a probe that only tests whether the backend's kernel answers a SYN. Such
 * probes replace a check that only the backend's own node can run
 * (hf_health_probes_host_only()). */
#define HOST_PROBE_TIMEOUT_MS 1000
/* The timeout for a backend whose node has died is the duration of its last probe plus this
 * margin. */
#define HANDSHAKE_MARGIN_MS 250

static uint32_t normal_timeout(const struct hf_health_target *t)
{
	return hf_health_probes_host_only(t) ? MIN(t->rules.timeout, HOST_PROBE_TIMEOUT_MS)
					     : t->rules.timeout;
}

/* Whether the probe starts with a TCP handshake. Only such a probe gets a shorter timeout: a kernel
 * answers a SYN at once, while a busy service may need the full timeout. */
static bool begins_with_handshake(const struct hf_health_target *t)
{
	return hf_health_probes_host_only(t) ||
	       hf_check_traits_of(&t->pool->check).protocol == IPPROTO_TCP;
}

/* Returns the timeout of the target's next probe, in ms. */
uint32_t hf_fast_fail_probe_timeout(const struct hf_health_target *t, struct hf_ms now)
{
	const uint32_t normal = normal_timeout(t);

	if (now.ms >= t->fast_fail_until.ms || !t->has_node_died || !begins_with_handshake(t))
		return normal;
	/* The duration of a failed probe may be a whole timeout, so only that of a passed one is
	 * used. */
	return MIN(normal, (t->check.failures ? 0 : t->probe_duration.ms) + HANDSHAKE_MARGIN_MS);
}

/* Applies the short timeout to the running probe, if there is one (its ID is not 0). An extra
 * probe, which only verifies a changed check after a reload, keeps its timeout. */
static void shorten_probe(struct hf_health_target *t, struct hf_ms now)
{
	const uint32_t timeout = hf_fast_fail_probe_timeout(t, now);

	if (!t->probe.id || t->verification.is_extra_probe || timeout >= t->probe.timeout_ms)
		return;
	t->probe.deadline.ms -= t->probe.timeout_ms - timeout;
	t->probe.timeout_ms = timeout;
}

void hf_fast_fail_on_node_presence(struct hf_health_target *t, enum hf_presence presence,
				   struct hf_ms now)
{
	if (!hf_presence_is_absent(presence)) {
		/* The node is back. If the backend has been silent, probe it now to avert a
		 * failover. */
		t->fast_fail_until.ms = 0;
		if (hf_failover_delay_is_running(t))
			t->check.next_probe = now;
		return;
	}
	/* Probe at once. If the node is merely suspect, do so only for a backend without failures,
	 * since an early probe would speed up a count towards `fall` or `rise`. */
	if (presence != HF_PRESENCE_SUSPECT || t->check.state == HF_RISE_FALL_UP)
		t->check.next_probe = now;
	if (presence == HF_PRESENCE_SUSPECT)
		return;
	t->has_node_died = presence == HF_PRESENCE_DEAD;
	t->fast_fail_until.ms =
		now.ms + FAST_FAIL_INTERVALS * (int64_t)hf_rise_fall_max_period(&t->rules);
	if (hf_config_pool_fails_over(t->pool))
		t->fast_fail_until.ms += t->pool->failover_delay_ms;
	shorten_probe(t, now);
}

/* Returns the rules for counting the probe that has just failed. */
struct hf_rise_fall_rules hf_fast_fail_rules(const struct hf_health_target *t, struct hf_ms now)
{
	const bool is_refused_or_silent =
		hf_cause_mentions_refusal(&t->cause) || t->cause.code == HF_CAUSE_SILENT;
	struct hf_rise_fall_rules rules = t->rules;

	if (now.ms < t->fast_fail_until.ms &&
	    (t->has_node_died || (begins_with_handshake(t) && is_refused_or_silent)))
		rules.fall = 1;
	return rules;
}

/* Handles a probe that timed out after a successful handshake. If its timeout was shortened,
 * discards it, schedules a normal probe, and returns true. */
bool hf_fast_fail_discard_short_probe(struct hf_health_target *t, struct hf_ms now)
{
	if (t->probe.timeout_ms >= normal_timeout(t))
		return false;
	/* The machine has answered the handshake, so it is alive. */
	t->has_node_died = false;
	t->probe.id = 0;
	t->check.next_probe = now;
	return true;
}
