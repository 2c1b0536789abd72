/* SPDX-License-Identifier: BSD-2-Clause */
/* Sends nodes requests to roll back their configuration. These functions print their results. */
#ifndef HF_LBCTL_ROLLBACK_H
#define HF_LBCTL_ROLLBACK_H

#include "lbctl/changes/change.h"

#define HF_ROLLBACK_REDO_WARNING \
	"the last change had been rolled back already, so this makes it again"

/* Adds the author and reason to the request, and sends it. Returns true on success. */
bool hf_rollback_send(const struct hf_context *context, const struct hf_node *node,
		      Holdfast__Rollback request, const char *reason);
void hf_rollback_warn_of_missed(const struct hf_cluster *all);

/* Rolls back a cluster that has a node of release 0.4.0 or older. `all` must have
 * HF_PART_CONFIG_TEXT. Defined in rollback_compat.c. */
bool hf_rollback_mixed_cluster(const struct hf_context *context, const struct hf_cluster *all);

#endif
