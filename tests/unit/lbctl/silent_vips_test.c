// SPDX-License-Identifier: BSD-2-Clause
/* What lbctl makes of the nodes' probes for VIPs. */
#include "tests/unit/unit.h"

#include <string.h>

#include "lbctl/problems/find.h"
#include "lbctl/views/probe.h"
#include "lbctl/views/status.h"
#include "tests/unit/fake_node.h"

static struct fake_node fakes[2];
static struct hf_node nodes[2];
static struct hf_cluster cluster = {
	.name = "fake", .local_name = "a", .nodes = nodes, .count = 2
};
static struct hf_problems problems;

/* Both nodes had many packets until `quiet_ms` ago. */
static void set_nodes(uint64_t quiet_ms, char *probes)
{
	for (int i = 0; i < 2; i++) {
		struct fake_node *f = &fakes[i];

		fake_node_init(f, i);
		nodes[i] = (struct hf_node){ .name = { 'a' + i },
					     .id = f->syncd.self,
					     .local = !i,
					     .liveness = HF_NODE_ALIVE,
					     .syncd = &f->syncd,
					     .lbnode = &f->lbnode,
					     .lbbgp = &f->lbbgp,
					     .services = &f->services,
					     .backends = &f->backends };
		f->service.quiet_ms = quiet_ms;
		f->service.packets_before = 1000;
		f->service.probes = probes;
		f->service.lost_ms = strcmp(probes, "lost") == 0 ? 8000 : 0;
	}
}

/* `words` NULL: there is no problem. */
static void expect_problem(enum hf_severity severity, const char *words)
{
	hf_problems_free(&problems);
	hf_problems_find(&problems, &cluster);
	assert_int_equal(problems.count, words != NULL);
	if (!words)
		return;
	assert_int_equal(problems.list[0].severity, severity);
	if (!strstr(problems.list[0].text, words))
		fail_msg("\"%s\" lacks \"%s\"", problems.list[0].text, words);
}

static void silence_is_a_note_unless_probes_are_lost(void **state)
{
	(void)state;
	set_nodes(6000, "arrive");
	expect_problem(HF_DOUBT, NULL);
	set_nodes(12000, "arrive");
	expect_problem(HF_DOUBT, NULL);
	fakes[0].service.packets_before = 100000;
	expect_problem(HF_DOUBT, "the routers deliver probes");
	set_nodes(12000, "");
	expect_problem(HF_DOUBT, "unknown whether the routers deliver any: a node is too old");
	set_nodes(12000, "unknown");
	fakes[1].service.why_unknown = "syncd does not run";
	expect_problem(HF_DOUBT, "deliver any: syncd does not run");
	set_nodes(3000, "lost");
	fakes[0].service.packets_before = fakes[1].service.packets_before = 3;
	expect_problem(HF_OUTAGE, "no packet for 203.0.113.10 has reached any node for 8 s");
	assert_int_equal(problems.list[0].lasted_ms, 8000);
	fakes[1].service.probes = "arrive"; /* it has just ended */
	expect_problem(HF_DOUBT, NULL);
}

static void lost_probes_count_only_if_routers_should_have_a_route(void **state)
{
	(void)state;
	set_nodes(9000, "lost");
	fakes[0].vip.since_ms = fakes[1].vip.since_ms = 2000;
	expect_problem(HF_OUTAGE, NULL);
	for (int i = 0; i < 2; i++) { /* static routes */
		nodes[i].lbbgp = NULL;
		fakes[i].lbnode.bgp = false;
		fakes[i].lbnode.up_ms = 60000;
	}
	expect_problem(HF_OUTAGE, "not even the nodes' own probes");
}

static void a_dropped_port_is_named(void **state)
{
	Holdfast__ServiceState https, *both[2][2];

	(void)state;
	set_nodes(0, "arrive");
	https = fakes[0].service;
	https.port = 443;
	https.probes = "lost";
	for (int i = 0; i < 2; i++) {
		both[i][0] = &fakes[i].service;
		both[i][1] = &https;
		fakes[i].services.services = both[i];
		fakes[i].services.n_services = 2;
	}
	expect_problem(HF_OUTAGE, "the routers drop tcp port 443 of 203.0.113.10");
	assert_string_equal(problems.list[0].remedy, "lbctl probe 203.0.113.10:443");
	https.probes = "never arrived";
	expect_problem(HF_DOUBT, "no probe for tcp port 443 of 203.0.113.10 has ever arrived");
}

static void a_node_that_loses_its_probes_is_blamed(void **state)
{
	(void)state;
	set_nodes(0, "arrive");
	fakes[1].service.passed_over = 10;
	expect_problem(HF_FAULT, NULL); /* its clients' packets arrive */
	fakes[1].service.quiet_ms = 11000;
	expect_problem(HF_FAULT, "has reached this node for 11 s");
	assert_false(hf_problems_show_packet_loss(&problems, &nodes[0]));
	assert_true(hf_problems_show_packet_loss(&problems, &nodes[1]));
	fakes[1].member[1].weight = 1;
	expect_problem(HF_FAULT, NULL);
}

static void a_router_is_blamed_only_if_all_nodes_miss_it(void **state)
{
	(void)state;
	set_nodes(0, "arrive");
	fakes[0].service.worst_router = fakes[1].service.worst_router = "192.0.2.1";
	fakes[0].service.router_missed = 50;
	expect_problem(HF_FAULT, NULL);
	fakes[1].service.router_missed = 7;
	expect_problem(HF_FAULT, "router 192.0.2.1 of a drops tcp port 80 of 203.0.113.10");
	fakes[0].service.passed_over = 50; /* it gets no probes at all, so one node is left */
	expect_problem(HF_FAULT, NULL);
}

static void a_problem_stays_the_same_while_its_numbers_grow(void **state)
{
	static const struct {
		char *before, *after;
		bool is_same;
	} pairs[] = {
		{ "silent for 119 s, after 20 packets", "silent for 2 min, after 7 packets", true },
		{ "backend be1 is down", "backend be2 is down", false },
		{ "for 203.0.113.10 has", "for 203.0.113.11 has", false },
		{ "tcp port 80 of", "tcp port 443 of", false },
		{ "is down", "is down again", false },
	};

	(void)state;
	for (size_t i = 0; i < sizeof(pairs) / sizeof(pairs[0]); i++)
		assert_int_equal(hf_problem_is_same(&(struct hf_problem){ .text = pairs[i].before },
						    &(struct hf_problem){ .text = pairs[i].after }),
				 pairs[i].is_same);
}

/* Node a sends 16 probes to one router, and both nodes connect to one backend. */
static void lbctl_probe_finds_where_packets_end(void **state)
{
	static const struct {
		const char *protocol;
		int arrived;
		bool control, all_answer;
		const char *from_a, *from_b, *state, *ends;
		int status;
	} cases[] = {
		{ "tcp", 16, true, true, "answers", "answers", "up", "service", HF_EXIT_OK },
		{ "tcp", 16, true, false, "answers", "answers", "up", "service", HF_EXIT_OK },
		{ "tcp", 8, true, true, "answers", "answers", "up", "router", HF_EXIT_DEGRADED },
		{ "tcp", 8, true, false, "answers", "answers", "up", "unknown", HF_EXIT_UNKNOWN },
		{ "tcp", 0, false, true, "answers", "answers", "up", "unknown", HF_EXIT_UNKNOWN },
		{ "tcp", 0, false, true, "refuses", "refuses", "up", "backend", HF_EXIT_DEGRADED },
		{ "tcp", 16, true, true, "silent", "silent", "down", "backend", HF_EXIT_DEGRADED },
		{ "tcp", 16, true, true, "answers", "silent", "up", "path", HF_EXIT_DEGRADED },
		{ "tcp", 16, true, true, "not sent", "answers", "up", "node", HF_EXIT_DEGRADED },
		{ "tcp", 16, true, true, "answers", "answers", "drained", "node",
		  HF_EXIT_DEGRADED },
		{ "udp", 16, true, true, "refuses", "refuses", "up", "service", HF_EXIT_OK },
		{ "udp", 16, true, true, "silent", "silent", "up", "unknown", HF_EXIT_UNKNOWN },
	};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		json_t *report = json_pack(
			"{s:s, s:s, s:o, s:[{s:i, s:i, s:b}], s:[{s:s, s:s}, {s:s, s:s}]}", "pool",
			"web", "protocol", cases[i].protocol, "errors",
			cases[i].all_answer ? json_object() : json_pack("{s:s}", "c", "too old"),
			"routers", "sent", 16, "arrived", cases[i].arrived, "control",
			cases[i].control, "backends", "result", cases[i].from_a, "state",
			cases[i].state, "result", cases[i].from_b, "state", cases[i].state);

		assert_int_equal(hf_probe_conclude(report), cases[i].status);
		assert_string_equal(hf_json_text(report, "ends"), cases[i].ends);
		json_decref(report);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(silence_is_a_note_unless_probes_are_lost),
		cmocka_unit_test(lost_probes_count_only_if_routers_should_have_a_route),
		cmocka_unit_test(a_dropped_port_is_named),
		cmocka_unit_test(a_node_that_loses_its_probes_is_blamed),
		cmocka_unit_test(a_router_is_blamed_only_if_all_nodes_miss_it),
		cmocka_unit_test(a_problem_stays_the_same_while_its_numbers_grow),
		cmocka_unit_test(lbctl_probe_finds_where_packets_end),
	};

	return cmocka_run_group_tests_name("outage", tests, NULL, NULL);
}
