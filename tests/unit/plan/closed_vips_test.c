// SPDX-License-Identifier: BSD-2-Clause
#include <string.h>

#include "lbnode/bpf/maps/service_key.h"
#include "lbnode/plan/core/closed_vips.h"
#include "lbnode/plan/core/tables.h"
#include "tests/unit/unit.h"

#define VIP "203.0.113.10"

static struct hf_service_table table, old_table;
static struct hf_config_service service = { .port = 80, .last_port = 80, .protocol = IPPROTO_TCP };
static struct hf_config_pool pool = { .table_size = 251 };
static struct hf_config config = { .services = &service, .pools = &pool, .pool_count = 1 };
static struct hf_interface_address address;
static struct hf_host_facts host;
static bool has_local_route;
static uint64_t digest;

static bool is_local(const struct hf_address *a)
{
	(void)a;
	return has_local_route;
}

static int reset(void **state)
{
	(void)state;
	memset(&table, 0, sizeof(table));
	host = (struct hf_host_facts){ .addresses = &address, .is_local = is_local };
	has_local_route = false;
	return 0;
}

static void give_address(const char *text, uint32_t length, bool is_on_dummy)
{
	assert_int_equal(hf_address_parse(text, &address.address), 0);
	address.subnet = hf_prefix_of(&address.address, length);
	address.is_on_dummy = is_on_dummy;
	host.address_count = 1;
}

static bool is_stale(void)
{
	return hf_closed_vips_digest(&table, &config, &host) != digest;
}

/* `vips` is NULL for no service. */
static void serve(const char *vips)
{
	old_table = table;
	config.service_count = vips && hf_prefix_parse(vips, &service.vips) == 0;
	assert_int_equal(
		hf_service_table_build(&table, &config, &(uint16_t){ 1 }, &(uint16_t){ 0 }), 0);
	digest = hf_closed_vips_mark(&table, &old_table, &config, &host);
	assert_false(is_stale());
}

static bool is_closed(const char *text)
{
	const struct hf_service *marker;
	struct hf_address a;

	assert_int_equal(hf_address_parse(text, &a), 0);
	marker = hf_find_marker(&table, a.word, a.family);
	return marker && !(marker->id & HF_MARKER_OWN);
}

static void addresses_are_told_apart(void **state)
{
	static const struct {
		const char *vips, *address;
		uint32_t length;
		bool is_on_dummy, is_closed;
	} cases[] = {
		{ VIP, VIP, 24, false, false },
		{ VIP, VIP, 32, false, false },
		{ VIP, VIP, 32, true, true },
		{ VIP, VIP, 24, true, true },
		{ "203.0.113.0/24", VIP, 24, false, false },
		{ "203.0.113.0/24", VIP, 32, true, false },
		{ "203.0.113.0/24", VIP, 24, true, true },
		{ "2001:db8::a", "2001:db8::a", 128, true, true },
		{ "2001:db8::/64", "2001:db8::a", 64, false, false },
	};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		reset(state);
		give_address(cases[i].address, cases[i].length, cases[i].is_on_dummy);
		serve(cases[i].vips);
		if (is_closed(cases[i].address) != cases[i].is_closed)
			fail_msg("case %zu", i);
	}
	assert_true(is_closed("2001:db8::b"));
}

static void the_gossip_address_is_open_on_the_loopback_device(void **state)
{
	(void)state;
	give_address(VIP, 32, true);
	serve(VIP);
	host.gossip_address = address.address;
	assert_true(is_stale());
	serve(VIP);
	assert_false(is_closed(VIP));
}

static void only_addresses_among_the_vips_make_the_table_stale(void **state)
{
	(void)state;
	serve("203.0.113.0/24");
	give_address("192.0.2.1", 24, false);
	assert_false(is_stale());
	give_address(VIP, 24, false);
	assert_true(is_stale());
	serve("203.0.113.0/24");
	host.address_count = 0;
	assert_true(is_stale());
	serve("203.0.113.0/24");
	assert_true(is_closed(VIP));
}

static void a_removed_vip_is_closed_while_a_route_keeps_it_local(void **state)
{
	(void)state;
	has_local_route = true;
	serve(VIP);
	serve(NULL);
	serve(NULL);
	assert_true(is_closed(VIP));
	has_local_route = false;
	assert_true(is_stale());
	serve(NULL);
	assert_false(is_closed(VIP));
}

static void a_removed_vip_opens_if_an_interface_gets_it(void **state)
{
	(void)state;
	has_local_route = true;
	serve(VIP);
	serve(NULL);
	give_address(VIP, 32, true);
	assert_true(is_stale());
	serve(NULL);
	assert_false(is_closed(VIP));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(addresses_are_told_apart),
		cmocka_unit_test_setup(the_gossip_address_is_open_on_the_loopback_device, reset),
		cmocka_unit_test_setup(only_addresses_among_the_vips_make_the_table_stale, reset),
		cmocka_unit_test_setup(a_removed_vip_is_closed_while_a_route_keeps_it_local, reset),
		cmocka_unit_test_setup(a_removed_vip_opens_if_an_interface_gets_it, reset),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
