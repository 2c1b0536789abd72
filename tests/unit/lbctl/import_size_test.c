// SPDX-License-Identifier: BSD-2-Clause
/* The limits of an import, and the indexes that keep large imports fast. */
#include "tests/unit/lbctl/imported.h"

#include "lbctl/memory.h"

static void test_ipvsadm_finds_entries_after_deletions(void **state)
{
	struct hf_import import = { 0 };

	(void)state;
	hf_import_ipvsadm(&import, "test",
			  "-A -t 192.0.2.1:80\n-a -t 192.0.2.1:80 -r 10.0.0.1\n-C\n"
			  "-A -t 192.0.2.1:80\n-a -t 192.0.2.1:80 -r 10.0.0.1\n"
			  "-A -u 192.0.2.1:80\n-D -t 192.0.2.1:80\n-A -t 192.0.2.1:80\n"
			  "-a -t 192.0.2.1:80 -r 10.0.0.1\n-a -t 192.0.2.1:80 -r 10.0.0.2\n"
			  "-d -t 192.0.2.1:80 -r 10.0.0.1\n-a -t 192.0.2.1:80 -r 10.0.0.1\n"
			  "-e -t 192.0.2.1:80 -r 10.0.0.2 -w 7\n");
	assert_int_equal(import.diagnostic_count, 0);
	assert_int_equal(import.server_count, 2);
	assert_int_equal(import.servers[0].protocol, HF_VIRTUAL_UDP);
	assert_int_equal(import.servers[1].real_count, 2);
	assert_string_equal(HF_ADDRESS_STR(&import.servers[1].reals[0].address), "10.0.0.2");
	assert_int_equal(import.servers[1].reals[0].weight, 7);
	hf_import_free(&import);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_ipvsadm_finds_entries_after_deletions),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
