// SPDX-License-Identifier: BSD-2-Clause
/* The causes of failed checks. Other nodes get only a cause's text, and must read it alike. */
#include "lbnode/health/core/failure.h"

#include <errno.h>
#include <string.h>

#include "tests/unit/unit.h"

static void must_survive_as_text(struct hf_cause sent)
{
	const struct hf_cause received = hf_cause_parse(sent.text);

	assert_int_equal(received.code, sent.code);
	assert_string_equal(received.text, sent.text);
}

static void each_code_is_found_in_its_text(void **state)
{
	uint32_t code;

	(void)state;
	for (code = 0; hf_cause_code_is_valid(code); code++)
		if (code != HF_CAUSE_UNREACHABLE)
			must_survive_as_text(hf_cause_make(code, ": Connection refused"));
	assert_true(code > HF_CAUSE_CLOSED);
	for (int err = 1; err <= EHWPOISON; err++)
		must_survive_as_text(hf_cause_of_errno(err));
}

/* These are in the KV entries of earlier releases, which also read those of this one. */
static void texts_of_earlier_releases_keep_their_meaning(void **state)
{
	static const struct {
		const char *text;
		enum hf_failure failure;
	} sent[] = {
		{ "no answer within 500 ms", HF_FAILURE_SILENCE },
		{ "accepts connections, but does not answer within 500 ms", HF_FAILURE_SILENCE },
		{ "No route to host", HF_FAILURE_SILENCE },
		{ "Connection refused", HF_FAILURE_REFUSAL },
		{ "status 503", HF_FAILURE_BAD_ANSWER },
		{ "the body does not contain the expected text", HF_FAILURE_BAD_ANSWER },
		{ "the answer does not contain the expected text", HF_FAILURE_BAD_ANSWER },
		{ "the command ended with 1: Connection refused", HF_FAILURE_COMMAND },
		{ "can't run /missing", HF_FAILURE_NOT_RUN },
		{ "its host answers, but its node, which checks it, is away", HF_FAILURE_NOT_RUN },
		{ "its kube-proxy is no longer healthy", HF_FAILURE_NO_PROXY },
		{ "it says SERVFAIL", HF_FAILURE_OTHER },
		{ "", HF_FAILURE_OTHER },
	};

	(void)state;
	for (size_t i = 0; i < sizeof(sent) / sizeof(sent[0]); i++) {
		const struct hf_cause cause = hf_cause_parse(sent[i].text);

		assert_int_equal(hf_failure_classify(&cause), sent[i].failure);
	}
}

static void a_long_text_is_cut(void **state)
{
	char text[2 * HF_CAUSE_MAX] = "";

	(void)state;
	memset(text, 'x', sizeof(text) - 1);
	assert_int_equal(strlen(hf_cause_parse(text).text), HF_CAUSE_MAX);
	assert_int_equal(strlen(hf_cause_make(HF_CAUSE_EXIT, text).text), HF_CAUSE_MAX);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(each_code_is_found_in_its_text),
		cmocka_unit_test(texts_of_earlier_releases_keep_their_meaning),
		cmocka_unit_test(a_long_text_is_cut),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
