/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Decides whether a script of keepalived means the same as a check in lbnode's unit. It does if all
 * its commands are known (programs.h) and only observe, so that its exit status is its whole
 * effect. This finds honest differences. It is not a defence against a script's author.
 */
#ifndef HF_LBCTL_IMPORT_SCRIPTS_H
#define HF_LBCTL_IMPORT_SCRIPTS_H

#include "lbctl/import/diagnostics.h"

#define HF_SCRIPT_KB 64

/* What the host that imports knows of scripts. A check is root without the usual capabilities. */
struct hf_script_host {
	/* NULL: it is not a readable text of up to HF_SCRIPT_KB. The import owns the result. */
	const char *(*read)(struct hf_import *import, const char *path);
	bool (*exists)(const char *path);
	bool (*is_denied)(const char *path);	 /* to a check, by its permissions */
	bool (*is_foreign)(const char *process); /* it runs, but only for other users than root */
};

/* Reports the command's first difference as lost. `words` end with NULL. `place` is a line of the
 * block that may name the command's user. */
void hf_script_review(struct hf_import *import, struct hf_location place, const char *const *words);

#endif
