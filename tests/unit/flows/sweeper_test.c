// SPDX-License-Identifier: BSD-2-Clause
#include <stdlib.h>
#include <string.h>

#include "lbnode/flows/core/sweeper.h"
#include "tests/unit/unit.h"

#define BUCKETS 1000

static struct hf_bucket *buckets;
static struct hf_sweeper sweeper;
static int64_t now;
static bool are_guesses_doubtful;

static int begin(void **state)
{
	(void)state;
	buckets = aligned_alloc(64, BUCKETS * sizeof(*buckets));
	memset(buckets, 0, BUCKETS * sizeof(*buckets));
	memset(&sweeper, 0, sizeof(sweeper));
	now = 1000000;
	hf_sweeper_init(&sweeper, buckets, BUCKETS, HF_MS(now));
	for (int s = 0; s < HF_SWEEP_TIMEOUT_KINDS; s++)
		sweeper.timeout[s] = HF_MS(60000);
	return 0;
}

static int end(void **state)
{
	(void)state;
	free(buckets);
	return 0;
}

static bool id_66_is_gone(void *context, uint16_t id)
{
	(void)context;
	return id == 66;
}

static bool is_doubtful(void *context, uint64_t digest, uint16_t backend)
{
	(void)context;
	(void)digest;
	(void)backend;
	return are_guesses_doubtful;
}

static const struct hf_sweep_callbacks view = { .is_backend_gone = id_66_is_gone,
						.must_stay_tentative = is_doubtful };

/* Sweeps whole passes, in their real slices, for `ms` milliseconds. */
static void sweep_for(int64_t ms)
{
	const int64_t slice = HF_SWEEP_PASS_MS / HF_SWEEP_SLICES, until = now + ms;
	bool ended = true;

	while (now < until || !ended) {
		now += slice;
		ended = hf_sweeper_sweep_slice(&sweeper, HF_MS(now), &view);
	}
}

static __u64 *put(int bucket, enum hf_pin_state state, uint16_t backend)
{
	buckets[bucket].pin[3] = hf_pin((uint64_t)bucket << 30, backend, state);
	return &buckets[bucket].pin[3];
}

/* One whose packets have come in two different sweeps. */
static __u64 *put_firm(int bucket, enum hf_pin_state state)
{
	__u64 *pin = put(bucket, state, 1);

	*pin &= ~HF_PIN_IDLE_MASK;
	return pin;
}

/* What the data plane does with a packet of the flow. */
static void packet(__u64 *pin)
{
	*pin = hf_pin_after_packet(*pin, HF_TCP_ACK);
}

static void idle_pins_live_as_long_as_their_timeout(void **state)
{
	__u64 *established = put_firm(5, HF_PIN_ESTABLISHED), *half = put(6, HF_PIN_EMBRYONIC, 1);

	(void)state;
	sweep_for(58000);
	assert_int_not_equal(*established, 0);
	assert_int_not_equal(*half, 0);
	/* Up to two steps later, and the time of a pass. */
	sweep_for(60000 * 2 / 12 + 3 * HF_SWEEP_PASS_MS);
	assert_int_equal(*half, 0);
	sweep_for(60000 * 2 / 5 - 60000 * 2 / 12);
	assert_int_equal(*established, 0);
}

static void a_list_may_take_half_of_what_the_others_leave(void **state)
{
	const uint32_t planned = hf_sweeper_capacity(&sweeper) * 2 / 3;

	(void)state;
	for (uint32_t i = 1; i <= 100; i++)
		put_firm(i, HF_PIN_ESTABLISHED);
	for (uint32_t i = 101; i <= 200; i++)
		put(i, HF_PIN_EMBRYONIC, 3); /* a flood's */
	sweep_for(HF_SWEEP_PASS_MS);
	assert_int_equal(hf_sweeper_list_quota(&sweeper, 1), planned / 2);
	assert_int_equal(hf_sweeper_list_quota(&sweeper, 2), (planned - 100) / 2);
	hf_sweeper_count_added(&sweeper, 1000);
	assert_int_equal(hf_sweeper_list_quota(&sweeper, 2), (planned - 1100) / 2);
	hf_sweeper_count_added(&sweeper, planned);
	assert_int_equal(hf_sweeper_list_quota(&sweeper, 2), planned / 256);
}

static void long_and_short_timeouts(void **state)
{
	__u64 *established = put_firm(1, HF_PIN_ESTABLISHED), *closing = put(2, HF_PIN_CLOSING, 1);

	(void)state;
	sweeper.timeout[HF_PIN_ESTABLISHED] = HF_MS(7200000);
	sweeper.timeout[HF_PIN_CLOSING] = HF_MS(1000);
	sweep_for(6000);
	assert_int_equal(*closing, 0);
	sweep_for(7190000);
	assert_int_not_equal(*established, 0);
	sweep_for(7200000 * 2 / 5 + 20000);
	assert_int_equal(*established, 0);
}

static void packets_keep_a_pin(void **state)
{
	__u64 *pin = put(5, HF_PIN_ESTABLISHED, 1);

	(void)state;
	for (int i = 0; i < 100; i++) {
		sweep_for(30000);
		packet(pin);
		assert_int_equal(hf_pin_state(*pin), HF_PIN_ESTABLISHED);
	}
}

static void only_what_lives_is_confirmed(void **state)
{
	__u64 *adopted = put(5, HF_PIN_TENTATIVE, 1), *flood = put(6, HF_PIN_TENTATIVE, 1);
	__u64 *udp = put(7, HF_PIN_UDP_NEW, 1);

	(void)state;
	/* Packets at once prove nothing: a flood sends two as easily as one. */
	packet(flood);
	packet(flood);
	sweep_for(20000);
	assert_int_equal(hf_pin_state(*flood), HF_PIN_TENTATIVE);
	packet(adopted);
	packet(udp);
	sweep_for(4000);
	assert_int_equal(hf_pin_state(*adopted), HF_PIN_ESTABLISHED);
	assert_int_equal(hf_pin_state(*udp), HF_PIN_UDP);
}

/* Its backend may have been out of reach, and so could not return them. */
static void packets_of_a_doubtful_guess_prove_nothing(void **state)
{
	__u64 *guess = put(5, HF_PIN_TENTATIVE, 1);

	(void)state;
	are_guesses_doubtful = true;
	sweep_for(1000);
	packet(guess);
	sweep_for(1000);
	are_guesses_doubtful = false;
	sweep_for(2000);
	assert_int_equal(hf_pin_state(*guess), HF_PIN_TENTATIVE);
	packet(guess);
	sweep_for(1000);
	assert_int_equal(hf_pin_state(*guess), HF_PIN_ESTABLISHED);
}

/* A SYN and an ACK need no client, however late the ACK comes. Nor is a pin firm by its age. */
static void a_handshake_makes_no_firm_pin(void **state)
{
	__u64 *quick = put(5, HF_PIN_EMBRYONIC, 1), *slow = put(6, HF_PIN_EMBRYONIC, 1);

	(void)state;
	packet(quick);
	sweep_for(20000);
	packet(slow);
	packet(slow);
	for (int i = 0; i < 50; i++) {
		sweep_for(1000);
		assert_false(hf_pin_is_assured(*quick) || hf_pin_is_assured(*slow));
	}
	assert_int_equal(sweeper.last.unproven, 2);
	packet(quick);
	for (int i = 0; i < 10; i++) {
		assert_true(hf_pin_is_assured(*quick));
		sweep_for(1000);
	}
	assert_int_equal(sweeper.last.unproven, 1);
}

/* One may have logged in within a second, and say nothing for an hour. */
static void weak_pins_go_early_only_where_it_is_crowded(void **state)
{
	__u64 *weak = put(5, HF_PIN_ESTABLISHED, 1), *firm = put_firm(6, HF_PIN_ESTABLISHED);

	(void)state;
	sweeper.timeout[HF_PIN_ESTABLISHED] = HF_MS(7200000);
	sweep_for(7190000);
	assert_int_not_equal(*weak, 0);
	packet(firm);
	put(5, HF_PIN_ESTABLISHED, 1);
	for (int i = 0; i < BUCKETS; i++)
		for (int j = 4; j < HF_BUCKET_PINS + 2; j++)
			buckets[i].pin[j % HF_BUCKET_PINS] = hf_pin(i, 1, HF_PIN_UDP);
	sweeper.timeout[HF_PIN_UDP] = HF_MS(0);
	sweep_for(2000);
	assert_true(hf_sweeper_is_under_pressure(&sweeper));
	sweep_for(57000);
	assert_int_not_equal(*weak, 0);
	sweep_for(60000);
	assert_int_equal(*weak, 0);
	assert_int_not_equal(*firm, 0);
}

/* However rarely a flow speaks, and long its timeout: keepalives come every two hours. */
static void rare_speakers_are_confirmed(void **state)
{
	__u64 *pin = put(5, HF_PIN_TENTATIVE, 1);

	(void)state;
	sweeper.timeout[HF_PIN_TENTATIVE] = HF_MS(14400000);
	sweep_for(2000);
	packet(pin);
	sweep_for(4000);
	assert_int_equal(hf_pin_state(*pin), HF_PIN_ESTABLISHED);
}

/* An agent that was stopped, or a clock that jumped, ages nothing by more than two passes. */
static void a_pause_takes_no_pin(void **state)
{
	__u64 *pin = put(5, HF_PIN_ESTABLISHED, 1);

	(void)state;
	sweep_for(2000);
	now += 86400000;
	sweep_for(2000);
	assert_int_not_equal(*pin, 0);
}

static void pins_of_a_backend_that_is_gone_go(void **state)
{
	__u64 *gone = put(5, HF_PIN_ESTABLISHED, 66), *stays = put(6, HF_PIN_ESTABLISHED, 65);

	(void)state;
	sweep_for(2000);
	assert_int_equal(*gone, 0);
	assert_int_not_equal(*stays, 0);
}

static void pins_are_counted(void **state)
{
	(void)state;
	for (int i = 0; i < BUCKETS; i++)
		put(i, i % 2 ? HF_PIN_ESTABLISHED : HF_PIN_UDP, i % 10);
	sweep_for(2000);
	assert_int_equal(sweeper.last.state[HF_PIN_ESTABLISHED], BUCKETS / 2);
	assert_int_equal(sweeper.last.state[HF_PIN_UDP], BUCKETS / 2);
	assert_int_equal(sweeper.last.backend[7], BUCKETS / 10);
}

static void a_sweep_reaches_every_pin(void **state)
{
	(void)state;
	for (int i = 0; i < BUCKETS; i++)
		for (int j = 0; j < HF_BUCKET_PINS; j++)
			buckets[i].pin[j] = hf_pin(i, 66, HF_PIN_ESTABLISHED);
	sweep_for(2000);
	for (int i = 0; i < BUCKETS; i++)
		for (int j = 0; j < HF_BUCKET_PINS; j++)
			assert_int_equal(buckets[i].pin[j], 0);
}

#define T(f) cmocka_unit_test_setup_teardown(f, begin, end)

int main(void)
{
	const struct CMUnitTest tests[] = {
		T(idle_pins_live_as_long_as_their_timeout),
		T(long_and_short_timeouts),
		T(a_list_may_take_half_of_what_the_others_leave),
		T(packets_keep_a_pin),
		T(only_what_lives_is_confirmed),
		T(packets_of_a_doubtful_guess_prove_nothing),
		T(a_handshake_makes_no_firm_pin),
		T(weak_pins_go_early_only_where_it_is_crowded),
		T(rare_speakers_are_confirmed),
		T(a_pause_takes_no_pin),
		T(pins_of_a_backend_that_is_gone_go),
		T(pins_are_counted),
		T(a_sweep_reaches_every_pin),
	};

	return cmocka_run_group_tests_name("sweeper", tests, NULL, NULL);
}
