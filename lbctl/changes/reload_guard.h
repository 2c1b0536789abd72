/* SPDX-License-Identifier: BSD-2-Clause */
/* Refuses a change of the configuration that would undo another decision, or split the cluster.
 * Each function returns false after printing why. */
#ifndef HF_LBCTL_CHANGES_RELOAD_GUARD_H
#define HF_LBCTL_CHANGES_RELOAD_GUARD_H

#include "lbctl/changes/change.h"

/* A change that waits for its confirmation is replaced only by another one of its author, with
 * --confirm. Any other would confirm it unseen. */
bool hf_reload_guard_check_unconfirmed(const struct hf_context *context,
				       const struct hf_cluster *all);

/* Checks the answers to the dry runs of a reload of all nodes: equal nodes must stay equal, and an
 * edit that has failed as a canary needs another canary. */
bool hf_reload_guard_check_files(const struct hf_context *context,
				 const struct hf_daemon_query *dry_runs, uint32_t count);

#endif
