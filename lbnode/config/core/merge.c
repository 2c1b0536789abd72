// SPDX-License-Identifier: BSD-2-Clause
/*
 * Computes a node's goal, the configuration that it should run, in hf_merge_goal(). **A node runs
 * the latest revision that is effective and that applies to it**, unless that would overwrite an
 * edit by hand.
 *
 * The history has the cluster's configuration changes (revisions), the latest first; later ones
 * have greater ids. There are three kinds:
 * - An apply applies to all nodes.
 * - A reload applies to the nodes that have loaded it.
 * - A rollback undoes the revisions after its `target`.
 *
 * The journal has an entry for each revision whose text this node has loaded, the active one first.
 * "Values" are the settings in the cluster-wide (shared) sections of a text, compared by digest. A
 * revision has the digests of the values after it (`digest`) and before it (`previous_digest`).
 */
#include "lbnode/config/core/merge.h"

/* Whether a revision is effective, which means that this node may run it. A revision stops being
 * effective if a rollback undoes it, if it is not confirmed in time, or if other nodes refuse
 * it. */
static bool is_effective(const struct hf_revisions *history, const struct hf_journal *journal,
			 const struct hf_revision *r)
{
	if (r->is_undone)
		return false;
	/* The revision stands: it is final, or an operator has confirmed it here, or has rolled
	 * back to it. */
	if (r->state == HF_REVISION_FINAL || r->id == journal->confirmed_locally ||
	    hf_revisions_is_rollback_target(history, r->id))
		return true;
	/* A revision that still waits for its confirmation is effective on the nodes that run its
	 * timer. On other nodes it is effective only while it is the latest. It is never effective
	 * on a node that has abandoned it, as by restarting. */
	return r->state == HF_REVISION_UNCONFIRMED && r->id != journal->dropped_locally &&
	       (r->id == journal->unconfirmed || r == history->list);
}

/* Returns the journal entry of the latest effective revision, or NULL. */
static const struct hf_journal_entry *find_effective_entry(const struct hf_revisions *history,
							   const struct hf_journal *journal)
{
	const struct hf_journal_entry *best = NULL;

	for (const struct hf_journal_entry *e = journal->list; e < journal->list + journal->count;
	     e++) {
		const struct hf_revision *r = hf_revisions_find(history, e->revision);

		/* Skip what is not effective. If the history lacks the revision, as after pruning,
		 * it is effective unless its id is unknown, or a rollback covers that id. */
		if (r ? !is_effective(history, journal, r)
		      : e->revision == HF_REVISION_UNKNOWN ||
				    hf_revisions_is_undone(history, e->revision))
			continue;
		/* The greater id wins. But a pruned revision may have been undone by a rollback
		 * that is pruned, too. So it displaces a more recently loaded text only if a
		 * rollback returns to it. */
		if (!best || (e->revision > best->revision &&
			      (r || hf_revisions_is_rollback_target(history, e->revision))))
			best = e;
	}
	return best;
}

/* Whether this node must adopt the reload `r`, which it never loaded because it was off or had not
 * joined yet. When a rollback returns to that time, the node needs what the other nodes had
 * then. */
static bool must_adopt_reload(const struct hf_revisions *history, const struct hf_journal *journal,
			      const struct hf_revision *r)
{
	/* The node has jumped over the reload's values, straight to a later revision. */
	for (const struct hf_journal_entry *e = journal->list; e < journal->list + journal->count;
	     e++)
		if (e->revision > r->id && hf_shared_digest_equal(e->skipped_values, r->digest))
			return true;
	/* A rollback has returned to a point at or after the reload, but before this node
	 * joined. */
	HF_EACH_REVISION (later, history)
		if (hf_revision_is_active_rollback(later) && later->target < journal->joined_at &&
		    later->target >= r->id)
			return true;
	return false;
}

/* Returns a goal for a revision that this node has not loaded. The journal may still have a text
 * with the same values. */
static struct hf_goal make_missed_goal(const struct hf_journal *journal, uint64_t revision,
				       struct hf_shared_digest digest)
{
	return (struct hf_goal){ revision, digest, hf_journal_find_values(journal, digest),
				 .is_missed = true };
}

/* Returns the latest revision after that of entry `e` that is effective and applies to this node,
 * or NULL. If `e` is NULL, the node has no effective text, and any effective apply or reload will
 * do. */
static const struct hf_revision *find_missed_revision(const struct hf_revisions *history,
						      const struct hf_journal *journal,
						      const struct hf_journal_entry *e)
{
	HF_EACH_REVISION (r, history)
		if ((!e || r->id > e->revision) && r->kind != HF_REVISION_ROLLBACK &&
		    is_effective(history, journal, r) &&
		    (r->kind == HF_REVISION_APPLY || !e || must_adopt_reload(history, journal, r)))
			return r;
	return NULL;
}

/* Whether other nodes have reloaded the entry's values in a revision later than `after_id`. */
static bool was_reloaded_elsewhere(const struct hf_revisions *history,
				   const struct hf_journal *journal,
				   const struct hf_journal_entry *e, uint64_t after_id)
{
	HF_EACH_REVISION (r, history)
		if (r->id > after_id && r->kind == HF_REVISION_RELOAD &&
		    is_effective(history, journal, r) &&
		    hf_shared_digest_equal(r->digest, e->text.shared))
			return true;
	return false;
}

/* Whether the entry's values are a local edit: no other node is known to have had them. */
static bool is_edited_by_hand(const struct hf_revisions *history, const struct hf_journal_entry *e)
{
	/* Other nodes have had the values if an apply has brought them, or a later revision has
	 * replaced them. */
	HF_EACH_REVISION (r, history)
		if ((r->kind == HF_REVISION_APPLY &&
		     hf_shared_digest_equal(r->digest, e->text.shared)) ||
		    (r->id > e->revision &&
		     hf_shared_digest_equal(r->previous_digest, e->text.shared)))
			return false;
	/* The history does not show these values, but the journal may know that an apply brought
	 * them. */
	return !e->is_applied;
}

/* Returns the values that the cluster had before its changes, for the case that none is effective:
 * those at the earliest target of a rollback, or else those before the oldest revision. */
static struct hf_shared_digest find_initial_values(const struct hf_revisions *history)
{
	uint64_t earliest = UINT64_MAX;

	HF_EACH_REVISION (r, history)
		if (hf_revision_is_active_rollback(r) && r->target < earliest)
			earliest = r->target;
	return hf_revisions_digest_at(history, earliest == UINT64_MAX ? 0 : earliest);
}

struct hf_goal hf_merge_goal(const struct hf_revisions *history, const struct hf_journal *journal)
{
	const struct hf_journal_entry *e = find_effective_entry(history, journal);
	const struct hf_revision *missed = find_missed_revision(history, journal, e);
	uint64_t declined_id = 0;

	/* Nothing is effective, so return to where the cluster began. */
	if (!e && !missed && history->count)
		return make_missed_goal(journal, 0, find_initial_values(history));
	/* Catch up with a missed revision. That is unnecessary if other nodes have since reloaded
	 * the very values that this node has. */
	if (missed && !(e && was_reloaded_elsewhere(history, journal, e, missed->id))) {
		if (!e || !is_edited_by_hand(history, e) ||
		    hf_shared_digest_equal(missed->digest, e->text.shared))
			return make_missed_goal(journal, missed->id, missed->digest);
		/* Catching up would overwrite an edit by hand, so keep the edit. */
		declined_id = missed->id;
	}
	e = e ?: journal->list;
	return (struct hf_goal){ e->revision, e->text.shared, .stored = e,
				 .declined_id = declined_id };
}

/* `found` is a text that lbnode found in its file when it started. Returns the earliest revision
 * that introduced its values, or NULL. A revision that only brought back earlier values is skipped,
 * unless it is an apply that has been undone since. */
const struct hf_revision *hf_merge_find_origin(const struct hf_revisions *history,
					       const struct hf_journal *journal,
					       const struct hf_journal_entry *found)
{
	bool existed_before = false; /* the cluster had the values before `r` already */

	/* From the oldest revision to the latest. */
	for (uint32_t i = history->count; i-- > 0;) {
		const struct hf_revision *r = &history->list[i];

		if (r->id <= found->revision || r->kind == HF_REVISION_ROLLBACK)
			continue;
		existed_before |= hf_shared_digest_equal(r->previous_digest, found->text.shared);
		if (!hf_journal_find(journal, r->id) &&
		    hf_shared_digest_equal(r->digest, found->text.shared) &&
		    (!existed_before || (r->kind == HF_REVISION_APPLY && r->is_undone)))
			return r;
	}
	return NULL;
}

/* Classifies the edit that leads from `running` to `file`, by the latest revision that made the
 * same edit. `is_canary` means that the edit was tried on one node, and has not passed. */
enum hf_edit_verdict hf_merge_classify_edit(const struct hf_revisions *history,
					    const struct hf_text_digest *running,
					    const struct hf_text_digest *file)
{
	const uint64_t edit = hf_text_edit_digest(running, file);

	HF_EACH_REVISION (r, history) {
		if (!edit || !hf_revision_matches(r, edit, file->shared))
			continue;
		if (r->is_canary)
			return HF_EDIT_REJECTED;
		return r->state == HF_REVISION_FINAL && !r->is_undone ? HF_EDIT_ACCEPTED
								      : HF_EDIT_UNKNOWN;
	}
	return HF_EDIT_UNKNOWN;
}
