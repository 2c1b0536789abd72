// SPDX-License-Identifier: BSD-2-Clause
/* Stores records (replicated flow table entries) by flow hash, in one open-addressing hash table
 * for each shard. */
#include "syncd/core/record_store.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "syncd/core/random.h"

#define SLOTS_MIN 8
#define SHARD_MAX 32768

/* Node-local flag in a record's key: the record was refreshed at least ESTABLISHED_AFTER after its
 * previous version, so all owners should know the flow, and digests always include it. */
#define ESTABLISHED	  0x80
#define ESTABLISHED_AFTER HF_AGE(3 * HF_STAMPS_PER_SECOND)
/* Node-local flag in a record's key: records with different backends were merged for this flow. */
#define DISPUTED 0x40
/* A record older than this has missed a refresh, and expires within 30 s. Live flows stay below it,
 * because even an idle flow's record is refreshed each minute, backdated by 100 s. */
#define MISSED_REFRESH_AGE HF_AGE(HF_RECORD_LIFETIME.tenths - 30 * HF_STAMPS_PER_SECOND)

struct hf_record_store *hf_record_store_new(uint64_t capacity)
{
	struct hf_record_store *store = calloc(1, sizeof(*store));

	if (store)
		store->capacity = capacity;
	return store;
}

void hf_record_store_delete(struct hf_record_store *store)
{
	if (!store)
		return;
	for (uint32_t i = 0; i < HF_SHARDS; i++)
		free(store->shards[i].slots);
	free(store);
}

/* Returns the slot at which probing starts. Flow hashes are SipHashes under a secret key, so any
 * bits will do, except those that choose the shard. */
static uint32_t ideal_slot(const struct hf_record_shard *shard, uint64_t flow_hash)
{
	return (flow_hash >> 16) & (shard->size - 1);
}

/* Returns the flow's slot, or the free slot where it would go. The table always has a free slot. */
static uint32_t find_slot(const struct hf_record_shard *shard, uint64_t flow_hash)
{
	uint32_t i = ideal_slot(shard, flow_hash);

	while (shard->slots[i].backend && hf_record_flow_hash(&shard->slots[i]) != flow_hash)
		i = (i + 1) & (shard->size - 1);
	return i;
}

static bool grow_shard(struct hf_record_shard *shard)
{
	struct hf_record_shard larger = { .size = shard->size ? 2 * shard->size : SLOTS_MIN };

	larger.slots = calloc(larger.size, sizeof(*larger.slots));
	if (!larger.slots)
		return false;
	for (uint32_t i = 0; i < shard->size; i++)
		if (shard->slots[i].backend)
			larger.slots[find_slot(&larger, hf_record_flow_hash(&shard->slots[i]))] =
				shard->slots[i];
	free(shard->slots);
	shard->slots = larger.slots;
	shard->size = larger.size;
	return true;
}

static enum hf_merge replace_record(struct hf_record *held, const struct hf_record *record)
{
	const struct hf_record old = *held;
	const bool is_newer = hf_record_is_newer(record, held);

	if (is_newer)
		*held = *record;
	if (old.key & DISPUTED || old.backend != record->backend)
		held->key |= DISPUTED;
	if (!is_newer)
		return HF_MERGE_KNOWN;
	if (old.backend != record->backend)
		return HF_MERGE_CHANGED;
	if (old.key & ESTABLISHED ||
	    held->stamp.tenths - old.stamp.tenths >= ESTABLISHED_AFTER.tenths)
		held->key |= ESTABLISHED;
	return HF_MERGE_REFRESHED;
}

enum hf_merge hf_record_store_merge(struct hf_record_store *store, const struct hf_record *record)
{
	struct hf_record_shard *shard = &store->shards[hf_shard_of(record->key)];
	struct hf_record *slot;

	if ((shard->count + 1) * 4 > shard->size * 3 && !grow_shard(shard))
		return HF_MERGE_FULL;
	slot = &shard->slots[find_slot(shard, hf_record_flow_hash(record))];
	if (slot->backend)
		return replace_record(slot, record);
	if (store->count >= store->capacity || shard->count >= SHARD_MAX)
		return HF_MERGE_FULL;
	*slot = *record;
	shard->count++;
	store->count++;
	hf_shard_set_add(&store->held, hf_shard_of(record->key));
	return HF_MERGE_NEW;
}

const struct hf_record *hf_record_store_find(const struct hf_record_store *store,
					     uint64_t flow_hash)
{
	const struct hf_record_shard *shard = &store->shards[hf_shard_of(flow_hash)];
	const struct hf_record *slot;

	if (!shard->count)
		return NULL;
	slot = &shard->slots[find_slot(shard, flow_hash & HF_FLOW_HASH_MASK)];
	return slot->backend ? slot : NULL;
}

bool hf_record_store_end_dispute(struct hf_record_store *store, uint64_t flow_hash)
{
	struct hf_record_shard *shard = &store->shards[hf_shard_of(flow_hash)];
	struct hf_record *held = &shard->slots[find_slot(shard, flow_hash & HF_FLOW_HASH_MASK)];
	const bool was_disputed = held->key & DISPUTED;

	held->key &= ~(uint64_t)DISPUTED;
	return was_disputed;
}

uint32_t hf_record_store_digest(const struct hf_record_store *store, uint32_t shard,
				struct hf_stamp before)
{
	const struct hf_record_shard *s = &store->shards[shard];
	uint64_t digest = 0;

	for (uint32_t i = 0; i < s->size; i++) {
		const struct hf_record *r = &s->slots[i];
		uint64_t missed = r->stamp.tenths + MISSED_REFRESH_AGE.tenths < before.tenths;

		if (r->backend && (r->key & ESTABLISHED || r->stamp.tenths < before.tenths))
			digest += hf_hash_mix64(hf_record_flow_hash(r) ^
						hf_hash_mix64(r->backend | missed << 32));
	}
	return digest ^ digest >> 32;
}

uint32_t hf_record_store_read(const struct hf_record_store *store, uint32_t shard, uint32_t *cursor,
			      struct hf_record *records, uint32_t max_count)
{
	const struct hf_record_shard *s = &store->shards[shard];
	uint32_t found = 0;

	for (; *cursor < s->size && found < max_count; ++*cursor)
		if (s->slots[*cursor].backend)
			records[found++] = s->slots[*cursor];
	return found;
}

/* Removes a slot's record, and moves the following records up, so that each is still found when the
 * search begins at its ideal slot (Knuth 6.4, algorithm R). */
static void erase_slot(struct hf_record_shard *shard, uint32_t hole)
{
	uint32_t mask = shard->size - 1;

	shard->count--;
	for (uint32_t i = (hole + 1) & mask; shard->slots[i].backend; i = (i + 1) & mask) {
		uint32_t ideal = ideal_slot(shard, hf_record_flow_hash(&shard->slots[i]));

		if (((i - ideal) & mask) < ((i - hole) & mask))
			continue;
		shard->slots[hole] = shard->slots[i];
		hole = i;
	}
	shard->slots[hole].backend = 0;
}

uint32_t hf_record_store_expire(struct hf_record_store *store, uint32_t shard,
				struct hf_stamp oldest)
{
	struct hf_record_shard *s = &store->shards[shard];
	uint32_t old_count = s->count;

	/* The record that was moved up into the slot must be checked, too. */
	for (uint32_t i = 0; i < s->size; i++)
		while (s->slots[i].backend && s->slots[i].stamp.tenths < oldest.tenths)
			erase_slot(s, i);
	store->count -= old_count - s->count;
	if (!s->count && s->size)
		hf_record_store_drop(store, shard);
	return old_count - s->count;
}

void hf_record_store_drop(struct hf_record_store *store, uint32_t shard)
{
	struct hf_record_shard *s = &store->shards[shard];

	store->count -= s->count;
	hf_shard_set_remove(&store->held, shard);
	free(s->slots);
	memset(s, 0, sizeof(*s));
}

void hf_records_shift(struct hf_record *records, uint32_t count, int64_t tenths)
{
	for (uint32_t i = 0; i < count; i++) {
		int64_t shifted = records[i].stamp.tenths + tenths;

		records[i].stamp.tenths = MIN(MAX(shifted, 1), UINT32_MAX);
	}
}

void hf_record_store_shift(struct hf_record_store *store, int64_t tenths)
{
	for (uint32_t i = 0; i < HF_SHARDS; i++)
		hf_records_shift(store->shards[i].slots, store->shards[i].size, tenths);
}
