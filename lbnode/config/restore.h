/* SPDX-License-Identifier: BSD-2-Clause */
/* Finds the stored text that a node returns to, and writes it to the configuration file. Functions
 * return 0 or a negative errno, logged. */
#ifndef HF_LBNODE_RESTORE_H
#define HF_LBNODE_RESTORE_H

#include <limits.h>

#include "lbnode/config/core/rollout.h"

struct hf_lbnode;

struct hf_restored {
	bool has_saved_edits;	  /* the replaced file had some that were never loaded */
	char copy_path[PATH_MAX]; /* to load in place of a read-only file; "": load the file */
};

/* After HF_ROLLOUT_RESTORE. */
int hf_restore_goal(const struct hf_lbnode *lbnode, const struct hf_rollout *rollout,
		    struct hf_restored *restored);
/* The text that was in force before this one, even if they differ only in a comment. */
int hf_restore_previous(const struct hf_lbnode *lbnode, struct hf_restored *restored);

#endif
