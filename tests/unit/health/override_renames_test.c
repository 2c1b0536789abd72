// SPDX-License-Identifier: BSD-2-Clause
/* Decisions follow their servers through an edit, while nodes load it one after the other. */
#include <arpa/inet.h>

#include "tests/unit/health/cluster.h"
#include "tests/unit/unit.h"

#define AT(name, number) "{name: " name ", address: 10.0.0." #number "},"
#define POOL(name, keys, backends)                                                   \
	"{name: " name ", check: {type: tcp, port: 80, interval: 1, fall: 2}, " keys \
	"backends: [" backends "]}"
#define WEB(backends) POOL("web", "", backends)
#define ONE_ACTIVE    "active: one, on_down: reset, "
#define DB(backends)  POOL("db", ONE_ACTIVE, backends)
#define ABC	      AT("a", 1) AT("b", 2) AT("c", 3)

static const struct hf_override disable = { .action = HF_OVERRIDE_DISABLE };

/* Returns a bit for each server that gets new flows from the node, by its number. */
static uint32_t find_serving(int node)
{
	static const char *const names[] = { "a", "b", "c", "x", "y" };
	uint32_t serving = 0;

	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
		const struct hf_backend_status *u = node_backend(node, names[i]);

		if (u && u->weight)
			serving |= 1U << (ntohl(u->member.address.word[0]) & 15);
	}
	return serving;
}

static void assert_serving(uint32_t expected)
{
	for (int i = 0; i < NODES; i++)
		assert_int_equal(find_serving(i), expected);
}

/* No node may use any of the `forbidden` servers, at any moment. */
static void roll_out(const char *pools, uint32_t forbidden)
{
	for (int next = 0; next < NODES; next++) {
		node_reload(next, pools);
		for (int ms = 0; ms < 500; ms += 10, cluster_run(10))
			for (int i = 0; i < NODES; i++)
				assert_int_equal(find_serving(i) & forbidden, 0);
	}
}

#define S(number) (1U << (number))

static void overrides_and_holds_follow_a_new_name(void **state)
{
	(void)state;
	cluster_start(WEB(ABC));
	node_override(0, "web/a", disable);
	node_override(0, "+/b", (struct hf_override){ HF_OVERRIDE_DRAIN, .hold = "deploy" });
	roll_out(WEB(AT("x", 1) AT("y", 2) AT("c", 3)), S(1) | S(2));
	roll_out(POOL("shop", "", AT("x", 4) AT("y", 2) AT("c", 3)), S(1) | S(2) | S(4));
	node_end_override(1, "shop/x", disable);
	node_end_override(1, "+/y", (struct hf_override){ HF_OVERRIDE_DRAIN, .hold = "deploy" });
	cluster_run(100);
	assert_serving(S(2) | S(3) | S(4));
}

/* The first pool has the service. */
static void drains_and_disables_follow_into_a_pool_that_takes_over(void **state)
{
#define GREEN POOL("green", "", AT("x", 1) AT("y", 2) AT("c", 3))
	(void)state;
	cluster_start(WEB(ABC) ", " GREEN);
	node_override(0, "web/a", disable);
	node_override(0, "+/b", (struct hf_override){ .action = HF_OVERRIDE_DRAIN });
	node_override(0, "web/c", (struct hf_override){ HF_OVERRIDE_WEIGHT, .weight = 5 });
	cluster_run(100);
	roll_out(GREEN ", " WEB(ABC), S(1) | S(2));
	assert_int_equal(node_backend(3, "c")->weight, 100);
	node_end_override(0, "green/x", disable);
	cluster_run(100);
	assert_serving(S(1) | S(3));
}

static void a_disable_returns_from_the_pool_that_took_over(void **state)
{
	(void)state;
	cluster_start(WEB(ABC) ", " GREEN);
	node_override(0, "web/a", disable);
	roll_out(GREEN, S(1));
	roll_out(WEB(ABC) ", " GREEN, S(1));
	assert_serving(S(2) | S(3));
}

static void a_rollback_revives_no_override(void **state)
{
	(void)state;
	cluster_start(WEB(ABC));
	node_override(0, "web/a", disable);
	roll_out(POOL("shop", "", ABC), S(1));
	node_end_override(0, "shop/a", disable);
	node_override(0, "shop/b", disable);
	roll_out(WEB(ABC), S(2));
	assert_serving(S(1) | S(3));
}

static void a_new_server_does_not_get_the_override_of_its_name(void **state)
{
	(void)state;
	cluster_start(WEB(ABC));
	node_override(0, "web/a", disable);
	roll_out(WEB(AT("x", 1) AT("b", 2)), S(1));
	roll_out(WEB(AT("x", 1) AT("b", 2) AT("a", 4)), S(1));
	assert_serving(S(2) | S(4));
}

static void servers_that_swap_names_keep_their_overrides(void **state)
{
	(void)state;
	cluster_start(WEB(ABC));
	node_override(0, "web/a", disable);
	is_away[3] = true;
	for (int i = 0; i < 3; i++, cluster_run(100))
		node_reload(i, WEB(AT("b", 1) AT("a", 2) AT("c", 3)));
	node_override(0, "web/a", (struct hf_override){ HF_OVERRIDE_WEIGHT, .weight = 5 });
	node_return(3);
	node_reload(3, WEB(AT("b", 1) AT("a", 2) AT("c", 3)));
	cluster_run(100);
	assert_serving(S(2) | S(3));
	assert_int_equal(node_backend(3, "a")->weight, 5);
}

static void nodes_with_either_file_agree_on_swapped_names(void **state)
{
	(void)state;
	cluster_start(WEB(ABC AT("x", 4)));
	node_override(0, "web/a", disable);
	node_end_override(0, "web/b", disable);
	node_override(0, "+/c", (struct hf_override){ HF_OVERRIDE_DRAIN, .hold = "deploy" });
	cluster_run(100);
	for (int round = 0; round < 2; round++) {
		node_reload(1, WEB(AT("b", 1) AT("a", 2) AT("x", 3) AT("c", 4)));
		cluster_run(100);
		assert_serving(S(2) | S(4));
		node_reload(1, WEB(ABC AT("x", 4)));
		cluster_run(100);
		assert_serving(S(2) | S(4));
	}
	roll_out(WEB(AT("y", 1) AT("a", 2) AT("b", 3) AT("c", 4)), S(1) | S(3));
	assert_serving(S(2) | S(4));
}

static void a_rollback_restores_the_override_of_a_removed_server(void **state)
{
	(void)state;
	cluster_start(WEB(ABC));
	node_override(0, "web/b", disable);
	node_override(0, "web/c", (struct hf_override){ HF_OVERRIDE_WEIGHT, .weight = 5 });
	cluster_run(100);
	roll_out(WEB(AT("a", 1) AT("b", 3)), S(2));
	assert_serving(S(1) | S(3));
	roll_out(WEB(ABC), S(2));
	assert_int_equal(node_backend(3, "c")->weight, 5);
	node_end_override(0, "web/b", disable);
	cluster_run(100);
	assert_serving(S(1) | S(2) | S(3));
}

static void a_node_that_loads_the_edit_late_undoes_no_decision(void **state)
{
	(void)state;
	cluster_start(WEB(ABC));
	node_override(0, "web/a", disable);
	is_away[3] = true;
	cluster_reload(POOL("shop", "", ABC));
	cluster_run(100);
	node_end_override(0, "shop/a", disable);
	node_reload(3, POOL("shop", "", ABC));
	node_return(3);
	cluster_run(100);
	assert_serving(S(1) | S(2) | S(3));
}

static void a_dead_server_stays_out_when_its_pool_is_renamed(void **state)
{
	(void)state;
	cluster_start(WEB(ABC));
	servers[2] = REFUSING;
	cluster_run(5000);
	roll_out(POOL("shop", "", ABC), S(2));
	servers[2] = HEALTHY;
	cluster_run(5000);
	roll_out(WEB(ABC), 0);
	assert_serving(S(1) | S(2) | S(3));
}

static void the_first_server_stays_active_in_any_order(void **state)
{
	(void)state;
	cluster_start(DB(AT("a", 1) AT("b", 2)));
	roll_out(DB(AT("b", 2) AT("a", 1)), ~S(1));
	roll_out(DB(AT("c", 3) AT("b", 2) AT("a", 1)), ~S(1));
	assert_serving(S(1));
	roll_out(POOL("db", "active: one, preempt: true, ", AT("c", 3) AT("a", 1)), 0);
	assert_serving(S(3));
}

static void an_activated_server_stays_active(void **state)
{
	(void)state;
	cluster_start(DB(ABC));
	hf_health_set_preferred(node_health(0), "db", &node_backend(0, "b")->member, cluster_now());
	cluster_run(100);
	roll_out(POOL("orders", ONE_ACTIVE, ABC), ~S(2));
	roll_out(POOL("orders", ONE_ACTIVE "encapsulation: gue, ", ABC), ~S(2));
	roll_out(POOL("orders", ONE_ACTIVE, AT("a", 1) AT("x", 2)), ~S(2));
	roll_out(DB(AT("a", 1) AT("x", 4)), ~(S(2) | S(4)));
	roll_out(DB(AT("x", 1) AT("a", 4)), ~S(4));
	assert_serving(S(4));
}

static void a_former_failure_of_its_new_address_deposes_no_server(void **state)
{
	(void)state;
	cluster_start(DB(AT("a", 1) AT("b", 2)));
	is_away[0] = true;
	servers[4] = REFUSING;
	cluster_reload(DB(AT("a", 1) AT("b", 2) AT("c", 4)));
	cluster_run(5000);
	cluster_reload(DB(AT("a", 1) AT("b", 2)));
	servers[4] = HEALTHY;
	node_return(0);
	cluster_run(HF_JOINED_VERDICT_TTL * 100);
	roll_out(DB(AT("a", 4) AT("b", 2)), S(2));
	assert_serving(S(4));
}

static void a_server_that_was_removed_comes_back_as_a_standby(void **state)
{
	(void)state;
	cluster_start(DB(ABC));
	roll_out(DB(AT("b", 2) AT("c", 3)), 0);
	roll_out(DB(ABC), ~S(2));
}

#define TEST(name) cmocka_unit_test_teardown(name, cluster_stop)

static void a_drain_follows_its_server_to_dns_and_back(void **state)
{
	static const char listed[] = "{name: web, backends: [{name: a, address: 10.0.0.1}, "
				     "{name: b, address: 10.0.0.2}]}";
	static const char *const targets[] = { "web/b", "+/b" };

	for (int i = 0; i < 2; i++) {
		cluster_start(listed);
		node_override(0, targets[i], (struct hf_override){ .action = HF_OVERRIDE_DRAIN });
		cluster_reload("{name: web, discover: {dns: web.test}}");
		cluster_list("10.0.0.1\n10.0.0.2\n");
		cluster_run(100);
		assert_int_equal(count_serving_nodes("10.0.0.1"), NODES);
		assert_int_equal(count_serving_nodes("10.0.0.2"), 0);
		node_override(0, "+/10.0.0.1", (struct hf_override){ .action = HF_OVERRIDE_DRAIN });
		cluster_reload(listed);
		cluster_run(100);
		assert_int_equal(count_serving_nodes("a") + count_serving_nodes("b"), 0);
		cluster_stop(state);
	}
}

static void a_reload_does_not_forget_that_a_pool_is_silent(void **state)
{
	static const char pool[] =
		"{name: web, on_down: reset, check: {type: tcp, interval: 1, timeout: 0.5}, "
		"backends: [{name: a, address: 10.0.0.1}, {name: b, address: 10.0.0.2}]}";
	const struct hf_pool_health *health;
	struct hf_ms answered;

	cluster_start(pool);
	servers[1] = servers[2] = SILENT;
	cluster_run(5000);
	answered = hf_health_target(node_health(0), 0)->pool_health->last_answer;
	cluster_reload(pool);
	health = hf_health_target(node_health(0), 0)->pool_health;
	assert_true(health->awaits_answer);
	assert_int_equal(health->last_answer.ms, answered.ms);
	cluster_stop(state);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_reload_does_not_forget_that_a_pool_is_silent),
		cmocka_unit_test(a_drain_follows_its_server_to_dns_and_back),
		TEST(overrides_and_holds_follow_a_new_name),
		TEST(drains_and_disables_follow_into_a_pool_that_takes_over),
		TEST(a_disable_returns_from_the_pool_that_took_over),
		TEST(a_rollback_revives_no_override),
		TEST(a_new_server_does_not_get_the_override_of_its_name),
		TEST(servers_that_swap_names_keep_their_overrides),
		TEST(nodes_with_either_file_agree_on_swapped_names),
		TEST(a_rollback_restores_the_override_of_a_removed_server),
		TEST(a_node_that_loads_the_edit_late_undoes_no_decision),
		TEST(a_dead_server_stays_out_when_its_pool_is_renamed),
		TEST(the_first_server_stays_active_in_any_order),
		TEST(an_activated_server_stays_active),
		TEST(a_former_failure_of_its_new_address_deposes_no_server),
		TEST(a_server_that_was_removed_comes_back_as_a_standby),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
