// SPDX-License-Identifier: BSD-2-Clause
/* When UDP flows that nobody knows are pinned, and asked for again. */
#include "lbnode/flows/guesses.h"
#include "tests/unit/unit.h"

static struct hf_guesses g;

static void one_that_begins_is_pinned_at_once(void **state)
{
	struct hf_question q = { .digest = 7 }, again;

	(void)state;
	assert_true(hf_guesses_unknown(&g, &q, HF_MS(0)));
	assert_false(hf_guesses_next(&g, HF_MS(HF_GUESS_HOLD_MS - 1), &again));
	assert_true(hf_guesses_next(&g, HF_MS(HF_GUESS_HOLD_MS), &again));
	assert_int_equal(again.digest, 7);
	assert_false(hf_guesses_unknown(&g, &again, HF_MS(0)));
	assert_false(hf_guesses_next(&g, HF_MS(HF_NEVER), &again));
}

static void fragments_wait_for_the_flows_own_node(void **state)
{
	struct hf_question q = { .digest = 8, .is_fragment = 1 };
	int64_t now = 0;

	(void)state;
	for (int i = 0; i < HF_GUESS_FRAGMENTS; i++) {
		assert_false(hf_guesses_unknown(&g, &q, HF_MS(now)));
		now += HF_GUESS_HOLD_MS;
		assert_true(hf_guesses_next(&g, HF_MS(now), &q));
	}
	assert_true(hf_guesses_unknown(&g, &q, HF_MS(now)));
	assert_false(hf_guesses_next(&g, HF_MS(HF_NEVER), &q));
}

static void a_flood_has_no_guesses(void **state)
{
	struct hf_question q = { .digest = 9 };

	(void)state;
	for (int i = 0; i < HF_GUESSES; i++)
		assert_true(hf_guesses_unknown(&g, &q, HF_MS(0)));
	assert_false(hf_guesses_unknown(&g, &q, HF_MS(0)));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(one_that_begins_is_pinned_at_once),
		cmocka_unit_test(fragments_wait_for_the_flows_own_node),
		cmocka_unit_test(a_flood_has_no_guesses),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
