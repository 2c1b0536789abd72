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

/* Callbacks that inspect this host, to find out what a script could do as a Holdfast health check.
 * Such a check runs as root, but without root's usual capabilities. */
struct hf_script_host {
	/* Returns the file's text, which the import owns, or NULL unless it is readable text of up
	 * to HF_SCRIPT_KB. */
	const char *(*read)(struct hf_import *import, const char *path);
	bool (*exists)(const char *path);
	/* Whether the file's permissions deny root without capabilities. */
	bool (*is_denied)(const char *path);
	/* Whether processes of this name run, but none of them as root, so that a health check
	 * can't signal them. */
	bool (*is_foreign)(const char *process);
};

/* Reviews a keepalived check command, and reports as lost the first thing that would behave
 * differently under lbnode. `words` end with NULL. `place` is the command's line; its block may
 * name the user that runs it. */
void hf_script_review(struct hf_import *import, struct hf_location place, const char *const *words);

#endif
