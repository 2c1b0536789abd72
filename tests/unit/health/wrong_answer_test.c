// SPDX-License-Identifier: BSD-2-Clause
/* What the wrong answers of a TCP check prove. */
#include "tests/unit/health/cluster.h"
#include "tests/unit/unit.h"

static void a_wrong_answer_shows_another_role_and_silence_does_not(void **state)
{
	const struct hf_config_pool *pool;
	const struct hf_cause *cause;

	(void)state;
	cluster_start("{name: db, role: primary, check: {type: tcp, send: PING, expect: PONG}, "
		      "backends: [{name: a, address: 10.0.0.1}, {name: b, address: 10.0.0.2}, "
		      "{name: c, address: 10.0.0.3}]}");
	servers[2] = LOADING;
	servers[3] = SILENT;
	cluster_run(20000);
	pool = hf_health_target(node_health(0), 0)->pool;

	cause = &node_backend(0, "b")->verdict.cause;
	assert_string_equal(cause->text,
			    "the answer does not contain the expected text: \"-LOADING\"");
	assert_true(hf_failure_indicates_other_role(cause, pool));

	cause = &node_backend(0, "c")->verdict.cause;
	assert_int_equal(cause->code, HF_CAUSE_SILENT);
	assert_false(hf_failure_indicates_other_role(cause, pool));
}

static void a_full_server_keeps_its_role(void **state)
{
	(void)state;
	servers[2] = LOADING;
	cluster_start("{name: db, role: primary, check: {type: tcp, send: PING, expect: PONG}, "
		      "backends: [{name: a, address: 10.0.0.1}, {name: b, address: 10.0.0.2}]}");
	cluster_run(20000);
	servers[1] = servers[2] = FULL;
	cluster_run(30000);
	assert_int_equal(count_serving_nodes("a"), NODES);
	assert_int_equal(node_backend(0, "b")->state, HF_USABLE_DOWN);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_teardown(a_wrong_answer_shows_another_role_and_silence_does_not,
					  cluster_stop),
		cmocka_unit_test_teardown(a_full_server_keeps_its_role, cluster_stop),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
