// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/config/file.h"

#include <errno.h>
#include <stdlib.h>

#include "lbctl/memory.h"
#include "lib/sections.h"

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
