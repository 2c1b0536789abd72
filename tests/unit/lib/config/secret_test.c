// SPDX-License-Identifier: BSD-2-Clause
/* A check's secrets are in no summary, message or masked text, and a mask is never loaded. */
#include "lib/config/secret.h"

#include <stdlib.h>
#include <string.h>

#include "lib/config/masked_text.h"
#include "lib/config/summary.h"
#include "lib/config/text_digest.h"
#include "tests/unit/config_file.h"
#include "tests/unit/unit.h"

#define CHECK(keys) CHECKED("check: {" keys "}")
#define PAIR(before, after)                                                  \
	{                                                                    \
		CHECK(before "hunter1" after), CHECK(before "hunter2" after) \
	}

/* Files that differ only in a secret. */
static const char *const pairs[][2] = {
	PAIR("type: tcp, send: \"AUTH ", "\\r\\n\""),
	PAIR("type: udp, expect: x, \"s\\x65nd\": 'a; b: ", "'"),
	PAIR("type: tcp, send: !!binary ", "A"),
	PAIR("type: http, path: '/health?token=", "'"),
	PAIR("type: http, path: '//user:", "@host/'"),
	PAIR("type: command, command: [/bin/ping, -p, ", "]"),
	PAIR("type: command, command: [/bin/ping -p", "]"),
};
#define EACH_PAIR(i) for (size_t i = 0; (i) < sizeof(pairs) / sizeof(*pairs); (i)++)

static const char *summarize(const char *from, const char *to)
{
	static char summary[HF_SUMMARY_SIZE];

	hf_config_summarize(from, strlen(from), to, strlen(to), summary);
	return summary;
}

static char *mask(const char *text, unsigned char key)
{
	return hf_config_mask_text(text, strlen(text),
				   &(struct hf_key_ring){ .flow = { { key } } });
}

static void a_summary_names_only_the_key(void **state)
{
	(void)state;
	EACH_PAIR(i)
	{
		assert_non_null(strstr(summarize(pairs[i][0], pairs[i][1]), " changed"));
		assert_null(strstr(summarize(pairs[i][0], pairs[i][1]), "hunter"));
		assert_null(strstr(summarize(CHECK("type: tcp"), pairs[i][1]), "hunter"));
	}
	assert_string_equal(summarize(CHECK("type: http, path: /a"), CHECK("type: http, path: /b")),
			    "pools[web].check.path: /a -> /b");
}

static void a_stored_summary_loses_its_secrets(void **state)
{
	static const char *const cases[][2] = {
		{ "a: 1 -> 2; pools[p].check.send: x; y -> z; 3 more",
		  "a: 1 -> 2; pools[p].check.send changed" },
		{ "pools[p].check.command: /a -> /a, x", "pools[p].check.command changed" },
		{ "pools[p].check.path: /a -> /a?x", "pools[p].check.path changed" },
		{ "pools[p].check.path: /a -> /b; c: ?", "pools[p].check.path: /a -> /b; c: ?" },
	};
	char summary[HF_SUMMARY_SIZE];

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
		snprintf(summary, sizeof(summary), "%s", cases[i][0]);
		hf_secret_cut_summary(summary);
		assert_string_equal(summary, cases[i][1]);
	}
}

static void masks_differ_as_secrets_and_keys_do(void **state)
{
	(void)state;
	EACH_PAIR(i)
	{
		char *one = mask(pairs[i][0], 1), *other = mask(pairs[i][1], 1);
		char *commented = mask(HF_FORMAT("# was hunter0\n%s", pairs[i][0]), 1);
		char *foreign = mask(pairs[i][0], 2);

		assert_null(strstr(one, "hunter"));
		assert_string_equal(one, commented);
		assert_string_not_equal(one, other);
		assert_string_not_equal(one, foreign);
		free(one);
		free(other);
		free(commented);
		free(foreign);
	}
}

static void masking_keeps_all_other_values(void **state)
{
	const char *text =
		HEAD "bgp:\nannounce: {arp: ~}\n" SERVICES
		     "pools:\n- name: send\n  check: {expect: !!binary AP8=, path: 'null', "
		     "body: \"\\0\\x85\\u2028 #\", command: [/bin/true]}\n";
	char *masked = mask(text, 1);
	const struct hf_text_digest real = hf_text_digest_make(text, strlen(text));
	const struct hf_text_digest copy = hf_text_digest_make(masked, strlen(masked));

	(void)state;
	assert_true(real.shared.ordered && hf_shared_digest_equal(real.shared, copy.shared));
	assert_int_equal(real.own, copy.own);
	assert_non_null(strstr(masked, "!!binary"));
	free(masked);
}

static void a_mask_can_be_compared_but_not_loaded(void **state)
{
	(void)state;
	EACH_PAIR(i)
	{
		char *masked = mask(pairs[i][0], 1);
		const struct hf_config from = { .text = masked, .text_length = strlen(masked) };
		const struct hf_config *parsed = NULL;

		assert_int_equal(hf_config_reparse(&from, &parsed), 0);
		hf_config_free(parsed);
		assert_true(config_read(masked, strlen(masked)) < 0);
		assert_non_null(strstr(config_error.text, "has the mask"));
		free(masked);
	}
	assert_true(config_read(CHECK("type: tcp, send: <secret>"),
				strlen(CHECK("type: tcp, send: <secret>"))) < 0);
	config_take(CHECK("type: tcp, send: <secret>word</secret>"));
}

static void an_error_quotes_no_secret(void **state)
{
	static const char *const files[] = {
		CHECK("type: http, path: 'health?token=hunter1'"),
		CHECK("type: http, path: 'http://user:hunter1@host/'"),
		CHECK("type: http, host: 'user:hunter1@host'"),
		CHECK("type: command, command: [ping -phunter1]"),
		CHECK("type: tcp, send \"AUTH hunter1\""),
	};

	(void)state;
	for (size_t i = 0; i < sizeof(files) / sizeof(*files); i++) {
		assert_true(config_read(files[i], strlen(files[i])) < 0);
		if (strstr(config_error.text, "hunter"))
			fail_msg("%s", config_error.text);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_summary_names_only_the_key),
		cmocka_unit_test(a_stored_summary_loses_its_secrets),
		cmocka_unit_test(masks_differ_as_secrets_and_keys_do),
		cmocka_unit_test(masking_keeps_all_other_values),
		cmocka_unit_test(a_mask_can_be_compared_but_not_loaded),
		cmocka_unit_test(an_error_quotes_no_secret),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
