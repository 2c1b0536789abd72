// SPDX-License-Identifier: BSD-2-Clause
/* Sums of clients over nodes: what is exact, what is a bound, and what is only noise. */
#include <stdlib.h>

#include "lbctl/client/client_sums.h"
#include "tests/unit/unit.h"

struct load {
	Holdfast__ClientLoad message;
	Holdfast__Tally packets, *tallies[1];
	uint8_t address[4];
};

static struct answer {
	Holdfast__Clients message;
	Holdfast__ClientLoad *clients[4];
	struct load loads[4], unlisted;
} answers[2];

static const Holdfast__Clients *const messages[] = { &answers[0].message, &answers[1].message };
static struct hf_client_sums sums;

static Holdfast__ClientLoad *init_load(struct load *load, uint64_t count, uint64_t missed,
				       uint64_t deviation)
{
	holdfast__client_load__init(&load->message);
	load->packets =
		(Holdfast__Tally){ .count = count, .missed = missed, .deviation = deviation };
	load->tallies[0] = &load->packets;
	load->message.tallies = load->tallies;
	load->message.n_tallies = 1;
	return &load->message;
}

static void add_client(struct answer *a, uint8_t client, uint64_t count, uint64_t missed,
		       uint64_t deviation)
{
	struct load *load = &a->loads[a->message.n_clients];

	a->clients[a->message.n_clients++] = init_load(load, count, missed, deviation);
	load->address[3] = client;
	load->message.address = (ProtobufCBinaryData){ sizeof(load->address), load->address };
}

static int reset(void **state)
{
	(void)state;
	for (int i = 0; i < 2; i++) {
		holdfast__clients__init(&answers[i].message);
		answers[i].message.clients = answers[i].clients;
	}
	return 0;
}

static int free_sums(void **state)
{
	(void)state;
	free(sums.list);
	return 0;
}

static void expect_client(uint32_t place, uint8_t client, uint64_t count, uint64_t margin)
{
	const struct hf_client_sum *sum = &sums.list[place];

	assert_int_equal(((const uint8_t *)sum->address.word)[3], client);
	assert_int_equal(sum->tally[HF_MEASURE_PACKETS].count, count);
	assert_int_equal(hf_tally_margin(&sum->tally[HF_MEASURE_PACKETS]), margin);
}

static void a_client_of_several_nodes_is_added_up(void **state)
{
	(void)state;
	add_client(&answers[0], 1, 50, 0, 0);
	add_client(&answers[0], 2, 30, 0, 0);
	add_client(&answers[1], 2, 40, 0, 0);
	sums = hf_sum_clients(messages, 2, HF_MEASURE_PACKETS);
	assert_int_equal(sums.count, 2);
	expect_client(0, 2, 70, 0);
	expect_client(1, 1, 50, 0);
}

static void a_node_that_does_not_list_a_client_widens_its_margin(void **state)
{
	(void)state;
	answers[1].message.unlisted = init_load(&answers[1].unlisted, 0, 80, 0);
	add_client(&answers[0], 1, 50, 0, 0);
	add_client(&answers[1], 2, 400, 5, 0);
	sums = hf_sum_clients(messages, 2, HF_MEASURE_PACKETS);
	expect_client(0, 2, 400, 5);
	expect_client(1, 1, 50, 80);
}

static void noise_is_left_out(void **state)
{
	(void)state;
	add_client(&answers[0], 1, 64, 0, 90);
	add_client(&answers[0], 2, 1, 20, 0);
	add_client(&answers[0], 3, 500, 0, 30);
	add_client(&answers[1], 3, 500, 0, 40);
	sums = hf_sum_clients(messages, 2, HF_MEASURE_PACKETS);
	assert_int_equal(sums.count, 1);
	expect_client(0, 3, 1000, 100);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, reset, free_sums)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(a_client_of_several_nodes_is_added_up),
		TEST(a_node_that_does_not_list_a_client_widens_its_margin),
		TEST(noise_is_left_out),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
