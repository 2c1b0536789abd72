// SPDX-License-Identifier: BSD-2-Clause
/* The causes of failed checks. Other nodes go by a cause's code, whatever its text says. */
#include "lbnode/health/core/failure.h"

#include <string.h>

#include "lbnode/health/core/verdict.h"
#include "tests/unit/unit.h"

#define MEMBER	5
#define CHECKER 7

/* Returns the cause of the verdict that results from a vote with this one. */
static struct hf_cause gossip(struct hf_cause cause)
{
	struct hf_kv_store *store = hf_kv_store_new(1);
	const uint64_t checker = CHECKER;
	struct hf_health_kv_buf buf;
	struct hf_verdict verdict;

	assert_true(hf_vote_build(&buf, store, MEMBER, CHECKER, false, &cause, HF_STAMP(100), 1));
	hf_kv_put(store, &buf.entry);
	assert_true(
		hf_verdict_from_votes(&verdict, store, MEMBER, &checker, 1, false, HF_STAMP(100)));
	hf_verdict_build(&buf, MEMBER, &verdict, HF_STAMP(100));
	hf_kv_put(store, &buf.entry);
	cause = hf_verdict_read(store, MEMBER).cause;
	hf_kv_store_free(store);
	return cause;
}

static void a_reworded_cause_keeps_its_code(void **state)
{
	uint32_t code;

	(void)state;
	for (code = 0; code < HF_CAUSE_CODES; code++) {
		const struct hf_cause received =
			gossip((struct hf_cause){ code, "no answer, say" });

		assert_int_equal(received.code, code);
		assert_string_equal(received.text, "no answer, say");
	}
	assert_int_equal(gossip((struct hf_cause){ code, "of a later release" }).code,
			 HF_CAUSE_OTHER);
}

static void a_long_text_is_cut(void **state)
{
	char text[2 * HF_CAUSE_MAX] = "";

	(void)state;
	memset(text, 'x', sizeof(text) - 1);
	assert_int_equal(strlen(gossip(hf_cause_make(HF_CAUSE_EXIT, text)).text), HF_CAUSE_MAX);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_reworded_cause_keeps_its_code),
		cmocka_unit_test(a_long_text_is_cut),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
