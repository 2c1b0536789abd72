/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The records that this node holds, by shard. Invariant: for each digest, the newest record that
 * was ever merged is kept (lib/cluster/record.h), until it is older than a record's life.
 *
 * Each shard is a hash table of its own, with open addressing and linear probing. So a shard can be
 * handed over, compared or dropped without touching the others. A record has 16 bytes, and tables
 * are three quarters full at most: some 30 bytes a record after doubling. A shard holds 32,768
 * records at most, a hundred times its share of a million, so digests that are chosen to collide
 * can't cause unbounded work.
 */
#ifndef HF_SYNCD_RECORD_STORE_H
#define HF_SYNCD_RECORD_STORE_H

#include "lib/cluster/record.h"

struct hf_record_shard {
	struct hf_record *slots; /* backend 0: free */
	uint32_t size;		 /* power of two, or 0 */
	uint32_t count;
};

/* Only record_store.c changes it. */
struct hf_record_store {
	struct hf_record_shard shards[HF_SHARDS];
	struct hf_shard_set held; /* the shards of which there are records */
	uint64_t count, capacity;
};

enum hf_merge {
	HF_MERGE_NEW,	  /* the digest was not known */
	HF_MERGE_CHANGED, /* it belonged to another backend */
	HF_MERGE_REFRESHED,
	HF_MERGE_KNOWN, /* what is held is as new, or newer */
	HF_MERGE_FULL,	/* no room, or no memory: not kept */
};

/* `most`: how many records it may hold. NULL: no memory. */
struct hf_record_store *hf_record_store_new(uint64_t capacity);
void hf_record_store_delete(struct hf_record_store *store);

enum hf_merge hf_record_store_merge(struct hf_record_store *store, const struct hf_record *record);

/* NULL: not held. Valid until the store is changed. */
const struct hf_record *hf_record_store_find(const struct hf_record_store *store,
					     uint64_t flow_hash);

/* Returns whether the flow's records have named different backends since the last call. Its record
 * must be held. */
bool hf_record_store_end_dispute(struct hf_record_store *store, uint64_t flow_hash);

/* Returns a digest that is equal on all nodes that hold the same backends for the same flows; 0:
 * there are none. Owners learn of a flow, and of its refreshes, at different times. So flows that
 * are newer than `before` are left out. The time of the last refresh only matters if the record is
 * about to expire. All versions must compute the same digests, or owners send each other whole
 * shards. */
uint32_t hf_record_store_digest(const struct hf_record_store *store, uint32_t shard,
				struct hf_stamp before);

/* Copies at most `most` records of the shard from *cursor on, and advances it; 0 is the beginning.
 * Returns their number; 0: there are no more. If the shard changes between two calls, a record may
 * be returned twice, or not at all. */
uint32_t hf_record_store_read(const struct hf_record_store *store, uint32_t shard, uint32_t *cursor,
			      struct hf_record *records, uint32_t max_count);

/* Forgets the shard's records with stamps before `oldest`; returns how many. */
uint32_t hf_record_store_expire(struct hf_record_store *store, uint32_t shard,
				struct hf_stamp oldest);

void hf_record_store_drop(struct hf_record_store *store, uint32_t shard);

/* Adds `tenths` of a second to all stamps, after the cluster's clock was set. */
void hf_record_store_shift(struct hf_record_store *store, int64_t tenths);
/* The same for records that are not in a store. */
void hf_records_shift(struct hf_record *records, uint32_t count, int64_t tenths);

#endif
