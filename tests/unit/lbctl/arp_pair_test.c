// SPDX-License-Identifier: BSD-2-Clause
/* What lbctl says about two servers that hold a VIP by ARP. */
#include <string.h>

#include "lbctl/memory.h"
#include "lbctl/problems/find.h"
#include "lbctl/setup/progress.h"
#include "tests/unit/fake_node.h"
#include "tests/unit/unit.h"

static struct fake_node fakes[2];
static struct hf_node nodes[2];
static struct hf_cluster cluster = {
	.name = "fake", .local_name = "a", .nodes = nodes, .count = 2
};
static Holdfast__NextHop vip[2], *vips[] = { &vip[0], &vip[1] };

/* Node a is backend be1, and node b is be2, which holds the VIP. */
static int begin(void **state)
{
	(void)state;
	for (int i = 0; i < 2; i++) {
		struct fake_node *f = &fakes[i];

		fake_node_init(f, i);
		nodes[i] = (struct hf_node){ .name = { 'a' + i },
					     .id = f->syncd.self,
					     .local = !i,
					     .liveness = HF_NODE_ALIVE,
					     .syncd = &f->syncd,
					     .lbnode = &f->lbnode,
					     .services = &f->services,
					     .backends = &f->backends };
		hf_address_parse(f->backend[i].address, &nodes[i].address);
		holdfast__next_hop__init(&vip[i]);
		vip[i].address = f->service.address;
		vip[i].held = i;
		vip[i].since_ms = f->lbnode.up_ms = 60000;
		f->lbnode.bgp = false;
		f->lbnode.arp_vips = &vips[i];
		f->lbnode.n_arp_vips = 1;
		for (Holdfast__BackendState *b = f->backend; b < f->backend + FAKE_BACKENDS; b++)
			b->returns = b->lists = b->tunnelled = b->check_passed = true;
	}
	return 0;
}

/* `words` NULL: there is none. */
static void expect_obstacle(const char *words)
{
	bool is_blocked;
	HF_SCOPED char *text = hf_progress_find_obstacle(&cluster, &is_blocked);

	assert_int_equal(text != NULL, words != NULL);
	if (text && words && !strstr(text, words))
		fail_msg("\"%s\" lacks \"%s\"", text, words);
}

static void setting_up_needs_a_holder_and_checks_that_arrive(void **state)
{
	Holdfast__BackendState *other = &fakes[0].backend[1];

	(void)state;
	expect_obstacle(NULL);
	assert_true(hf_progress_has_verdicts(&cluster));
	other->failed_checks = 1;
	other->check_cause = "Connection refused";
	expect_obstacle(NULL);
	assert_false(hf_progress_has_verdicts(&cluster));
	other->check_cause = "no answer within 1000 ms";
	expect_obstacle("the checks of a do not reach backend web/be2");
	other->failed_checks = 0;
	other->list_error = "Connection refused";
	expect_obstacle("a gets no lists from TCP port 6091 of backend be2");
	other->returns = false;
	expect_obstacle("the tunnel from a to backend be2 does not work");
	other->address = "192.0.2.103"; /* a server that has not joined yet */
	expect_obstacle(NULL);
	vip[1].held = false;
	expect_obstacle("no node holds the VIP");
}

/* Returns the worst severity, or -1 if there is no problem. */
static int find_worst(void)
{
	struct hf_problems problems;
	int worst;

	hf_problems_find(&problems, &cluster);
	worst = problems.count ? (int)problems.list[0].severity : -1;
	hf_problems_free(&problems);
	return worst;
}

static void a_holder_that_is_not_heard_is_no_outage(void **state)
{
	(void)state;
	vip[0].own = true;
	vip[0].rival = "02:00:00:00:00:22";
	vip[1].held = false;
	fakes[0].service.probes = "lost";
	assert_int_equal(find_worst(), HF_OUTAGE);
	nodes[1] = (struct hf_node){ .name = "b", .liveness = HF_NODE_DEAD };
	assert_int_equal(find_worst(), HF_FAULT);
}

static void a_small_site_may_have_no_clients(void **state)
{
	(void)state;
	for (int i = 0; i < 2; i++) {
		fakes[i].service.probes = "unknown";
		fakes[i].service.quiet_ms = 11000;
		fakes[i].service.packets_before = 1000;
	}
	assert_int_equal(find_worst(), -1);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup(setting_up_needs_a_holder_and_checks_that_arrive, begin),
		cmocka_unit_test_setup(a_holder_that_is_not_heard_is_no_outage, begin),
		cmocka_unit_test_setup(a_small_site_may_have_no_clients, begin),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
