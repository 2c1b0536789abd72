// SPDX-License-Identifier: BSD-2-Clause
/* Which drains and disables are refused. */
#include "lbnode/health/core/outage_guard.h"

#include <stdio.h>

#include "tests/health_node.h"
#include "tests/unit/health/cluster.h"
#include "tests/unit/unit.h"

#define CHECK "check: {type: http, port: 80, interval: 1, fall: 2}, "
#define POOL(name, keys)         \
	"{name: " name ", " keys \
	"backends: [{name: a, address: 10.0.0.1}, {name: b, address: 10.0.0.2}]}"

static const struct hf_override drain = { .action = HF_OVERRIDE_DRAIN },
				disable = { .action = HF_OVERRIDE_DISABLE };
static Holdfast__GuardEvidence evidence;

static bool is_refused(const char *target, struct hf_override o)
{
	snprintf(o.target, sizeof(o.target), "%s", target);
	return hf_outage_guard_check(node_health(0), &o, &evidence, cluster_now()).pool;
}

static void fail_server(int server)
{
	servers[server] = REFUSING;
	cluster_run(8000);
}

static void the_last_server_stays_unless_it_is_down_too(void **state)
{
	(void)state;
	cluster_start(POOL("web", CHECK));
	assert_false(is_refused("web/a", drain));
	fail_server(2);
	assert_true(is_refused("web/a", drain));
	assert_true(is_refused("+/a", disable));
	assert_false(is_refused("web/b", drain));
	fail_server(1);
	assert_false(is_refused("web/a", drain));
}

static void a_lone_node_relies_on_no_server_that_it_finds_down(void **state)
{
	uint64_t self;

	(void)state;
	cluster_start(POOL("web", CHECK));
	self = hf_shared_self_id(shared_of(node_health(0)));
	is_away[0] = is_blocked[0] = true;
	health_node_set_nodes(node_health(0), self, &self, 1, cluster_now());
	cluster_run(8000);
	assert_true(node_backend(0, "b")->is_local_verdict);
	assert_true(is_refused("web/a", drain));
}

static void a_server_counts_again_once_its_new_check_has_passed(void **state)
{
	(void)state;
	cluster_start(POOL("web", CHECK));
	node_override(0, "web/b", drain);
	assert_true(is_refused("web/a", drain));
	assert_false(is_refused("web/b", drain));
	node_end_override(0, "web/b", drain);
	assert_true(is_refused("web/a", drain));
	cluster_run(100);
	assert_false(is_refused("web/a", drain));
}

static void a_primary_can_be_fenced_and_an_unused_pool_emptied(void **state)
{
	(void)state;
	cluster_start(POOL("db", CHECK "role: primary, ") ", " POOL("unused", CHECK));
	fail_server(2);
	assert_true(is_refused("db/a", drain));
	assert_false(is_refused("db/a", disable));
	assert_false(is_refused("unused/a", drain));
}

static void a_backup_does_not_replace_a_server_that_lacks_one_port(void **state)
{
	Holdfast__ProbeFailure failure = { .pool = "web", .name = "b", .is_partial = true };

	(void)state;
	cluster_start("{name: web, backends: [{name: a, address: 10.0.0.1}, "
		      "{name: b, address: 10.0.0.2}, {name: c, address: 10.0.0.3, backup: true}]}");
	evidence.failures = &(Holdfast__ProbeFailure *){ &failure };
	evidence.n_failures = 1;
	assert_true(is_refused("web/a", drain));
	failure.is_total = true;
	assert_false(is_refused("web/a", drain));
	evidence.n_failures = 0;
}

static void probes_count_in_a_pool_without_a_check(void **state)
{
	Holdfast__ProbeFailure failure = { .pool = "web", .name = "b", .is_partial = true };

	(void)state;
	cluster_start(POOL("web", ""));
	assert_false(is_refused("web/a", drain));
	evidence.failures = &(Holdfast__ProbeFailure *){ &failure };
	evidence.n_failures = 1;
	assert_true(hf_outage_guard_has_failed(&evidence, "web", "b"));
	assert_false(hf_outage_guard_has_failed(&evidence, "web", "a"));
	assert_true(is_refused("web/a", drain));
	node_override(0, "web/a", drain);
	assert_true(is_refused("web/b", drain));
	failure.is_total = true;
	assert_false(is_refused("web/b", drain));
}

static void a_node_takes_its_backend_out_and_needs_a_successor(void **state)
{
	(void)state;
	cluster_start(POOL("web", CHECK));
	evidence = (Holdfast__GuardEvidence){ .needs_successor = true,
					      .successors = &(char *){ "lb2" },
					      .n_successors = 1 };
	assert_false(is_refused("node:lb1", drain));
	node_override(0, "node:lb2", drain);
	assert_true(is_refused("node:lb1", drain));
	evidence =
		(Holdfast__GuardEvidence){ .addresses = &(char *){ "10.0.0.2" }, .n_addresses = 1 };
	hf_outage_guard_drain_backends(node_health(0), "lb2", &evidence, cluster_now());
	evidence.addresses[0] = "10.0.0.1";
	assert_true(is_refused("node:lb1", drain));
}

static int end(void **state)
{
	evidence = (Holdfast__GuardEvidence){ .n_failures = 0 };
	return cluster_stop(state);
}

#define TEST(name) cmocka_unit_test_teardown(name, end)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(the_last_server_stays_unless_it_is_down_too),
		TEST(a_lone_node_relies_on_no_server_that_it_finds_down),
		TEST(a_server_counts_again_once_its_new_check_has_passed),
		TEST(a_primary_can_be_fenced_and_an_unused_pool_emptied),
		TEST(a_backup_does_not_replace_a_server_that_lacks_one_port),
		TEST(probes_count_in_a_pool_without_a_check),
		TEST(a_node_takes_its_backend_out_and_needs_a_successor),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
