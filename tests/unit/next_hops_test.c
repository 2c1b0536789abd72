// SPDX-License-Identifier: BSD-2-Clause
/* What lbctl status says of virtual next hops: handovers are no problem, all else is. */
#include <string.h>

#include "lbctl/problems/find.h"
#include "tests/unit/unit.h"

#define NODES 2
#define LONG  60000 /* ms */

static Holdfast__NextHop hop[NODES], *hops[NODES][1];
static Holdfast__NodeFacts facts[NODES];
static struct hf_node nodes[NODES];
static struct hf_cluster cluster;
static struct hf_problems problems;

/* a holds the next hop, which is its own. */
static int begin(void **state)
{
	(void)state;
	cluster = (struct hf_cluster){ .nodes = nodes, .count = NODES };
	for (int i = 0; i < NODES; i++) {
		holdfast__next_hop__init(&hop[i]);
		hop[i].address = "192.0.2.64";
		hop[i].since_ms = LONG;
		hops[i][0] = &hop[i];
		holdfast__node_facts__init(&facts[i]);
		facts[i].next_hops = hops[i];
		facts[i].n_next_hops = 1;
		facts[i].segment_mac = i ? "02:00:00:00:00:0b" : "02:00:00:00:00:0a";
		nodes[i] = (struct hf_node){ .liveness = HF_NODE_ALIVE, .lbnode = &facts[i] };
		strcpy(nodes[i].name, i ? "b" : "a");
	}
	hop[0].held = hop[0].own = true;
	return 0;
}

static void expect_problem(const char *text)
{
	hf_find_next_hop_problems(&problems, &cluster);
	assert_int_equal(problems.count, text ? 1 : 0);
	if (text && !strstr(problems.list[0].text, text))
		fail_msg("%s", problems.list[0].text);
	hf_problems_free(&problems);
}

static void handovers_are_fine(void **state)
{
	(void)state;
	expect_problem(NULL);
	/* b has just taken it from a machine that has died since. */
	hop[0].held = false;
	hop[1].held = true;
	hop[0].since_ms = 400;
	hop[1].since_ms = 100;
	hop[1].rival = "02:00:00:00:00:0c";
	hop[1].rival_ms = 500;
	expect_problem(NULL);
	hop[0].since_ms = hop[1].since_ms = 8000;
	hop[1].rival_ms = 8400;
	expect_problem(NULL);
}

static void nobody_or_two(void **state)
{
	(void)state;
	hop[1].held = true;
	expect_problem("held by b, too");
	hop[0].held = hop[1].held = false;
	expect_problem("no node holds next hop 192.0.2.64");
	/* One that says nothing may hold it. */
	nodes[1].lbnode = NULL;
	expect_problem(NULL);
}

static void another_host(void **state)
{
	(void)state;
	hop[0].rival = "02:00:00:00:00:0c";
	hop[0].rival_ms = 3000;
	expect_problem("02:00:00:00:00:0c has next hop 192.0.2.64");
	hop[0].rival = "02:00:00:00:00:0b"; /* b */
	expect_problem(NULL);
}

static void a_host_that_may_be_a_node(void **state)
{
	Holdfast__NodeMember member = HOLDFAST__NODE_MEMBER__INIT, *members[] = { &member };
	Holdfast__Status syncd = { .members = members, .n_members = 1 };

	(void)state;
	hop[0].rival = "02:00:00:00:00:0b";
	hop[0].rival_ms = 3000;
	nodes[1].lbnode = NULL;
	expect_problem("may be one that is out of touch");

	/* A clone has taken the holder's name. */
	nodes[1].lbnode = &facts[1];
	hop[0].held = false;
	hop[0].rival = "02:00:00:00:00:0c";
	expect_problem("it gets packets for VIPs");
	nodes[0].syncd = &syncd;
	member.conflict = "192.0.2.13:6090";
	expect_problem("may be one that is out of touch");
}

static void a_deaf_router(void **state)
{
	Holdfast__ServiceState service = HOLDFAST__SERVICE_STATE__INIT, *list[] = { &service };
	Holdfast__Services services = HOLDFAST__SERVICES__INIT;

	(void)state;
	services.services = list;
	services.n_services = 1;
	nodes[1].services = &services;
	expect_problem(NULL);
	service.packets_before = 1000;
	expect_problem("a router still sends it packets");
	/* Of the other family, whose routes have the node's own address. */
	service.address = "2001:db8:cafe::10";
	expect_problem(NULL);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup(handovers_are_fine, begin),
		cmocka_unit_test_setup(nobody_or_two, begin),
		cmocka_unit_test_setup(another_host, begin),
		cmocka_unit_test_setup(a_host_that_may_be_a_node, begin),
		cmocka_unit_test_setup(a_deaf_router, begin),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
