// SPDX-License-Identifier: BSD-2-Clause
/* What counts as a change of a configuration file, and how `lbctl history` sums it up. */
#include <string.h>

#include "lib/config/summary.h"
#include "lib/config/text_digest.h"
#include "tests/unit/unit.h"

#define NODE(weight)   "node: {name: a, weight: " #weight "}\n"
#define POOL(backends) "pools: [{name: web, backends: [" backends "]}]\n"
#define ONE	       "{name: one, address: 192.0.2.1}"
#define TWO	       "{name: two, address: 192.0.2.2}"

static struct hf_text_digest digest_of(const char *text)
{
	return hf_text_digest_make(text, strlen(text));
}

static uint64_t edit_of(const char *from, const char *to)
{
	const struct hf_text_digest before = digest_of(from), after = digest_of(to);

	return hf_text_edit_digest(&before, &after);
}

static void comments_and_layout_are_no_change(void **state)
{
	(void)state;
	assert_int_equal(
		edit_of(NODE(1) POOL(ONE),
			"# stamped\npools:\n  - backends:\n      - address: \"192.0.2.1\"\n"
			"        name: one\n    name: web\n" NODE(1)),
		0);
}

static void own_sections_are_not_shared(void **state)
{
	const struct hf_text_digest a = digest_of(NODE(1) POOL(ONE));
	const struct hf_text_digest b = digest_of(NODE(2) POOL(ONE));

	(void)state;
	assert_true(hf_shared_digest_equal(a.shared, b.shared));
	assert_int_not_equal(a.own, b.own);
}

static void the_order_of_a_list_is_a_change(void **state)
{
	(void)state;
	assert_false(hf_shared_digest_equal(digest_of(POOL(ONE "," TWO)).shared,
					    digest_of(POOL(TWO "," ONE)).shared));
}

static void an_edit_is_the_same_in_files_that_differ_elsewhere(void **state)
{
	(void)state;
	assert_int_equal(edit_of(NODE(1) POOL(ONE), NODE(2) POOL(ONE "," TWO)),
			 edit_of(NODE(3) "timeouts: {udp: 9}\n" POOL(ONE),
				 NODE(4) "timeouts: {udp: 9}\n" POOL(ONE "," TWO)));
}

static void a_summary_names_what_has_changed(void **state)
{
	const char *from = POOL(ONE "," TWO) "timeouts: {udp: 30}\n";
	const char *to = POOL(ONE) "timeouts: {udp: 60}\n";
	char summary[HF_SUMMARY_SIZE];

	(void)state;
	hf_config_summarize(from, strlen(from), to, strlen(to), summary);
	assert_string_equal(summary, "pools[web].backends[two] removed; timeouts.udp: 30 -> 60");
	to = POOL(TWO "," ONE) "timeouts: {udp: 30}\n";
	hf_config_summarize(from, strlen(from), to, strlen(to), summary);
	assert_string_equal(summary, "the order of a list");
	hf_config_summarize(from, strlen(from), "[", 1, summary);
	assert_string_equal(summary, "");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(comments_and_layout_are_no_change),
		cmocka_unit_test(own_sections_are_not_shared),
		cmocka_unit_test(the_order_of_a_list_is_a_change),
		cmocka_unit_test(an_edit_is_the_same_in_files_that_differ_elsewhere),
		cmocka_unit_test(a_summary_names_what_has_changed),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
