// SPDX-License-Identifier: BSD-2-Clause
/* Converts the stored files of each release, with a crash or a full disk at each step. Each start
 * is a process of its own, and /var/lib is private. */
#include "lbnode/migration/migration.h"

#include <errno.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/mount.h>
#include <sys/wait.h>
#include <unistd.h>

#include "lbnode/config/journal_file.h"
#include "lbnode/migration/core/entries.h"
#include "lbnode/persist/kv_file.h"
#include "lbnode/persist/state_file.h"
#include "lib/base/format.h"
#include "lib/base/mix.h"
#include "tests/unit/unit.h"

#define CRASHED 3
#define STORED	HF_COMPAT_TESTS "/%s/stored/lib"

enum fault { NO_FAULT, CRASH, FULL_DISK };

/* What the last start has found after its migration. */
static struct {
	uint64_t digest;
	uint32_t steps, retired_entries, overrides, journal_entries;
} * found;
static enum fault fault;
static uint32_t fault_at;

int __real_rename(const char *from, const char *to);
int __wrap_rename(const char *from, const char *to);
int __real_link(const char *from, const char *to);
int __wrap_link(const char *from, const char *to);
struct hf_stamp __wrap_hf_stamp_from_wall_clock(void);

static bool may_take_step(void)
{
	if (found->steps++ < fault_at || fault == NO_FAULT)
		return true;
	if (fault == CRASH)
		_exit(CRASHED);
	errno = ENOSPC;
	return false;
}

int __wrap_rename(const char *from, const char *to)
{
	return may_take_step() ? __real_rename(from, to) : -1;
}

int __wrap_link(const char *from, const char *to)
{
	return may_take_step() ? __real_link(from, to) : -1;
}

struct hf_stamp __wrap_hf_stamp_from_wall_clock(void)
{
	return HF_STAMP(1000);
}

static void add_entry(void *store, const struct hf_kv_entry *entry)
{
	struct hf_migrated_entry buffer;

	found->retired_entries +=
		hf_migration_is_retired(entry) || hf_migration_convert(entry, &buffer) != entry;
	found->overrides += entry->key[0] == HF_KV_OVERRIDE;
	hf_kv_put(store, entry);
}

static void add_file(const char *suffix)
{
	size_t length = 0;
	char *text = hf_state_load("default", suffix, &length);

	found->digest = hf_hash_mix64(found->digest) + hf_text_digest_bytes(text ?: "", length);
	free(text);
}

static void look_at_state(void)
{
	const struct hf_journal journal = hf_journal_file_load("default");
	struct hf_kv_store *store = hf_kv_store_new(1);

	hf_kv_file_load("default", add_entry, store);
	found->digest = hf_kv_digest(store);
	hf_kv_store_free(store);
	found->journal_entries = journal.count;
	for (uint32_t i = 0; i < journal.count; i++)
		add_file(HF_FORMAT("text-%016lx", (unsigned long)journal.list[i].text.bytes));
	add_file("change");
	add_file("native");
	add_file("members-by_hand");
	add_file("members-fed");
	add_file("members-kept");
}

/* Returns the exit status. */
static int start(enum fault with, uint32_t at)
{
	int status;

	*found = (__typeof__(*found)){ .digest = 0 };
	if (fork() == 0) {
		static const struct hf_config config;

		fault = with;
		fault_at = at;
		if (!freopen("/dev/null", "w", stderr) || hf_migration_check_version("default") ||
		    hf_migration_run("default", &config))
			_exit(1);
		look_at_state();
		_exit(0);
	}
	assert_true(wait(&status) > 0 && WIFEXITED(status));
	return WEXITSTATUS(status);
}

#define RUN(...) assert_int_equal(system(HF_FORMAT("cd /var/lib; " __VA_ARGS__)), 0)

static void put_files(const char *release)
{
	RUN("rm -rf holdfast && cp -r " STORED " holdfast", release);
}

static void must_have_kept(const char *release)
{
	RUN("cd " STORED " && for f in default.*; do cat $f; done | cksum >/var/lib/sum && "
	    "cat " HF_STATE_DIRECTORY "/default.v0.* | cksum | cmp - /var/lib/sum",
	    release);
}

static void check_release(const char *release)
{
	uint64_t digest;
	uint32_t steps;

	put_files(release);
	assert_int_equal(start(NO_FAULT, 0), 0);
	assert_int_equal(found->overrides, 3);
	assert_int_equal(found->retired_entries, 0);
	assert_true(found->journal_entries >= 2);
	RUN("test $(grep -l '^# source: file /' holdfast/default.members-* | wc -l) = 3");
	digest = found->digest;
	steps = found->steps;

	assert_int_equal(start(NO_FAULT, 0), 0);
	assert_int_equal(found->steps, 0);

	for (uint32_t at = 0; at < steps; at++) {
		put_files(release);
		assert_int_equal(start(CRASH, at), CRASHED);
		assert_int_equal(start(FULL_DISK, at), 0);
		assert_int_equal(found->digest, digest);
		assert_int_equal(start(NO_FAULT, 0), 0);
		assert_int_equal(found->digest, digest);
		assert_int_equal(hf_state_load_number("default", "version", 10), 1);
		must_have_kept(release);
	}
}

static void no_fault_loses_anything_of_any_release(void **state)
{
	FILE *list = fopen(HF_COMPAT_TESTS "/releases.txt", "r");
	char release[16];
	int count = 0;

	(void)state;
	assert_non_null(list);
	for (; fscanf(list, "%15s", release) == 1; count++)
		check_release(release);
	fclose(list);
	assert_true(count >= 8);
}

static void files_are_converted_again_after_the_previous_release_has_run(void **state)
{
	(void)state;
	put_files("a5f30e36");
	RUN("echo 1 >holdfast/default.version");
	assert_int_equal(start(NO_FAULT, 0), 0);
	assert_int_equal(found->retired_entries, 0);
}

static void interfaces_stay_native_unless_the_release_has_stored_their_hook(void **state)
{
	(void)state;
	put_files("70a8702e");
	assert_int_equal(start(NO_FAULT, 0), 0);
	RUN("grep -qx lo holdfast/default.native");
	put_files("1f2c6d9d");
	assert_int_equal(start(NO_FAULT, 0), 0);
	RUN("test ! -s holdfast/default.native");
}

static void a_new_instance_gets_only_its_version(void **state)
{
	(void)state;
	RUN("rm -rf holdfast && mkdir holdfast && touch holdfast/default2.yaml");
	assert_int_equal(start(NO_FAULT, 0), 0);
	RUN("test \"$(echo holdfast/*)\" = 'holdfast/default.version holdfast/default2.yaml'");
}

static void files_of_a_later_version_are_left_alone(void **state)
{
	(void)state;
	put_files("a5f30e36");
	RUN("echo 2 >holdfast/default.version");
	assert_int_equal(start(NO_FAULT, 0), 1);
	assert_int_equal(found->steps, 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(no_fault_loses_anything_of_any_release),
		cmocka_unit_test(files_are_converted_again_after_the_previous_release_has_run),
		cmocka_unit_test(interfaces_stay_native_unless_the_release_has_stored_their_hook),
		cmocka_unit_test(a_new_instance_gets_only_its_version),
		cmocka_unit_test(files_of_a_later_version_are_left_alone),
	};

	found = mmap(NULL, sizeof(*found), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1,
		     0);
	if (found == MAP_FAILED || unshare(CLONE_NEWNS) < 0 ||
	    mount("none", "/", NULL, MS_REC | MS_PRIVATE, NULL) < 0 ||
	    mount("tmpfs", "/var/lib", "tmpfs", 0, NULL) < 0) {
		perror("can't mount a private /var/lib; run this as root");
		return 1;
	}
	return cmocka_run_group_tests(tests, NULL, NULL);
}
