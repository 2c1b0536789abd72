// SPDX-License-Identifier: BSD-2-Clause
/* The talk with BIRD: what it says, and what the driver makes of it. */
#include <string.h>

#include "bgp/core/driver.h"
#include "bgp/core/include.h"
#include "bgp/problems.h"
#include "tests/unit/bird_talk.h"

static void lines_wherever_they_are_cut(void **state)
{
	(void)state;
	begin();
	for (const char *at = GREETING; *at; at++)
		hf_driver_receive(&d, at, 1, now);
	assert_string_equal(d.cli.version, "2.0.12");
	/* Nothing is wanted yet, so it looks. */
	expect("show status\n");
	for (const char *at = STATUS("2026-11-23 19:47:40.585"); *at; at++)
		hf_driver_receive(&d, at, 1, now);
	expect("show protocols all\n");
	assert_int_equal(d.poll.times.configured, 54739);
}

static void a_text_comes_in_force(void **state)
{
	const struct hf_session *s = d.poll.sessions.session;

	(void)state;
	begin();
	add_finding(GREETING);
	add_finding(STATUS("1"));
	add_finding(ALL);
	add_finding(EXPORTED);
	forget();
	apply(TWO, STATUS("2"));
	look(STATUS("2"), EXPORTED);
	assert_true(d.poll.is_known);
	assert_int_equal(d.poll.sessions.count, 2);
	assert_string_equal(s[0].name, "spine1");
	assert_string_equal(s[0].neighbour, "10.99.0.1");
	assert_true(s[0].established && s[0].channel[HF_IPV4].up && !s[0].channel[HF_IPV6].exists);
	assert_int_equal(s[0].channel[HF_IPV4].exported, 2);
	assert_string_equal(s[1].neighbour, "fe80::1%eth0");
	assert_string_equal(s[1].state, "Active");
	assert_true(!s[1].established && s[1].channel[HF_IPV6].exists && !s[1].channel[HF_IPV6].up);
	/* The same again is nothing new. */
	forget();
	assert_int_equal(hf_apply_set_wanted(&d.apply, TWO, now), 0);
	assert_true(hf_driver_is_settled(&d));
}

/* While a text is being put in force another one is wanted. */
static void a_newer_text(void **state)
{
	(void)state;
	begin();
	add_finding(GREETING);
	skip_look();
	hf_apply_set_wanted(&d.apply, "first", now);
	hf_driver_tick(&d, now);
	pass_checks(PROTOCOLS);
	hf_apply_set_wanted(&d.apply, TWO, now);
	add_finding(RECONFIGURED);
	add_finding(STATUS("2"));
	add_finding(PROTOCOLS);
	forget();
	add_finding(CONFIRMED);
	assert_string_equal(in_force(), "first");
	assert_false(hf_driver_is_settled(&d));
	expect("configure status\n");
	assert_string_equal(file, TWO);
}

static void what_a_filter_eats_is_told(void **state)
{
	static const char some[] =
		"1007-Table export:\n 203.0.113.11/32  unicast [holdfast4 19:52:37] * (200)\n "
		"203.0.113.10/32  unicast [other 19:52:37] * (200)\n0000 \n";
	const struct hf_config_bgp config = { .local_as = 65001 };
	struct hf_problems problems;

	(void)state;
	begin();
	add_finding(GREETING);
	forget();
	add_finding(STATUS("1"));
	add_finding(ALL);
	add_finding("0000 \n");
	forget();
	apply(TWO, STATUS("2"));
	look(STATUS("2"), some);
	/* BIRD may still be at it. */
	hf_problems_of_bird(&problems, &config, &d, true);
	assert_int_equal(problems.count, 1);
	look(STATUS("2"), some);
	hf_problems_of_bird(&problems, &config, &d, true);
	assert_int_equal(problems.count, 2);
	assert_non_null(strstr(problems.text[0], "exports 1 of 2 IPv4 VIPs to spine1, but "
						 "not 203.0.113.10"));
	assert_non_null(strstr(problems.text[1], "spine2 with fe80::1%eth0 is not up;"));
}

static const char *find_other_protocol(const char *vip)
{
	const struct hf_other_route *route;
	struct hf_prefix prefix;

	assert_int_equal(hf_prefix_parse(vip, &prefix), 0);
	route = hf_other_routes_find(&d.poll.others, &prefix);
	return route ? route->protocol : "none";
}

static void routes_of_other_protocols_are_noted(void **state)
{
	static const char mixed[] =
		"1007-Table export:\n"
		" 0.0.0.0/0        unicast [default1 19:52:37] * (200)\n \tvia 10.99.0.1 on eth0\n"
		" 203.0.113.12/32  unicast [own_lo 19:52:37] * (240)\n \tdev lo\n"
		" 203.0.113.8/29   blackhole [static1 2026-11-22] * (200)\n"
		" 198.51.100.0/24  unicast [" HF_BIRD_AGGREGATES "4 19:52:37] * (200)\n"
		" 192.0.2.10/32    unicast [holdfast4 19:52:37] * (200)\n0000 \n";

	(void)state;
	begin();
	add_finding(GREETING);
	skip_look();
	apply(TWO, STATUS("2"));
	assert_true(d.poll.is_outdated);
	look(STATUS("2"), mixed);
	assert_false(d.poll.is_outdated);
	assert_string_equal(find_other_protocol("203.0.113.12"), "own_lo");
	assert_string_equal(find_other_protocol("203.0.113.13"), "static1");
	assert_string_equal(find_other_protocol("203.0.113.0/24"), "none");
	assert_string_equal(find_other_protocol("198.51.100.1"), "none");
	assert_string_equal(find_other_protocol("192.0.2.10"), "none");
	look(STATUS("2"), EXPORTED);
	assert_string_equal(find_other_protocol("203.0.113.12"), "none");
}

/* A VIP counts as exported if all of its next hops are. */
static void several_next_hops(void **state)
{
	static const char text[] =
		"    route 203.0.113.10/32 via \"holdfast0\" { bgp_next_hop = 192.0.2.64; };\n"
		"    route 203.0.113.10/32 via \"holdfast0\" { bgp_next_hop = 192.0.2.65; };\n";
	static const char both[] =
		"1007-Table export:\n 203.0.113.10/32  unicast [holdfast4 19:52:37] * (200)\n "
		"\tdev holdfast0\n                  unicast [holdfast4 19:52:37] (200)\n "
		"\tdev holdfast0\n0000 \n";
	static const char one[] =
		"1007-Table export:\n 203.0.113.10/32  unicast [holdfast4 19:52:37] * (200)\n "
		"\tdev holdfast0\n0000 \n";
	const struct hf_channel *channel = &d.poll.sessions.session[0].channel[HF_IPV4];
	const struct hf_config_bgp config = { .local_as = 65001 };
	struct hf_problems problems;

	(void)state;
	begin();
	add_finding(GREETING);
	skip_look();
	apply(text, STATUS("2"));
	look(STATUS("2"), both);
	assert_int_equal(hf_exports_expected(&d.poll.exports, HF_IPV4), 1);
	assert_int_equal(channel->exported, 1);
	assert_int_equal(channel->surplus, 0);
	look(STATUS("2"), one);
	assert_int_equal(channel->exported, 0);
	hf_problems_of_bird(&problems, &config, &d, true);
	assert_non_null(strstr(problems.text[0], "add paths tx"));
}

static void dynamic_and_disabled(void **state)
{
	const struct hf_config_bgp config = { .local_as = 65001 };
	struct hf_problems problems;

	(void)state;
	begin();
	add_finding(GREETING);
	add_finding(STATUS("1"));
	add_finding(HEAD
		    "1002-holdfast4  Static     master4    down   19:46:45.846  \n1006-\n"
		    "1002-holdfast6  Static     master6    up     19:46:45.846  \n1006-\n"
		    "1002-spine3     BGP        ---        start  11:12:30.211  Passive\n"
		    "1006-  BGP state:          Passive\n     Neighbor range:   fe80::/10%eth0\n"
		    "0000 \n");
	assert_true(d.poll.is_known);
	hf_problems_of_bird(&problems, &config, &d, true);
	assert_int_equal(problems.count, 3);
	assert_non_null(strstr(problems.text[1], "someone has disabled holdfast4"));
	assert_non_null(strstr(problems.text[2], "spine3 is not up: no router has begun it"));
}

static void without_an_export_table(void **state)
{
	(void)state;
	begin();
	add_finding(GREETING);
	add_finding(STATUS("1"));
	add_finding(ALL);
	add_finding("8001 No export table in channel spine1.ipv4\n");
	assert_non_null(strstr(commands, "show route exported 'spine1' where "));
	add_finding("9001 syntax error\n");
	assert_non_null(strstr(commands, "show route export 'spine1' where "));
	add_finding("0000 \n");
	assert_true(d.poll.is_known);
	assert_true(d.poll.sessions.session[0].channel[HF_IPV4].has_counts);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(lines_wherever_they_are_cut),
		cmocka_unit_test(a_text_comes_in_force),
		cmocka_unit_test(a_newer_text),
		cmocka_unit_test(what_a_filter_eats_is_told),
		cmocka_unit_test(routes_of_other_protocols_are_noted),
		cmocka_unit_test(several_next_hops),
		cmocka_unit_test(dynamic_and_disabled),
		cmocka_unit_test(without_an_export_table),
	};
	int failed = cmocka_run_group_tests(tests, NULL, NULL);

	hf_driver_free(&d);
	return failed;
}
