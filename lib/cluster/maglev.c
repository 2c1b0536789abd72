// SPDX-License-Identifier: BSD-2-Clause
#include "lib/cluster/maglev.h"

#include <errno.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

/* Twice the 100 slots per member that keep the members' shares within 1 % (Maglev paper, section
 * 3.4). */
#define SLOTS_PER_MEMBER 200
#define TABLE_SIZE_MIN	 2003

bool hf_maglev_size_is_valid(uint32_t size)
{
	if (size < 3 || size > HF_MAGLEV_SIZE_MAX || size % 2 == 0)
		return false;
	for (uint32_t divisor = 3; divisor * divisor <= size; divisor += 2)
		if (size % divisor == 0)
			return false;
	return true;
}

uint32_t hf_maglev_size_for(uint64_t weight, uint32_t min_weight)
{
	uint64_t size = min_weight ? weight * SLOTS_PER_MEMBER / min_weight : 0;

	if (size >= HF_MAGLEV_SIZE_DEFAULT)
		return HF_MAGLEV_SIZE_DEFAULT;
	if (size < TABLE_SIZE_MIN)
		size = TABLE_SIZE_MIN;
	while (!hf_maglev_size_is_valid(size))
		size++;
	return size;
}

/* Hashes a member's name, for its first slot or for its skip, as `purpose` selects. Any two
 * independent hashes would do, if all nodes use the same. These are SipHash-2-4 with two public
 * keys. */
static uint64_t name_hash(const char *name, unsigned char purpose)
{
	unsigned char key[crypto_shorthash_KEYBYTES] = "holdfast maglev";
	uint64_t hash;

	key[sizeof(key) - 1] = purpose;
	crypto_shorthash((unsigned char *)&hash, (const unsigned char *)name, strlen(name), key);
	return hash;
}

static int compare_member_names(const void *a, const void *b)
{
	const struct hf_maglev_member *left = a, *right = b;

	return strcmp(left->name, right->name);
}

/* Each member has its own order of the slots: next, next + skip, next + 2 skip, ... modulo size. */
struct permutation {
	uint32_t next, skip;
	/* Grows by the member's weight each round; claiming a slot costs the highest weight. */
	uint32_t credit;
};

static uint32_t find_max_weight(const struct hf_maglev_member *members, uint32_t count)
{
	uint32_t max_weight = 0;

	for (uint32_t i = 0; i < count; i++) {
		if (members[i].weight == 0)
			return 0;
		if (members[i].weight > max_weight)
			max_weight = members[i].weight;
	}
	return max_weight;
}

/* Returns (slot + skip) % size. Both are less than `size`, so a subtraction replaces the division,
 * which would dominate the time to fill a table. */
static uint32_t next_slot(uint32_t slot, uint32_t skip, uint32_t size)
{
	slot += skip;
	return slot < size ? slot : slot - size;
}

/* Claims and returns the member's next free slot. `occupied` is a bitmap so that it fits in the L1
 * cache: filling a table takes about size * ln(size) lookups. */
static uint32_t claim_next_slot(struct permutation *permutation, uint64_t *occupied, uint32_t size)
{
	uint32_t slot = permutation->next;

	while (occupied[slot / 64] >> slot % 64 & 1)
		slot = next_slot(slot, permutation->skip, size);
	occupied[slot / 64] |= 1ULL << slot % 64;
	permutation->next = next_slot(slot, permutation->skip, size);
	return slot;
}

int hf_maglev_fill(struct hf_maglev_member *members, uint32_t count, uint16_t *table, uint32_t size)
{
	struct permutation *permutations;
	uint64_t *occupied;
	const uint32_t slot_cost = find_max_weight(members, count);
	uint32_t filled = 0;

	if (!slot_cost || count > size || !hf_maglev_size_is_valid(size))
		return -EINVAL;
	qsort(members, count, sizeof(*members), compare_member_names);
	permutations = calloc(count, sizeof(*permutations));
	occupied = calloc(size / 64 + 1, sizeof(*occupied));
	for (uint32_t i = 0; permutations && i < count; i++) {
		permutations[i].next = name_hash(members[i].name, 'o') % size;
		permutations[i].skip = name_hash(members[i].name, 's') % (size - 1) + 1;
	}
	for (uint32_t i = 0; permutations && occupied && filled < size;
	     i = next_slot(i, 1, count)) {
		permutations[i].credit += members[i].weight;
		if (permutations[i].credit < slot_cost)
			continue;
		permutations[i].credit -= slot_cost;
		table[claim_next_slot(&permutations[i], occupied, size)] = members[i].value;
		filled++;
	}
	free(occupied);
	free(permutations);
	return filled ? 0 : -ENOMEM;
}
