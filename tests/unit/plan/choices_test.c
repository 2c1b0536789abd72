// SPDX-License-Identifier: BSD-2-Clause
/* Choices that are made ahead are those that would be made later, and are found by what they follow
 * from alone. */
#include <string.h>

#include "lbnode/plan/core/choices.h"
#include "lib/config/config.h"
#include "tests/unit/unit.h"

#define SIZE 4099

static struct hf_backend_status backends[4];
static struct hf_config_pool config = { .name = "p", .table_size = SIZE };
static struct hf_plan_pool pool = { .config = &config, .backends = backends };

static int begin(void **state)
{
	(void)state;
	pool.backend_count = 4;
	for (uint32_t i = 0; i < 4; i++) {
		backends[i].member.name[0] = (char)('a' + i);
		backends[i].member.identity = i + 1;
		backends[i].weight = 100 * i; /* the first has no slots */
	}
	return 0;
}

static void what_is_made_ahead_is_the_same(void **state)
{
	struct hf_choice_cache *choices = hf_choice_cache_new(1);
	uint16_t members[SIZE];
	uint32_t slots[5] = { 0 };

	(void)state;
	assert_null(hf_choice_cache_find(choices, hf_choices_key(&pool)));
	hf_choice_cache_add_pool(choices, &pool);
	assert_int_equal(hf_choices_compute(members, &pool), 0);
	assert_memory_equal(hf_choice_cache_find(choices, hf_choices_key(&pool)), members,
			    sizeof(members));
	for (uint32_t i = 0; i < SIZE; i++)
		slots[members[i]]++;
	assert_int_equal(slots[0], 0);
	assert_int_equal(slots[1], 0);
	assert_in_range(slots[4], SIZE / 2 - 2, SIZE / 2 + 2);
	hf_choice_cache_delete(choices);
}

static void a_key_names_all_that_matters(void **state)
{
	uint64_t key = hf_choices_key(&pool);

	(void)state;
	config.name = "q";
	assert_true(hf_choices_key(&pool) == key);
	backends[1].weight++;
	assert_true(hf_choices_key(&pool) != key);
	backends[1].weight--;
	backends[1].member.identity++;
	assert_true(hf_choices_key(&pool) != key);
	backends[1].member.identity--;
	backends[1].member.name[0] = 'B';
	assert_true(hf_choices_key(&pool) != key);
	backends[1].member.name[0] = 'b';
	pool.backend_count = 3;
	assert_true(hf_choices_key(&pool) != key);
	pool.backend_count = 4;
	config.table_size = 251;
	assert_true(hf_choices_key(&pool) != key);
	config.table_size = SIZE;
	assert_true(hf_choices_key(&pool) == key);
}

static void a_pool_without_servers_chooses_nobody(void **state)
{
	uint16_t members[SIZE];

	(void)state;
	memset(members, 1, sizeof(members));
	pool.backend_count = 1;
	assert_int_equal(hf_choices_compute(members, &pool), 0);
	for (uint32_t i = 0; i < SIZE; i++)
		assert_int_equal(members[i], 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup(what_is_made_ahead_is_the_same, begin),
		cmocka_unit_test_setup(a_key_names_all_that_matters, begin),
		cmocka_unit_test_setup(a_pool_without_servers_chooses_nobody, begin),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
