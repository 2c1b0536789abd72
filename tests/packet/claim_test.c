// SPDX-License-Identifier: BSD-2-Clause
/*
 * Claims, through the real programs of both sides: a node guesses, the backend that has the
 * connection says so, and the node's pin is right from then on (docs/internals/connections.md).
 */
#include <netinet/in.h>
#include <sodium.h>
#include <string.h>
#include <unistd.h>

#include "lib/packet/envelope.h"
#include "tests/packet/talk.h"
#include "tests/packet/verdict.h"
#include "tests/unit/unit.h"

/* Never recorded: its node died, and its slot changed from A to B. Its packets come to B, which
 * sends them on to A, which says so. When the slot changes once more, they still come to A. */
static void a_guess_that_was_wrong_is_put_right(void **state)
{
	struct frame f, at;
	int fd;

	(void)state;
	for (int family = 4; family <= 6; family += 2) {
		talk.exported_count = 0;
		talk_set_slots("b", "a");
		host_client_packet(&f, family, HF_TCP_ACK);
		talk_guess(&f, "b");
		talk_node_sends(&f, B);
		assert_int_equal(talk.sent.option_words, 5);
		assert_memory_equal(talk.sent.option, "\x01\x03\x17\xc0", 4);
		assert_int_equal(talk_backend_gets(&at, verdict_out, verdict_length), XDP_TX);
		talk_host_says_nothing();
		fd = host_connect(family);
		assert_int_equal(talk_backend_gets(&at, host_out, host_out_length), XDP_PASS);
		assert_memory_equal(host_out + 14, f.bytes + f.l3, f.length - f.l3);
		talk_host_says();
		close(fd);
		talk_node_hears();
		assert_int_equal(harness_counter(&talk.node, HF_COUNT_CLAIMS), family / 2 - 1);
		assert_int_equal(talk.counters[HF_SHARING_FLOWS_CLAIMED], family / 2 - 1);
		/* It is an exception: the owners know of it at once. */
		assert_int_equal(talk.exported_count, 1);
		assert_int_equal(talk.exported.backend, harness_backend_id(&talk.node, "p", "a"));
		assert_int_equal(hf_record_flow_hash(&talk.exported),
				 harness_digest(&f) & HF_FLOW_HASH_MASK);
		assert_int_equal(talk.exported_age.tenths, 0);
		talk_set_slots("c", "b");
		talk_node_sends(&f, A);
		assert_int_equal(talk.sent.option_words, 0);
	}
}

/* What still breaks, and nothing else: no packet came between the two changes. */
static void a_guess_that_nobody_spoke_of_stays_wrong(void **state)
{
	struct frame f;

	(void)state;
	talk_set_slots("b", "a");
	host_client_packet(&f, 4, HF_TCP_ACK);
	talk_guess(&f, "b");
	talk_set_slots("c", "b");
	talk_node_sends(&f, B);
	/* The last chance is C: A is not remembered. */
	assert_memory_equal(talk.sent.option + 8, "\xc0\x00\x02\x67", 4);
}

/* The first of the two has it: the guess was right, and is sure now. */
static void a_guess_that_was_right_becomes_sure(void **state)
{
	struct frame f, at;
	int fd;

	(void)state;
	talk_set_slots("b", "a");
	host_client_packet(&f, 4, HF_TCP_ACK);
	talk_guess(&f, "b");
	talk_node_sends(&f, B);
	fd = host_connect(4);
	assert_int_equal(talk_backend_gets(&at, verdict_out, verdict_length), XDP_PASS);
	talk_host_says();
	close(fd);
	talk_node_hears();
	assert_int_equal(talk.counters[HF_SHARING_FLOWS_CLAIMED], 1);
	talk_node_sends(&f, B);
	assert_int_equal(talk.sent.option_words, 0);
	talk_set_slots("a", "c");
	talk_node_sends(&f, B);
}

/* Between nodes: the one that was asked hears the claim, though it has no pin. */
static void a_node_that_was_asked_keeps_the_flow_for_others(void **state)
{
	struct frame f, at;
	int fd = host_connect(4);

	(void)state;
	talk_set_slots("b", "a");
	host_client_packet(&f, 4, HF_TCP_ACK);
	/* Nobody else is there to be asked: without a guess. */
	talk_node_sends(&f, B);
	memset(talk.node.flows, 0, sizeof(*talk.node.flows) * talk.node.buckets);
	assert_int_equal(talk_backend_gets(&at, verdict_out, verdict_length), XDP_PASS);
	talk_host_says();
	close(fd);
	talk_node_hears();
	assert_int_equal(talk.exported_count, 1);
	assert_int_equal(talk.exported.backend, harness_backend_id(&talk.node, "p", "b"));
	talk_set_slots("c", "a");
	talk_node_sends(&f, B);
}

/* A backend whose tunnel is over IPv6, both as the choice and as the other one. */
static void tunnels_over_ipv6(void **state)
{
	struct frame f, at;
	int fd;

	(void)state;
	for (int i = 0; i < 2; i++) {
		talk_set_slots(i ? "b" : "a6", i ? "a6" : "b");
		host_client_packet(&f, 4, HF_TCP_ACK);
		memset(talk.node.flows, 0, sizeof(*talk.node.flows) * talk.node.buckets);
		talk_guess(&f, i ? "b" : "a6");
		talk_node_sends(&f, i ? B : BACKEND6);
		assert_int_equal(talk.sent.option_words, i ? 11 : 5);
		if (i) {
			assert_int_equal(talk_backend_gets(&at, verdict_out, verdict_length),
					 XDP_TX);
			memcpy(verdict_out, host_out, verdict_length = host_out_length);
		}
		fd = host_connect(4);
		assert_int_equal(talk_backend_gets(&at, verdict_out, verdict_length), XDP_PASS);
		close(fd);
		talk_host_says();
		assert_int_equal(talk.said.own.family, 6);
		talk_node_hears();
		assert_int_equal(talk.counters[HF_SHARING_FLOWS_CLAIMED], i + 1);
		talk_set_slots("c", "b");
		talk_node_sends(&f, BACKEND6);
	}
}

/* An lbhost that has not said that it may be asked may be an old one, which would not read the
 * name behind which a question stands. One that may be asked says so when it is not. */
static void nobody_is_asked_who_has_not_said_that_it_may(void **state)
{
	struct hf_address b = talk_address(B);
	struct frame f, at;

	(void)state;
	talk_set_slots("b", "a");
	host_client_packet(&f, 4, HF_TCP_ACK);
	talk_guess(&f, "b");
	talk_node_sends(&f, B);
	assert_int_equal(talk.sent.option_words, 3);
	assert_int_equal(talk.sent.option[1], 2);
	/* It goes on to A without a question, too; and B speaks. */
	assert_int_equal(talk_backend_gets(&at, verdict_out, verdict_length), XDP_TX);
	assert_null(outer_decode(host_out, host_out_length, &talk.sent));
	assert_int_equal(talk.sent.option_words, 0);
	talk_host_says();
	talk_claim_frame(&at);
	assert_int_equal(verdict_run(&talk.node, &at), XDP_DROP);
	talk_listen();
	assert_int_equal(talk.heard_count, 1);
	assert_true(talk.heard.flow_hash == 0 && talk.heard.port == htons(6080) &&
		    talk.heard.family == 4);
	assert_memory_equal(talk.heard.address, b.word, 4);
	assert_int_equal(harness_counter(&talk.node, HF_COUNT_CLAIMS), 1);
	/* Which is the agent's to note. */
	harness_let_answer(&talk.node);
	talk_node_sends(&f, B);
	assert_int_equal(talk.sent.option_words, 5);
}

/* Where it fits only without the question, or without the name, it goes without. */
static void what_does_not_fit_is_left_out(void **state)
{
	const struct {
		size_t payload;
		int words;
	} cases[] = { { 1408, 5 }, { 1409, 3 }, { 1416, 3 }, { 1417, 0 }, { 1428, 0 } };
	struct frame f;

	(void)state;
	talk_set_slots("b", "a");
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		frame_flow(&f, IPPROTO_TCP, CLIENT4, 2000, VIP4, 80, HF_TCP_ACK, cases[i].payload);
		memset(talk.node.flows, 0, sizeof(*talk.node.flows) * talk.node.buckets);
		talk_guess(&f, "b");
		talk_node_sends(&f, B);
		assert_int_equal(talk.sent.option_words, cases[i].words);
		if (cases[i].words)
			assert_int_equal(talk.sent.option[1], cases[i].words == 5 ? 3 : 2);
	}
}

static void no_more_than_one_claim_for_many_packets(void **state)
{
	struct frame f, at;
	int fd = host_connect(4);

	(void)state;
	talk_set_slots("b", "a");
	host_client_packet(&f, 4, HF_TCP_ACK);
	talk_guess(&f, "b");
	talk_node_sends(&f, B);
	assert_int_equal(talk_backend_gets(&at, verdict_out, verdict_length), XDP_PASS);
	talk_host_says();
	for (int i = 0; i < 3; i++)
		assert_int_equal(host_inward(&at), XDP_PASS);
	talk_host_says_nothing();
	usleep(270000);
	assert_int_equal(host_inward(&at), XDP_PASS);
	talk_host_says();
	close(fd);
}

/* Nothing of a connection that begins, ends, or is not there. */
static void nothing_is_claimed_that_does_not_live(void **state)
{
	const uint8_t flags[] = { HF_TCP_SYN, HF_TCP_RST, HF_TCP_RST | HF_TCP_ACK };
	struct frame f, at;
	int fd = host_connect(4);

	(void)state;
	talk_set_slots("b", "a");
	for (size_t i = 0; i < sizeof(flags); i++) {
		host_client_packet(&f, 4, HF_TCP_ACK);
		memset(talk.node.flows, 0, sizeof(*talk.node.flows) * talk.node.buckets);
		talk_guess(&f, "b");
		talk_node_sends(&f, B);
		frame_take(&at, verdict_out, verdict_length);
		host_client_packet(&f, 4, flags[i]);
		memcpy(at.bytes + at.length - (f.length - f.l3), f.bytes + f.l3, f.length - f.l3);
		talk_forget_claims();
		assert_int_equal(host_inward(&at), XDP_PASS);
		talk_host_says_nothing();
	}
	close(fd);
}

int main(void)
{
#define T(name) cmocka_unit_test_setup_teardown(name, talk_begin, talk_end)
	const struct CMUnitTest tests[] = {
		T(a_guess_that_was_wrong_is_put_right),
		T(a_guess_that_nobody_spoke_of_stays_wrong),
		T(a_guess_that_was_right_becomes_sure),
		T(a_node_that_was_asked_keeps_the_flow_for_others),
		T(tunnels_over_ipv6),
		cmocka_unit_test_setup_teardown(nobody_is_asked_who_has_not_said_that_it_may,
						talk_begin_unasked, talk_end),
		T(what_does_not_fit_is_left_out),
		T(no_more_than_one_claim_for_many_packets),
		T(nothing_is_claimed_that_does_not_live),
	};

	return cmocka_run_group_tests_name("claim", tests, host_begin, host_end);
}
