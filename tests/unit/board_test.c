// SPDX-License-Identifier: BSD-2-Clause
/* The notice board: the rule by which notices merge, and that boards of the same notices are equal.
 */
#include "lib/cluster/kv_store.h"

#include <stdio.h>
#include <string.h>

#include "syncd/core/random.h"
#include "tests/unit/unit.h"

static struct hf_kv_entry notice(const char *key, const char *body, uint64_t version,
				 uint64_t author, uint32_t expires)
{
	return (struct hf_kv_entry){
		.key = (const uint8_t *)key,
		.key_length = strlen(key),
		.body = (const uint8_t *)body,
		.body_length = strlen(body),
		.version = version,
		.author = author,
		.expires = { expires },
	};
}

static const char *body_of(struct hf_kv_store *board, const char *key)
{
	static char text[HF_KV_BODY_MAX + 1];
	const struct hf_kv_entry *n = hf_kv_find(board, (const uint8_t *)key, strlen(key));

	if (!n)
		return NULL;
	memcpy(text, n->body, n->body_length);
	text[n->body_length] = '\0';
	return text;
}

/* All of few values in each field, so that each case of the rule is there. */
static uint32_t all_notices(struct hf_kv_entry *out)
{
	static const char *const bodies[] = { "", "a", "ab", "b" };
	uint32_t count = 0;

	for (uint64_t version = 1; version <= 2; version++)
		for (uint64_t author = 1; author <= 2; author++)
			for (uint32_t expires = 0; expires <= 1; expires++)
				for (size_t body = 0; body < 4; body++)
					out[count++] =
						notice("k", bodies[body], version, author, expires);
	return count;
}

static void newest_wins_in_any_order(void **state)
{
	struct hf_kv_entry all[32];
	uint32_t count = all_notices(all);

	(void)state;
	for (uint32_t i = 0; i < count; i++) {
		for (uint32_t j = 0; j < count; j++) {
			struct hf_kv_store *a = hf_kv_store_new(1), *b = hf_kv_store_new(1);
			const struct hf_kv_entry *kept;

			hf_kv_put(a, &all[i]);
			hf_kv_put(a, &all[j]);
			hf_kv_put(b, &all[j]);
			hf_kv_put(b, &all[i]);
			assert_true(hf_kv_digest(a) == hf_kv_digest(b));
			assert_int_equal(hf_kv_count(a), 1);
			assert_int_equal(hf_kv_put(a, &all[i]), HF_KV_PUT_NOT_NEWER);
			assert_int_equal(hf_kv_put(a, &all[j]), HF_KV_PUT_NOT_NEWER);
			/* They stand in the rule's order. */
			kept = hf_kv_find(a, (const uint8_t *)"k", 1);
			assert_memory_equal(kept->body, all[i > j ? i : j].body,
					    all[i > j ? i : j].body_length);
			assert_true(kept->version == all[i > j ? i : j].version);
			hf_kv_store_free(a);
			hf_kv_store_free(b);
		}
	}
}

static void digests_tell_boards_apart(void **state)
{
	struct hf_kv_store *a = hf_kv_store_new(1), *b = hf_kv_store_new(1);
	char keys[1000][8];
	uint32_t different = 0;

	(void)state;
	assert_true(hf_kv_digest(a) == 0);
	for (int i = 0; i < 1000; i++) {
		struct hf_kv_entry n;

		snprintf(keys[i], sizeof(keys[i]), "%d", i);
		n = notice(keys[i], "body", 1, 1, 0);
		assert_int_equal(hf_kv_put(a, &n), HF_KV_PUT_STORED);
	}
	for (int i = 999; i >= 0; i--) {
		struct hf_kv_entry n = notice(keys[i], "body", 1, 1, 0);

		hf_kv_put(b, &n);
	}
	assert_true(hf_kv_digest(a) == hf_kv_digest(b));
	for (uint32_t g = 0; g < HF_KV_GROUPS; g++)
		assert_true(hf_kv_group_digest(a, g) == hf_kv_group_digest(b, g));
	hf_kv_put(b, &(struct hf_kv_entry){
			     .key = (const uint8_t *)"7", .key_length = 1, .version = 2 });
	for (uint32_t g = 0; g < HF_KV_GROUPS; g++)
		different += hf_kv_group_digest(a, g) != hf_kv_group_digest(b, g);
	assert_int_equal(different, 1);
	hf_kv_store_free(a);
	hf_kv_store_free(b);
}

static void each_is_read_once(void **state)
{
	struct hf_kv_store *board = hf_kv_store_new(1);
	const struct hf_kv_entry *n;
	bool seen[500] = { false };
	uint32_t count = 0;
	uint64_t cursor = 0;
	char key[8];

	(void)state;
	for (int i = 0; i < 500; i++) {
		struct hf_kv_entry one;

		snprintf(key, sizeof(key), "%03d", i);
		one = notice(key, "", 1, 1, 0);
		hf_kv_put(board, &one);
	}
	while ((n = hf_kv_next(board, &cursor))) {
		int i = (n->key[0] - '0') * 100 + (n->key[1] - '0') * 10 + n->key[2] - '0';

		assert_false(seen[i]);
		seen[i] = true;
		count++;
	}
	assert_int_equal(count, 500);
	count = 0;
	for (uint32_t g = 0; g < HF_KV_GROUPS; g++) {
		cursor = 0;
		while (hf_kv_next_in_group(board, g, &cursor))
			count++;
	}
	assert_int_equal(count, 500);
	hf_kv_store_free(board);
}

/* Who knows the keys only can't tell which notices stand in one chain. */
static void order_is_by_chance(void **state)
{
	struct hf_kv_store *a = hf_kv_store_new(1), *b = hf_kv_store_new(2);
	uint64_t in_a = 0, in_b = 0;
	uint32_t different = 0;
	char keys[500][8];

	(void)state;
	for (int i = 0; i < 500; i++) {
		struct hf_kv_entry n;

		snprintf(keys[i], sizeof(keys[i]), "k%d", i);
		n = notice(keys[i], "x", 1, 1, 0);
		hf_kv_put(a, &n);
		hf_kv_put(b, &n);
	}
	for (int i = 0; i < 500; i++) {
		const struct hf_kv_entry *x = hf_kv_next(a, &in_a), *y = hf_kv_next(b, &in_b);

		different += x->key_length != y->key_length ||
			     memcmp(x->key, y->key, x->key_length) != 0;
	}
	assert_true(different > 250);
	assert_int_equal(hf_kv_digest(a), hf_kv_digest(b));
	hf_kv_store_free(a);
	hf_kv_store_free(b);
}

static void expired_ones_go(void **state)
{
	struct hf_kv_store *board = hf_kv_store_new(1);
	struct hf_kv_entry soon = notice("soon", "1", 1, 1, 100),
			   late = notice("late", "2", 1, 1, 200);
	struct hf_kv_entry never = notice("never", "3", 1, 1, 0);
	uint64_t digest;

	(void)state;
	hf_kv_put(board, &never);
	digest = hf_kv_digest(board);
	hf_kv_put(board, &soon);
	hf_kv_put(board, &late);
	assert_int_equal(hf_kv_expire(board, HF_STAMP(99)), 0);
	assert_int_equal(hf_kv_expire(board, HF_STAMP(100)), 1);
	assert_null(body_of(board, "soon"));
	assert_string_equal(body_of(board, "late"), "2");
	assert_int_equal(hf_kv_expire(board, HF_STAMP(UINT32_MAX)), 1);
	assert_string_equal(body_of(board, "never"), "3");
	assert_true(hf_kv_digest(board) == digest);
	hf_kv_store_free(board);
}

static void limits_hold(void **state)
{
	static const uint8_t long_text[HF_KV_BODY_MAX + 1];
	struct hf_kv_store *board = hf_kv_store_new(1);
	struct hf_kv_entry n = { .key = long_text, .body = long_text };

	(void)state;
	assert_int_equal(hf_kv_put(board, &n), HF_KV_PUT_FULL);
	n.key_length = HF_KV_KEY_MAX + 1;
	assert_int_equal(hf_kv_put(board, &n), HF_KV_PUT_FULL);
	n.key_length = HF_KV_KEY_MAX;
	n.body_length = HF_KV_BODY_MAX + 1;
	assert_int_equal(hf_kv_put(board, &n), HF_KV_PUT_FULL);
	n.body_length = HF_KV_BODY_MAX;
	assert_int_equal(hf_kv_put(board, &n), HF_KV_PUT_STORED);
	hf_kv_store_free(board);
}

/* Returns how many entries the store takes from that author. A kind of 0 stands for many unknown
 * ones. */
static uint32_t fill(struct hf_kv_store *board, uint8_t kind, uint8_t author)
{
	for (uint32_t i = 0;; i++) {
		const uint8_t key[] = { kind ?: 128 + i % 100, author, i >> 16, i >> 8, i };
		const struct hf_kv_entry n = { key, .key_length = sizeof(key), .author = author };

		if (hf_kv_put(board, &n) == HF_KV_PUT_FULL)
			return i;
	}
}

static void no_kind_or_author_crowds_out_another(void **state)
{
	struct hf_kv_store *board = hf_kv_store_new(1);

	(void)state;
	assert_int_equal(fill(board, 0, 1), HF_KV_QUOTA / 2);
	assert_int_equal(fill(board, 0, 2), HF_KV_QUOTA / 2);
	assert_int_equal(fill(board, 0, 3), 0);
	assert_int_equal(fill(board, HF_KV_DRAIN, 1), HF_KV_QUOTA / 2);
	assert_int_equal(fill(board, HF_KV_VERDICT, 1), HF_KV_BACKENDS_QUOTA / 2);
	hf_kv_store_free(board);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(newest_wins_in_any_order),
		cmocka_unit_test(digests_tell_boards_apart),
		cmocka_unit_test(each_is_read_once),
		cmocka_unit_test(order_is_by_chance),
		cmocka_unit_test(expired_ones_go),
		cmocka_unit_test(limits_hold),
		cmocka_unit_test(no_kind_or_author_crowds_out_another),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
