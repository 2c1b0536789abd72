// SPDX-License-Identifier: BSD-2-Clause
#include <arpa/inet.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "lbnode/plan/core/backends.h"
#include "lbnode/plan/core/tables.h"
#include "tests/unit/unit.h"

static struct hf_backends *backends;
static uint32_t pins[HF_MAX_BACKENDS];
static uint32_t gone_count;

static int begin(void **state)
{
	(void)state;
	backends = hf_backends_new();
	memset(pins, 0, sizeof(pins));
	gone_count = 0;
	return backends ? 0 : -1;
}

static int end(void **state)
{
	(void)state;
	hf_backends_delete(backends);
	return 0;
}

static struct hf_config_backend one[] = {
	{ .name = "be1", .address = { { 1 }, 4 }, .weight = 1 },
	{ .name = "be2", .address = { { 2 }, 4 }, .weight = 1 },
};

/* Puts a plan of the configuration's backends in force, all of which serve. */
static int apply_config(const struct hf_config *config, int64_t now)
{
	struct hf_plan *plan = hf_plan_of_config(config, NULL, HF_MS(now));
	int err = hf_backends_apply(backends, plan, HF_MS(now));

	hf_plan_delete(plan);
	return err;
}

/* One pool with the first `count` of these. */
static int apply(uint32_t count, int64_t now)
{
	struct hf_config_pool pool = { .name = "web", .backends = one, .backend_count = count };
	struct hf_config config = { .pools = &pool,
				    .pool_count = 1,
				    .timeouts = { .drain_ms = 1000 } };

	return apply_config(&config, now);
}

static uint16_t id_of(int i)
{
	return hf_backends_id(backends, hf_backend_identity(&one[i].address, HF_CONFIG_IPIP, 0));
}

static enum hf_backend_state state_of(uint16_t id)
{
	return hf_backends_get(backends, id)->state;
}

static void note_gone(void *context, uint16_t id)
{
	(void)context;
	(void)id;
	gone_count++;
}

/* A sweep of 2 ms. */
static void sweep(int64_t now)
{
	hf_backends_on_sweep_done(backends, pins, HF_MS(now - 2), HF_MS(now), note_gone, NULL);
}

static void ids_last_over_reloads(void **state)
{
	uint16_t first, second;

	(void)state;
	assert_int_equal(apply(2, 0), 0);
	first = id_of(0);
	second = id_of(1);
	assert_int_not_equal(first, HF_NO_BACKEND);
	assert_int_not_equal(second, first);
	assert_int_equal(apply(2, 0), 0);
	assert_int_equal(id_of(0), first);
	assert_int_equal(id_of(1), second);
}

static void a_backend_drains_until_its_last_pin(void **state)
{
	uint16_t id;

	(void)state;
	apply(2, 0);
	id = id_of(1);
	pins[id] = 5;
	apply(1, 0);
	assert_int_equal(state_of(id), HF_BACKEND_DRAINING);
	sweep(10);
	assert_int_equal(state_of(id), HF_BACKEND_DRAINING);
	pins[id] = 0;
	sweep(20);
	assert_int_equal(state_of(id), HF_BACKEND_GONE);
	assert_int_equal(gone_count, 1);
	sweep(30);
	assert_int_equal(state_of(id), HF_BACKEND_FREE);
	assert_int_equal(gone_count, 1);
}

/* A sweep that was under way may have passed by before the last pins came. */
static void a_sweep_of_before_ends_no_drain(void **state)
{
	uint16_t id;

	(void)state;
	apply(2, 0);
	id = id_of(1);
	apply(1, 100);
	sweep(101);
	assert_int_equal(state_of(id), HF_BACKEND_DRAINING);
	sweep(103);
	assert_int_equal(state_of(id), HF_BACKEND_GONE);
}

/* Its id is not given again while a pin may still hold it. */
static void a_drain_ends_at_its_time(void **state)
{
	uint16_t id;

	(void)state;
	apply(2, 0);
	id = id_of(1);
	pins[id] = 5;
	apply(1, 0);
	sweep(1000);
	assert_int_equal(state_of(id), HF_BACKEND_GONE);
	assert_int_equal(id_of(1), HF_NO_BACKEND);
	sweep(1001);
	assert_int_equal(state_of(id), HF_BACKEND_GONE);
	apply(2, 0);
	assert_int_not_equal(id_of(1), id);
	pins[id] = 0;
	sweep(1002);
	assert_int_equal(state_of(id), HF_BACKEND_FREE);
}

static void who_comes_back_is_the_same(void **state)
{
	uint16_t id;

	(void)state;
	apply(2, 0);
	id = id_of(1);
	pins[id] = 5;
	apply(1, 0);
	apply(2, 0);
	assert_int_equal(id_of(1), id);
	assert_int_equal(state_of(id), HF_BACKEND_SERVING);
	sweep(2000);
	assert_int_equal(state_of(id), HF_BACKEND_SERVING);
}

/* Names and weights are not: those of the members of a pool may change. */
static void the_tunnels_end_is_the_backend(void **state)
{
	const struct hf_address *address = &one[0].address;
	uint64_t identity = hf_backend_identity(address, HF_CONFIG_IPIP, 6080);

	(void)state;
	assert_int_not_equal(hf_backend_identity(&one[1].address, HF_CONFIG_IPIP, 6080), identity);
	assert_int_not_equal(hf_backend_identity(address, HF_CONFIG_GUE, 6080), identity);
	assert_int_not_equal(hf_backend_identity(address, HF_CONFIG_GUE, 6080),
			     hf_backend_identity(address, HF_CONFIG_GUE, 1));
	assert_int_equal(hf_backend_identity(address, HF_CONFIG_IPIP, 1), identity);
}

/* By address, whatever else its tunnel is. */
static void backends_are_found_by_their_addresses(void **state)
{
	struct hf_config_pool pools[] = {
		{ .name = "ipip", .backends = one, .backend_count = 1 },
		{ .name = "gue",
		  .backends = one,
		  .backend_count = 2,
		  .encapsulation = HF_CONFIG_GUE,
		  .gue_port = 7000 },
	};
	struct hf_config config = { .pools = pools, .pool_count = 2 };
	const uint16_t ipip = 1, gue = 2, other = 3;

	(void)state;
	assert_int_equal(apply_config(&config, 0), 0);
	assert_int_equal(id_of(0), ipip);
	assert_int_equal(
		hf_backends_find_by_address(backends, &one[0].address, HF_CONFIG_IPIP, 7000), ipip);
	assert_int_equal(
		hf_backends_find_by_address(backends, &one[0].address, HF_CONFIG_GUE, 7000), gue);
	assert_int_equal(
		hf_backends_find_by_address(backends, &one[0].address, HF_CONFIG_GUE, 7001), ipip);
	assert_int_equal(
		hf_backends_find_by_address(backends, &one[1].address, HF_CONFIG_IPIP, 7000),
		other);
	assert_int_equal(
		hf_backends_find_by_address(backends, &one[1].address, HF_CONFIG_IPIP, 7001), 0);
}

/* For as long as they have an id. */
static void backends_that_may_be_asked(void **state)
{
	uint16_t id;

	(void)state;
	assert_int_equal(apply(1, 0), 0);
	id = id_of(0);
	assert_false(hf_backends_get(backends, id)->supports_claims);
	backends->info[id].supports_claims = true;
	assert_int_equal(apply(0, 1), 0);
	assert_int_equal(apply(1, 2), 0);
	assert_true(hf_backends_get(backends, id)->supports_claims);
}

static void a_new_agent_takes_over(void **state)
{
	struct hf_backend entry = {
		.address = { 1 },
		.encapsulation = HF_ENCAP_IPIP_OVER_IPV4,
		.identity = hf_backend_identity(&one[0].address, HF_CONFIG_IPIP, 0),
	};

	(void)state;
	hf_backends_adopt(backends, 4711, &entry, HF_MS(0), HF_MS(1000));
	entry.identity = 12345;
	hf_backends_adopt(backends, 4712, &entry, HF_MS(0), HF_MS(1000));
	apply(2, 0);
	assert_int_equal(id_of(0), 4711);
	assert_int_equal(state_of(4711), HF_BACKEND_SERVING);
	assert_int_equal(state_of(4712), HF_BACKEND_DRAINING);
	assert_int_equal(hf_backends_get(backends, 4712)->address.family, 4);
}

static void too_many_change_nothing(void **state)
{
	struct hf_backend entry = { .encapsulation = HF_ENCAP_IPIP_OVER_IPV4 };

	(void)state;
	for (uint32_t id = 1; id < HF_MAX_BACKENDS - 1; id++) {
		entry.identity = id;
		hf_backends_adopt(backends, id, &entry, HF_MS(0), HF_MS(1000));
	}
	assert_int_equal(apply(2, 0), -ENOSPC);
	assert_int_equal(id_of(0), HF_NO_BACKEND);
	assert_int_equal(apply(1, 0), 0);
	assert_int_equal(id_of(0), HF_MAX_BACKENDS - 1);
}

static void entries_say_how_to_reach_a_backend(void **state)
{
	struct hf_backend_info record = { .identity = 99, .gue_port = 6080 };
	struct hf_prefix source;
	struct hf_backend entry;

	(void)state;
	hf_address_parse("192.0.2.1", &record.address);
	hf_prefix_parse("198.51.100.16/28", &source);
	entry = hf_backend_entry(&record, &source, 5);
	assert_int_equal(entry.encapsulation, HF_ENCAP_IPIP_OVER_IPV4);
	assert_int_equal(entry.entropy_mask, htonl(15));
	assert_int_equal(entry.source[0], htonl(0xc6336410));
	assert_int_equal(entry.nexthop, 5);
	hf_prefix_parse("198.51.100.16", &source);
	assert_int_equal(hf_backend_entry(&record, &source, 5).entropy_mask, 0);
	hf_address_parse("2001:db8::1", &record.address);
	record.encapsulation = HF_CONFIG_GUE;
	hf_prefix_parse("2001:db8:1::/64", &source);
	entry = hf_backend_entry(&record, &source, 5);
	assert_int_equal(entry.encapsulation, HF_ENCAP_GUE_OVER_IPV6);
	assert_int_equal(entry.entropy_mask, UINT32_MAX);
	assert_int_equal(entry.gue_port, htons(6080));
}

static void a_member_with_its_own_encapsulation_still_tells_its_pool(void **state)
{
	struct hf_config_backend mixed[] = { one[0], one[1] };
	struct hf_config_pool pools[] = {
		{ .name = "ipip", .backends = one, .backend_count = 1 },
		{ .name = "gue",
		  .backends = mixed,
		  .backend_count = 2,
		  .encapsulation = HF_CONFIG_GUE,
		  .gue_port = 7000 },
	};
	struct hf_config config = { .pools = pools, .pool_count = 2 };
	const uint16_t ipip = 1, gue = 2, odd = 3;

	(void)state;
	mixed[1].encapsulation = HF_CONFIG_IPIP;
	assert_int_equal(apply_config(&config, 0), 0);
	assert_int_equal(hf_backends_get(backends, odd)->encapsulation, HF_CONFIG_IPIP);
	assert_int_equal(hf_backends_find_in_pool_of(backends, odd, &one[0].address, 7000), gue);
	assert_int_equal(hf_backends_find_in_pool_of(backends, ipip, &one[0].address, 7000), ipip);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(ids_last_over_reloads, begin, end),
		cmocka_unit_test_setup_teardown(a_backend_drains_until_its_last_pin, begin, end),
		cmocka_unit_test_setup_teardown(a_sweep_of_before_ends_no_drain, begin, end),
		cmocka_unit_test_setup_teardown(a_drain_ends_at_its_time, begin, end),
		cmocka_unit_test_setup_teardown(who_comes_back_is_the_same, begin, end),
		cmocka_unit_test(the_tunnels_end_is_the_backend),
		cmocka_unit_test_setup_teardown(backends_are_found_by_their_addresses, begin, end),
		cmocka_unit_test_setup_teardown(backends_that_may_be_asked, begin, end),
		cmocka_unit_test_setup_teardown(a_new_agent_takes_over, begin, end),
		cmocka_unit_test_setup_teardown(too_many_change_nothing, begin, end),
		cmocka_unit_test(entries_say_how_to_reach_a_backend),
		cmocka_unit_test_setup_teardown(
			a_member_with_its_own_encapsulation_still_tells_its_pool, begin, end),
	};

	return cmocka_run_group_tests_name("backends", tests, NULL, NULL);
}
