// SPDX-License-Identifier: BSD-2-Clause
/*
 * Restores the entries of the cluster's KV store that this node had saved to disk before a restart.
 * What happens to an entry depends on its class (lib/cluster/kv_kinds.h):
 *
 *     decision               such as an operator's drain; restored even if it has expired
 *     observation            restored with a lowered version, so that running nodes' entries win
 *     transient observation  not restored
 *
 * Verdicts (the health results that the nodes agree on) are transient. A verdict's version is a
 * change counter, so a stale one could overrule that of the running cluster. Saved verdicts
 * therefore go into a private store, `restored_verdicts`. This node assumes that a backend which
 * was down is still down, until its own check passes or the shared store has a verdict.
 */
#include "lbnode/health/core/active.h"
#include "lbnode/health/core/internal.h"

/* For how long after the start saved verdicts apply. Health checks have new results by then. */
#define RESTORED_VERDICT_MS 60000

void hf_health_restore_entry(struct hf_health *h, const struct hf_kv_entry *stored,
			     const struct hf_config *config, struct hf_ms now)
{
	const enum hf_kv_class class = hf_kv_class_of(stored->key[0]);
	struct hf_kv_entry entry = *stored;

	if (class != HF_KV_DECISION && !hf_kv_entry_is_current(stored, hf_health_stamp(h, now)))
		return;
	if (stored->key[0] == HF_KV_VERDICT)
		hf_kv_put(h->restored_verdicts, stored);
	if (class == HF_KV_TRANSIENT_OBSERVATION)
		return;
	/* One kind of decision is lowered too: the preferred backend of a pool without preemption,
	 * where a failover may have happened meanwhile. */
	if (class == HF_KV_OBSERVATION || hf_active_yields_to_live_entry(stored, config))
		entry.version = hf_kv_version_outranked(entry.version);
	hf_health_merge_entries(h, &entry, 1, now);
}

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
