// SPDX-License-Identifier: BSD-2-Clause
/* What a node reports to holdfast-feed as keeping a service from being served. */
#include "lbnode/announce/core/obstacles.h"
#include "lib/base/format.h"
#include "tests/unit/unit.h"

static struct hf_config_service services[2];
static const struct hf_config config = { .services = services,
					 .service_count = 2,
					 .bgp.local_as = 64512 };

static uint64_t set_vip(int service, const char *address)
{
	hf_prefix_parse(address, &services[service].vips);
	return hf_vip_hash_bit(hf_vip_hash(&services[service].vips));
}

static void a_family_is_unannounced_if_all_nodes_lack_it(void **state)
{
	const uint64_t ipv4 = set_vip(0, "203.0.113.10"), ipv6 = set_vip(1, "2001:db8::1");
	struct hf_speaker nodes[] = { { .id = 1, .missing_vips = ipv4 | ipv6 },
				      { .id = 2, .missing_vips = ipv6 } };
	struct hf_speakers speakers = { .self = 1, .count = 2, .speaker = nodes };

	(void)state;
	assert_false(hf_obstacle_is_unannounced(&config, &speakers, 4));
	assert_true(hf_obstacle_is_unannounced(&config, &speakers, 6));
	speakers.count = 0;
	assert_true(hf_obstacle_is_unannounced(&config, &speakers, 4));
	speakers.self = 0;
	assert_false(hf_obstacle_is_unannounced(&config, &speakers, 4));
}

static void a_shared_bit_proves_nothing(void **state)
{
	struct hf_speaker node = { .id = 1, .missing_vips = set_vip(0, "203.0.113.10") };
	const struct hf_speakers speakers = { .self = 1, .count = 1, .speaker = &node };

	(void)state;
	for (int i = 1; set_vip(1, HF_FORMAT("2001:db8::%x", i)) != node.missing_vips;)
		i++;
	assert_false(hf_obstacle_is_unannounced(&config, &speakers, 4));
}

static void a_pool_is_down_if_only_dead_backends_get_flows(void **state)
{
	struct hf_backend_status backends[] = { { .state = HF_USABLE_DOWN, .weight = 100 },
						{ .state = HF_USABLE_DRAINED } };
	const struct hf_plan_pool pool = { .backends = backends, .backend_count = 2 };

	(void)state;
	assert_true(hf_obstacle_is_pool_down(&pool));
	backends[1] = (struct hf_backend_status){ .state = HF_USABLE_UP, .weight = 100 };
	assert_false(hf_obstacle_is_pool_down(&pool));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_family_is_unannounced_if_all_nodes_lack_it),
		cmocka_unit_test(a_shared_bit_proves_nothing),
		cmocka_unit_test(a_pool_is_down_if_only_dead_backends_get_flows),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
