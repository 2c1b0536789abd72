// SPDX-License-Identifier: BSD-2-Clause
/*
 * Each file of tests/golden/import/ becomes the configuration and the notes that stand beside it,
 * as FILE.expected; and Holdfast takes that configuration. "--write" writes these files.
 */
#include "tests/unit/unit.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lbctl/import/import.h"
#include "lbctl/import/files.h"
#include "lib/config/config.h"

#define FOLDER "tests/golden/import/"

static void must_be_taken(const char *yaml)
{
	const struct hf_config *config = NULL;
	struct hf_config_error error = { "" };
	char path[] = "/tmp/import_test.XXXXXX";
	int fd = mkstemp(path);
	FILE *file = fdopen(fd, "w");

	assert_non_null(file);
	fputs(yaml, file);
	fclose(file);
	if (hf_config_load(path, &config, &error) < 0)
		fail_msg("%s", error.text);
	hf_config_free(config);
	remove(path);
}

/* The notes, and the configuration if there is one. The caller frees the text. */
static char *convert(const char *name, bool is_keepalived, const char *id)
{
	struct hf_import import = { 0 };
	const struct hf_import_file *file = hf_import_find_files(&import, name, NULL);
	char *text = NULL, *yaml = NULL;
	size_t size;
	FILE *out = open_memstream(&text, &size), *configuration = open_memstream(&yaml, &size);

	assert_non_null(file);
	if (is_keepalived)
		hf_import_keepalived(&import, file->name, file->text, id);
	else
		hf_import_ipvsadm(&import, file->name, file->text);
	if (!import.count_of[HF_IMPORT_REFUSED] && hf_import_convert(&import))
		hf_import_write(&import, file->name, configuration);
	fclose(configuration);
	if (yaml[0])
		must_be_taken(yaml);
	hf_import_sort_diagnostics(&import);
	hf_import_print_diagnostics(&import, out);
	fprintf(out, "\n%s", yaml);
	fclose(out);
	free(yaml);
	hf_import_free(&import);
	return text;
}

static const char *const names[] = {
	"tunnels.conf",	 "lexer.conf",	  "losses.conf",    "groups.conf",   "checks.conf",
	"wrong.conf",	 "services.conf", "affinity.conf",  "globals.conf",  "saved.rules",
	"by_hand.rules", "wrong.rules",	  "skipped.conf",   "commands.conf", "binary.conf",
	"failures.conf", "methods.conf",  "only_vrrp.conf", "unclosed.conf", "only_include.conf",
	"cleared.rules", "vrrp.conf",	  "times.conf",
};

#define NAMES (sizeof(names) / sizeof(names[0]))

static char *convert_golden(const char *name, char expected[160])
{
	char path[128];

	snprintf(path, sizeof(path), FOLDER "%s", name);
	snprintf(expected, 160, "%s.expected", path);
	return convert(path, strstr(name, ".conf"), NULL);
}

static void test_golden(void **state)
{
	(void)state;
	for (size_t i = 0; i < NAMES; i++) {
		char expected[160], *text = convert_golden(names[i], expected);
		struct hf_import import = { 0 };
		const struct hf_import_file *file = hf_import_find_files(&import, expected, NULL);

		assert_non_null(file);
		assert_string_equal(text, file->text);
		hf_import_free(&import);
		free(text);
	}
}

static void test_id_chooses_lines(void **state)
{
	char *with = convert(FOLDER "lexer.conf", true, "lb1");
	char *without = convert(FOLDER "lexer.conf", true, NULL);

	(void)state;
	assert_non_null(strstr(with, "port: 8080"));
	assert_null(strstr(without, "port: 8080"));
	free(with);
	free(without);
}

/* What a file says that `write` has filled. */
static char *convert_written(void (*write)(FILE *file, const char *path))
{
	char path[] = "/tmp/import_test.XXXXXX", *text;
	FILE *file = fdopen(mkstemp(path), "w");

	assert_non_null(file);
	write(file, path);
	fclose(file);
	text = convert(path, true, NULL);
	remove(path);
	return text;
}

/* A definition of many lines, and a line that uses another one often. */
static void use_definitions_much(FILE *file, const char *path)
{
	(void)path;
	fputs("$LONG=\\\n", file);
	for (int i = 0; i < 40000; i++)
		fputs("    static \\\n", file);
	fputs("\n$A=a\nvirtual_server 203.0.113.10 80 {\nprotocol TCP\nlvs_method TUN\n"
	      "real_server 192.0.2.1 80 {\nnotify_up \"",
	      file);
	for (int i = 0; i < 200; i++)
		fputs("$A", file);
	fputs("\"\n}\n}\n", file);
}

static void include_itself_twice(FILE *file, const char *path)
{
	fprintf(file, "include %s\ninclude %s\n", path, path);
}

static void include_large_file_often(FILE *file, const char *path)
{
	fprintf(file, "#%*s\ninclude %s\n", 2 << 20, "x", path);
}

static void name_too_many(FILE *file, const char *path)
{
	(void)path;
	fputs("include /tmp/", file);
	for (int i = 0; i < 24; i++)
		fputs("{a,b}", file);
	fputs("\n", file);
}

static void define_by_itself(FILE *file, const char *path)
{
	(void)path;
	fputs("$A=x $A$A\n$A\n", file);
}

static void test_endless_files_end(void **state)
{
	static const struct {
		void (*write)(FILE *file, const char *path);
		const char *says;
	} files[] = {
		{ use_definitions_much, "lost: notify_up aaaa" },
		{ include_itself_twice, "files that include each other, or more than 1,000" },
		{ include_large_file_often,
		  "33 times up to here, and repeated includes exceed 64 MB" },
		{ name_too_many, "its braces stand for over 1,000 names" },
		{ define_by_itself, "definitions that contain themselves, or too many" },
	};

	(void)state;
	for (size_t i = 0; i < sizeof(files) / sizeof(files[0]); i++) {
		char *text = convert_written(files[i].write);

		if (!strstr(text, files[i].says))
			fail_msg("no \"%s\" in: %.500s", files[i].says, text);
		free(text);
	}
}

static const char plain[] = "virtual_server 203.0.113.10 80 {\nprotocol TCP\nlvs_method TUN\n"
			    "virtualhost www.\xc3\xa9.example\n"
			    "real_server 192.0.2.1 80 { }\n}\n";

static void write_with_mark(FILE *file, const char *path)
{
	(void)path;
	fprintf(file, "\xef\xbb\xbf%s", plain);
}

/* Little-endian. The only letter beyond ASCII is of two bytes in UTF-8. */
static void write_in_utf16(FILE *file, const char *path)
{
	(void)path;
	fputs("\xff\xfe", file);
	for (const char *c = plain; *c; c++) {
		if ((unsigned char)*c == 0xc3)
			fputc((unsigned char)*++c + 0x40, file);
		else
			fputc(*c, file);
		fputc(0, file);
	}
}

static void test_files_of_windows_are_read(void **state)
{
	void (*const write[])(FILE * file, const char *path) = { write_with_mark, write_in_utf16 };

	(void)state;
	for (size_t i = 0; i < sizeof(write) / sizeof(write[0]); i++) {
		char *text = convert_written(write[i]);

		if (strstr(text, "refused") || !strstr(text, "address: \"203.0.113.10\""))
			fail_msg("%s", text);
		free(text);
	}
}

static int write_golden(void)
{
	for (size_t i = 0; i < NAMES; i++) {
		char expected[160], *text = convert_golden(names[i], expected);
		FILE *file = fopen(expected, "we");

		if (!file || fputs(text, file) < 0 || fclose(file) != 0)
			return EXIT_FAILURE;
		free(text);
	}
	return EXIT_SUCCESS;
}

int main(int argc, char **argv)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_golden),
		cmocka_unit_test(test_id_chooses_lines),
		cmocka_unit_test(test_endless_files_end),
		cmocka_unit_test(test_files_of_windows_are_read),
	};

	if (argc > 1 && strcmp(argv[1], "--write") == 0)
		return write_golden();
	return cmocka_run_group_tests(tests, NULL, NULL);
}
