// SPDX-License-Identifier: BSD-2-Clause
/* If more than `panic_threshold` percent of a pool go down together, all nodes keep using them. */
#include "tests/unit/health/cluster.h"
#include "tests/unit/unit.h"

#define POOL                                                                                   \
	"{name: web, panic_threshold: 50, check: {type: tcp, interval: 1, fall: 2, rise: 2}, " \
	"backends: [{name: a, address: 10.0.0.1}, {name: b, address: 10.0.0.2}, "              \
	"{name: c, address: 10.0.0.3}, {name: d, address: 10.0.0.4}]}"

static void backends_that_fail_together_serve_unless_they_refuse(void **state)
{
	(void)state;
	cluster_start(POOL);
	servers[1] = servers[2] = SHUTTING_DOWN;
	servers[3] = REFUSING;
	cluster_run(5000);
	assert_int_equal(count_serving_nodes("a"), NODES);
	assert_int_equal(count_serving_nodes("b"), NODES);
	assert_int_equal(count_serving_nodes("c"), 0);

	servers[2] = HEALTHY;
	cluster_run(5000);
	assert_int_equal(count_serving_nodes("a"), 0);
}

static void backends_that_fail_one_by_one_cause_no_panic(void **state)
{
	(void)state;
	cluster_start(POOL);
	for (int server = 1; server <= 3; server++) {
		servers[server] = SHUTTING_DOWN;
		cluster_run(15000);
	}
	assert_int_equal(count_serving_nodes("a"), 0);
	assert_int_equal(count_serving_nodes("c"), 0);
	assert_int_equal(count_serving_nodes("d"), NODES);
}

#define TEST(name) cmocka_unit_test_teardown(name, cluster_stop)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(backends_that_fail_together_serve_unless_they_refuse),
		TEST(backends_that_fail_one_by_one_cause_no_panic),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
