// SPDX-License-Identifier: BSD-2-Clause
/* EndpointSlices become a pool's member file. */
#include "feed/core/slices.h"

#include <errno.h>
#include <stdlib.h>

#include "tests/unit/unit.h"

#define HEAD  "# Written by holdfast-feed, which overwrites changes.\n"
#define READY "\"conditions\": {\"ready\": true, \"serving\": true, \"terminating\": false}"
#define ENDS  "\"conditions\": {\"ready\": false, \"serving\": true, \"terminating\": true}"
#define DEAD  "\"conditions\": {\"ready\": false, \"serving\": false, \"terminating\": true}"
#define POD(name, address, conditions)                   \
	"{\"addresses\": [\"" address "\"], " conditions \
	", \"targetRef\": {\"kind\": \"Pod\", \"name\": \"" name "\"}}"
#define SLICE(name, endpoints)                                                       \
	"{\"metadata\": {\"name\": \"" name "\"}, \"ports\": [{\"name\": \"http\", " \
	"\"port\": 80}], \"endpoints\": [" endpoints "]}"

static struct hf_feed_slices slices;

static int forget(void **state)
{
	(void)state;
	hf_slices_clear(&slices);
	slices.port = NULL;
	return 0;
}

static int put(const char *text)
{
	json_t *object = json_loads(text, 0, NULL);
	int err = hf_slices_put(&slices, object);

	assert_non_null(object);
	json_decref(object);
	return err;
}

static void must_be(const char *lines)
{
	struct hf_feed_list list = { .member = NULL };
	char *text, wanted[1024];

	assert_int_equal(hf_slices_members(&slices, &list), 0);
	hf_feed_list_normalize(&list);
	text = hf_feed_list_text(&list);
	snprintf(wanted, sizeof(wanted), HEAD "%s", lines);
	assert_string_equal(text, wanted);
	free(text);
	hf_feed_list_clear(&list);
}

static void several_slices_and_both_families_are_joined(void **state)
{
	(void)state;
	assert_int_equal(put(SLICE("web-a", POD("web-1", "10.0.0.1",
						READY) ", " POD("web-2", "10.0.0.2", READY))),
			 0);
	put(SLICE("web-b", POD("web-3", "10.0.0.3", READY)));
	put(SLICE("web-c", POD("web-1", "fd00::1", READY)));
	must_be("web-1 10.0.0.1 100\nweb-2 10.0.0.2 100\nweb-3 10.0.0.3 100\n"
		"web-1-v6 fd00::1 100\n");
	/* A slice comes in the place of an older one of its name. */
	put(SLICE("web-a", POD("web-2", "10.0.0.2", READY)));
	must_be("web-2 10.0.0.2 100\nweb-3 10.0.0.3 100\nweb-1-v6 fd00::1 100\n");
}

static void who_terminates_is_drained(void **state)
{
	(void)state;
	put(SLICE("web-a", POD("web-1", "10.0.0.1", READY) ", " POD(
				   "web-2", "10.0.0.2", ENDS) ", " POD("web-3", "10.0.0.3", DEAD)));
	must_be("web-1 10.0.0.1 100\nweb-2 10.0.0.2 100 drained\n");
}

/* As when the only pod of a service is replaced. */
static void who_terminates_serves_if_nobody_else_does(void **state)
{
	(void)state;
	put(SLICE("web-a", POD("web-2", "10.0.0.2", ENDS)));
	put(SLICE("web-b", POD("web-3", "10.0.0.3", DEAD)));
	must_be("web-2 10.0.0.2 100\n");
}

static void unknown_conditions_have_their_meaning(void **state)
{
	(void)state;
	put(SLICE(
		"web-a",
		POD("none", "10.0.0.1", "\"conditions\": {}") ", " POD(
			"null", "10.0.0.2",
			"\"conditions\": {\"ready\": null}") ", " POD("old", "10.0.0.3",
								      "\"conditions\": {\"ready\": "
								      "false, \"terminating\": "
								      "true}") ", "
									       "{\"addresses\": "
									       "[\"10.0.0.4\"]}"));
	must_be("none 10.0.0.1 100\nnull 10.0.0.2 100\nold 10.0.0.3 100 drained\n"
		"10.0.0.4 10.0.0.4 100\n");
}

/* An endpoint may be in two slices for a while, and a pod may have been born again. */
static void twins_are_one(void **state)
{
	(void)state;
	put(SLICE("web-a", POD("web-0", "10.0.0.1", ENDS)));
	put(SLICE("web-b", POD("web-0", "10.0.0.1", READY) ", " POD("db-0", "10.0.0.3", ENDS)));
	put(SLICE("web-c", POD("db-0", "10.0.0.4", READY)));
	must_be("web-0 10.0.0.1 100\n10.0.0.3 10.0.0.3 100 drained\ndb-0 10.0.0.4 100\n");
}

static void only_slices_with_the_port_count(void **state)
{
	(void)state;
	slices.port = "https";
	put(SLICE("web-a", POD("web-1", "10.0.0.1", READY)));
	must_be("");
	slices.port = "http";
	put(SLICE("web-a", POD("web-1", "10.0.0.1", READY)));
	must_be("web-1 10.0.0.1 100\n");
}

/* lbnode refuses a file as a whole, so none of its lines may be wrong. */
static void a_name_that_is_too_long_is_not_cut(void **state)
{
	(void)state;
	put(SLICE("web-a",
		  POD("a-pod-of-a-deployment-whose-name-alone-has-more-than-sixty-letters-7d9f",
		      "10.0.0.1", READY)));
	must_be("10.0.0.1 10.0.0.1 100\n");
}

static void there_may_be_4096_slices_and_65535_members(void **state)
{
	static char many[4 << 20];
	char text[200];
	size_t used;

	(void)state;
	for (int i = 0; i < HF_SLICES_MAX; i++) {
		snprintf(text, sizeof(text), SLICE("%d", ""), i);
		assert_int_equal(put(text), 0);
	}
	assert_int_equal(put(SLICE("more", "")), -E2BIG);
	assert_int_equal(put(SLICE("7", POD("web-1", "10.0.0.1", READY))), 0);
	used = snprintf(many, sizeof(many), "{\"metadata\": {\"name\": \"8\"}, \"endpoints\": [");
	for (int i = 0; i < HF_CONFIG_BACKENDS_MAX; i++)
		used += snprintf(many + used, sizeof(many) - used,
				 "%s{\"addresses\": [\"10.1.%d.%d\"]}", i ? "," : "", i >> 8,
				 i & 255);
	snprintf(many + used, sizeof(many) - used, "]}");
	assert_int_equal(put(many), -E2BIG);
	must_be("web-1 10.0.0.1 100\n");
	/* One less fits, and may be replaced. */
	put(SLICE("7", ""));
	assert_int_equal(put(many), 0);
	assert_int_equal(put(many), 0);
}

static void what_can_be_no_backend_is_left_out(void **state)
{
	(void)state;
	assert_int_equal(put("{\"kind\": \"Status\"}"), -EINVAL);
	assert_int_equal(put("{\"metadata\": {\"name\": \"x\"}, \"endpoints\": null}"), 0);
	put(SLICE("web-a", POD("web-1", "127.0.0.1", READY) ", " POD(
				   "web-2", "www.example.net",
				   READY) ", " POD("a b\\nc", "10.0.0.3", READY) ", {}, 7"));
	must_be("10.0.0.3 10.0.0.3 100\n");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_teardown(several_slices_and_both_families_are_joined, forget),
		cmocka_unit_test_teardown(who_terminates_is_drained, forget),
		cmocka_unit_test_teardown(who_terminates_serves_if_nobody_else_does, forget),
		cmocka_unit_test_teardown(unknown_conditions_have_their_meaning, forget),
		cmocka_unit_test_teardown(twins_are_one, forget),
		cmocka_unit_test_teardown(only_slices_with_the_port_count, forget),
		cmocka_unit_test_teardown(a_name_that_is_too_long_is_not_cut, forget),
		cmocka_unit_test_teardown(there_may_be_4096_slices_and_65535_members, forget),
		cmocka_unit_test_teardown(what_can_be_no_backend_is_left_out, forget),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
