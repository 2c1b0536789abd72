// SPDX-License-Identifier: BSD-2-Clause
/* Which log messages are one event, and that only a terminal shows them merged. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lbctl/client/merged_events.h"
#include "lib/base/log.h"
#include "tests/unit/fake_cluster.h"
#include "tests/unit/unit.h"

#define INSTANCE "merged-events-test"
#define EVENTS	 "$LBCTL --instance " INSTANCE " events"

static struct hf_merged_events merged;

static void add(const char *node, uint64_t at_ms, const char *text)
{
	Holdfast__LogEntry entry = { .at_ms = at_ms, .text = (char *)text };
	struct hf_event message = { .entry = &entry };

	snprintf(message.node, sizeof(message.node), "%s", node);
	hf_merged_events_add(&merged, &message);
}

/* `expected` has each event as its text, a colon and its nodes. */
static void expect_events(const char *expected)
{
	char text[100] = "", *end = text;

	HF_EACH_IN (event, merged.list, merged.count) {
		end += sprintf(end, "%s%s:", end > text ? " " : "", event->text);
		for (uint32_t i = 0; i < event->node_count; i++)
			end = stpcpy(end, event->nodes[i]);
	}
	hf_merged_events_free(&merged);
	assert_string_equal(text, expected);
}

static void reports_are_merged_across_other_messages(void **state)
{
	(void)state;
	add("a", 0, "down");
	add("a", 10, "other");
	add("b", 900, "down");
	add("c", 5000, "down");
	expect_events("down:abc other:a");
}

static void a_repeat_on_one_node_is_another_event(void **state)
{
	(void)state;
	add("a", 0, "down");
	add("a", 100, "down");
	add("b", 200, "down");
	add("b", 300, "down");
	expect_events("down:ab down:ab");
}

static void the_same_text_at_another_time_is_another_event(void **state)
{
	(void)state;
	add("a", 10000, "down");
	add("b", 14000, "down");
	add("c", 15001, "down");
	add("d", 1000, "down"); /* from a node that has just been found */
	expect_events("down:ab down:c down:d");
}

static const char *output_of(const char *command)
{
	static char text[4096];
	FILE *pipe = popen(command, "r");

	assert_non_null(pipe);
	text[fread(text, 1, sizeof(text) - 1, pipe)] = '\0';
	assert_int_equal(pclose(pipe), 0);
	return text;
}

static void only_a_terminal_shows_them_merged(void **state)
{
	const char *text;

	(void)state;
	text = output_of("NO_COLOR=1 script -qec \"" EVENTS " --count 2\" /dev/null </dev/null");
	assert_non_null(strstr(text, " a,b lbbgp: the same"));
	assert_non_null(strstr(text, " a,b lbnode: the same"));
	assert_null(strstr(text, "syncd"));
	assert_string_equal(output_of(EVENTS " | grep -c ' [ab] [a-z]*: the same$'"), "6\n");
}

static void a_change_is_one_line_and_routine_messages_are_none(void **state)
{
	(void)state;
	fake_log_is_change = true;
	assert_string_equal(output_of(EVENTS " | grep -c lbnode:"), "1\n");
	assert_string_equal(output_of(EVENTS " --all | grep -c lbnode:"), "2\n");
	fake_log_is_change = false;
	fake_log_level = HF_LOG_INFO;
	assert_string_equal(output_of(EVENTS), "");
	assert_string_equal(output_of(EVENTS " --all | wc -l"), "6\n");
}

static int open_cluster(void **state)
{
	(void)state;
	fake_node_init(&fake_nodes[0], 0);
	fake_node_init(&fake_nodes[1], 1);
	fake_log_text = "the same";
	return fake_cluster_open(INSTANCE, FAKE_ALL);
}

static int close_cluster(void **state)
{
	(void)state;
	fake_cluster_close();
	return 0;
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(reports_are_merged_across_other_messages),
		cmocka_unit_test(a_repeat_on_one_node_is_another_event),
		cmocka_unit_test(the_same_text_at_another_time_is_another_event),
		cmocka_unit_test(only_a_terminal_shows_them_merged),
		cmocka_unit_test(a_change_is_one_line_and_routine_messages_are_none),
	};

	return cmocka_run_group_tests(tests, open_cluster, close_cluster);
}
