/* SPDX-License-Identifier: BSD-2-Clause */
/* Tells nodes to roll their configuration back. These functions print their results. */
#ifndef HF_LBCTL_ROLLBACK_H
#define HF_LBCTL_ROLLBACK_H

#include "lbctl/changes/change.h"

#define HF_ROLLBACK_REDO_WARNING \
	"the last change had been rolled back already, so this makes it again"

/* Sends the request with its author and reason. Returns whether it is done. */
bool hf_rollback_send(const struct hf_context *context, const struct hf_node *node,
		      Holdfast__Rollback request, const char *reason);
void hf_rollback_warn_of_missed(const struct hf_cluster *all);

/* rollback_compat.c. The nodes have been asked for HF_PART_CONFIG_TEXT. */
bool hf_rollback_mixed_cluster(const struct hf_context *context, const struct hf_cluster *all);

#endif
