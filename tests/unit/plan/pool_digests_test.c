// SPDX-License-Identifier: BSD-2-Clause
/* A pool's digest changes with all that decides where its flows go, and with nothing else. */
#include <stdio.h>
#include <string.h>

#include "lbnode/plan/core/plan.h"
#include "tests/unit/config_file.h"
#include "tests/unit/unit.h"

#define SERVICE(port, pool) \
	"- {address: 203.0.113.1, port: " #port ", protocol: tcp, pool: " #pool "}\n"
#define POOL_OF(name, more) \
	"- {name: " #name ", backends: [{name: x, address: 192.0.2.1" more "}]}\n"
#define BOTH_POOLS POOL_OF(a, "") POOL_OF(b, "")

static uint64_t digest_first_pool(const char *services, const char *pools)
{
	struct hf_plan *plan;
	char text[1024];
	uint64_t digest;

	snprintf(text, sizeof(text),
		 "cluster: {insecure: true}\nnode: {name: lb, interfaces: [eth0]}\n"
		 "services:\n%spools:\n%s",
		 services, pools);
	assert_int_equal(config_read(text, strlen(text)), 0);
	plan = hf_plan_of_config(config, NULL, HF_MS(1));
	digest = plan->pools[0].digest;
	hf_plan_delete(plan);
	hf_config_free(config);
	return digest;
}

static void only_its_own_backends_and_services_count(void **state)
{
	const uint64_t digest = digest_first_pool(SERVICE(1, a) SERVICE(2, b), BOTH_POOLS);

	(void)state;
	assert_int_equal(digest, digest_first_pool(SERVICE(3, b) SERVICE(1, a),
						   POOL_OF(a, "") POOL_OF(b, ", weight: 5")));
	assert_int_not_equal(digest, digest_first_pool(SERVICE(1, a) SERVICE(2, b),
						       POOL_OF(a, ", weight: 5") POOL_OF(b, "")));
	assert_int_not_equal(digest, digest_first_pool(SERVICE(1, b) SERVICE(2, a), BOTH_POOLS));
}

static void a_service_that_takes_some_of_its_flows_counts(void **state)
{
	(void)state;
	assert_int_not_equal(digest_first_pool(SERVICE(all, a) SERVICE(2, b), BOTH_POOLS),
			     digest_first_pool(SERVICE(all, a) SERVICE(3, b), BOTH_POOLS));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(only_its_own_backends_and_services_count),
		cmocka_unit_test(a_service_that_takes_some_of_its_flows_counts),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
