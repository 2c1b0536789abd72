/* SPDX-License-Identifier: BSD-2-Clause */
/* Rewrites the configuration file with a text that this node has loaded before, as for a rollback.
 * The caller then reloads. The functions return 0, or a logged negative errno. */
#ifndef HF_LBNODE_RESTORE_H
#define HF_LBNODE_RESTORE_H

#include <limits.h>

#include "lbnode/config/core/rollout.h"

struct hf_lbnode;

/* Side effects of a restore, which the operator must be warned of. */
struct hf_restore_effects {
	/* The number of the copy with the replaced file's unloaded edits; 0: it had none. */
	uint32_t unloaded_copy;
	/* If the configuration file is read-only: the stored copy to load instead. Otherwise "". */
	char copy_path[PATH_MAX];
};

/* Restores rollout->goal, the configuration that this node should run. Call this when
 * hf_rollout_tick() has returned HF_ROLLOUT_RESTORE. */
int hf_restore_goal(const struct hf_lbnode *lbnode, const struct hf_rollout *rollout,
		    struct hf_restore_effects *effects);
/* Restores the text that was active before the current one, even if the two differ only in a
 * comment. */
int hf_restore_previous(const struct hf_lbnode *lbnode, struct hf_restore_effects *effects);

#endif
