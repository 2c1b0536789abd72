// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/config/file.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

#include "lbctl/memory.h"
#include "lib/base/format.h"
#include "lib/base/log.h"
#include "lib/config/sections.h"

char *hf_read_file(const char *path, size_t *length)
{
	FILE *file = fopen(path, "re");
	char *text;
	size_t got;
	int err;

	if (!file)
		return NULL;
	text = hf_allocate(HF_SECTIONS_MAX + 1, 1);
	got = fread(text, 1, HF_SECTIONS_MAX + 1, file);
	err = ferror(file) ? errno : got > HF_SECTIONS_MAX ? EFBIG : 0;
	fclose(file);
	if (length)
		*length = got;
	if (!err)
		return text;
	free(text);
	errno = err;
	return NULL;
}

char *hf_pick_sections(const void *text, size_t length, unsigned int kinds)
{
	char *picked = NULL;
	FILE *out = open_memstream(&picked, &(size_t){ 0 });

	hf_sections_write(out, text, length, kinds);
	fclose(out);
	return picked;
}

char *hf_join_sections(const char *own, struct hf_base_comment comment, const char *text,
		       size_t length)
{
	char *joined = NULL;
	size_t size;
	FILE *out = hf_exit_if_null(open_memstream(&joined, &size));

	fputs(own, out);
	if (comment.digest.unordered)
		hf_base_comment_write(out, comment);
	hf_sections_write(out, text, length, HF_SECTIONS_SHARED);
	fclose(out);
	return joined;
}

static void log_error_with_name(const char *error, const char *path, const char *name)
{
	char *text = NULL;

	for (const char *at; (at = strstr(error, path)); error = at + strlen(path))
		hf_append_text(&text, "%.*s%s", (int)(at - error), error, name);
	hf_error("%s%s", text ? text : "", error);
	free(text);
}

static bool ends_with_comment(const char *text, size_t length)
{
	const char *newline = length ? memrchr(text, '\n', length - 1) : NULL;

	return newline && newline[1] == '#';
}

const struct hf_config *hf_load_sections(const char *name, const char *text, size_t length,
					 const char *own)
{
	FILE *file = fdopen(memfd_create("sections", MFD_CLOEXEC), "w");
	const unsigned int kinds = hf_sections_write(file, text, length, 0);
	const char *path = HF_FORMAT("/proc/self/fd/%d", fileno(file));
	const struct hf_config *config = NULL;
	struct hf_config_error error;

	if (kinds & HF_SECTIONS_INDENTED && !(kinds & HF_SECTIONS_CLUSTER))
		hf_sections_write(file, text, length, kinds);
	else
		fwrite(text, 1, length, file);
	if (!length || text[length - 1] != '\n')
		fputc('\n', file);
	/* Without an empty line, a final comment would belong to the next section, or be lost. */
	if (ends_with_comment(text, length))
		fputc('\n', file);
	if (!(kinds & HF_SECTIONS_CLUSTER))
		hf_sections_write(file, own, strlen(own), HF_SECTIONS_OWN & ~kinds);
	fflush(file);
	if (!(kinds & HF_SECTIONS_SHARED))
		hf_error("%s has no section `services`; it must be YAML in UTF-8. `lbctl import` "
			 "translates keepalived's files",
			 name);
	else if (hf_config_load(path, &config, &error) < 0)
		log_error_with_name(error.text, path, name);
	fclose(file);
	return config;
}

const struct hf_config *hf_load_file_sections(const char *path, const char *own)
{
	size_t length = 0;
	char *text = hf_read_file(path, &length);
	const struct hf_config *config = text ? hf_load_sections(path, text, length, own) : NULL;

	if (!text)
		hf_error("%s: can't read it: %s", path, strerror(errno));
	free(text);
	return config;
}
