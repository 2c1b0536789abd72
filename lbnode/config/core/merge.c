// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/config/core/merge.h"

static bool counts(const struct hf_revisions *h, const struct hf_journal *j,
		   const struct hf_revision *r)
{
	if (r->is_undone)
		return false;
	if (r->state == HF_REVISION_FINAL || r->id == j->kept || hf_revisions_restore(h, r->id))
		return true;
	return r->state == HF_REVISION_UNCONFIRMED && r->id != j->dropped &&
	       (r->id == j->unconfirmed || r == h->list);
}

/* Returns the entry of the latest revision that counts, or NULL. Of revisions that the history no
 * longer has, it is unknown which were undone, so the one that was loaded last stands for them. */
static const struct hf_journal_entry *find_entry(const struct hf_revisions *h,
						 const struct hf_journal *j)
{
	const struct hf_journal_entry *best = NULL;

	for (const struct hf_journal_entry *e = j->list; e < j->list + j->count; e++) {
		const struct hf_revision *r = hf_revisions_find(h, e->revision);

		if (r ? !counts(h, j, r)
		      : e->revision == HF_REVISION_UNKNOWN || hf_revisions_undo(h, e->revision))
			continue;
		if (!best ||
		    (e->revision > best->revision && (r || hf_revisions_restore(h, e->revision))))
			best = e;
	}
	return best;
}

/* A node can't have loaded a reload while it was away, or before it has joined. If a rollback
 * returns to that time, it takes what the others had. */
static bool has_inherited(const struct hf_revisions *h, const struct hf_journal *j,
			  const struct hf_revision *r)
{
	for (const struct hf_journal_entry *e = j->list; e < j->list + j->count; e++)
		if (e->revision > r->id && hf_shared_equal(e->missed, r->digest))
			return true;
	HF_EACH_REVISION (later, h)
		if (hf_revision_is_active_rollback(later) && later->target < j->joined_at &&
		    later->target >= r->id)
			return true;
	return false;
}

static struct hf_goal make_missed_goal(const struct hf_journal *j, uint64_t revision,
				       struct hf_shared_digest digest)
{
	return (struct hf_goal){ revision, digest, hf_journal_find_values(j, digest),
				 .is_missed = true };
}

/* Returns the latest revision after the entry that counts and is for the node, or NULL. */
static const struct hf_revision *find_missed(const struct hf_revisions *h,
					     const struct hf_journal *j,
					     const struct hf_journal_entry *e)
{
	HF_EACH_REVISION (r, h)
		if ((!e || r->id > e->revision) && r->kind != HF_REVISION_ROLLBACK &&
		    counts(h, j, r) &&
		    (r->kind == HF_REVISION_APPLY || !e || has_inherited(h, j, r)))
			return r;
	return NULL;
}

/* Whether other nodes have reloaded the entry's values after this revision. */
static bool is_current(const struct hf_revisions *h, const struct hf_journal *j,
		       const struct hf_journal_entry *e, uint64_t after)
{
	HF_EACH_REVISION (r, h)
		if (r->id > after && r->kind == HF_REVISION_RELOAD && counts(h, j, r) &&
		    hf_shared_equal(r->digest, e->text.shared))
			return true;
	return false;
}

/* Whether no other node is known to have had the entry's values. */
static bool is_edited_by_hand(const struct hf_revisions *h, const struct hf_journal_entry *e)
{
	HF_EACH_REVISION (r, h)
		if ((r->kind == HF_REVISION_APPLY && hf_shared_equal(r->digest, e->text.shared)) ||
		    (r->id > e->revision && hf_shared_equal(r->former, e->text.shared)))
			return false;
	return !e->is_applied;
}

/* Returns the values that the cluster has while no apply or reload counts. */
static struct hf_shared_digest find_initial_values(const struct hf_revisions *h)
{
	uint64_t earliest = UINT64_MAX;

	HF_EACH_REVISION (r, h)
		if (hf_revision_is_active_rollback(r) && r->target < earliest)
			earliest = r->target;
	return hf_revisions_digest_at(h, earliest == UINT64_MAX ? 0 : earliest);
}

struct hf_goal hf_merge_goal(const struct hf_revisions *h, const struct hf_journal *j)
{
	const struct hf_journal_entry *e = find_entry(h, j);
	const struct hf_revision *missed = find_missed(h, j, e);
	uint64_t skipped = 0;

	if (!e && !missed && h->count)
		return make_missed_goal(j, 0, find_initial_values(h));
	if (missed && !(e && is_current(h, j, e, missed->id))) {
		if (!e || !is_edited_by_hand(h, e) ||
		    hf_shared_equal(missed->digest, e->text.shared))
			return make_missed_goal(j, missed->id, missed->digest);
		skipped = missed->id;
	}
	e = e ?: j->list;
	return (struct hf_goal){ e->revision, e->text.shared, .stored = e, .skipped = skipped };
}

const struct hf_revision *hf_merge_find_origin(const struct hf_revisions *h,
					       const struct hf_journal *j,
					       const struct hf_journal_entry *found)
{
	bool is_older = false; /* than the revisions so far */

	for (uint32_t i = h->count; i-- > 0;) {
		const struct hf_revision *r = &h->list[i];

		if (r->id <= found->revision || r->kind == HF_REVISION_ROLLBACK ||
		    hf_journal_find(j, r->id))
			continue;
		is_older |= hf_shared_equal(r->former, found->text.shared);
		if (hf_shared_equal(r->digest, found->text.shared) &&
		    (!is_older || (r->kind == HF_REVISION_APPLY && r->is_undone)))
			return r;
	}
	return NULL;
}

enum hf_edit_verdict hf_merge_judge_edit(const struct hf_revisions *h,
					 const struct hf_text_digest *running,
					 const struct hf_text_digest *file)
{
	const uint64_t edit = hf_text_edit(running, file);

	HF_EACH_REVISION (r, h) {
		if (!edit || !hf_revision_matches(r, edit, file->shared))
			continue;
		if (r->is_canary)
			return HF_EDIT_REJECTED;
		return r->state == HF_REVISION_FINAL && !r->is_undone ? HF_EDIT_ACCEPTED
								      : HF_EDIT_UNKNOWN;
	}
	return HF_EDIT_UNKNOWN;
}
