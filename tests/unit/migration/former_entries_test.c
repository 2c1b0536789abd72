// SPDX-License-Identifier: BSD-2-Clause
/* KV entries of earlier releases keep their meaning, and 0.5.0 can read ours. */
#include <errno.h>
#include <string.h>

#include "lbnode/health/core/active.h"
#include "lbnode/health/core/override.h"
#include "lbnode/health/core/verdict.h"
#include "lbnode/migration/core/entries.h"
#include "proto/override.pb-c.h"
#include "tests/health_node.h"
#include "tests/unit/unit.h"

#define NOW	HF_MS(1000)
#define STAMP	HF_STAMP(100000)
#define VERSION hf_stamp_to_ms(STAMP)
#define MEMBER	5

static struct hf_health *node;
static struct hf_kv_store *sent;

static void send_entry(void *context, const struct hf_kv_entry *entry)
{
	(void)context;
	hf_kv_put(sent, entry);
}

static void ignore_change(void *context)
{
	(void)context;
}

static int begin(void **state)
{
	static const struct node_callbacks callbacks = { .publish = send_entry,
							 .on_change = ignore_change };

	(void)state;
	sent = hf_kv_store_new(1);
	node = health_node_new(&callbacks, NULL, 1, STAMP, NOW);
	return 0;
}

static int end(void **state)
{
	(void)state;
	health_node_delete(node);
	hf_kv_store_free(sent);
	return 0;
}

/* Returns what the node has stored. That must replace the original, and need no conversion. */
static const struct hf_kv_entry *receive(struct hf_kv_entry entry)
{
	struct hf_kv_store *other = hf_kv_store_new(1);
	const struct hf_kv_entry *stored;
	struct hf_migrated_entry buffer;

	hf_migration_merge(shared_of(node), &entry, NOW);
	stored = hf_kv_find(store_of(node), entry.key, entry.key_length);
	assert_non_null(stored);
	assert_ptr_equal(hf_migration_convert(stored, &buffer), stored);
	hf_kv_put(other, &entry);
	assert_int_equal(hf_kv_put(other, stored), HF_KV_PUT_STORED);
	hf_kv_store_free(other);
	return stored;
}

static struct hf_override receive_override(const char *reason, uint64_t version)
{
	Holdfast__Override body = HOLDFAST__OVERRIDE__INIT;
	uint8_t bytes[HF_KV_BODY_MAX];

	body.action = HOLDFAST__OVERRIDE_ACTION__OVERRIDE_DRAIN;
	body.reason = (char *)reason;
	receive((struct hf_kv_entry){ (const uint8_t *)"wweb/be1", bytes, 8,
				      holdfast__override__pack(&body, bytes),
				      HF_STAMP(STAMP.tenths + 600), .version = version });
	return hf_override_find(store_of(node), "web", "be1");
}

static void an_override_without_a_version_gets_the_dates_of_its_entry(void **state)
{
	struct hf_override o;

	(void)state;
	assert_true(receive_override("its node is drained", VERSION - 1).is_automatic);
	o = receive_override("new disk", VERSION);
	assert_int_equal(o.action, HF_OVERRIDE_DRAIN);
	assert_false(o.is_automatic);
	assert_string_equal(o.reason, "new disk");
	assert_int_equal(o.set_at, VERSION);
	assert_int_equal(o.expires.tenths, STAMP.tenths + 600);
}

static void a_preferred_backend_keeps_its_identity(void **state)
{
	const struct hf_kv_entry *stored =
		receive((struct hf_kv_entry){ (uint8_t[9]){ HF_KV_PREFERRED_BACKEND },
					      (uint8_t[8]){ 42 }, 9, 8, .version = VERSION });

	(void)state;
	assert_true(hf_is_active_entry(stored));
	assert_memory_equal(stored->body, (uint8_t[25]){ 42 }, 25);
}

static void a_retired_entry_leaves_the_cluster(void **state)
{
	(void)state;
	for (const char *kind = "cet"; *kind; kind++) {
		const struct hf_kv_entry *tombstone = receive((struct hf_kv_entry){
			(const uint8_t *)kind, (uint8_t[8]){ 1 }, 1, 8, .version = VERSION });

		assert_int_equal(tombstone->body_length, 0);
	}
	assert_int_equal(hf_kv_count(sent), 3);
	assert_int_equal(hf_kv_expire(sent, HF_STAMP(STAMP.tenths + 601)), 3);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, end)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(an_override_without_a_version_gets_the_dates_of_its_entry),
		TEST(a_preferred_backend_keeps_its_identity),
		TEST(a_retired_entry_leaves_the_cluster),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
