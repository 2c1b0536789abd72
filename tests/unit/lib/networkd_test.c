// SPDX-License-Identifier: BSD-2-Clause
#include <stdio.h>
#include <stdlib.h>

#include "lib/base/format.h"
#include "lib/base/mix.h"
#include "lib/kernel/networkd.h"
#include "tests/unit/unit.h"

#define OFF "[Network]\nManageForeignRoutes=no\n"

static char root[] = "/tmp/holdfast-networkd-XXXXXX";

/* Writes one more file, and returns the setting. */
static bool is_on_with(const char *directory, const char *suffix, const char *text)
{
	FILE *file =
		fopen(HF_FORMAT("%s/%s/systemd/networkd.conf%s", root, directory, suffix), "w");

	assert_non_null(file);
	fputs(text, file);
	fclose(file);
	return hf_networkd_setting(root, HF_NETWORKD_ROUTES);
}

static void the_file_is_read_as_systemd_does(void **state)
{
	(void)state;
	assert_true(hf_networkd_setting(root, HF_NETWORKD_ROUTES));
	assert_true(is_on_with("etc", "", "[Network]\n#ManageForeignRoutes=no\n"));
	assert_true(is_on_with("etc", "", "[DHCPv4]\nManageForeignRoutes=no\n"));
	assert_true(is_on_with("etc", "", "[Network]\nManageForeignRoutingPolicyRules=no\n"));
	assert_false(is_on_with("etc", "", "[Network]\r\n ManageForeignRoutes = False\r\n"));
}

static void random_lines_hide_no_setting(void **state)
{
	static const char letters[] = "[]=# \t\r\n\xff%aaaaNetwork";
	char text[3000 + sizeof("\n" OFF)];
	uint64_t seed = 1;

	(void)state;
	for (int round = 0; round < 200; round++) {
		const size_t length = hf_hash_mix64(seed++) % 3000;

		for (size_t i = 0; i < length; i++)
			text[i] = hf_hash_mix64(seed++) % (round + 1)
					  ? 'a'
					  : letters[hf_hash_mix64(seed++) % (sizeof(letters) - 1)];
		snprintf(text + length, sizeof(text) - length, "\n" OFF);
		assert_false(is_on_with("etc", "", text));
	}
}

static void drop_ins_count_by_name(void **state)
{
	(void)state;
	assert_true(is_on_with("etc", "", ""));
	assert_false(is_on_with("run", ".d/20.conf", OFF));
	assert_false(is_on_with("etc", ".d/10.conf", "[Network]\nManageForeignRoutes=yes\n"));
	assert_true(is_on_with("etc", ".d/20.conf", ""));
}

static int make_root(void **state)
{
	(void)state;
	return !mkdtemp(root) ||
	       system(HF_FORMAT("for x in etc run; do mkdir -p %s/$x/systemd/networkd.conf.d; done",
				root));
}

static int remove_root(void **state)
{
	(void)state;
	return system(HF_FORMAT("rm -r %s", root));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_file_is_read_as_systemd_does),
		cmocka_unit_test(random_lines_hide_no_setting),
		cmocka_unit_test(drop_ins_count_by_name),
	};

	return cmocka_run_group_tests_name("networkd", tests, make_root, remove_root);
}
