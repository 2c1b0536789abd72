// SPDX-License-Identifier: BSD-2-Clause
/* From DNS answers to members and their weights. */
#include <stdio.h>
#include <string.h>

#include "lbnode/discovery/dns_targets.h"
#include "syncd/core/random.h"
#include "tests/unit/unit.h"

static struct hf_dns_targets targets;
static uint8_t message[UINT16_MAX];
static int length;

static void begin_message(void)
{
	memset(message, 0, NS_HFIXEDSZ);
	length = NS_HFIXEDSZ;
}

static void add_record(uint8_t type, const uint8_t *data, uint8_t size)
{
	const uint8_t head[] = { 0, 0, type, 0, 1, 0, 0, 0, 60, 0, size };

	memcpy(mempcpy(message + length, head, sizeof(head)), data, size);
	length += (int)sizeof(head) + size;
	ns_put16(ns_get16(message + 6) + 1, message + 6);
}

static void read_two_targets(uint16_t first, uint16_t second)
{
	begin_message();
	add_record(ns_t_srv, (uint8_t[]){ 0, 0, second >> 8, second, 0, 80, 1, 'b', 0 }, 9);
	add_record(ns_t_srv, (uint8_t[]){ 0, 0, first >> 8, first, 0, 80, 1, 'a', 0 }, 9);
	assert_int_equal(hf_dns_targets_parse_srv(&targets, message, length), 0);
	targets.target[0].addresses[HF_DNS_IPV4].is_query_pending =
		targets.target[1].addresses[HF_DNS_IPV4].is_query_pending = true;
}

/* They begin at 10.TARGET.0.0, or at the IPv6 address with the same first bytes. */
static void read_addresses(uint8_t target, enum hf_dns_family family, int count)
{
	begin_message();
	for (int i = 0; i < count; i++)
		add_record(hf_dns_record_type(family), (uint8_t[16]){ 10, target, i >> 8, i },
			   family ? 16 : 4);
	assert_int_equal(hf_dns_targets_parse_addresses(&targets, target, family, message, length),
			 0);
}

static const char *list_weights(void)
{
	struct hf_endpoint_list members = { NULL, 0 };
	static char text[128];
	int used = 0;

	assert_int_equal(hf_dns_targets_to_members(&targets, &members), 0);
	for (uint32_t i = 0; i < members.count; i++)
		used += snprintf(text + used, sizeof(text) - used, " %u", members.member[i].weight);
	hf_endpoint_list_clear(&members);
	return text + 1;
}

/* The second target has one address. */
static const char *share(uint16_t first, int ipv4, int ipv6, uint16_t second)
{
	read_two_targets(first, second);
	read_addresses(0, HF_DNS_IPV4, ipv4);
	read_addresses(0, HF_DNS_IPV6, ipv6);
	read_addresses(1, HF_DNS_IPV4, 1);
	return list_weights();
}

static void addresses_share_the_weight_of_their_target(void **state)
{
	struct hf_endpoint_list members = { NULL, 0 };

	(void)state;
	assert_string_equal(share(10, 1, 0, 30), "10 30");
	assert_string_equal(share(10, 1, 1, 10), "5 5 10");
	assert_string_equal(share(0, 2, 1, 0), "1 1 1 3");
	assert_string_equal(share(100, 3, 0, 100), "33 33 33 100");
	assert_string_equal(share(1, 3, 0, 65535), "1 1 1 65535");
	assert_int_equal(hf_dns_targets_set_name(&targets, "web"), 0);
	read_addresses(0, HF_DNS_IPV4, 2);
	assert_string_equal(list_weights(), "100 100");
	read_addresses(0, HF_DNS_IPV4, HF_DNS_MEMBERS_MAX + 1);
	assert_int_equal(hf_dns_targets_to_members(&targets, &members), 0);
	assert_true(members.count == HF_DNS_MEMBERS_MAX && targets.is_truncated);
	hf_endpoint_list_clear(&members);
	hf_dns_targets_clear(&targets);
}

static void members_stay_until_an_answer_removes_them(void **state)
{
	(void)state;
	hf_endpoint_list_parse("10.0.0.0\n10.9.0.0\n", &targets.last_known, NULL, 0);
	read_two_targets(1, 2);
	read_addresses(0, HF_DNS_IPV4, 1);
	assert_string_equal(list_weights(), "1 100");
	read_addresses(1, HF_DNS_IPV4, 1);
	assert_string_equal(list_weights(), "1 2");
	read_two_targets(3, 4);
	assert_string_equal(list_weights(), "3 4");
	read_addresses(0, HF_DNS_IPV4, 0);
	assert_string_equal(list_weights(), "4");
	hf_dns_targets_clear(&targets);
}

static void damaged_answers_give_only_valid_members(void **state)
{
	struct hf_endpoint_list members = { NULL, 0 };
	struct hf_random random;

	(void)state;
	hf_random_seed(&random, 1);
	for (int i = 0; i < 20000; i++) {
		read_two_targets(1, 2);
		add_record(ns_t_a, (uint8_t[]){ 10, 0, 0, 1 }, 4);
		for (int n = 0; n < 2; n++)
			message[hf_random_below(&random, length)] = hf_random_below(&random, 256);
		hf_dns_targets_parse_addresses(&targets, i % 2, HF_DNS_IPV4, message, length);
		hf_dns_targets_parse_srv(&targets, message, length);
		hf_dns_targets_to_members(&targets, &members);
		for (uint32_t m = 0; m < members.count; m++) {
			assert_in_range(members.member[m].weight, 1, UINT16_MAX);
			assert_true(hf_address_is_routable(&members.member[m].address));
		}
	}
	hf_endpoint_list_clear(&members);
	hf_dns_targets_clear(&targets);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(addresses_share_the_weight_of_their_target),
		cmocka_unit_test(members_stay_until_an_answer_removes_them),
		cmocka_unit_test(damaged_answers_give_only_valid_members),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
