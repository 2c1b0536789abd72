// SPDX-License-Identifier: BSD-2-Clause
/* The history of revisions, and the rule that says which of them a node runs. */
#include <sys/param.h>

#include "lbnode/config/core/merge.h"
#include "lib/base/mix.h"
#include "tests/unit/unit.h"

#define FIRST 100 /* the values that all nodes begin with */

static struct hf_kv_store *board;
static struct hf_revisions history;
static struct hf_journal journal;

static struct hf_text_digest text_of(uint64_t values)
{
	return (struct hf_text_digest){ values, .shared = { values, hf_hash_mix64(values) } };
}

static void post_to_board(void *context, struct hf_kv_entry notice)
{
	hf_kv_put(context, &notice);
}

static void post(struct hf_revision revision)
{
	hf_revision_publish(&(struct hf_publisher){ board, post_to_board, board }, &revision);
	hf_revisions_read(&history, board);
}

static struct hf_revision make_change(uint64_t id, enum hf_revision_kind kind, uint64_t from,
				      uint64_t to)
{
	const struct hf_text_digest before = text_of(from), after = text_of(to);

	return (struct hf_revision){ id,
				     .parent = MIN(hf_revisions_head(&history), id - 1),
				     .kind = kind,
				     .state = HF_REVISION_FINAL,
				     .digest = after.shared,
				     .previous_digest = before.shared,
				     .edit = hf_text_edit_digest(&before, &after) };
}

static void post_rollback(uint64_t id, uint64_t parent, uint64_t target)
{
	post((struct hf_revision){ id, parent, target, HF_REVISION_ROLLBACK, HF_REVISION_FINAL,
				   .edit = 1 });
}

static void load(uint64_t revision, uint64_t values)
{
	hf_journal_push(&journal, (struct hf_journal_entry){ revision, .text = text_of(values) });
}

static uint64_t goal_values(void)
{
	return hf_merge_goal(&history, &journal).digest.unordered;
}

static int set_up(void **state)
{
	(void)state;
	board = hf_kv_store_new(1);
	history.count = 0;
	journal = (struct hf_journal){ .count = 0 };
	load(0, FIRST);
	return 0;
}

static int tear_down(void **state)
{
	(void)state;
	hf_kv_store_free(board);
	return 0;
}

static void an_apply_is_for_all_nodes(void **state)
{
	(void)state;
	post(make_change(10, HF_REVISION_APPLY, FIRST, 101));
	assert_int_equal(goal_values(), 101);
	assert_null(hf_merge_goal(&history, &journal).stored);
}

static void a_reload_is_for_the_nodes_that_have_loaded_it(void **state)
{
	(void)state;
	post(make_change(10, HF_REVISION_RELOAD, FIRST, 101));
	assert_int_equal(goal_values(), FIRST);
	load(10, 101);
	assert_int_equal(goal_values(), 101);
}

static void the_order_of_gossip_does_not_matter(void **state)
{
	struct hf_revision expired = make_change(20, HF_REVISION_APPLY, FIRST, 102);
	struct hf_revision unconfirmed = expired;

	(void)state;
	expired.state = HF_REVISION_EXPIRED;
	unconfirmed.state = HF_REVISION_UNCONFIRMED;
	post(expired);
	post(unconfirmed);
	post(make_change(10, HF_REVISION_APPLY, FIRST, 101));
	assert_int_equal(hf_revisions_head(&history), 20);
	assert_int_equal(goal_values(), 101);
}

static void a_second_rollback_has_nothing_to_undo(void **state)
{
	(void)state;
	post(make_change(10, HF_REVISION_APPLY, FIRST, 101));
	load(10, 101);
	assert_false(hf_revisions_plan_undo(&history).is_done);
	post_rollback(20, 10, hf_revisions_plan_undo(&history).target);
	assert_int_equal(goal_values(), FIRST);
	assert_true(hf_revisions_plan_undo(&history).is_done);
}

static void a_failed_change_leaves_nothing_to_undo(void **state)
{
	struct hf_revision failed = make_change(20, HF_REVISION_APPLY, 101, 102);

	(void)state;
	post(make_change(10, HF_REVISION_APPLY, FIRST, 101));
	failed.state = HF_REVISION_EXPIRED;
	post(failed);
	assert_true(hf_revisions_plan_undo(&history).is_done);
	failed.state = HF_REVISION_OVERRULED;
	post(failed);
	assert_true(hf_revisions_plan_undo(&history).is_done);
}

static void the_overruled_change_of_a_lone_node_is_skipped(void **state)
{
	struct hf_revision lone = make_change(20, HF_REVISION_APPLY, 101, 102);

	(void)state;
	post(make_change(10, HF_REVISION_APPLY, FIRST, 101));
	lone.state = HF_REVISION_OVERRULED;
	lone.isolation = HF_ISOLATION_CUT_OFF;
	post(lone);
	assert_false(hf_revisions_plan_undo(&history).is_done);
	assert_int_equal(hf_revisions_plan_undo(&history).target, 9);
}

static void post_undo_of_one_node(uint64_t id, uint64_t from, uint64_t to)
{
	struct hf_revision undo = make_change(id, HF_REVISION_RELOAD, from, to);

	undo.is_undo = undo.is_local = true;
	post(undo);
}

static void the_others_follow_a_node_that_has_rolled_back_alone(void **state)
{
	(void)state;
	post(make_change(10, HF_REVISION_APPLY, FIRST, 101));
	post_undo_of_one_node(20, 101, FIRST);
	assert_false(hf_revisions_plan_undo(&history).is_done);
	assert_int_equal(hf_revisions_plan_undo(&history).target, 9);
}

static void the_rollback_of_one_node_is_not_undone_with_another_change(void **state)
{
	(void)state;
	post(make_change(10, HF_REVISION_RELOAD, FIRST, 101));
	post(make_change(20, HF_REVISION_RELOAD, FIRST, 102));
	post_undo_of_one_node(30, 101, FIRST);
	assert_true(hf_revisions_plan_undo(&history).is_done);
}

static void a_rollback_undoes_only_what_its_author_knew(void **state)
{
	(void)state;
	post(make_change(10, HF_REVISION_APPLY, FIRST, 101));
	post_rollback(30, 10, 9);
	post(make_change(20, HF_REVISION_APPLY, 101, 102));
	assert_int_equal(goal_values(), 102);
}

static void returning_to_a_rollback_keeps_what_it_did_not_undo(void **state)
{
	(void)state;
	post(make_change(10, HF_REVISION_APPLY, FIRST, 101));
	post_rollback(30, 10, 9);
	post(make_change(20, HF_REVISION_APPLY, 101, 102));
	post_rollback(40, 30, 10);
	assert_int_equal(goal_values(), 101);
	post_rollback(50, 40, 30);
	assert_int_equal(goal_values(), 102);
}

static void a_copy_of_a_rollback_yields_to_the_original(void **state)
{
	(void)state;
	post(make_change(10, HF_REVISION_APPLY, FIRST, 101));
	post((struct hf_revision){ 11, 10, 0, HF_REVISION_ROLLBACK, HF_REVISION_FINAL, .edit = 1,
				   .is_local = true });
	assert_int_equal(goal_values(), FIRST);
	post_rollback(20, 10, 9);
	post_rollback(30, 20, 19);
	assert_int_equal(goal_values(), 101);
}

static void equal_reloads_are_one_change(void **state)
{
	(void)state;
	post(make_change(10, HF_REVISION_APPLY, FIRST, 101));
	post(make_change(20, HF_REVISION_RELOAD, 101, 102));
	post(make_change(30, HF_REVISION_RELOAD, 101, 102));
	assert_int_equal(hf_revisions_plan_undo(&history).target, 19);
}

static void a_file_that_was_edited_by_hand_is_kept(void **state)
{
	(void)state;
	post(make_change(10, HF_REVISION_APPLY, FIRST, 101));
	load(0, 777);
	assert_int_equal(goal_values(), 777);
	assert_int_equal(hf_merge_goal(&history, &journal).declined_id, 10);
}

static void a_reinstalled_node_is_placed_by_its_values(void **state)
{
	(void)state;
	post(make_change(10, HF_REVISION_APPLY, FIRST, 101));
	post(make_change(20, HF_REVISION_RELOAD, 101, 102));
	assert_null(hf_merge_find_origin(&history, &journal, journal.list));
	load(0, 102);
	assert_int_equal(hf_merge_find_origin(&history, &journal, journal.list)->id, 20);
}

static void a_node_that_returns_to_the_first_values_takes_no_other_along(void **state)
{
	(void)state;
	post(make_change(10, HF_REVISION_APPLY, FIRST, 101));
	load(10, 101);
	post_undo_of_one_node(20, 101, FIRST);
	assert_null(hf_merge_find_origin(&history, &journal, &journal.list[1]));
}

static void a_failed_canary_rejects_its_edit_until_it_is_loaded_again(void **state)
{
	const struct hf_text_digest running = text_of(FIRST), file = text_of(101);
	const struct hf_text_digest other = text_of(102);
	struct hf_revision canary = make_change(10, HF_REVISION_RELOAD, FIRST, 101);

	(void)state;
	canary.state = HF_REVISION_EXPIRED;
	canary.is_canary = true;
	post(canary);
	assert_int_equal(hf_merge_classify_edit(&history, &running, &file), HF_EDIT_REJECTED);
	assert_int_equal(hf_merge_classify_edit(&history, &running, &other), HF_EDIT_UNKNOWN);
	post(make_change(20, HF_REVISION_RELOAD, FIRST, 101));
	assert_int_equal(hf_merge_classify_edit(&history, &running, &file), HF_EDIT_ACCEPTED);
}

static void old_revisions_are_pruned(void **state)
{
	(void)state;
	for (uint64_t i = 1; i <= HF_REVISIONS_KEPT + 5; i++)
		post(make_change(i, HF_REVISION_APPLY, FIRST + i - 1, FIRST + i));
	hf_revisions_prune(&history, &(struct hf_publisher){ board, post_to_board, board },
			   HF_STAMP(1000));
	hf_revisions_read(&history, board);
	assert_int_equal(history.count, HF_REVISIONS_KEPT);
	assert_int_equal(hf_revisions_head(&history), HF_REVISIONS_KEPT + 5);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

static void a_revision_is_read_without_the_secrets_in_its_summary(void **state)
{
	(void)state;
	post((struct hf_revision){ 1, .summary = "pools[web].check.send: hunter1 -> hunter2" });
	assert_string_equal(history.list[0].summary, "pools[web].check.send changed");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(an_apply_is_for_all_nodes),
		TEST(a_reload_is_for_the_nodes_that_have_loaded_it),
		TEST(the_order_of_gossip_does_not_matter),
		TEST(a_second_rollback_has_nothing_to_undo),
		TEST(a_failed_change_leaves_nothing_to_undo),
		TEST(the_overruled_change_of_a_lone_node_is_skipped),
		TEST(the_others_follow_a_node_that_has_rolled_back_alone),
		TEST(the_rollback_of_one_node_is_not_undone_with_another_change),
		TEST(a_rollback_undoes_only_what_its_author_knew),
		TEST(returning_to_a_rollback_keeps_what_it_did_not_undo),
		TEST(a_copy_of_a_rollback_yields_to_the_original),
		TEST(equal_reloads_are_one_change),
		TEST(a_file_that_was_edited_by_hand_is_kept),
		TEST(a_reinstalled_node_is_placed_by_its_values),
		TEST(a_node_that_returns_to_the_first_values_takes_no_other_along),
		TEST(a_failed_canary_rejects_its_edit_until_it_is_loaded_again),
		TEST(old_revisions_are_pruned),
		TEST(a_revision_is_read_without_the_secrets_in_its_summary),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
