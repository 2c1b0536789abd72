// SPDX-License-Identifier: BSD-2-Clause
/* lbctl while nodes run different versions. */
#include "lib/socket/last_error.h"
#include "tests/unit/unit.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lbctl/client/cluster.h"
#include "tests/unit/fake_cluster.h"

/* The words may be in standard error, too. */
static void must_print(const char *command, int status, const char *words)
{
	static char output[1 << 16];
	char line[512];
	size_t length;
	FILE *pipe;
	int code;

	snprintf(line, sizeof(line), "%s --instance versions %s 2>&1", getenv("LBCTL"), command);
	pipe = popen(line, "r");
	assert_non_null(pipe);
	length = fread(output, 1, sizeof(output) - 1, pipe);
	output[length] = '\0';
	code = pclose(pipe) >> 8;
	if (code != status || !strstr(output, words))
		fail_msg("lbctl %s: %d, not %d with \"%s\":\n%s", command, code, status, words,
			 output);
}

static void different_versions_are_no_fault(void **state)
{
	(void)state;
	must_print("status", 0, "fake: fine\n\nnode");
	fake_nodes[1].lbnode.version = "1.1.0";
	must_print("status", 0,
		   "fake: fine\n"
		   "nodes run different versions; expected during an upgrade: 1.0.0 on a; 1.1.0 on "
		   "b\n");
	must_print("status --json", 0, "\"state\": \"fine\"");
}

static void a_restart_is_no_fault(void **state)
{
	char line[512];
	FILE *pipe;

	(void)state;
	hf_last_error_save("syncd", "restarted", ""); /* as they do when they end */
	hf_last_error_save("lbnode", "restarted", "");
	snprintf(line, sizeof(line), "%s --instance restarted status", getenv("LBCTL"));
	pipe = popen(line, "r");
	assert_non_null(pipe);
	sleep(1);
	assert_int_equal(fake_cluster_open("restarted", FAKE_ALL), 0);
	assert_non_null(fgets(line, sizeof(line), pipe));
	assert_string_equal(line, "fake: fine\n");
	while (fgetc(pipe) != EOF)
		;
	assert_int_equal(pclose(pipe), 0);
}

static void the_previous_release_takes_all_commands(void **state)
{
	(void)state;
	fake_nodes[1].lbnode.version = HF_PREVIOUS_RELEASE;
	must_print("status", 0, HF_PREVIOUS_RELEASE " on b");
	must_print("reload", 0, "b: lbnode: reloaded");
}

static void an_older_node_is_a_fault_and_stops_changes(void **state)
{
	static const char *const commands[] = { "reload", "confirm", "rollback",
						"drain backend web/be1 --hold deploy" };

	(void)state;
	fake_nodes[1].lbnode.version = "0.0.9";
	must_print("status", 1, "b: the node runs 0.0.9, which is too old");
	for (size_t i = 0; i < sizeof(commands) / sizeof(commands[0]); i++)
		must_print(commands[i], 1, "b: nothing was changed, because this node runs 0.0.9");
	must_print("reload --node a", 0, "a: lbnode: reloaded");
}

static int begin(void **state)
{
	(void)state;
	for (int i = 0; i < 2; i++) {
		fake_node_init(&fake_nodes[i], i);
		fake_nodes[i].lbnode.n_counters = 1; /* the others are of drops */
	}
	return 0;
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup(different_versions_are_no_fault, begin),
		cmocka_unit_test_setup(a_restart_is_no_fault, begin),
		cmocka_unit_test_setup(the_previous_release_takes_all_commands, begin),
		cmocka_unit_test_setup(an_older_node_is_a_fault_and_stops_changes, begin),
	};
	int status;

	begin(NULL);
	if (fake_cluster_open("versions", FAKE_ALL) < 0) {
		perror("the sockets can't be made");
		return 1;
	}
	status = cmocka_run_group_tests(tests, NULL, NULL);
	fake_cluster_close();
	return status;
}
