// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/network/core/path_echo.h"
#include "lbnode/network/core/pmtu_search.h"
#include "tests/unit/unit.h"

/* A path that takes packets of `most` bytes, and loses larger ones without a word; 0: nobody
 * answers. Returns the last limit that is found within `seconds`; -1: none is. */
static int32_t search(struct hf_pmtu_search *s, int64_t *now, uint16_t mtu, uint16_t most,
		      int seconds)
{
	int32_t found = -1;
	uint16_t limit;

	for (int i = 0; i < seconds * 10; i++, *now += 100) {
		uint16_t size = hf_pmtu_search_tick(s, mtu, HF_MS(*now));

		if (size && size <= most &&
		    hf_pmtu_search_on_reply(s, size, HF_MS(*now + 5), &limit))
			found = limit;
	}
	return found;
}

static void a_path_that_takes_all_has_no_limit(void **state)
{
	struct hf_pmtu_search s = { 0 };
	int64_t now = 1000;

	(void)state;
	assert_int_equal(search(&s, &now, 1500, 1500, 1), 0);
	assert_int_equal(search(&s, &now, 1500, 1500, 50), -1); /* it rests */
	assert_int_equal(search(&s, &now, 1500, 1500, 20), 0);
}

static void a_limit_is_found_that_nobody_tells(void **state)
{
	const struct {
		uint16_t mtu, most, found;
	} rows[] = { { 1500, 1400, 1400 },
		     { 1500, 1498, 1492 },
		     { 9000, 1500, 1500 },
		     { 1500, 1340, 1340 },
		     { 1560, 1500, 1500 } };

	(void)state;
	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		struct hf_pmtu_search s = { 0 };
		int64_t now = 1000;

		assert_int_equal(search(&s, &now, rows[i].mtu, rows[i].most, 50), rows[i].found);
	}
}

/* This node drops every large reply itself, and gets the small ones. */
static void own_losses_set_no_limit(void **state)
{
	struct hf_pmtu_search s = { 0 };

	(void)state;
	for (int64_t now = 1000; now < 30000; now += 1000) {
		assert_int_equal(hf_pmtu_search_tick(&s, 9000, HF_MS(now)), 9000);
		hf_pmtu_search_discount_ping(&s, HF_MS(now + 100));
		hf_pmtu_search_discount_ping(&s, HF_MS(now + 200));
	}
	assert_int_equal(search(&s, &(int64_t){ 30000 }, 9000, 1500, 50), 1500);
}

static void clients_need_not_wait_until_the_search_is_over(void **state)
{
	struct hf_pmtu_search s = { 0 };
	int64_t now = 1000;

	(void)state;
	assert_int_equal(search(&s, &now, 1500, 1400, 2), 1332);
}

static void who_answers_nothing_has_no_limit(void **state)
{
	struct hf_pmtu_search s = { 0 };
	int64_t now = 1000;

	(void)state;
	assert_int_equal(search(&s, &now, 1500, 0, 300), -1);
}

static void a_backend_that_comes_back_has_no_limit(void **state)
{
	struct hf_pmtu_search s = { 0 };
	int64_t now = 1000;

	(void)state;
	assert_int_equal(search(&s, &now, 1500, 0, 2), -1);
	assert_int_equal(search(&s, &now, 1500, 1500, 10), 0);
}

/* An answer may be late, or forged. */
static void only_answers_to_what_was_sent_count(void **state)
{
	struct hf_pmtu_search s = { 0 };
	uint16_t limit;

	(void)state;
	assert_false(hf_pmtu_search_on_reply(&s, 0, HF_MS(1000), &limit));
	assert_int_equal(hf_pmtu_search_tick(&s, 1500, HF_MS(1000)), 1500);
	assert_false(hf_pmtu_search_on_reply(&s, 1400, HF_MS(1001), &limit));
	assert_int_equal(hf_pmtu_search_tick(&s, 1500, HF_MS(1300)), 0);
	assert_true(hf_pmtu_search_on_reply(&s, 1500, HF_MS(1400), &limit));
	assert_false(hf_pmtu_search_on_reply(&s, 1500, HF_MS(1401), &limit));
}

static void a_search_begins_again_with_another_mtu(void **state)
{
	struct hf_pmtu_search s = { 0 };
	int64_t now = 2000;

	(void)state;
	assert_int_equal(hf_pmtu_search_tick(&s, 9000, HF_MS(1000)), 9000);
	assert_int_equal(search(&s, &now, 1500, 1500, 10), 0);
}

/* Two routers, the second narrower than the first; and then a backend that answers no pings. */
static void what_routers_say_of_pings_counts(void **state)
{
	struct hf_pmtu_search s = { 0 };
	uint16_t limit = 7;
	int64_t now = 1000;

	(void)state;
	assert_int_equal(hf_pmtu_search_tick(&s, 1500, HF_MS(now)), 1500);
	assert_false(hf_pmtu_search_on_too_big(&s, 1400, 1300, HF_MS(now)));
	assert_false(hf_pmtu_search_on_too_big(&s, 1500, 1500, HF_MS(now)));
	assert_true(hf_pmtu_search_on_too_big(&s, 1500, 1480, HF_MS(now)));
	assert_int_equal(hf_pmtu_search_tick(&s, 1500, HF_MS(now)), 1480);
	assert_true(hf_pmtu_search_on_too_big(&s, 1480, 1400, HF_MS(now)));
	assert_int_equal(hf_pmtu_search_tick(&s, 1500, HF_MS(now)), 1400);
	assert_true(hf_pmtu_search_on_reply(&s, 1400, HF_MS(now), &limit));
	assert_int_equal(limit, 1400);
	/* A third one loses what is too large, and says nothing. */
	now += HF_PMTU_INTERVAL_MS;
	assert_int_equal(hf_pmtu_search_tick(&s, 1500, HF_MS(now)), 1500);
	assert_true(hf_pmtu_search_on_too_big(&s, 1500, 1480, HF_MS(now)));
	assert_int_equal(search(&s, &now, 1500, 1440, 60), 1440);
	now += HF_PMTU_INTERVAL_MS + 5;
	assert_int_equal(hf_pmtu_search_tick(&s, 1500, HF_MS(now)), 1500);
	assert_true(hf_pmtu_search_on_too_big(&s, 1500, 1480, HF_MS(now)));
	assert_int_equal(search(&s, &now, 1500, 0, 10), -1);
	assert_int_equal(s.size, 0);
}

static void a_report_has_the_path_measured_at_once(void **state)
{
	struct hf_pmtu_search s = { 0 };
	int64_t now = 1000;

	(void)state;
	assert_int_equal(search(&s, &now, 1500, 1500, 1), 0);
	hf_pmtu_search_start_if_idle(&s, HF_PMTU_FAST_INTERVAL_MS, HF_MS(now));
	assert_int_equal(hf_pmtu_search_tick(&s, 1500, HF_MS(now)), 0);
	now += 1100;
	hf_pmtu_search_start_if_idle(&s, HF_PMTU_FAST_INTERVAL_MS, HF_MS(now));
	assert_int_equal(hf_pmtu_search_tick(&s, 1500, HF_MS(now)), 1500);
	/* Others change nothing while it is measured. */
	hf_pmtu_search_start_if_idle(&s, HF_PMTU_FAST_INTERVAL_MS, HF_MS(now + 10));
	assert_int_equal(hf_pmtu_search_tick(&s, 1500, HF_MS(now + 10)), 0);
}

/* As ICMPv6 gives it back. */
static void only_the_ping_itself_is_an_answer(void **state)
{
	static const uint8_t key[HF_PATH_ECHO_KEY_SIZE] = { 1 },
			     other[HF_PATH_ECHO_KEY_SIZE] = { 2 };
	uint8_t ping[HF_PATH_ECHO_BYTES];
	struct hf_path_echo echo;

	(void)state;
	hf_path_echo_write(6, key, 7, 1500, ping);
	assert_int_equal(hf_path_echo_parse(6, key, ping, sizeof(ping), &echo),
			 HF_PATH_ECHO_ANSWERED);
	assert_int_equal(echo.backend, 7);
	assert_int_equal(echo.size, 1500);
	assert_int_equal(hf_path_echo_parse(6, other, ping, sizeof(ping), &echo),
			 HF_PATH_ECHO_NOTHING);
	assert_int_equal(hf_path_echo_parse(6, key, ping, sizeof(ping) - 1, &echo),
			 HF_PATH_ECHO_NOTHING);
	ping[16]++; /* another backend's */
	assert_int_equal(hf_path_echo_parse(6, key, ping, sizeof(ping), &echo),
			 HF_PATH_ECHO_NOTHING);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_path_that_takes_all_has_no_limit),
		cmocka_unit_test(own_losses_set_no_limit),
		cmocka_unit_test(a_limit_is_found_that_nobody_tells),
		cmocka_unit_test(clients_need_not_wait_until_the_search_is_over),
		cmocka_unit_test(who_answers_nothing_has_no_limit),
		cmocka_unit_test(a_backend_that_comes_back_has_no_limit),
		cmocka_unit_test(only_answers_to_what_was_sent_count),
		cmocka_unit_test(a_search_begins_again_with_another_mtu),
		cmocka_unit_test(what_routers_say_of_pings_counts),
		cmocka_unit_test(a_report_has_the_path_measured_at_once),
		cmocka_unit_test(only_the_ping_itself_is_an_answer),
	};

	return cmocka_run_group_tests_name("path_search", tests, NULL, NULL);
}
