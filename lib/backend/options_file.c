// SPDX-License-Identifier: BSD-2-Clause
#include "lib/backend/options_file.h"

#include <ctype.h>
#include <errno.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>

#include "lib/backend/environment_file.h"
#include "lib/base/cleanup.h"
#include "lib/base/log.h"
#include "lib/base/replace_file.h"

#define VARIABLE "LBHOST_OPTIONS"
#define FILE_MAX 65536

struct options_text {
	char text[FILE_MAX + 1];
	const char *options; /* the new options, which replace those in `text` */
};

/* A missing file is empty. Returns 0 or a negative errno. */
static int read_text(const char *path, char text[FILE_MAX + 1])
{
	HF_AUTO_FCLOSE FILE *file = fopen(path, "re");
	const size_t length = file ? fread(text, 1, FILE_MAX, file) : 0;

	text[length] = '\0';
	if (!file || ferror(file))
		return errno == ENOENT ? 0 : -errno;
	if (length == FILE_MAX)
		return -EFBIG;
	return strlen(text) == length ? 0 : -EILSEQ;
}

static bool find_options(const char *text, struct hf_env_assignment *a)
{
	for (; hf_env_file_next_assignment(text, a); text = a->end)
		if (a->name_length == strlen(VARIABLE) &&
		    !strncmp(a->name, VARIABLE, a->name_length))
			return true;
	return false;
}

/* Copies the value, and collapses each run of white space into one space. That changes no option,
 * since systemd splits the value at any white space. */
static void copy_words(const char *value, char options[HF_LBHOST_OPTIONS_SIZE])
{
	size_t length = 0;

	for (; *value && length < HF_LBHOST_OPTIONS_SIZE - 1; value++)
		if (!isspace((unsigned char)*value))
			options[length++] = *value;
		else if (length && value[1] && !isspace((unsigned char)value[1]))
			options[length++] = ' ';
	options[length] = '\0';
}

void hf_lbhost_options_read(const char *path, char options[HF_LBHOST_OPTIONS_SIZE])
{
	char text[FILE_MAX + 1], value[FILE_MAX + 1];
	struct hf_env_assignment a = { .end = text, .value = value };

	options[0] = '\0';
	read_text(path, text);
	while (find_options(a.end, &a))
		copy_words(value, options);
}

const char *hf_lbhost_options_instance(char options[HF_LBHOST_OPTIONS_SIZE])
{
	static const char name[] = "--instance";
	const char *instance = NULL;

	for (char *word = strtok(options, " "); word; word = strtok(NULL, " ")) {
		const size_t length = strcspn(word, "=");

		/* Options may be abbreviated. "--ins" is the shortest form of --instance, because
		 * other options begin with "--in", too. */
		if (length >= strlen("--ins") && strncmp(word, name, length) == 0)
			instance = word[length] ? word + length + 1 : strtok(NULL, " ");
		else if (strncmp(word, "-i", 2) == 0)
			instance = word[2] ? word + 2 : strtok(NULL, " ");
	}
	return instance;
}

/* Copies the next option, with its argument after a space, and returns what follows; NULL at the
 * end. */
static const char *copy_next_option(const char *options, char option[HF_LBHOST_OPTIONS_SIZE])
{
	const char *end;
	size_t name;

	options += strspn(options, " ");
	if (!*options)
		return NULL;
	end = strstr(options, " -");
	end = end ? end : options + strlen(options);
	snprintf(option, HF_LBHOST_OPTIONS_SIZE, "%.*s", (int)(end - options), options);
	name = strcspn(option, " =");
	if (option[name])
		option[name] = ' ';
	return end;
}

void hf_lbhost_options_print_removed(FILE *out, const char *old_options, const char *options)
{
	char old[HF_LBHOST_OPTIONS_SIZE], new[HF_LBHOST_OPTIONS_SIZE];

	while ((old_options = copy_next_option(old_options, old))) {
		const char *rest = options;

		while ((rest = copy_next_option(rest, new)) && strcmp(old, new) != 0)
			;
		if (!rest)
			fprintf(out, "removed the option %s\n", old);
	}
}

/* Prints the file with a new LBHOST_OPTIONS line in place of the old ones. If the file has none,
 * the new line is appended. If the file ends in a backslash, an empty line comes first, so that the
 * new line is not read as a continuation. */
static void print_with_options(FILE *out, const void *context)
{
	const struct options_text *file = context;
	const char *rest = file->text;
	char value[FILE_MAX + 1];
	struct hf_env_assignment a = { .value = value };

	for (; find_options(rest, &a); rest = a.end)
		fwrite(rest, 1, a.begin - rest, out);
	if (rest == file->text && *rest) {
		const size_t length = strlen(rest) - (rest[strlen(rest) - 1] == '\n');

		fprintf(out, "%.*s\n%s", (int)length, rest,
			length && rest[length - 1] == '\\' ? "\n" : "");
		rest = "";
	}
	fprintf(out, VARIABLE "=\"%s\"\n%s", file->options, rest);
}

int hf_lbhost_options_write(const char *path, const char *options)
{
	struct options_text file = { .options = options };
	int err = read_text(path, file.text);

	if (!err)
		err = hf_replace_file_printed(path, (struct hf_new_file){ .mode = 0644 },
					      print_with_options, &file);
	if (err)
		hf_error("can't write %s: %s", path, strerror(-err));
	return err;
}
