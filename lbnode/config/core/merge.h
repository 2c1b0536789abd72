/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The one rule that says which configuration a node should run (its goal). These are pure functions
 * of two inputs: the cluster's history of changes, called revisions (revisions.h), and the node's
 * journal of the texts that it has loaded (journal.h). "Values" are the settings in the
 * cluster-wide (shared) sections of a text, compared by digest.
 *
 * **A node runs the latest revision that is effective and that applies to it.**
 * - A revision is effective unless a rollback has undone it, the operator did not confirm it in
 *   time, or other nodes have overruled (refused) it because its author was isolated.
 * - An `lbctl apply` applies to all nodes. A reload applies to the nodes that have loaded it.
 * - As an exception, a node whose values were edited by hand keeps them, and declines a revision
 *   that it has missed.
 */
#ifndef HF_LBNODE_CONFIG_MERGE_H
#define HF_LBNODE_CONFIG_MERGE_H

#include "lbnode/config/core/journal.h"
#include "lbnode/config/core/revisions.h"

/* The revision that a node should run, and the digest of its values. */
struct hf_goal {
	uint64_t revision;
	struct hf_shared_digest digest;
	/* The journal entry with these values; NULL: the node must fetch them from another node. */
	const struct hf_journal_entry *stored;
	bool is_missed; /* the node has never loaded this revision */
	/* A later revision that the node does not load, since it would overwrite an edit by hand;
	 * 0: none. */
	uint64_t declined_id;
};

/* Computes the goal. The journal must have at least one entry. The result points into the
 * journal. */
struct hf_goal hf_merge_goal(const struct hf_revisions *history, const struct hf_journal *journal);

/* `found` is a text that lbnode found in its file when it started, as after a reinstallation.
 * Returns the earliest revision that introduced the values of that text, or NULL. A revision that
 * only brought back earlier values does not count, unless it is an apply that has been undone
 * since. */
const struct hf_revision *hf_merge_find_origin(const struct hf_revisions *history,
					       const struct hf_journal *journal,
					       const struct hf_journal_entry *found);

/* What the history says about an edit that is in the configuration file, but is not loaded. The
 * latest revision that made the same edit decides. */
enum hf_edit_verdict {
	HF_EDIT_UNKNOWN,
	HF_EDIT_REJECTED, /* the edit was tried on one node (a canary), and has not passed */
	HF_EDIT_ACCEPTED, /* the edit belongs to a confirmed revision that was not undone */
};

/* Classifies the edit that leads from the `running` text to the one in the `file`. */
enum hf_edit_verdict hf_merge_classify_edit(const struct hf_revisions *history,
					    const struct hf_text_digest *running,
					    const struct hf_text_digest *file);

#endif
