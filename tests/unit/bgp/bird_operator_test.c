// SPDX-License-Identifier: BSD-2-Clause
/* The driver keeps what an operator has done in BIRD: disabled protocols, and trials. */
#include "bgp/core/driver.h"
#include "tests/unit/bird_talk.h"

#define WITH_SPINE2(state) HEAD DEVICE OURS " spine2  BGP  ---  " state "\n0000 \n"
#define DISABLED	   WITH_SPINE2("down  19:47:44.838")
#define STARTING	   WITH_SPINE2("start  19:47:44.838  Active")
#define STOPPING	   WITH_SPINE2("stop  19:47:44.838  Close")

#define ONE "    route 203.0.113.10/32 via \"holdfast0\";\n"

static void pass_time(int64_t ms)
{
	now.ms += ms;
	hf_driver_tick(&d, now);
}

static void want(const char *text)
{
	skip_look();
	assert_int_equal(hf_apply_set_wanted(&d.apply, text, now), 0);
	pass_time(0);
}

static int start_with_two_vips(void **state)
{
	(void)state;
	begin();
	add_finding(GREETING);
	skip_look();
	apply(TWO, STATUS("2"));
	return 0;
}

static void a_disabled_session_is_disabled_again_at_once(void **state)
{
	(void)state;
	want(ONE);
	pass_checks(DISABLED);
	add_finding(RECONFIGURED);
	expect("disable 'spine2'\n");
	add_finding("0009-spine2: disabled\n0000 \n");
	add_finding(STATUS("3"));
	forget();
	add_finding(DISABLED);
	expect("configure confirm\n");
}

static void a_session_that_is_stopping_is_waited_for(void **state)
{
	(void)state;
	want(ONE);
	add_finding(NO_TRIAL);
	add_finding(CHECKED);
	forget();
	add_finding(STOPPING);
	pass_time(50);
	expect("show protocols\n");
	add_finding(DISABLED);
	forget();
	add_finding(RECONFIGURED);
	expect("disable 'spine2'\n");
}

static void a_session_that_bird_conf_disables_is_enabled_again(void **state)
{
	(void)state;
	want(ONE);
	pass_checks(STARTING);
	add_finding(IN_PROGRESS);
	add_finding(STATUS("3"));
	add_finding(STOPPING);
	pass_time(50);
	forget();
	add_finding(DISABLED);
	expect("enable 'spine2'\n");
	add_finding("0011-spine2: enabled\n0000 \n");
	expect("configure confirm\n");
}

static void a_session_that_could_not_listen_may_try_again(void **state)
{
	(void)state;
	want(ONE);
	pass_checks(WITH_SPINE2("down  19:47:44.838  Error: No listening socket"));
	add_finding(RECONFIGURED);
	expect("show status\n");
}

static void disabled_sessions_are_remembered_when_the_connection_ends(void **state)
{
	(void)state;
	want(ONE);
	pass_checks(DISABLED);
	hf_driver_disconnect(&d, HF_BIRD_ERROR_TIMEOUT, "", now);
	pass_time(200);
	hf_driver_connected(&d, now);
	add_finding(GREETING);
	add_finding(CHECKED);
	forget();
	add_finding(RECONFIGURED);
	expect("disable 'spine2'\n");
}

static void a_change_of_vips_waits_for_the_end_of_a_trial(void **state)
{
	(void)state;
	want(ONE);
	expect("configure status\n");
	add_finding(TRIAL);
	expect("");
	pass_time(5000);
	pass_checks(PROTOCOLS);
}

/* bird.conf still has the mistake. */
static void a_trial_that_withdrew_all_vips_is_not_loaded_again(void **state)
{
	(void)state;
	want("");
	add_finding(TRIAL);
	forget();
	pass_time(30000);
	expect("configure status\n");
	add_finding(NO_TRIAL);
	expect("");
	want(TWO);
	expect("");
	assert_string_equal(file, TWO);
	assert_true(hf_driver_is_settled(&d));
}

#define TEST(name) cmocka_unit_test_setup(name, start_with_two_vips)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(a_disabled_session_is_disabled_again_at_once),
		TEST(a_session_that_is_stopping_is_waited_for),
		TEST(a_session_that_bird_conf_disables_is_enabled_again),
		TEST(a_session_that_could_not_listen_may_try_again),
		TEST(disabled_sessions_are_remembered_when_the_connection_ends),
		TEST(a_change_of_vips_waits_for_the_end_of_a_trial),
		TEST(a_trial_that_withdrew_all_vips_is_not_loaded_again),
	};
	int failed = cmocka_run_group_tests(tests, NULL, NULL);

	hf_driver_free(&d);
	return failed;
}
