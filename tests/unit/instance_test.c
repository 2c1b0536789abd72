// SPDX-License-Identifier: BSD-2-Clause
#include <stdlib.h>
#include <string.h>

#include "lib/system/instance.h"
#include "tests/unit/unit.h"

static void names(void **state)
{
	static const char longest[] =
		"abcdefghijklmnopqrstuvwxyz0123456789-abcdefghijklmnopqrstuvwxyz";
	static const char too_long[] =
		"abcdefghijklmnopqrstuvwxyz0123456789-abcdefghijklmnopqrstuvwxyz0";

	(void)state;
	assert_true(hf_instance_name_is_valid("default"));
	assert_true(hf_instance_name_is_valid("hf-lb1"));
	assert_true(hf_instance_name_is_valid(longest));
	assert_true(hf_instance_name_is_valid("eu:lb1"));
	assert_true(hf_instance_name_is_valid("lb@eu+1"));
	assert_false(hf_instance_name_is_valid(too_long));
	assert_false(hf_instance_name_is_valid(""));
	assert_false(hf_instance_name_is_valid("a/b"));
	assert_false(hf_instance_name_is_valid(".."));
	assert_false(hf_instance_name_is_valid("with.dot"));
	assert_false(hf_instance_name_is_valid("quo\"te"));
	assert_false(hf_instance_name_is_valid("back\\slash"));
	assert_false(hf_instance_name_is_valid("a b"));
}

/* The option, then the environment, then the program's own. */
static void choice(void **state)
{
	char why[HF_INSTANCE_ERROR_SIZE];

	(void)state;
	unsetenv(HF_INSTANCE_VARIABLE);
	assert_string_equal(hf_instance_choose(NULL, "default", why), "default");
	assert_string_equal(hf_instance_choose("lb1", "default", why), "lb1");
	setenv(HF_INSTANCE_VARIABLE, "lb2", 1);
	assert_string_equal(hf_instance_choose(NULL, "default", why), "lb2");
	assert_string_equal(hf_instance_choose("lb1", "default", why), "lb1");
	setenv(HF_INSTANCE_VARIABLE, "", 1);
	assert_string_equal(hf_instance_choose(NULL, "default", why), "default");
	setenv(HF_INSTANCE_VARIABLE, "a/b", 1);
	assert_null(hf_instance_choose(NULL, "default", why));
	assert_non_null(strstr(why, HF_INSTANCE_VARIABLE ": \"a/b\""));
	unsetenv(HF_INSTANCE_VARIABLE);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(names),
		cmocka_unit_test(choice),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
