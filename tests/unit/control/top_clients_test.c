// SPDX-License-Identifier: BSD-2-Clause
/* The busiest clients are found in fixed memory, and the bounds on their counts hold. */
#include <stdlib.h>
#include <string.h>

#include "lbnode/control/core/top_clients.h"
#include "lib/base/mix.h"
#include "tests/unit/unit.h"

#define SOURCES 200000
#define PACKETS 600000

static struct hf_top_clients top;
static struct hf_top_report report;
static uint64_t truth[SOURCES][HF_MEASURES];

static int reset(void **state)
{
	(void)state;
	hf_top_clients_free(&top);
	memset(&top, 0, sizeof(top));
	memset(truth, 0, sizeof(truth));
	return 0;
}

static void add(uint32_t client, uint32_t bytes, bool is_new, uint32_t weight)
{
	const struct hf_address address = { { 0x20010db8, 0, 0, client }, 6 };
	const uint32_t amounts[HF_MEASURES] = { 1, bytes, is_new };

	hf_top_clients_add(&top, &address, amounts, weight);
	for (int m = 0; m < HF_MEASURES; m++)
		truth[client][m] += (uint64_t)amounts[m] * weight;
}

static const struct hf_top_client *find(uint32_t client)
{
	for (uint32_t i = 0; i < report.count; i++)
		if (report.clients[i].address.word[3] == client)
			return &report.clients[i];
	return NULL;
}

static void check_bounds(void)
{
	for (uint32_t client = 0; client < SOURCES; client++) {
		const struct hf_top_client *c =
			truth[client][0] ? find(client) ?: &report.unlisted : &report.unlisted;

		for (int m = 0; m < HF_MEASURES; m++)
			assert_in_range(truth[client][m], c->tally[m].count,
					c->tally[m].count + c->tally[m].missed);
	}
	for (int m = 0; m < HF_MEASURES; m++)
		assert_true(top.floor[m] <= report.total.tally[m].count / HF_TOP_KEPT);
}

static void few_clients_are_counted_exactly(void **state)
{
	(void)state;
	for (uint32_t i = 0; i < 1000; i++)
		add(i % 100, 40 + i, i < 100, 1);
	hf_top_clients_report(&top, &report);
	assert_int_equal(report.count, 100);
	for (int m = 0; m < HF_MEASURES; m++) {
		assert_int_equal(find(7)->tally[m].count, truth[7][m]);
		assert_true(!find(7)->tally[m].missed && !find(7)->tally[m].variance);
		assert_int_equal(report.unlisted.tally[m].missed, 0);
	}
}

/* The three real clients begin when the table has long been full. */
static void each_measure_finds_its_client_in_a_flood(void **state)
{
	enum { BY_PACKETS, BY_BYTES, BY_CONNECTIONS, FORGED };

	(void)state;
	for (uint32_t i = 0; i < PACKETS; i++) {
		add(FORGED + hf_hash_mix64(i) % (SOURCES - FORGED), 60, i % 16 == 0, 1);
		if (i > PACKETS / 2 && i % 300 == 0)
			add(BY_PACKETS, 20, false, 1);
		if (i > PACKETS / 2 && i % 10000 == 0)
			add(BY_BYTES, 1500, false, 1);
		if (i > PACKETS / 2 && i % 6000 == 0)
			add(BY_CONNECTIONS, 20, true, 1);
	}
	hf_top_clients_report(&top, &report);
	for (int m = 0; m < HF_MEASURES; m++) {
		assert_non_null(find(m));
		assert_true(find(m)->tally[m].count > find(m)->tally[m].missed);
	}
	check_bounds();
}

static void bounds_hold_for_skewed_and_weighted_traffic(void **state)
{
	(void)state;
	for (uint32_t i = 0; i < PACKETS; i++) {
		const uint64_t random = hf_hash_mix64(i);

		add(hf_hash_mix64(random) % SOURCES >> random % 8, 40 + (random >> 8) % 1460,
		    (random >> 32) % 9 == 0, 1U << (random >> 40) % 6);
	}
	hf_top_clients_report(&top, &report);
	assert_in_range(report.count, HF_CLIENTS_MAX / 2, HF_MEASURES * HF_CLIENTS_MAX);
	check_bounds();
}

static void no_count_is_exact_once_packets_were_skipped(void **state)
{
	(void)state;
	add(1, 100, false, 1);
	add(2, 100, false, 8);
	hf_top_clients_report(&top, &report);
	assert_int_equal(find(2)->tally[HF_MEASURE_BYTES].count, 800);
	for (int m = 0; m < HF_MEASURES; m++)
		assert_true(find(1)->tally[m].variance > 0 &&
			    report.unlisted.tally[m].variance > 0);
}

static void a_flood_for_another_service_makes_even_zero_an_estimate(void **state)
{
	(void)state;
	hf_top_clients_record_weight(&top, 8);
	hf_top_clients_report(&top, &report);
	assert_true(report.total.tally[HF_MEASURE_PACKETS].variance > 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup(few_clients_are_counted_exactly, reset),
		cmocka_unit_test_setup(each_measure_finds_its_client_in_a_flood, reset),
		cmocka_unit_test_setup(bounds_hold_for_skewed_and_weighted_traffic, reset),
		cmocka_unit_test_setup(no_count_is_exact_once_packets_were_skipped, reset),
		cmocka_unit_test_setup(a_flood_for_another_service_makes_even_zero_an_estimate,
				       reset),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
