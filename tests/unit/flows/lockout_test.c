// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/flows/core/lockout.h"
#include "tests/unit/unit.h"

static struct service {
	struct hf_arrival_history arrivals;
	struct hf_lockout lockout;
	struct hf_traffic traffic;
	uint64_t denied, lists_hash;
	struct hf_ms now;
} s;

static int reset(void **state)
{
	(void)state;
	s = (struct service){ .lists_hash = 1 };
	return 0;
}

/* Lets time pass with this many packets in each 5 s. Returns whether there is a lockout then. */
static bool run(int seconds, uint64_t served, uint64_t denied)
{
	for (int i = 0; i < seconds; i += 5) {
		s.now.ms += 5000;
		s.traffic.packets += served;
		s.denied += denied;
		hf_arrivals_update(&s.arrivals, &s.traffic, &(struct hf_conn_counters){ 0 }, s.now);
		hf_lockout_update(&s.lockout, s.denied, s.lists_hash, s.now);
	}
	return hf_lockout_duration(&s.lockout, &s.arrivals, s.now).ms;
}

static void a_wrong_list_locks_out_until_one_is_served(void **state)
{
	(void)state;
	assert_false(run(100, 50, 3));
	s.lists_hash++;
	assert_true(run(5, 0, 20));
	assert_true(run(3600, 0, 20));
	assert_true(hf_lockout_was_sudden(&s.lockout, &s.arrivals));
	assert_false(run(5, 1, 20));
}

static void clients_with_new_addresses_are_locked_out(void **state)
{
	(void)state;
	run(100, 50, 0);
	assert_true(run(10, 0, 20));
	assert_false(run(60, 0, 0));
}

static void clients_who_come_long_after_a_change_are_a_doubt(void **state)
{
	(void)state;
	run(100, 50, 0);
	run(100, 0, 0);
	s.lists_hash++;
	assert_false(run(100, 0, 0));
	assert_true(run(10, 0, 2));
	assert_false(hf_lockout_was_sudden(&s.lockout, &s.arrivals));
}

static void scanners_of_an_idle_service_are_no_lockout(void **state)
{
	(void)state;
	s.lists_hash++;
	assert_false(run(100, 0, 5));
	run(10, 50, 5);
	assert_false(run(100, 0, 5));
	run(10, 50, 0);
	run(100, 0, 0);
	assert_false(run(100, 0, 5));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup(a_wrong_list_locks_out_until_one_is_served, reset),
		cmocka_unit_test_setup(clients_with_new_addresses_are_locked_out, reset),
		cmocka_unit_test_setup(clients_who_come_long_after_a_change_are_a_doubt, reset),
		cmocka_unit_test_setup(scanners_of_an_idle_service_are_no_lockout, reset),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
