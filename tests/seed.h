/* SPDX-License-Identifier: BSD-2-Clause */
/* The seed of a test that makes up its input. tests/run sets HF_SEED; without it, one is drawn. */
#ifndef HF_TESTS_SEED_H
#define HF_TESTS_SEED_H

#include <stdint.h>

/* Returns the seed, and prints it. */
uint32_t test_seed(void);

/* Makes libsodium's random bytes follow from the seed. Call it before sodium_init(). */
void test_seed_sodium(void);

#endif
