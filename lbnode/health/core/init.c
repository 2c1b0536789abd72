// SPDX-License-Identifier: BSD-2-Clause
/* Creates the health checker, and connects it to the cluster's shared state: it reacts to entries
 * of the key-value (KV) store that arrive or are restored, and to jumps of the cluster's clock. */
#include <stdlib.h>

#include "lbnode/health/core/active.h"
#include "lbnode/health/core/internal.h"

/* Handles an entry from another node. Returns whether it can affect weights. */
static bool on_entry_merged(void *context, const struct hf_kv_entry *entry, bool is_new_key,
			    struct hf_ms now)
{
	struct hf_health *h = context;
	struct hf_health_target *t;
	struct hf_member_kv_key key;

	hf_checkers_handle_entry(h, entry, now);
	if (hf_kv_is_override(entry->key[0]) || hf_is_active_entry(entry))
		h->summary.last_override_time = now;
	if (!hf_member_kv_key_parse(entry, HF_KV_VERDICT, &key) &&
	    !hf_member_kv_key_parse(entry, HF_KV_VOTE, &key))
		return entry->key[0] == HF_KV_WEIGHT || entry->key[0] == HF_KV_SLOW_START ||
		       entry->key[0] == HF_KV_FACTOR ||
		       (entry->key[0] == HF_KV_FACTOR_LEADER && is_new_key) ||
		       (entry->key[0] == HF_KV_REMOVED_BACKEND && is_new_key);
	t = hf_health_lookup_target(h, key.member);
	if (t)
		hf_voting_update(h, t, now);
	return true;
}

static bool merge_override(void *health, const struct hf_kv_entry *entry, struct hf_ms now)
{
	return hf_overrides_merge(health, entry, now);
}

/* Handles an entry from disk. One kind of decision yields to any live entry: the preferred backend
 * of a pool without preemption, where a failover may have happened meanwhile. */
static bool on_entry_restored(void *health, const struct hf_kv_entry *entry,
			      const struct hf_config *config)
{
	if (entry->key[0] == HF_KV_VERDICT)
		hf_kv_put(((struct hf_health *)health)->restored_verdicts, entry);
	return hf_active_yields_to_live_entry(entry, config);
}

/* Shifts the times in overrides and verdicts with the clock. */
static void on_clock_jump(void *context, struct hf_stamp from, bool is_first, struct hf_ms now)
{
	struct hf_health *h = context;

	/* No override was dated by this node's own wall clock, so when the cluster's clock first
	 * replaces that one, they are shifted by zero. */
	hf_overrides_on_clock_jump(h, is_first ? hf_shared_stamp(h->shared, now) : from, now);
	hf_voting_on_clock_jump(h, from, now);
}

static const struct hf_shared_subscriber subscriber = {
	.merge_override = merge_override,
	.on_merged = on_entry_merged,
	.on_restore = on_entry_restored,
	.on_clock_jump = on_clock_jump,
};

struct hf_health *hf_health_new(struct hf_shared_state *shared,
				const struct hf_health_callbacks *callbacks, void *context,
				uint64_t seed, struct hf_ms now)
{
	struct hf_health *h = calloc(1, sizeof(*h));

	if (!h)
		return NULL;
	h->restored_verdicts = hf_kv_store_new(seed);
	if (!h->restored_verdicts) {
		free(h);
		return NULL;
	}
	h->shared = shared;
	h->store = hf_shared_store(shared);
	h->callbacks = *callbacks;
	h->context = context;
	h->rand_state = seed;
	h->overrides_reviewed_at = hf_shared_stamp(shared, now);
	h->started_at = now;
	h->next_weight_change.tenths = UINT32_MAX;
	h->nodes[0] = hf_shared_self_id(shared);
	h->node_count = 1;
	/* A starting node counts as cut off, until a second node or a backend answers. */
	h->network = (struct hf_own_network){ .nodes_before_loss = 2, .last_backend_reply = now };
	h->withheld_review_at.ms = HF_NEVER;
	h->alone_at.ms = HF_NEVER;
	h->last_housekeeping = h->deadline = now;
	hf_shared_subscribe(shared, &subscriber, h);
	return h;
}

void hf_health_delete(struct hf_health *h)
{
	if (!h)
		return;
	hf_kv_store_free(h->restored_verdicts);
	free(h->targets);
	free(h->pools);
	hf_override_index_free(&h->overrides);
	free(h);
}
