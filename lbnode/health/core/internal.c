// SPDX-License-Identifier: BSD-2-Clause
/*
 * The functions that all other files of the health checker use, and the queries of health.h that
 * only read its state. A **target** is a backend with a health check. The nodes agree on its
 * **verdict**, up or down. An **override** is an operator's drain, disable or weight.
 */
#include "lbnode/health/core/internal.h"

#include <stdlib.h>

#include "lib/base/format.h"

/* Returns 31 pseudo-random bits from a linear congruential generator. */
uint32_t hf_health_random(struct hf_health *h)
{
	h->rand_state = h->rand_state * 6364136223846793005ULL + 1442695040888963407ULL;
	return h->rand_state >> 33;
}

int hf_health_compare_targets(const void *a, const void *b)
{
	const struct hf_health_target *left = a, *right = b;

	return (left->key > right->key) - (left->key < right->key);
}

struct hf_health_target *hf_health_lookup_target(const struct hf_health *h, uint64_t key)
{
	const struct hf_health_target needle = { .key = key };

	return h->target_count ? bsearch(&needle, h->targets, h->target_count, sizeof(needle),
					 hf_health_compare_targets)
			       : NULL;
}

bool hf_health_is_member_checked(const struct hf_pool_members *pool, uint32_t i)
{
	return pool->config->check.type && !pool->member[i].is_unchecked;
}

void hf_health_cancel_probe(struct hf_health *h, struct hf_health_target *t)
{
	if (t->probe_id)
		h->callbacks.cancel_probe(h->context, t - h->targets);
	t->probe_id = 0;
}

/* Returns when the member with this key last left its pool, or 0 if it has not done so recently. */
struct hf_stamp hf_health_departure_time(const struct hf_health *h, uint64_t key)
{
	struct hf_stamp last = HF_STAMP(0);

	for (uint32_t i = 0; i < DEPARTURES_MAX; i++)
		if (h->departures[i].key == key && h->departures[i].at.tenths > last.tenths)
			last = h->departures[i].at;
	return last;
}

/* Makes the next tick happen at `at` or earlier. */
void hf_health_wake_at(struct hf_health *h, struct hf_ms at)
{
	if (at.ms < h->deadline.ms)
		h->deadline = at;
}

/* Has all votes evaluated again in the next tick, which is due at once. */
void hf_health_review_votes(struct hf_health *h, struct hf_ms now)
{
	h->withheld_review_at = now;
	hf_health_wake_at(h, now);
}

/* Schedules a tick for the next step of a slow start, unless none is due (UINT32_MAX). `stamp` is
 * the time on the cluster's clock, in tenths of a second. */
void hf_health_wake_for_weights(struct hf_health *h, struct hf_stamp stamp, struct hf_ms now)
{
	if (h->next_weight_change.tenths != UINT32_MAX)
		hf_health_wake_at(
			h, HF_MS(now.ms + (int64_t)(h->next_weight_change.tenths - stamp.tenths) *
						  HF_STAMP_MS));
}

const struct hf_override *hf_health_find_node_drain(const struct hf_health *h, const char *node)
{
	return hf_override_index_find(&h->overrides, HF_FORMAT(HF_HOLD_NODE "%s", node), 0, NULL);
}

static const struct hf_override *find_by_name(const struct hf_health *h, const char *pool,
					      const char *backend, uint64_t server,
					      const struct hf_override *best)
{
	best = hf_override_index_find(&h->overrides, HF_FORMAT("%s/%s", pool, backend), server,
				      best);
	return hf_override_index_find(&h->overrides, HF_FORMAT("+/%s", backend), server, best);
}

struct hf_override hf_health_find_override(const struct hf_health *h, const char *pool,
					   const struct hf_pool_member *member)
{
	const uint64_t server = hf_backend_address_hash(&member->address);
	const struct hf_override *found =
		h->overrides.count ? find_by_name(h, pool, member->name, server, NULL) : NULL;

	return found ? *found : (struct hf_override){ .action = HF_OVERRIDE_NONE };
}

void hf_health_publish_member_entry(struct hf_health *h, struct hf_member_kv_key key,
				    const void *body, uint16_t length, uint32_t ttl,
				    struct hf_ms now)
{
	const struct hf_kv_entry entry = {
		.key = (const uint8_t *)&key,
		.key_length = hf_member_kv_key_length(&key),
		.body = body,
		.body_length = length,
		.expires = HF_STAMP(hf_shared_stamp(h->shared, now).tenths + ttl),
	};

	hf_shared_publish(h->shared, entry, now);
}

/* Whether the entry exists and has more than half of its TTL left, so that it needs no refresh. */
bool hf_health_is_entry_fresh(const struct hf_kv_entry *entry, struct hf_stamp stamp)
{
	return entry && entry->expires.tenths > stamp.tenths + MEMBER_ENTRY_TTL / 2;
}

bool hf_health_is_locally_up(const struct hf_health_target *t)
{
	return hf_rise_fall_is_up(&t->check);
}

/* Whether this node has lost all other nodes, and no backend has answered since. */
bool hf_health_has_lost_cluster(const struct hf_health *h)
{
	return h->isolation.nodes_before_loss && h->isolation.node_count == 1;
}

/* Whether this node's own result has differed from the verdict for longer than the other nodes need
 * to reach the same result. */
bool hf_health_disagrees_with_verdict(const struct hf_health_target *t,
				      const struct hf_verdict *verdict, struct hf_stamp stamp)
{
	const uint32_t checks = t->rules.fall > t->rules.rise ? t->rules.fall : t->rules.rise;
	const uint32_t grace =
		checks * hf_rise_fall_max_period(&t->rules) / HF_STAMP_MS + HF_STAMPS_PER_SECOND;

	return hf_health_is_locally_up(t) != hf_verdict_is_up(verdict) &&
	       hf_stamp_age(t->result_since, stamp).tenths > grace &&
	       hf_stamp_age(verdict->since, stamp).tenths > grace;
}

/* Whether this node's check has failed for at most an interval and a second. That is too early to
 * blame this node: if the backend is at fault, the other nodes' checks are about to fail too. */
static bool has_just_failed(const struct hf_health_target *t, struct hf_stamp stamp)
{
	return hf_stamp_age(t->result_since, stamp).tenths <=
	       hf_rise_fall_max_period(&t->rules) * HF_STAMPS_PER_SECOND / 1000 +
		       HF_STAMPS_PER_SECOND;
}

/* Whether this node's check keeps failing although the cluster finds the backend up. */
bool hf_health_keeps_failing_here(const struct hf_health *h, const struct hf_health_target *t,
				  struct hf_ms now)
{
	const struct hf_verdict verdict = hf_verdict_read(h->store, t->key);

	return hf_verdict_is_up(&verdict) && !hf_health_is_locally_up(t) &&
	       !has_just_failed(t, hf_shared_stamp(h->shared, now));
}

struct hf_ms hf_health_last_override_time(const struct hf_health *h)
{
	return h->last_override_time;
}

uint32_t hf_health_target_count(const struct hf_health *h)
{
	return h->target_count;
}

const struct hf_health_target *hf_health_target(const struct hf_health *h, uint32_t target)
{
	return &h->targets[target];
}

const struct hf_health_target *hf_health_find_target(const struct hf_health *h, uint64_t key)
{
	return hf_health_lookup_target(h, key);
}

const struct hf_health_counters *hf_health_counters(const struct hf_health *h)
{
	return &h->counters;
}
