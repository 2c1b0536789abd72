/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The journal: the configuration texts that this node has loaded, so that it can return to them. It
 * holds only digests; the caller stores the texts under them. No I/O.
 *
 * There is one entry for each recent revision. A revision is one change in the cluster's history
 * (revisions.h), and later revisions have greater ids. A revision may be unconfirmed: it is then
 * undone unless an operator confirms it before a timer runs out.
 *
 * A text has shared sections, which should be the same on all nodes, and the node's own sections.
 * "Values" are the settings in them, without comments and layout.
 */
#ifndef HF_LBNODE_CONFIG_JOURNAL_H
#define HF_LBNODE_CONFIG_JOURNAL_H

#include "lib/config/text_digest.h"

#define HF_JOURNAL_MAX 16

/* Used in place of a revision id if lbnode has written the configuration file, but ended before it
 * could save which revision the file belongs to. */
#define HF_REVISION_UNKNOWN UINT64_MAX

struct hf_journal_entry {
	uint64_t revision; /* 0: the node's first text, which predates its revisions */
	struct hf_text_digest text;
	/* If this node has jumped to this revision, as after it was off: the cluster's shared
	 * values just before it, to which a rollback may return. Otherwise all 0. */
	struct hf_shared_digest skipped_values;
	/* text.own, the digest of the own sections, when the entry was added. A later edit of those
	 * sections that is no revision only updates `text`. */
	uint64_t original_own;
	bool is_applied; /* the shared sections came from `lbctl apply`, not from an edit by hand */
	/* lbnode found this text in the file when it started. Gossip may yet show that it belongs
	 * to a revision of other nodes. */
	bool is_origin_unknown;
	/* The text that was active before this one was undone, rejected or not confirmed. */
	bool is_after_undo;
};

/* Zero-initialize before use. */
struct hf_journal {
	/* The active text first, then the most recent ones. */
	struct hf_journal_entry list[HF_JOURNAL_MAX];
	uint32_t count;
	uint64_t unconfirmed; /* the revision whose confirmation timer runs on this node; 0: none */
	/* A revision that an operator has confirmed on this node only; 0: none. */
	uint64_t confirmed_locally;
	/* An unconfirmed revision that only this node has undone, as by restarting; 0: none. */
	uint64_t dropped_locally;
	/* The id of the cluster's latest revision when the own sections were last edited. */
	uint64_t own_edit_at;
	/* 1 + the id of the cluster's latest revision when this node first met other nodes; 0: it
	 * has not yet. */
	uint64_t joined_at;
};

/* Find an entry by its revision id, by the digest of its raw text, or by the digest of its shared
 * values. They return NULL if there is none. */
const struct hf_journal_entry *hf_journal_find(const struct hf_journal *journal, uint64_t revision);
const struct hf_journal_entry *hf_journal_find_bytes(const struct hf_journal *journal,
						     uint64_t bytes_digest);
const struct hf_journal_entry *hf_journal_find_values(const struct hf_journal *journal,
						      struct hf_shared_digest digest);

/* Inserts the entry at the front, as the active one. Removes any other entry of the same revision,
 * or else the oldest entry if the journal is full. */
void hf_journal_push(struct hf_journal *journal, struct hf_journal_entry entry);
/* Removes the first entry. */
void hf_journal_pop(struct hf_journal *journal);

/* Whether the active text belongs to the revision whose confirmation timer runs. */
static inline bool hf_journal_is_unconfirmed(const struct hf_journal *j)
{
	return j->unconfirmed && j->count > 1 && j->list[0].revision == j->unconfirmed;
}

#endif
