// SPDX-License-Identifier: BSD-2-Clause
/* `lbctl ... --here`, where a single daemon of the node runs: it tells all that this one knows, and
 * names the others. And the commands that only ask: describe, wait, and how long status waits. */
#include "tests/unit/unit.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "lib/socket/last_error.h"
#include "tests/unit/fake_cluster.h"

static const struct {
	const char *instance;
	unsigned int programs;
} nodes[] = {
	{ "here-syncd", FAKE_SYNCD },
	{ "here-lbnode", FAKE_LBNODE },
	{ "here-lbbgp", FAKE_LBBGP },
	{ "all", FAKE_ALL },
};

/* What lbctl prints, errors among it, and its exit status. */
static const char *run(const char *instance, const char *command, int *status)
{
	static char output[1 << 16];
	char line[512];
	size_t length;
	FILE *pipe;

	snprintf(line, sizeof(line), "$LBCTL --instance %s %s 2>&1", instance, command);
	pipe = popen(line, "r");
	assert_non_null(pipe);
	length = fread(output, 1, sizeof(output) - 1, pipe);
	output[length] = '\0';
	*status = pclose(pipe) >> 8;
	return output;
}

static void must_print(const char *instance, const char *command, int expected, const char *words)
{
	int status;
	const char *output = run(instance, command, &status);

	if (status != expected || !strstr(output, words))
		fail_msg("%s: %s: %d, not %d with \"%s\":\n%s", instance, command, status, expected,
			 words, output);
}

static void must_say(const char *instance, const char *command, int expected, const char *words)
{
	char here[256];

	snprintf(here, sizeof(here), "%s --here", command);
	must_print(instance, here, expected, words);
}

static void each_tells_its_own(void **state)
{
	(void)state;
	must_say("here-syncd", "sync", 0, "ready: it has its snapshot");
	must_say("here-syncd", "sync", 0, "192.0.2.12:6090"); /* of the other member */
	must_say("here-syncd", "sync", 0, "12345");	      /* a counter */
	must_say("here-lbnode", "counters", 0, "records_kept");
	must_say("here-lbnode", "backends", 0, "be2");
	must_say("here-lbnode", "flows", 0, "established");
	must_say("here-lbnode", "overrides", 0, "backend");
	must_say("here-lbbgp", "bgp", 0, "spine1");
	must_say("here-lbbgp", "bgp", 0, "2.0.12");
}

static void status_tells_what_there_is(void **state)
{
	(void)state;
	must_say("here-syncd", "status", 1, "lbnode does not answer: it does not run");
	must_say("here-lbnode", "status", 1, "syncd does not answer: it does not run");
	must_say("here-lbnode", "status", 1, "web"); /* its pool */
	must_say("here-lbbgp", "status", 1, "a *");  /* its name */
	must_say("here-none", "status", 3, "unknown");
	must_say("here-none", "bgp", 3, "it does not run");
}

static void vips_are_drained_by_lbbgp_alone(void **state)
{
	(void)state;
	must_say("here-lbbgp", "drain service 203.0.113.10", 0, "drained");
	must_say("here-lbbgp", "drain service all", 0, "drained");
	must_say("here-lbbgp", "undrain service all", 0, "not drained any more");
	must_say("here-lbbgp", "drain service web", 2, "not the address of a service");
	must_say("here-lbnode", "drain service all", 1, "does not run");
}

static void the_drain_of_one_port_takes_out_no_other(void **state)
{
	Holdfast__ServiceState other = fake_nodes[0].service;
	Holdfast__ServiceState *both[] = { &fake_nodes[0].service, &other };

	(void)state;
	must_print("all", "drain service 203.0.113.10:81", 1, "also lose port 80 tcp");
	other.port = 0;
	fake_nodes[0].services.services = both;
	fake_nodes[0].services.n_services = 2;
	must_print("all", "drain service 203.0.113.10:80", 1, "also lose port all tcp;");
	other.port = 80;
	other.protocol = "udp";
	must_print("all", "drain service 203.0.113.10:80/tcp", 1, "also lose port 80 udp;");
	must_print("all", "drain service 203.0.113.10:80", 0, "a: drained");
	other.port = 443;
	must_print("all", "drain service 203.0.113.10:80 --node a", 0, "a: drained");
	fake_nodes[1].vip.state = "withdrawn";
	must_print("all", "drain service 203.0.113.10:80 --node a", 1, "also lose port 443 udp;");
	must_print("all", "drain service 203.0.113.10 --node a", 0, "a: drained");
	for (int i = 0; i < 2; i++)
		fake_node_init(&fake_nodes[i], i);
}

static void a_drain_outlasts_a_short_stall(void **state)
{
	(void)state;
	fake_stall_ms = 1000;
	must_print("here-lbnode", "drain backend web/be1", 0, "web/be1: drain");
}

static void printed_names_can_be_pasted(void **state)
{
	(void)state;
	must_print("all", "explain 192.0.2.7 '203.0.113.10  80  tcp'", 0,
		   "192.0.2.7:49152 -> 203.0.113.10:80,");
	must_print("all", "explain 192.0.2.7:9 203.0.113.10", 0, "192.0.2.7:9 -> 203.0.113.10:80,");
	must_print("all", "explain 192.0.2.7:9 203.0.113.10:80/udp", 0, "a datagram");
	must_print("all", "explain 192.0.2.7:9 203.0.113.10:80/udp tcp", 2, "another protocol");
	must_print("all", "explain 192.0.2.7:9 web/be1", 2, "is not a VIP");
	must_print("all", "explain 2001:db8::7 203.0.113.10:80", 2,
		   "the client has an IPv6 address");
	must_print("all", "describe service '203.0.113.10 tcp port 80'", 0, "203.0.113.10:80/tcp");
	must_print("all", "describe backend 'be1 of pool web'", 0, "web/be1");
	must_print("all", "clients nobody", 2, "there is no service, pool or backend nobody");
}

static void a_problem_of_lbbgp_is_shown(void **state)
{
	static char *ill = "BIRD is ill";

	(void)state;
	fake_nodes[0].lbbgp.problems = &ill;
	fake_nodes[0].lbbgp.n_problems = 1;
	must_say("here-lbbgp", "bgp", 1, "BIRD is ill");
	fake_nodes[0].lbbgp.n_problems = 0;
}

/* As units name it: this process answers for all instances, and the first that is found does. */
static void a_process_names_its_instance(void **state)
{
	char command[64];

	(void)state;
	snprintf(command, sizeof(command), "status --here --pid %d", getpid());
	must_print("here-none", command, 1, "a *");
	must_print("here-none", "status --here --pid 1", 1, "the process id 1 is not");
}

/* All nodes have the same ones, so a silent lbnode hides none. */
static void others_tell_the_overrides(void **state)
{
	static Holdfast__OverrideState drain = HOLDFAST__OVERRIDE_STATE__INIT,
				       *drains[] = { &drain };

	(void)state;
	drain.target = "web/be2";
	drain.author = "carol";
	fake_nodes[1].overrides.overrides = drains;
	fake_nodes[1].overrides.n_overrides = 1;
	must_print("here-syncd", "overrides", 1, "carol");
	must_say("here-syncd", "overrides", 3, "it does not run");
}

static int reset_nodes(void **state)
{
	(void)state;
	for (int i = 0; i < 2; i++) {
		memset(&fake_nodes[i], 0, sizeof(fake_nodes[i]));
		fake_node_init(&fake_nodes[i], i);
		fake_nodes[i].lbnode.n_counters = 1; /* without drops */
	}
	return 0;
}

/* Checks a table's rows, with single spaces. `wrapper` runs the command in its quotes. */
static void must_list(const char *wrapper, const char *command, const char *heading,
		      const char *rows)
{
	char line[512], output[1024];
	FILE *pipe;

	fake_cluster_rewind();
	snprintf(line, sizeof(line),
		 "NO_COLOR=1 %s '%s' </dev/null | tr -d '\\r' | tr -s ' ' | "
		 "sed -n '/^%s /,/^$/p'",
		 wrapper, command, heading);
	pipe = popen(line, "r");
	assert_non_null(pipe);
	output[fread(output, 1, sizeof(output) - 1, pipe)] = '\0';
	pclose(pipe);
	assert_string_equal(output, rows);
}

static void must_list_nodes(const char *wrapper, const char *rows)
{
	must_list(wrapper, "$LBCTL -i all status", "node", rows);
}

static void only_a_terminal_gets_the_rates_of_backends(void **state)
{
	(void)state;
	must_list("sh -c", "$LBCTL -i all backends --backend be1", "pool",
		  "pool backend address state weight for flows new flows packets kind why\n"
		  "web be1 192.0.2.101 up 100/100 - 1400 10 1000 ipip\n");
	must_list("script /dev/null -qc", "stty cols 90; $LBCTL -i all backends --backend be1",
		  "pool",
		  "pool backend address state weight for flows packets/s new flows/s why\n"
		  "web be1 192.0.2.101 up 100/100 - 1400 2000 20\n");
}

static void a_terminal_gets_fewer_columns_than_a_pipe(void **state)
{
	const char *terminal = "script /dev/null -qc", *pipe = "sh -c";

	(void)state;
	fake_node_add_dead(&fake_nodes[0]);
	fake_nodes[1].lbnode.draining = true;
	must_list_nodes(
		pipe, "node state version bgp vips epoch records waiting flows packets/s drops/s\n"
		      "a * alive ready 1.0.0 1/1 1/1 7 1000 0 1500 2000 0\n"
		      "b alive drained 1.0.0 1/1 1/1 7 1001 0 1500 2000 0\n"
		      "c dead ? ? ? ? ? ? ? ? ? ?\n\n");
	must_list_nodes(terminal, "node state bgp vips flows packets/s drops/s\n"
				  "a * ready 1/1 1/1 1500 2000 0\n"
				  "b drained 1/1 1/1 1500 2000 0\n"
				  "c dead ? ? ? ? ?\n\n");
}

static void take_down(Holdfast__BackendState *b)
{
	b->state = b->check = "down";
	b->weight = 0;
	b->cause = b->check_cause = "refused";
	b->failed_checks = 3;
	b->verdict_passed = true;
	b->verdict_s = 70;
}

static void a_backend_is_described(void **state)
{
	Holdfast__BackendState *b = &fake_nodes[1].backend[0];

	(void)state;
	take_down(&fake_nodes[0].backend[0]);
	take_down(b);
	b->finding = "nothing listens on port 80";
	b->remedy = "on be1: ss -ltn";
	b->next_try_s = 4;
	b->reports = b->on_trial = true;
	fake_nodes[0].backend[0].backup = true;
	fake_nodes[0].backend[0].reported_weight = 7;
	must_print("all", "describe backend be1", 0,
		   "backend web/be1: down\n  reason           refused\n");
	must_print("all", "describe backend web/be1", 0, "next try         in 4 s\n");
	must_print("all", "describe backend 192.0.2.101", 0, "a down (refused), b down (refused)");
	must_print("all",
		   "describe backend be1 --json | jq -c '.[] | [.state_s, .finding, .remedy, "
		   ".next_try_s, "
		   ".reports, .on_trial, .backup, .reported_weight, .problems[0].code]'",
		   0,
		   "[70,\"nothing listens on port 80\",\"on be1: ss "
		   "-ltn\",4,true,true,true,7,\"BACKEND_DOWN\"]");
	must_print(
		"all",
		"describe backend be2 --json | jq -c '.[] | [.state, has(\"reason\", \"remedy\", "
		"\"finding\", \"next_try_s\", \"backup\", \"problems\")] | unique'",
		0, "[false,\"up\"]");
}

static void services_and_nodes_are_described(void **state)
{
	static const char *const names[] = { "203.0.113.10", "203.0.113.10:80",
					     "203.0.113.10:80/tcp", "web" };
	char command[80];

	(void)state;
	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
		snprintf(command, sizeof(command), "describe service %s", names[i]);
		must_print("all", command, 0, "service 203.0.113.10:80/tcp: fine\n");
	}
	must_print("all", "describe node b", 0, "node b: ready\n");
	must_print("all", "describe node b -c 1 --json | jq -c '[.[0].changes[].text]'", 0,
		   "[\"lbnode of node 1 speaks\"]");
	fake_nodes[1].lbnode.ready = false;
	fake_nodes[1].lbnode.why_not = "no snapshot yet";
	must_print("all", "describe node b", 0,
		   "node b: not ready\n  reason           no snapshot yet\n");
	take_down(&fake_nodes[0].backend[0]);
	must_print("all", "describe service web", 0,
		   "degraded\n  reason           pool web: backend be1 is down");
}

static void a_problem_of_two_pools_names_both(void **state)
{
	(void)state;
	take_down(&fake_nodes[0].backend[0]);
	fake_nodes[0].backend[1] = fake_nodes[0].backend[0];
	fake_nodes[0].backend[1].pool = "api";
	must_print("all", "status --here --json | jq -c '[.problems[].pools | values | sort]'", 0,
		   "[[\"api\",\"web\"]]");
	must_print("all", "describe backend api/be1", 0, "backend be1 is down");
}

static void what_does_not_exist_is_not_described(void **state)
{
	(void)state;
	must_print("all", "describe backend be", 1, "there is no backend be; `lbctl backends`");
	must_print("all", "describe backend mail/be1", 1, "there is no backend");
	must_print("all", "describe service 203.0.113.10:81", 1, "there is no service");
	must_print("all", "describe service 203.0.113.10:80/udp", 1, "there is no service");
	must_print("all", "describe node z", 1, "there is no node z");
	must_print("all", "describe pool web", 2, "use backend, service or node");
	must_print("here-none", "describe backend be1", 3, "no daemon");
}

static void wait_has_clear_exit_statuses(void **state)
{
	(void)state;
	must_print("all", "wait fine", 0, "cluster: fine");
	must_print("all", "wait up backend be1 --json", 0, "\"done\": true");
	take_down(&fake_nodes[1].backend[0]);
	must_print("all", "wait up backend be1 --timeout 0", 1, "web/be1 is down: refused");
	must_print("all", "wait down backend be1 --timeout 0", 1, "web/be1 is up");
	take_down(&fake_nodes[0].backend[0]);
	must_print("all", "wait down backend be1", 0, "be1: down");
	must_print("all", "wait fine --timeout 1", 1,
		   "not fine after 1 s: pool web: backend be1 is down");
	must_print("all", "wait fine service web --timeout 0", 1, "be1 is down");
	must_print("all", "wait fine backend be2", 0, "be2: fine");
	must_print("all", "wait fine node b", 0, "b: fine");
	must_print("all", "wait fine node z", 2, "there is no such node");
	must_print("all", "wait drained", 2, "usage");
	must_print("all", "wait up node a", 2, "usage");
	must_print("all", "wait forever", 2, "use fine, drained");
	must_print("here-none", "wait fine --timeout 0", 3, "not fine");
	must_print("here-none", "wait drained backend be1 --timeout 0", 3, "not drained");
}

static void wait_probes_a_service_that_has_had_no_client(void **state)
{
	static const char wait[] = "wait fine service web --timeout 0";
	int status;

	(void)state;
	fake_nodes[0].service.probes = "arrive";
	fake_nodes[0].probe_result = "refuses";
	must_print("all", wait, 0, "no backend of pool web accepts connections");
	fake_nodes[0].probe_result = "silent"; /* no other service shows that answers can arrive */
	must_print("all", wait, 0, "web: fine");
	fake_nodes[0].probe_result = "refuses";
	fake_nodes[1].service.has_answered = true;
	must_print("all", wait, 0, "web: fine");
	assert_null(strstr(run("all", wait, &status), "accepts connections"));
}

static void the_status_is_exported_as_metrics(void **state)
{
	(void)state;
	must_print("all", "export-status", 0, "_state{cluster=\"fake\",state=\"fine\"} 1\n");
	take_down(&fake_nodes[0].backend[0]);
	take_down(&fake_nodes[1].backend[0]);
	must_print("all", "export-status", 0, "state=\"degraded\"} 1\n");
	must_print("all", "export-status", 0,
		   "severity=\"fault\",code=\"BACKEND_DOWN\",object=\"web/be1\"} 1\n");
	fake_nodes[1].service.silent = 30;
	fake_nodes[1].service.has_answered = true;
	must_print("all", "export-status", 0, "state=\"outage\"} 1\n");
	must_print("all", "export-status", 0, "state=\"degraded\"} 0\n");
	must_print("all", "export-status", 0, "object=\"203.0.113.10:80/tcp\"} 1\n");
	must_print("here-lbnode", "export-status", 3, "");
}

static void drained_means_that_nothing_is_left(void **state)
{
	static Holdfast__OverrideState drain = HOLDFAST__OVERRIDE_STATE__INIT;

	(void)state;
	must_print("all", "wait drained node b", 0, "b: drained");
	must_print("all", "wait drained backend be1 --timeout 0", 1,
		   "`lbctl drain backend web/be1`");
	must_print("all", "wait drained service web --timeout 0", 1, "`lbctl drain service");
	for (int i = 0; i < 2; i++) {
		fake_nodes[i].backend[0].state = "drained";
		fake_nodes[i].backend[0].pins = i;
		fake_nodes[i].vip.drained = true;
		fake_nodes[i].vip.state = i ? "draining" : "withdrawn";
	}
	must_print("all", "wait drained backend be1 --timeout 0", 1, "still has 1 flow");
	must_print("all", "wait drained service web --timeout 0", 1, "b still announces it");
	fake_nodes[0].backend[0].lists = fake_nodes[1].backend[0].lists = true;
	fake_nodes[0].service.protocol = "udp";
	must_print("all", "wait drained backend be1 --timeout 0", 1, "still has 1 flow");
	fake_nodes[1].backend[0].pins = 0; /* the node that had the share has just died */
	fake_nodes[1].backend[0].connections = 1;
	must_print("all", "wait drained backend be1 --timeout 0", 1, "still has 1 flow");
	fake_nodes[1].backend[0].pins = 1;
	fake_nodes[1].backend[0].connections = 0;
	fake_nodes[0].service.protocol = "tcp"; /* so the pin is of a connection that has ended */
	fake_nodes[1].vip.state = "withdrawn";
	must_print("all", "wait drained backend be1", 0, "be1: drained");
	must_print("all", "wait drained service web", 0, "web: drained");
	drain.set_at = (time(NULL) + 2) * 1000ULL;
	fake_nodes[0].backend[0].override = &drain;
	must_print("all", "wait drained backend be1 --timeout 0", 1, "being counted");
}

static void another_route_is_not_drained(void **state)
{
	static Holdfast__OtherRoute route = HOLDFAST__OTHER_ROUTE__INIT;
	const char *wait = "wait drained service web --timeout 0";

	(void)state;
	route.prefix = "203.0.113.10/32";
	route.protocol = "direct1";
	for (int i = 0; i < 2; i++) {
		fake_nodes[i].vip.drained = true;
		fake_nodes[i].vip.state = "withdrawn";
	}
	fake_nodes[1].lbbgp.is_looking = true;
	must_print("all", wait, 1, "b still announces it");
	fake_nodes[1].lbbgp.is_looking = false;
	fake_nodes[1].vip.other_route = &route;
	must_print("all", wait, 1,
		   "on b, BIRD still announces 203.0.113.10/32, by its protocol direct1");
	/* It may be a last resort, and the node gets no packets. */
	must_print("all", "wait drained node b --timeout 0", 0, "by its protocol direct1");
	must_print("all", "drain node b --force", 0, "by its protocol direct1");

	/* An aggregate matters only while packets arrive. */
	route.is_aggregate = true;
	fake_nodes[1].service.packets_before = 100;
	fake_nodes[1].service.quiet_ms = 0;
	must_print("all", wait, 1, "b still gets its packets");
	fake_nodes[1].service.quiet_ms = 10000;
	must_print("all", wait, 0, "web: drained");
	must_print("all", "wait drained node b --timeout 0", 0, "b: drained");
}

/* Each look asks for the counters twice, and makes a fake node older. */
static uint64_t count_looks_of_status(const char *instance)
{
	fake_cluster_rewind();
	must_print(instance, "status", 1, "lbbgp does not answer");
	return (fake_nodes[0].service.flows / 10 + 1) / 2;
}

static void status_waits_only_for_a_daemon_that_has_just_ended(void **state)
{
	(void)state;
	assert_int_equal(fake_cluster_open("no-lbbgp", FAKE_SYNCD | FAKE_LBNODE), 0);
	assert_int_equal(count_looks_of_status("no-lbbgp"), 1);
	hf_last_error_save("lbbgp", "no-lbbgp", "it can't start");
	assert_int_equal(count_looks_of_status("no-lbbgp"), 1);
	hf_last_error_save("lbbgp", "no-lbbgp", "");
	assert_true(count_looks_of_status("no-lbbgp") > 1);
	assert_int_equal(count_looks_of_status("no-lbbgp"), 1);
}

static int begin(void **state)
{
	int err = 0;

	(void)state;
	for (int i = 0; i < 2; i++)
		fake_node_init(&fake_nodes[i], i);
	for (size_t i = 0; i < sizeof(nodes) / sizeof(nodes[0]); i++)
		err |= fake_cluster_open(nodes[i].instance, nodes[i].programs);
	return err;
}

static int end(void **state)
{
	(void)state;
	fake_cluster_close();
	return 0;
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(each_tells_its_own),
		cmocka_unit_test(status_tells_what_there_is),
		cmocka_unit_test(vips_are_drained_by_lbbgp_alone),
		cmocka_unit_test(the_drain_of_one_port_takes_out_no_other),
		cmocka_unit_test(a_drain_outlasts_a_short_stall),
		cmocka_unit_test(printed_names_can_be_pasted),
		cmocka_unit_test(a_problem_of_lbbgp_is_shown),
		cmocka_unit_test(a_process_names_its_instance),
		cmocka_unit_test(others_tell_the_overrides),
		cmocka_unit_test_setup(only_a_terminal_gets_the_rates_of_backends, reset_nodes),
		cmocka_unit_test_setup(a_terminal_gets_fewer_columns_than_a_pipe, reset_nodes),
		cmocka_unit_test_setup(a_backend_is_described, reset_nodes),
		cmocka_unit_test_setup(services_and_nodes_are_described, reset_nodes),
		cmocka_unit_test_setup(a_problem_of_two_pools_names_both, reset_nodes),
		cmocka_unit_test_setup(what_does_not_exist_is_not_described, reset_nodes),
		cmocka_unit_test_setup(wait_has_clear_exit_statuses, reset_nodes),
		cmocka_unit_test_setup(wait_probes_a_service_that_has_had_no_client, reset_nodes),
		cmocka_unit_test_setup(the_status_is_exported_as_metrics, reset_nodes),
		cmocka_unit_test_setup(drained_means_that_nothing_is_left, reset_nodes),
		cmocka_unit_test_setup(another_route_is_not_drained, reset_nodes),
		cmocka_unit_test_setup(status_waits_only_for_a_daemon_that_has_just_ended,
				       reset_nodes),
	};

	return cmocka_run_group_tests(tests, begin, end);
}
