// SPDX-License-Identifier: BSD-2-Clause
/* lbctl advises a remedy only with evidence for its cause, and names faults between nodes before
 * they do harm. */
#include "tests/unit/fake_status.h"

#include <string.h>

#include "lbctl/client/vip_nodes.h"
#include "lib/socket/program.h"

#define LATE "it has not answered within 0.7 s"

static void lose_lbnode(int node, const char *why)
{
	nodes[node].lbnode = NULL;
	nodes[node].services = NULL;
	nodes[node].backends = NULL;
	snprintf(nodes[node].error[HOLDFAST__PROGRAM__PROGRAM_LBNODE], HF_QUERY_ERROR_SIZE, "%s",
		 why);
}

/* Checks the problem with this code, and leaves a good cluster. */
static void must_advise(Holdfast__Problem code, const char *words, const char *remedy)
{
	const struct hf_problem *found = NULL;
	struct hf_problems problems;

	hf_problems_find(&problems, &cluster);
	HF_EACH_IN (p, problems.list, problems.count)
		found = p->code == code ? p : found;
	if (!found || !strstr(found->text, words) || !strstr(found->remedy, remedy))
		fail_msg("%s: %s", found ? found->text : "none", found ? found->remedy : "");
	hf_problems_free(&problems);
	reset();
}

static void a_restart_is_advised_only_if_the_path_is_not_in_doubt(void **state)
{
	const Holdfast__Problem silent = HOLDFAST__PROBLEM__PROGRAM_SILENT;

	(void)state;
	reset();
	lose_lbnode(0, LATE);
	must_advise(silent, LATE, "systemctl restart lbnode");
	lose_lbnode(1, HF_PROGRAM_SILENT);
	must_advise(silent, "does not run there", "on b: systemctl restart lbnode");
	lose_lbnode(1, LATE);
	must_advise(silent, "or packets between the nodes get lost", "on b: lbctl status --here");
	lose_lbnode(1, LATE);
	a.member[1].loss_percent = 36;
	must_advise(silent, "36 % of the pings", "lbctl doctor");
	lose_lbnode(1, LATE);
	b.member[0].lost_size = 1472;
	must_advise(silent, "large packets between the nodes", "lbctl doctor");
}

static void large_packets_are_named_while_all_nodes_answer(void **state)
{
	(void)state;
	reset();
	b.member[0].lost_size = 1472;
	must_advise(HOLDFAST__PROBLEM__MEMBER_PATH_MTU, "less than 1500",
		    "on b: ping -c 3 -s 1472 192.0.2.11");
	a.member[1].loss_percent = 36; /* which may be no more than a busy machine */
	must_tell_nothing();
}

/* Each node has one seed, where this member is. */
static void set_seeds(uint64_t of_a, uint64_t of_b)
{
	static Holdfast__Seed seed[2], *list[2];
	static Holdfast__Seeds seeds[2];

	for (int i = 0; i < 2; i++) {
		seed[i] = (Holdfast__Seed){ .member = i ? of_b : of_a };
		list[i] = &seed[i];
		seeds[i] = (Holdfast__Seeds){ .list = &list[i], .n_list = 1 };
		nodes[i].syncd->seeds = &seeds[i];
	}
}

static void seeds_that_are_all_gone_are_named(void **state)
{
	(void)state;
	reset();
	set_seeds(0, 0);
	must_tell("a, b", "none of its seeds is another node that runs");
	/* As after `lbctl init` and `lbctl join`. */
	set_seeds(0, nodes[0].id);
	must_tell_nothing();
	set_seeds(0, 0);
	cluster.count = 1;
	must_tell_nothing();
}

static void hear_other_key(bool is_stranger)
{
	static char *text = "192.0.2.99 uses a key that is not in this node's file";
	static Holdfast__Problem code = HOLDFAST__PROBLEM__KEY_UNKNOWN;

	a.syncd.problems = &text;
	a.syncd.problem_codes = &code;
	a.syncd.n_problems = a.syncd.n_problem_codes = a.syncd.own_problems = 1;
	a.syncd.other_key = "192.0.2.99";
	a.syncd.is_stranger = is_stranger;
}

static void a_stranger_gets_no_key(void **state)
{
	(void)state;
	reset();
	hear_other_key(false);
	must_advise(HOLDFAST__PROBLEM__KEY_UNKNOWN, "uses a key", "Copy this node's key");
	hear_other_key(true);
	must_advise(HOLDFAST__PROBLEM__KEY_UNKNOWN, "uses a key", "leave the keys alone");
}

static bool has_problem(Holdfast__Problem code)
{
	struct hf_problems problems;
	bool is_found = false;

	hf_problems_find(&problems, &cluster);
	HF_EACH_IN (p, problems.list, problems.count)
		is_found |= p->code == code;
	hf_problems_free(&problems);
	return is_found;
}

static void a_drained_vip_with_another_route_is_no_outage(void **state)
{
	Holdfast__OtherRoute route = { .prefix = "203.0.113.10/32", .protocol = "direct1" };

	(void)state;
	reset();
	a.vip.state = b.vip.state = "withdrawn";
	b.vip.other_route = &route;
	/* Nodes that have withdrawn it by themselves can't serve it, by any route. */
	assert_true(has_problem(HOLDFAST__PROBLEM__VIP_NOT_ANNOUNCED));
	assert_null(hf_find_vip_without_backup(&cluster, &nodes[1], NULL, NULL));
	a.vip.drained = b.vip.drained = true;
	assert_false(has_problem(HOLDFAST__PROBLEM__VIP_NOT_ANNOUNCED));
	must_advise(HOLDFAST__PROBLEM__VIP_BY_OTHER_ROUTE,
		    "BIRD still announces 203.0.113.10/32, by its protocol direct1", "bird.conf");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_restart_is_advised_only_if_the_path_is_not_in_doubt),
		cmocka_unit_test(large_packets_are_named_while_all_nodes_answer),
		cmocka_unit_test(seeds_that_are_all_gone_are_named),
		cmocka_unit_test(a_stranger_gets_no_key),
		cmocka_unit_test(a_drained_vip_with_another_route_is_no_outage),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
