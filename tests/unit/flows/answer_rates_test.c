// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/flows/core/answer_rates.h"
#include "tests/unit/unit.h"

static struct hf_answer_rates answers;
static struct hf_conn_counters all;

/* Returns how many of the interval's 100 connections without a pin count as answered. */
static uint64_t note(uint64_t begun, uint64_t answered)
{
	const uint64_t before = answers.backend[1].unpinned_answered;

	all.begun += begun;
	all.answered += answered;
	all.unpinned += 100;
	hf_answer_rates_update(&answers, 1, &all);
	return answers.backend[1].unpinned_answered - before;
}

static void the_last_sample_stands_for_intervals_without_one(void **state)
{
	(void)state;
	assert_int_equal(note(0, 0), 100);
	assert_int_equal(note(4, 3), 75);
	assert_int_equal(note(1, 0), 0);
	assert_int_equal(note(0, 0), 0);
	assert_int_equal(note(0, 1), 100);
	assert_int_equal(note(0, 0), 100);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_last_sample_stands_for_intervals_without_one),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
