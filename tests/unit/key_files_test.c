// SPDX-License-Identifier: BSD-2-Clause
/* Who can read key files: what `syncd keygen` makes, and what the doctor says of others. */
#include <errno.h>
#include <grp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lbctl/doctor/keys.h"
#include "lib/cluster/keys.h"
#include "lib/system/groups.h"
#include "syncd/keygen.h"
#include "tests/unit/unit.h"

/* The group that this process may give files to, by the name that the test wants; no other exists.
 */
static const char *group_name;

struct group *getgrnam(const char *name)
{
	static struct group group;

	group.gr_gid = getgid();
	return group_name && strcmp(name, group_name) == 0 ? &group : NULL;
}

/* Findings, one a line. */
static char found[4096];

void hf_finding_add(struct hf_findings *findings, enum hf_health health, const char *subject,
		    const char *remedy, const char *format, ...)
{
	size_t used = strlen(found);
	va_list arguments;

	(void)findings;
	(void)subject;
	va_start(arguments, format);
	used += vsnprintf(found + used, sizeof(found) - used, format, arguments);
	va_end(arguments);
	snprintf(found + used, sizeof(found) - used, "; %d, %s\n", health, remedy);
}

static char folder[] = "/tmp/hf-keys-XXXXXX", path[64];

static int make_folder(void **state)
{
	(void)state;
	snprintf(path, sizeof(path), "%s/cluster.key", mkdtemp(folder));
	return 0;
}

static int remove_folder(void **state)
{
	(void)state;
	unlink(path);
	return rmdir(folder);
}

static mode_t make_key(const char *group)
{
	struct stat about;

	unlink(path);
	group_name = group;
	assert_int_equal(hf_keygen(path, HF_KEYGEN_NEW), 0);
	assert_int_equal(stat(path, &about), 0);
	assert_int_equal(about.st_uid, geteuid());
	return about.st_mode & 07777;
}

static void a_new_key_is_for_syncd(void **state)
{
	(void)state;
	assert_int_equal(make_key(HF_GROUP_KEY), 0640);
	assert_int_equal(make_key(HF_GROUP_READERS), 0600);
	assert_int_equal(make_key(NULL), 0600);
}

static void a_change_keeps_the_mode(void **state)
{
	struct stat about;

	(void)state;
	make_key(NULL);
	chmod(path, 0440);
	assert_int_equal(hf_keygen(path, HF_KEYGEN_ADD), 0);
	assert_int_equal(stat(path, &about), 0);
	assert_int_equal(about.st_mode & 07777, 0440);
}

static void readers_have_no_key(void **state)
{
	(void)state;
	make_key(NULL);
	chmod(path, 0640);
	assert_false(hf_key_file_is_readable_by(path, HF_GROUP_READERS));
	group_name = HF_GROUP_KEY;
	assert_false(hf_key_file_is_readable_by(path, HF_GROUP_READERS));
	group_name = HF_GROUP_READERS;
	assert_true(hf_key_file_is_readable_by(path, HF_GROUP_READERS));
	chmod(path, 0600);
	assert_false(hf_key_file_is_readable_by(path, HF_GROUP_READERS));
	assert_false(hf_key_file_is_readable_by("/nonexistent", HF_GROUP_READERS));
}

static void the_doctor_tells_of_readers(void **state)
{
	struct hf_config_pool pool = { .cookie_bits = 10, .cookie_key_file = path };
	struct hf_config config = { .cluster.key_file = path, .pools = &pool, .pool_count = 1 };
	char remedy[256];

	(void)state;
	make_key(HF_GROUP_KEY);
	found[0] = '\0';
	hf_doctor_keys(NULL, &config);
	assert_null(strstr(found, "only look"));
	group_name = HF_GROUP_READERS;
	hf_doctor_keys(NULL, &config);
	snprintf(remedy, sizeof(remedy), "only look, can read %s; 1, chown root:holdfast-key %s\n",
		 path, path);
	assert_non_null(strstr(found, remedy));
	snprintf(remedy, sizeof(remedy), "only look, can read %s; 1, chown root:root %s\n", path,
		 path);
	assert_non_null(strstr(found, remedy));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_new_key_is_for_syncd),
		cmocka_unit_test(a_change_keeps_the_mode),
		cmocka_unit_test(readers_have_no_key),
		cmocka_unit_test(the_doctor_tells_of_readers),
	};

	return cmocka_run_group_tests_name("key files", tests, make_folder, remove_folder);
}
