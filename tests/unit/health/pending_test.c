// SPDX-License-Identifier: BSD-2-Clause
/* A backend that is added, or back from a drain, gets clients after a new check has passed. */
#include "tests/health_node.h"
#include "tests/unit/health/cluster.h"
#include "tests/unit/unit.h"

#define CHECK		   "check: {type: tcp, interval: 5, timeout: 1, fall: 2, rise: 2}, "
#define POOL(keys, others) "{name: web, " keys "backends: [{name: a, address: 10.0.0.1}" others "]}"
#define B		   ", {name: b, address: 10.0.0.2}"
#define C		   ", {name: c, address: 10.0.0.3}"
#define DRAINED_B	   ", {name: b, address: 10.0.0.2, drained: true}"
#define AT_ONCE_MS	   60

static const struct hf_override drain = { .action = HF_OVERRIDE_DRAIN };

static void assert_never_serves(const char *name, int ms)
{
	for (int passed = 0; passed < ms; passed += 10, cluster_run(10))
		assert_int_equal(count_serving_nodes(name), 0);
}

static void assert_serves_at_once(const char *name)
{
	assert_int_equal(count_serving_nodes(name), 0);
	cluster_run(AT_ONCE_MS);
	assert_int_equal(count_serving_nodes(name), NODES);
}

static void a_server_that_died_in_its_drain_gets_no_client(void **state)
{
	(void)state;
	cluster_start(POOL(CHECK, B));
	node_override(0, "+/b", drain);
	cluster_run(1000);
	servers[2] = REFUSING;
	node_end_override(1, "+/b", drain);
	assert_int_equal(node_backend(3, "b")->state, HF_USABLE_PENDING);
	assert_false(hf_backend_is_unused(node_backend(3, "b")));
	assert_never_serves("b", 30000);
	assert_int_equal(node_backend(3, "b")->state, HF_USABLE_DOWN);
}

static void a_healthy_server_is_back_at_once_however_its_drain_ends(void **state)
{
	struct hf_override brief = drain;

	(void)state;
	cluster_start(POOL(CHECK, B));
	node_override(0, "web/b", drain);
	node_end_override(0, "web/b", drain);
	assert_serves_at_once("b");

	cluster_run(1000);
	cluster_reload(POOL(CHECK, DRAINED_B));
	cluster_run(1000);
	cluster_reload(POOL(CHECK, B));
	assert_serves_at_once("b");

	brief.expires.tenths =
		hf_shared_stamp(shared_of(node_health(0)), cluster_now()).tenths + 10;
	node_override(0, "web/b", brief);
	servers[2] = REFUSING;
	assert_never_serves("b", 4000);
}

static void a_node_that_starts_after_the_drain_waits_too(void **state)
{
	(void)state;
	cluster_start(POOL(CHECK, B));
	is_away[3] = true;
	node_override(0, "+/b", (struct hf_override){ HF_OVERRIDE_DRAIN, .hold = "deploy" });
	servers[2] = REFUSING;
	node_end_override(0, "+/b", (struct hf_override){ HF_OVERRIDE_DRAIN, .hold = "deploy" });
	cluster_run(200);
	for (int i = NODES - 1; i >= 0; i--) {
		node_restart(i);
		assert_never_serves("b", 500);
	}
	servers[2] = HEALTHY;
	cluster_run(15000);
	node_restart(0);
	assert_int_equal(count_serving_nodes("b"), NODES);
}

static void a_node_that_cannot_check_follows_the_others(void **state)
{
	(void)state;
	cluster_start(POOL(CHECK, B));
	node_override(0, "web/b", drain);
	is_blocked[2] = true;
	node_end_override(0, "web/b", drain);
	assert_serves_at_once("b");
}

static void a_slow_start_goes_on_after_the_drain(void **state)
{
	(void)state;
	cluster_start(POOL(CHECK "slow_start: 100, ", B));
	node_override(0, "web/b", drain);
	servers[2] = REFUSING;
	cluster_run(15000);
	servers[2] = HEALTHY;
	cluster_run(15000);
	node_end_override(0, "web/b", drain);
	assert_serves_at_once("b");
	assert_int_equal(node_backend(0, "b")->state, HF_USABLE_STARTING);
}

static void the_last_backend_and_one_without_a_check_do_not_wait(void **state)
{
	(void)state;
	cluster_start(POOL(CHECK "fail_open: false, ", B));
	node_override(0, "web/a", drain);
	node_override(0, "web/b", drain);
	node_end_override(0, "web/b", drain);
	assert_int_equal(count_serving_nodes("b"), NODES);
	cluster_reload(POOL("", B));
	node_end_override(0, "web/a", drain);
	assert_int_equal(count_serving_nodes("a"), NODES);
}

/* Otherwise a deployment that drains the next server at once would withdraw the VIP. */
static void a_backend_does_not_wait_if_min_backends_needs_it(void **state)
{
	(void)state;
	cluster_start(POOL(CHECK "min_backends: 2, ", B C));
	node_override(0, "web/b", drain);
	servers[2] = REFUSING;
	node_end_override(0, "web/b", drain);
	assert_never_serves("b", 200);
	node_override(0, "web/c", drain);
	assert_int_equal(count_serving_nodes("b"), NODES);
}

static void a_server_that_listens_late_does_not_wait_for_an_interval(void **state)
{
	(void)state;
	cluster_start(POOL(CHECK, B));
	node_override(0, "web/b", drain);
	servers[2] = REFUSING;
	node_end_override(0, "web/b", drain);
	assert_never_serves("b", 2200);
	servers[2] = HEALTHY;
	cluster_run(600);
	assert_int_equal(count_serving_nodes("b"), NODES);
}

/* One of the four nodes is not among its checkers. */
static void no_node_gives_clients_to_an_added_backend_that_is_dead(void **state)
{
	for (int first = 0; first < NODES; first++) {
		cluster_start(POOL(CHECK, ""));
		servers[2] = REFUSING;
		node_reload(first, POOL(CHECK, B));
		assert_never_serves("b", 30000);
		cluster_stop(state);
	}
}

static void a_backend_that_was_mended_while_it_was_removed_serves_at_once(void **state)
{
	(void)state;
	cluster_start(POOL(CHECK, B));
	servers[2] = REFUSING;
	cluster_run(15000);
	cluster_reload(POOL(CHECK, ""));
	servers[2] = HEALTHY;
	cluster_run(1000);
	cluster_reload(POOL(CHECK, B));
	assert_serves_at_once("b");
}

static void a_node_that_hears_of_an_undrain_late_disturbs_nobody(void **state)
{
	(void)state;
	cluster_start(POOL(CHECK, B));
	node_override(0, "web/b", drain);
	is_away[3] = true;
	node_end_override(0, "web/b", drain);
	cluster_run(700000);
	node_return(3);
	assert_int_equal(count_serving_nodes("b"), NODES);
}

#define TEST(name) cmocka_unit_test_teardown(name, cluster_stop)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(a_server_that_died_in_its_drain_gets_no_client),
		TEST(a_healthy_server_is_back_at_once_however_its_drain_ends),
		TEST(a_node_that_starts_after_the_drain_waits_too),
		TEST(a_node_that_cannot_check_follows_the_others),
		TEST(a_slow_start_goes_on_after_the_drain),
		TEST(the_last_backend_and_one_without_a_check_do_not_wait),
		TEST(a_backend_does_not_wait_if_min_backends_needs_it),
		TEST(a_server_that_listens_late_does_not_wait_for_an_interval),
		TEST(no_node_gives_clients_to_an_added_backend_that_is_dead),
		TEST(a_backend_that_was_mended_while_it_was_removed_serves_at_once),
		TEST(a_node_that_hears_of_an_undrain_late_disturbs_nobody),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
