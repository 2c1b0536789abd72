/* SPDX-License-Identifier: BSD-2-Clause */
/* Fetches the history of the configuration (lbnode/config/core/revisions.h) from nodes, and the
 * configuration texts that they have stored. */
#ifndef HF_LBCTL_CLIENT_REVISIONS_H
#define HF_LBCTL_CLIENT_REVISIONS_H

#include "lbctl/client/cluster.h"
#include "lib/config/text_digest.h"

#define HF_REVISION_NAME 24

/* Returns the most recent configuration history that any of these nodes has, or NULL if none has
 * sent one. It has at least one entry. An entry's `is_stored` is set if any of the nodes has its
 * text. */
Holdfast__History *hf_revisions_fetch(const char *instance, const struct hf_cluster *cluster);

/* The type of a history that is freed when its block ends. */
#define HF_SCOPED_HISTORY __attribute__((cleanup(hf_revisions_free_indirect))) Holdfast__History
static inline void hf_revisions_free_indirect(Holdfast__History **history)
{
	holdfast__history__free_unpacked(*history, NULL);
}

/* Writes and returns the name by which users know the entry: its revision number. If nodes on both
 * sides of a partition have used that number, a part of the ID is appended: "7-3fa2". */
const char *hf_revision_name(const Holdfast__History *history, const Holdfast__HistoryEntry *entry,
			     char name[HF_REVISION_NAME]);
#define HF_REVISION(history, entry) hf_revision_name(history, entry, (char[HF_REVISION_NAME]){ "" })

/* Returns the entry of this name, or NULL. */
const Holdfast__HistoryEntry *hf_revision_by_name(const Holdfast__History *history,
						  const char *name);
/* Returns the entry that a rollback to `target` puts in force, or NULL if it is no longer kept. */
const Holdfast__HistoryEntry *hf_revision_for_rollback(const Holdfast__History *history,
						       uint64_t target);
/* Like hf_revision_for_rollback(), but follows rollbacks to the change that they return to. */
const Holdfast__HistoryEntry *hf_revision_in_force_at(const Holdfast__History *history,
						      uint64_t target);
/* Whether the revision's canary has failed, or its own command has aborted it. */
bool hf_revision_is_rejected(const Holdfast__Revision *revision);

/* Returns a configuration text, running or stored on the node, whose shared sections have this
 * digest; or NULL. The caller frees it. */
char *hf_revision_fetch_text(const char *instance, const struct hf_node *node,
			     struct hf_shared_digest digest);

#endif
