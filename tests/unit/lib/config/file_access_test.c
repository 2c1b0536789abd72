// SPDX-License-Identifier: BSD-2-Clause
/* Who can read a configuration file and its copies. Only root can give files to a group. */
#include "lib/config/file_access.h"

#include <grp.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lib/base/format.h"
#include "lib/system/groups.h"
#include "tests/unit/unit.h"

#define GROUP 4242

static char folder[] = "/tmp/holdfast-access-XXXXXX";

int __wrap_getgrnam_r(const char *name, struct group *entry, char *buffer, size_t size,
		      struct group **found);
int __wrap_getgrnam_r(const char *name, struct group *entry, char *buffer, size_t size,
		      struct group **found)
{
	(void)buffer;
	(void)size;
	entry->gr_gid = GROUP;
	*found = strcmp(name, HF_GROUP_CONFIG) == 0 ? entry : NULL;
	return 0;
}

static void create(const char *name, mode_t mode)
{
	if (geteuid())
		skip();
	assert_int_equal(
		hf_replace_file(name, &(struct hf_new_file){ "", 0, mode, .is_volatile = true }),
		0);
}

static bool is_protected(const char *name)
{
	struct stat status;

	assert_int_equal(stat(name, &status), 0);
	return status.st_gid == GROUP && (status.st_mode & 0777) == 0640;
}

static void a_new_file_does_not_inherit_its_readers(void **state)
{
	const struct hf_new_file file = hf_config_new_file("x", 1);

	(void)state;
	create("old", 0644);
	assert_int_equal(hf_write_temp_file("old", "old.next", &file), 0);
	assert_true(is_protected("old.next"));
}

static void the_file_and_its_copies_become_private(void **state)
{
	static const char *const own[] = { "lb",	  "lb.next",	   "lb.old",
					   "lb.unloaded", "lb.unloaded.2", ".lb.rollback" };
	static const char *const others[] = { "lb.key", "lb2", ".lb", "members" };

	(void)state;
	for (size_t i = 0; i < sizeof(own) / sizeof(*own); i++)
		create(own[i], i % 2 ? 0644 : 0666);
	for (size_t i = 0; i < sizeof(others) / sizeof(*others); i++)
		create(others[i], 0600);
	assert_int_equal(symlink("lb", "link"), 0);
	hf_config_file_protect("link");
	for (size_t i = 0; i < sizeof(own) / sizeof(*own); i++)
		assert_true(is_protected(own[i]));
	for (size_t i = 0; i < sizeof(others) / sizeof(*others); i++)
		assert_false(is_protected(others[i]));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_new_file_does_not_inherit_its_readers),
		cmocka_unit_test(the_file_and_its_copies_become_private),
	};
	int failed;

	if (!mkdtemp(folder) || chdir(folder) < 0)
		return 1;
	failed = cmocka_run_group_tests(tests, NULL, NULL);
	return system(HF_FORMAT("rm -r %s", folder)) || failed;
}
