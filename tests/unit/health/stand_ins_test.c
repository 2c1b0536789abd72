// SPDX-License-Identifier: BSD-2-Clause
/* Backends that an edit replaces serve until a new one has passed its check. */
#include "tests/unit/health/cluster.h"
#include "tests/unit/unit.h"

#define POOL(path, a, b)                                                           \
	"{name: web, check: {type: http, interval: 1, path: " path "}, backends: " \
	"[{name: a, address: 10.0.0." #a "}, {name: b, address: 10.0.0." #b "}]}"
/* A removed member whose name is taken goes by its address. */
#define FORMER_A "10.0.0.1"
#define FORMER_B "10.0.0.2"

static void mistype_addresses(const char *pool)
{
	servers[3] = servers[4] = SILENT;
	cluster_reload(pool);
}

static void assert_only_former_serve(int ms)
{
	for (int passed = 0; passed < ms; passed += 100, cluster_run(100)) {
		assert_int_equal(count_serving_nodes(FORMER_A), NODES);
		assert_int_equal(count_serving_nodes("a") + count_serving_nodes("b"), 0);
	}
}

static void former_backends_serve_until_a_new_one_passes_and_never_again(void **state)
{
	(void)state;
	cluster_start(POOL("/", 1, 2));
	mistype_addresses(POOL("/", 3, 4));
	assert_only_former_serve(400000);
	servers[3] = HEALTHY;
	cluster_run(5000);
	assert_int_equal(count_serving_nodes("a"), NODES);
	assert_int_equal(count_serving_nodes(FORMER_A), 0);
	servers[3] = SILENT;
	cluster_run(20000);
	assert_int_equal(count_serving_nodes(FORMER_A), 0);
}

static void they_also_serve_if_the_check_changes(void **state)
{
	(void)state;
	cluster_start(POOL("/", 1, 2));
	mistype_addresses(POOL("/health", 3, 4));
	assert_only_former_serve(20000);
}

static void one_that_was_disabled_stays_out(void **state)
{
	(void)state;
	cluster_start(POOL("/", 1, 2));
	node_override(0, "web/b", (struct hf_override){ .action = HF_OVERRIDE_DISABLE });
	cluster_run(100);
	mistype_addresses(POOL("/", 3, 4));
	assert_only_former_serve(5000);
	assert_int_equal(count_serving_nodes(FORMER_B), 0);
}

#define TEST(name) cmocka_unit_test_teardown(name, cluster_stop)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(former_backends_serve_until_a_new_one_passes_and_never_again),
		TEST(they_also_serve_if_the_check_changes),
		TEST(one_that_was_disabled_stays_out),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
