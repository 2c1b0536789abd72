// SPDX-License-Identifier: BSD-2-Clause
/* The cluster's shared state, without the health checker. */
#include "lbnode/cluster/core/shared_state.h"

#include "tests/unit/unit.h"

#define START	HF_STAMP(1000000)
#define NOW	HF_MS(5000)
#define SELF_ID 7

static struct hf_shared_state *shared;
static struct counts {
	int sent, changes, merged, new_keys, jumps;
} seen;

static void count_sent(void *context, const struct hf_kv_entry *entry)
{
	(void)context;
	(void)entry;
	seen.sent++;
}

static void count_change(void *context)
{
	(void)context;
	seen.changes++;
}

static bool count_merged(void *context, const struct hf_kv_entry *entry, bool is_new_key,
			 struct hf_ms now)
{
	(void)context;
	(void)entry;
	(void)now;
	seen.merged++;
	seen.new_keys += is_new_key;
	return false;
}

static bool keep_version(void *context, const struct hf_kv_entry *entry,
			 const struct hf_config *config)
{
	(void)context;
	(void)entry;
	(void)config;
	return false;
}

static void count_jump(void *context, struct hf_stamp from, bool is_first, struct hf_ms now)
{
	(void)context;
	(void)from;
	(void)is_first;
	(void)now;
	seen.jumps++;
}

static int create_state(void **state)
{
	static const struct hf_shared_subscriber subscriber = { NULL, count_merged, keep_version,
								count_jump };

	(void)state;
	seen = (struct counts){ 0 };
	shared = hf_shared_new(&(struct hf_shared_callbacks){ count_sent, count_change, NULL }, 1,
			       START, NOW);
	hf_shared_subscribe(shared, &subscriber, NULL);
	hf_shared_set_self_id(shared, SELF_ID);
	return 0;
}

static int delete_state(void **state)
{
	(void)state;
	hf_shared_delete(shared);
	return 0;
}

static const uint8_t decision = HF_KV_REVISION, observation = HF_KV_ADDRESSES,
		     transient = HF_KV_VOTE;

/* Returns another node's entry, whose key is only its kind. */
static struct hf_kv_entry entry_of(const uint8_t *kind)
{
	return (struct hf_kv_entry){
		.key = kind,
		.key_length = 1,
		.body = kind,
		.version = hf_stamp_to_ms(START),
		.author = SELF_ID + 1,
	};
}

static const struct hf_kv_entry *find(const uint8_t *kind)
{
	return hf_kv_find(hf_shared_store(shared), kind, 1);
}

static void a_published_entry_replaces_one_from_a_faster_clock(void **state)
{
	struct hf_kv_entry entry = entry_of(&decision);

	(void)state;
	entry.version += 60000;
	hf_shared_merge(shared, &entry, 1, NOW);
	assert_int_equal(seen.sent, 0);
	entry.version = 0;
	hf_shared_publish(shared, entry, NOW);
	assert_int_equal(find(&decision)->author, SELF_ID);
	assert_int_equal(seen.sent, 1);
	assert_int_equal(seen.changes, 2);
}

static void only_new_decisions_count_as_changes(void **state)
{
	struct hf_kv_entry entries[] = { entry_of(&observation), entry_of(&decision) };

	(void)state;
	hf_shared_merge(shared, entries, 1, NOW);
	assert_int_equal(seen.changes, 0);
	hf_shared_merge(shared, entries, 2, NOW);
	assert_int_equal(seen.changes, 1);
	entries[0].version++;
	hf_shared_merge(shared, entries, 2, NOW);
	assert_int_equal(seen.changes, 1);
	assert_int_equal(seen.merged, 3);
	assert_int_equal(seen.new_keys, 2);
}

static void entries_are_restored_by_their_class(void **state)
{
	const struct hf_kv_entry stored[] = { entry_of(&decision), entry_of(&observation),
					      entry_of(&transient) };

	(void)state;
	for (int i = 0; i < 3; i++)
		hf_shared_restore(shared, &stored[i], NULL, NOW);
	assert_int_equal(find(&decision)->version, stored[0].version);
	assert_true(find(&observation)->version < HF_STAMP_EPOCH_MS);
	assert_null(find(&transient));
}

static void a_clock_that_jumps_is_not_trusted(void **state)
{
	const struct hf_ms later = HF_MS(NOW.ms + HF_CLOCK_TRUST_MS);
	struct hf_stamp clock = hf_shared_stamp(shared, later);

	(void)state;
	assert_false(hf_shared_is_clock_trusted(shared, NOW));
	clock.tenths += HF_CLOCK_JUMP;
	hf_shared_set_clock(shared, clock, later);
	assert_true(hf_shared_is_clock_trusted(shared, later));
	assert_int_equal(seen.jumps, 0);
	clock.tenths -= HF_CLOCK_JUMP + 1;
	hf_shared_set_clock(shared, clock, later);
	assert_false(hf_shared_is_clock_trusted(shared, later));
	assert_int_equal(seen.jumps, 1);
	assert_int_equal(hf_shared_stamp(shared, later).tenths, clock.tenths);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, create_state, delete_state)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(a_published_entry_replaces_one_from_a_faster_clock),
		TEST(only_new_decisions_count_as_changes),
		TEST(entries_are_restored_by_their_class),
		TEST(a_clock_that_jumps_is_not_trusted),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
