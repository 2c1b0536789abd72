// SPDX-License-Identifier: BSD-2-Clause
#include "syncd/core/random.h"

#include "lib/packet/siphash.h"

void hf_random_seed(struct hf_random *random, uint64_t seed)
{
	/* The two words are never both 0, whatever the seed. */
	random->state[0] = hf_hash_mix64(seed + 0x9e3779b97f4a7c15ULL);
	random->state[1] = hf_hash_mix64(seed + 2 * 0x9e3779b97f4a7c15ULL) | 1;
}

uint64_t hf_random_next(struct hf_random *random)
{
	uint64_t a = random->state[0], b = random->state[1], sum = a + b;

	b ^= a;
	random->state[0] = HF_ROTL64(a, 24) ^ b ^ b << 16;
	random->state[1] = HF_ROTL64(b, 37);
	return sum;
}

uint32_t hf_random_below(struct hf_random *random, uint32_t n)
{
	return (hf_random_next(random) >> 32) * n >> 32;
}
