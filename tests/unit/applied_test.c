// SPDX-License-Identifier: BSD-2-Clause
/* The order of applied configurations, by which a node that was away finds that it is behind. */
#include "lbnode/plan/applied.h"
#include "tests/unit/unit.h"

static void apply(struct hf_board *board, uint64_t former, uint64_t next)
{
	struct hf_applied_order order;
	struct hf_notice notice;

	hf_applied_read(board, &order);
	notice = hf_applied_add(&order, former, next);
	notice.version = order.version + 1;
	assert_int_equal(hf_board_post(board, &notice), HF_POSTED);
}

static enum hf_applied_rank rank_of(const struct hf_board *board, uint64_t own)
{
	struct hf_applied_order order;

	hf_applied_read(board, &order);
	return hf_applied_rank(&order, own);
}

static void only_a_replaced_configuration_is_behind(void **state)
{
	struct hf_board *board = hf_board_new(1);

	(void)state;
	apply(board, 1, 2);
	apply(board, 3, 4); /* 3 came by a reload */
	assert_int_equal(rank_of(board, 4), HF_APPLIED_IN_FORCE);
	for (uint64_t own = 1; own <= 3; own++)
		assert_int_equal(rank_of(board, own), HF_APPLIED_BEHIND);
	assert_int_equal(rank_of(board, 5), HF_APPLIED_EDITED);
	apply(board, 4, 1);
	assert_int_equal(rank_of(board, 1), HF_APPLIED_IN_FORCE);
	assert_int_equal(rank_of(board, 4), HF_APPLIED_BEHIND);
	hf_board_delete(board);
}

static void the_oldest_are_forgotten(void **state)
{
	struct hf_board *board = hf_board_new(1);

	(void)state;
	for (uint64_t i = 1; i < 100; i++)
		apply(board, i, i + 1);
	assert_int_equal(rank_of(board, 101 - HF_APPLIED_MOST), HF_APPLIED_BEHIND);
	assert_int_equal(rank_of(board, 100 - HF_APPLIED_MOST), HF_APPLIED_EDITED);
	hf_board_delete(board);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(only_a_replaced_configuration_is_behind),
		cmocka_unit_test(the_oldest_are_forgotten),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
