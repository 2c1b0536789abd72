// SPDX-License-Identifier: BSD-2-Clause
/*
 * Keeps the verdicts that this node had saved to disk before a restart.
 *
 * Verdicts (the health results that the nodes agree on) are not restored into the shared store. A
 * verdict's version is a change counter, so a stale one could overrule that of the running cluster.
 * Saved verdicts therefore go into a private store, `restored_verdicts`. This node assumes that a
 * backend which was down is still down, until its own check passes or the shared store has a
 * verdict.
 */
#include "lbnode/health/core/internal.h"

/* For how long after the start saved verdicts apply. Health checks have new results by then. */
#define RESTORED_VERDICT_MS 60000

/* Whether the target (a checked backend) was down before the restart, and the shared store has no
 * verdict on it. If so, *restored is the saved verdict. */
bool hf_restore_was_down(const struct hf_health *h, const struct hf_health_target *t,
			 struct hf_verdict *restored)
{
	if (!hf_kv_count(h->restored_verdicts) || hf_verdict_read(h->store, t->key).incarnation)
		return false;
	*restored = hf_verdict_read(h->restored_verdicts, t->key);
	return !hf_verdict_is_up(restored);
}

/* Discards all saved verdicts once RESTORED_VERDICT_MS has passed. */
void hf_restore_expire_verdicts(struct hf_health *h, struct hf_ms now)
{
	if (now.ms - h->started_at.ms >= RESTORED_VERDICT_MS && hf_kv_count(h->restored_verdicts) &&
	    hf_kv_expire(h->restored_verdicts, HF_STAMP(UINT32_MAX)))
		h->callbacks.on_change(h->context);
}
