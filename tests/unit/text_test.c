// SPDX-License-Identifier: BSD-2-Clause
/* Texts from elsewhere, made fit for terminals and JSON. */
#include "lib/base/text.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tests/unit/unit.h"

static void what_is_no_utf8_or_controls_a_terminal_is_replaced(void **state)
{
	static const char *const cases[][2] = {
		{ "plain, \xc3\xa4, \xe2\x82\xac, \xf0\x9f\x99\x82",
		  "plain, \xc3\xa4, \xe2\x82\xac, \xf0\x9f\x99\x82" },
		{ "a\033[31m\n\x7f", "a?[31m??" },
		{ "\xc2\x9b", "??" },	   /* a control sequence's beginning, in one character */
		{ "\xe2\x80\xae", "???" }, /* from right to left */
		{ "\xc0\xaf", "??" },	   /* longer than need be */
		{ "\xed\xad\xad", "???" }, /* half of a pair of UTF-16 */
		{ "\xf4\x90\x80\x80", "????" }, /* beyond Unicode */
		{ "\xe2\x82", "??" },		/* cut off */
	};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		char text[64];

		snprintf(text, sizeof(text), "%s", cases[i][0]);
		hf_text_sanitize(text);
		assert_string_equal(text, cases[i][1]);
	}
}

static void a_text_that_is_not_printable_gets_a_reason(void **state)
{
	(void)state;
	assert_null(hf_text_unprintable_reason("Wartung für März, 保守"));
	assert_string_equal(hf_text_unprintable_reason("M\xe4rz"), "is not valid UTF-8");
	assert_string_equal(hf_text_unprintable_reason("a\tb"), "contains a control character");
}

static void texts_are_measured_in_columns(void **state)
{
	(void)state;
	assert_int_equal(hf_text_width("März"), 4);
	assert_int_equal(hf_text_width("保守"), 4);
	assert_int_equal(hf_text_width("e\xcc\x81"), 1); /* a combining accent */
	assert_int_equal(hf_text_fitting_length("保守", 3), strlen("保"));
	assert_int_equal(hf_text_fitting_length("e\xcc\x81x", 1), 3);
}

static void check_random_text(char *text)
{
	const bool is_printable = !hf_text_unprintable_reason(text);
	const size_t columns = (size_t)random() % 8;
	char copy[16];

	assert_int_equal(hf_text_fitting_length(text, hf_text_width(text)), strlen(text));
	snprintf(copy, sizeof(copy), "%s", text);
	hf_text_sanitize(text);
	assert_int_equal(strcmp(copy, text) == 0, is_printable);
	text[hf_text_fitting_length(text, columns)] = '\0';
	assert_null(hf_text_unprintable_reason(text));
	assert_in_range(hf_text_width(text), 0, columns);
}

static void random_bytes_are_never_cut_inside_a_character(void **state)
{
	static const char bytes[] = "a \n\x80\x81\x9f\xa4\xbf\xc2\xcc\xe2\xe4\xed\xf0\xf4\xff";

	(void)state;
	srandom(1);
	for (int i = 0; i < 100000; i++) {
		char text[16] = "";

		for (long length = random() % 9; length-- > 0;)
			text[length] = bytes[(size_t)random() % strlen(bytes)];
		check_random_text(text);
	}
}

static void quotes_are_never_cut_inside_an_escape(void **state)
{
	char out[32];

	(void)state;
	assert_string_equal(hf_text_quote(out, sizeof(out), "a\"\\\r\n\0\xff", 7),
			    "\"a\\\"\\\\\\r\\n\\x00\\xff\"");
	assert_string_equal(hf_text_quote(out, 11, "a\0b", 3), "\"a\\x00\"...");
	assert_string_equal(hf_text_quote(out, 10, "a\0b", 3), "\"a\"...");
	assert_string_equal(hf_text_quote(out, 6, "", 0), "\"\"");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(what_is_no_utf8_or_controls_a_terminal_is_replaced),
		cmocka_unit_test(a_text_that_is_not_printable_gets_a_reason),
		cmocka_unit_test(quotes_are_never_cut_inside_an_escape),
		cmocka_unit_test(texts_are_measured_in_columns),
		cmocka_unit_test(random_bytes_are_never_cut_inside_a_character),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
