// SPDX-License-Identifier: BSD-2-Clause
#include "lib/cluster/kv_store.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#define CHAINS	64 /* hash chains per group */
#define AUTHORS 8192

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

struct chain_item {
	struct chain_item *next;
	struct hf_kv_entry entry;
	uint64_t digest;
	uint8_t bytes[]; /* key, then body */
};

struct hf_kv_store {
	struct chain_item *chain[HF_KV_GROUPS][CHAINS];
	unsigned char chain_key[crypto_shorthash_KEYBYTES];
	uint64_t digest[HF_KV_GROUPS];
	uint64_t kind_digest[UINT8_MAX + 1];
	uint32_t kind_count[UINT8_MAX + 1];
	uint32_t count;
	/* The number of entries of each author, by open addressing. A cell whose count is 0 is
	 * free. */
	struct {
		uint64_t id;
		uint32_t count;
	} author[AUTHORS];
};

#define AUTHOR_PROBES 64

/* Returns the count of the author's entries, or NULL if there are too many authors. */
static uint32_t *author_count(struct hf_kv_store *store, uint64_t author)
{
	uint32_t *vacant = NULL;

	for (uint32_t i = 0; i < AUTHOR_PROBES; i++) {
		uint32_t at = (author + i) % AUTHORS;

		if (store->author[at].count && store->author[at].id == author)
			return &store->author[at].count;
		if (!store->author[at].count && !vacant) {
			store->author[at].id = author;
			vacant = &store->author[at].count;
		}
	}
	return vacant;
}

/* Whether a new entry fits. One author may fill only half of the store, so that it can't crowd out
 * all others. */
static bool has_capacity_for(struct hf_kv_store *store, const struct hf_kv_entry *entry)
{
	const uint32_t *count = author_count(store, entry->author);

	return store->count < HF_KV_ENTRIES_MAX && count && *count < HF_KV_ENTRIES_MAX / 2;
}

struct hf_kv_store *hf_kv_store_new(uint64_t seed)
{
	struct hf_kv_store *store = calloc(1, sizeof(*store));

	if (store)
		memcpy(store->chain_key, &seed, sizeof(seed));
	return store;
}

void hf_kv_store_free(struct hf_kv_store *store)
{
	struct chain_item *next;

	if (!store)
		return;
	for (uint32_t i = 0; i < HF_KV_GROUPS * CHAINS; i++) {
		for (struct chain_item *e = store->chain[i / CHAINS][i % CHAINS]; e; e = next) {
			next = e->next;
			free(e);
		}
	}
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

static struct chain_item **find_item(struct hf_kv_store *store, const uint8_t *key, size_t length)
{
	uint64_t hash = hash_key(key, length), chain_hash;
	struct chain_item **at;

	crypto_shorthash((unsigned char *)&chain_hash, (unsigned char *)&hash, sizeof(hash),
			 store->chain_key);
	at = &store->chain[hash % HF_KV_GROUPS][chain_hash % CHAINS];
	while (*at &&
	       ((*at)->entry.key_length != length || memcmp((*at)->entry.key, key, length) != 0))
		at = &(*at)->next;
	return at;
}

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

static struct chain_item *make_item(const struct hf_kv_entry *entry)
{
	struct chain_item *e = malloc(sizeof(*e) + entry->key_length + entry->body_length);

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

static void remove_item(struct hf_kv_store *store, struct chain_item **at)
{
	struct chain_item *e = *at;

	uint32_t *by_author = author_count(store, e->entry.author);

	store->digest[hf_kv_group_of_key(e->bytes, e->entry.key_length)] -= e->digest;
	store->kind_digest[e->bytes[0]] -= e->digest;
	store->kind_count[e->bytes[0]]--;
	store->count--;
	if (by_author && *by_author)
		--*by_author;
	*at = e->next;
	free(e);
}

enum hf_kv_put_result hf_kv_put(struct hf_kv_store *store, const struct hf_kv_entry *entry)
{
	struct chain_item **at, *e;
	uint32_t *by_author;

	if (!entry->key_length || entry->key_length > HF_KV_KEY_MAX ||
	    entry->body_length > HF_KV_BODY_MAX)
		return HF_KV_PUT_FULL;
	at = find_item(store, entry->key, entry->key_length);
	if (*at && !is_newer(entry, &(*at)->entry))
		return HF_KV_PUT_NOT_NEWER;
	e = *at || has_capacity_for(store, entry) ? make_item(entry) : NULL;
	if (!e)
		return HF_KV_PUT_FULL;
	if (*at)
		remove_item(store, at);
	e->next = *at;
	*at = e;
	store->kind_count[e->bytes[0]]++;
	store->count++;
	by_author = author_count(store, entry->author);
	if (by_author)
		++*by_author;
	store->digest[hf_kv_group_of_key(e->bytes, e->entry.key_length)] += e->digest;
	store->kind_digest[e->bytes[0]] += e->digest;
	return HF_KV_PUT_STORED;
}

bool hf_kv_has_kind(const struct hf_kv_store *store, enum hf_kv_kind kind)
{
	return store->kind_count[kind];
}

const struct hf_kv_entry *hf_kv_find(const struct hf_kv_store *store, const uint8_t *key,
				     size_t length)
{
	struct chain_item *const *at;

	/* Each plan looks up several kinds for each backend, and most have no entry at all. */
	if (!length || !hf_kv_has_kind(store, key[0]))
		return NULL;
	at = find_item((struct hf_kv_store *)store, key, length);
	return *at ? &(*at)->entry : NULL;
}

/* Returns the next entry in the hash chains before number `end`, or NULL. The cursor's upper 32
 * bits are the current chain, and its lower 32 bits count the entries already returned from it. */
static const struct hf_kv_entry *next_in(const struct hf_kv_store *store, uint32_t end,
					 uint64_t *cursor)
{
	for (uint32_t i = *cursor >> 32; i < end; i++) {
		const struct chain_item *e = store->chain[i / CHAINS][i % CHAINS];

		for (uint32_t skip = *cursor & UINT32_MAX; e && skip; skip--)
			e = e->next;
		if (e) {
			++*cursor;
			return &e->entry;
		}
		*cursor = (uint64_t)(i + 1) << 32;
	}
	return NULL;
}

const struct hf_kv_entry *hf_kv_next(const struct hf_kv_store *store, uint64_t *cursor)
{
	return next_in(store, HF_KV_GROUPS * CHAINS, cursor);
}

const struct hf_kv_entry *hf_kv_next_in_group(const struct hf_kv_store *store, uint32_t group,
					      uint64_t *cursor)
{
	if (!*cursor)
		*cursor = (uint64_t)group * CHAINS << 32;
	return next_in(store, (group + 1) * CHAINS, cursor);
}

uint32_t hf_kv_expire(struct hf_kv_store *store, struct hf_stamp now)
{
	uint32_t before = store->count;

	for (uint32_t i = 0; i < HF_KV_GROUPS * CHAINS; i++) {
		for (struct chain_item **at = &store->chain[i / CHAINS][i % CHAINS]; *at;) {
			if (!hf_kv_entry_is_current(&(*at)->entry, now))
				remove_item(store, at);
			else
				at = &(*at)->next;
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
