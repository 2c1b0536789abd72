// SPDX-License-Identifier: BSD-2-Clause
/*
 * Gives a slow start to a backend that discovery has added, or whose drain has ended. It may have
 * restarted meanwhile, although no check has found it down.
 *
 * All nodes must use the same weights, so they publish the start in the KV store. The entry's body
 * is that stamp, or empty once the backend is removed.
 */
#include "lbnode/health/core/internal.h"

/* In tenths of a second: how much later than the first node another node may learn of the member.
 * The entry outlives the slow start by this time, so that such a node does not begin another. */
#define LAG_MAX (600 * HF_STAMPS_PER_SECOND)
/* A member that served within this time needs no slow start when it is listed again. */
#define RECOVERY_MS 60000

struct hf_stamp hf_slow_start_read(const struct hf_health *h, const struct hf_config_pool *pool,
				   uint64_t member)
{
	const struct hf_kv_entry *entry =
		pool->slow_start_ms ? hf_member_kv_find(h->store, HF_KV_SLOW_START, member, 0)
				    : NULL;
	struct hf_stamp start = HF_STAMP(0);

	if (entry && entry->body_length >= sizeof(start))
		memcpy(&start, entry->body, sizeof(start));
	return start;
}

static void publish_start(struct hf_health *h, const struct hf_config_pool *pool, uint64_t member,
			  bool is_removed, struct hf_ms now)
{
	const struct hf_stamp start = hf_shared_stamp(h->shared, now);

	hf_health_publish_member_entry(h, (struct hf_member_kv_key){ HF_KV_SLOW_START, member, 0 },
				       &start, is_removed ? 0 : sizeof(start),
				       pool->slow_start_ms / HF_STAMP_MS + LAG_MAX, now);
}

/* Whether the member has recently served although the registry did not list it, as happens while
 * the registry has an outage. It has not restarted then, and needs no slow start when it is listed
 * again. */
static bool has_served_recently(const struct hf_health *h, const struct hf_health_target *t,
				struct hf_ms now)
{
	return t->last_unlisted_use.ms && now.ms - t->last_unlisted_use.ms < RECOVERY_MS &&
	       hf_stored_verdict_is_up(h->store, t->key);
}

static void on_member_added_or_removed(struct hf_health *h, const struct hf_config_pool *pool,
				       const struct hf_pool_member *m, struct hf_ms now)
{
	const uint64_t key = hf_health_key(pool->name, m->identity);
	const bool is_published = hf_slow_start_read(h, pool, key).tenths;
	struct hf_health_target *t = hf_health_lookup_target(h, key);

	/* A removed member needs an update only if it has a start time to clear. An added member
	 * needs one only if it has no start time yet, and has not served recently. */
	if (m->is_removed ? !is_published : is_published || (t && has_served_recently(h, t, now)))
		return;
	publish_start(h, pool, key, m->is_removed, now);
	if (t)
		t->awaits_slow_start = !m->is_removed;
}

void hf_slow_start_on_members_set(struct hf_health *h, const struct hf_pool_members *pool,
				  struct hf_ms now)
{
	for (uint32_t i = 0; pool->config->slow_start_ms && i < hf_members_total(pool); i++)
		if (pool->member[i].is_just_added_or_removed)
			on_member_added_or_removed(h, pool->config, &pool->member[i], now);
}

/* Begins the slow start anew when the member is first up, which may be long after it was listed or
 * undrained. */
void hf_slow_start_update(struct hf_health *h, struct hf_health_target *t, struct hf_ms now)
{
	if (!t->awaits_slow_start || t->pending.reason ||
	    !hf_stored_verdict_is_up(h->store, t->key))
		return;
	t->awaits_slow_start = false;
	publish_start(h, t->pool, t->key, false, now);
	h->callbacks.on_change(h->context);
}
