// SPDX-License-Identifier: BSD-2-Clause
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lib/base/format.h"
#include "lib/base/log.h"
#include "tests/unit/unit.h"

/* JOURNAL_STREAM has the device and inode of standard error, plus these offsets. */
static void expect_line(uintmax_t device_offset, uintmax_t inode_offset, const char *expected)
{
	const int former = dup(STDERR_FILENO), file = memfd_create("stderr", 0);
	char line[64] = "";
	struct stat s;

	assert_int_equal(fstat(file, &s), 0);
	setenv("JOURNAL_STREAM",
	       HF_FORMAT("%ju:%ju", s.st_dev + device_offset, s.st_ino + inode_offset), 1);
	unsetenv("HF_LOG_TIMES");
	dup2(file, STDERR_FILENO);
	hf_log_open("test", HF_LOG_NOTICE);
	hf_warning("text");
	dup2(former, STDERR_FILENO);
	assert_true(pread(file, line, sizeof(line) - 1, 0) > 0);
	assert_string_equal(line, expected);
	close(file);
	close(former);
}

static void the_journal_gets_priorities(void **state)
{
	(void)state;
	expect_line(0, 0, "<4>warning: text\n");
}

static void an_inherited_variable_is_ignored(void **state)
{
	(void)state;
	expect_line(1, 0, "test: warning: text\n");
	expect_line(0, 1, "test: warning: text\n");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_journal_gets_priorities),
		cmocka_unit_test(an_inherited_variable_is_ignored),
	};

	return cmocka_run_group_tests_name("log", tests, NULL, NULL);
}
