// SPDX-License-Identifier: BSD-2-Clause
/* The files that `lbctl apply` refuses: outdated copies, and those with edits of own sections. */
#include <string.h>

#include "lbctl/config/file.h"
#include "lbctl/config/own_edits.h"
#include "lbctl/config/stale_copy.h"
#include "lbctl/memory.h"
#include "lib/config/effective.h"
#include "lib/config/sections.h"
#include "tests/unit/config_file.h"
#include "tests/unit/unit.h"

#define FILE_WITH(service, pool, backends)                                                     \
	HEAD "services: [{address: 203.0.113.10, port: 80, protocol: tcp, pool: web, " service \
	     "}]\n"                                                                            \
	     "pools: [{name: web, backends: [" backends "], " pool "}]\n"
#define A		  "{name: a, address: 192.0.2.1},"
#define B		  "{name: b, address: 192.0.2.2},"
#define C		  "{name: c, address: 192.0.2.3},"
#define A_AT(weight)	  "{name: a, address: 192.0.2.1, weight: " #weight "},"
#define POOL_OF(backends) FILE_WITH("", "", backends)
#define BASE		  POOL_OF(A B)

/* How the file relates to the last apply. */
enum source { OTHER_AUTHOR, SAME_AUTHOR, SAME_PATH, OWN_FILE, RELOADED_OWN_FILE };

static struct hf_shared_digest read_text(const char *text, struct hf_config_values *values)
{
	assert_int_equal(config_read(text, strlen(text)), 0);
	assert_int_equal(hf_config_effective_values(config, NULL, values), 0);
	hf_config_free(config);
	return hf_text_digest_make(text, strlen(text)).shared;
}

/* `base` is NULL if no node has it any more. */
static bool is_stale(enum source source, const char *base, const char *running, const char *file)
{
	struct hf_config_values values[3];
	struct hf_copy_facts f = {
		.file = { read_text(base ?: BASE, &values[0]), 0, 0 },
		.running = { read_text(running, &values[1]), 1, 1 },
		.next = { read_text(file, &values[2]), source ? 1 : 2,
			  source == SAME_PATH ? 1 : 2 },
		.is_running_file = source >= OWN_FILE,
		.base_values = base ? &values[0] : NULL,
		.running_values = &values[1],
		.applied_values = &values[1],
		.file_values = &values[2],
	};
	bool result;

	if (source == RELOADED_OWN_FILE)
		f.running = f.file;
	result = hf_copy_evaluate(&f).is_stale;
	for (int i = 0; i < 3; i++)
		hf_config_values_free(&values[i]);
	return result;
}

static void a_copy_may_not_undo_or_overwrite_a_later_change(void **state)
{
	(void)state;
	for (enum source s = OTHER_AUTHOR; s <= SAME_AUTHOR; s++) {
		assert_true(is_stale(s, BASE, POOL_OF(A), POOL_OF(A_AT(5) B)));
		assert_true(is_stale(s, BASE, POOL_OF(A B C), POOL_OF(A_AT(5) B)));
		assert_true(is_stale(s, BASE, POOL_OF(A_AT(7) B), POOL_OF(B)));
		assert_true(is_stale(s, BASE, POOL_OF(A B C),
				     POOL_OF(A B "{name: c, address: 192.0.2.4}")));
	}
	assert_true(is_stale(OTHER_AUTHOR, BASE, POOL_OF(A_AT(7) B), POOL_OF(A_AT(5) B)));
	assert_true(is_stale(OTHER_AUTHOR, BASE, POOL_OF(A), BASE));
	assert_true(is_stale(OTHER_AUTHOR, NULL, POOL_OF(A), POOL_OF(A C)));
	assert_true(is_stale(OTHER_AUTHOR, FILE_WITH("", "active: one", A B),
			     FILE_WITH("", "active: one", B A),
			     FILE_WITH("", "active: one", A_AT(5) B)));
}

static void a_copy_that_has_the_later_change_passes(void **state)
{
	(void)state;
	assert_false(is_stale(OTHER_AUTHOR, BASE, POOL_OF(A), POOL_OF(A_AT(5))));
	assert_false(is_stale(OTHER_AUTHOR, BASE, POOL_OF(B A_AT(100)), POOL_OF(A C)));
}

static void lists_are_compared_by_item(void **state)
{
#define ALLOW(list) FILE_WITH("allow: [" list "]", "", A)
	const char *base = ALLOW("10.1.0.0/16"), *running = ALLOW("10.1.0.0/16, 10.3.0.0/16");

	(void)state;
	assert_true(is_stale(OTHER_AUTHOR, base, running, ALLOW("10.1.0.0/16, 10.5.0.0/16")));
	assert_false(is_stale(OTHER_AUTHOR, base, running, ALLOW("10.3.0.0/16, 10.5.0.0/16")));
	assert_true(is_stale(OTHER_AUTHOR, running, base,
			     ALLOW("10.1.0.0/16, 10.3.0.0/16, 10.5.0.0/16")));
}

static void one_copy_can_be_applied_again_and_again(void **state)
{
	(void)state;
	assert_false(is_stale(SAME_PATH, BASE, POOL_OF(A_AT(7) B), POOL_OF(A_AT(5) B)));
	assert_false(is_stale(SAME_PATH, BASE, POOL_OF(A), POOL_OF(A B C)));
}

static void a_pipeline_may_keep_an_old_comment(void **state)
{
	(void)state;
	assert_false(is_stale(SAME_AUTHOR, BASE, POOL_OF(A_AT(7) B C), POOL_OF(A B C)));
	assert_false(is_stale(SAME_AUTHOR, BASE, POOL_OF(A_AT(7) B), POOL_OF(A_AT(5) B)));
	assert_false(is_stale(SAME_AUTHOR, BASE, POOL_OF(A), BASE));
	assert_false(is_stale(SAME_AUTHOR, NULL, POOL_OF(A), POOL_OF(B)));
}

static void the_own_file_is_stale_only_if_an_apply_came_between(void **state)
{
	(void)state;
	assert_false(is_stale(RELOADED_OWN_FILE, BASE, POOL_OF(A), POOL_OF(A_AT(5) B)));
	assert_true(is_stale(OWN_FILE, BASE, POOL_OF(A), POOL_OF(A_AT(5) B)));
}

static void the_comment_survives_editors_and_is_never_doubled(void **state)
{
#define COMMENT "# lbctl-base: a-b 1 2"
	static const char *const texts[] = {
		"\xef\xbb\xbf" COMMENT "\r\nnode: {}\r\nservices: []\r\n",
		"  node: {}\n  " COMMENT "\n  services: []\n",
		"# lbctl-base: c-d 1 2\nnode: {}\nservices: []\n" COMMENT,
		COMMENT "\n{node: {}, services: []}",
	};

	(void)state;
	for (size_t i = 0; i < sizeof(texts) / sizeof(*texts); i++) {
		HF_SCOPED char *copy =
			hf_pick_sections(texts[i], strlen(texts[i]),
					 HF_SECTIONS_BASE | HF_SECTIONS_OWN | HF_SECTIONS_SHARED);

		assert_int_equal(hf_base_comment_find(copy, strlen(copy)).digest.unordered, 0xa);
		assert_null(strstr(copy + 1, HF_BASE_COMMENT));
	}
}

#define OWN(name)     "cluster: {insecure: true}\nnode: {name: " name ", interfaces: [eth0]}\n"
#define RUNNING(name) OWN(name) "tables: {flows: 2000000}\n" SERVICES POOL

static void expect_own_edits(struct hf_own_edits_input file, const char *expected)
{
	Holdfast__Written texts[] = { { .text = { strlen(RUNNING("a")), (uint8_t *)RUNNING("a") } },
				      { .text = { strlen(RUNNING("b")),
						  (uint8_t *)RUNNING("b") } } };
	struct hf_node nodes[] = { { "a", .written = &texts[0] }, { "b", .written = &texts[1] } };
	HF_SCOPED char *keys = NULL;

	file.config = hf_load_sections("file", file.text, strlen(file.text), OWN("a"));
	assert_non_null(file.config);
	keys = hf_name_own_edits(&file, &(struct hf_cluster){ .nodes = nodes, .count = 2 });
	assert_string_equal(keys ?: "", expected);
	hf_config_free(file.config);
}
#define EXPECT_OWN_EDITS(expected, ...) \
	expect_own_edits((struct hf_own_edits_input){ .text = __VA_ARGS__ }, expected)

static void edits_of_own_sections_are_named(void **state)
{
	(void)state;
	EXPECT_OWN_EDITS("", SERVICES POOL);
	EXPECT_OWN_EDITS("", RUNNING("b") "metrics: {port: 9160}\n");
	EXPECT_OWN_EDITS("metrics.port", RUNNING("b") "metrics: {port: 0}\n");
	EXPECT_OWN_EDITS("metrics.port", SERVICES POOL "metrics: {port: 0}\n");
	EXPECT_OWN_EDITS("", OWN("a") SERVICES POOL);
	EXPECT_OWN_EDITS("tables.flows", OWN("a") SERVICES POOL, .is_whole = true);
	EXPECT_OWN_EDITS("node.name", RUNNING("c"));
	EXPECT_OWN_EDITS("", RUNNING("c"), .is_node_absent = true);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_copy_may_not_undo_or_overwrite_a_later_change),
		cmocka_unit_test(a_copy_that_has_the_later_change_passes),
		cmocka_unit_test(lists_are_compared_by_item),
		cmocka_unit_test(one_copy_can_be_applied_again_and_again),
		cmocka_unit_test(a_pipeline_may_keep_an_old_comment),
		cmocka_unit_test(the_own_file_is_stale_only_if_an_apply_came_between),
		cmocka_unit_test(the_comment_survives_editors_and_is_never_doubled),
		cmocka_unit_test(edits_of_own_sections_are_named),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
