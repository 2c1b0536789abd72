// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/health/core/fair_queue.h"
#include "tests/unit/unit.h"

static void lanes_take_turns(void **state)
{
	static const int order[] = { 5, 3, 0, 4, 2 };
	struct hf_fair_queue_item items[7];
	struct hf_fair_queue_lane lanes[3] = { 0 };
	struct hf_fair_queue queue = TAILQ_HEAD_INITIALIZER(queue);

	(void)state;
	for (int i = 0; i < 5; i++)
		hf_fair_queue_push(&queue, &lanes[i / 3], &items[i], false);
	hf_fair_queue_push(&queue, &lanes[0], &items[5], true);
	hf_fair_queue_push(&queue, &lanes[2], &items[6], false);
	hf_fair_queue_remove(&queue, &items[6]);
	hf_fair_queue_remove(&queue, &items[1]);
	hf_fair_queue_remove(&queue, &items[6]);
	for (int i = 0; i < 5; i++)
		assert_ptr_equal(hf_fair_queue_pop(&queue), &items[order[i]]);
	assert_true(TAILQ_EMPTY(&queue));
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(lanes_take_turns) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
