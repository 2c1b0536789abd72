// SPDX-License-Identifier: BSD-2-Clause
/* This node's copy of the cluster's key-value (KV) store, the cluster's clock and this node's ID.
 * An entry enters the store in one of three ways: this node publishes it, it is merged from another
 * node, or it is restored from disk. */
#include "lbnode/cluster/core/shared_state.h"

#include <stdlib.h>

struct hf_shared_state {
	struct hf_shared_callbacks callbacks;
	const struct hf_shared_subscriber *subscriber;
	void *subscriber_context;
	struct hf_kv_store *store;
	uint64_t self_id;
	struct hf_stamp stamp_base; /* the cluster's clock at the local time stamp_base_at */
	struct hf_ms stamp_base_at;
	bool has_cluster_clock;	      /* false: stamps come from this node's own wall clock */
	struct hf_ms clock_jumped_at; /* when the clock last jumped, or else this node started */
};

struct hf_shared_state *hf_shared_new(const struct hf_shared_callbacks *callbacks, uint64_t seed,
				      struct hf_stamp stamp, struct hf_ms now)
{
	struct hf_shared_state *s = malloc(sizeof(*s));

	if (!s)
		return NULL;
	*s = (struct hf_shared_state){
		.callbacks = *callbacks,
		.store = hf_kv_store_new(seed),
		.self_id = HF_KV_UNKNOWN_AUTHOR,
		.stamp_base = stamp,
		.stamp_base_at = now,
		.clock_jumped_at = now,
	};
	if (s->store)
		return s;
	free(s);
	return NULL;
}

void hf_shared_delete(struct hf_shared_state *s)
{
	if (s)
		hf_kv_store_free(s->store);
	free(s);
}

void hf_shared_subscribe(struct hf_shared_state *s, const struct hf_shared_subscriber *subscriber,
			 void *context)
{
	s->subscriber = subscriber;
	s->subscriber_context = context;
}

void hf_shared_set_self_id(struct hf_shared_state *s, uint64_t id)
{
	s->self_id = id;
}

uint64_t hf_shared_self_id(const struct hf_shared_state *s)
{
	return s->self_id;
}

struct hf_stamp hf_shared_stamp(const struct hf_shared_state *s, struct hf_ms now)
{
	return HF_STAMP(s->stamp_base.tenths + (now.ms - s->stamp_base_at.ms) / HF_STAMP_MS);
}

uint64_t hf_shared_version_now(const struct hf_shared_state *s, struct hf_ms now)
{
	return hf_stamp_to_ms(hf_shared_stamp(s, now)) +
	       (now.ms - s->stamp_base_at.ms) % HF_STAMP_MS;
}

void hf_shared_set_clock(struct hf_shared_state *s, struct hf_stamp clock, struct hf_ms now)
{
	const struct hf_stamp old = hf_shared_stamp(s, now);
	const bool is_first = !s->has_cluster_clock;

	if (!clock.tenths)
		return;
	s->stamp_base = clock;
	s->stamp_base_at = now;
	s->has_cluster_clock = true;
	if (llabs((int64_t)clock.tenths - old.tenths) <= HF_CLOCK_JUMP)
		return;
	s->clock_jumped_at = now;
	s->subscriber->on_clock_jump(s->subscriber_context, old, is_first, now);
	s->callbacks.on_change(s->callbacks.context);
}

bool hf_shared_is_clock_trusted(const struct hf_shared_state *s, struct hf_ms now)
{
	return now.ms - s->clock_jumped_at.ms >= HF_CLOCK_TRUST_MS;
}

const struct hf_kv_store *hf_shared_store(const struct hf_shared_state *s)
{
	return s->store;
}

enum hf_kv_put_result hf_shared_put(struct hf_shared_state *s, const struct hf_kv_entry *entry)
{
	return hf_kv_put(s->store, entry);
}

enum hf_kv_put_result hf_shared_put_and_send(struct hf_shared_state *s,
					     const struct hf_kv_entry *entry)
{
	const enum hf_kv_put_result result = hf_kv_put(s->store, entry);

	if (result == HF_KV_PUT_STORED)
		s->callbacks.send(s->callbacks.context, entry);
	return result;
}

static bool is_decision(const struct hf_kv_entry *entry)
{
	return hf_kv_class_of(entry->key[0]) == HF_KV_DECISION;
}

void hf_shared_publish(struct hf_shared_state *s, struct hf_kv_entry entry, struct hf_ms now)
{
	const struct hf_kv_entry *old = hf_kv_find(s->store, entry.key, entry.key_length);

	if (!entry.version) {
		entry.author = s->self_id;
		entry.version =
			hf_kv_version_after(old ? old->version : 0, hf_shared_version_now(s, now));
	}
	if (hf_shared_put_and_send(s, &entry) == HF_KV_PUT_STORED && is_decision(&entry))
		s->callbacks.on_change(s->callbacks.context);
}

/* Merges a received entry into the store, and returns whether it is new. Expired entries are
 * ignored, except overrides: an expired override must still replace older ones. */
static bool merge_entry(struct hf_shared_state *s, const struct hf_kv_entry *entry,
			struct hf_ms now)
{
	const struct hf_stamp stamp = hf_shared_stamp(s, now);

	if (hf_kv_is_override(entry->key[0]))
		return hf_kv_entry_has_valid_version(entry, stamp) &&
		       s->subscriber->merge_override(s->subscriber_context, entry, now);
	return hf_kv_entry_is_current(entry, stamp) &&
	       hf_kv_put(s->store, entry) == HF_KV_PUT_STORED;
}

void hf_shared_merge(struct hf_shared_state *s, const struct hf_kv_entry *entries, uint32_t count,
		     struct hf_ms now)
{
	bool has_changed = false;

	for (const struct hf_kv_entry *entry = entries; entry < entries + count; entry++) {
		const bool is_new_key = !hf_kv_find(s->store, entry->key, entry->key_length);

		if (!merge_entry(s, entry, now))
			continue;
		has_changed |= is_decision(entry);
		has_changed |=
			s->subscriber->on_merged(s->subscriber_context, entry, is_new_key, now);
	}
	if (has_changed)
		s->callbacks.on_change(s->callbacks.context);
}

/*
 * What happens to an entry from disk depends on its class (lib/cluster/kv_kinds.h):
 *
 *     decision               such as an operator's drain; restored even if it has expired
 *     observation            restored with a lowered version, so that running nodes' entries win
 *     transient observation  not restored
 */
void hf_shared_restore(struct hf_shared_state *s, const struct hf_kv_entry *stored,
		       const struct hf_config *config, struct hf_ms now)
{
	const enum hf_kv_class class = hf_kv_class_of(stored->key[0]);
	struct hf_kv_entry entry = *stored;
	bool is_outranked;

	if (class != HF_KV_DECISION && !hf_kv_entry_is_current(stored, hf_shared_stamp(s, now)))
		return;
	is_outranked = s->subscriber->on_restore(s->subscriber_context, stored, config);
	if (class == HF_KV_TRANSIENT_OBSERVATION)
		return;
	if (class == HF_KV_OBSERVATION || is_outranked)
		entry.version = hf_kv_version_outranked(entry.version);
	hf_shared_merge(s, &entry, 1, now);
}

uint32_t hf_shared_expire(struct hf_shared_state *s, struct hf_ms now)
{
	return hf_kv_expire(s->store, hf_shared_stamp(s, now));
}

static void publish_for_access(void *shared, struct hf_kv_entry entry, struct hf_ms now)
{
	hf_shared_publish(shared, entry, now);
}

struct hf_kv_access hf_shared_access(struct hf_shared_state *s, struct hf_ms now)
{
	return (struct hf_kv_access){
		.store = s->store,
		.self_id = s->self_id,
		.stamp = hf_shared_stamp(s, now),
		.now = now,
		.publish = publish_for_access,
		.context = s,
	};
}
