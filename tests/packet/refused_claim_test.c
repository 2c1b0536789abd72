// SPDX-License-Identifier: BSD-2-Clause
/* Claims that are wrong, forged or too many change nothing at the node. */
#include <arpa/inet.h>
#include <sodium.h>
#include <string.h>
#include <unistd.h>

#include "tests/packet/talk.h"
#include "tests/packet/verdict.h"
#include "tests/unit/unit.h"

/* As the token is described in docs/internals/formats.md. */
static void make_token(uint32_t token[2], uint32_t window, uint64_t digest)
{
	uint8_t text[20] = { 1, 5 };
	const uint32_t self = htonl((uint32_t)SELF), epoch = htonl(window);

	memcpy(text + 4, &self, 4);
	memcpy(text + 8, &epoch, 4);
	memcpy(text + 12, &digest, 8);
	crypto_shorthash((unsigned char *)token, text, sizeof(text), talk_hop_key);
}

static uint32_t window_of(const uint32_t token[2], uint64_t digest)
{
	uint32_t made[2];

	for (uint32_t window = 0; window < 1 << 22; window++) {
		make_token(made, window, digest);
		if (memcmp(made, token, sizeof(made)) == 0)
			return window;
	}
	fail_msg("the token is not what it should be");
	return 0;
}

/* A claim of the flow in `f`, with the node's own token. */
static void good_claim(const struct frame *f)
{
	struct frame at;
	int fd = host_connect(4);

	talk_set_slots("b", "a");
	memset(talk.node.flows, 0, sizeof(*talk.node.flows) * talk.node.buckets);
	talk_guess(f, "b");
	talk_node_sends(f, B);
	assert_int_equal(talk_backend_gets(&at, verdict_out, verdict_length), XDP_PASS);
	talk_host_says();
	close(fd);
}

static void refuse(enum hf_counter why)
{
	struct frame f;

	talk_claim_frame(&f);
	expect_dropped(&talk.node, &f, why);
	talk_listen();
	assert_int_equal(talk.heard_count, 0);
}

static void tokens_are_for_one_flow_and_a_while(void **state)
{
	struct frame f;
	uint32_t window, good[2];

	(void)state;
	host_client_packet(&f, 4, HF_TCP_ACK);
	good_claim(&f);
	memcpy(good, talk.said.token, sizeof(good));
	window = window_of(good, harness_digest(&f));
	talk_node_hears();
	make_token(talk.said.token, window - 1, harness_digest(&f));
	talk_node_hears();
	make_token(talk.said.token, window - 2, harness_digest(&f));
	refuse(HF_COUNT_DROP_CLAIM_TOKEN);
	make_token(talk.said.token, window + 2, harness_digest(&f));
	refuse(HF_COUNT_DROP_CLAIM_TOKEN);
	for (int bit = 0; bit < 64; bit++) {
		memcpy(talk.said.token, good, sizeof(good));
		talk.said.token[bit / 32] ^= 1U << bit % 32;
		refuse(HF_COUNT_DROP_CLAIM_TOKEN);
	}
	/* Another flow's. */
	memcpy(talk.said.token, good, sizeof(good));
	talk.said.source_port ^= htons(1);
	refuse(HF_COUNT_DROP_CLAIM_TOKEN);
	talk.said.source_port ^= htons(1);
	talk.said.source[0] ^= 1;
	refuse(HF_COUNT_DROP_CLAIM_TOKEN);
}

static void claims_of_nothing_are_dropped(void **state)
{
	struct frame f, claim;
	struct hf_host_claim good;

	(void)state;
	host_client_packet(&f, 4, HF_TCP_ACK);
	good_claim(&f);
	good = talk.said;
	talk.said.family = 5;
	refuse(HF_COUNT_DROP_CLAIM);
	talk.said = good;
	talk.said.destination_port = htons(82); /* no service */
	refuse(HF_COUNT_DROP_CLAIM);
	talk.said.destination_port = htons(81); /* of a pool without a last chance */
	refuse(HF_COUNT_DROP_CLAIM);
	talk.said = good;
	talk_claim_frame(&claim);
	claim.bytes[14 + 28 + 4] = 2; /* version */
	expect_dropped(&talk.node, &claim, HF_COUNT_DROP_CLAIM);
	/* Another kind, or length: no claim, and from no node. */
	for (int i = 0; i < 2; i++) {
		talk_claim_frame(&claim);
		claim.bytes[14 + 28 + (i ? 0 : 5)]++;
		expect_dropped(&talk.node, &claim, HF_COUNT_DROP_TUNNEL);
	}
	talk_claim_frame(&claim);
	claim.length -= 4;
	claim.bytes[17] -= 4;
	claim.bytes[14 + 25] -= 4;
	frame_finish_ip(&claim);
	expect_dropped(&talk.node, &claim, HF_COUNT_DROP_TUNNEL);
	/* To somebody else. */
	inet_pton(AF_INET, "198.51.100.99", talk.said.node.word);
	talk_claim_frame(&claim);
	expect_passed(&talk.node, &claim);
	talk_listen();
	assert_int_equal(talk.heard_count, 0);
}

/* Nobody can turn a pin that this node is sure of, nor claim for whom it does not know. */
static void pins_that_are_sure_stay(void **state)
{
	const enum hf_pin_state states[] = { HF_PIN_ESTABLISHED, HF_PIN_EMBRYONIC, HF_PIN_CLOSING,
					     HF_PIN_RESET };
	struct hf_bucket *bucket;
	struct frame f;
	uint64_t digest, pin;
	__u64 *cell;

	(void)state;
	host_client_packet(&f, 4, HF_TCP_ACK);
	digest = harness_digest(&f);
	bucket = &talk.node.flows[hf_primary_bucket(digest, talk.node.buckets)];
	cell = &bucket->pin[hf_pin_tag(hf_pin(digest, 0, HF_PIN_NONE)) % HF_BUCKET_PINS];
	for (size_t i = 0; i < sizeof(states) / sizeof(states[0]); i++) {
		good_claim(&f);
		pin = hf_pin(digest, harness_backend_id(&talk.node, "p", "c"), states[i]);
		*cell = pin;
		talk_node_hears();
		assert_int_equal(*cell, pin);
		assert_int_equal(talk.counters[HF_SHARING_CLAIMS_REFUSED], i + 1);
	}
	good_claim(&f);
	inet_pton(AF_INET, "192.0.2.104", talk.said.own.word);
	pin = *cell;
	talk_node_hears();
	assert_int_equal(*cell, pin);
	assert_int_equal(talk.counters[HF_SHARING_CLAIMS_REFUSED], 5);
	assert_int_equal(talk.counters[HF_SHARING_FLOWS_CLAIMED], 0);
}

/* A token can be shown again while it is good: that costs a bounded number of look-ups. */
static void claims_are_limited(void **state)
{
	uint64_t began = verdict_us();
	struct frame f;

	(void)state;
	host_client_packet(&f, 4, HF_TCP_ACK);
	good_claim(&f);
	talk_claim_frame(&f);
	for (int i = 0; i < 1000; i++)
		assert_int_equal(verdict_run(&talk.node, &f), XDP_DROP);
	expect_limited(harness_counter(&talk.node, HF_COUNT_CLAIMS), 100, 1000, began);
	assert_int_equal(harness_counter(&talk.node, HF_COUNT_CLAIMS) +
				 harness_counter(&talk.node, HF_COUNT_DROP_CLAIM),
			 1000);
}

int main(void)
{
#define T(name) cmocka_unit_test_setup_teardown(name, talk_begin, talk_end)
	const struct CMUnitTest tests[] = {
		T(tokens_are_for_one_flow_and_a_while),
		T(claims_of_nothing_are_dropped),
		T(pins_that_are_sure_stay),
		T(claims_are_limited),
	};

	return sodium_init() < 0 || cmocka_run_group_tests(tests, host_begin, host_end);
}
