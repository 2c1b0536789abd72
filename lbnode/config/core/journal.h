/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The journal: the configuration texts that this node has loaded, one for each recent revision (a
 * change in the cluster's history, revisions.h). It holds only digests; the caller stores the texts
 * under them. No I/O.
 *
 * A configuration has shared sections, which are cluster-wide, and the node's own sections.
 */
#ifndef HF_LBNODE_CONFIG_JOURNAL_H
#define HF_LBNODE_CONFIG_JOURNAL_H

#include "lib/config/text_digest.h"

#define HF_JOURNAL_MAX 16

/* Used in place of a revision id if lbnode has written the file, but could not record for which
 * revision. */
#define HF_REVISION_UNKNOWN UINT64_MAX

struct hf_journal_entry {
	uint64_t revision; /* 0: the node's first text */
	struct hf_text_digest text;
	/* Digest of the shared values that the cluster had before this revision, if this node has
	 * missed them. */
	struct hf_shared_digest missed_values;
	/* text.own as first loaded, before any edit of the node's own sections. */
	uint64_t original_own;
	bool is_applied;   /* the shared sections came from the cluster, not from an edit by hand */
	bool is_unmatched; /* the text was found at a start, and may belong to another revision */
};

/* Zero-initialize before use. */
struct hf_journal {
	/* The active text first, then the most recent ones. */
	struct hf_journal_entry list[HF_JOURNAL_MAX];
	uint32_t count;
	uint64_t unconfirmed; /* the revision whose confirmation timer runs on this node; 0: none */
	/* An unconfirmed revision that was confirmed for this node only. */
	uint64_t confirmed_locally;
	/* An unconfirmed revision that only this node has abandoned, as by a restart. */
	uint64_t dropped_locally;
	/* Id of the latest revision when the node's own sections were last edited. */
	uint64_t own_edit_at;
	/* Id of the latest revision + 1 when the node first met other nodes; 0: not yet. */
	uint64_t joined_at;
};

/* Find an entry by its revision, by hf_text_digest.bytes, or by the digest of its shared values.
 * They return NULL if there is none. */
const struct hf_journal_entry *hf_journal_find(const struct hf_journal *journal, uint64_t revision);
const struct hf_journal_entry *hf_journal_find_bytes(const struct hf_journal *journal,
						     uint64_t bytes_digest);
const struct hf_journal_entry *hf_journal_find_values(const struct hf_journal *journal,
						      struct hf_shared_digest digest);

/* Inserts the entry at the front. It replaces any entry of the same revision. */
void hf_journal_push(struct hf_journal *journal, struct hf_journal_entry entry);
/* Removes the first entry. */
void hf_journal_pop(struct hf_journal *journal);

/* Whether the active text belongs to the revision whose confirmation timer runs. */
static inline bool hf_journal_is_unconfirmed(const struct hf_journal *j)
{
	return j->unconfirmed && j->count > 1 && j->list[0].revision == j->unconfirmed;
}

#endif
