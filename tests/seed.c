// SPDX-License-Identifier: BSD-2-Clause
#include "tests/seed.h"

#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

static union {
	uint64_t words[2]; /* the test's seed, and a count of the calls */
	unsigned char bytes[randombytes_SEEDBYTES];
} state;

uint32_t test_seed(void)
{
	const char *given = getenv("HF_SEED");
	const uint32_t seed = given ? strtoul(given, NULL, 10) : (uint32_t)time(NULL);

	printf("HF_SEED=%u\n", seed);
	fflush(stdout);
	return seed;
}

static const char *name_source(void)
{
	return "seeded";
}

static void fill_buffer(void *const buffer, const size_t size)
{
	state.words[1]++;
	randombytes_buf_deterministic(buffer, size, state.bytes);
}

static uint32_t draw_word(void)
{
	uint32_t word;

	fill_buffer(&word, sizeof(word));
	return word;
}

void test_seed_sodium(void)
{
	static randombytes_implementation source = {
		.implementation_name = name_source,
		.random = draw_word,
		.buf = fill_buffer,
	};

	state.words[0] = test_seed();
	randombytes_set_implementation(&source);
}
