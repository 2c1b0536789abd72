// SPDX-License-Identifier: BSD-2-Clause
/* Consul's blocking queries, and what its checks mean. */
#include "feed/core/consul.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tests/unit/unit.h"

#define ENTRY(node, address, more, checks)                                              \
	"{\"Node\": {\"Node\": \"" node "\", \"Address\": \"10.9.9.9\"}, \"Service\": " \
	"{\"ID\": \"web\", \"Address\": \"" address "\"" more "}, \"Checks\": [" checks "]}"
#define CHECK(id, status) "{\"CheckID\": \"" id "\", \"Status\": \"" status "\"}"
#define WEIGHTS		  ", \"Weights\": {\"Passing\": 5, \"Warning\": 0}"

static struct hf_feed_source *source;
static struct hf_feed_request question;
static struct hf_ms now;

static int begin(void **state)
{
	(void)state;
	now = HF_MS(1000000);
	source = hf_consul_new("web", NULL);
	return source ? 0 : -1;
}

static int end(void **state)
{
	(void)state;
	source->ops->free(source);
	return 0;
}

/* Asks once, and gets this answer. Returns after how many ms to ask again. */
static int64_t answer(long status, const char *index, const char *body)
{
	const struct hf_feed_response answer = { .status = status, .index = index };

	source->ops->next_request(source, &question, now);
	source->ops->on_data(source, status, body, strlen(body));
	return source->ops->on_end(source, &answer, now, UINT32_MAX).ms - now.ms;
}

/* The index that the next query has; "": it waits for nothing. */
static const char *next_index(void)
{
	source->ops->next_request(source, &question, now);
	return question.parameter_count ? question.parameter[0].value : "";
}

/* The values of a parameter in the last query, each followed by '|'. */
static const char *values_of(const char *name)
{
	static char values[200];
	char *end = stpcpy(values, "");

	for (uint32_t i = 0; i < question.parameter_count; i++)
		if (strcmp(question.parameter[i].name, name) == 0)
			end = stpcpy(stpcpy(end, question.parameter[i].value), "|");
	return values;
}

static void checks_and_weights_have_their_meaning(void **state)
{
	(void)state;
	answer(200, "7",
	       "[" ENTRY("n1", "10.0.0.1", "", CHECK("serfHealth", "passing")) ", " ENTRY("n2", "10.0.0.2", WEIGHTS, "") ", " ENTRY(
		       "n3", "10.0.0.3", WEIGHTS,
		       CHECK("http",
			     "warning")) ", " ENTRY("n4", "10.0.0.4", "",
						    CHECK("http",
							  "critical")) ", " ENTRY("n5", "10.0.0.5",
										  "",
										  CHECK("_service_"
											"maintenan"
											"ce:web",
											"critica"
											"l")) ","
											      " " ENTRY(
												      "n6",
												      "",
												      "",
												      "") "]");
	assert_non_null(source->text);
	assert_string_equal(strchr(source->text, '\n') + 1, "n1.web 10.0.0.1 100\n"
							    "n2.web 10.0.0.2 500\n"
							    "n3.web 10.0.0.3 100 drained\n"
							    "n5.web 10.0.0.5 100 drained\n"
							    "n6.web 10.9.9.9 100\n");
}

static void great_weights_keep_their_ratio(void **state)
{
#define PASSING(weight) ", \"Weights\": {\"Passing\": " #weight "}"
#define LIGHT		ENTRY("n1", "10.0.0.1", PASSING(1000), "")
#define HEAVY		ENTRY("n2", "10.0.0.2", PASSING(3000), "")
	(void)state;
	answer(200, "7", "[" LIGHT ", " HEAVY "]");
	assert_string_equal(strchr(source->text, '\n') + 1,
			    "n1.web 10.0.0.1 21000\nn2.web 10.0.0.2 63000\n");
}

static void members_that_have_names_are_left_out(void **state)
{
	(void)state;
	answer(200, "7",
	       "[" ENTRY("n1", "10.0.0.1", "", "") ", " ENTRY("n2", "db.example.net", "", "") "]");
	assert_int_equal(source->members, 1);
	assert_int_equal(source->left_out, 1);
}

static void an_index_is_followed(void **state)
{
	static const char one[] = "[" ENTRY("n1", "10.0.0.1", "", "") "]";

	(void)state;
	assert_string_equal(next_index(), "");
	assert_string_equal(question.path, "/v1/health/service/web");
	answer(200, "7", one);
	assert_string_equal(next_index(), "7");
	assert_string_equal(question.parameter[1].name, "wait");
	/* Backwards, as after a restore: from the beginning. */
	answer(200, "5", one);
	assert_string_equal(next_index(), "");
	answer(200, "5", one);
	assert_string_equal(next_index(), "5");
	/* 0 would not wait. */
	source->ops->free(source);
	source = hf_consul_new("web", NULL);
	answer(200, "0", one);
	assert_string_equal(next_index(), "1");
	/* What comes after a fault comes at once. */
	answer(500, NULL, "rpc error");
	assert_string_equal(source->error, "it answers with status 500: rpc error");
	assert_string_equal(next_index(), "");
	answer(200, "9", one);
	assert_string_equal(source->error, "");
}

static void a_query_ends_within_half_a_minute(void **state)
{
	char *unit;
	int64_t wait_ms;

	(void)state;
	answer(200, "7", "[" ENTRY("n1", "10.0.0.1", "", "") "]");
	assert_in_range(question.timeout.ms, 1, 30000);
	assert_string_equal(next_index(), "7");
	wait_ms = 1000 * strtol(values_of("wait"), &unit, 10);
	assert_string_equal(unit, "s|");
	/* Consul adds up to a sixteenth, and the answer needs time, too. */
	assert_in_range(question.timeout.ms, wait_ms + wait_ms / 16 + 5000, 30000);
}

static void a_blocking_query_bypasses_the_streaming_backend(void **state)
{
	(void)state;
	answer(200, "7", "[" ENTRY("n1", "10.0.0.1", "", "") "]");
	assert_string_equal(next_index(), "7");
	assert_string_equal(values_of("near"), "_agent|");
}

static void each_query_has_all_tags(void **state)
{
	const struct hf_consul_tags tags = { { "primary", "a&b", "3", "4", "5", "6", "7", "8" },
					     HF_CONSUL_TAGS_MAX };

	(void)state;
	next_index();
	assert_string_equal(values_of("tag"), "");
	source->ops->free(source);
	source = hf_consul_new("web", &tags);
	answer(200, "7", "[" ENTRY("n1", "10.0.0.1", "", "") "]");
	assert_string_equal(values_of("tag"), "primary|a&b|3|4|5|6|7|8|");
	source->ops->next_request(source, &question, now);
	assert_string_equal(values_of("tag"), "primary|a&b|3|4|5|6|7|8|");
	assert_string_equal(values_of("index"), "7|");
	assert_in_range(question.parameter_count, 0, HF_FEED_PARAMETERS_MAX);
}

static void a_server_that_never_waits_is_asked_once_a_second(void **state)
{
	int asked = 0;

	(void)state;
	for (int64_t last = now.ms + 10000; now.ms < last; asked++)
		now.ms += answer(200, "7", "[" ENTRY("n1", "10.0.0.1", "", "") "]");
	assert_in_range(asked, 10, 12);
}

static void nonsense_changes_nothing(void **state)
{
	static const char *const bodies[] = { "", "{}", "[", "[]", "[7]", "null", "[{}]" };

	(void)state;
	answer(200, "7", "[" ENTRY("n1", "10.0.0.1", "", "") "]");
	for (size_t i = 0; i < sizeof(bodies) / sizeof(bodies[0]); i++) {
		answer(200, "8", bodies[i]);
		assert_string_not_equal(source->error, "");
		assert_non_null(strstr(source->text, "10.0.0.1"));
	}
}

/* The texts are spelled out, because nodes of other releases depend on them. */
static void texts_that_nodes_read_do_not_change(void **state)
{
	(void)state;
	answer(200, "7", "[" ENTRY("n1", "10.0.0.1", "", "") "]");
	answer(200, "8", "[]");
	assert_string_equal(source->error, "it reports no members");
	assert_string_equal(source->text, "# Written by holdfast-feed, which overwrites changes.\n"
					  "n1.web 10.0.0.1 100\n");
}

/* A list without those that the token may not see would take them out of service. */
static void a_filtered_list_changes_nothing(void **state)
{
	static const char one[] = "[" ENTRY("n1", "10.0.0.1", "", "") "]";
	const struct hf_feed_response filtered = { .status = 200,
						   .index = "8",
						   .is_filtered = true };

	(void)state;
	answer(200, "7",
	       "[" ENTRY("n1", "10.0.0.1", "", "") "," ENTRY("n2", "10.0.0.2", "", "") "]");
	source->ops->next_request(source, &question, now);
	source->ops->on_data(source, 200, one, strlen(one));
	source->ops->on_end(source, &filtered, now, 0);
	assert_non_null(strstr(source->error, "access rules"));
	assert_non_null(strstr(source->text, "10.0.0.2"));
}

static void too_many_members_change_nothing(void **state)
{
	static char many[8 << 20];
	size_t used = 0;

	(void)state;
	answer(200, "7", "[" ENTRY("n1", "10.0.0.1", "", "") "]");
	for (int i = 0; i <= HF_CONFIG_BACKENDS_MAX; i++)
		used += snprintf(many + used, sizeof(many) - used,
				 "%c{\"Service\": {\"Address\": \"10.1.%d.%d\"}}", i ? ',' : '[',
				 i >> 8, i & 255);
	snprintf(many + used, sizeof(many) - used, "]");
	answer(200, "8", many);
	assert_non_null(strstr(source->error, "more than 65535 members"));
	assert_non_null(strstr(source->text, "n1.web 10.0.0.1"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(checks_and_weights_have_their_meaning, begin, end),
		cmocka_unit_test_setup_teardown(great_weights_keep_their_ratio, begin, end),
		cmocka_unit_test_setup_teardown(members_that_have_names_are_left_out, begin, end),
		cmocka_unit_test_setup_teardown(an_index_is_followed, begin, end),
		cmocka_unit_test_setup_teardown(a_query_ends_within_half_a_minute, begin, end),
		cmocka_unit_test_setup_teardown(a_blocking_query_bypasses_the_streaming_backend,
						begin, end),
		cmocka_unit_test_setup_teardown(each_query_has_all_tags, begin, end),
		cmocka_unit_test_setup_teardown(a_server_that_never_waits_is_asked_once_a_second,
						begin, end),
		cmocka_unit_test_setup_teardown(nonsense_changes_nothing, begin, end),
		cmocka_unit_test_setup_teardown(texts_that_nodes_read_do_not_change, begin, end),
		cmocka_unit_test_setup_teardown(a_filtered_list_changes_nothing, begin, end),
		cmocka_unit_test_setup_teardown(too_many_members_change_nothing, begin, end),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
