// SPDX-License-Identifier: BSD-2-Clause
/* When a full flow table is a flood's, and where that comes from. */
#include <arpa/inet.h>

#include "lbnode/flows/core/flood.h"
#include "tests/unit/unit.h"

#define ROOM 1500000

static struct hf_flood flood;
static uint64_t begun;
static int64_t now;

static int reset(void **state)
{
	(void)state;
	flood = (struct hf_flood){ 0 };
	begun = 0;
	now = 1000;
	return 0;
}

/* So many connections begin each second, for a while. */
static void pass(int seconds, uint64_t each, uint64_t unproven, uint64_t closing)
{
	struct hf_sweep_counts counts = { .unproven = unproven };

	counts.state[HF_PIN_CLOSING] = closing;
	for (int i = 0; i < seconds; i++) {
		now += 1000;
		begun += each;
		hf_flood_update(&flood, &counts, ROOM, begun, HF_MS(now));
	}
}

static void handshakes_without_a_client_are_a_flood(void **state)
{
	(void)state;
	pass(10, 100, 1000, 500);
	assert_int_equal(flood.connections, 0);
	pass(60, 12000, 700000, 2000);
	assert_int_equal(flood.connections, 700000);
	/* It is over, and its pins are left. */
	pass(700, 100, 700000, 500);
	assert_int_equal(flood.connections, 0);
}

static void many_clients_are_none(void **state)
{
	(void)state;
	/* Each asks once, and its connection is closed a minute later. */
	pass(1000, 10000, 700000, 600000);
	assert_int_equal(flood.connections, 0);
	/* Hundreds of thousands that log in and wait for hours. */
	reset(NULL);
	pass(1000, 100, 700000, 100);
	assert_int_equal(flood.connections, 0);
}

static void sample(const char *const *networks, uint32_t network_count, uint32_t of_clients)
{
	struct hf_cached_flow flows[HF_FLOOD_SAMPLE];
	struct hf_address source;

	for (uint32_t i = 0; i < HF_FLOOD_SAMPLE; i++) {
		hf_address_parse(networks[i % network_count], &source);
		source.word[source.family == 4 ? 0 : 3] |= htonl(i % 251);
		if (i < of_clients)
			source = (struct hf_address){ { htonl(0x0a000000 + (i << 8)) }, 4 };
		flows[i] = (struct hf_cached_flow){
			.source = { (uint64_t)source.word[1] << 32 | source.word[0],
				    (uint64_t)source.word[3] << 32 | source.word[2] },
			.family = source.family,
		};
	}
	hf_flood_find_sources(&flood, flows, HF_FLOOD_SAMPLE);
}

static void few_networks_are_named(void **state)
{
	const char *const networks[] = { "192.0.2.0", "2001:db8:1::", "198.51.100.0",
					 "203.0.113.0" };
	char text[HF_ADDRESS_TEXT];

	(void)state;
	sample(networks, 2, 40);
	assert_int_equal(flood.source_count, 2);
	assert_string_equal(hf_prefix_format(&flood.source[0], text), "192.0.2.0/24");
	assert_string_equal(hf_prefix_format(&flood.source[1], text), "2001:db8:1::/64");
	sample(networks, 4, 0);
	assert_int_equal(flood.source_count, 0);
	sample(networks, 1, HF_FLOOD_SAMPLE / 2);
	assert_int_equal(flood.source_count, 0);
	hf_flood_find_sources(&flood, NULL, 0);
	assert_int_equal(flood.source_count, 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup(handshakes_without_a_client_are_a_flood, reset),
		cmocka_unit_test_setup(many_clients_are_none, reset),
		cmocka_unit_test_setup(few_networks_are_named, reset),
	};

	return cmocka_run_group_tests_name("flood of flows", tests, NULL, NULL);
}
