// SPDX-License-Identifier: BSD-2-Clause
/* With `slow_start`, the weight of a backend that comes back rises gradually, alike on all
 * nodes. */
#include "tests/unit/health/cluster.h"
#include "tests/unit/unit.h"

#define POOL                                                                               \
	"{name: web, slow_start: 100, check: {type: tcp, interval: 1, fall: 2, rise: 2}, " \
	"backends: [{name: a, address: 10.0.0.1}, {name: b, address: 10.0.0.2}]}"

static void restart_b(void)
{
	servers[2] = REFUSING;
	cluster_run(5000);
	assert_int_equal(count_serving_nodes("b"), 0);
	servers[2] = HEALTHY;
	cluster_run(5000);
}

/* Returns b's weight, which must be the same on all nodes. */
static uint32_t common_weight(void)
{
	const uint32_t weight = node_backend(0, "b")->weight;

	for (int node = 1; node < NODES; node++)
		assert_int_equal(node_backend(node, "b")->weight, weight);
	return weight;
}

static void the_weight_rises_until_the_time_is_over(void **state)
{
	uint32_t full, first, second;

	(void)state;
	cluster_start(POOL);
	full = common_weight();
	restart_b();
	first = common_weight();
	assert_in_range(first, 1, full / 5);
	cluster_run(50000);
	second = common_weight();
	assert_in_range(second, first + 1, full - 1);
	cluster_run(50000);
	assert_int_equal(common_weight(), full);
	assert_int_equal(node_backend(0, "b")->state, HF_USABLE_UP);
}

static void a_node_that_restarts_continues_with_the_same_weight(void **state)
{
	(void)state;
	cluster_start(POOL);
	restart_b();
	cluster_run(50000);
	node_restart(3);
	assert_int_equal(node_backend(3, "b")->state, HF_USABLE_STARTING);
	assert_true(common_weight() > 0);
}

#define TEST(name) cmocka_unit_test_teardown(name, cluster_stop)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(the_weight_rises_until_the_time_is_over),
		TEST(a_node_that_restarts_continues_with_the_same_weight),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
