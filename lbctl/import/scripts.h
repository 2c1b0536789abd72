/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Decides whether a script of keepalived means the same as a check in lbnode's unit. It does if all
 * its commands are known (programs.h) and only observe, so that its exit status is its whole
 * effect. This finds accidental differences, and is not a defence against a script's author.
 */
#ifndef HF_LBCTL_IMPORT_SCRIPTS_H
#define HF_LBCTL_IMPORT_SCRIPTS_H

#include "lbctl/import/diagnostics.h"

#define HF_SCRIPT_KB 64

/* Callbacks that inspect the importing host. A check runs as root, without the usual
 * capabilities. */
struct hf_script_host {
	/* Returns the file's text, which the import owns, or NULL unless it is readable text of up
	 * to HF_SCRIPT_KB. */
	const char *(*read)(struct hf_import *import, const char *path);
	bool (*exists)(const char *path);
	bool (*is_denied)(const char *path); /* the file's permissions keep a check out */
	/* The process runs, but only for users other than root. */
	bool (*is_foreign)(const char *process);
};

/* Reports the command's first difference as lost. `words` end with NULL. `place` is a line of the
 * block that may name the command's user. */
void hf_script_review(struct hf_import *import, struct hf_location place, const char *const *words);

#endif
