// SPDX-License-Identifier: BSD-2-Clause
/* The rates that a node remembers. */
#include "lbnode/control/core/rate_history.h"
#include "tests/unit/unit.h"

#define BEGIN 5000000 /* ms: how long the machine has been up */

static void rates_are_of_the_time_between_notes(void **state)
{
	struct hf_rate_history past = { 0 };
	uint32_t rates[HF_RATE_SAMPLES];

	(void)state;
	hf_rate_history_add(&past, 70000, HF_MS(BEGIN)); /* all that there was before is no rate */
	assert_int_equal(hf_rate_history_read(&past, rates), 0);
	hf_rate_history_add(&past, 71000, HF_MS(BEGIN + 10000));
	hf_rate_history_add(&past, 71000, HF_MS(BEGIN + 20000));
	hf_rate_history_add(&past, 74000, HF_MS(BEGIN + 35000));
	assert_int_equal(hf_rate_history_read(&past, rates), 3);
	assert_int_equal(rates[0], 100);
	assert_int_equal(rates[1], 0);
	assert_int_equal(rates[2], 200);
}

static void the_oldest_rates_give_way(void **state)
{
	struct hf_rate_history past = { 0 };
	uint32_t rates[HF_RATE_SAMPLES];
	uint64_t packets = 0;

	(void)state;
	for (uint32_t i = 0; i <= HF_RATE_SAMPLES + 7; i++)
		hf_rate_history_add(&past, packets += 10ULL * i,
				    HF_MS(BEGIN + i * HF_RATE_INTERVAL_MS));
	assert_int_equal(hf_rate_history_read(&past, rates), HF_RATE_SAMPLES);
	assert_int_equal(rates[0], 8);
	assert_int_equal(rates[HF_RATE_SAMPLES - 1], HF_RATE_SAMPLES + 7);
}

/* An id has gone to another backend, or its former one is back. */
static void another_thing_has_no_past(void **state)
{
	struct hf_rate_history past = { 0 };
	uint32_t rates[HF_RATE_SAMPLES];

	(void)state;
	hf_rate_history_add(&past, 1000, HF_MS(BEGIN));
	hf_rate_history_add(&past, 2000, HF_MS(BEGIN + 10000));
	hf_rate_history_add(&past, 300, HF_MS(BEGIN + 20000));
	assert_int_equal(hf_rate_history_read(&past, rates), 0);
	hf_rate_history_add(&past, 400, HF_MS(BEGIN + 30000));
	assert_int_equal(hf_rate_history_read(&past, rates), 1);
	hf_rate_history_add(&past, 5000, HF_MS(BEGIN + 90000));
	assert_int_equal(hf_rate_history_read(&past, rates), 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(rates_are_of_the_time_between_notes),
		cmocka_unit_test(the_oldest_rates_give_way),
		cmocka_unit_test(another_thing_has_no_past),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
