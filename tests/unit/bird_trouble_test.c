// SPDX-License-Identifier: BSD-2-Clause
/* The talk with a BIRD that refuses, hangs, is changed by others, or is none. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "bgp/core/driver.h"
#include "bgp/problems.h"
#include "tests/unit/bird_talk.h"

static void a_fault_of_the_configuration(void **state)
{
	(void)state;
	begin();
	add_finding(GREETING);
	skip_look();
	apply(TWO, STATUS("2"));
	add_finding(STATUS("2"));
	add_finding(ALL);
	add_finding(EXPORTED);
	forget();
	/* Somebody else's: the new text stays in the file, for when they have mended theirs. */
	assert_int_equal(hf_apply_set_wanted(&d.apply, "text", now), 0);
	hf_driver_tick(&d, now);
	expect("configure status\n");
	add_finding(NO_TRIAL);
	expect("configure check\n");
	add_finding(FAULT);
	assert_int_equal(d.cli.error, HF_BIRD_ERROR_BAD_CONFIG);
	assert_string_equal(d.cli.reason, "/etc/bird/bird.conf:16:38 syntax error, unexpected NUM");
	assert_string_equal(in_force(), TWO);
	assert_string_equal(file, "text");
	expect("");
	/* Tried again, later; ours: the former text is put back. */
	now.ms += 1000;
	hf_driver_tick(&d, now);
	expect("configure status\n");
	add_finding(NO_TRIAL);
	expect("configure check\n");
	add_finding("0002-Reading configuration from /etc/bird/bird.conf\n8002 "
		    "/var/lib/holdfast/bgp/vips.conf:1:2 syntax error\n");
	assert_string_equal(file, TWO);
	assert_int_equal(d.cli.counters.refused, 2);
	assert_false(hf_driver_is_settled(&d));
}

static void an_include_that_is_not_there(void **state)
{
	(void)state;
	begin();
	add_finding(GREETING);
	skip_look();
	hf_apply_set_wanted(&d.apply, TWO, now);
	hf_driver_tick(&d, now);
	expect("configure status\n");
	add_finding(NO_TRIAL);
	expect("configure check\n");
	/* Nobody opened it. */
	is_read = false;
	add_finding(CHECKED);
	is_read = true;
	expect("");
	assert_int_equal(d.cli.error, HF_BIRD_ERROR_NOT_INCLUDED);
	/* It is opened, but our protocols do not come. */
	now.ms += 1000;
	hf_driver_tick(&d, now);
	pass_checks(HEAD DEVICE SESSIONS "0000 \n");
	add_finding(RECONFIGURED);
	add_finding(STATUS("2"));
	forget();
	add_finding(HEAD DEVICE SESSIONS "0000 \n");
	/* A reconfiguration may be in progress, for a while. */
	expect("");
	now.ms += 50;
	hf_driver_tick(&d, now);
	expect("show protocols\n");
	now.ms += 1900;
	add_finding(HEAD DEVICE SESSIONS "0000 \n");
	now.ms += 60;
	hf_driver_tick(&d, now);
	expect("show protocols\n");
	add_finding(HEAD DEVICE SESSIONS "0000 \n");
	expect("configure undo\n");
	add_finding("0021-Undo requested\n0003 Reconfigured\n");
	assert_int_equal(d.cli.error, HF_BIRD_ERROR_NOT_INCLUDED);
	assert_int_equal(d.cli.counters.undone, 1);
	assert_string_equal(in_force(), "");
}

/* Protocols that were there, and have gone: that is undone at once. */
static void an_include_that_goes(void **state)
{
	(void)state;
	begin();
	add_finding(GREETING);
	skip_look();
	apply(TWO, STATUS("2"));
	add_finding(STATUS("2"));
	add_finding(ALL);
	add_finding(EXPORTED);
	forget();
	hf_apply_set_wanted(&d.apply, "text", now);
	hf_driver_tick(&d, now);
	pass_checks(PROTOCOLS);
	add_finding(IN_PROGRESS);
	add_finding(STATUS("2"));
	forget();
	add_finding(HEAD DEVICE "1002-holdfast4  Static     master4    flush  19:46:45.846  \n"
				" holdfast6  Static     master6    flush  19:46:45.846  \n0000 \n");
	now.ms += 50;
	hf_driver_tick(&d, now);
	expect("show protocols\n");
	add_finding(HEAD DEVICE "0000 \n");
	expect("configure undo\n");
}

/* The time-out was over, or somebody has configured something else. */
static void a_confirmation_of_nothing(void **state)
{
	(void)state;
	begin();
	add_finding(GREETING);
	skip_look();
	hf_apply_set_wanted(&d.apply, TWO, now);
	hf_driver_tick(&d, now);
	pass_checks(PROTOCOLS);
	add_finding("0002-Reading configuration from /etc/bird/bird.conf\n0005 Reconfiguration "
		    "already in "
		    "progress, queueing new config\n");
	forget();
	now.ms += 50;
	hf_driver_tick(&d, now);
	expect("configure check\n");
	add_finding(CHECKED);
	now.ms += 2000;
	add_finding("0005 Reconfiguration already in progress, queueing new config\n");
	assert_int_equal(d.cli.error, HF_BIRD_ERROR_DENIED);
	now.ms += 50;
	hf_driver_tick(&d, now);
	add_finding(CHECKED);
	add_finding(RECONFIGURED);
	add_finding(STATUS("2"));
	add_finding(PROTOCOLS);
	add_finding("0019 Nothing to do\n");
	assert_false(hf_driver_is_settled(&d));
	assert_string_equal(in_force(), "");
}

static void a_reconfiguration_in_progress(void **state)
{
	(void)state;
	begin();
	add_finding(GREETING);
	skip_look();
	hf_apply_set_wanted(&d.apply, TWO, now);
	hf_driver_tick(&d, now);
	pass_checks(PROTOCOLS);
	add_finding(IN_PROGRESS);
	add_finding(STATUS("2"));
	add_finding(HEAD DEVICE "0000 \n");
	now.ms += 50;
	hf_driver_tick(&d, now);
	add_finding(PROTOCOLS);
	add_finding(CONFIRMED);
	assert_string_equal(in_force(), TWO);
}

#define BEFORE "2026-11-26 16:31:01.999"
#define OWN    "2026-11-26 16:32:01.999"
#define LATER  "2026-11-26 16:33:01.999"

/* Connected, with both VIPs in force since OWN, and looking. */
static void begin_with_two(void)
{
	begin();
	add_finding(GREETING);
	add_finding(STATUS(BEFORE));
	add_finding(ALL);
	add_finding(EXPORTED);
	forget();
	apply(TWO, STATUS(OWN));
	look(STATUS(OWN), EXPORTED);
	assert_int_equal(d.cli.counters.reconfigured, 0);
}

/* By hand: if what is exported is as it should be, that is all. If not, ours is put in force again.
 */
static void others_reconfigure(void **state)
{
	(void)state;
	begin_with_two();
	expect("show status\n");
	add_finding(STATUS(LATER));
	expect("configure status\n");
	assert_int_equal(d.cli.counters.reconfigured, 1);
	add_finding(NO_TRIAL);
	expect("show protocols all\n");
	add_finding(ALL);
	forget();
	add_finding(EXPORTED);
	expect("");
	assert_true(hf_driver_is_settled(&d));
	now.ms += 1000;
	hf_driver_tick(&d, now);
	add_finding(STATUS(LATER));
	add_finding(NO_TRIAL);
	add_finding(ALL);
	forget();
	add_finding(
		"1007-Table export:\n 203.0.113.11/32  unicast [holdfast4 19:52:37] * (200)\n "
		"203.0.113.10/32  unicast [holdfast4 19:52:37] * (200)\n 203.0.113.12/32  unicast "
		"[holdfast4 19:52:37] * (200)\n0000 \n");
	expect("configure status\n");
	add_finding(NO_TRIAL);
	expect("configure check\n");
	assert_int_equal(d.cli.counters.reconfigured, 1);
}

/* At once after ours was confirmed, before anybody looked: BIRD's time tells. All is exported, but
 * with other attributes, it may be. */
static void ours_is_undone_at_once(void **state)
{
	(void)state;
	begin();
	add_finding(GREETING);
	add_finding(STATUS(BEFORE));
	add_finding(ALL);
	add_finding(EXPORTED);
	forget();
	apply(TWO, STATUS(OWN));
	expect("show status\n");
	add_finding(STATUS(BEFORE));
	add_finding(NO_TRIAL);
	add_finding(ALL);
	forget();
	add_finding(EXPORTED);
	expect("configure status\n");
	add_finding(NO_TRIAL);
	expect("configure check\n");
}

/* `birdc configure timeout`: ours would confirm it, and BIRD not take it back any more. */
static void a_trial_is_let_alone(void **state)
{
	const struct hf_config_bgp config = { .local_as = 65001 };
	struct hf_problems problems;

	(void)state;
	begin_with_two();
	for (int i = 0; i < 3; i++) {
		expect("show status\n");
		add_finding(STATUS(LATER));
		expect("configure status\n");
		add_finding(TRIAL);
		add_finding(ALL);
		forget();
		add_finding("0000 \n");
		expect("");
		now.ms += 1000;
		hf_driver_tick(&d, now);
	}
	hf_problems_of_bird(&problems, &config, &d, true);
	assert_non_null(strstr(problems.text[0], "configuration is on trial"));
	/* It has been taken back: ours is in force, whatever BIRD's file says. */
	forget();
	add_finding(STATUS(OWN));
	add_finding(ALL);
	forget();
	add_finding("0000 \n");
	expect("");
	assert_true(hf_driver_is_settled(&d));
	assert_int_equal(d.cli.counters.reconfigured, 1);
}

static void a_wrong_file(void **state)
{
	(void)state;
	begin_with_two();
	add_finding(STATUS(OWN));
	add_finding(ALL);
	add_finding(EXPORTED);
	snprintf(file, sizeof(file), "wrong");
	/* As long as ours can't be written, how BIRD is is looked at all the same. */
	write_error = -EROFS;
	now.ms += 1000;
	forget();
	hf_driver_tick(&d, now);
	expect("show status\n");
	assert_int_equal(d.cli.error, HF_BIRD_ERROR_FILE);
	assert_int_equal(d.cli.counters.restored, 0);
	add_finding(STATUS(OWN));
	add_finding(ALL);
	add_finding(EXPORTED);
	write_error = 0;
	now.ms += 1000;
	forget();
	hf_driver_tick(&d, now);
	expect("configure status\n");
	add_finding(NO_TRIAL);
	expect("configure check\n");
	assert_string_equal(file, TWO);
	assert_int_equal(d.cli.counters.restored, 1);
}

/* Nor by a driver that has lost its connection, or finds the include changed, or has other VIPs. */
static void a_trial_is_never_confirmed(void **state)
{
	(void)state;
	begin_with_two();
	hf_driver_disconnect(&d, HF_BIRD_ERROR_UNREACHABLE, "gone", now);
	now.ms += 200;
	hf_driver_tick(&d, now);
	hf_driver_connected(&d, now);
	forget();
	add_finding(GREETING);
	expect("configure status\n");
	add_finding(TRIAL);
	hf_driver_tick(&d, now);
	expect("show status\n");
	assert_int_equal(d.cli.error, HF_BIRD_ERROR_NONE);
	assert_true(d.cli.is_unconfirmed);
	add_finding(STATUS(LATER));
	add_finding(TRIAL);
	add_finding(HEAD DEVICE SESSIONS "0000 \n");
	assert_int_equal(d.cli.error, HF_BIRD_ERROR_NOT_INCLUDED);
	snprintf(file, sizeof(file), "wrong");
	forget();
	now.ms += 1000;
	hf_driver_tick(&d, now);
	expect("configure status\n");
	assert_string_equal(file, TWO);
	add_finding(TRIAL);
	forget();
	hf_driver_tick(&d, now);
	add_finding(STATUS(LATER));
	add_finding(TRIAL);
	add_finding(ALL);
	add_finding("0000 \n");
	forget();
	assert_int_equal(hf_apply_set_wanted(&d.apply, "text", now), 0);
	hf_driver_tick(&d, now);
	expect("configure status\n");
	add_finding(TRIAL);
	expect("");
}

/* As BIRD tells it: worked out again each time, and not always alike. */
static void a_time_that_jitters(void **state)
{
	(void)state;
	begin();
	add_finding(GREETING);
	add_finding(STATUS("2026-11-26 16:32:01.999"));
	add_finding(ALL);
	add_finding(EXPORTED);
	forget();
	apply(TWO, STATUS("2026-11-26 16:32:05.999"));
	look(STATUS("2026-11-26 16:32:05.999"), EXPORTED);
	look(STATUS("2026-11-26 16:32:06.000"), EXPORTED);
	look(STATUS("2026-11-26 16:32:05.999"), EXPORTED);
	assert_int_equal(d.cli.counters.reconfigured, 0);
	expect("show status\n");
	add_finding(STATUS("2026-11-26 16:32:06.002"));
	assert_int_equal(d.cli.counters.reconfigured, 1);
}

static void silence(void **state)
{
	(void)state;
	begin();
	add_finding(GREETING);
	skip_look();
	hf_apply_set_wanted(&d.apply, TWO, now);
	hf_driver_tick(&d, now);
	expect("configure status\n");
	add_finding(NO_TRIAL);
	expect("configure check\n");
	/* Told soon, though it may be busy for longer. */
	now.ms += 2000;
	hf_driver_tick(&d, now);
	assert_int_equal(d.cli.error, HF_BIRD_ERROR_TIMEOUT);
	assert_true(connected);
	now.ms += 8000;
	hf_driver_tick(&d, now);
	assert_false(connected);
	/* All is tried again, with a new connection. */
	now.ms += 200;
	hf_driver_tick(&d, now);
	assert_true(connected);
	hf_driver_connected(&d, now);
	add_finding(GREETING);
	expect("configure status\n");
	hf_driver_disconnect(&d, HF_BIRD_ERROR_UNREACHABLE, "gone", now);
	assert_int_equal(d.cli.error, HF_BIRD_ERROR_UNREACHABLE);
}

static void what_is_no_bird(void **state)
{
	static const char *const others[] = {
		"SSH-2.0-OpenSSH_9.2\n", "0001 BIRD 1.6.8 ready.\n",
		"0001 Quagga\n",	 " no code yet\n",
		"9001 what?\n",		 "00 1\n",
	};

	(void)state;
	for (size_t i = 0; i < sizeof(others) / sizeof(others[0]); i++) {
		begin();
		add_finding(others[i]);
		assert_int_equal(d.cli.error, HF_BIRD_ERROR_UNSUPPORTED);
		assert_false(connected);
	}
	begin();
	add_finding("0001 BIRD 3.0.1 ready.\n");
	assert_string_equal(d.cli.version, "3.0.1");
	add_finding(STATUS("1"));
	forget();
	add_finding(ALL);
	expect("show route exported 'spine1' where source != RTS_BGP && net.type = NET_IP4\n");
	add_finding(EXPORTED);
	/* It speaks without being asked. */
	add_finding("0000 \n");
	assert_int_equal(d.cli.error, HF_BIRD_ERROR_UNSUPPORTED);
	/* A line that goes on, of a reply that has ended. */
	begin();
	add_finding(GREETING " more\n");
	assert_int_equal(d.cli.error, HF_BIRD_ERROR_UNSUPPORTED);
	/* Echoed messages are no answers. */
	begin();
	add_finding(GREETING "+spine1: Error\n");
	assert_true(connected);
	hf_driver_receive(&d, "\0\n", 2, now);
	assert_false(connected);
}

static void what_it_will_not_do(void **state)
{
	(void)state;
	begin();
	add_finding(GREETING);
	skip_look();
	hf_apply_set_wanted(&d.apply, TWO, now);
	hf_driver_tick(&d, now);
	add_finding("8007 Access denied\n");
	add_finding("8007 Access denied\n");
	assert_int_equal(d.cli.error, HF_BIRD_ERROR_DENIED);
	forget();
	write_error = -EROFS;
	now.ms += 1000;
	hf_driver_tick(&d, now);
	assert_int_equal(d.cli.error, HF_BIRD_ERROR_FILE);
	write_error = 0;
	now.ms += 1000;
	forget();
	hf_driver_tick(&d, now);
	pass_checks(PROTOCOLS);
	add_finding("0006 Reconfiguration ignored, shutting down\n");
	assert_int_equal(d.cli.error, HF_BIRD_ERROR_DENIED);
}

/* A line that is longer than any: cut, and nothing else. */
static void a_long_line(void **state)
{
	(void)state;
	begin();
	add_finding(GREETING);
	for (int i = 0; i < 10000; i++)
		hf_driver_receive(&d, i ? "x" : "1", 1, now);
	assert_true(connected);
	add_finding("\n");
	assert_int_equal(d.cli.error, HF_BIRD_ERROR_UNSUPPORTED);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_fault_of_the_configuration),
		cmocka_unit_test(an_include_that_is_not_there),
		cmocka_unit_test(an_include_that_goes),
		cmocka_unit_test(a_confirmation_of_nothing),
		cmocka_unit_test(a_reconfiguration_in_progress),
		cmocka_unit_test(others_reconfigure),
		cmocka_unit_test(ours_is_undone_at_once),
		cmocka_unit_test(a_trial_is_let_alone),
		cmocka_unit_test(a_wrong_file),
		cmocka_unit_test(a_trial_is_never_confirmed),
		cmocka_unit_test(a_time_that_jitters),
		cmocka_unit_test(silence),
		cmocka_unit_test(what_is_no_bird),
		cmocka_unit_test(what_it_will_not_do),
		cmocka_unit_test(a_long_line),
	};
	int failed = cmocka_run_group_tests(tests, NULL, NULL);

	hf_driver_free(&d);
	return failed;
}
