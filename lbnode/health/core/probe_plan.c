// SPDX-License-Identifier: BSD-2-Clause
/* Turns what is known of a server into results of probes, which then count like any others. */
#include <string.h>

#include "lbnode/health/core/internal.h"

/* Returns when an undrain happened for which the server must be observed again, or 0. */
static struct hf_ms find_recent_undrain(const struct hf_health_target *t, struct hf_ms now)
{
	return HF_MS(t->pending.reason == HF_REASON_RETURNED && now.ms < t->fast_retry_until.ms
			     ? t->fast_retry_until.ms - FAST_RETRY_MS
			     : 0);
}

void hf_server_observe(struct hf_health *h, struct hf_health_target *t, struct hf_ms now)
{
	const struct hf_server_view old = t->server;

	t->server = h->callbacks.observe_server(h->context, t, find_recent_undrain(t, now));
	/* Weights depend on it only for a backend that is down. */
	if (memcmp(&old, &t->server, sizeof(old)) != 0 && !hf_health_is_up_here(h, t->key, now))
		h->callbacks.on_change(h->context);
}

bool hf_server_is_at_rest(const struct hf_health *h, const struct hf_health_target *t,
			  struct hf_ms now)
{
	struct hf_verdict verdict;

	if (t->pool->check.type || t->server.state >= HF_SERVER_CLOSED || t->pending.reason ||
	    t->has_just_joined || now.ms < t->reference_until.ms)
		return false;
	verdict = hf_verdict_read(h->store, t->key);
	return hf_verdict_is_up(&verdict) && !hf_restore_was_down(h, t, &verdict) &&
	       (!t->is_checked_here || t->check.state == HF_RISE_FALL_UP) &&
	       !hf_vote_read(h->store, t->key, hf_shared_self_id(h->shared)).exists;
}

/* Without evidence of its own, a node agrees with the nodes that had some. */
static enum hf_probe_plan adopt_verdict(const struct hf_health *h, const struct hf_health_target *t,
					struct hf_cause *cause)
{
	const struct hf_verdict verdict = hf_verdict_read(h->store, t->key);

	*cause = verdict.cause;
	return hf_verdict_is_about_server(&verdict) ? HF_PROBE_FAILS : HF_PROBE_PASSES;
}

enum hf_probe_plan hf_server_plan_probe(const struct hf_health *h, const struct hf_health_target *t,
					struct hf_cause *cause, struct hf_ms now)
{
	const struct hf_config_check *check = &t->pool->check;
	const enum hf_server_state state = t->server.state;

	if (state == HF_SERVER_AWAITED &&
	    (!check->type || check->needs_lbhost || find_recent_undrain(t, now).ms))
		return HF_PROBE_WAITS;
	if (state == HF_SERVER_SILENT && check->needs_lbhost)
		*cause = hf_cause_make(HF_CAUSE_SILENT, " from lbhost through the tunnel");
	else if (check->type && check->type != HF_CONFIG_CHECK_LBHOST)
		return HF_PROBE_IS_SENT;
	else if (state == HF_SERVER_SILENT)
		*cause = hf_cause_make(HF_CAUSE_HOST_SILENT, "");
	else if (state == HF_SERVER_LACKS_PROXY)
		*cause = hf_cause_make(HF_CAUSE_NO_PROXY, "");
	else
		return state == HF_SERVER_UNKNOWN ? adopt_verdict(h, t, cause) : HF_PROBE_PASSES;
	return HF_PROBE_FAILS;
}
