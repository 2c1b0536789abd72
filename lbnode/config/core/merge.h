/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The one rule that says which configuration a node should run (its goal). These are pure functions
 * of the cluster's history of revisions (revisions.h) and of the node's journal of loaded texts
 * (journal.h).
 *
 * **A node runs the latest revision that is effective and that applies to it.** A revision is
 * effective unless a rollback has undone it, it was not confirmed in time, or other nodes have
 * overruled it. An `lbctl apply` applies to all nodes. A reload applies to the nodes that have
 * loaded it. A node keeps values that were edited by hand.
 */
#ifndef HF_LBNODE_CONFIG_MERGE_H
#define HF_LBNODE_CONFIG_MERGE_H

#include "lbnode/config/core/journal.h"
#include "lbnode/config/core/revisions.h"

/* The revision that a node should run, and the digest of its shared (cluster-wide) values. */
struct hf_goal {
	uint64_t revision;
	struct hf_shared_digest digest;
	/* The node's stored text with these values; NULL: the node must fetch them from another
	 * one. */
	const struct hf_journal_entry *stored;
	bool is_missed; /* the node has never loaded this revision */
	/* A later revision that the node skips, to keep an edit by hand; 0: none. */
	uint64_t skipped;
};

/* Computes the goal. The journal must have at least one entry. The result points into the
 * journal. */
struct hf_goal hf_merge_goal(const struct hf_revisions *history, const struct hf_journal *journal);

/* Returns the revision that introduced the values which the node found in its file at a start, or
 * NULL. A revision that only brought back earlier values is not their origin, unless it is an apply
 * that the cluster has undone since. */
const struct hf_revision *hf_merge_find_origin(const struct hf_revisions *history,
					       const struct hf_journal *journal,
					       const struct hf_journal_entry *found);

/* The status of an edit of the file, according to the latest revision that made the same edit. */
enum hf_edit_verdict {
	HF_EDIT_UNKNOWN,
	HF_EDIT_REJECTED, /* the edit belongs to a canary that has not passed */
	HF_EDIT_ACCEPTED, /* the edit belongs to a final revision that was not undone */
};

enum hf_edit_verdict hf_merge_classify_edit(const struct hf_revisions *history,
					    const struct hf_text_digest *running,
					    const struct hf_text_digest *file);

#endif
