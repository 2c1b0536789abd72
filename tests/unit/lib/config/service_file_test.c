// SPDX-License-Identifier: BSD-2-Clause
/* What a configuration takes from its service files, and what it leaves out. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/config/budget.h"
#include "tests/unit/config_file.h"
#include "tests/unit/unit.h"

#define FILES	     "service_files: [/nonexistent/a, /nonexistent/b]\n"
#define GOOD_POOL    "{name: shop, backends: [{name: w1, address: 192.0.2.7, drained: true}]}"
#define GOOD_SERVICE "{address: 203.0.113.20, port: 80, protocol: tcp, pool: shop}"
#define GOOD	     "{pools: [" GOOD_POOL "], services: [" GOOD_SERVICE "]}"
#define WITH_POOL(keys)                                                      \
	"{pools: [{" keys "}, " GOOD_POOL "], services: [" GOOD_SERVICE ", " \
	"{address: 203.0.113.21, port: 80, protocol: tcp, pool: other}]}"
#define WITH_SERVICE(keys) \
	"{pools: [" GOOD_POOL "], services: [{protocol: tcp, " keys "}, " GOOD_SERVICE "]}"

static void begin(const char *text)
{
	assert_int_equal(config_read(text, strlen(text)), 0);
}

static int learn(uint32_t file, const char *text)
{
	return hf_config_merge_file(config, file, text, strlen(text));
}

static void expect_fault(const char *words)
{
	if (!strstr(config->learned.faults[0].text, words))
		fail_msg("expected \"%s\" in: %s", words, config->learned.faults[0].text);
}

static void all_services_may_be_learned(void **state)
{
	uint64_t digest;

	(void)state;
	config_refuse(HEAD "service_files: [a]\n", 5, "service_files[0]", "not a full path");
	begin(HEAD FILES);
	digest = hf_config_digest(config);
	assert_int_equal(learn(0, "{pools: [{name: none, backends: []}], services: []}"), 0);
	assert_int_equal(learn(1, GOOD), 0);
	assert_int_equal(config->learned.fault_count, 0);
	assert_int_equal(config->service_count, 1);
	assert_true(config->pools[config->services[0].pool].backends[0].is_drained);
	assert_int_equal(hf_config_digest(config), digest);
	hf_config_free(config);
}

static void a_wrong_entry_harms_no_other(void **state)
{
	static const char *const cases[][2] = {
		{ WITH_POOL("name: web"), "is already a pool" },
		{ WITH_POOL("name: other, colour: red"), "unknown key" },
		{ WITH_POOL("name: other, table_size: 100"), "pools[0].table_size" },
		{ WITH_POOL("name: other, check: {type: command, command: [/x]}"), "not allowed" },
		{ WITH_POOL("name: other, check: {type: command}"), "needs the key command" },
		{ WITH_POOL("name: other, check: {type: http, path: x}"), "must begin with /" },
		{ WITH_POOL("name: other, check: {type: https, cert_file: /x}"), "not allowed" },
		{ WITH_POOL("name: other, check: {type: https, key_file: /x}"), "not allowed" },
		{ WITH_POOL("name: other, cookie_key_file: /x"), "not allowed" },
		{ WITH_SERVICE("address: 203.0.113.9, pool: shop, allow_file: /x"), "not allowed" },
		{ WITH_SERVICE("address: 203.0.113.9, pool: shop, deny_file: /x"), "not allowed" },
		{ WITH_POOL("name: other, discover: {file: /x}"), "not allowed" },
		{ WITH_POOL("name: other, quic_lb: [{key_file: /x}]"), "not allowed" },
		{ WITH_POOL("name: other, backends: [{name: b, address: 203.0.113.10}]"), "loop" },
		{ WITH_SERVICE("address: 203.0.113.10, port: 80, pool: shop"), "by pool web" },
		{ WITH_SERVICE("address: 203.0.113.10, port: 81, pool: web"), "there is no pool" },
		{ WITH_SERVICE("address: 203.0.113.0/24, port: 81, pool: shop"), "one address" },
		{ WITH_SERVICE("address: 192.0.2.1, port: 80, pool: shop"), "to a backend" },
	};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		begin(HEAD SERVICES POOL FILES);
		assert_int_equal(learn(0, cases[i][0]), 0);
		expect_fault(cases[i][1]);
		assert_int_equal(config->service_count, 2);
		assert_int_equal(config->pool_count, 2);
		assert_string_equal(config->pools[config->services[1].pool].name, "shop");
		hf_config_free(config);
	}
}

static void the_earlier_file_wins(void **state)
{
	(void)state;
	begin(HEAD FILES);
	assert_int_equal(learn(0, GOOD), 0);
	assert_int_equal(learn(1, "{pools: [{name: b}], services: [{address: 203.0.113.20, "
				  "port: 80, protocol: tcp, pool: b}]}"),
			 0);
	expect_fault("/nonexistent/b:1: services[0]: port 80 of 203.0.113.20 is already served");
	assert_int_equal(config->service_count, 1);
	hf_config_free(config);
}

static void an_invalid_file_adds_nothing(void **state)
{
	(void)state;
	begin(HEAD FILES);
	assert_int_equal(hf_config_merge_file(config, 0, NULL, 0), -ENOENT);
	for (size_t length = 0; length < strlen(GOOD); length++)
		assert_int_equal(hf_config_merge_file(config, 0, GOOD, length), -EINVAL);
	assert_int_equal(learn(0, "{pools: [], services: [], node: {name: x}}"), -EINVAL);
	assert_int_equal(config->pool_count, 0);
	assert_null(config->learned.texts[0]);
	hf_config_free(config);
}

static void nodes_keep_their_addresses(void **state)
{
	struct hf_address node;

	(void)state;
	begin("cluster: {insecure: true, seeds: [lb1, '192.0.2.11:7000']}\n" FILES);
	hf_address_parse("2001:db8::12", &node);
	assert_int_equal(hf_config_reserve_address(config, &node), 0);
	assert_int_equal(learn(0, WITH_SERVICE("address: 192.0.2.11, port: 22, pool: shop")), 0);
	expect_fault("192.0.2.11 belongs to a backend, node");
	assert_int_equal(learn(1, "{pools: [{name: b}], services: [{address: '2001:db8::12', "
				  "port: 22, protocol: tcp, pool: b}]}"),
			 0);
	assert_int_equal(config->learned.fault_count, 2);
	assert_int_equal(config->service_count, 1);
	hf_config_free(config);
}

static void bgp_peers_keep_their_addresses(void **state)
{
	(void)state;
	begin(HEAD FILES "bgp: {local_as: 64512, "
			 "sessions: [{name: spine1, address: 192.0.2.254, as: 64513}]}\n");
	assert_int_equal(learn(0, WITH_SERVICE("address: 192.0.2.254, port: 179, pool: shop")), 0);
	expect_fault("192.0.2.254 belongs to a backend, node");
	hf_config_free(config);
}

#define LIMITS(keys) "service_file_limits: [{file: /nonexistent/a, " keys "}]\n"

static void a_file_stays_within_its_addresses(void **state)
{
	(void)state;
	config_refuse(HEAD FILES "service_file_limits: [{file: /c}]\n", 6,
		      "service_file_limits[0].file", "not in service_files");
	config_refuse(HEAD FILES LIMITS("addresses: [203.0.113.1/24]"), 6,
		      "service_file_limits[0].addresses[0]", "not a prefix");
	begin(HEAD FILES LIMITS("addresses: ['2001:db8::/64', 203.0.113.16-203.0.113.20]"));
	assert_int_equal(learn(0, WITH_SERVICE("address: 203.0.113.21, port: 80, pool: shop")), 0);
	expect_fault("203.0.113.21 is not among this file's addresses");
	assert_int_equal(learn(1, "{pools: [{name: b}], services: [{address: 203.0.113.21, "
				  "port: 80, protocol: tcp, pool: b}]}"),
			 0);
	assert_int_equal(config->service_count, 2);
	hf_config_free(config);
}

static uint32_t count_pools_taken(const char *head, int pools, int slots)
{
	static char text[65536];
	size_t used = sprintf(text, "services: []\npools:\n");
	uint32_t count;

	for (int i = 0; i < pools; i++)
		used += sprintf(text + used, "- {name: p%d, table_size: %d}\n", i, slots);
	begin(head);
	assert_int_equal(learn(0, text), 0);
	count = config->pool_count;
	if (count < (uint32_t)pools)
		expect_fault("raise slots in service_file_limits");
	hf_config_free(config);
	return count;
}

static void tables_have_a_budget(void **state)
{
	(void)state;
	assert_int_equal(count_pools_taken(HEAD FILES, 100, 1048573), 10);
	assert_int_equal(count_pools_taken(HEAD FILES, 500, 65537), 500);
	assert_int_equal(count_pools_taken(HEAD FILES, 1000, 65537), 503);
	assert_int_equal(count_pools_taken(HEAD FILES LIMITS("slots: 100000000"), 1000, 65537),
			 1000);
	assert_int_equal(count_pools_taken(HEAD FILES LIMITS("slots: 1000"), 10, 251), 3);
}

/* The first file lists one of the node's tables, and a new pool. */
static bool has_room_beside(uint32_t tables, uint32_t file)
{
	struct hf_held_tables *held = calloc(1, sizeof(*held) + tables * sizeof(held->table[0]));
	bool has_room;

	for (; held->count < tables; held->count++) {
		held->table[held->count] = (struct hf_held_table){ .slots = 251, .file = file };
		sprintf(held->table[held->count].name, "p%u", held->count);
	}
	begin(HEAD FILES LIMITS("slots: 1000"));
	hf_table_budget_set_held(config, held);
	assert_int_equal(learn(0, "{services: [], pools: [{name: p3, table_size: 251}, "
				  "{name: new, table_size: 251}]}"),
			 0);
	assert_string_equal(config->pools[0].name, "p3");
	has_room = config->pool_count == 2;
	assert_int_equal(config->learned.waits_for_drains, !has_room);
	if (!has_room)
		expect_fault("until removed services have drained");
	hf_config_free(config);
	free(held);
	return has_room;
}

static void tables_that_drain_keep_only_new_pools_out(void **state)
{
	(void)state;
	assert_true(has_room_beside(6, 1));
	assert_false(has_room_beside(7, 1));
	assert_true(has_room_beside(7000, 2));
	assert_false(has_room_beside(8100, 2));
}

static void a_workers_lbhost_is_check_enough_for_passive_health(void **state)
{
	(void)state;
	begin(HEAD FILES "kubernetes: true\n");
	assert_int_equal(learn(0, WITH_POOL("name: other, passive: down")), 0);
	assert_int_equal(config->learned.fault_count, 0);
	assert_int_equal(config->pools[0].passive, HF_CONFIG_PASSIVE_DOWN);
	assert_int_equal(config->pools[0].check.type, HF_CONFIG_CHECK_LBHOST);
	hf_config_free(config);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(all_services_may_be_learned),
		cmocka_unit_test(a_wrong_entry_harms_no_other),
		cmocka_unit_test(the_earlier_file_wins),
		cmocka_unit_test(an_invalid_file_adds_nothing),
		cmocka_unit_test(nodes_keep_their_addresses),
		cmocka_unit_test(bgp_peers_keep_their_addresses),
		cmocka_unit_test(a_file_stays_within_its_addresses),
		cmocka_unit_test(tables_have_a_budget),
		cmocka_unit_test(tables_that_drain_keep_only_new_pools_out),
		cmocka_unit_test(a_workers_lbhost_is_check_enough_for_passive_health),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
