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

void hf_health_cancel_probe(struct hf_health *h, struct hf_health_target *t)
{
	if (t->probe.id)
		h->callbacks.cancel_probe(h->callbacks.prober, t - h->targets);
	t->probe.id = 0;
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
	const struct hf_stamp expires = HF_STAMP(hf_shared_stamp(h->shared, now).tenths + ttl);

	hf_shared_publish(h->shared, hf_member_kv_entry(&key, body, length, expires), now);
}

void hf_health_publish_verdict(struct hf_health *h, uint64_t key, const struct hf_verdict *verdict,
			       struct hf_stamp stamp)
{
	struct hf_health_kv_buf buf;

	hf_verdict_build(&buf, key, verdict, stamp);
	hf_shared_put_and_send(h->shared, &buf.entry);
}

/* Whether the entry exists and has more than half of its TTL left, so that it needs no refresh. */
bool hf_health_is_entry_fresh(const struct hf_kv_entry *entry, struct hf_stamp stamp)
{
	return entry && entry->expires.tenths > stamp.tenths + MEMBER_ENTRY_TTL / 2;
}

/* Whether this node's own result has differed from the verdict for longer than the other nodes need
 * to reach the same result. */
bool hf_health_disagrees_with_verdict(const struct hf_health_target *t,
				      const struct hf_verdict *verdict, struct hf_stamp stamp)
{
	const uint32_t checks = t->rules.fall > t->rules.rise ? t->rules.fall : t->rules.rise;
	const uint32_t grace =
		checks * hf_rise_fall_max_period(&t->rules) / HF_STAMP_MS + HF_STAMPS_PER_SECOND;

	return hf_rise_fall_is_up(&t->check) != hf_verdict_is_up(verdict) &&
	       hf_stamp_age(t->result_since, stamp).tenths > grace &&
	       hf_stamp_age(verdict->since, stamp).tenths > grace;
}

/* Within an interval and a second, it is too early to blame this node: if the backend is at fault,
 * the other nodes' checks are about to fail too. */
bool hf_health_keeps_failing_here(const struct hf_health *h, const struct hf_health_target *t,
				  struct hf_ms now)
{
	const uint32_t grace = (hf_rise_fall_max_period(&t->rules) + 1000) / HF_STAMP_MS;

	return hf_stored_verdict_is_up(h->store, t->key) && !hf_rise_fall_is_up(&t->check) &&
	       hf_stamp_age(t->result_since, hf_shared_stamp(h->shared, now)).tenths > grace;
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

const struct hf_health_summary *hf_health_summary(const struct hf_health *h)
{
	return &h->summary;
}
