// SPDX-License-Identifier: BSD-2-Clause
/* Assigns the owners of each shard (a fixed part of all flows) by rendezvous hashing. */
#include "syncd/core/owners.h"

#include <stdlib.h>
#include <string.h>

#include "syncd/core/random.h"

static int compare_ids(const void *a, const void *b)
{
	uint64_t x = *(const uint64_t *)a, y = *(const uint64_t *)b;

	return (x > y) - (x < y);
}

bool hf_owners_has(const struct hf_owners *owners, uint64_t id)
{
	return bsearch(&id, owners->members, owners->count, sizeof(id), compare_ids) != NULL;
}

/* Inserts those `ids` whose scores are high enough into the shard's owners. None of them may be an
 * owner already. A member's score is hf_hash_mix64(id ^ salt), a bijection, so no two members have
 * the same score. */
static void rank_members(struct hf_owners *owners, uint32_t shard, const uint64_t *ids,
			 uint32_t count)
{
	const uint64_t salt = hf_hash_mix64(shard + 1);
	const uint32_t last = owners->replicas - 1;
	uint64_t *owner = owners->owner[shard];
	uint64_t lowest_score = owner[last] ? hf_hash_mix64(owner[last] ^ salt) : 0;

	for (uint32_t i = 0; i < count; i++) {
		uint64_t score = hf_hash_mix64(ids[i] ^ salt);
		uint32_t rank = last;

		if (score < lowest_score)
			continue;
		for (; rank && (!owner[rank - 1] || score > hf_hash_mix64(owner[rank - 1] ^ salt));
		     rank--)
			owner[rank] = owner[rank - 1];
		owner[rank] = ids[i];
		lowest_score = owner[last] ? hf_hash_mix64(owner[last] ^ salt) : 0;
	}
}

static bool has_lost_owner(const struct hf_owners *owners, uint32_t shard)
{
	for (uint32_t i = 0; i < owners->replicas; i++)
		if (owners->owner[shard][i] && !hf_owners_has(owners, owners->owner[shard][i]))
			return true;
	return false;
}

void hf_owners_set(struct hf_owners *owners, uint64_t *ids, uint32_t count)
{
	uint64_t added[HF_MEMBERS_MAX];
	uint32_t added_count = 0;
	bool has_removed;

	qsort(ids, count, sizeof(*ids), compare_ids);
	for (uint32_t i = 0; i < count; i++)
		if (!hf_owners_has(owners, ids[i]))
			added[added_count++] = ids[i];
	has_removed = owners->count + added_count > count;
	memcpy(owners->members, ids, count * sizeof(*ids));
	owners->count = count;
	owners->view = 0;
	for (uint32_t i = 0; i < count; i++)
		owners->view += hf_hash_mix64(ids[i]);
	for (uint32_t shard = 0; shard < HF_SHARDS; shard++) {
		if (has_removed && has_lost_owner(owners, shard)) {
			memset(owners->owner[shard], 0, sizeof(owners->owner[shard]));
			rank_members(owners, shard, ids, count);
		} else {
			rank_members(owners, shard, added, added_count);
		}
	}
}

bool hf_owners_would_own(const struct hf_owners *owners, uint32_t shard, uint64_t id)
{
	const uint64_t salt = hf_hash_mix64(shard + 1),
		       last = owners->owner[shard][owners->replicas - 1];

	return !last || hf_hash_mix64(id ^ salt) >= hf_hash_mix64(last ^ salt);
}

bool hf_owners_owns(const struct hf_owners *owners, uint32_t shard, uint64_t id)
{
	for (uint32_t i = 0; i < owners->replicas; i++)
		if (owners->owner[shard][i] == id)
			return true;
	return false;
}
