// SPDX-License-Identifier: BSD-2-Clause
/* What lib/base/hash_table.h promises beyond ck_hs(3). */
#include "lib/base/hash_table.h"

#include "tests/unit/unit.h"

#define COUNT 1000

static struct hf_hash_table table;
static uint64_t keys[COUNT];

static int fill_table(void **state)
{
	(void)state;
	for (uint32_t i = 0; i < COUNT; i++) {
		keys[i] = i;
		assert_true(hf_hash_add(&table, HF_U64_KEYS, &keys[i]));
	}
	return 0;
}

static int clear_table(void **state)
{
	(void)state;
	hf_hash_clear(&table);
	return 0;
}

static void a_zeroed_table_is_empty(void **state)
{
	struct hf_hash_table empty = { .seed = 0 };
	uint32_t cursor = 0;

	(void)state;
	hf_hash_remove(&empty, &keys[0]);
	assert_null(hf_hash_find(&empty, &keys[0]));
	assert_null(hf_hash_next(&empty, &cursor));
	hf_hash_clear(&empty);
}

static void an_equal_key_is_not_added(void **state)
{
	const uint64_t copy = 7;

	(void)state;
	assert_false(hf_hash_add(&table, HF_U64_KEYS, &copy));
	assert_ptr_equal(hf_hash_find(&table, &copy), &keys[7]);
}

static void keys_can_be_replaced_and_removed_while_iterating(void **state)
{
	static uint64_t copies[COUNT];
	const uint64_t *key;
	uint32_t seen = 0;

	(void)state;
	for (uint32_t cursor = 0; (key = hf_hash_next(&table, &cursor)); seen++) {
		copies[*key] = *key;
		if (*key % 2)
			hf_hash_replace(&table, &copies[*key]);
		else
			hf_hash_remove(&table, key);
	}
	assert_int_equal(seen, COUNT);
	for (uint32_t i = 0; i < COUNT; i++)
		assert_ptr_equal(hf_hash_find(&table, &keys[i]), i % 2 ? &copies[i] : NULL);
}

static void tombstones_do_not_pile_up(void **state)
{
	(void)state;
	for (uint32_t i = 0; i < 10 * COUNT; i++) {
		hf_hash_remove(&table, &keys[i % COUNT]);
		keys[i % COUNT] += COUNT;
		assert_true(hf_hash_add(&table, HF_U64_KEYS, &keys[i % COUNT]));
	}
	assert_in_range(table.removals, 0, COUNT);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, fill_table, clear_table)

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_zeroed_table_is_empty),
		TEST(an_equal_key_is_not_added),
		TEST(keys_can_be_replaced_and_removed_while_iterating),
		TEST(tombstones_do_not_pile_up),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
