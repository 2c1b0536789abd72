// SPDX-License-Identifier: BSD-2-Clause
/* The bench notices runs that were disturbed. */
#include "bench/rounds.h"
#include "tests/unit/unit.h"

static void an_evenly_slow_machine_is_noticed(void **state)
{
	struct contender gauge;
	struct spread spread;
	double best = 0;

	(void)state;
	for (int i = 0; i < ROUNDS; i++)
		gauge.ns[i] = i % 10 ? 46 + i % 3 : 90;
	assert_false(was_slowed(&gauge, &best));
	for (int i = 0; i < ROUNDS; i++)
		gauge.ns[i] = 80;
	spread = cost_of(&gauge);
	assert_false(is_vague(&spread));
	assert_true(was_slowed(&gauge, &best));
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(an_evenly_slow_machine_is_noticed) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
