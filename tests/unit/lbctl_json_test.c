// SPDX-License-Identifier: BSD-2-Clause
/*
 * What lbctl says to programs stays what it was: names, shapes and values, as they stand in
 * tests/unit/lbctl.json for each command. With arguments it prints what lbctl says with these, of
 * the same fake cluster; with "--write" alone the whole file.
 */
#include "tests/unit/unit.h"

#include <jansson.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tests/unit/fake_cluster.h"

#define EXPECTED "tests/unit/lbctl.json"

static const char *const instance = "lbctl-json-test";

static const char *const commands[] = {
	"status",
	"status --here",
	"nodes",
	"nodes --node b",
	"services",
	"backends",
	"backends --pool web --state down",
	"flows",
	"sync",
	"sync --here",
	"bgp",
	"bgp --here",
	"counters",
	"overrides",
	"events",
	"events --since @1795700001.006",
	"events --since @1795700002",
	"events --since soon",
	"clients backend be1 --service 203.0.113.10 --for 1",
	"clients backend nobody",
	"clients service 203.0.113.10:81",
	"clients --pool none",
	"clients --sort name",
	"explain 192.0.2.7:4242 203.0.113.10:80",
	"explain --syn 192.0.2.7:4242 203.0.113.10:80",
	"drain backend web/be1 --by alice --reason disk",
	"enable web/be2 --by alice",
	"undrain backend web/be1 --by alice",
	"drain backend web/be2 --hold deploy --by bob",
	"undrain backend web/be2 --hold deploy --by bob",
	"disable be1 --by alice",
	"weight be1 10 --by alice",
	"drain node b --timeout 0 --by alice",
	"drain node b --by alice",
	"drain node c --by alice",
	"drain service 203.0.113.10:80 --by alice",
	"undrain service 203.0.113.10 --node b --by alice",
	"forget node c --by alice",
	"reload",
	"check tests/unit/lbctl.yaml",
	"diff tests/unit/lbctl.yaml",
	"diff",
};

/* A cluster of which something can be told: a third node is dead, one backend is down, another one
 * drained, and so is a; b has lost its session, holds its VIP back, and has not taken its
 * configuration. */
static void spoil(void)
{
	static Holdfast__OverrideState drain = HOLDFAST__OVERRIDE_STATE__INIT,
				       *drains[] = { &drain };
	static Holdfast__NodeDrain node_drain = HOLDFAST__NODE_DRAIN__INIT;
	static char *syncd_problems[] = { "the snapshot took too long", "c is dead" };
	static char *lbbgp_problem = "session spine1 is not up";
	static Holdfast__Problem syncd_codes[] = { HOLDFAST__PROBLEM__SNAPSHOT_LATE,
						   HOLDFAST__PROBLEM__NODE_DEAD },
				 lbbgp_code = HOLDFAST__PROBLEM__SESSION_DOWN;

	drain.target = "web/be2";
	drain.action = "drain";
	drain.author = "alice";
	drain.reason = "new disk";
	drain.set_at = 1795700000000ULL;
	drain.seconds_left = 500;
	node_drain.author = "bob";
	node_drain.reason = "new kernel";
	node_drain.set_at = 1795700000000ULL;
	for (int i = 0; i < 2; i++) {
		struct fake_node *n = &fake_nodes[i];

		fake_node_init(n, i);
		fake_node_add_dead(n);
		n->overrides.overrides = drains;
		n->overrides.n_overrides = 1;
		n->backend[0].state = "down";
		n->backend[0].cause = "refused";
		n->backend[0].verdict_up = false;
		n->backend[0].verdict_passed = true;
		n->backend[0].verdict_s = 70;
		n->backend[0].failed_checks = 12;
		n->backend[0].weight = n->backend[1].weight = 0;
		n->backend[1].state = "drained";
		n->backend[1].override = &drain;
		n->service.usable = 0;
		n->lbnode.clock_s = 1795700300;
	}
	fake_nodes[0].lbnode.draining = true;
	fake_nodes[0].lbnode.drain = &node_drain;
	fake_nodes[1].syncd.problems = syncd_problems;
	fake_nodes[1].syncd.problem_codes = syncd_codes;
	fake_nodes[1].syncd.n_problems = fake_nodes[1].syncd.n_problem_codes = 2;
	fake_nodes[1].syncd.own_problems = 1;
	fake_nodes[1].lbbgp.problems = &lbbgp_problem;
	fake_nodes[1].lbbgp.problem_codes = &lbbgp_code;
	fake_nodes[1].lbbgp.n_problems = fake_nodes[1].lbbgp.n_problem_codes = 1;
	fake_nodes[1].backend[0].dissents = true;
	fake_nodes[1].lbnode.reload_error = "holdfast.yaml:7: no such key";
	fake_nodes[1].session.state = "Active";
	fake_nodes[1].told = false;
	fake_nodes[1].vip.state = "held";
	fake_nodes[1].vip.why = "too few backends can be reached";
	fake_nodes[1].vip.left_ms = 30000;
	fake_nodes[1].lbbgp.out_count = 0;
}

/* Start times follow the clock. */
static void clear_times(json_t *value)
{
	const char *key;
	json_t *part;
	size_t i;

	json_array_foreach (value, i, part)
		clear_times(part);
	json_object_foreach (value, key, part) {
		if (json_is_integer(part) &&
		    (!strcmp(key, "since") || !strcmp(key, "outage_since")))
			json_integer_set(part, 1);
		clear_times(part);
	}
}

/* All JSON values that the command prints, and its exit status. */
static json_t *ask(const char *command)
{
	json_t *values = json_array(), *value;
	char line[512];
	FILE *pipe;

	fake_cluster_rewind();
	snprintf(line, sizeof(line), "%s --instance %s %s --json 2>/dev/null", getenv("LBCTL"),
		 instance, command);
	pipe = popen(line, "r");
	assert_non_null(pipe);
	while ((value = json_loadf(pipe, JSON_DISABLE_EOF_CHECK, NULL)))
		json_array_append_new(values, value);
	clear_times(values);
	return json_pack("{s:i, s:o}", "status", pclose(pipe) >> 8, "says", values);
}

static void json_is_what_it_was(void **state)
{
	json_t *expected = json_load_file(EXPECTED, 0, NULL);
	bool same = true;

	(void)state;
	assert_non_null(expected);
	for (size_t i = 0; i < sizeof(commands) / sizeof(commands[0]); i++) {
		json_t *found = ask(commands[i]);

		if (!json_equal(found, json_object_get(expected, commands[i]))) {
			fprintf(stderr, "lbctl %s:\n", commands[i]);
			json_dumpf(found, stderr, JSON_INDENT(1));
			fputc('\n', stderr);
			same = false;
		}
		json_decref(found);
	}
	json_decref(expected);
	assert_true(same);
}

static int print_all(void)
{
	for (size_t i = 0; i < sizeof(commands) / sizeof(commands[0]); i++) {
		json_t *said = ask(commands[i]);

		printf("%s\"%s\": ", i ? ",\n" : "{\n", commands[i]);
		json_dumpf(said, stdout, JSON_COMPACT);
		json_decref(said);
	}
	return puts("\n}") < 0;
}

static int pass_on(int count, char **words)
{
	char line[4096];
	size_t used = snprintf(line, sizeof(line), "%s --instance %s", getenv("LBCTL"), instance);

	for (int i = 1; i < count && used < sizeof(line); i++)
		used += snprintf(line + used, sizeof(line) - used, " '%s'", words[i]);
	return system(line) >> 8;
}

int main(int count, char **words)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(json_is_what_it_was),
	};
	int status;

	spoil();
	if (fake_cluster_open(instance, FAKE_ALL) < 0) {
		perror("the sockets can't be made");
		return 1;
	}
	if (count == 1)
		status = cmocka_run_group_tests(tests, NULL, NULL);
	else if (strcmp(words[1], "--write") == 0)
		status = print_all();
	else
		status = pass_on(count, words);
	fake_cluster_close();
	return status;
}
