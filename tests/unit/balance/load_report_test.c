// SPDX-License-Identifier: BSD-2-Clause
/* The format of a load report, and the sample that a pool gets from it. */
#include <errno.h>
#include <netinet/in.h>
#include <stdlib.h>

#include "lbnode/balance/core/sample.h"
#include "tests/unit/unit.h"

#define SERVICE(port, connections)                                                                \
	4, 203, 0, 113, 10, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 6, 0, port, 0, 0, 1, connections, \
		0, 0, 0, 9, 0, 0, 0, 8, 0, 0, 0, 2, 0, 0, 0, 1

/* Released lbhosts send these bytes, so they must never change. */
static const uint8_t bytes[] = {
	'L', 1, 0, 3, 0x13, 0x88, 0, 3, SERVICE(80, 0), SERVICE(81, 4), SERVICE(200, 0)
};

static bool is_below(const void *limit, const struct hf_report_key *key)
{
	return key->port < *(const int *)limit;
}

static void a_report_is_read_and_written_alike(void **state)
{
	static uint8_t written[HF_REPORT_SIZE_MAX];
	struct hf_load_report *report;

	(void)state;
	for (size_t length = 0; length < sizeof(bytes); length++)
		assert_int_equal(hf_load_report_read(bytes, length, &report), -EAGAIN);
	assert_int_equal(hf_load_report_read(bytes, sizeof(bytes), &report), 0);
	assert_int_equal(hf_load_report_write(written, report), sizeof(bytes));
	assert_memory_equal(written, bytes, sizeof(bytes));
	free(report);
}

static void a_report_on_services_is_refused(void **state)
{
	static uint8_t written[HF_REPORT_SIZE_MAX];
	const struct hf_host_report other = { .count = 0 };
	struct hf_load_report *report;

	(void)state;
	assert_int_equal(hf_load_report_read(written, hf_report_write(written, &other), &report),
			 -EPROTO);
}

static void a_sample_has_only_the_services_of_its_pool(void **state)
{
	struct hf_load_report *report;
	struct hf_load_sample s;

	(void)state;
	assert_int_equal(hf_load_report_read(bytes, sizeof(bytes), &report), 0);
	assert_true(hf_balance_make_sample(&s, report, HF_CONFIG_BALANCE_CONNECTIONS, is_below,
					   &(int){ 100 }));
	assert_true(s.cpu == 0.5);
	assert_int_equal(s.connections, 256 + 260);
	assert_int_equal(s.young, 18);
	assert_int_equal(s.attempts, 16);
	assert_int_equal(s.rejections, 4);
	assert_int_equal(s.timeouts, 2);
	assert_false(hf_balance_make_sample(&s, report, HF_CONFIG_BALANCE_CONNECTIONS, is_below,
					    &(int){ 80 }));
	assert_true(
		hf_balance_make_sample(&s, report, HF_CONFIG_BALANCE_CPU, is_below, &(int){ 80 }));
	report->flags = HF_LOAD_HAS_CONNECTIONS;
	assert_false(
		hf_balance_make_sample(&s, report, HF_CONFIG_BALANCE_CPU, is_below, &(int){ 100 }));
	free(report);
}

static void waiting_datagrams_are_not_connections(void **state)
{
	struct hf_load_report *report;
	struct hf_load_sample s;

	(void)state;
	assert_int_equal(hf_load_report_read(bytes, sizeof(bytes), &report), 0);
	report->service[0].key.protocol = IPPROTO_UDP;
	assert_true(
		hf_balance_make_sample(&s, report, HF_CONFIG_BALANCE_CPU, is_below, &(int){ 81 }));
	assert_int_equal(s.connections, 0);
	assert_int_equal(s.young, 9);
	free(report);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_report_is_read_and_written_alike),
		cmocka_unit_test(a_report_on_services_is_refused),
		cmocka_unit_test(a_sample_has_only_the_services_of_its_pool),
		cmocka_unit_test(waiting_datagrams_are_not_connections),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
