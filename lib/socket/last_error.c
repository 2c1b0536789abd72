// SPDX-License-Identifier: BSD-2-Clause
#include "lib/socket/last_error.h"

#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lib/base/cleanup.h"
#include "lib/base/format.h"
#include "lib/base/text.h"
#include "lib/socket/program.h"

/* The file is next to the program's socket, where its user may write. */
#define ERROR_FILE_PATH(program, instance) \
	HF_FORMAT("%s/%s.%s.died", (program)->directory, instance, (program)->name)

void hf_last_error_save(const char *name, const char *instance, const char *text)
{
	const struct hf_program *program = NULL;
	HF_AUTO_FCLOSE FILE *file = NULL;

	for (uint32_t i = HOLDFAST__PROGRAM__PROGRAM_SYNCD; (program = hf_program_find(i)); i++)
		if (strcmp(program->name, name) == 0)
			break;
	if (!program)
		return;
	unlink(ERROR_FILE_PATH(program, instance));
	file = fopen(ERROR_FILE_PATH(program, instance), "we");
	if (file && text[0])
		fprintf(file, "%s\n", text);
}

const char *hf_last_error_load(uint32_t program, const char *instance,
			       char text[HF_LAST_ERROR_SIZE])
{
	HF_AUTO_FCLOSE FILE *file =
		fopen(ERROR_FILE_PATH(hf_program_find(program), instance), "re");

	if (!file || !fgets(text, HF_LAST_ERROR_SIZE, file))
		text[0] = '\0';
	text[strcspn(text, "\n")] = '\0';
	hf_text_sanitize(text);
	return text;
}

static int64_t time_of_file(const struct stat *status)
{
	return status->st_mtim.tv_sec * 1000 + status->st_mtim.tv_nsec / 1000000;
}

int64_t hf_last_restart_time(uint32_t program, const char *instance)
{
	const struct hf_program *p = hf_program_find(program);
	struct stat error_file = { 0 }, socket_file = { 0 };
	char path[HF_SOCKET_PATH_SIZE];

	stat(ERROR_FILE_PATH(p, instance), &error_file);
	stat(hf_program_socket_path(p, instance, path), &socket_file);
	if (error_file.st_size)
		return 0;
	return time_of_file(time_of_file(&error_file) > time_of_file(&socket_file) ? &error_file
										   : &socket_file);
}
