// SPDX-License-Identifier: BSD-2-Clause
/* Where a feed's token would pass a network in clear. */
#include "feed/http.h"

#include "tests/unit/unit.h"

static void plain_http_is_readable_beyond_this_machine(void **state)
{
	static const char *const safe[] = {
		"https://192.0.2.5:6443", "http://127.0.0.1:8001", "http://127.8.9.1",
		"http://[::1]:8001/api",  "http://[::1]",	   "http://LOCALHOST:8001/",
	};
	static const char *const readable[] = {
		"http://192.0.2.5:8500",      "http://[2001:db8::1]:8500",
		"http://consul.example",      "http://localhost.example:1",
		"http://127.0.0.1.example/x", "http://localhost@192.0.2.5",
	};

	(void)state;
	for (size_t i = 0; i < sizeof(safe) / sizeof(safe[0]); i++)
		assert_false(hf_feed_http_is_cleartext(safe[i]));
	for (size_t i = 0; i < sizeof(readable) / sizeof(readable[0]); i++)
		assert_true(hf_feed_http_is_cleartext(readable[i]));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(plain_http_is_readable_beyond_this_machine),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
