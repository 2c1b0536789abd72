// SPDX-License-Identifier: BSD-2-Clause
#include "lib/options_file.h"

#include <errno.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>

#include "lib/cleanup.h"
#include "lib/log.h"

#define VARIABLE "LBHOST_OPTIONS="

static bool is_options(const char *line)
{
	return strncmp(line, VARIABLE, strlen(VARIABLE)) == 0;
}

void hf_options_read(const char *path, char options[HF_OPTIONS_SIZE])
{
	char line[HF_OPTIONS_SIZE];
	HF_CLOSED_FILE FILE *file = fopen(path, "re");

	options[0] = '\0';
	while (file && fgets(line, sizeof(line), file)) {
		const char *value = line + strlen(VARIABLE);

		if (!is_options(line))
			continue;
		value += strspn(value, "\"'");
		snprintf(options, HF_OPTIONS_SIZE, "%.*s", (int)strcspn(value, "\"'\n"), value);
	}
}

const char *hf_options_instance(char options[HF_OPTIONS_SIZE])
{
	static const char name[] = "--instance";
	const char *instance = NULL;

	for (char *word = strtok(options, " "); word; word = strtok(NULL, " ")) {
		const size_t length = strcspn(word, "=");

		/* Options may be abbreviated; others begin with "--in", too. */
		if (length >= strlen("--ins") && strncmp(word, name, length) == 0)
			instance = word[length] ? word + length + 1 : strtok(NULL, " ");
		else if (strncmp(word, "-i", 2) == 0)
			instance = word[2] ? word + 2 : strtok(NULL, " ");
	}
	return instance;
}

/* Copies the next option, with its argument after a space, and returns what follows; NULL at the
 * end. */
static const char *take_next_option(const char *options, char option[HF_OPTIONS_SIZE])
{
	const char *end;
	size_t name;

	options += strspn(options, " ");
	if (!*options)
		return NULL;
	end = strstr(options, " -");
	end = end ? end : options + strlen(options);
	snprintf(option, HF_OPTIONS_SIZE, "%.*s", (int)(end - options), options);
	name = strcspn(option, " =");
	if (option[name])
		option[name] = ' ';
	return end;
}

void hf_options_show_removed(FILE *out, const char *former, const char *options)
{
	char old[HF_OPTIONS_SIZE], new[HF_OPTIONS_SIZE];

	while ((former = take_next_option(former, old))) {
		const char *rest = options;

		while ((rest = take_next_option(rest, new)) && strcmp(old, new) != 0)
			;
		if (!rest)
			fprintf(out, "removed, since it was not given again: %s\n", old);
	}
}

static void copy_other_lines(const char *path, FILE *to)
{
	char line[HF_OPTIONS_SIZE];
	HF_CLOSED_FILE FILE *from = fopen(path, "re");

	while (from && fgets(line, sizeof(line), from))
		if (!is_options(line))
			fputs(line, to);
}

int hf_options_write(const char *path, const char *options)
{
	char new[256];
	FILE *file;
	int err = 0;

	snprintf(new, sizeof(new), "%s.new", path);
	file = fopen(new, "we");
	if (file)
		copy_other_lines(path, file);
	if (!file || fprintf(file, VARIABLE "\"%s\"\n", options) < 0 || fclose(file) != 0 ||
	    rename(new, path) < 0)
		err = -errno;
	if (err)
		hf_error("can't write %s: %s", path, strerror(-err));
	return err;
}
