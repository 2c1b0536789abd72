/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Hash tables, by Concurrency Kit's ck_hs(3).
 *
 * A table holds pointers to keys, and owns none of them. A key is usually a member of the struct
 * that it identifies. It must neither move nor change while it is in the table.
 */
#ifndef HF_HASH_TABLE_H
#define HF_HASH_TABLE_H

#include <ck_hs.h>
#include <stddef.h>
#include <stdlib.h>

#include "lib/base/mix.h"

#define HF_CONTAINER_OF(pointer, type, member) ((type *)((char *)(pointer)-offsetof(type, member)))

struct hf_key_type {
	unsigned long (*hash)(const void *key, unsigned long seed);
	bool (*equal)(const void *stored, const void *wanted);
};

/* A zeroed table is empty. If others choose the keys, set `seed` to a random number first. */
struct hf_hash_table {
	ck_hs_t set;
	uint64_t seed;
	/* Since the last rebuild. ck_hs_stat() has an uninitialised count in ck 0.7.1. */
	size_t removals;
};

static inline unsigned long hf_u64_key_hash(const void *key, unsigned long seed)
{
	return hf_hash_mix64(*(const uint64_t *)key ^ seed);
}

static inline bool hf_u64_key_equal(const void *stored, const void *wanted)
{
	return *(const uint64_t *)stored == *(const uint64_t *)wanted;
}

#define HF_U64_KEYS (&(const struct hf_key_type){ hf_u64_key_hash, hf_u64_key_equal })

static inline void hf_hash_free_cells(void *cells, size_t size, bool defer)
{
	(void)size;
	(void)defer;
	free(cells);
}

/* Allocates a table that has no memory yet, with room for `count` keys. Returns false if there is
 * no memory. */
static inline bool hf_hash_reserve(struct hf_hash_table *t, const struct hf_key_type *type,
				   size_t count)
{
	static struct ck_malloc allocator = { .malloc = malloc, .free = hf_hash_free_cells };

	return t->set.map || ck_hs_init(&t->set, CK_HS_MODE_SPMC | CK_HS_MODE_DIRECT, type->hash,
					type->equal, &allocator, 2 * count, t->seed);
}

/* Empties the table, and frees its memory. */
static inline void hf_hash_clear(struct hf_hash_table *t)
{
	if (t->set.map)
		ck_hs_destroy(&t->set);
	*t = (struct hf_hash_table){ .seed = t->seed };
}

/* Returns the stored key that equals `key`, or NULL. */
static inline void *hf_hash_find(const struct hf_hash_table *t, const void *key)
{
	return t->set.map ? ck_hs_get((ck_hs_t *)&t->set, ck_hs_hash(&t->set, key), key) : NULL;
}

/* Returns false if the table has an equal key, or if there is no memory. */
static inline bool hf_hash_add(struct hf_hash_table *t, const struct hf_key_type *type,
			       const void *key)
{
	if (!hf_hash_reserve(t, type, 1))
		return false;
	/* Removed keys leave tombstones, which make look-ups slow. */
	if (t->removals > ck_hs_count(&t->set) && ck_hs_rebuild(&t->set))
		t->removals = 0;
	return ck_hs_put(&t->set, ck_hs_hash(&t->set, key), key);
}

/* Puts `key` in the place of an equal one, which the table must have. */
static inline void hf_hash_replace(struct hf_hash_table *t, const void *key)
{
	void *previous;

	ck_hs_fas(&t->set, ck_hs_hash(&t->set, key), key, &previous);
}

static inline void hf_hash_remove(struct hf_hash_table *t, const void *key)
{
	if (t->set.map && ck_hs_remove(&t->set, ck_hs_hash(&t->set, key), key))
		t->removals++;
}

/* Returns each key once, and then NULL. *cursor is 0 for the first call. Keys may be replaced or
 * removed between calls, but not added. The order depends only on the seed and on earlier calls. */
static inline void *hf_hash_next(const struct hf_hash_table *t, uint32_t *cursor)
{
	ck_hs_iterator_t iterator = { .offset = *cursor };
	void *key;

	if (!t->set.map || !ck_hs_next((ck_hs_t *)&t->set, &iterator, &key))
		return NULL;
	*cursor = iterator.offset;
	return key;
}

#endif
