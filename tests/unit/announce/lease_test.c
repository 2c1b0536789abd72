// SPDX-License-Identifier: BSD-2-Clause
/* What lbbgp is told of each VIP: of its services the one that lacks most. */
#include <ctype.h>
#include <netinet/in.h>
#include <string.h>

#include "lbnode/announce/core/lease.h"
#include "tests/unit/unit.h"

static const char *silent = ""; /* names of backends whose uplink is */

static const struct hf_config_pool *unreached_pool;

static struct hf_lease_path look(void *context, const struct hf_config_pool *pool,
				 const struct hf_pool_member *member)
{
	const char name = member->name[0];

	/* The context has the names of those that are not reached. In capitals: their way is known,
	 * but this node's own checks fail. */
	return (struct hf_lease_path){ !strchr(context, name), !strchr(context, toupper(name)),
				       strchr(silent, name), pool == unreached_pool,
				       (uint64_t)name };
}

static struct hf_config_pool pools[] = {
	{ .name = "web", .min_backends = 2 },
	{ .name = "dns", .min_backends = 1 },
	{ .name = "none" },
};
static struct hf_backend_status web[3], dns[2];
static struct hf_plan_pool planned[] = {
	{ .config = &pools[0], .backends = web, .backend_count = 3 },
	{ .config = &pools[1], .backends = dns, .backend_count = 2 },
	{ .config = &pools[2] },
};
static struct hf_config_service services[] = {
	{ .protocol = IPPROTO_TCP, .port = 80, .last_port = 80, .pool = 0 },
	{ .protocol = IPPROTO_UDP, .port = 53, .last_port = 53, .pool = 1 },
	{ .protocol = IPPROTO_TCP, .port = 0, .last_port = 65535, .pool = 1 },
	{ .protocol = IPPROTO_TCP, .port = 443, .last_port = 443, .pool = 2 },
};
static struct hf_config config = { .services = services, .pools = pools, .pool_count = 3 };
static const struct hf_plan plan = { .config = &config, .pools = planned };
static struct hf_lease_vip vips[4];

static int fill(const char *unreachable)
{
	return hf_lease_fill(&plan, look, (void *)unreachable, vips);
}

static int set_up(void **state)
{
	(void)state;
	memset(web, 0, sizeof(web));
	memset(dns, 0, sizeof(dns));
	for (int i = 0; i < 3; i++)
		web[i].member.name[0] = (char)('a' + i);
	for (int i = 0; i < 2; i++)
		dns[i].member.name[0] = (char)('a' + i);
	config.service_count = 3;
	config.bgp.on_all_down = HF_CONFIG_ON_ALL_DOWN_ANNOUNCE;
	/* The first two services share a VIP. */
	hf_prefix_parse("203.0.113.10", &services[0].vips);
	hf_prefix_parse("203.0.113.10", &services[1].vips);
	hf_prefix_parse("2001:db8::1", &services[2].vips);
	hf_prefix_parse("203.0.113.10", &services[3].vips);
	return 0;
}

static void the_service_that_lacks_most(void **state)
{
	(void)state;
	assert_int_equal(fill(""), 2);
	/* Both have one to spare; of web two are down then. */
	web[1].state = web[2].state = HF_USABLE_DOWN;
	assert_int_equal(fill(""), 2);
	for (int i = 0; i < 2; i++) {
		bool four = vips[i].prefix.address.family == 4;

		assert_string_equal(vips[i].service, four ? "tcp/80" : "tcp/all");
		assert_int_equal(vips[i].usable, four ? 1 : 2);
		assert_int_equal(vips[i].reachable, four ? 1 : 2);
		assert_int_equal(vips[i].needed, four ? 2 : 1);
		assert_int_equal(vips[i].enabled, four ? 3 : 2);
	}
}

static void states_of_backends(void **state)
{
	(void)state;
	web[0].state = HF_USABLE_DISABLED;
	web[1].state = HF_USABLE_DRAINED;
	web[2].state = HF_USABLE_STARTING;
	assert_int_equal(fill(""), 2);
	for (int i = 0; i < 2; i++) {
		if (vips[i].prefix.address.family != 4)
			continue;
		assert_int_equal(vips[i].usable, 1);
		assert_int_equal(vips[i].enabled, 2);
	}
}

static void what_this_node_reaches(void **state)
{
	(void)state;
	for (int dissents = 0; dissents < 2; dissents++) {
		assert_int_equal(fill(dissents ? "A" : "a"), 2);
		for (int i = 0; i < 2; i++) {
			assert_int_equal(vips[i].usable - vips[i].reachable, 1);
			assert_int_equal(vips[i].enabled - vips[i].resolved, dissents ? 0 : 1);
		}
		assert_false(hf_lease_lacks_backends(vips, 2, false));
	}
	assert_int_equal(fill("ab"), 2);
	assert_true(hf_lease_lacks_backends(vips, 2, false));
}

static void a_pool_without_contact_costs_only_its_vips(void **state)
{
	(void)state;
	unreached_pool = &pools[0];
	assert_int_equal(fill(""), 2);
	assert_int_equal(hf_lease_missing_vips(vips, 2),
			 hf_vip_hash_bit(hf_vip_hash(&services[0].vips)));
	assert_false(hf_lease_lacks_backends(vips, 2, false));
	assert_true(hf_lease_lacks_backends(vips, 2, true));
	unreached_pool = &pools[1];
	assert_int_equal(fill(""), 2);
	assert_true(hf_lease_lacks_backends(vips, 2, false));
	unreached_pool = NULL;
}

/* It is announced all the same, and so must not hide what another service of its VIP lacks. */
static void one_that_looks_dead(void **state)
{
	(void)state;
	dns[0].state = dns[1].state = web[0].state = HF_USABLE_DOWN;
	assert_int_equal(fill(""), 2);
	for (int i = 0; i < 2; i++)
		if (vips[i].prefix.address.family == 4)
			assert_string_equal(vips[i].service, "tcp/80");
	config.bgp.on_all_down = HF_CONFIG_ON_ALL_DOWN_WITHDRAW;
	assert_int_equal(fill(""), 2);
	for (int i = 0; i < 2; i++)
		if (vips[i].prefix.address.family == 4)
			assert_string_equal(vips[i].service, "udp/53");
}

/* With ARP, the VIP should go to a node that reaches the last backend. */
static void a_node_yields_below_min_backends_only_if_it_reaches_fewer(void **state)
{
	(void)state;
	config.service_count = 1;
	web[1].state = web[2].state = HF_USABLE_DOWN;
	assert_int_equal(fill(""), 1);
	assert_false(hf_lease_lacks_backends(vips, 1, false));
	assert_int_equal(fill("a"), 1);
	assert_true(hf_lease_lacks_backends(vips, 1, false));
}

/* A pool that has nothing at all is worse than any lack. */
static void a_pool_without_backends(void **state)
{
	(void)state;
	config.service_count = 4;
	web[0].state = web[1].state = HF_USABLE_DOWN;
	assert_int_equal(fill(""), 2);
	for (int i = 0; i < 2; i++)
		if (vips[i].prefix.address.family == 4)
			assert_string_equal(vips[i].service, "tcp/443");
}

/* The service with the most nodes counts; 0 are all. */
static void nodes_of_a_vip(void **state)
{
	const uint32_t numbers[][3] = { { 2, 3, 3 }, { 3, 2, 3 }, { 0, 2, 0 }, { 2, 0, 0 } };

	(void)state;
	for (int i = 0; i < 4; i++) {
		services[0].vip_nodes = numbers[i][0];
		services[1].vip_nodes = numbers[i][1];
		services[2].vip_nodes = 5;
		assert_int_equal(fill(""), 2);
		for (int k = 0; k < 2; k++)
			assert_int_equal(vips[k].node_count,
					 vips[k].prefix.address.family == 4 ? numbers[i][2] : 5);
	}
}

static void one_backup_is_enough_but_not_a_spare_one(void **state)
{
	(void)state;
	config.service_count = 1;
	web[2].member.is_backup = true;
	assert_int_equal(fill("a"), 1);
	assert_true(hf_lease_lacks_backends(vips, 1, false));
	web[0].state = web[1].state = HF_USABLE_DOWN;
	web[2].weight = 100;
	assert_int_equal(fill(""), 1);
	assert_int_equal(vips[0].reachable, 1);
	assert_int_equal(vips[0].needed, 1);
}

static void a_vip_is_cut_off_if_all_uplinks_of_a_pool_are_silent(void **state)
{
	(void)state;
	silent = "a";
	assert_int_equal(fill(""), 2);
	assert_false(vips[0].is_cut_off || vips[1].is_cut_off);
	silent = "abc";
	assert_int_equal(fill(""), 2);
	assert_true(vips[0].is_cut_off && vips[1].is_cut_off);
	/* A node that is cut off takes all backends to be down. */
	for (int i = 0; i < 3; i++)
		web[i].state = dns[i % 2].state = HF_USABLE_DOWN;
	assert_int_equal(fill(""), 2);
	assert_true(vips[0].is_cut_off && vips[1].is_cut_off);
	silent = "";
}

static void a_vip_names_the_node_of_its_active_server(void **state)
{
	(void)state;
	web[1].weight = dns[0].weight = 100;
	pools[0].has_one_active = true;
	assert_int_equal(fill(""), 2);
	pools[0].has_one_active = false;
	for (int i = 0; i < 2; i++)
		assert_int_equal(vips[i].active_node, vips[i].prefix.address.family == 4 ? 'b' : 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup(a_vip_names_the_node_of_its_active_server, set_up),
		cmocka_unit_test_setup(the_service_that_lacks_most, set_up),
		cmocka_unit_test_setup(states_of_backends, set_up),
		cmocka_unit_test_setup(what_this_node_reaches, set_up),
		cmocka_unit_test_setup(a_pool_without_contact_costs_only_its_vips, set_up),
		cmocka_unit_test_setup(one_that_looks_dead, set_up),
		cmocka_unit_test_setup(a_node_yields_below_min_backends_only_if_it_reaches_fewer,
				       set_up),
		cmocka_unit_test_setup(a_pool_without_backends, set_up),
		cmocka_unit_test_setup(nodes_of_a_vip, set_up),
		cmocka_unit_test_setup(one_backup_is_enough_but_not_a_spare_one, set_up),
		cmocka_unit_test_setup(a_vip_is_cut_off_if_all_uplinks_of_a_pool_are_silent,
				       set_up),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
