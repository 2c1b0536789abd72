// SPDX-License-Identifier: BSD-2-Clause
/* When a node takes the silence of its segment for its own deafness. */
#include "lbnode/announce/core/rx_check.h"
#include "tests/unit/unit.h"

#define SEGMENT 7

static const struct hf_address router = { { 1 }, 4 }, client = { { 50 }, 4 };
static const uint8_t holder_mac[6] = { 2, 21 }, other_mac[6] = { 2, 1 };
static struct hf_rx_check hearing;
static struct hf_ms now;
static uint32_t asked; /* the last neighbour's address */
static uint32_t calls;

static void call_all(void *context, uint32_t ifindex)
{
	(void)context;
	assert_int_equal(ifindex, SEGMENT);
	calls++;
}

static void ask(void *context, uint32_t ifindex, const struct hf_address *neighbour)
{
	(void)context;
	assert_int_equal(ifindex, SEGMENT);
	asked = neighbour->word[0];
}

static void hear(const struct hf_address *host, const uint8_t mac[6])
{
	hf_rx_check_on_frame(&hearing, SEGMENT, now);
	hf_rx_check_on_host_seen(&hearing, SEGMENT, host, mac, now);
}

static bool is_deaf_after(int ms)
{
	now.ms += ms;
	return hf_rx_check_seems_broken(&hearing, SEGMENT, holder_mac, now);
}

static uint32_t test_after(int ms)
{
	now.ms += ms;
	asked = 0;
	hf_rx_check_probe(&hearing, SEGMENT, now);
	return asked;
}

static int begin(void **state)
{
	(void)state;
	now = HF_MS(1000);
	hearing = (struct hf_rx_check){ .send_probe = ask, .ping_all_hosts = call_all };
	calls = 0;
	hf_rx_check_add_segment(&hearing, SEGMENT, &router);
	return 0;
}

static void a_node_is_deaf_for_as_long_as_all_are_silent(void **state)
{
	(void)state;
	hear(&router, other_mac);
	assert_true(is_deaf_after(3600000));
	hf_rx_check_on_frame(&hearing, SEGMENT, now);
	assert_false(is_deaf_after(0));
}

static void a_router_that_had_gone_before_proves_nothing(void **state)
{
	(void)state;
	hear(&router, other_mac);
	now.ms += 60000;
	hf_rx_check_on_frame(&hearing, SEGMENT, now);
	assert_false(is_deaf_after(100));
	hear(&client, other_mac); /* it may leave at any time */
	assert_false(is_deaf_after(100));
}

static void nor_does_another_address_of_the_holder(void **state)
{
	(void)state;
	hear(&router, holder_mac);
	assert_false(is_deaf_after(100));
}

static void at_its_start_a_node_waits_only_if_it_misses_another(void **state)
{
	(void)state;
	assert_false(is_deaf_after(100));
	hearing.is_peer_unreachable = true;
	assert_true(is_deaf_after(100));
}

static void another_host_is_asked_if_the_router_is_silent(void **state)
{
	(void)state;
	hear(&client, other_mac);
	assert_int_equal(test_after(1000), router.word[0]);
	hear(&router, other_mac);
	assert_int_equal(test_after(100), 0);
	assert_int_equal(test_after(1000), router.word[0]);
	assert_int_equal(test_after(1000), client.word[0]);
	assert_int_equal(test_after(1000), router.word[0]);
}

static void the_latest_hosts_are_asked_in_turn(void **state)
{
	(void)state;
	for (uint32_t host = 50; host <= 70; host++)
		for (int twice = 0; twice < 2; twice++)
			hear(&(struct hf_address){ { host }, 4 }, other_mac);
	for (uint32_t i = 0; i < 2 * HF_RX_CHECK_HOSTS_MAX; i++) {
		assert_int_equal(test_after(1000), router.word[0]);
		assert_int_equal(test_after(1000), 70 - i % HF_RX_CHECK_HOSTS_MAX);
	}
}

static void all_hosts_are_called_only_in_silence_and_rarely(void **state)
{
	(void)state;
	test_after(300);
	hear(&router, other_mac);
	test_after(300);
	assert_int_equal(calls, 0);
	test_after(300);
	assert_int_equal(calls, 1);
	for (int i = 0; i < 50; i++)
		test_after(300);
	assert_int_equal(calls, 2);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup(a_node_is_deaf_for_as_long_as_all_are_silent, begin),
		cmocka_unit_test_setup(a_router_that_had_gone_before_proves_nothing, begin),
		cmocka_unit_test_setup(nor_does_another_address_of_the_holder, begin),
		cmocka_unit_test_setup(at_its_start_a_node_waits_only_if_it_misses_another, begin),
		cmocka_unit_test_setup(another_host_is_asked_if_the_router_is_silent, begin),
		cmocka_unit_test_setup(the_latest_hosts_are_asked_in_turn, begin),
		cmocka_unit_test_setup(all_hosts_are_called_only_in_silence_and_rarely, begin),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
