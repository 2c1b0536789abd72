// SPDX-License-Identifier: BSD-2-Clause
#include "lib/cluster/kv_store.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "lib/base/hash_table.h"

#define DAY (86400 * HF_STAMPS_PER_SECOND)
/* The counter in the upper half of a health verdict's version grows at most once in this time, in
 * tenths of a second. */
#define COUNTER_INTERVAL (HF_STAMPS_PER_SECOND / 2)

bool hf_kv_entry_has_valid_version(const struct hf_kv_entry *entry, struct hf_stamp now)
{
	uint64_t latest = (uint64_t)now.tenths + DAY;

	if (hf_kv_class_of(entry->key[0]) == HF_KV_DECISION)
		latest += UINT32_MAX;
	if (entry->key[0] == HF_KV_VERDICT)
		return entry->version >> 32 <= latest / COUNTER_INTERVAL &&
		       (entry->version & UINT32_MAX) <= latest;
	return entry->version <= HF_STAMP_EPOCH_MS + latest * HF_STAMP_MS;
}

bool hf_kv_entry_is_current(const struct hf_kv_entry *entry, struct hf_stamp now)
{
	return (!entry->expires.tenths || entry->expires.tenths > now.tenths) &&
	       hf_kv_entry_has_valid_version(entry, now);
}

/* It exists while the author has entries. */
struct kv_author {
	uint64_t id; /* must be first: it is the key in hf_kv_store.authors */
	uint32_t count;
	uint32_t used[UINT8_MAX + 1]; /* of each quota */
};

struct kv_item {
	struct hf_kv_entry entry; /* must be first: it is the key in hf_kv_store.group */
	uint64_t digest;
	uint8_t bytes[]; /* key, then body */
};

struct hf_kv_store {
	struct hf_hash_table group[HF_KV_GROUPS];
	struct hf_hash_table authors;
	uint64_t digest[HF_KV_GROUPS];
	uint64_t kind_digest[UINT8_MAX + 1];
	uint32_t kind_count[UINT8_MAX + 1];
	uint32_t used[UINT8_MAX + 1]; /* of each quota */
	uint32_t count;
};

/* Returns the index of the entry's quota: its kind, or 0 for all unknown ones. */
static uint8_t quota_index(const struct hf_kv_entry *entry)
{
	return hf_kv_quota_of(entry->key[0]) ? entry->key[0] : 0;
}

static struct kv_author *add_author(struct hf_kv_store *store, uint64_t id)
{
	struct kv_author *author = calloc(1, sizeof(*author));

	if (!author)
		return NULL;
	author->id = id;
	if (hf_hash_add(&store->authors, HF_U64_KEYS, author))
		return author;
	free(author);
	return NULL;
}

/* Counts the entry towards its quota. Returns false if there is no memory. */
static bool charge_quota(struct hf_kv_store *store, const struct hf_kv_entry *entry)
{
	struct kv_author *author =
		hf_hash_find(&store->authors, &entry->author) ?: add_author(store, entry->author);

	if (!author)
		return false;
	author->count++;
	author->used[quota_index(entry)]++;
	store->used[quota_index(entry)]++;
	return true;
}

static void release_quota(struct hf_kv_store *store, const struct hf_kv_entry *entry)
{
	struct kv_author *author = hf_hash_find(&store->authors, &entry->author);

	store->used[quota_index(entry)]--;
	author->used[quota_index(entry)]--;
	if (--author->count)
		return;
	hf_hash_remove(&store->authors, author);
	free(author);
}

static bool has_capacity_for(const struct hf_kv_store *store, const struct hf_kv_entry *entry)
{
	const struct kv_author *author = hf_hash_find(&store->authors, &entry->author);
	const uint32_t quota = hf_kv_quota_of(entry->key[0]) ?: HF_KV_QUOTA;

	return store->used[quota_index(entry)] < quota &&
	       (!author || author->used[quota_index(entry)] < quota / 2);
}

struct hf_kv_store *hf_kv_store_new(uint64_t seed)
{
	struct hf_kv_store *store = calloc(1, sizeof(*store));

	if (!store)
		return NULL;
	store->authors.seed = seed;
	for (uint32_t i = 0; i < HF_KV_GROUPS; i++)
		store->group[i].seed = seed;
	return store;
}

static void free_table(struct hf_hash_table *table)
{
	void *key;

	for (uint32_t cursor = 0; (key = hf_hash_next(table, &cursor));)
		free(key);
	hf_hash_clear(table);
}

void hf_kv_store_free(struct hf_kv_store *store)
{
	if (!store)
		return;
	for (uint32_t i = 0; i < HF_KV_GROUPS; i++)
		free_table(&store->group[i]);
	free_table(&store->authors);
	free(store);
}

/* hash_key() and digest_of() must give the same results on all nodes and in all releases: never
 * change them. */
static uint64_t hash_key(const uint8_t *key, size_t length)
{
	static const unsigned char hash_key[crypto_shorthash_KEYBYTES] = "holdfast board.";
	uint64_t hash;

	crypto_shorthash((unsigned char *)&hash, key, length, hash_key);
	return hash;
}

static uint64_t digest_of(const struct hf_kv_entry *entry)
{
	static const unsigned char key[crypto_shorthash_KEYBYTES] = "holdfast notice";
	unsigned char text[24 + HF_KV_KEY_MAX + HF_KV_BODY_MAX] = { 0 };
	uint64_t digest;

	memcpy(text, &entry->version, 8);
	memcpy(text + 8, &entry->author, 8);
	memcpy(text + 16, &entry->expires.tenths, 4);
	memcpy(text + 20, &entry->key_length, 2);
	memcpy(text + 24, entry->key, entry->key_length);
	if (entry->body_length)
		memcpy(text + 24 + entry->key_length, entry->body, entry->body_length);
	crypto_shorthash((unsigned char *)&digest, text,
			 24 + entry->key_length + entry->body_length, key);
	return digest ? digest : 1;
}

static unsigned long hash_entry(const void *key, unsigned long seed)
{
	const uint64_t secret[crypto_shorthash_KEYBYTES / sizeof(uint64_t)] = { seed };
	const struct hf_kv_entry *entry = key;
	uint64_t hash;

	crypto_shorthash((unsigned char *)&hash, entry->key, entry->key_length,
			 (const unsigned char *)secret);
	return hash;
}

static bool has_same_key(const void *stored, const void *wanted)
{
	const struct hf_kv_entry *a = stored, *b = wanted;

	return a->key_length == b->key_length && memcmp(a->key, b->key, a->key_length) == 0;
}

static const struct hf_key_type entry_keys = { hash_entry, has_same_key };

static int compare_numbers(uint64_t a, uint64_t b)
{
	return a < b ? -1 : a > b;
}

static bool is_newer(const struct hf_kv_entry *a, const struct hf_kv_entry *b)
{
	uint16_t common_length = a->body_length < b->body_length ? a->body_length : b->body_length;
	int order = compare_numbers(a->version, b->version);

	if (!order)
		order = compare_numbers(a->author, b->author);
	if (!order)
		order = compare_numbers(a->expires.tenths, b->expires.tenths);
	if (!order && common_length)
		order = memcmp(a->body, b->body, common_length);
	if (!order)
		order = compare_numbers(a->body_length, b->body_length);
	return order > 0;
}

static struct kv_item *make_item(const struct hf_kv_entry *entry)
{
	struct kv_item *e = malloc(sizeof(*e) + entry->key_length + entry->body_length);

	if (!e)
		return NULL;
	memcpy(e->bytes, entry->key, entry->key_length);
	if (entry->body_length)
		memcpy(e->bytes + entry->key_length, entry->body, entry->body_length);
	e->entry = *entry;
	e->entry.key = e->bytes;
	e->entry.body = e->bytes + entry->key_length;
	e->digest = digest_of(&e->entry);
	return e;
}

/* Frees an item that has left its group's table, and takes it out of the counts and digests. */
static void discard_item(struct hf_kv_store *store, uint32_t group, struct kv_item *e)
{
	store->digest[group] -= e->digest;
	store->kind_digest[e->bytes[0]] -= e->digest;
	store->kind_count[e->bytes[0]]--;
	store->count--;
	release_quota(store, &e->entry);
	free(e);
}

/* Stores an item in the place of `old`, which may be NULL. Returns false if there is no memory. */
static bool store_item(struct hf_kv_store *store, uint32_t group, struct kv_item *e,
		       struct kv_item *old)
{
	if (!charge_quota(store, &e->entry))
		return false;
	if (old) {
		hf_hash_replace(&store->group[group], e);
		discard_item(store, group, old);
	} else if (!hf_hash_add(&store->group[group], &entry_keys, e)) {
		release_quota(store, &e->entry);
		return false;
	}
	store->digest[group] += e->digest;
	store->kind_digest[e->bytes[0]] += e->digest;
	store->kind_count[e->bytes[0]]++;
	store->count++;
	return true;
}

enum hf_kv_put_result hf_kv_put(struct hf_kv_store *store, const struct hf_kv_entry *entry)
{
	struct kv_item *old, *e;
	uint32_t group;

	if (!entry->key_length || entry->key_length > HF_KV_KEY_MAX ||
	    entry->body_length > HF_KV_BODY_MAX)
		return HF_KV_PUT_FULL;
	group = hf_kv_group_of_key(entry->key, entry->key_length);
	old = hf_hash_find(&store->group[group], entry);
	if (old && !is_newer(entry, &old->entry))
		return HF_KV_PUT_NOT_NEWER;
	e = old || has_capacity_for(store, entry) ? make_item(entry) : NULL;
	if (e && store_item(store, group, e, old))
		return HF_KV_PUT_STORED;
	free(e);
	return HF_KV_PUT_FULL;
}

uint32_t hf_kv_count_kind(const struct hf_kv_store *store, enum hf_kv_kind kind)
{
	return store->kind_count[kind];
}

bool hf_kv_has_kind(const struct hf_kv_store *store, enum hf_kv_kind kind)
{
	return store->kind_count[kind];
}

const struct hf_kv_entry *hf_kv_find(const struct hf_kv_store *store, const uint8_t *key,
				     size_t length)
{
	const struct hf_kv_entry wanted = { .key = key, .key_length = length };

	/* Each plan looks up several kinds for each backend, and most have no entry at all. */
	if (!length || length > HF_KV_KEY_MAX || !hf_kv_has_kind(store, key[0]))
		return NULL;
	return hf_hash_find(&store->group[hf_kv_group_of_key(key, length)], &wanted);
}

/* The cursor's upper half is the group, and its lower half is the cursor in that group. */
const struct hf_kv_entry *hf_kv_next(const struct hf_kv_store *store, uint64_t *cursor)
{
	for (uint64_t group = *cursor >> 32; group < HF_KV_GROUPS; *cursor = ++group << 32) {
		const struct hf_kv_entry *entry = hf_kv_next_in_group(store, group, cursor);

		if (entry)
			return entry;
	}
	return NULL;
}

const struct hf_kv_entry *hf_kv_next_in_group(const struct hf_kv_store *store, uint32_t group,
					      uint64_t *cursor)
{
	uint32_t at = (uint32_t)*cursor;
	const struct hf_kv_entry *entry = hf_hash_next(&store->group[group], &at);

	*cursor = (uint64_t)group << 32 | at;
	return entry;
}

uint32_t hf_kv_expire(struct hf_kv_store *store, struct hf_stamp now)
{
	uint32_t before = store->count;
	struct kv_item *e;

	for (uint32_t group = 0; group < HF_KV_GROUPS; group++) {
		for (uint32_t cursor = 0; (e = hf_hash_next(&store->group[group], &cursor));) {
			if (hf_kv_entry_is_current(&e->entry, now))
				continue;
			hf_hash_remove(&store->group[group], e);
			discard_item(store, group, e);
		}
	}
	return before - store->count;
}

uint32_t hf_kv_group_of_key(const uint8_t *key, size_t length)
{
	return hash_key(key, length) % HF_KV_GROUPS;
}

uint32_t hf_kv_count(const struct hf_kv_store *store)
{
	return store->count;
}

uint64_t hf_kv_kind_digest(const struct hf_kv_store *store, enum hf_kv_kind kind)
{
	return store->kind_digest[kind];
}

uint64_t hf_kv_digest(const struct hf_kv_store *store)
{
	uint64_t digest = 0;

	for (uint32_t i = 0; i < HF_KV_GROUPS; i++)
		digest += store->digest[i];
	return digest;
}

uint64_t hf_kv_group_digest(const struct hf_kv_store *store, uint32_t group)
{
	return store->digest[group];
}
