// SPDX-License-Identifier: BSD-2-Clause
/* When UDP flows that nobody knows are pinned, and asked for again. */
#include "lbnode/flows/core/query_retries.h"
#include "tests/unit/unit.h"

static struct hf_query_retries g;

static void one_that_begins_is_pinned_at_once(void **state)
{
	struct hf_flow_query q = { .flow_hash = 7 }, again;

	(void)state;
	assert_true(hf_retries_on_unknown(&g, &q, false, true, HF_MS(0)));
	assert_false(hf_retries_dequeue(&g, HF_MS(HF_RETRY_DELAY_MS - 1), &again));
	assert_true(hf_retries_dequeue(&g, HF_MS(HF_RETRY_DELAY_MS), &again));
	assert_int_equal(again.flow_hash, 7);
	assert_false(hf_retries_on_unknown(&g, &again, false, true, HF_MS(0)));
	assert_false(hf_retries_dequeue(&g, HF_MS(HF_NEVER), &again));
}

static void one_that_may_be_elsewhere_waits_for_its_record(void **state)
{
	struct hf_flow_query q = { .flow_hash = 8 };
	int64_t now = 0;

	(void)state;
	for (int i = 0; i < HF_RETRY_LIMIT; i++) {
		assert_false(hf_retries_on_unknown(&g, &q, true, true, HF_MS(now)));
		now += HF_RETRY_DELAY_MS;
		assert_true(hf_retries_dequeue(&g, HF_MS(now), &q));
	}
	assert_true(hf_retries_on_unknown(&g, &q, true, true, HF_MS(now)));
	assert_false(hf_retries_dequeue(&g, HF_MS(HF_NEVER), &q));
}

static void it_waits_longer_for_owners_that_are_not_sure(void **state)
{
	struct hf_flow_query q = { .flow_hash = 8 };
	int64_t now = 0;

	(void)state;
	while (!hf_retries_on_unknown(&g, &q, true, false, HF_MS(now))) {
		now += HF_RETRY_DELAY_MS;
		assert_true(hf_retries_dequeue(&g, HF_MS(now), &q));
	}
	assert_in_range(now, 8000, 10000);
}

static void a_flood_has_no_guesses(void **state)
{
	struct hf_flow_query q = { .flow_hash = 9 };

	(void)state;
	for (int i = 0; i < HF_RETRIES_MAX_QUEUED; i++)
		assert_true(hf_retries_on_unknown(&g, &q, false, true, HF_MS(0)));
	assert_false(hf_retries_on_unknown(&g, &q, false, true, HF_MS(0)));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(one_that_begins_is_pinned_at_once),
		cmocka_unit_test(one_that_may_be_elsewhere_waits_for_its_record),
		cmocka_unit_test(it_waits_longer_for_owners_that_are_not_sure),
		cmocka_unit_test(a_flood_has_no_guesses),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
