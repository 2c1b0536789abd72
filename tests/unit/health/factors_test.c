// SPDX-License-Identifier: BSD-2-Clause
/* Which of the published factors of `balance` are in force, on all nodes alike. */
#include "lbnode/health/core/factor_kv.h"
#include "lbnode/plan/core/choices.h"
#include "tests/health_node.h"
#include "tests/unit/health/cluster.h"
#include "tests/unit/unit.h"

#define POOL(keys)                                         \
	"{name: web, table_size: 2003, " keys "backends: " \
	"[{name: a, address: 10.0.0.1, weight: 1}, {name: b, address: 10.0.0.2, weight: 1}]}"

static void publish(uint32_t factor, bool has_leader)
{
	const struct hf_kv_access kv = hf_shared_access(shared_of(node_health(0)), cluster_now());

	if (has_leader)
		hf_factor_claim_pool(&kv, hf_name_key("web"), 2);
	hf_factor_publish(&kv, hf_health_key("web", node_backend(0, "a")->member.identity), factor);
	cluster_run(1000);
}

static void expect_factor(uint32_t factor)
{
	for (int node = 0; node < NODES; node++)
		assert_int_equal(node_backend(node, "a")->factor, factor);
}

static void a_factor_holds_while_its_pool_has_a_leader(void **state)
{
	(void)state;
	cluster_start(POOL("balance: cpu, "));
	publish(500, false);
	expect_factor(HF_FACTOR_ONE);
	publish(500, true);
	expect_factor(500);
	cluster_run(25000);
	expect_factor(HF_FACTOR_ONE);
}

static void a_factor_out_of_bounds_is_ignored(void **state)
{
	(void)state;
	cluster_start(POOL("balance: cpu, "));
	publish(HF_FACTOR_MAX + 1, true);
	expect_factor(HF_FACTOR_ONE);
	publish(0, true);
	expect_factor(HF_FACTOR_ONE);
}

static void an_operators_weight_is_not_scaled(void **state)
{
	(void)state;
	cluster_start(POOL("balance: cpu, "));
	publish(500, true);
	node_override(1, "web/a",
		      (struct hf_override){ .action = HF_OVERRIDE_WEIGHT, .weight = 7 });
	cluster_run(1000);
	expect_factor(HF_FACTOR_ONE);
	assert_int_equal(node_backend(2, "a")->weight, 7);
}

static void factors_end_with_the_key(void **state)
{
	(void)state;
	cluster_start(POOL("balance: cpu, "));
	publish(500, true);
	cluster_reload(POOL(""));
	expect_factor(0);
}

static void a_factor_scales_even_a_weight_of_one(void **state)
{
	const struct hf_config_pool config = { .table_size = 2003 };
	struct hf_backend_status backends[2];
	const struct hf_plan_pool pool = { &config, .backends = backends, .backend_count = 2 };
	uint16_t slots[2003];
	uint32_t of_a = 0;

	(void)state;
	cluster_start(POOL("balance: cpu, "));
	publish(250, true);
	backends[0] = *node_backend(3, "a");
	backends[1] = *node_backend(3, "b");
	assert_int_equal(hf_choices_compute(slots, &pool), 0);
	for (uint32_t i = 0; i < config.table_size; i++)
		of_a += slots[i] == 1;
	assert_in_range(of_a, 399, 402);
}

#define TEST(name) cmocka_unit_test_teardown(name, cluster_stop)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(a_factor_holds_while_its_pool_has_a_leader),
		TEST(a_factor_out_of_bounds_is_ignored),
		TEST(an_operators_weight_is_not_scaled),
		TEST(factors_end_with_the_key),
		TEST(a_factor_scales_even_a_weight_of_one),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
