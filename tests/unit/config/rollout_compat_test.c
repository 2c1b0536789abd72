// SPDX-License-Identifier: BSD-2-Clause
/* What release 0.4.0 has stored and gossips becomes revisions, and revisions become its notices. */
#include <string.h>

#include "lbnode/config/core/compat.h"
#include "tests/unit/unit.h"

#define FORMER 100
#define LAST   101
#define NEXT   102
#define CHANGE (UINT64_C(5) << 16)

static struct hf_kv_store *board;
static struct hf_rollout rollout;

static struct hf_text_digest text_of(uint64_t values)
{
	return (struct hf_text_digest){ values, .shared = { values, values } };
}

static void post(void *context, struct hf_kv_entry notice)
{
	const struct hf_kv_entry *old = hf_kv_find(board, notice.key, notice.key_length);

	(void)context;
	notice.version = notice.version ?: (old ? old->version : 0) + HF_KV_VERSION_STEP;
	hf_kv_put(board, &notice);
}

static void save_nothing(void *context, const struct hf_journal *journal)
{
	(void)context;
	(void)journal;
}

static void drop_nothing(void *context)
{
	(void)context;
}

static void export_revision(void *context, const struct hf_revision *revision)
{
	(void)context;
	hf_compat_export(&rollout, revision);
}

/* Starts a node whose last change under 0.4.0 has led from FORMER to LAST. */
static void upgrade_node(bool is_undone)
{
	const struct hf_rollout_calls calls = { save_nothing, drop_nothing,
						.published = export_revision };
	const struct hf_text_digest in_force = text_of(is_undone ? FORMER : LAST);
	const struct hf_text_digest before = text_of(is_undone ? LAST : FORMER);
	const Holdfast__ChangeRecord record = { .change = CHANGE,
						.text = in_force.bytes,
						.is_undone = is_undone };

	hf_kv_store_free(board);
	board = hf_kv_store_new(1);
	hf_rollout_init(&rollout, &calls, (struct hf_publisher){ board, post, NULL },
			&(struct hf_journal){ .count = 0 }, HF_STAMP(1000), HF_MS(1000));
	hf_compat_read_record(&rollout, &record, &before, &in_force, "");
	hf_rollout_start(&rollout, &in_force, "", HF_MARKER_NONE);
}

static uint64_t goal_values(void)
{
	return hf_merge_goal(&rollout.history, &rollout.journal).digest.unordered;
}

static void a_stored_change_can_be_undone(void **state)
{
	(void)state;
	upgrade_node(false);
	assert_int_equal(goal_values(), LAST);
	assert_true(hf_compat_roll_back(&rollout, CHANGE, 0, true, "", ""));
	assert_int_equal(goal_values(), FORMER);
}

static void a_stored_rollback_can_be_undone(void **state)
{
	(void)state;
	upgrade_node(true);
	assert_int_equal(goal_values(), FORMER);
	assert_true(hf_revisions_plan_undo(&rollout.history).is_redo);
	assert_true(hf_compat_roll_back(&rollout, CHANGE, 0, false, "", ""));
	assert_int_equal(goal_values(), LAST);
}

static void the_record_for_a_downgrade_has_the_last_change(void **state)
{
	Holdfast__ChangeRecord record = HOLDFAST__CHANGE_RECORD__INIT;

	(void)state;
	upgrade_node(false);
	hf_compat_write_record(&rollout, &record);
	assert_int_equal(record.change, CHANGE);
	assert_int_equal(record.text, LAST);
	assert_int_equal(record.former_text, FORMER);
	assert_false(record.is_undone);
}

static void an_order_becomes_an_apply(void **state)
{
	const uint64_t digests[] = { NEXT, LAST };
	const uint8_t key[] = { HF_KV_APPLIED };
	uint8_t body[sizeof(digests) + 7] = { [sizeof(digests) + 3] = 6 }; /* the change 6 << 16 */

	(void)state;
	upgrade_node(false);
	memcpy(body, digests, sizeof(digests));
	post(NULL, (struct hf_kv_entry){ key, body, sizeof(key), sizeof(body), .version = 0 });
	hf_compat_tick(&(struct hf_compat){ .digest = 0 }, &rollout, HF_MS(2000));
	assert_int_equal(hf_revisions_head(&rollout.history), 6 << 16);
	assert_int_equal(goal_values(), NEXT);
}

static void an_apply_becomes_an_order(void **state)
{
	struct hf_reload_request request = { 2 * CHANGE, .announces = true };
	const struct hf_text_digest next = text_of(NEXT);
	const uint64_t digests[] = { NEXT, LAST };
	const struct hf_kv_entry *order;

	(void)state;
	upgrade_node(false);
	hf_rollout_prepare_reload(&rollout, &request, &next.shared);
	hf_rollout_on_reloaded(&rollout, &request, &next, "", HF_MS(2000));
	order = hf_kv_find(board, (const uint8_t[]){ HF_KV_APPLIED }, 1);
	assert_non_null(order);
	assert_memory_equal(order->body, digests, sizeof(digests));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_stored_change_can_be_undone),
		cmocka_unit_test(a_stored_rollback_can_be_undone),
		cmocka_unit_test(the_record_for_a_downgrade_has_the_last_change),
		cmocka_unit_test(an_order_becomes_an_apply),
		cmocka_unit_test(an_apply_becomes_an_order),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
