// SPDX-License-Identifier: BSD-2-Clause
/* Which uplinks work, by what comes back of their probes. */
#include "lbnode/network/core/uplinks.h"
#include "tests/unit/unit.h"

enum { NONE, LEFT, RIGHT, BOTH };

static const struct hf_fib_match route = { .path = { { .ifindex = 2 }, { .ifindex = 3 } },
					   .path_count = 2 };
static struct hf_uplinks uplinks;
static bool has_lbhost;

/* Returns how often an uplink has changed. */
static int run_trials(int count, uint32_t by_tunnel, uint32_t by_ping)
{
	int changes = 0;

	while (count--) {
		struct hf_probe_round *trial = hf_uplinks_add_round(&uplinks, &route, 4);

		trial->expects_answer = has_lbhost;
		trial->answered[HF_UPLINK_BY_TUNNEL] = by_tunnel;
		trial->answered[HF_UPLINK_BY_PING] = by_ping;
		changes += hf_uplinks_evaluate(&uplinks);
	}
	return changes;
}

static uint32_t used_paths(void)
{
	uint32_t paths = 0;

	for (uint32_t hash = 0; hash < 2; hash++)
		paths |= 1U << (hf_uplinks_choose(&uplinks, &route, 4, hash) - route.path);
	return paths;
}

static bool is_silent(void)
{
	return hf_uplink_is_silent(hf_uplinks_find(&uplinks, &route.path[0], 4));
}

static int start_with_two_uplinks(void **state)
{
	(void)state;
	uplinks = (struct hf_uplinks){ .round_count = 0 };
	has_lbhost = true;
	return run_trials(20, BOTH, BOTH);
}

static void an_uplink_fails_soon_and_returns_slowly(void **state)
{
	(void)state;
	assert_int_equal(run_trials(HF_UPLINK_FALL, RIGHT, RIGHT), 1);
	assert_int_equal(used_paths(), RIGHT);
	assert_int_equal(run_trials(HF_UPLINK_RISE - 1, BOTH, BOTH), 0);
	assert_int_equal(run_trials(1, BOTH, BOTH), 1);
	assert_int_equal(used_paths(), BOTH);
}

static void single_losses_change_nothing(void **state)
{
	(void)state;
	for (int i = 0; i < 20; i++) {
		assert_int_equal(run_trials(HF_UPLINK_FALL - 1, RIGHT, RIGHT), 0);
		assert_int_equal(run_trials(1, BOTH, BOTH), 0);
	}
}

static void pings_count_only_if_no_tunnel_answers(void **state)
{
	(void)state;
	assert_int_equal(run_trials(20, BOTH, LEFT), 0);
	run_trials(20, RIGHT, BOTH);
	assert_int_equal(used_paths(), RIGHT);
	run_trials(20, NONE, LEFT);
	assert_int_equal(used_paths(), LEFT);
}

static void a_fault_that_moves_is_followed(void **state)
{
	(void)state;
	run_trials(20, RIGHT, RIGHT);
	assert_int_equal(run_trials(HF_UPLINK_FALL, LEFT, LEFT), 1);
	assert_int_equal(used_paths(), LEFT);
}

static void silence_blames_no_single_uplink(void **state)
{
	(void)state;
	assert_int_equal(run_trials(HF_UPLINK_SILENT_ROUNDS, NONE, NONE), 0);
	assert_true(is_silent());
	run_trials(1, NONE, RIGHT);
	assert_false(is_silent());
	has_lbhost = false;
	run_trials(100, NONE, NONE);
	assert_false(is_silent());
}

static void an_uplink_without_routes_is_forgotten(void **state)
{
	(void)state;
	run_trials(20, RIGHT, RIGHT);
	for (int i = 0; i < 100; i++)
		hf_uplinks_evaluate(&uplinks);
	assert_int_equal(used_paths(), BOTH);
}

#define TEST(name) cmocka_unit_test_setup(name, start_with_two_uplinks)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(an_uplink_fails_soon_and_returns_slowly),
		TEST(single_losses_change_nothing),
		TEST(pings_count_only_if_no_tunnel_answers),
		TEST(a_fault_that_moves_is_followed),
		TEST(silence_blames_no_single_uplink),
		TEST(an_uplink_without_routes_is_forgotten),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
