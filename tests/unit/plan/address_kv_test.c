// SPDX-License-Identifier: BSD-2-Clause
/* The notices by which nodes tell each other their addresses. */
#include <stdlib.h>
#include <string.h>

#include "lbnode/plan/core/address_kv.h"
#include "lib/base/mix.h"
#include "tests/unit/unit.h"

#define HOURS(n) HF_STAMP((n)*3600 * HF_STAMPS_PER_SECOND)

static struct hf_address_kv own;
static struct hf_kv_entry notice;
static struct hf_kv_store *board;

static int begin(void **state)
{
	(void)state;
	own.length = 0;
	board = hf_kv_store_new(1);
	return 0;
}

static int end(void **state)
{
	(void)state;
	hf_kv_store_free(board);
	return 0;
}

static void add(const char *text)
{
	struct hf_address address;

	assert_int_equal(hf_address_parse(text, &address), 0);
	hf_address_kv_add(&own, &address);
}

static bool is_due(struct hf_stamp now)
{
	return hf_address_kv_finish(&own, 7, board, now, &notice);
}

static int count_addresses(void)
{
	struct hf_address address;
	int count = 0;

	for (size_t cursor = 0; hf_address_kv_next(&notice, &cursor, &address); count++)
		assert_true(cursor <= notice.body_length);
	return count;
}

static void it_has_the_addresses_that_could_be_vips(void **state)
{
	(void)state;
	add("192.0.2.1");
	add("fe80::1");
	add("2001:db8::1");
	assert_true(is_due(HOURS(1)));
	assert_memory_equal(notice.key, "n\0\0\0\0\0\0\0\7", 9);
	assert_memory_equal(notice.body, "\4\xc0\0\2\1\6\x20\1", 8);
	assert_int_equal(count_addresses(), 2);
	for (int i = 0; i < 100; i++)
		add("2001:db8::2");
	assert_true(is_due(HOURS(1)));
	assert_int_equal(count_addresses(), 30);
	own.key[0] = 'c';
	assert_int_equal(count_addresses(), 0);
}

static void it_is_posted_after_a_change_or_an_hour(void **state)
{
	(void)state;
	add("192.0.2.1");
	assert_true(is_due(HOURS(1)));
	assert_int_equal(hf_kv_put(board, &notice), HF_KV_PUT_STORED);
	assert_false(is_due(HOURS(2)));
	assert_true(is_due(HOURS(3)));
	add("192.0.2.2");
	assert_true(is_due(HOURS(1)));
}

static void no_body_is_read_beyond_its_end(void **state)
{
	(void)state;
	is_due(HOURS(1));
	for (uint64_t seed = 0; seed < 20000; seed++) {
		uint8_t *body = malloc(notice.body_length = 1 + seed % 60);

		for (size_t i = 0; i < notice.body_length; i++)
			body[i] = 4 + hf_hash_mix64(seed << 8 | i) % 3;
		notice.body = body;
		assert_true(count_addresses() <= notice.body_length / 5);
		free(body);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(it_has_the_addresses_that_could_be_vips, begin,
						end),
		cmocka_unit_test_setup_teardown(it_is_posted_after_a_change_or_an_hour, begin, end),
		cmocka_unit_test_setup_teardown(no_body_is_read_beyond_its_end, begin, end),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
