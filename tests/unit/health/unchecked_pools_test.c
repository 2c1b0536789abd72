// SPDX-License-Identifier: BSD-2-Clause
/* What nodes make of what they know of a server without a check. */
#include "tests/unit/health/cluster.h"
#include "tests/unit/unit.h"

#define POOL(keys)          \
	"{name: web, " keys \
	"backends: [{name: a, address: 10.0.0.1}, {name: b, address: 10.0.0.2}]}"
#define KNOWN_MS 8000

static void set_state(int server, enum hf_server_state state)
{
	for (int node = 0; node < NODES; node++)
		server_states[node][server] = state;
	cluster_run(KNOWN_MS);
}

static void start_answering(const char *pool)
{
	cluster_start(pool);
	set_state(1, HF_SERVER_ANSWERS);
	set_state(2, HF_SERVER_ANSWERS);
}

static void a_closed_or_silent_server_is_down_until_it_answers(void **state)
{
	(void)state;
	start_answering(POOL(""));
	assert_int_equal(hf_health_summary(node_health(0))->probes, 0);
	for (enum hf_server_state s = HF_SERVER_CLOSED; s <= HF_SERVER_SILENT; s++) {
		set_state(2, s);
		assert_int_equal(count_serving_nodes("b"), 0);
		set_state(2, HF_SERVER_UNKNOWN); /* as after a restart of the nodes */
		assert_int_equal(count_serving_nodes("b"), 0);
		set_state(2, HF_SERVER_ANSWERS);
		assert_int_equal(count_serving_nodes("b"), NODES);
	}
	assert_int_equal(probes[2], 0);
}

static void one_node_cannot_take_a_server_out(void **state)
{
	(void)state;
	start_answering(POOL("active: one, "));
	for (int node = 0; node < NODES; node++) {
		server_states[node][1] = HF_SERVER_SILENT;
		cluster_run(KNOWN_MS);
		assert_true(node_backend((node + 1) % NODES, "a")->weight);
		set_state(1, HF_SERVER_ANSWERS);
	}
	set_state(1, HF_SERVER_CLOSED);
	assert_int_equal(count_serving_nodes("b"), NODES);
}

static void a_check_of_another_port_does_not_outweigh_closed_ones(void **state)
{
	(void)state;
	start_answering(POOL("on_down: reset, check: {type: tcp, port: 8008}, "));
	set_state(2, HF_SERVER_SILENT); /* only its lbhost is */
	assert_int_equal(count_serving_nodes("b"), NODES);
	set_state(2, HF_SERVER_CLOSED);
	assert_int_equal(count_serving_nodes("b"), 0);
	assert_false(node_backend(0, "b")->resets_connections);
}

static void failing_open_avoids_a_dead_host(void **state)
{
	(void)state;
	start_answering(POOL("check: {type: tcp}, "));
	servers[1] = servers[2] = SILENT;
	set_state(2, HF_SERVER_SILENT);
	cluster_run(KNOWN_MS);
	assert_int_equal(count_serving_nodes("a"), NODES);
	assert_int_equal(count_serving_nodes("b"), 0);
}

static void removing_a_check_ends_its_verdicts(void **state)
{
	(void)state;
	cluster_start(POOL("check: {type: tcp}, "));
	servers[2] = REFUSING;
	cluster_run(KNOWN_MS);
	assert_int_equal(count_serving_nodes("b"), 0);
	cluster_reload(POOL(""));
	cluster_run(KNOWN_MS);
	assert_int_equal(count_serving_nodes("b"), NODES);
}

static void an_undrain_waits_for_the_ports_and_starts_slowly(void **state)
{
	const struct hf_override drain = { .action = HF_OVERRIDE_DRAIN };

	(void)state;
	start_answering(POOL("slow_start: 60, "));
	node_override(0, "web/b", drain);
	set_state(2, HF_SERVER_AWAITED);
	node_end_override(0, "web/b", drain);
	cluster_run(1000);
	assert_int_equal(count_serving_nodes("b"), 0);
	set_state(2, HF_SERVER_ANSWERS);
	for (int node = 0; node < NODES; node++)
		assert_int_equal(node_backend(node, "b")->weight, 20);
}

int main(void)
{
#define TEST(name) cmocka_unit_test_teardown(name, cluster_stop)
	const struct CMUnitTest tests[] = {
		TEST(a_closed_or_silent_server_is_down_until_it_answers),
		TEST(one_node_cannot_take_a_server_out),
		TEST(a_check_of_another_port_does_not_outweigh_closed_ones),
		TEST(failing_open_avoids_a_dead_host),
		TEST(removing_a_check_ends_its_verdicts),
		TEST(an_undrain_waits_for_the_ports_and_starts_slowly),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
