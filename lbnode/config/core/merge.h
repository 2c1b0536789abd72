/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The one rule that says which text a node is to run, as pure functions of the cluster's history
 * and the node's journal:
 *
 * **A node runs the latest revision that counts and that is for it.** A revision counts unless a
 * rollback has undone it, or it was not confirmed, or it was overruled. An apply is for all nodes.
 * A reload is for those that have loaded it. A node keeps values that were edited by hand.
 */
#ifndef HF_LBNODE_CONFIG_MERGE_H
#define HF_LBNODE_CONFIG_MERGE_H

#include "lbnode/config/core/journal.h"
#include "lbnode/config/core/revisions.h"

struct hf_goal {
	uint64_t revision;
	struct hf_shared_digest digest;
	/* The node's text with these values; NULL: it must fetch them. */
	const struct hf_journal_entry *stored;
	bool is_missed;	  /* the node has never had this revision */
	uint64_t skipped; /* a later revision that it leaves out, to keep its edit; 0: none */
};

/* The journal has at least one entry. The result points into it. */
struct hf_goal hf_merge_goal(const struct hf_revisions *history, const struct hf_journal *journal);

/* Returns the revision that has made the values which the node has found at a start, or NULL.
 * Values that were there before a revision have only returned with it, unless that is an apply
 * which the cluster has undone since. */
const struct hf_revision *hf_merge_find_origin(const struct hf_revisions *history,
					       const struct hf_journal *journal,
					       const struct hf_journal_entry *found);

/* What the latest revision that has made an edit says about it. */
enum hf_edit_verdict {
	HF_EDIT_UNKNOWN,
	HF_EDIT_REJECTED, /* it is a canary that has not passed */
	HF_EDIT_ACCEPTED, /* it is final, and was not undone */
};

enum hf_edit_verdict hf_merge_classify_edit(const struct hf_revisions *history,
					    const struct hf_text_digest *running,
					    const struct hf_text_digest *file);

#endif
