// SPDX-License-Identifier: BSD-2-Clause
/* Ranges as prefixes. */
#include "lib/net/address_range.h"

#include <string.h>

#include "tests/unit/unit.h"

static void assert_prefixes(const char *text, const char *expected)
{
	char all[200] = "", one[HF_ADDRESS_TEXT], *end = all;
	struct hf_address_range range;
	struct hf_prefix prefix;

	assert_true(hf_address_range_parse(text, &range));
	while (hf_address_range_pop_prefix(&range, &prefix))
		end = stpcpy(stpcpy(end, " "), hf_prefix_format(&prefix, one));
	assert_string_equal(all + 1, expected);
}

static void the_fewest_prefixes_cover_a_range(void **state)
{
	(void)state;
	assert_prefixes("192.0.2.100-192.0.2.120",
			"192.0.2.100/30 192.0.2.104/29 192.0.2.112/29 192.0.2.120/32");
	assert_prefixes("0.0.0.0-255.255.255.255", "0.0.0.0/0");
	assert_prefixes("2001:db8::ffff-2001:db8::1:1", "2001:db8::ffff/128 2001:db8::1:0/127");
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(the_fewest_prefixes_cover_a_range) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
