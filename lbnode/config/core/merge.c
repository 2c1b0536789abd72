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

struct hf_goal hf_merge_goal(const struct hf_revisions *h, const struct hf_journal *j)
{
	const struct hf_journal_entry *e = find_entry(h, j);

	HF_EACH_REVISION (r, h) {
		if (e && e->revision >= r->id)
			break;
		if (r->kind != HF_REVISION_ROLLBACK && counts(h, j, r) &&
		    (r->kind == HF_REVISION_APPLY || !e || has_inherited(h, j, r)))
			return make_missed_goal(j, r->id, r->digest);
	}
	if (!e && h->count)
		return make_missed_goal(j, 0, hf_revisions_digest_at(h, 0));
	e = e ?: j->list;
	return (struct hf_goal){ e->revision, e->text.shared, .stored = e };
}

enum hf_exemption hf_merge_exemption(const struct hf_revisions *h, const struct hf_journal *j,
				     const struct hf_goal *goal)
{
	const struct hf_journal_entry *own = j->list;
	bool is_outdated = own->is_applied;

	if (!goal->is_missed || own != find_entry(h, j))
		return HF_EXEMPT_NOT;
	HF_EACH_REVISION (r, h) {
		const bool is_equal = hf_shared_equal(r->digest, own->text.shared);

		if (is_equal && r->id > goal->revision && r->kind == HF_REVISION_RELOAD &&
		    counts(h, j, r))
			return HF_EXEMPT_CURRENT;
		is_outdated |=
			(is_equal && r->kind == HF_REVISION_APPLY) ||
			(r->id > own->revision && hf_shared_equal(r->former, own->text.shared));
	}
	return is_outdated ? HF_EXEMPT_NOT : HF_EXEMPT_EDITED;
}

const struct hf_revision *hf_merge_find_origin(const struct hf_revisions *h,
					       const struct hf_journal *j,
					       const struct hf_journal_entry *found)
{
	for (uint32_t i = h->count; i-- > 0;) {
		const struct hf_revision *r = &h->list[i];

		if (r->id <= found->revision || r->kind == HF_REVISION_ROLLBACK ||
		    hf_journal_find(j, r->id))
			continue;
		if (hf_shared_equal(r->former, found->text.shared))
			return NULL;
		if (hf_shared_equal(r->digest, found->text.shared))
			return r;
	}
	return NULL;
}

bool hf_merge_rejects(const struct hf_revisions *h, const struct hf_text_digest *running,
		      const struct hf_text_digest *file)
{
	const uint64_t edit = hf_text_edit(running, file);

	HF_EACH_REVISION (r, h)
		if (edit && hf_revision_matches(r, edit, file->shared))
			return r->is_canary;
	return false;
}
