// SPDX-License-Identifier: BSD-2-Clause
/* A node that has not reached a pool's backends leaves its votes and VIPs to those that have. */
#include "tests/unit/health/cluster.h"
#include "tests/unit/unit.h"

#define CHECK "check: {type: tcp, interval: 5, timeout: 1, fall: 2, rise: 2}, "
#define POOL(keys)          \
	"{name: web, " keys \
	"backends: [{name: a, address: 10.0.0.1}, {name: b, address: 10.0.0.2}]}"

/* Restarts all nodes but the first. They can't reach the server with this number; 0: any server. */
static void start_with_new_nodes(const char *pool, uint32_t lost, bool are_ready)
{
	cluster_start(pool);
	for (int node = 1; node < NODES; node++)
		node_restart(node);
	for (int node = 1; node < NODES; node++) {
		is_blocked[node] = !lost;
		lost_server[node] = lost;
	}
	cluster_compare_contacts(are_ready);
}

static int count_yielding_nodes(void)
{
	int count = 0;

	for (int node = 0; node < NODES; node++)
		count += node_yields_vips(node);
	return count;
}

static void new_nodes_do_not_outvote_a_working_one(void **state)
{
	(void)state;
	start_with_new_nodes(POOL(CHECK), 0, false);
	cluster_run(30000);
	assert_int_equal(node_backend(0, "a")->state, HF_USABLE_UP);
	assert_int_equal(count_yielding_nodes(), NODES - 1);
	assert_false(node_yields_vips(0));
}

static void one_backend_that_admits_them_is_not_enough(void **state)
{
	(void)state;
	start_with_new_nodes(POOL(CHECK), 2, false);
	cluster_run(30000);
	assert_int_equal(node_backend(0, "b")->state, HF_USABLE_UP);
	assert_int_equal(count_yielding_nodes(), NODES - 1);

	lost_server[1] = 0;
	cluster_run(6500);
	assert_false(node_yields_vips(1));
	assert_int_equal(count_yielding_nodes(), NODES - 2);
}

static void answers_to_a_former_check_keep_no_node_out(void **state)
{
	(void)state;
	cluster_start(POOL(CHECK));
	cluster_run(10000);
	cluster_reload(POOL(""));
	node_restart(1);
	cluster_compare_contacts(false);
	cluster_run(10000);
	assert_int_equal(count_yielding_nodes(), 0);
}

static void a_dead_backend_keeps_no_node_out(void **state)
{
	(void)state;
	start_with_new_nodes(POOL(CHECK), 2, false);
	servers[2] = SILENT;
	cluster_run(30000);
	assert_int_equal(count_serving_nodes("b"), 0);
	assert_int_equal(count_yielding_nodes(), 0);
}

static void without_a_working_node_all_serve(void **state)
{
	(void)state;
	start_with_new_nodes(POOL(CHECK), 0, false);
	cluster_run(2000);
	is_away[0] = true;
	cluster_run(400);
	assert_int_equal(count_yielding_nodes(), 0);
}

static void lbhost_is_evidence_in_a_pool_without_a_check(void **state)
{
	(void)state;
	has_lbhost[1] = has_lbhost[2] = true;
	start_with_new_nodes(POOL(""), 0, false);
	cluster_run(1000);
	assert_int_equal(count_yielding_nodes(), NODES - 1);

	/* A place that is earned is kept. */
	is_blocked[1] = false;
	cluster_run(400);
	is_blocked[1] = true;
	node_reload(1, POOL(CHECK));
	cluster_run(20000);
	assert_false(node_yields_vips(1));
}

static void a_node_that_serves_has_time_to_make_contact(void **state)
{
	(void)state;
	start_with_new_nodes(POOL(CHECK), 0, true);
	cluster_run(8000);
	assert_int_equal(count_yielding_nodes(), 0);
	cluster_run(2000);
	assert_int_equal(count_yielding_nodes(), NODES - 1);
	assert_int_equal(node_backend(0, "a")->state, HF_USABLE_UP);
}

#define TEST(name) cmocka_unit_test_teardown(name, cluster_stop)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(new_nodes_do_not_outvote_a_working_one),
		TEST(one_backend_that_admits_them_is_not_enough),
		TEST(answers_to_a_former_check_keep_no_node_out),
		TEST(a_dead_backend_keeps_no_node_out),
		TEST(without_a_working_node_all_serve),
		TEST(lbhost_is_evidence_in_a_pool_without_a_check),
		TEST(a_node_that_serves_has_time_to_make_contact),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
