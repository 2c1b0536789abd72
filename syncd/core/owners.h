/* SPDX-License-Identifier: BSD-2-Clause */
/* Decides which members own each shard (a fixed part of all flows), and so hold its records. The
 * owners are the R members with the highest scores, where a score is a hash of shard and member
 * (rendezvous hashing, Thaler and Ravishankar 1998). The table depends on the set of members alone,
 * not on the changes that led to it. When a member is added or removed, only the shards that it
 * gains or loses move. */
#ifndef HF_SYNC_OWNERS_H
#define HF_SYNC_OWNERS_H

#include <stdbool.h>
#include <stdint.h>

#include "syncd/core/member.h"
#include "lib/cluster/record.h"

#define HF_REPLICAS_MAX 3

/* The table of owners. Each shard's owners are sorted by score; an owner is 0 if there are fewer
 * members than replicas. An empty table is all zero but for `replicas`. */
struct hf_owners {
	uint32_t replicas;
	uint32_t count;
	uint64_t members[HF_MEMBERS_MAX]; /* ids, ascending */
	uint64_t view;			  /* a digest: the sum of hf_hash_mix64() of the ids */
	uint64_t owner[HF_SHARDS][HF_REPLICAS_MAX];
};

bool hf_owners_has(const struct hf_owners *owners, uint64_t id);

/* Replaces the set of members by `ids`, and updates the owners. Sorts `ids`. */
void hf_owners_set(struct hf_owners *owners, uint64_t *ids, uint32_t count);

/* Whether id is an owner of the shard. */
bool hf_owners_owns(const struct hf_owners *owners, uint32_t shard, uint64_t id);
/* Returns whether `id` would be an owner of the shard if it were in the set. */
bool hf_owners_would_own(const struct hf_owners *owners, uint32_t shard, uint64_t id);

#endif
