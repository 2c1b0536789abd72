/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The records (replicated flow table entries) that this node holds, by shard. Invariant: for each
 * flow hash, the newest record that was ever merged is kept (lib/cluster/record.h), until it is
 * older than a record's lifetime.
 *
 * Each shard is a hash table of its own, with open addressing and linear probing. So a shard can be
 * handed over, compared or dropped without touching the others. A record has 16 bytes, and tables
 * are three quarters full at most: some 30 bytes a record after doubling. A shard holds 32,768
 * records at most, a hundred times its share of a million, so hashes that are chosen to collide
 * can't cause unbounded work.
 */
#ifndef HF_SYNCD_RECORD_STORE_H
#define HF_SYNCD_RECORD_STORE_H

#include "lib/cluster/record.h"

struct hf_record_shard {
	struct hf_record *slots; /* a slot with backend 0 is free */
	uint32_t size;		 /* power of two, or 0 */
	uint32_t count;
};

/* All records of this node. Only record_store.c changes this struct. */
struct hf_record_store {
	struct hf_record_shard shards[HF_SHARDS];
	struct hf_shard_set held; /* the shards of which there are records */
	uint64_t count, capacity;
};

enum hf_merge {
	HF_MERGE_NEW,	  /* the flow was not known */
	HF_MERGE_CHANGED, /* the flow had another backend */
	HF_MERGE_REFRESHED,
	HF_MERGE_KNOWN, /* the stored record is as new, or newer */
	HF_MERGE_FULL,	/* the store is full, or out of memory: not stored */
};

/* Creates a store for up to `capacity` records. Returns NULL if there is no memory. */
struct hf_record_store *hf_record_store_new(uint64_t capacity);
void hf_record_store_delete(struct hf_record_store *store);

enum hf_merge hf_record_store_merge(struct hf_record_store *store, const struct hf_record *record);

/* Returns the flow's record, or NULL. The pointer is valid until the store is changed. */
const struct hf_record *hf_record_store_find(const struct hf_record_store *store,
					     uint64_t flow_hash);

/* Returns whether records with different backends were merged for the flow since the last call, and
 * clears that flag. The flow's record must be in the store. */
bool hf_record_store_end_dispute(struct hf_record_store *store, uint64_t flow_hash);

/* Returns a digest of the shard's flows and their backends, for comparison with other owners; 0 if
 * there are none. New flows stamped at or after `before` are left out, since they may not have
 * reached all owners yet. Timestamps count only as to whether a record is about to expire. All
 * releases must compute the same digest, or owners keep sending each other whole shards. */
uint32_t hf_record_store_digest(const struct hf_record_store *store, uint32_t shard,
				struct hf_stamp before);

/* Copies up to `max_count` records of the shard from *cursor on, and advances the cursor, which
 * starts at 0. Returns their number, or 0 at the end. If the shard changes between two calls, a
 * record may be returned twice, or not at all. */
uint32_t hf_record_store_read(const struct hf_record_store *store, uint32_t shard, uint32_t *cursor,
			      struct hf_record *records, uint32_t max_count);

/* Forgets the shard's records with stamps before `oldest`; returns how many. */
uint32_t hf_record_store_expire(struct hf_record_store *store, uint32_t shard,
				struct hf_stamp oldest);

void hf_record_store_drop(struct hf_record_store *store, uint32_t shard);

/* Adds `tenths` of a second to the timestamps of all records, after the cluster's clock has
 * jumped. */
void hf_record_store_shift(struct hf_record_store *store, int64_t tenths);
/* Adds `tenths` of a second to the stamps of records that are not in a store. */
void hf_records_shift(struct hf_record *records, uint32_t count, int64_t tenths);

#endif
