/* SPDX-License-Identifier: BSD-2-Clause */
/* Finds the stored configuration text that this node must return to, and writes it to the
 * configuration file. The functions return 0, or a logged negative errno. */
#ifndef HF_LBNODE_RESTORE_H
#define HF_LBNODE_RESTORE_H

#include <limits.h>

#include "lbnode/config/core/rollout.h"

struct hf_lbnode;

/* What a restore has done. */
struct hf_restored {
	bool has_saved_edits; /* the replaced file had unloaded edits, which were saved in a copy */
	char copy_path[PATH_MAX]; /* the copy to load if the file is read-only; "": load the file */
};

/* Restores the rollout's goal: the revision that this node should run. Call this after
 * HF_ROLLOUT_RESTORE. */
int hf_restore_goal(const struct hf_lbnode *lbnode, const struct hf_rollout *rollout,
		    struct hf_restored *restored);
/* Restores the text that was active before the current one, even if they differ only in a
 * comment. */
int hf_restore_previous(const struct hf_lbnode *lbnode, struct hf_restored *restored);

#endif
