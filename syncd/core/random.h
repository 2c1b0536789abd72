/* SPDX-License-Identifier: BSD-2-Clause */
/* Random choices that need not be secret: which member to probe next, how long to wait. The caller
 * gives the seed, so a simulated run can be repeated. xoroshiro128+ (Blackman and Vigna, 2018). */
#ifndef HF_SYNC_RANDOM_H
#define HF_SYNC_RANDOM_H

#include <stdint.h>

#include "lib/base/mix.h"

struct hf_random {
	uint64_t state[2];
};

void hf_random_seed(struct hf_random *random, uint64_t seed);

uint64_t hf_random_next(struct hf_random *random);

/* Returns a number from 0 to n - 1; n must be above 0. */
uint32_t hf_random_below(struct hf_random *random, uint32_t n);

#endif
