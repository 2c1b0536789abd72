// SPDX-License-Identifier: BSD-2-Clause
/* Listing and watching EndpointSlices: what is asked, and what follows from each answer. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "feed/core/slices.h"
#include "tests/unit/unit.h"

#define SLICE(name, version, address)                                             \
	"{\"metadata\": {\"name\": \"" name "\", \"resourceVersion\": \"" version \
	"\"}, \"endpoints\": [{\"addresses\": [\"" address "\"]}]}"
#define LIST(version, more, items)                                                    \
	"{\"metadata\": {\"resourceVersion\": \"" version "\", \"continue\": \"" more \
	"\"}, \"items\": [" items "]}"
#define EVENT(type, object) "{\"type\": \"" type "\", \"object\": " object "}\n"
#define GONE		    "{\"kind\": \"Status\", \"code\": 410, \"message\": \"too old\"}"

static struct hf_feed_source *source;
static struct hf_feed_request question;
static struct hf_ms now;

static int begin(void **state)
{
	(void)state;
	now = HF_MS(1000);
	source = hf_slices_watch("shop", "web", NULL);
	return source ? 0 : -1;
}

static int end(void **state)
{
	(void)state;
	source->ops->free(source);
	return 0;
}

static const char *parameter(const char *name)
{
	for (uint32_t i = 0; i < question.parameter_count; i++)
		if (strcmp(question.parameter[i].name, name) == 0)
			return question.parameter[i].value;
	return "";
}

static void ask(void)
{
	source->ops->next_request(source, &question, now);
}

static bool take(const char *text)
{
	return source->ops->on_data(source, 200, text, strlen(text));
}

/* Returns after how many ms to ask again. */
static int64_t finish(long status, const char *error)
{
	const struct hf_feed_response answer = { .status = status, .error = error };

	return source->ops->on_end(source, &answer, now, UINT32_MAX).ms - now.ms;
}

/* Asks once, and gets this whole answer. */
static int64_t answer(const char *text)
{
	ask();
	take(text);
	return finish(200, NULL);
}

static bool has(const char *line)
{
	return source->text && strstr(source->text, line);
}

static void a_list_comes_in_pages(void **state)
{
	(void)state;
	ask();
	assert_string_equal(question.path,
			    "/apis/discovery.k8s.io/v1/namespaces/shop/endpointslices");
	assert_string_equal(parameter("labelSelector"), "kubernetes.io/service-name=web");
	assert_string_equal(parameter("limit"), "500");
	assert_string_equal(parameter("watch"), "");
	assert_int_equal(answer(LIST("7", "next", SLICE("a", "1", "10.0.0.1"))), 0);
	assert_null(source->text); /* half a list is none */
	ask();
	assert_string_equal(parameter("continue"), "next");
	assert_int_equal(answer(LIST("7", "", SLICE("b", "2", "10.0.0.2"))), 0);
	assert_true(has("10.0.0.1") && has("10.0.0.2"));
	ask();
	assert_string_equal(parameter("watch"), "1");
	assert_string_equal(parameter("resourceVersion"), "7");
	assert_string_equal(parameter("continue"), "");
}

static void events_change_the_list(void **state)
{
	const char *both = EVENT("ADDED", SLICE("b", "8", "10.0.0.2"))
		EVENT("MODIFIED", SLICE("a", "9", "10.0.0.3"));

	(void)state;
	answer(LIST("7", "", SLICE("a", "1", "10.0.0.1")));
	ask();
	/* They come in parts, wherever these end. */
	for (; *both; both++)
		assert_true(source->ops->on_data(source, 200, both, 1));
	assert_true(has("10.0.0.2") && has("10.0.0.3") && !has("10.0.0.1"));
	take(EVENT("DELETED", SLICE("b", "10", "10.0.0.2")));
	assert_false(has("10.0.0.2"));
	take(EVENT("BOOKMARK", "{\"metadata\": {\"resourceVersion\": \"99\"}}"));
	assert_true(finish(200, NULL) <= 500);
	ask();
	assert_string_equal(parameter("resourceVersion"), "99");
}

/* The server forgets old versions, and says so in either form; that is no trouble. */
static void what_is_gone_is_listed_again(void **state)
{
	(void)state;
	for (int form = 0; form < 2; form++) {
		answer(LIST("7", "", SLICE("a", "1", "10.0.0.1")));
		ask();
		if (form)
			assert_false(take(EVENT("ERROR", GONE)));
		finish(form ? 200 : 410, form ? "the rest was not wanted" : NULL);
		assert_string_equal(source->error, "");
		assert_true(has("10.0.0.1"));
		ask();
		assert_string_equal(parameter("watch"), "");
	}
	/* So are tokens of pages: what was listed counts no more. */
	answer(LIST("8", "next", SLICE("b", "1", "10.0.0.2")));
	ask();
	finish(410, NULL);
	ask();
	assert_string_equal(parameter("continue"), "");
	answer(LIST("9", "", SLICE("c", "1", "10.0.0.3")));
	assert_true(has("10.0.0.3") && !has("10.0.0.2") && !has("10.0.0.1"));
}

static void a_cut_watch_is_no_trouble(void **state)
{
	(void)state;
	answer(LIST("7", "", SLICE("a", "1", "10.0.0.1")));
	ask();
	take("{\"type\": \"DEL");
	finish(200, "the connection ended");
	assert_string_equal(source->error, "");
	ask();
	assert_string_equal(parameter("watch"), "");
	finish(200, "the connection ended");
	assert_string_equal(source->error, "the connection ended");
}

/* Proxies do that after 20 s or so, again and again. */
static void idle_watches_that_are_cut_blind_nobody(void **state)
{
	(void)state;
	for (int i = 0; i < 10; i++) {
		answer(LIST("7", "", SLICE("a", "1", "10.0.0.1")));
		ask();
		now.ms += 20000;
		assert_true(finish(200, "the connection ended") <= 500);
	}
	/* One that is cut at once is not asked for again and again. */
	for (int i = 0; i < 10; i++) {
		answer(LIST("7", "", SLICE("a", "1", "10.0.0.1")));
		ask();
		now.ms += finish(200, "the connection ended");
	}
	ask();
	assert_true(finish(200, "the connection ended") > 10000);
}

static void an_empty_list_changes_nothing(void **state)
{
	(void)state;
	answer(LIST("7", "", SLICE("a", "1", "10.0.0.1")));
	ask();
	take(EVENT("DELETED", SLICE("a", "8", "10.0.0.1")));
	assert_true(has("10.0.0.1"));
	assert_string_equal(source->error, "it reports no members");
	take(EVENT("ADDED", SLICE("a", "9", "10.0.0.2")));
	assert_true(has("10.0.0.2") && !has("10.0.0.1"));
	assert_string_equal(source->error, "");
}

static void faults_are_explained_and_tried_less_and_less(void **state)
{
	int64_t last = 0;

	(void)state;
	answer(LIST("7", "", SLICE("a", "1", "10.0.0.1")));
	ask();
	source->ops->on_data(source, 403, "{\"message\": \"you may not\"}", 26);
	finish(403, NULL);
	assert_string_equal(source->error, "it answers with status 403: you may not");
	for (int i = 0; i < 10; i++) {
		int64_t wait;

		ask();
		wait = finish(0, "connection refused");
		assert_true(wait >= last && wait <= 32000);
		last = wait;
	}
	assert_true(last > 10000);
	assert_string_equal(source->error, "connection refused");
	assert_true(has("10.0.0.1"));
}

/* As if the role allowed to list, but not to watch: that is said once, not in turns. */
static void trouble_lasts_until_a_watch_is_good(void **state)
{
	(void)state;
	for (int i = 1; i < 5; i++) {
		answer(LIST("9", "", SLICE("a", "1", "10.0.0.1")));
		assert_string_equal(source->error,
				    i == 1 ? "" : "it answers with status 403: no watch");
		ask();
		source->ops->on_data(source, 403, "no watch", 8);
		assert_true(finish(403, NULL) > 200 << i);
	}
	answer(LIST("9", "", SLICE("a", "1", "10.0.0.2")));
	assert_true(has("10.0.0.2"));
	ask();
	assert_true(take(EVENT("BOOKMARK", "{\"metadata\": {\"resourceVersion\": \"99\"}}")));
	assert_string_equal(source->error, "");
}

static void a_list_without_end_is_refused(void **state)
{
	char page[200];
	int pages = 0;

	(void)state;
	answer(LIST("7", "", SLICE("a", "1", "10.0.0.1")));
	ask();
	finish(410, NULL);
	/* The same page again. */
	assert_int_equal(answer(LIST("8", "next", SLICE("b", "1", "10.0.0.2"))), 0);
	assert_true(answer(LIST("8", "next", SLICE("b", "1", "10.0.0.2"))) > 0);
	assert_non_null(strstr(source->error, "repeats a page"));
	ask();
	assert_string_equal(parameter("continue"), "");
	finish(200, "cut");
	/* Others, for ever. */
	do
		snprintf(page, sizeof(page), LIST("8", "%d", ""), ++pages);
	while (answer(page) == 0);
	assert_int_equal(pages, 100);
	assert_non_null(strstr(source->error, "more than 100 pages"));
	assert_true(has("10.0.0.1") && !has("10.0.0.2"));
}

static void an_event_without_end_is_refused(void **state)
{
	static char part[1 << 20];
	int parts = 1;

	(void)state;
	answer(LIST("7", "", SLICE("a", "1", "10.0.0.1")));
	ask();
	memset(part, ' ', sizeof(part));
	while (source->ops->on_data(source, 200, part, sizeof(part)))
		parts++;
	assert_int_equal(parts, 11);
	finish(200, "the rest was not wanted");
	assert_non_null(strstr(source->error, "an event of more than 10 MB"));
	assert_true(has("10.0.0.1"));
}

static void nonsense_is_refused(void **state)
{
	static const char *const lists[] = {
		"", "{", "[]", "{\"items\": 7}", "<html>", LIST("", "", ""), LIST("7", "", "{}")
	};
	static const char *const events[] = { "\n",
					      "{}\n",
					      "7\n",
					      EVENT("ADDED", "{}"),
					      EVENT("ERROR", "7"),
					      EVENT("BOOKMARK", "{}") };

	(void)state;
	for (size_t i = 0; i < sizeof(lists) / sizeof(lists[0]); i++) {
		answer(lists[i]);
		assert_string_not_equal(source->error, "");
	}
	for (size_t i = 0; i < sizeof(events) / sizeof(events[0]); i++) {
		answer(LIST("7", "", SLICE("a", "1", "10.0.0.1")));
		ask();
		assert_false(take(events[i]));
		finish(200, "the rest was not wanted");
		assert_string_not_equal(source->error, "");
		assert_true(has("10.0.0.1"));
	}
}

static void managed_fields_do_not_spoil_a_list(void **state)
{
	(void)state;
	answer(LIST("7", "",
		    "{\"metadata\": {\"name\": \"managedFields\", \"managedFields\": "
		    "[{\"a\\u0000\\\"]\": [1e999]}]}, \"endpoints\": [{\"addresses\": "
		    "[\"10.0.0.1\"]}]}"));
	assert_true(has("10.0.0.1"));
}

static void a_large_page_is_fetched_in_parts(void **state)
{
	static char part[1 << 20];

	(void)state;
	answer(LIST("7", "next", SLICE("a", "1", "10.0.0.1")));
	ask();
	while (source->ops->on_data(source, 200, part, sizeof(part)))
		continue;
	assert_int_equal(finish(200, "the rest was not wanted"), 0);
	ask();
	assert_string_equal(parameter("limit"), "1");
	assert_string_equal(parameter("continue"), "next");
	assert_string_equal(source->error, "");
}

static void a_busy_server_gets_the_same_watch_later(void **state)
{
	const struct hf_feed_response busy = { .status = 429, .retry_after_s = 20 };

	(void)state;
	answer(LIST("7", "", SLICE("a", "1", "10.0.0.1")));
	ask();
	assert_int_equal(source->ops->on_end(source, &busy, now, 0).ms, now.ms + 20000);
	ask();
	assert_string_equal(parameter("resourceVersion"), "7");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(a_list_comes_in_pages, begin, end),
		cmocka_unit_test_setup_teardown(events_change_the_list, begin, end),
		cmocka_unit_test_setup_teardown(what_is_gone_is_listed_again, begin, end),
		cmocka_unit_test_setup_teardown(a_cut_watch_is_no_trouble, begin, end),
		cmocka_unit_test_setup_teardown(idle_watches_that_are_cut_blind_nobody, begin, end),
		cmocka_unit_test_setup_teardown(an_empty_list_changes_nothing, begin, end),
		cmocka_unit_test_setup_teardown(faults_are_explained_and_tried_less_and_less, begin,
						end),
		cmocka_unit_test_setup_teardown(trouble_lasts_until_a_watch_is_good, begin, end),
		cmocka_unit_test_setup_teardown(a_list_without_end_is_refused, begin, end),
		cmocka_unit_test_setup_teardown(an_event_without_end_is_refused, begin, end),
		cmocka_unit_test_setup_teardown(nonsense_is_refused, begin, end),
		cmocka_unit_test_setup_teardown(managed_fields_do_not_spoil_a_list, begin, end),
		cmocka_unit_test_setup_teardown(a_large_page_is_fetched_in_parts, begin, end),
		cmocka_unit_test_setup_teardown(a_busy_server_gets_the_same_watch_later, begin,
						end),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
