// SPDX-License-Identifier: BSD-2-Clause
/* What routers are sent, by BIRD's answers: for each family, and over the last minute. */
#include <string.h>

#include "bgp/core/announce.h"
#include "bgp/core/driver.h"
#include "bgp/core/sent.h"
#include "bgp/problems.h"
#include "tests/unit/bird_talk.h"

#define SESSION(name, row, state, details) \
	"1002-" name "  BGP  ---  " row "\n1006-  BGP state:  " state "\n" details
#define PEER4		       "     Neighbor address: 192.0.2.1\n"
#define CHANNEL(family, state) "   Channel " family "\n     State:  " state "\n"
#define UP_SINCE(time)	       SESSION("four", "up  " time, "Established", PEER4 CHANNEL("ipv4", "UP"))
#define UP4		       UP_SINCE("19:47:44.838")
#define UP6		       SESSION("six", "up  19:47:44.838", "Established", CHANNEL("ipv6", "UP"))
#define DOWN4(detail)                                    \
	SESSION("four", "start  19:48:00.000", "Active", \
		PEER4 "     " detail "\n" CHANNEL("ipv4", "DOWN"))
#define BFD "1002-bfd1  BFD  ---  up  19:46:45.846\n"
#define RANGE(name) \
	SESSION(name, "start  19:46:45.846", "Passive", "     Neighbor range: fe80::/10\n")
#define CHILD(name)                                      \
	SESSION(name, "up  19:47:44.838", "Established", \
		"     Neighbor address: fe80::1%eth0\n" CHANNEL("ipv4", "UP"))

#define ROUTE(prefix, protocol) \
	"1007-" prefix "  unicast [" protocol " 19:52:37.327] * (200)\n \tdev holdfast0\n"
#define FIRST ROUTE("203.0.113.10/32", "holdfast4")
#define BOTH  FIRST ROUTE("203.0.113.11/32", "holdfast4")

static struct hf_announcer announcer;
static struct hf_config_bgp config;
static struct hf_problems problems;
static const char *bfd_state;

/* Answers one look. `routes` are those of each IPv4 channel. */
static void show(const char *sessions, const char *routes)
{
	add_finding(STATUS("2"));
	add_finding(HEAD OURS_ALL);
	add_finding(sessions);
	for (forget(), add_finding("0000 \n"); commands[0]; forget(), add_finding("0000 \n")) {
		if (strstr(commands, "bfd")) {
			add_finding("1020-192.0.2.1  eth0  ");
			add_finding(bfd_state);
			add_finding("  19:47:41.339  0.100  0.300\n");
		} else {
			add_finding(strstr(commands, "ipv4")
					    ? routes
					    : ROUTE("2001:db8::10/128", "holdfast6"));
		}
	}
	hf_sent_update(&announcer, &d.poll, now);
	hf_problems_of_bird(&problems, &config, &d, true);
	now.ms += 1000;
	hf_driver_tick(&d, now);
}

static void show_for(int seconds, const char *sessions, const char *routes)
{
	while (seconds--)
		show(sessions, routes);
}

static int announce_three_vips(void **state)
{
	static const char *const vips[] = { "203.0.113.10", "203.0.113.11", "2001:db8::10" };
	struct hf_prefix prefix;

	(void)state;
	config = (struct hf_config_bgp){ .local_as = 65001, .device = "holdfast0" };
	begin();
	d.poll.config = &config;
	add_finding(GREETING);
	skip_look();
	apply(TWO "    route 2001:db8::10/128 via \"holdfast0\";\n", STATUS("2"));
	hf_announcer_free(&announcer);
	for (int i = 0; i < 3; i++) {
		assert_int_equal(hf_prefix_parse(vips[i], &prefix), 0);
		assert_int_equal(hf_announcer_adopt(&announcer, &prefix, false, now), 0);
	}
	show_for(3, UP4 UP6, BOTH);
	assert_int_equal(problems.count, 0);
	return 0;
}

/* A "y" for each VIP that is sent, else "n". */
static const char *sent(void)
{
	static char text[4];

	for (int i = 0; i < 3; i++)
		text[i] = hf_vip_is_unsent(&announcer.vips[i], &d.poll) ? 'n' : 'y';
	return text;
}

static void assert_only_problem(const char *text)
{
	assert_int_equal(problems.count, 1);
	assert_non_null(strstr(problems.text[0], text));
}

static void each_family_needs_a_session(void **state)
{
	(void)state;
	assert_string_equal(sent(), "yyy");
	show(DOWN4("") UP6, "");
	assert_string_equal(sent(), "nny");
	assert_true(hf_has_accepting_router(&announcer, &d.poll));
	show(DOWN4(""), "");
	assert_string_equal(sent(), "nnn");
	assert_false(hf_has_accepting_router(&announcer, &d.poll));
}

static void a_filtered_vip_is_not_sent(void **state)
{
	(void)state;
	show(UP4 UP6, FIRST);
	assert_string_equal(sent(), "yny");
	show(UP4 UP6, BOTH);
	assert_string_equal(sent(), "yyy");
}

static void a_session_outside_bgp_peers_does_not_count(void **state)
{
	static char *const peers[] = { "six" };

	(void)state;
	config.peers = peers;
	config.peer_count = 1;
	show(UP4 UP6, BOTH);
	assert_string_equal(sent(), "nny");
}

static void an_aggregate_stands_for_its_vips(void **state)
{
	const struct hf_prefix *fixed = &d.poll.sessions.session[0].channel[HF_IPV4].fixed_route;

	(void)state;
	show(UP4 UP6, ROUTE("203.0.113.0/27", "holdfast_aggregates4"));
	assert_string_equal(sent(), "yyy");
	assert_int_equal(problems.count, 0);
	show(UP4 UP6, ROUTE("203.0.113.0/29", "holdfast_aggregates4"));
	assert_string_equal(sent(), "nny");
	show(UP4 UP6, ROUTE("203.0.113.0/27", "own"));
	assert_int_equal(fixed->address.family, 0);
	show(UP4 UP6, "1007-203.0.113.0/27  blackhole [own 19:52:37.327] * (200)\n");
	assert_string_equal(sent(), "yyy");
	assert_int_equal(fixed->length, 27);
}

static void a_router_keeps_its_routes_in_a_graceful_restart(void **state)
{
	(void)state;
	show(DOWN4("Neighbor graceful restart active") UP6, "");
	assert_string_equal(sent(), "yyy");
	assert_true(hf_has_restarting_router(&d.poll));
	assert_only_problem("restarts gracefully");
}

static void resets_count_for_a_minute(void **state)
{
	const struct hf_session_history *history = &d.poll.sessions.session[0].history;

	(void)state;
	show(UP_SINCE("19:47:44.839") UP6, BOTH);
	assert_int_equal(history->resets, 0);
	show_for(2, DOWN4("") UP6, "");
	show_for(10, UP_SINCE("19:48:02.000") UP6, BOTH);
	assert_int_equal(history->resets, 1);
	/* This one came between two looks. */
	show_for(45, UP_SINCE("19:48:12.000") UP6, BOTH);
	assert_int_equal(history->resets, 2);
	show_for(5, UP_SINCE("19:48:12.000") UP6, BOTH);
	assert_int_equal(history->resets, 1);
}

static void a_prefix_limit_stays_the_cause_until_the_session_is_stable(void **state)
{
	(void)state;
	show(DOWN4("Last error: Received: Maximum number of prefixes reached") UP6, "");
	show_for(100, DOWN4("Last error: Socket: Connection reset by peer") UP6, "");
	assert_only_problem("prefix limit");
	show(UP4 UP6, BOTH);
	assert_only_problem("prefix limit");
	show_for(5, UP4 UP6, BOTH);
	assert_int_equal(problems.count, 0);
	show(UP4 "     Export limit:   1\n     Routes:   0 imported, 1 exported\n" UP6, FIRST);
	assert_only_problem("prefix limit");
}

static void show_bfd(const char *state)
{
	bfd_state = state;
	show_for(6, BFD UP4 UP6, BOTH);
}

static void bfd_is_a_problem_only_if_it_has_failed(void **state)
{
	(void)state;
	show_bfd("Down");
	assert_int_equal(problems.count, 0);
	assert_true(hf_session_lacks_bfd(&d.poll.sessions.session[0]));
	show_bfd("Up");
	show_bfd("Down");
	assert_only_problem("BFD with 192.0.2.1 is not up");
	show_bfd("Up");
	assert_int_equal(problems.count, 0);
}

static void a_router_may_come_back_without_bfd(void **state)
{
	(void)state;
	show_bfd("Up");
	bfd_state = "Down";
	show(BFD DOWN4("Last error:  Received: Administrative shutdown") UP6, BOTH);
	show_bfd("Down");
	assert_int_equal(problems.count, 0);

	show_bfd("Up");
	bfd_state = "Down";
	show(BFD DOWN4("Last error:  Error: BFD session down") UP6, BOTH);
	show_bfd("Down");
	assert_only_problem("BFD with 192.0.2.1 is not up");
}

static void each_unnumbered_link_needs_a_session(void **state)
{
	(void)state;
	show(RANGE("left") RANGE("right") CHILD("right_1") UP6, BOTH);
	assert_only_problem("session left is not up");
	show(RANGE("left") RANGE("right") CHILD("right_1") CHILD("dynbgp1") UP6, BOTH);
	assert_int_equal(problems.count, 0);
}

/* Renews the lease for the first VIP and a new one. Returns how many stay. */
static uint32_t lease_two(bool are_leaving)
{
	struct hf_lease_vip vips[] = { { announcer.vips[0].facts.prefix,
					 .is_removed = are_leaving },
				       { .is_removed = are_leaving } };
	uint32_t count;

	assert_int_equal(hf_prefix_parse("203.0.113.65", &vips[1].prefix), 0);
	count = hf_sent_shed(&announcer, &d.poll, vips, 2);
	assert_int_equal(hf_announcer_renew_lease(&announcer, true, false, vips, count, now), 0);
	return count;
}

static void a_removed_vip_that_exceeded_a_prefix_limit_goes_at_once(void **state)
{
	(void)state;
	show_for(5, UP4 UP6, BOTH);
	assert_int_equal(lease_two(true), 2);
	show(DOWN4("Last error: Received: Maximum number of prefixes reached") UP6, "");
	assert_int_equal(lease_two(false), 2);
	assert_int_equal(lease_two(true), 1);
	show_for(10, UP4 UP6, BOTH);
	assert_int_equal(lease_two(true), 1);
	assert_int_equal(lease_two(true), 1);
	assert_true(announcer.vips[0].is_in_lease);
}

#define TEST(name) cmocka_unit_test_setup(name, announce_three_vips)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(each_family_needs_a_session),
		TEST(a_filtered_vip_is_not_sent),
		TEST(a_session_outside_bgp_peers_does_not_count),
		TEST(an_aggregate_stands_for_its_vips),
		TEST(a_router_keeps_its_routes_in_a_graceful_restart),
		TEST(resets_count_for_a_minute),
		TEST(a_prefix_limit_stays_the_cause_until_the_session_is_stable),
		TEST(bfd_is_a_problem_only_if_it_has_failed),
		TEST(a_router_may_come_back_without_bfd),
		TEST(each_unnumbered_link_needs_a_session),
		TEST(a_removed_vip_that_exceeded_a_prefix_limit_goes_at_once),
	};
	int failed = cmocka_run_group_tests(tests, NULL, NULL);

	hf_driver_free(&d);
	hf_announcer_free(&announcer);
	return failed;
}
