// SPDX-License-Identifier: BSD-2-Clause
/* No precaution takes a VIP off all nodes. Three nodes decide, and hear of each other a tick late.
 */
#include "bgp/core/announce.h"
#include "bgp/core/cover.h"
#include "tests/unit/unit.h"

#define NODES 3
#define TICK  200
#define DRAIN 3000
#define VIPS  200 /* so that VIPs share their bits */

struct node {
	struct hf_announcer announcer;
	bool has_no_session, has_no_route, is_draining, is_cut_off;
	bool has_no_syncd, hears_nobody;
	uint64_t config;
};

static struct node nodes[NODES];
static struct hf_ms now;

static void run_node(struct node *n, const struct hf_speakers *speakers)
{
	struct hf_lease_vip facts[VIPS];
	struct hf_prefix all;

	assert_int_equal(hf_prefix_parse("203.0.113.0/24", &all), 0);
	for (uint32_t i = 0; i < VIPS; i++)
		facts[i] = (struct hf_lease_vip){ .prefix = { hf_prefix_address(&all, i), 32 },
						  .usable = 1,
						  .reachable = !n->has_no_route,
						  .needed = 1,
						  .enabled = 1,
						  .is_cut_off = n->is_cut_off };
	assert_int_equal(
		hf_announcer_renew_lease(&n->announcer, true, n->is_draining, facts, VIPS, now), 0);
	for (uint32_t i = 0; i < VIPS; i++)
		n->announcer.vips[i].has_no_router = n->has_no_session;
	hf_cover_update(&n->announcer, speakers);
	hf_announcer_tick(&n->announcer, now);
}

static void tick(void)
{
	struct hf_speaker list[NODES];
	uint32_t count = 0;

	now.ms += TICK;
	for (uint32_t i = 0; i < NODES; i++)
		if (!nodes[i].has_no_session && !nodes[i].is_draining && !nodes[i].has_no_syncd)
			list[count++] =
				(struct hf_speaker){ i + 1, 1, nodes[i].config,
						     hf_cover_lacking_vips(&nodes[i].announcer) };
	for (uint32_t i = 0; i < NODES; i++) {
		const struct hf_speakers known = { i + 1, nodes[i].hears_nobody ? 0 : count, list };

		run_node(&nodes[i], nodes[i].has_no_syncd ? &(struct hf_speakers){ 0 } : &known);
	}
}

static void pass_time(int64_t ms)
{
	for (; ms > 0; ms -= TICK)
		tick();
}

/* The first letter of the first VIP's state, for each node. */
static const char *states(void)
{
	static char text[NODES + 1];

	for (int i = 0; i < NODES; i++)
		text[i] = hf_vip_state_name(nodes[i].announcer.vips[0].state)[0];
	return text;
}

static void assert_for(int64_t ms, const char *expected)
{
	for (; ms > 0; ms -= TICK) {
		tick();
		assert_string_equal(states(), expected);
	}
}

static int start_nodes(void **state)
{
	const struct hf_config_bgp rules = { .lease_time_ms = 10000,
					     .hold_down_ms = 500,
					     .drain_time_ms = DRAIN };

	(void)state;
	for (int i = 0; i < NODES; i++) {
		nodes[i] = (struct node){ .config = 1 };
		hf_announcer_init(&nodes[i].announcer, &rules, now);
	}
	assert_for(1000, "aaa");
	return 0;
}

static int stop_nodes(void **state)
{
	(void)state;
	for (int i = 0; i < NODES; i++)
		hf_announcer_free(&nodes[i].announcer);
	return 0;
}

/* The first nodes lose their routes three times. They return one after the other. */
static void flap(int count)
{
	for (int round = 0; round < 3; round++) {
		pass_time(2000);
		for (int i = 0; i < count; i++)
			nodes[i].has_no_route = true;
		pass_time(1000);
		for (int i = 0; i < count; i++) {
			nodes[i].has_no_route = false;
			pass_time(2 * TICK);
		}
	}
}

static void nodes_that_flap_together_all_return(void **state)
{
	(void)state;
	flap(NODES);
	assert_for(90000, "aaa");
}

static void one_node_is_damped_while_others_are_heard(void **state)
{
	(void)state;
	flap(1);
	assert_for(20000, "haa");
	nodes[1].has_no_session = nodes[2].has_no_session = true;
	assert_for(20000, "aaa");
}

static void a_node_that_was_cut_off_is_damped_once_it_hears_others(void **state)
{
	(void)state;
	nodes[0].hears_nobody = true;
	flap(1);
	assert_for(2000, "aaa");
	nodes[0].hears_nobody = false;
	assert_for(20000, "haa");
}

static void nothing_is_damped_without_syncd(void **state)
{
	(void)state;
	nodes[0].has_no_syncd = true;
	flap(1);
	assert_for(20000, "aaa");
}

static void nodes_with_another_configuration_may_lack_the_vip(void **state)
{
	(void)state;
	nodes[0].config = 2;
	flap(1);
	assert_for(20000, "aaa");
}

static void a_long_hold_down_ends_if_all_nodes_have_it(void **state)
{
	(void)state;
	for (int i = 0; i < NODES; i++) {
		nodes[i].announcer.rules.hold_down_ms = 60000;
		nodes[i].has_no_route = true;
	}
	assert_for(1000, "www");
	for (int i = 0; i < NODES; i++)
		nodes[i].has_no_route = false;
	assert_for(70000, "aaa");
}

static void nodes_that_drain_together_stay_until_forced(void **state)
{
	(void)state;
	for (int i = 0; i < NODES; i++)
		nodes[i].is_draining = true;
	assert_for(60000, "ddd");
	nodes[1].announcer.is_forced = true;
	pass_time(DRAIN);
	assert_for(10000, "dwd");
}

static void a_drained_node_returns_while_no_other_is_heard(void **state)
{
	(void)state;
	nodes[0].is_draining = true;
	assert_for(DRAIN, "daa");
	assert_for(1000, "waa");
	nodes[1].has_no_session = nodes[2].has_no_route = true;
	tick();
	assert_for(60000, "daw");
	nodes[1].has_no_session = false;
	assert_for(DRAIN + TICK, "daw");
	assert_for(1000, "waw");
	nodes[0].has_no_syncd = true;
	assert_for(10000, "waw");
}

static void a_vip_that_is_drained_everywhere_holds_up_no_drain(void **state)
{
	(void)state;
	for (int i = 0; i < NODES; i++)
		for (int v = 1; v < VIPS; v++)
			nodes[i].announcer.vips[v].drained = true;
	assert_true(hf_cover_lacking_vips(&nodes[1].announcer) &
		    hf_vip_hash_bit(hf_vip_hash(&nodes[1].announcer.vips[0].facts.prefix)));
	nodes[0].is_draining = true;
	pass_time(DRAIN);
	assert_for(1000, "waa");
}

static void failed_uplinks_withdraw_a_vip_unless_all_nodes_have_them(void **state)
{
	(void)state;
	nodes[0].is_cut_off = true;
	assert_for(DRAIN, "daa");
	assert_for(1000, "waa");
	nodes[1].is_cut_off = nodes[2].is_cut_off = true;
	tick();
	assert_for(60000, "ddd");
}

static void an_open_link_withdraws_a_vip_unless_all_nodes_have_one(void **state)
{
	(void)state;
	nodes[0].announcer.has_unattached_link = true;
	assert_for(DRAIN, "daa");
	assert_for(1000, "waa");
	nodes[1].announcer.has_unattached_link = nodes[2].announcer.has_unattached_link = true;
	assert_for(60000, "aaa");
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, start_nodes, stop_nodes)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(nodes_that_flap_together_all_return),
		TEST(one_node_is_damped_while_others_are_heard),
		TEST(a_node_that_was_cut_off_is_damped_once_it_hears_others),
		TEST(nothing_is_damped_without_syncd),
		TEST(nodes_with_another_configuration_may_lack_the_vip),
		TEST(a_long_hold_down_ends_if_all_nodes_have_it),
		TEST(nodes_that_drain_together_stay_until_forced),
		TEST(a_drained_node_returns_while_no_other_is_heard),
		TEST(a_vip_that_is_drained_everywhere_holds_up_no_drain),
		TEST(failed_uplinks_withdraw_a_vip_unless_all_nodes_have_them),
		TEST(an_open_link_withdraws_a_vip_unless_all_nodes_have_one),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
