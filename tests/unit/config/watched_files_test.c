// SPDX-License-Identifier: BSD-2-Clause
/* A file of clients that is edited while it is in force. */
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lbnode/config/file_progress.h"
#include "lbnode/config/watched_files.h"
#include "lib/base/format.h"
#include "tests/unit/config_file.h"
#include "tests/unit/unit.h"

#define WITH_ANOTHER_SERVICE \
	HEAD "services: [{address: 203.0.113.10, port: 81, protocol: tcp, pool: web}]\n" POOL

static char directory[] = "/tmp/hf-clients-XXXXXX", path[64];
static const struct hf_config *running;
static bool has_drained[2];

static void write_file(const char *name, const char *mode, const char *text)
{
	FILE *file = fopen(name, mode);

	assert_non_null(file);
	fputs(text, file);
	fclose(file);
}

static void rename_into_place(const char *text)
{
	write_file(HF_FORMAT("%s.new", path), "w", text);
	assert_int_equal(rename(HF_FORMAT("%s.new", path), path), 0);
}

static void age_file(void)
{
	const struct timespec long_ago[2] = { { 1, 0 }, { 1, 0 } };

	assert_int_equal(utimensat(AT_FDCWD, path, long_ago, 0), 0);
}

static void load(const struct hf_config *next, bool is_reload)
{
	const struct hf_watched_files files = { "no-such-instance", running, has_drained,
						is_reload };

	assert_int_equal(hf_watched_files_load(&files, next), 0);
	assert_null(hf_config_client_file_error(next));
	hf_config_free(running);
	running = next;
}

static void reload(const char *yaml)
{
	assert_int_equal(config_read(yaml, strlen(yaml)), 0);
	load(config, true);
}

static void begin(const char *key)
{
	rename_into_place("10.0.0.1\n10.0.0.2\n");
	reload(HF_FORMAT(HEAD "services: [{address: 203.0.113.10, port: 80, protocol: tcp, "
			      "pool: web, %s: %s}]\n" POOL,
			 key, path));
}

/* Reads the file again. `expected` has the last digit of each entry. */
static void expect_entries(const char *expected)
{
	const struct hf_config_service *service;
	const struct hf_config *next;
	const struct hf_client_list *list;
	char digits[8] = "";

	assert_int_equal(hf_config_reparse(running, &next), 0);
	load(next, false);
	service = &running->services[hf_config_count_with_removed(running) - 1];
	list = service->allow.list[1] ?: service->deny.list[1];
	for (uint32_t i = 0; i < list->count; i++)
		digits[i] = (char)('0' + ((const uint8_t *)list->entry[i].prefix.address.word)[3]);
	assert_string_equal(digits, expected);
}

static int end(void **state)
{
	(void)state;
	hf_config_free(running);
	running = NULL;
	unlink(path);
	return 0;
}

static void an_emptied_allow_file_allows_nobody(void **state)
{
	(void)state;
	begin("allow_file");
	rename_into_place("# nobody\n");
	expect_entries("");
	rename_into_place("10.0.0.1\n");
	expect_entries("1");
	write_file(path, "w", "");
	age_file();
	expect_entries("");
	unlink(path);
	expect_entries("");
}

static void a_wrong_line_keeps_no_client_in(void **state)
{
	(void)state;
	begin("allow_file");
	rename_into_place("10.0.0.777\n10.0.0.3\n");
	expect_entries("3");
	assert_non_null(strstr(running->learned.faults[0].text, ":1: not an address"));
	unlink(path);
	expect_entries("3");
}

static void a_wrong_line_lets_no_client_in(void **state)
{
	(void)state;
	begin("deny_file");
	rename_into_place("10.0.0.1\n10.0.0,2\n10.0.0.3\n");
	expect_entries("123");
	expect_entries("123");
	assert_int_equal(running->learned.fault_count, 1);
	rename_into_place("10.0.0.3\n");
	expect_entries("3");
}

static void an_open_file_loses_no_entry(void **state)
{
	int writer;

	(void)state;
	begin("allow_file");
	writer = open(path, O_WRONLY | O_TRUNC);
	age_file();
	expect_entries("12");
	dprintf(writer, "10.0.0.3\n10.0.0.0/2");
	age_file();
	expect_entries("123");
	assert_false(hf_watched_files_any_finished(running));
	close(writer);
	assert_true(hf_watched_files_any_finished(running));
}

static void a_file_that_grows_loses_entries_after_a_pause(void **state)
{
	(void)state;
	begin("deny_file");
	write_file(path, "w", "");
	expect_entries("12");
	write_file(path, "a", "10.0.0.3\n");
	expect_entries("123");
	age_file();
	expect_entries("3");
}

static void a_file_without_pauses_counts_at_last(void **state)
{
	struct hf_file_progress progress = { .inode = 0 };

	(void)state;
	write_file(path, "w", "10.0.0.3\n");
	progress = hf_file_progress_update(path, progress, false, HF_MS(1));
	assert_true(
		hf_file_progress_update(path, progress, false, HF_MS(20000)).unfinished_since.ms);
	assert_false(
		hf_file_progress_update(path, progress, false, HF_MS(40000)).unfinished_since.ms);
}

static void a_removed_service_follows_its_file_until_it_has_drained(void **state)
{
	(void)state;
	begin("deny_file");
	reload(WITH_ANOTHER_SERVICE);
	rename_into_place("10.0.0.3\n");
	expect_entries("3");
	unlink(path);
	expect_entries("3");
	assert_int_equal(running->learned.fault_count, 0);
	has_drained[1] = true;
	reload(WITH_ANOTHER_SERVICE);
	has_drained[1] = false;
	assert_int_equal(running->learned.removed_count + running->client_file_count, 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_teardown(an_emptied_allow_file_allows_nobody, end),
		cmocka_unit_test_teardown(a_wrong_line_keeps_no_client_in, end),
		cmocka_unit_test_teardown(a_wrong_line_lets_no_client_in, end),
		cmocka_unit_test_teardown(an_open_file_loses_no_entry, end),
		cmocka_unit_test_teardown(a_file_that_grows_loses_entries_after_a_pause, end),
		cmocka_unit_test_teardown(a_file_without_pauses_counts_at_last, end),
		cmocka_unit_test_teardown(a_removed_service_follows_its_file_until_it_has_drained,
					  end),
	};
	int failed;

	snprintf(path, sizeof(path), "%s/clients", mkdtemp(directory));
	failed = cmocka_run_group_tests(tests, NULL, NULL);
	rmdir(directory);
	return failed;
}
