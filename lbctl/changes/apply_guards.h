/* SPDX-License-Identifier: BSD-2-Clause */
/* Refuses a file for `lbctl apply` that has edits which would be ignored, or that is an outdated
 * copy. */
#ifndef HF_LBCTL_CHANGES_APPLY_GUARDS_H
#define HF_LBCTL_CHANGES_APPLY_GUARDS_H

#include "lbctl/changes/change.h"
#include "lib/config/base_comment.h"
#include "lib/config/config.h"

struct hf_apply_file {
	const char *path, *text;
	const char *own;		/* the own sections that the local node runs */
	const struct hf_config *config; /* `text`, completed with those */
};

/* Both print an error if they return false. `all` must have HF_PART_FACTS and HF_PART_CONFIG_TEXT,
 * and the local node must have answered. The second sets the comment for the nodes' files. */
bool hf_apply_ignores_no_edit(const struct hf_context *context, const struct hf_cluster *all,
			      const struct hf_apply_file *file);
bool hf_apply_keeps_later_changes(const struct hf_context *context, const struct hf_cluster *all,
				  const struct hf_apply_file *file,
				  struct hf_base_comment *comment);

#endif
