// SPDX-License-Identifier: BSD-2-Clause
/* A node tries a new or changed check at once, without any effect on verdicts. */
#include "tests/unit/health/cluster.h"
#include "tests/unit/unit.h"

#define POOL(port)                                                                        \
	"{name: web, check: {type: tcp, interval: 3000, timeout: 1, fall: 1, port: " port \
	"}, backends: [{name: a, address: 10.0.0.1}]}"

static enum hf_verification_state state_on(int node)
{
	return hf_health_target(node_health(node), 0)->verification.state;
}

static void every_node_tries_a_changed_check_at_once(void **state)
{
	(void)state;
	cluster_start(POOL("80"));
	for (int node = 0; node < NODES; node++) {
		node_reload(node, POOL("80"));
		assert_int_equal(state_on(node), HF_VERIFICATION_NONE);
		node_reload(node, POOL("81"));
		assert_int_equal(state_on(node), HF_VERIFICATION_PENDING);
		cluster_run(1100);
		assert_int_equal(state_on(node), HF_VERIFICATION_PASSED);
	}
}

static void extra_probes_are_repeated_but_change_no_verdict(void **state)
{
	(void)state;
	cluster_start(POOL("80"));
	servers[1] = SILENT;
	cluster_reload(POOL("81"));
	cluster_run(4000);
	for (int node = 0; node < NODES; node++)
		assert_int_equal(state_on(node), HF_VERIFICATION_FAILED);
	assert_int_equal(node_backend(0, "a")->state, HF_USABLE_UP);
	servers[1] = HEALTHY;
	cluster_run(2500);
	for (int node = 0; node < NODES; node++)
		assert_int_equal(state_on(node), HF_VERIFICATION_PASSED);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_teardown(every_node_tries_a_changed_check_at_once, cluster_stop),
		cmocka_unit_test_teardown(extra_probes_are_repeated_but_change_no_verdict,
					  cluster_stop),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
