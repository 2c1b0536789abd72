// SPDX-License-Identifier: BSD-2-Clause
/* Two nodes behind a router that can be told to drop things: when is silence an outage? */
#include "lbnode/reach/core/blackhole_detection.h"

#include <netinet/in.h>
#include <string.h>

#include "tests/unit/unit.h"

enum { HTTPS, HTTP, OTHER_VIP, SERVICES };

static struct node {
	struct hf_blackhole_detector silence;
	struct hf_config config;
	bool is_old;	       /* it neither sends nor posts */
	uint32_t begun, ended; /* outages that it has reported */
} nodes[2];

static struct hf_config_service services[HF_CONFIG_SERVICES_MAX];
static struct world {
	bool drops[HF_CONFIG_SERVICES_MAX];	  /* probes for the service */
	uint64_t packets[HF_CONFIG_SERVICES_MAX]; /* of its clients, all at node 0 */
	bool skips_second;
	const char *doubt;
	uint32_t sent;
	int64_t now;
} world;

static const char *doubt(void *context, const struct hf_config_service *service)
{
	(void)context;
	(void)service;
	return world.doubt;
}

/* `pool` is the service's number in this test. */
static uint64_t packets(void *context, const struct hf_config_service *service)
{
	return context == &nodes[0] ? world.packets[service->pool] : 0;
}

static void send_probes(void *context, const struct hf_config_service *service, uint16_t place,
			uint32_t count)
{
	(void)context;
	for (uint32_t i = 0; i < count; i++, world.sent++)
		if (!world.drops[service->pool])
			hf_blackhole_on_probe(&nodes[world.skips_second ? 0 : i % 2].silence,
					      place);
}

static void post(void *context, const struct hf_kv_entry *notice)
{
	hf_blackhole_handle_entry(&nodes[context == &nodes[0]].silence, notice, HF_MS(world.now));
}

static void report(void *context, const struct hf_watched_service *first, uint32_t count,
		   bool is_lost)
{
	struct node *n = context;

	(void)first;
	*(is_lost ? &n->begun : &n->ended) += count;
}

static void run(int rounds)
{
	for (int i = 0; i < 2 * rounds; i++) {
		struct node *n = &nodes[i % 2];

		world.now += HF_BLACKHOLE_ROUND_MS / 2;
		if (!n->is_old)
			hf_blackhole_run_round(&n->silence,
					       &(struct hf_blackhole_callbacks){ doubt, packets,
										 send_probes, post,
										 report, n },
					       HF_STAMP(world.now / 100), HF_MS(world.now));
	}
}

static void configure(int node, uint32_t count)
{
	struct node *n = &nodes[node];

	n->config = (struct hf_config){ .services = services, .service_count = count };
	assert_int_equal(hf_blackhole_configure(&n->silence, &n->config, 7), 0);
	hf_blackhole_set_nodes(&n->silence, 1 + node, &(uint64_t){ 2 - node }, 1);
}

static int begin(void **state)
{
	(void)state;
	memset(&world, 0, sizeof(world));
	memset(nodes, 0, sizeof(nodes));
	for (uint32_t i = 0; i < HF_CONFIG_SERVICES_MAX; i++) {
		const uint16_t port = i == HTTPS ? 443 : 80;

		services[i] = (struct hf_config_service){
			.vips = { { { i == HTTPS ? HTTP : i }, 4 }, 32 },
			.port = port,
			.last_port = port,
			.protocol = IPPROTO_TCP,
			.pool = i,
		};
	}
	configure(0, SERVICES);
	configure(1, SERVICES);
	return 0;
}

static int end(void **state)
{
	(void)state;
	hf_blackhole_free(&nodes[0].silence);
	hf_blackhole_free(&nodes[1].silence);
	return 0;
}

static const struct hf_watched_service *watched(int node, int service)
{
	return hf_blackhole_find(&nodes[node].silence, &services[service]);
}

#define expect_reach(service, expected)                                 \
	do {                                                            \
		assert_int_equal(watched(0, service)->reach, expected); \
		assert_int_equal(watched(1, service)->reach, expected); \
	} while (0)

static void a_dropped_port_is_one_outage_from_its_start(void **state)
{
	int64_t began;

	(void)state;
	run(100);
	expect_reach(HTTPS, HF_REACH_ARRIVES);
	world.drops[HTTPS] = true;
	began = world.now;
	run(HF_BLACKHOLE_LOST_ROUNDS - 1);
	expect_reach(HTTPS, HF_REACH_ARRIVES);
	run(3);
	expect_reach(HTTPS, HF_REACH_LOST);
	expect_reach(HTTP, HF_REACH_ARRIVES);
	/* It stays the same outage while it can't be proved, and over a reload. */
	world.doubt = "no router";
	run(2);
	expect_reach(HTTPS, HF_REACH_UNKNOWN);
	world.doubt = NULL;
	configure(0, SERVICES + 1);
	configure(1, SERVICES + 1);
	run(300);
	expect_reach(HTTPS, HF_REACH_LOST);
	assert_in_range(watched(0, HTTPS)->lost_at.ms, began, began + 2 * HF_BLACKHOLE_ROUND_MS);
	world.drops[HTTPS] = false;
	run(2);
	expect_reach(HTTPS, HF_REACH_ARRIVES);
	assert_int_equal(nodes[0].begun, 1);
	assert_int_equal(nodes[0].ended, 1);
}

static void probes_at_another_node_count(void **state)
{
	(void)state;
	run(20);
	world.skips_second = true;
	run(20);
	expect_reach(HTTP, HF_REACH_ARRIVES);
	assert_int_equal(hf_hit_rate_missed_hits(&watched(0, HTTP)->hit_rate), 0);
	assert_in_range(hf_hit_rate_missed_hits(&watched(1, HTTP)->hit_rate), 15, 20);
	world.skips_second = false;
	run(2);
	assert_int_equal(hf_hit_rate_missed_hits(&watched(1, HTTP)->hit_rate), 0);
}

static void a_standby_node_is_not_passed_over(void **state)
{
	(void)state;
	world.skips_second = true;
	run(100);
	assert_int_equal(hf_hit_rate_missed_hits(&watched(1, HTTP)->hit_rate), 0);
}

static void a_filter_of_probes_is_remembered_after_clients_have_left(void **state)
{
	(void)state;
	run(5);
	world.drops[HTTP] = true;
	for (int i = 0; i < 5; i++, world.packets[HTTP]++)
		run(1);
	run(100);
	expect_reach(HTTP, HF_REACH_UNKNOWN);
	/* The node that saw the clients restarts, and learns it from the other one. */
	hf_blackhole_free(&nodes[0].silence);
	memset(&nodes[0].silence, 0, sizeof(nodes[0].silence));
	configure(0, SERVICES);
	run(100);
	expect_reach(HTTP, HF_REACH_UNKNOWN);
	assert_int_equal(nodes[0].begun + nodes[1].begun, 0);
	world.drops[HTTP] = false;
	run(3);
	world.drops[HTTP] = true;
	run(HF_BLACKHOLE_LOST_ROUNDS + 2);
	expect_reach(HTTP, HF_REACH_LOST);
}

static void a_filter_may_cover_services_without_clients(void **state)
{
	(void)state;
	run(5);
	world.drops[HTTP] = world.drops[HTTPS] = world.drops[OTHER_VIP] = true;
	for (int i = 0; i < 5; i++, world.packets[HTTP]++)
		run(1);
	run(100);
	assert_int_equal(nodes[0].begun + nodes[1].begun, 0);
	/* If the filter is for one port only, other VIPs are still watched. */
	world.drops[HTTPS] = false;
	run(HF_BLACKHOLE_LOST_ROUNDS + 3);
	expect_reach(OTHER_VIP, HF_REACH_LOST);
}

static void nothing_is_sent_or_claimed_beside_an_older_node(void **state)
{
	(void)state;
	run(5);
	nodes[1].is_old = world.skips_second = world.drops[HTTP] = true;
	run(5);
	world.sent = 0;
	run(100);
	assert_int_equal(world.sent, 0);
	assert_int_equal(nodes[0].begun, 0);
	assert_non_null(strstr(watched(0, HTTP)->unknown_reason, "older"));
	/* It has died. */
	hf_blackhole_set_nodes(&nodes[0].silence, 1, NULL, 0);
	run(HF_BLACKHOLE_LOST_ROUNDS + 2);
	assert_int_equal(watched(0, HTTP)->reach, HF_REACH_LOST);
}

static void bits_of_other_services_are_not_read(void **state)
{
	(void)state;
	configure(1, SERVICES - 1);
	run(100);
	expect_reach(HTTP, HF_REACH_UNKNOWN);
}

static void a_port_that_was_never_open_is_not_an_outage(void **state)
{
	(void)state;
	world.drops[HTTPS] = world.drops[OTHER_VIP] = true;
	run(HF_BLACKHOLE_NEW_LOST_ROUNDS - 1);
	expect_reach(OTHER_VIP, HF_REACH_UNKNOWN);
	run(5);
	expect_reach(HTTPS, HF_REACH_NEVER_ARRIVED);
	expect_reach(OTHER_VIP, HF_REACH_LOST);
}

static void the_most_services_take_turns(void **state)
{
	const uint32_t turns = HF_CONFIG_SERVICES_MAX / HF_BLACKHOLE_SERVICES_PER_ROUND;

	(void)state;
	configure(0, HF_CONFIG_SERVICES_MAX);
	configure(1, HF_CONFIG_SERVICES_MAX);
	run(turns + 3);
	assert_in_range(world.sent, 1, (turns + 3) * 2 * 2 * HF_BLACKHOLE_SERVICES_PER_ROUND * 2);
	world.drops[4000] = true;
	run(turns + HF_BLACKHOLE_LOST_ROUNDS + 2);
	for (int i = 0; i < HF_CONFIG_SERVICES_MAX; i++)
		expect_reach(i, i == 4000 ? HF_REACH_LOST : HF_REACH_ARRIVES);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, end)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(a_dropped_port_is_one_outage_from_its_start),
		TEST(probes_at_another_node_count),
		TEST(a_standby_node_is_not_passed_over),
		TEST(a_filter_of_probes_is_remembered_after_clients_have_left),
		TEST(a_filter_may_cover_services_without_clients),
		TEST(nothing_is_sent_or_claimed_beside_an_older_node),
		TEST(bits_of_other_services_are_not_read),
		TEST(a_port_that_was_never_open_is_not_an_outage),
		TEST(the_most_services_take_turns),
	};

	return cmocka_run_group_tests_name("silence", tests, NULL, NULL);
}
