/* SPDX-License-Identifier: BSD-2-Clause */
/* What one node has loaded: the text that it had with each recent revision. The caller stores these
 * texts by their digests. No I/O. */
#ifndef HF_LBNODE_CONFIG_JOURNAL_H
#define HF_LBNODE_CONFIG_JOURNAL_H

#include "lib/config/text_digest.h"

#define HF_JOURNAL_MAX 16

/* In place of a revision: lbnode had written the file, but could not record for which one. */
#define HF_REVISION_UNKNOWN UINT64_MAX

struct hf_journal_entry {
	uint64_t revision; /* 0: the node's first text */
	struct hf_text_digest text;
	/* The values that the cluster had before this revision, if the node has missed them. */
	struct hf_shared_digest missed_values;
	uint64_t original_own; /* text.own, before any edit of the node's own sections */
	bool is_applied;   /* the shared sections came from the cluster, and not from an editor */
	bool is_unmatched; /* it was found at a start, and may be the text of another revision */
};

/* All zero at first. */
struct hf_journal {
	struct hf_journal_entry list[HF_JOURNAL_MAX]; /* the text in force, then the latest ones */
	uint32_t count;
	uint64_t unconfirmed; /* the revision whose timer runs on this node; 0: none */
	/* An unconfirmed revision that was confirmed for this node alone. */
	uint64_t confirmed_locally;
	uint64_t dropped_locally; /* one that this node has left alone, as by a restart */
	uint64_t own_edit_at;	  /* the head when the node's own sections were last edited */
	uint64_t joined_at; /* the id after the head when the node first met others; 0: not yet */
};

/* Returns NULL if there is none. */
const struct hf_journal_entry *hf_journal_find(const struct hf_journal *journal, uint64_t revision);
const struct hf_journal_entry *hf_journal_find_bytes(const struct hf_journal *journal,
						     uint64_t bytes_digest);
const struct hf_journal_entry *hf_journal_find_values(const struct hf_journal *journal,
						      struct hf_shared_digest digest);

/* Makes it the first entry, in place of any other of its revision. */
void hf_journal_push(struct hf_journal *journal, struct hf_journal_entry entry);
/* Removes the first entry. */
void hf_journal_pop(struct hf_journal *journal);

/* Whether the text in force is that of the revision whose timer runs. */
static inline bool hf_journal_is_unconfirmed(const struct hf_journal *j)
{
	return j->unconfirmed && j->count > 1 && j->list[0].revision == j->unconfirmed;
}

#endif
