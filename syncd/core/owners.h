/* SPDX-License-Identifier: BSD-2-Clause */
/* Which members own which shard: those R members with the highest scores, a hash of shard and
 * member (rendezvous hashing, Thaler and Ravishankar 1998). The table depends on the set of members
 * alone, not on the changes that led to it. When a member is added or removed, only the shards that
 * it gains or loses move. */
#ifndef HF_SYNC_OWNERS_H
#define HF_SYNC_OWNERS_H

#include <stdbool.h>
#include <stdint.h>

#include "syncd/core/member.h"
#include "lib/cluster/record.h"

#define HF_REPLICAS_MAX 3

/* Owners are sorted by score; 0: there are fewer members than replicas. An empty set is all
 * zero but for `replicas`. */
struct hf_owners {
	uint32_t replicas;
	uint32_t count;
	uint64_t members[HF_MEMBERS_MAX]; /* ids, ascending */
	uint64_t view;			  /* a digest: the sum of hf_hash_mix64() of the ids */
	uint64_t owner[HF_SHARDS][HF_REPLICAS_MAX];
};

bool hf_owners_has(const struct hf_owners *owners, uint64_t id);

/* Replaces the set by these ids, which it sorts. */
void hf_owners_set(struct hf_owners *owners, uint64_t *ids, uint32_t count);

/* Whether id is an owner of the shard. */
bool hf_owners_owns(const struct hf_owners *owners, uint32_t shard, uint64_t id);
/* Whether it would be one if it were in the set. */
bool hf_owners_would_own(const struct hf_owners *owners, uint32_t shard, uint64_t id);

#endif
