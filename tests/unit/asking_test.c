// SPDX-License-Identifier: BSD-2-Clause
/* Which questions of unknown flows an answer of syncd's is about. */
#include "lbnode/sync/flow_queries.h"
#include "tests/unit/unit.h"

static struct hf_flow_queries asking;

static struct hf_query_batch *ask_one(uint64_t digest, struct hf_ms now)
{
	const struct hf_flow_query question = { .flow_hash = digest };

	assert_true(hf_flow_queries_add(&asking, &question));
	return hf_flow_queries_seal(&asking, now);
}

static void an_answer_finds_its_questions(void **state)
{
	uint32_t first, second;

	(void)state;
	first = ask_one(1, HF_MS(0))->ticket;
	second = ask_one(2, HF_MS(0))->ticket;
	assert_int_equal(hf_flow_queries_find(&asking, first, HF_MS(1))->query[0].flow_hash, 1);
	assert_int_equal(hf_flow_queries_find(&asking, second, HF_MS(1))->query[0].flow_hash, 2);
	hf_query_batch_release(hf_flow_queries_find(&asking, first, HF_MS(1)));
	assert_null(hf_flow_queries_find(&asking, first, HF_MS(1)));
	assert_null(hf_flow_queries_find(&asking, 0, HF_MS(1)));
	hf_flow_queries_clear(&asking);
	assert_null(hf_flow_queries_find(&asking, second, HF_MS(1)));
}

static void a_packet_has_its_limit(void **state)
{
	const struct hf_flow_query question = { .flow_hash = 3 };

	(void)state;
	assert_null(hf_flow_queries_seal(&asking, HF_MS(0)));
	for (int i = 0; i < HF_QUERIES_PER_BATCH; i++)
		assert_true(hf_flow_queries_add(&asking, &question));
	assert_false(hf_flow_queries_add(&asking, &question));
	assert_int_equal(hf_flow_queries_seal(&asking, HF_MS(0))->count, HF_QUERIES_PER_BATCH);
	assert_true(hf_flow_queries_add(&asking, &question));
	hf_flow_queries_clear(&asking);
}

static void a_silent_syncd_blocks_nobody_for_long(void **state)
{
	(void)state;
	for (int i = 0; i < HF_QUERY_BATCHES_MAX; i++)
		assert_non_null(ask_one(4, HF_MS(0)));
	assert_null(ask_one(5, HF_MS(1000)));
	assert_non_null(ask_one(6, HF_MS(3000)));
	hf_flow_queries_clear(&asking);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(an_answer_finds_its_questions),
		cmocka_unit_test(a_packet_has_its_limit),
		cmocka_unit_test(a_silent_syncd_blocks_nobody_for_long),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
