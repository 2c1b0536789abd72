// SPDX-License-Identifier: BSD-2-Clause
/* Backends that have left their pool's list, and those that only some nodes have. */
#include <sodium.h>

#include "lbnode/health/core/member_kv.h"
#include "lbnode/health/core/removed_kv.h"
#include "tests/unit/health/cluster.h"
#include "tests/unit/unit.h"

#define CHECK "check: {type: http, interval: 1, timeout: 0.5, fall: 2, rise: 5}, "
#define LISTED(keys, others) \
	"{name: web, " keys "backends: [{name: a, address: 10.0.0.1}" others "]}"
#define B	    ", {name: b, address: 10.0.0.2}"
#define FOUND(keys) "{name: web, " keys "discover: {file: /members}}"
#define BACKUP	    "backends: [{name: spare, address: 10.0.0.9, backup: true}], "
#define A_LINE	    "a 10.0.0.1\n"
#define B_LINE	    "b 10.0.0.2\n"
#define C_LINE	    "c 10.0.0.3\n"
#define KNOWN_MS    8000 /* for checks, and for the proof of a silence */

static void remove_listed_b(const char *with, const char *without)
{
	cluster_start(with);
	has_flows[2] = true;
	cluster_reload(without);
	cluster_run(20000);
}

static void start_with(const char *pool, const char *members)
{
	cluster_start(pool);
	cluster_list(members);
	cluster_run(20000);
}

static void assert_flows(const char *name, bool do_udp_flows_move, bool is_reset)
{
	for (int i = 0; i < NODES; i++) {
		assert_int_equal(node_backend(i, name)->state, HF_USABLE_REMOVED);
		assert_int_equal(node_backend(i, name)->has_stopped, do_udp_flows_move);
		assert_int_equal(node_backend(i, name)->resets_connections, is_reset);
	}
}

static void change_server(int server, enum server_condition condition)
{
	servers[server] = condition;
	cluster_run(KNOWN_MS);
}

static void flows_stay_until_a_removed_server_stops_answering(void **state)
{
	(void)state;
	remove_listed_b(LISTED(CHECK "on_down: reset, ", B), LISTED(CHECK "on_down: reset, ", ""));
	assert_flows("b", false, false);
	change_server(2, SHUTTING_DOWN);
	assert_flows("b", false, false);
	change_server(2, REFUSING); /* it may still finish its connections */
	assert_flows("b", true, false);
	change_server(2, SILENT);
	assert_flows("b", true, true);
}

static void udp_flows_stay_while_only_the_port_of_the_check_is_closed(void **state)
{
	static const struct {
		enum hf_port_state ports;
		bool move_if_refusing, move_if_silent;
	} cases[] = {
		{ HF_PORT_AWAITED, false, false },
		{ HF_PORT_OPEN, false, false },
		{ HF_PORT_UNKNOWN, false, true },
		{ HF_PORT_CLOSED, true, true },
	};

	(void)state;
	remove_listed_b(LISTED(CHECK, B), LISTED(CHECK, ""));
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		udp_ports[2] = cases[i].ports;
		change_server(2, REFUSING);
		assert_flows("b", cases[i].move_if_refusing, false);
		change_server(2, SILENT);
		assert_flows("b", cases[i].move_if_silent, false);
	}
}

static void one_checker_cannot_call_a_removed_server_silent(void **state)
{
	(void)state;
	remove_listed_b(LISTED(CHECK "on_down: reset, ", B), LISTED(CHECK "on_down: reset, ", ""));
	change_server(2, SHUTTING_DOWN);
	for (int i = 0; i < NODES; i++) {
		const uint64_t posted = hf_health_summary(node_health(i))->verdicts;

		lost_server[i] = 2;
		cluster_run(KNOWN_MS);
		assert_false(node_backend((i + 1) % NODES, "b")->resets_connections);
		assert_int_equal(hf_health_summary(node_health(i))->verdicts, posted);
		lost_server[i] = 0;
		cluster_run(KNOWN_MS);
	}
}

static void udp_flows_leave_a_drained_server_that_stops_after_its_shutdown(void **state)
{
	(void)state;
	start_with(FOUND(CHECK), A_LINE "b 10.0.0.2 drained\n");
	change_server(2, SHUTTING_DOWN);
	assert_false(node_backend(0, "b")->has_stopped);
	change_server(2, REFUSING);
	assert_true(node_backend(0, "b")->has_stopped);
}

static void a_former_primary_loses_its_connections(void **state)
{
	(void)state;
	start_with(FOUND(CHECK "role: primary, "), B_LINE);
	has_flows[2] = true;
	cluster_list(A_LINE);
	change_server(2, SHUTTING_DOWN);
	assert_flows("b", true, true);
}

static void a_removed_server_need_not_pass_another_check(void **state)
{
	(void)state;
	remove_listed_b(LISTED(CHECK "on_down: reset, ", B),
			LISTED("check: {type: tcp, port: 81}, on_down: reset, ", ""));
	change_server(2, SILENT);
	assert_flows("b", false, false);
}

static void the_servers_of_a_former_pool_are_checked_in_the_next(void **state)
{
	(void)state;
	remove_listed_b("{name: blue, " CHECK "backends: [{name: a, address: 10.0.0.2}]}",
			LISTED(CHECK, ""));
	change_server(2, REFUSING);
	assert_flows("10.0.0.2", true, false); /* another server has its name */
}

static void checks_end_with_the_last_flow(void **state)
{
	(void)state;
	remove_listed_b(LISTED(CHECK, B), LISTED(CHECK, ""));
	has_flows[2] = false;
	cluster_run(35000);
	probes[2] = 0;
	cluster_run(5000);
	assert_int_equal(probes[2], 0);
	assert_false(hf_health_needs_removed(node_health(0), "web", &node_backend(0, "b")->member,
					     cluster_now()));
}

static void a_node_that_starts_learns_of_it_and_follows_a_disable(void **state)
{
	(void)state;
	remove_listed_b(LISTED(CHECK, B), LISTED(CHECK, ""));
	node_restart(1);
	cluster_run(1000);
	node_override(0, "web/b", (struct hf_override){ .action = HF_OVERRIDE_DISABLE });
	assert_int_equal(node_backend(1, "b")->state, HF_USABLE_DISABLED);
}

static void one_check_is_enough_after_a_restart_outside_the_list(void **state)
{
	(void)state;
	start_with(FOUND(CHECK), A_LINE B_LINE);
	cluster_list(A_LINE);
	change_server(2, REFUSING);
	servers[2] = HEALTHY;
	cluster_list(A_LINE B_LINE);
	assert_int_equal(count_serving_nodes("b"), 0);
	cluster_run(100);
	assert_int_equal(count_serving_nodes("b"), NODES);
}

static void shrink_to_c(void)
{
	cluster_list(B_LINE C_LINE);
	cluster_run(1000);
	cluster_list(C_LINE);
	cluster_run(1000);
	assert_int_equal(count_serving_nodes("a") + count_serving_nodes("b"), 0);
}

static void dropped_members_serve_for_as_long_as_the_list_is_empty(void **state)
{
	(void)state;
	start_with(FOUND(CHECK BACKUP), A_LINE B_LINE C_LINE);
	shrink_to_c();
	cluster_list("");
	cluster_run(2 * 300000);
	assert_int_equal(count_serving_nodes("a") + count_serving_nodes("b"), 2 * NODES);
	assert_int_equal(count_serving_nodes("c"), NODES);
	assert_int_equal(count_serving_nodes("spare"), 0);
	cluster_list(A_LINE);
	assert_int_equal(count_serving_nodes("a"), NODES);
	assert_int_equal(count_serving_nodes("b") + count_serving_nodes("c"), 0);
}

static void drained_failing_and_old_members_are_no_fallbacks(void **state)
{
	(void)state;
	start_with(FOUND(CHECK), A_LINE B_LINE C_LINE "d 10.0.0.4 drained\ne 10.0.0.5\nf 10.0.0.6");
	cluster_list(A_LINE B_LINE C_LINE "d 10.0.0.4 drained\nf 10.0.0.6");
	cluster_run(301000);
	node_override(0, "web/a", (struct hf_override){ .action = HF_OVERRIDE_DRAIN });
	shrink_to_c();
	servers[2] = SHUTTING_DOWN;
	change_server(3, REFUSING);
	for (const char *name = "abcde"; *name; name++)
		assert_int_equal(count_serving_nodes((char[]){ *name, 0 }), 0);
	assert_int_equal(count_serving_nodes("f"), NODES);
}

static void a_backup_goes_first_if_only_drained_members_are_left(void **state)
{
	(void)state;
	start_with(FOUND(CHECK BACKUP), A_LINE B_LINE C_LINE);
	cluster_list("c 10.0.0.3 drained\n");
	assert_int_equal(count_serving_nodes("spare"), NODES);
	assert_int_equal(count_serving_nodes("a"), 0);
	change_server(9, REFUSING);
	assert_int_equal(count_serving_nodes("a"), NODES);
}

/* Extra servers that were removed on purpose would get clients until they are switched off. */
static void an_empty_list_beside_a_listed_server_is_a_scale_in(void **state)
{
	(void)state;
	start_with(FOUND(CHECK "backends: [{name: own, address: 10.0.0.9}], "),
		   A_LINE B_LINE C_LINE);
	shrink_to_c();
	cluster_list("");
	assert_int_equal(count_serving_nodes("a") + count_serving_nodes("b"), 0);
	change_server(9, REFUSING);
	assert_int_equal(count_serving_nodes("a") + count_serving_nodes("b"), 2 * NODES);
}

static void a_pool_without_a_check_has_no_fallbacks(void **state)
{
	(void)state;
	start_with(FOUND(""), A_LINE B_LINE C_LINE);
	shrink_to_c();
	cluster_list("");
	assert_int_equal(count_serving_nodes("a"), 0);
}

static void what_an_operator_has_deleted_stays_out(void **state)
{
	(void)state;
	is_list_operators = true;
	start_with(FOUND(CHECK), A_LINE B_LINE);
	cluster_list(A_LINE);
	change_server(1, REFUSING);
	is_list_operators = false;
	assert_int_equal(count_serving_nodes("b"), 0);
}

static void a_primary_that_its_registry_has_lost_serves_on(void **state)
{
	(void)state;
	servers[2] = SHUTTING_DOWN;
	start_with(FOUND(CHECK "role: primary, "), A_LINE B_LINE);
	cluster_list(B_LINE);
	assert_int_equal(count_serving_nodes("a"), NODES);
	assert_false(node_backend(0, "a")->resets_connections);
}

static void assert_slow_start(const char *pool)
{
	start_with(pool, A_LINE);
	servers[2] = REFUSING;
	node_list(0, A_LINE B_LINE);
	cluster_run(2000);
	for (int i = 1; i < NODES; i++)
		node_list(i, A_LINE B_LINE);
	servers[2] = HEALTHY;
	cluster_run(1500);
	for (int i = 0; i < NODES; i++)
		assert_int_equal(node_backend(i, "b")->weight, 10);
	cluster_run(60000);
	assert_int_equal(node_backend(3, "b")->weight, 100);
}

static void a_discovered_member_has_a_slow_start(void **state)
{
	assert_slow_start(FOUND(CHECK "slow_start: 60, "));
	cluster_stop(state);
	assert_slow_start(FOUND("slow_start: 60, "));
}

static void a_backend_that_one_node_has_gets_a_checker(void **state)
{
	(void)state;
	start_with(FOUND(CHECK), A_LINE);
	node_list(2, A_LINE B_LINE);
	node_set_differing(2);
	cluster_run(3000);
	assert_int_equal(count_serving_nodes("b"), 1);
	change_server(2, SILENT);
	assert_int_equal(node_backend(2, "b")->state, HF_USABLE_DOWN);
}

/* The list names the primary, and the check passes on any server. */
static void a_replaced_primary_is_reset_and_never_comes_back(void **state)
{
	(void)state;
	start_with(FOUND(CHECK "role: primary, "), A_LINE);
	has_flows[1] = true;
	servers[3] = REFUSING;
	cluster_list(C_LINE);
	cluster_run(KNOWN_MS);
	assert_int_equal(count_serving_nodes("a"), NODES);
	cluster_list(B_LINE);
	cluster_run(KNOWN_MS);
	assert_true(node_backend(0, "a")->resets_connections);
	change_server(2, REFUSING);
	assert_int_equal(count_serving_nodes("a"), 0);
}

static void a_fallback_that_is_listed_again_has_no_slow_start(void **state)
{
	(void)state;
	start_with(FOUND(CHECK "slow_start: 10, "), A_LINE B_LINE C_LINE);
	shrink_to_c();
	cluster_list("");
	cluster_run(1000);
	cluster_list(A_LINE);
	cluster_run(3000);
	cluster_list(A_LINE B_LINE C_LINE);
	cluster_run(100);
	assert_int_equal(node_backend(0, "b")->weight + node_backend(0, "c")->weight, 200);
}

static void fallbacks_stay_until_the_list_has_enough_backends(void **state)
{
	(void)state;
	start_with(FOUND(CHECK "min_backends: 2, "), A_LINE B_LINE C_LINE);
	shrink_to_c();
	cluster_list("");
	cluster_run(1000);
	cluster_list(A_LINE);
	cluster_run(20000);
	node_restart(1);
	cluster_run(1000);
	assert_int_equal(count_serving_nodes("b") + count_serving_nodes("c"), 2 * NODES);
	cluster_list(A_LINE B_LINE);
	assert_int_equal(count_serving_nodes("c"), 0);
}

/* Other nodes write these notices. */
static void a_damaged_notice_is_refused_or_valid(void **state)
{
	static const unsigned char seed[randombytes_SEEDBYTES] = { 1 };
	static uint8_t chance[20000][4];
	const struct hf_config_pool pool = { .name = "web" };
	const struct hf_pool_member member = hf_member_from_endpoint(
		&pool, &(struct hf_endpoint){ "a", { { 0x0100000a }, 4 }, 100, false });
	const struct hf_member_kv_key key = { HF_KV_REMOVED_BACKEND,
					      hf_health_key("web", member.identity), 0 };
	uint32_t valid = 0;

	(void)state;
	randombytes_buf_deterministic(chance, sizeof(chance), seed);
	for (size_t i = 0; i < sizeof(chance) / sizeof(chance[0]); i++) {
		struct hf_removed_kv_body body, read;
		const struct hf_kv_entry notice = {
			.key = (const uint8_t *)&key,
			.key_length = hf_member_kv_key_length(&key),
			.body = (uint8_t *)&body,
			.body_length =
				chance[i][0] % 8 ? sizeof(body) : chance[i][1] % sizeof(body),
		};
		struct hf_pool_member m;

		hf_removed_kv_encode(&body, "web", &member, HF_STAMP(0));
		for (size_t at = chance[i][1], n = 0; at < sizeof(body) && n <= chance[i][2] % 70U;
		     n++)
			((uint8_t *)&body)[at++] = chance[i][3];
		if (!hf_removed_kv_decode(&notice, &read))
			continue;
		valid++;
		m = hf_removed_kv_to_member(&read, &pool);
		assert_true(hf_address_is_routable(&m.address) && m.weight && m.is_removed);
		assert_in_range(strnlen(m.name, sizeof(m.name)), 1, HF_CONFIG_NAME_MAX);
	}
	assert_in_range(valid, 1000, 19000);
}

#define TEST(name) cmocka_unit_test_teardown(name, cluster_stop)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(flows_stay_until_a_removed_server_stops_answering),
		TEST(udp_flows_stay_while_only_the_port_of_the_check_is_closed),
		TEST(one_checker_cannot_call_a_removed_server_silent),
		TEST(udp_flows_leave_a_drained_server_that_stops_after_its_shutdown),
		TEST(a_former_primary_loses_its_connections),
		TEST(a_removed_server_need_not_pass_another_check),
		TEST(the_servers_of_a_former_pool_are_checked_in_the_next),
		TEST(checks_end_with_the_last_flow),
		TEST(a_node_that_starts_learns_of_it_and_follows_a_disable),
		TEST(one_check_is_enough_after_a_restart_outside_the_list),
		TEST(dropped_members_serve_for_as_long_as_the_list_is_empty),
		TEST(drained_failing_and_old_members_are_no_fallbacks),
		TEST(a_backup_goes_first_if_only_drained_members_are_left),
		TEST(an_empty_list_beside_a_listed_server_is_a_scale_in),
		TEST(a_pool_without_a_check_has_no_fallbacks),
		TEST(what_an_operator_has_deleted_stays_out),
		TEST(a_primary_that_its_registry_has_lost_serves_on),
		TEST(a_discovered_member_has_a_slow_start),
		TEST(a_backend_that_one_node_has_gets_a_checker),
		TEST(a_replaced_primary_is_reset_and_never_comes_back),
		TEST(a_fallback_that_is_listed_again_has_no_slow_start),
		TEST(fallbacks_stay_until_the_list_has_enough_backends),
		cmocka_unit_test(a_damaged_notice_is_refused_or_valid),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
