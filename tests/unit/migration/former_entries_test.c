// SPDX-License-Identifier: BSD-2-Clause
/* KV entries of earlier releases keep their meaning, and 0.5.0 can read ours. */
#include <errno.h>
#include <string.h>

#include "lbnode/health/core/active.h"
#include "lbnode/health/core/override.h"
#include "lbnode/health/core/verdict.h"
#include "lbnode/migration/core/cause_texts.h"
#include "lbnode/migration/core/entries.h"
#include "lbnode/migration/core/overrides.h"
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

static struct hf_verdict receive_verdict(const char *cause, size_t length)
{
	static uint64_t incarnation = 1;
	uint8_t body[HF_KV_BODY_MAX] = { 1 };

	memcpy(body + 4, cause, length);
	receive((struct hf_kv_entry){ (uint8_t[9]){ HF_KV_VERDICT, MEMBER }, body, 9, 4 + length,
				      .version = (incarnation += 2) << 32 });
	return hf_verdict_read(store_of(node), MEMBER);
}

static void a_verdict_without_a_code_gets_that_of_its_text(void **state)
{
	static const struct {
		const char *text;
		enum hf_failure failure;
	} causes[] = {
		{ "no answer within 500 ms", HF_FAILURE_SILENCE },
		{ "accepts connections, but does not answer within 500 ms", HF_FAILURE_SILENCE },
		{ "No route to host", HF_FAILURE_SILENCE },
		{ "Connection refused", HF_FAILURE_REFUSAL },
		{ "status 503", HF_FAILURE_BAD_ANSWER },
		{ "the body does not contain the expected text", HF_FAILURE_BAD_ANSWER },
		{ "the command ended with 1: Connection refused", HF_FAILURE_COMMAND },
		{ "can't run /missing", HF_FAILURE_NOT_RUN },
		{ "its kube-proxy is no longer healthy", HF_FAILURE_NO_PROXY },
		{ "Connection timed out after 500 milliseconds", HF_FAILURE_OTHER },
		{ "", HF_FAILURE_OTHER },
	};

	(void)state;
	for (size_t i = 0; i < sizeof(causes) / sizeof(causes[0]); i++) {
		const struct hf_verdict v = receive_verdict(causes[i].text, strlen(causes[i].text));

		assert_int_equal(hf_failure_classify(&v.cause), causes[i].failure);
		assert_string_equal(v.cause.text, causes[i].text);
		assert_false(v.is_tentative);
	}
	assert_true(receive_verdict("no answer\0\1", 11).is_tentative);
	assert_int_equal(hf_kv_count(sent), 0);
}

static void a_vote_gets_one_unless_it_is_withdrawn(void **state)
{
	struct hf_kv_entry vote = { (uint8_t[17]){ HF_KV_VOTE, MEMBER, [9] = 7 },
				    (const uint8_t *)"\0status 503", 17, 11, .version = VERSION };

	(void)state;
	receive(vote);
	assert_int_equal(hf_vote_read(store_of(node), MEMBER, 7).cause.code, HF_CAUSE_STATUS);
	vote.version++;
	vote.body_length = 0;
	hf_migration_merge(shared_of(node), &vote, NOW);
	assert_false(hf_vote_read(store_of(node), MEMBER, 7).exists);
}

static void must_be_read_by_0_5_0(struct hf_cause cause)
{
	uint8_t bytes[HF_KV_BODY_MAX];

	for (int is_tentative = 0; is_tentative < 2; is_tentative++) {
		const size_t length = hf_cause_encode(bytes, &cause, is_tentative);

		assert_int_equal(hf_migration_parse_cause((char *)bytes).code, cause.code);
		assert_int_equal(memmem(bytes, length, "\0\1", 2) != NULL, is_tentative);
	}
}

/* So a text can be reworded only after its beginning, while 0.5.0 is the previous release. */
static void the_previous_release_finds_each_code_in_its_text(void **state)
{
	(void)state;
	for (uint32_t code = 0; code <= HF_CAUSE_NOT_CHECKED; code++)
		if (code != HF_CAUSE_UNREACHABLE)
			must_be_read_by_0_5_0(hf_cause_make(code, ": Connection refused"));
	for (int err = 1; err <= EHWPOISON; err++)
		must_be_read_by_0_5_0(hf_cause_of_errno(err));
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
	return override_of(node, "web", "be1");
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

static void a_former_drain_outlasts_a_disable(void **state)
{
	const struct hf_override disable = { HF_OVERRIDE_DISABLE, .target = "web/be1" };
	const struct hf_override drain = { HF_OVERRIDE_DRAIN, .target = "web/be1" };

	(void)state;
	receive_override("new disk", VERSION);
	assert_int_equal(hf_migration_move_override(node, store_of(node), &disable, NOW), 0);
	assert_int_equal(hf_health_set_override(node, &disable, NOW), 0);
	assert_int_equal(hf_health_end_override(node, &disable, NOW), 0);
	assert_string_equal(override_of(node, "web", "be1").reason, "new disk");
	assert_int_equal(override_of(node, "web", "be1").expires.tenths, STAMP.tenths + 600);
	assert_int_equal(hf_health_end_override(node, &drain, NOW), 0);
	assert_int_equal(override_of(node, "web", "be1").action, HF_OVERRIDE_NONE);
}

/* 0.5.0 reads a drain from a hold's entry, which must have a name, and a disable from its own. */
static void drains_and_disables_are_in_entries_that_0_5_0_obeys(void **state)
{
	const struct hf_override drain = { HF_OVERRIDE_DRAIN, .target = "node:lb2" };
	const struct hf_override disable = { HF_OVERRIDE_DISABLE, .target = "web/be1" };
	const struct hf_kv_entry *entry;
	Holdfast__Override *body;

	(void)state;
	assert_int_equal(hf_health_set_override(node, &drain, NOW), 0);
	entry = hf_kv_next(sent, &(uint64_t){ 0 });
	body = holdfast__override__unpack(NULL, entry->body_length, entry->body);
	assert_int_equal(entry->key[0], 'h');
	assert_string_equal(body->hold, "plain-drain");
	holdfast__override__free_unpacked(body, NULL);
	assert_int_equal(hf_health_set_override(node, &disable, NOW), 0);
	assert_non_null(hf_kv_find(sent, (const uint8_t *)"wweb/be1", 8));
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
		TEST(a_verdict_without_a_code_gets_that_of_its_text),
		TEST(a_vote_gets_one_unless_it_is_withdrawn),
		TEST(the_previous_release_finds_each_code_in_its_text),
		TEST(an_override_without_a_version_gets_the_dates_of_its_entry),
		TEST(a_former_drain_outlasts_a_disable),
		TEST(drains_and_disables_are_in_entries_that_0_5_0_obeys),
		TEST(a_preferred_backend_keeps_its_identity),
		TEST(a_retired_entry_leaves_the_cluster),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
