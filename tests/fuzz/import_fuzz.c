// SPDX-License-Identifier: BSD-2-Clause
/* Any bytes as a configuration of keepalived and of ipvsadm: notes, or a configuration that
 * Holdfast takes; never a crash, a leak or a hang. An `include` finds the same bytes again. */
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "lbctl/import/import.h"
#include "lbctl/import/files.h"
#include "lib/config/config.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length);

static const char *input;

struct hf_import_file *hf_import_find_files(struct hf_import *import, const char *pattern,
					    const char *from)
{
	struct hf_import_file *file = hf_import_allocate(import, sizeof(*file));

	file->name = from;
	file->text = input;
	return pattern[0] == 'x' ? file : NULL;
}

uint32_t hf_import_find_port(const char *name)
{
	return name[0] == 'h' ? 80 : 0;
}

/* Writes what is left, and has Holdfast read it. */
static void check_result(struct hf_import *import)
{
	const struct hf_config *config = NULL;
	struct hf_config_error error = { "" };
	char path[32];
	int fd;
	FILE *file;

	if (import->count_of[HF_IMPORT_REFUSED] || !hf_import_convert(import))
		return;
	fd = memfd_create("import", 0);
	file = fdopen(fd, "w");
	hf_import_write(import, "fuzz", file);
	fflush(file);
	snprintf(path, sizeof(path), "/proc/self/fd/%d", fd);
	if (hf_config_load(path, &config, &error) < 0) {
		fprintf(stderr, "%s\n", error.text);
		abort();
	}
	hf_config_free(config);
	fclose(file);
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length)
{
	struct hf_import keepalived = { 0 }, ipvsadm = { 0 };
	char *text = strndup((const char *)bytes, length);

	input = text;
	hf_import_keepalived(&keepalived, "fuzz", text, "lb1");
	check_result(&keepalived);
	hf_import_ipvsadm(&ipvsadm, "fuzz", text);
	check_result(&ipvsadm);
	hf_import_free(&keepalived);
	hf_import_free(&ipvsadm);
	free(text);
	return 0;
}
