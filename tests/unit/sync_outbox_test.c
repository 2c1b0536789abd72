// SPDX-License-Identifier: BSD-2-Clause
/* The records that syncd must still send to its lbnode. */
#include "lib/base/mix.h"
#include "syncd/core/outbox.h"
#include "tests/unit/unit.h"

static struct hf_record_store *store;
static struct hf_record_outbox outbox;

static struct hf_record record_of(uint32_t flow)
{
	return (struct hf_record){ hf_hash_mix64(flow) & HF_FLOW_HASH_MASK, flow, HF_STAMP(1) };
}

/* Stores the flows from `first` to `last`, which count from 1. */
static void store_flows(uint32_t first, uint32_t last, bool are_new)
{
	for (uint32_t flow = first; flow <= last; flow++) {
		const struct hf_record record = record_of(flow);

		hf_record_store_merge(store, &record);
		if (are_new)
			hf_record_outbox_add(&outbox, &record);
	}
}

static int set_up(void **state)
{
	(void)state;
	store = hf_record_store_new(2 * HF_OUTBOX_MAX);
	return !store;
}

static int tear_down(void **state)
{
	(void)state;
	hf_record_outbox_clear(&outbox);
	hf_record_store_delete(store);
	return 0;
}

static void a_burst_is_sent_in_order_without_the_rest_of_its_shards(void **state)
{
	const struct hf_record *records;
	uint32_t next = 50001, last = 50000, count;

	(void)state;
	store_flows(1, last, false);
	/* The queue fills faster than it empties, and then drains. */
	do {
		if (last < 150000) {
			store_flows(last + 1, last + 4000, true);
			last += 4000;
		}
		count = hf_record_outbox_peek(&outbox, store, &records);
		for (uint32_t i = 0; i < count; i++)
			assert_int_equal(records[i].backend, next++);
		hf_record_outbox_pop(&outbox, count);
	} while (count);
	assert_int_equal(next, last + 1);
}

static void records_beyond_the_queue_come_with_their_shards(void **state)
{
	static bool was_sent[HF_OUTBOX_MAX + 101];
	const struct hf_record *records;
	uint32_t count, sent = 0;

	(void)state;
	store_flows(1, HF_OUTBOX_MAX + 100, true);
	assert_int_equal(outbox.capacity, HF_OUTBOX_MAX);
	while ((count = hf_record_outbox_peek(&outbox, store, &records))) {
		for (uint32_t i = 0; i < count; i++) {
			sent += !was_sent[records[i].backend];
			was_sent[records[i].backend] = true;
		}
		hf_record_outbox_pop(&outbox, count);
	}
	assert_int_equal(sent, HF_OUTBOX_MAX + 100);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(a_burst_is_sent_in_order_without_the_rest_of_its_shards),
		TEST(records_beyond_the_queue_come_with_their_shards),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
