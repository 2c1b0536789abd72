// SPDX-License-Identifier: BSD-2-Clause
#include <sodium.h>
#include <string.h>

#include "lib/packet/mptcp.h"
#include "tests/seed.h"
#include "tests/unit/unit.h"

static void token_is_of_the_keys_hash(void **state)
{
	uint8_t key[8], hash[crypto_hash_sha256_BYTES];

	(void)state;
	for (int i = 0; i < 1000; i++) {
		uint32_t first, second, token;

		randombytes_buf(key, sizeof(key));
		crypto_hash_sha256(hash, key, sizeof(key));
		first = (uint32_t)key[0] << 24 | key[1] << 16 | key[2] << 8 | key[3];
		second = (uint32_t)key[4] << 24 | key[5] << 16 | key[6] << 8 | key[7];
		token = (uint32_t)hash[0] << 24 | hash[1] << 16 | hash[2] << 8 | hash[3];
		assert_int_equal(hf_sha256_of_two(first, second), token);
	}
}

#define TIMES 1, 1, 8, 10, 1, 2, 3, 4, 5, 6, 7, 8
#define KEYS  0x81, 2, 3, 4, 5, 6, 7, 8, 0, 0, 0, 0, 0, 0, 0, 1

static void options_are_read(void **state)
{
	static const struct {
		struct hf_tcp_options options;
		bool is_syn;
		enum hf_mptcp says;
	} cases[] = {
		{ { { TIMES, 30, 20, 1, 0x81, KEYS } }, false, HF_MPTCP_HAS_KEYS },
		{ { { TIMES, 30, 22, 1, 0x81, KEYS, 0, 9 } }, false, HF_MPTCP_HAS_KEYS },
		{ { { TIMES, 30, 24, 1, 0x81, KEYS, 0, 9, 1, 1 } }, false, HF_MPTCP_HAS_KEYS },
		{ { { TIMES, 30, 12, 0x10, 2, 1, 2, 3, 4, 9, 9, 9, 9 } }, true, HF_MPTCP_JOINS },
		{ { { 2, 4, 5, 180, 4,	2,  8,	  10, 0, 0, 0, 0, 0, 0, 0, 0,
		      1, 3, 3, 7,   30, 12, 0x11, 2,  1, 2, 3, 4, 9, 9, 9, 9 } },
		  true,
		  HF_MPTCP_JOINS },
		/* A SYN has no keys, and nothing joins later. */
		{ { { 30, 20, 1, 0x81, KEYS } }, true, HF_MPTCP_NOTHING },
		{ { { 30, 12, 0x10, 2, 1, 2, 3, 4 } }, false, HF_MPTCP_NOTHING },
		/* Version 0, whose tokens are others; other lengths and subtypes. */
		{ { { 30, 20, 0, 0x81, KEYS } }, false, HF_MPTCP_NOTHING },
		{ { { 30, 12, 1, 0x81, KEYS } }, false, HF_MPTCP_NOTHING },
		{ { { 30, 16, 0x10, 2, 1, 2, 3, 4 } }, true, HF_MPTCP_NOTHING },
		{ { { 30, 20, 0x20, 0x81, KEYS } }, false, HF_MPTCP_NOTHING },
		/* Behind the end, or behind nonsense. */
		{ { { 0, 30, 12, 0x10, 2, 1, 2, 3, 4 } }, true, HF_MPTCP_NOTHING },
		{ { { 8, 0, 30, 12, 0x10, 2, 1, 2, 3, 4 } }, true, HF_MPTCP_NOTHING },
		{ { { 8, 1, 30, 12, 0x10, 2, 1, 2, 3, 4 } }, true, HF_MPTCP_NOTHING },
		{ { { 8, 255, 30, 12, 0x10, 2, 1, 2, 3, 4 } }, true, HF_MPTCP_NOTHING },
		{ { { 0 } }, true, HF_MPTCP_NOTHING },
	};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		uint32_t token = 0;

		if (hf_mptcp_read(&cases[i].options, cases[i].is_syn, &token) != cases[i].says)
			fail_msg("case %zu", i);
		if (cases[i].says == HF_MPTCP_JOINS)
			assert_int_equal(token, 0x01020304);
	}
}

/* Whatever the bytes are, nothing beyond them is read: the sanitized build would say so. */
static void nonsense_is_survived(void **state)
{
	(void)state;
	for (int i = 0; i < 100000; i++) {
		struct hf_tcp_options options = { 0 };
		uint32_t token;

		randombytes_buf(options.byte, HF_TCP_OPTIONS_MAX);
		if (i & 1)
			options.byte[randombytes_uniform(HF_TCP_OPTIONS_MAX)] = 30;
		hf_mptcp_read(&options, i & 2, &token);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(token_is_of_the_keys_hash),
		cmocka_unit_test(options_are_read),
		cmocka_unit_test(nonsense_is_survived),
	};

	test_seed_sodium();
	return cmocka_run_group_tests_name("mptcp", tests, NULL, NULL);
}
