// SPDX-License-Identifier: BSD-2-Clause
/*
 * Selects a backend's **checkers**: the up to three nodes that run its health checks. They are the
 * nodes with the highest scores by rendezvous hashing, so normally all nodes select the same ones
 * without any messages.
 *
 * But a node can check only the members (backends) that it has in its own pool. While a pool
 * differs between nodes, they find suitable checkers through the key-value (KV) store that all
 * nodes replicate:
 *  - Each node publishes a **request** for checkers for each of its members. The entry that
 *    announces a removed member also counts as a request.
 *  - A node that would be a checker, but lacks that member, answers with a **refusal**
 *    (HF_KV_LACKS_BACKEND). The node with the next highest score then takes its place.
 *
 * A `member_key` is the hash that identifies a member on all nodes.
 */
#include "lbnode/health/core/internal.h"

bool hf_checkers_are_requested(const struct hf_health *h, uint64_t member_key)
{
	return hf_member_kv_find(h->store, HF_KV_CHECKER_REQUEST, member_key, 0) ||
	       hf_member_kv_find(h->store, HF_KV_REMOVED_BACKEND, member_key, 0);
}

/* Returns the node's refusal to check the member, or NULL. A refusal's body is one byte, or empty
 * once it is withdrawn. */
static const struct hf_kv_entry *find_refusal(const struct hf_health *h, uint64_t member_key,
					      uint64_t node)
{
	const struct hf_kv_entry *entry =
		hf_member_kv_find(h->store, HF_KV_LACKS_BACKEND, member_key, node);

	return entry && entry->body_length ? entry : NULL;
}

/* Fills in the member's checkers, and returns their number. Skips other nodes that have refused to
 * check the member because they lack it. Also skips nodes that lack contact with its pool, unless
 * all do. `pool` is NULL if this node lacks the member. */
static uint32_t select_checkers(const struct hf_health *h, uint64_t member_key,
				const struct hf_pool_health *pool,
				uint64_t checkers[HF_CHECKERS_MAX])
{
	const bool is_requested =
		h->has_checker_requests && hf_checkers_are_requested(h, member_key);
	uint64_t nodes[HF_HEALTH_NODES_MAX], in_contact[HF_HEALTH_NODES_MAX];
	uint32_t count = 0, contact_count = 0;

	for (const uint64_t *node = h->nodes; node < h->nodes + h->node_count; node++) {
		if (is_requested && *node != hf_shared_self_id(h->shared) &&
		    find_refusal(h, member_key, *node))
			continue;
		nodes[count++] = *node;
		if (pool && !hf_contact_is_lacking(h, *node, pool))
			in_contact[contact_count++] = *node;
	}
	return contact_count ? hf_checkers_by_score(in_contact, contact_count, member_key, checkers)
			     : hf_checkers_by_score(nodes, count, member_key, checkers);
}

/* Fills in the target's checkers, and returns their number. With `through: local`, the backend's
 * own node is the only checker while it is in the cluster. */
uint32_t hf_checkers_find(const struct hf_health *h, const struct hf_health_target *t,
			  uint64_t checkers[HF_CHECKERS_MAX])
{
	if (hf_health_is_self_checked(t)) {
		checkers[0] = hf_shared_self_id(h->shared);
		return 1;
	}
	checkers[0] = hf_health_probes_host_only(t) ? hf_self_checker_read(h->store, t->key) : 0;
	for (uint32_t i = 0; checkers[0] && i < h->node_count; i++)
		if (h->nodes[i] == checkers[0])
			return 1;
	return select_checkers(h, t->key, t->pool_health, checkers);
}

static bool is_checker(const struct hf_health *h, uint64_t member_key)
{
	uint64_t checkers[HF_CHECKERS_MAX];

	for (uint32_t i = select_checkers(h, member_key, NULL, checkers); i-- > 0;)
		if (checkers[i] == hf_shared_self_id(h->shared))
			return true;
	return false;
}

/* Publishes or refreshes a refusal if this node would be a checker of a member that it lacks.
 * Withdraws the refusal once it has the member. */
static void answer_request(struct hf_health *h, uint64_t member_key, struct hf_ms now)
{
	const struct hf_member_kv_key key = { HF_KV_LACKS_BACKEND, member_key,
					      hf_shared_self_id(h->shared) };
	const struct hf_kv_entry *refusal =
		find_refusal(h, member_key, hf_shared_self_id(h->shared));

	/* This node has the member if it has a target (health check state) for it. */
	if (hf_health_lookup_target(h, member_key)) {
		if (refusal)
			hf_health_publish_member_entry(h, key, "", 0, MEMBER_ENTRY_TTL, now);
	} else if (h->is_configured &&
		   !hf_health_is_entry_fresh(refusal, hf_shared_stamp(h->shared, now)) &&
		   is_checker(h, member_key)) {
		hf_health_publish_member_entry(h, key, "\1", 1, MEMBER_ENTRY_TTL, now);
	}
}

/* Handles a received KV entry. Another node's refusal may make this node a checker, so this node
 * may have to refuse too. */
void hf_checkers_handle_entry(struct hf_health *h, const struct hf_kv_entry *entry,
			      struct hf_ms now)
{
	struct hf_member_kv_key key;

	if (hf_member_kv_key_parse(entry, HF_KV_LACKS_BACKEND, &key) &&
	    hf_checkers_are_requested(h, key.member))
		answer_request(h, key.member, now);
}

/* Fills `keys` with the keys of the members for which checkers are requested, and returns their
 * number. There are up to MEMBER_ENTRIES_MAX requests, and as many entries about removed
 * members. */
static uint32_t list_requests(const struct hf_health *h, uint64_t keys[2 * MEMBER_ENTRIES_MAX])
{
	const struct hf_kv_entry *entry;
	struct hf_member_kv_key key;
	uint32_t count = 0;

	for (uint64_t cursor = 0;
	     count < 2 * MEMBER_ENTRIES_MAX && (entry = hf_kv_next(h->store, &cursor));)
		if (hf_member_kv_key_parse(entry, HF_KV_CHECKER_REQUEST, &key) ||
		    hf_member_kv_key_parse(entry, HF_KV_REMOVED_BACKEND, &key))
			keys[count++] = key.member;
	return count;
}

/* Publishes or refreshes requests for the members of pools that may differ between nodes. `count`
 * is the number of requests already in the KV store. */
static void publish_requests(struct hf_health *h, uint32_t count, struct hf_ms now)
{
	for (uint32_t i = 0; i < h->target_count; i++) {
		const struct hf_health_target *t = &h->targets[i];
		const struct hf_member_kv_key key = { HF_KV_CHECKER_REQUEST, t->key, 0 };
		const struct hf_kv_entry *existing;

		if (!t->pool_health->members->may_differ || t->member->is_removed)
			continue;
		existing = hf_member_kv_find(h->store, key.kind, key.member, 0);
		/* Skip a request that needs no refresh yet, and a new one beyond the limit. */
		if (hf_health_is_entry_fresh(existing, hf_shared_stamp(h->shared, now)) ||
		    (!existing && count++ >= MEMBER_ENTRIES_MAX))
			continue;
		hf_health_publish_member_entry(h, key, "", 0, MEMBER_ENTRY_TTL, now);
	}
}

void hf_checkers_tick(struct hf_health *h, struct hf_ms now)
{
	uint64_t keys[2 * MEMBER_ENTRIES_MAX];
	const uint32_t count = list_requests(h, keys);

	h->has_checker_requests = count;
	for (uint32_t i = 0; i < count; i++)
		answer_request(h, keys[i], now);
	publish_requests(h, count, now);
}
