// SPDX-License-Identifier: BSD-2-Clause
/* What releases up to 0.4.0 have stored about changes becomes revisions. */
#include <string.h>

#include "lbnode/migration/core/entries.h"
#include "lbnode/migration/core/history.h"
#include "tests/unit/unit.h"

#define FORMER	    100
#define LAST	    101
#define NEXT	    102
#define CHANGE	    (UINT64_C(5) << 16)
#define LOG_VERSION (HF_STAMP_EPOCH_MS + 1000000)

static struct hf_kv_store *store;
static struct hf_former_history former;
static struct hf_revisions history;
static struct hf_journal journal;

static struct hf_text_digest text_of(uint64_t values)
{
	return (struct hf_text_digest){ values, .shared = { values, values } };
}

/* The node's last change has led from FORMER to LAST. */
static int begin(void **state)
{
	(void)state;
	store = hf_kv_store_new(1);
	former = (struct hf_former_history){ .record = { .change = CHANGE, .text = LAST },
					     .last = text_of(LAST),
					     .previous = text_of(FORMER) };
	return 0;
}

static int end(void **state)
{
	(void)state;
	hf_kv_store_free(store);
	return 0;
}

/* Without a `change`, the log is one of 0.3.0. */
static void store_apply_log(uint64_t applied, uint64_t replaced, uint64_t change, uint8_t flags)
{
	const uint64_t digests[] = { applied, replaced };
	uint8_t body[sizeof(digests) + 7] = { [19] = change >> 16, [22] = flags };

	memcpy(body, digests, sizeof(digests));
	hf_kv_put(store, &(struct hf_kv_entry){ (uint8_t[]){ HF_KV_APPLY_LOG }, body, 1,
						change ? sizeof(body) : sizeof(digests),
						.version = LOG_VERSION });
}

static void store_ruling(Holdfast__Ruling__State state)
{
	Holdfast__Ruling ruling = HOLDFAST__RULING__INIT;
	uint8_t body[32];

	ruling.change = CHANGE;
	ruling.state = state;
	hf_kv_put(store,
		  &(struct hf_kv_entry){ (uint8_t[]){ HF_KV_RULING, 5 }, body, 2,
					 holdfast__ruling__pack(&ruling, body), .version = 1 });
}

/* Migrates twice, as after a crash. Returns the values that the node should run. */
static uint64_t migrate(void)
{
	uint64_t digest;

	assert_int_equal(hf_migration_build_history(&former, store, HF_STAMP(1000), &journal), 0);
	digest = hf_kv_digest(store);
	assert_int_equal(hf_migration_build_history(&former, store, HF_STAMP(2000), &journal), 0);
	assert_int_equal(hf_kv_digest(store), digest);
	hf_revisions_read(&history, store);
	return hf_merge_goal(&history, &journal).digest.unordered;
}

static uint64_t values_after_rollback(void)
{
	const struct hf_undo undo = hf_revisions_plan_undo(&history);

	assert_non_null(hf_journal_find(&journal, undo.target));
	return hf_journal_find(&journal, undo.target)->text.shared.unordered;
}

static void a_change_can_be_undone(void **state)
{
	(void)state;
	assert_int_equal(migrate(), LAST);
	assert_int_equal(values_after_rollback(), FORMER);
}

static void a_rollback_stays(void **state)
{
	(void)state;
	former.last = text_of(FORMER);
	former.previous = text_of(LAST);
	former.record.text = FORMER;
	former.record.is_undone = true;
	assert_int_equal(migrate(), FORMER);
	assert_true(hf_revisions_plan_undo(&history).is_done);
}

static void a_rollback_that_the_node_has_only_heard_of_is_done(void **state)
{
	(void)state;
	store_ruling(HOLDFAST__RULING__STATE__UNDONE);
	assert_int_equal(migrate(), FORMER);
}

static void a_change_is_unconfirmed_unless_the_cluster_has_confirmed_it(void **state)
{
	former.record.is_on_trial = true;
	migrate();
	assert_true(hf_journal_is_unconfirmed(&journal));
	assert_int_equal(history.list[0].state, HF_REVISION_UNCONFIRMED);

	end(state);
	begin(state);
	former.record.is_on_trial = true;
	store_ruling(HOLDFAST__RULING__STATE__DONE);
	migrate();
	assert_int_equal(history.list[0].state, HF_REVISION_FINAL);
}

static void a_node_catches_up_with_an_apply_that_it_has_missed(void **state)
{
	(void)state;
	store_apply_log(NEXT, LAST, 6 << 16, 0);
	assert_int_equal(migrate(), NEXT);
	assert_int_equal(hf_revisions_head(&history), 6 << 16);
}

/* Otherwise a node that has missed it would report that its own last apply was lost. */
static void an_apply_follows_the_earlier_changes_of_all_nodes(void **state)
{
	(void)state;
	former.record.change = 2 * CHANGE;
	store_apply_log(LAST, FORMER, 2 * CHANGE, 0);
	migrate();
	assert_true(history.list[0].parent >= CHANGE);
}

static void no_node_catches_up_with_an_apply_that_was_undone(void **state)
{
	(void)state;
	store_apply_log(LAST, NEXT, 6 << 16, 4);
	assert_int_equal(migrate(), LAST);
}

static void an_apply_without_an_id_is_one_revision(void **state)
{
	(void)state;
	former.record = (Holdfast__FormerChange){ .change = 0 };
	former.reached_version = LOG_VERSION;
	store_apply_log(LAST, FORMER, 0, 0);
	assert_int_equal(migrate(), LAST);
	assert_int_equal(history.count, 1);
	assert_int_equal(history.list[0].kind, HF_REVISION_APPLY);
	assert_int_equal(values_after_rollback(), FORMER);
}

static void a_reload_after_that_apply_stays_in_force(void **state)
{
	(void)state;
	former.record = (Holdfast__FormerChange){ .change = 0 };
	former.reached_version = LOG_VERSION;
	store_apply_log(FORMER, NEXT, 0, 0);
	assert_int_equal(migrate(), LAST);
	assert_int_equal(history.count, 2);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, end)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(a_change_can_be_undone),
		TEST(a_rollback_stays),
		TEST(a_rollback_that_the_node_has_only_heard_of_is_done),
		TEST(a_change_is_unconfirmed_unless_the_cluster_has_confirmed_it),
		TEST(a_node_catches_up_with_an_apply_that_it_has_missed),
		TEST(no_node_catches_up_with_an_apply_that_was_undone),
		TEST(an_apply_follows_the_earlier_changes_of_all_nodes),
		TEST(an_apply_without_an_id_is_one_revision),
		TEST(a_reload_after_that_apply_stays_in_force),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
