// SPDX-License-Identifier: BSD-2-Clause
/* How lbbgp acts on the cluster's decision to drain a VIP on all nodes. */
#include "bgp/core/announce.h"
#include "tests/unit/unit.h"

static struct hf_announcer announcer;
static struct hf_prefix vip;

static int begin(void **state)
{
	const struct hf_config_bgp rules = { .lease_time_ms = 10000 };

	(void)state;
	hf_announcer_init(&announcer, &rules, HF_MS(0));
	return hf_prefix_parse("203.0.113.10", &vip);
}

static int end(void **state)
{
	(void)state;
	hf_announcer_free(&announcer);
	return 0;
}

static bool is_announced_with(uint64_t version, bool is_drained)
{
	const struct hf_lease_vip facts = {
		vip,	      .usable = 1,   .reachable = 1,
		.enabled = 1, .routable = 1, .decision = { version, is_drained }
	};

	assert_int_equal(hf_announcer_renew_lease(&announcer, true, false, &facts, 1, HF_MS(0)), 0);
	hf_announcer_apply_decisions(&announcer);
	hf_announcer_tick(&announcer, HF_MS(0));
	return hf_announcer_find(&announcer, &vip)->state == HF_VIP_ANNOUNCED;
}

static void a_node_that_was_away_follows_the_drain_and_its_end(void **state)
{
	(void)state;
	assert_false(is_announced_with(5, true));
	assert_true(is_announced_with(6, false));
	assert_true(is_announced_with(5, true));
}

static void a_later_command_for_one_node_stays_in_force(void **state)
{
	(void)state;
	assert_false(is_announced_with(5, true));
	hf_announcer_drain(&announcer, &vip, false, HF_MS(0));
	assert_true(is_announced_with(5, true));
}

static void it_also_stays_through_a_restart(void **state)
{
	(void)state;
	hf_announcer_set_decision(&announcer, &vip, (struct hf_vip_decision){ 5, true }, HF_MS(0));
	assert_true(is_announced_with(5, true));
}

static void a_later_decision_has_not_the_author_of_the_former(void **state)
{
	(void)state;
	assert_false(is_announced_with(5, true));
	hf_announcer_find(&announcer, &vip)->origin.set_at = 1;
	assert_false(is_announced_with(5, true));
	assert_int_equal(hf_announcer_find(&announcer, &vip)->origin.set_at, 1);
	assert_false(is_announced_with(7, true));
	assert_int_equal(hf_announcer_find(&announcer, &vip)->origin.set_at, 0);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, end)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(a_node_that_was_away_follows_the_drain_and_its_end),
		TEST(a_later_command_for_one_node_stays_in_force),
		TEST(it_also_stays_through_a_restart),
		TEST(a_later_decision_has_not_the_author_of_the_former),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
