// SPDX-License-Identifier: BSD-2-Clause
/* /etc/default/lbhost: `lbhost enable` changes one line, and `lbhost disable` leaves no trace. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lib/backend/options_file.h"
#include "lib/base/replace_file.h"
#include "tests/unit/unit.h"

#define NEW	 "LBHOST_OPTIONS=\"--new\"\n"
#define PACKAGED "# Options of lbhost, for instance:\n#LBHOST_OPTIONS=\"--vip 203.0.113.10\"\n"

static char path[] = "/tmp/options.XXXXXX";

static int make_path(void **state)
{
	int fd = mkstemp(path);

	(void)state;
	close(fd);
	return fd < 0 ? -1 : unlink(path);
}

static void write_file(const char *text)
{
	FILE *file = fopen(path, "w");

	fputs(text, file);
	fclose(file);
}

static void expect_file(const char *text)
{
	char found[1000] = "";
	FILE *file = fopen(path, "r");

	assert_non_null(file);
	assert_true(fread(found, 1, sizeof(found) - 1, file) > 0);
	fclose(file);
	assert_string_equal(found, text);
}

static void only_the_options_change(void **state)
{
	char options[HF_LBHOST_OPTIONS_SIZE];

	(void)state;
	write_file(PACKAGED "LBHOST_OPTIONS=\"\"\n");
	hf_lbhost_options_read(path, options);
	assert_string_equal(options, "");
	assert_int_equal(hf_lbhost_options_write(path, "--vip 203.0.113.0/24 --set-up"), 0);
	expect_file(PACKAGED "LBHOST_OPTIONS=\"--vip 203.0.113.0/24 --set-up\"\n");
	hf_lbhost_options_read(path, options);
	assert_string_equal(options, "--vip 203.0.113.0/24 --set-up");
	assert_int_equal(hf_lbhost_options_write(path, ""), 0);
	expect_file(PACKAGED "LBHOST_OPTIONS=\"\"\n");
	unlink(path);
}

static void the_file_is_never_deleted(void **state)
{
	char options[HF_LBHOST_OPTIONS_SIZE];

	(void)state;
	hf_lbhost_options_read(path, options);
	assert_string_equal(options, "");
	assert_int_equal(hf_lbhost_options_write(path, "--set-up"), 0);
	expect_file("LBHOST_OPTIONS=\"--set-up\"\n");
	assert_int_equal(hf_lbhost_options_write(path, ""), 0);
	expect_file("LBHOST_OPTIONS=\"\"\n");
	unlink(path);
}

static void options_may_have_any_quotes(void **state)
{
	char options[HF_LBHOST_OPTIONS_SIZE];

	(void)state;
	write_file("LBHOST_OPTIONS='--vip 203.0.113.10'\n");
	hf_lbhost_options_read(path, options);
	assert_string_equal(options, "--vip 203.0.113.10");
	write_file("LBHOST_OPTIONS=--set-up\n");
	hf_lbhost_options_read(path, options);
	assert_string_equal(options, "--set-up");
	unlink(path);
}

static void the_file_is_read_as_by_systemd(void **state)
{
	static const struct {
		const char *text, *options, *rewritten;
	} cases[] = {
		{ "LBHOST_OPTIONS=\"-a \\\n   -b\"\n# end\n", "-a -b", NEW "# end\n" },
		{ "LBHOST_OPTIONS='-a\n\t-b'\n", "-a -b", NEW },
		{ "LBHOST_OPTIONS=-a \\\n-b  \n", "-a -b", NEW },
		{ " \tLBHOST_OPTIONS = \"-a\" '-b'", "-a-b", NEW },
		{ "A=1\r\nLBHOST_OPTIONS=-a\r\n", "-a", "A=1\r\n" NEW },
		{ "LBHOST_OPTIONS=-a\nLBHOST_OPTIONS=\"\\\"\\b\"\n", "\"\\b", NEW },
		{ "LBHOST_OPTIONS=\"-a", "-a", NEW },
		{ "; LBHOST_OPTIONS=-a", "", "; LBHOST_OPTIONS=-a\n" NEW },
		{ "A=1\\", "", "A=1\\\n\n" NEW },
		{ "A='\nLBHOST_OPTIONS=-a\n'\n", "", "A='\nLBHOST_OPTIONS=-a\n'\n" NEW },
	};
	char options[HF_LBHOST_OPTIONS_SIZE];

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		write_file(cases[i].text);
		hf_lbhost_options_read(path, options);
		assert_string_equal(options, cases[i].options);
		assert_int_equal(hf_lbhost_options_write(path, "--new"), 0);
		expect_file(cases[i].rewritten);
	}
	unlink(path);
}

static void its_mode_and_a_link_to_it_stay(void **state)
{
	char link[sizeof(path) + 8];
	struct stat about;

	(void)state;
	snprintf(link, sizeof(link), "%s.link", path);
	write_file("");
	assert_int_equal(chmod(path, 0640), 0);
	assert_int_equal(symlink(path, link), 0);
	assert_int_equal(hf_lbhost_options_write(link, "--new"), 0);
	expect_file(NEW);
	assert_int_equal(stat(path, &about), 0);
	assert_int_equal(about.st_mode & 0777, 0640);
	unlink(link);
	unlink(path);
}

static void a_generated_file_gets_its_own_mode(void **state)
{
	const struct hf_new_file file = { "a", 1, .mode = 0644, .is_generated = true };
	struct stat about;

	(void)state;
	write_file("");
	assert_int_equal(chmod(path, 0600), 0);
	assert_int_equal(hf_replace_file(path, &file), 0);
	assert_int_equal(stat(path, &about), 0);
	assert_int_equal(about.st_mode & 0777, 0644);
	unlink(path);
}

static void options_name_the_instance(void **state)
{
	static const struct {
		const char *options, *instance;
	} cases[] = {
		{ "--vip 203.0.113.0/24 --interface eth0 -I eth1", NULL },
		{ "--instance eu1 --vip 203.0.113.0/24", "eu1" },
		{ "--vip 203.0.113.0/24 --instance=eu1", "eu1" },
		{ "-i eu1 --interface eth0", "eu1" },
		{ "-ieu1", "eu1" },
		{ "--inst eu1 --instance eu2 --set-up", "eu2" },
	};
	char options[HF_LBHOST_OPTIONS_SIZE];

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		const char *instance;

		snprintf(options, sizeof(options), "%s", cases[i].options);
		instance = hf_lbhost_options_instance(options);
		if (cases[i].instance)
			assert_string_equal(instance, cases[i].instance);
		else
			assert_null(instance);
	}
}

static void options_that_are_not_given_again_are_named(void **state)
{
	char text[200] = "";
	FILE *out = fmemopen(text, sizeof(text), "w");

	(void)state;
	hf_lbhost_options_print_removed(
		out, "--vip=203.0.113.10 --port 203.0.113.10:80=8080 --generic --set-up",
		"--port=203.0.113.10:80=8081 --vip 203.0.113.10 --set-up");
	fclose(out);
	assert_string_equal(text, "removed the option --port 203.0.113.10:80=8080\n"
				  "removed the option --generic\n");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(only_the_options_change),
		cmocka_unit_test(the_file_is_never_deleted),
		cmocka_unit_test(options_may_have_any_quotes),
		cmocka_unit_test(options_that_are_not_given_again_are_named),
		cmocka_unit_test(the_file_is_read_as_by_systemd),
		cmocka_unit_test(its_mode_and_a_link_to_it_stay),
		cmocka_unit_test(a_generated_file_gets_its_own_mode),
		cmocka_unit_test(options_name_the_instance),
	};

	return cmocka_run_group_tests(tests, make_path, NULL);
}
