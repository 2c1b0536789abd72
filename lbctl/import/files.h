/* SPDX-License-Identifier: BSD-2-Clause */
/* Finds and reads the files of an import. The fuzzer has its own implementation. */
#ifndef HF_LBCTL_IMPORT_FILES_H
#define HF_LBCTL_IMPORT_FILES_H

#include "lbctl/import/diagnostics.h"

struct hf_import_file {
	const char *name, *text;
	struct hf_import_file *next;
};

/* Returns the files that match a pattern, or NULL. Relative patterns start at the folder of the
 * file `from`. If `from` is NULL, `pattern` is the name of one file, or "-" for standard input. The
 * files belong to the import. */
struct hf_import_file *hf_import_find_files(struct hf_import *import, const char *pattern,
					    const char *from);

/* Returns the port of a service such as "http", or 0 if there is no such service. */
uint32_t hf_import_find_port(const char *name);

#endif
