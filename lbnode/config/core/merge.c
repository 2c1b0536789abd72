// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/config/core/merge.h"

static bool is_effective(const struct hf_revisions *history, const struct hf_journal *journal,
			 const struct hf_revision *r)
{
	if (r->is_undone)
		return false;
	if (r->state == HF_REVISION_FINAL || r->id == journal->confirmed_locally ||
	    hf_revisions_is_restored(history, r->id))
		return true;
	return r->state == HF_REVISION_UNCONFIRMED && r->id != journal->dropped_locally &&
	       (r->id == journal->unconfirmed || r == history->list);
}

/* Returns the entry of the latest revision that counts, or NULL. Of revisions that the history no
 * longer has, it is unknown which were undone, so the one that was loaded last stands for them. */
static const struct hf_journal_entry *find_effective_entry(const struct hf_revisions *history,
							   const struct hf_journal *journal)
{
	const struct hf_journal_entry *best = NULL;

	for (const struct hf_journal_entry *e = journal->list; e < journal->list + journal->count;
	     e++) {
		const struct hf_revision *r = hf_revisions_find(history, e->revision);

		if (r ? !is_effective(history, journal, r)
		      : e->revision == HF_REVISION_UNKNOWN ||
				    hf_revisions_is_undone(history, e->revision))
			continue;
		if (!best || (e->revision > best->revision &&
			      (r || hf_revisions_is_restored(history, e->revision))))
			best = e;
	}
	return best;
}

/* A node can't have loaded a reload while it was away, or before it has joined. If a rollback
 * returns to that time, it takes what the others had. */
static bool inherits_reload(const struct hf_revisions *history, const struct hf_journal *journal,
			    const struct hf_revision *r)
{
	for (const struct hf_journal_entry *e = journal->list; e < journal->list + journal->count;
	     e++)
		if (e->revision > r->id && hf_shared_digest_equal(e->missed_values, r->digest))
			return true;
	HF_EACH_REVISION (later, history)
		if (hf_revision_is_active_rollback(later) && later->target < journal->joined_at &&
		    later->target >= r->id)
			return true;
	return false;
}

static struct hf_goal make_missed_goal(const struct hf_journal *journal, uint64_t revision,
				       struct hf_shared_digest digest)
{
	return (struct hf_goal){ revision, digest, hf_journal_find_values(journal, digest),
				 .is_missed = true };
}

/* Returns the latest revision after the entry that counts and is for the node, or NULL. */
static const struct hf_revision *find_missed_revision(const struct hf_revisions *history,
						      const struct hf_journal *journal,
						      const struct hf_journal_entry *e)
{
	HF_EACH_REVISION (r, history)
		if ((!e || r->id > e->revision) && r->kind != HF_REVISION_ROLLBACK &&
		    is_effective(history, journal, r) &&
		    (r->kind == HF_REVISION_APPLY || !e || inherits_reload(history, journal, r)))
			return r;
	return NULL;
}

/* Whether other nodes have reloaded the entry's values after this revision. */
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

/* Whether no other node is known to have had the entry's values. */
static bool is_edited_by_hand(const struct hf_revisions *history, const struct hf_journal_entry *e)
{
	HF_EACH_REVISION (r, history)
		if ((r->kind == HF_REVISION_APPLY &&
		     hf_shared_digest_equal(r->digest, e->text.shared)) ||
		    (r->id > e->revision &&
		     hf_shared_digest_equal(r->previous_digest, e->text.shared)))
			return false;
	return !e->is_applied;
}

/* Returns the values that the cluster has while no apply or reload counts. */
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
	uint64_t skipped = 0;

	if (!e && !missed && history->count)
		return make_missed_goal(journal, 0, find_initial_values(history));
	if (missed && !(e && was_reloaded_elsewhere(history, journal, e, missed->id))) {
		if (!e || !is_edited_by_hand(history, e) ||
		    hf_shared_digest_equal(missed->digest, e->text.shared))
			return make_missed_goal(journal, missed->id, missed->digest);
		skipped = missed->id;
	}
	e = e ?: journal->list;
	return (struct hf_goal){ e->revision, e->text.shared, .stored = e, .skipped = skipped };
}

const struct hf_revision *hf_merge_find_origin(const struct hf_revisions *history,
					       const struct hf_journal *journal,
					       const struct hf_journal_entry *found)
{
	bool existed_before = false; /* than the revisions so far */

	for (uint32_t i = history->count; i-- > 0;) {
		const struct hf_revision *r = &history->list[i];

		if (r->id <= found->revision || r->kind == HF_REVISION_ROLLBACK ||
		    hf_journal_find(journal, r->id))
			continue;
		existed_before |= hf_shared_digest_equal(r->previous_digest, found->text.shared);
		if (hf_shared_digest_equal(r->digest, found->text.shared) &&
		    (!existed_before || (r->kind == HF_REVISION_APPLY && r->is_undone)))
			return r;
	}
	return NULL;
}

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
