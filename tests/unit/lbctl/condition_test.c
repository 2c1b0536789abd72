// SPDX-License-Identifier: BSD-2-Clause
/* Nothing is good that a problem of `lbctl status` is about. */
#include "lbctl/views/condition.h"

#include <string.h>

#include "lbctl/client/backend_text.h"
#include "lbctl/memory.h"
#include "lbctl/views/subject.h"
#include "tests/unit/fake_status.h"

#define ON_BOTH(assignment) ((void)(a.assignment), (void)(b.assignment))

static void append(char **text, struct hf_condition c)
{
	hf_append_text(text, "%s%s (%s)", *text ? "; " : "", c.name, hf_grade_name(c.grade));
}

/* `expected` has the conditions of node b, the service, its pool, and its two backends. */
static void expect_conditions(const char *expected)
{
	const struct hf_subject node = { .kind = HF_SUBJECT_NODE, .node = &nodes[1] };
	uint32_t pool_count, count;
	HF_SCOPED struct hf_pool_sum *pool = hf_sum_pools(&cluster, &pool_count);
	struct hf_backend_sum *backends = hf_sum_backends(&cluster, &count);
	HF_SCOPED char *text = NULL;
	struct hf_problems problems;

	hf_problems_find(&problems, &cluster);
	append(&text, hf_condition_of_node(node.node, hf_subject_first_problem(&node, &problems)));
	append(&text, hf_condition_of_service(&a.service, pool, &problems));
	append(&text, hf_condition_of_pool(pool, &problems));
	HF_EACH_IN (backend, backends, count)
		append(&text, hf_condition_of_backend(backend, &problems));
	hf_free_backend_sums(backends, count);
	hf_problems_free(&problems);
	assert_string_equal(text, expected);
}

static int begin(void **state)
{
	(void)state;
	reset();
	for (int i = 0; i < FAKE_BACKENDS; i++)
		ON_BOTH(backend[i].checked = true);
	return 0;
}

static void set_state(int i, char *state, bool passes_checks)
{
	ON_BOTH(backend[i].state = state);
	ON_BOTH(backend[i].weight = 0);
	ON_BOTH(backend[i].verdict_passed = true);
	ON_BOTH(backend[i].verdict_up = passes_checks);
	ON_BOTH(backend[i].cause = "refused");
}

static void only_what_is_checked_is_good(void **state)
{
	(void)state;
	expect_conditions("ready (good); fine (good); fine (good); up (good); up (good)");
	for (int i = 0; i < FAKE_BACKENDS; i++)
		ON_BOTH(backend[i].checked = false);
	expect_conditions("ready (good); not checked (neutral); not checked (neutral); up "
			  "(neutral); up (neutral)");
}

static void dead_backends_mark_their_pool_and_service(void **state)
{
	(void)state;
	set_state(0, "down", false);
	expect_conditions("ready (good); degraded (bad); degraded (bad); down (bad); up (good)");
	set_state(1, "down", false);
	expect_conditions("ready (good); outage (bad); outage (bad); down (bad); down (bad)");
}

static void a_drain_hides_no_death(void **state)
{
	struct hf_backend_sum sum = { .first = a.backend, .best_explanation = a.backend };
	HF_SCOPED char *reason = NULL;

	(void)state;
	set_state(0, "drained", true);
	expect_conditions("ready (good); fine (good); fine (good); drained (planned); up (good)");
	set_state(0, "drained", false);
	expect_conditions("ready (good); fine (good); fine (good); drained, down (bad); up (good)");
	reason = hf_backend_explain(&sum);
	assert_non_null(strstr(reason, "it is down, too: refused"));
	ON_BOTH(backend[0].check_suspended = true);
	expect_conditions("ready (good); fine (good); fine (good); drained (planned); up (good)");
	ON_BOTH(backend[0].check_suspended = false);
	set_state(0, "drained", true);
	ON_BOTH(backend[0].checked = false);
	ON_BOTH(backend[0].port_closed = true);
	expect_conditions("ready (good); fine (good); fine (good); drained, down (bad); up (good)");
}

static void a_backend_that_fails_clients_is_not_up(void **state)
{
	(void)state;
	ON_BOTH(backend[0].mute = true);
	ON_BOTH(backend[0].finding = "its firewall drops them");
	expect_conditions("ready (good); outage (bad); outage (bad); failing (bad); up (good)");
	ON_BOTH(backend[1].mute = true);
	ON_BOTH(backend[1].finding = "its firewall drops them");
	expect_conditions("ready (good); outage (bad); outage (bad); failing (bad); failing (bad)");
}

static void a_node_with_a_fault_is_not_ready(void **state)
{
	static char *problem = "session spine1 is not up";

	(void)state;
	b.lbbgp.problems = &problem;
	b.lbbgp.n_problems = 1;
	expect_conditions("degraded (bad); fine (good); fine (good); up (good); up (good)");
	nodes[1] = (struct hf_node){ .name = "b", .liveness = HF_NODE_DEAD };
	expect_conditions("dead (bad); fine (good); fine (good); up (good); up (good)");
}

static void no_service_is_good_while_the_cluster_is_unknown(void **state)
{
	(void)state;
	strcpy(cluster.members_error, "it does not run");
	expect_conditions("ready (good); doubtful (doubtful); fine (good); up (good); up (good)");
}

static void a_drained_vip_names_who_has_drained_it(void **state)
{
	Holdfast__NodeDrain drain = { .author = "alice", .reason = "new site" };

	(void)state;
	b.vip.drained = true;
	b.vip.drain = &drain;
	expect_conditions(
		"ready (planned); maintenance (planned); fine (good); up (good); up (good)");
	must_tell("b", "203.0.113.10 is drained by alice: new site");
}

#define TEST(name) cmocka_unit_test_setup(name, begin)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(only_what_is_checked_is_good),
		TEST(dead_backends_mark_their_pool_and_service),
		TEST(a_drain_hides_no_death),
		TEST(a_backend_that_fails_clients_is_not_up),
		TEST(a_node_with_a_fault_is_not_ready),
		TEST(no_service_is_good_while_the_cluster_is_unknown),
		TEST(a_drained_vip_names_who_has_drained_it),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
