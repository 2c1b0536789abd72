// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/config/core/rollout.h"

#include <stdio.h>
#include <sys/param.h>

#include "lbnode/config/core/internal.h"
#include "lib/base/mix.h"
#include "lib/cluster/change_id.h"

void hf_rollout_save(struct hf_rollout *r)
{
	r->calls.save(r->calls.context, &r->journal);
}

void hf_rollout_refresh(struct hf_rollout *r)
{
	const struct hf_board *board = r->peers.poster.board;

	if (r->history_digest == hf_board_kind_digest(board, HF_NOTICE_REVISION))
		return;
	r->history_digest = hf_board_kind_digest(board, HF_NOTICE_REVISION);
	hf_revisions_read(&r->history, board);
	r->changed.ms = 0; /* the next tick has the time */
}

void hf_rollout_post(struct hf_rollout *r, struct hf_revision revision)
{
	hf_revision_post(&r->peers.poster, &revision);
	hf_rollout_refresh(r);
	r->calls.posted(r->calls.context, &revision);
}

void hf_rollout_advance(struct hf_rollout *r, uint64_t id, enum hf_revision_state state)
{
	const struct hf_revision *known = hf_revisions_find(&r->history, id);
	struct hf_revision revision;

	if (!known || known->state >= state)
		return;
	revision = *known;
	revision.state = state;
	revision.is_canary &= state != HF_REVISION_FINAL;
	hf_rollout_post(r, revision);
}

void hf_rollout_stop_timer(struct hf_rollout *r)
{
	r->journal.unconfirmed = 0;
	r->calls.drop_rollback_file(r->calls.context);
}

uint64_t hf_rollout_latest(const struct hf_rollout *r)
{
	uint64_t latest = MAX(hf_revisions_head(&r->history), r->foreign_id);

	for (uint32_t i = 0; i < r->journal.count; i++)
		if (r->journal.list[i].revision != HF_REVISION_UNKNOWN)
			latest = MAX(latest, r->journal.list[i].revision);
	return latest;
}

struct hf_revision hf_rollout_make_revision(const struct hf_rollout *r, uint64_t id,
					    const char *author)
{
	struct hf_revision made = { id, .state = HF_REVISION_FINAL, .node = r->peers.self,
				    .number = 1, .time = r->peers.stamp };

	HF_EACH_REVISION (known, &r->history) {
		made.parent = MAX(made.parent, known->id < id ? known->id : 0);
		made.number = MAX(made.number, known->number + (known->edit != 0));
	}
	snprintf(made.author, sizeof(made.author), "%s", author);
	return made;
}

bool hf_rollout_admit(const struct hf_rollout *r, struct hf_reload_request *q,
		      const struct hf_shared_digest *staged)
{
	const struct hf_revision *goal = hf_revisions_find(&r->history, r->goal.revision);

	q->catches_up = staged && !q->revision && !q->confirm_s && !q->announces && r->is_behind &&
			hf_shared_equal(*staged, r->goal.digest);
	if (q->catches_up) {
		q->revision = r->goal.revision;
		if (goal && goal->state == HF_REVISION_UNCONFIRMED &&
		    !hf_revisions_restore(&r->history, goal->id))
			q->confirm_s = goal->confirm_s;
	}
	q->is_applied = q->catches_up || (staged && q->revision);
	return q->confirm_s && !hf_journal_is_unconfirmed(&r->journal);
}

/* Returns the head if loading this text is the same change, as when nodes are reloaded one by one.
 * Otherwise it returns NULL. */
static const struct hf_revision *find_same_change(const struct hf_rollout *r,
						  const struct hf_text_digest *text)
{
	const struct hf_revision *head = r->history.list;
	const struct hf_journal_entry *own = r->journal.list;

	if (!r->history.count || head->state != HF_REVISION_FINAL)
		return NULL;
	if (head->kind != HF_REVISION_RELOAD)
		return hf_shared_equal(head->digest, text->shared) &&
				       !hf_shared_equal(own->text.shared, text->shared)
			       ? head
			       : NULL;
	return head->id != own->revision &&
			       hf_revision_matches(head, hf_text_edit(&own->text, text),
						   text->shared)
		       ? head
		       : NULL;
}

/* Nodes that load the same edit at the same moment choose the same id, unless it has a timer. */
static uint64_t choose_id(const struct hf_rollout *r, const struct hf_reload_request *q,
			  const struct hf_text_digest *text)
{
	const uint64_t edit = hf_text_edit(&r->journal.list[0].text, text);
	const struct hf_revision *same = find_same_change(r, text);

	if (same && !q->confirm_s && !q->is_applied)
		return same->id;
	return q->revision
		       ?: hf_change_after(hf_rollout_latest(r), HF_STAMP(0),
					  hf_mix(edit + (q->confirm_s ? r->peers.self : 0)));
}

static void post_reload(struct hf_rollout *r, uint64_t id, const struct hf_reload_request *q,
			const struct hf_text_digest *text, const char *summary)
{
	const struct hf_revision *known = hf_revisions_find(&r->history, id);
	const struct hf_text_digest *before = &r->journal.list[0].text;
	struct hf_revision made = known ? *known : hf_rollout_make_revision(r, id, q->author);

	if (!known || (!made.edit && hf_text_edit(before, text))) {
		made.digest = text->shared;
		made.former = r->is_behind && r->goal.is_missed ? r->goal.digest : before->shared;
		made.edit = hf_text_edit(before, text);
		snprintf(made.summary, sizeof(made.summary), "%s", summary);
	}
	if (!known) {
		made.state = HF_REVISION_UNCONFIRMED;
		made.is_local = !q->revision;
	}
	if (q->announces && made.kind == HF_REVISION_RELOAD) {
		made.kind = HF_REVISION_APPLY;
		if (!q->reaches_others)
			made.isolation = hf_node_membership_isolation(&r->peers);
	}
	made.state = MAX(made.state, q->confirm_s ? HF_REVISION_UNCONFIRMED : HF_REVISION_FINAL);
	made.confirm_s = q->confirm_s;
	made.is_canary = q->is_canary;
	hf_rollout_post(r, made);
}

/* An apply that changes nothing is a revision only if absent nodes would not get its values. */
static bool is_applied_already(const struct hf_rollout *r, const struct hf_text_digest *text)
{
	const struct hf_revision *head = r->history.list;

	return r->history.count && head->kind == HF_REVISION_APPLY &&
	       head->state == HF_REVISION_FINAL && hf_shared_equal(head->digest, text->shared);
}

/* Comments are no change. An edit of the node's own sections is one only if all nodes were asked to
 * reload, or if it ends the wait for a confirmation. */
static bool is_change(const struct hf_rollout *r, const struct hf_reload_request *q,
		      const struct hf_text_digest *text)
{
	const struct hf_text_digest *before = &r->journal.list[0].text;

	return !hf_shared_equal(before->shared, text->shared) ||
	       (before->own != text->own &&
		(q->revision || q->confirm_s || hf_journal_is_unconfirmed(&r->journal)));
}

static void push_text(struct hf_rollout *r, uint64_t id, const struct hf_text_digest *text,
		      bool is_applied)
{
	const struct hf_revision *revision = hf_revisions_find(&r->history, id);
	const struct hf_journal_entry *known = hf_journal_find(&r->journal, id);
	struct hf_journal_entry entry = { id, *text, .is_applied = is_applied };

	if (known) {
		entry.missed = known->missed;
		entry.is_unplaced = known->is_unplaced;
	} else if (revision && r->is_behind && id == r->goal.revision) {
		entry.missed = revision->former;
	}
	hf_journal_push(&r->journal, entry);
	r->is_behind = false;
}

static void update_text(struct hf_rollout *r, const struct hf_text_digest *text)
{
	if (r->journal.list[0].text.own != text->own)
		r->journal.own_edit_at = hf_revisions_head(&r->history);
	r->journal.list[0].text = *text;
}

/* A change replaces one that waits for its confirmation, so a rollback skips both. */
static uint64_t record_change(struct hf_rollout *r, struct hf_reload_request q,
			      const struct hf_text_digest *text, const char *summary)
{
	const struct hf_journal_entry before = r->journal.list[0];
	const struct hf_revision *replaced = hf_revisions_find(&r->history, before.revision);
	const bool keeps_values = hf_shared_equal(before.text.shared, text->shared);
	uint64_t id;

	if (hf_journal_is_unconfirmed(&r->journal)) {
		q.announces |= q.revision && q.revision != before.revision && keeps_values &&
			       before.is_applied && !q.is_canary;
		hf_journal_pop(&r->journal);
		if (replaced && keeps_values)
			summary = replaced->summary;
	}
	id = choose_id(r, &q, text);
	post_reload(r, id, &q, text, summary);
	push_text(r, id, text, q.is_applied || (keeps_values && before.is_applied));
	return id;
}

/* Returns the revision that the request has made or joined, or 0. */
static uint64_t record_reload(struct hf_rollout *r, const struct hf_reload_request *q,
			      const struct hf_text_digest *text, const char *summary)
{
	uint64_t id;

	if (q->catches_up) {
		if (q->confirm_s && hf_journal_is_unconfirmed(&r->journal))
			hf_journal_pop(&r->journal);
		push_text(r, q->revision, text, true);
		return q->revision;
	}
	if (is_change(r, q, text) ||
	    (hf_journal_is_unconfirmed(&r->journal) && (q->confirm_s || q->is_applied)))
		return record_change(r, *q, text, summary);
	update_text(r, text);
	r->journal.list[0].is_applied |= q->is_applied;
	r->journal.list[0].is_unplaced &= !q->revision;
	if (q->revision && !q->confirm_s && !q->is_applied)
		hf_rollout_advance(r, r->journal.unconfirmed, HF_REVISION_FINAL);
	if (!q->confirm_s && (!q->announces || is_applied_already(r, text)))
		return q->revision;
	id = choose_id(r, q, text);
	post_reload(r, id, q, text, "");
	return id;
}

void hf_rollout_reloaded(struct hf_rollout *r, const struct hf_reload_request *q,
			 const struct hf_text_digest *text, const char *summary, struct hf_ms now)
{
	uint64_t id;

	hf_rollout_refresh(r);
	id = record_reload(r, q, text, summary);
	if (q->confirm_s) {
		r->journal.unconfirmed = id;
		r->timeout.ms = now.ms + q->confirm_s * INT64_C(1000);
		r->calls.notify(r->calls.context, HF_CONFIG_EVENT_UNCONFIRMED);
	} else if (id || q->catches_up) {
		hf_rollout_stop_timer(r);
	}
	hf_rollout_save(r);
}

void hf_rollout_restored(struct hf_rollout *r, const struct hf_text_digest *text)
{
	r->restored_for = hf_revisions_head(&r->history);
	push_text(r, r->goal.revision, text, r->goal.is_missed || r->goal.stored->is_applied);
	hf_rollout_stop_timer(r);
	hf_rollout_save(r);
}

bool hf_rollout_confirm(struct hf_rollout *r, uint64_t id)
{
	const uint64_t own = r->journal.unconfirmed;
	const struct hf_revision *revision;

	if (!id && !own)
		return false;
	hf_rollout_refresh(r);
	hf_rollout_advance(r, id, HF_REVISION_FINAL);
	/* Nodes that were reloaded one by one have a timer and a revision each. */
	revision = hf_revisions_find(&r->history, own);
	if (revision && revision->is_local)
		hf_rollout_advance(r, own, HF_REVISION_FINAL);
	else if (!id)
		r->journal.kept = own;
	hf_rollout_stop_timer(r);
	hf_rollout_save(r);
	return true;
}

static void post_rollback(struct hf_rollout *r, const struct hf_rollback_request *q, bool is_copy)
{
	struct hf_revision made = hf_rollout_make_revision(r, q->revision, q->author);

	made.kind = HF_REVISION_ROLLBACK;
	made.parent = MAX(made.parent, q->parent);
	made.target = q->target;
	made.is_local = is_copy;
	made.digest = hf_revisions_digest_at(&r->history, q->target);
	made.former = r->journal.list[0].text.shared;
	made.edit = hf_mix(q->target) | 1;
	if (!q->reaches_others)
		made.isolation = hf_node_membership_isolation(&r->peers);
	snprintf(made.summary, sizeof(made.summary), "%s", q->reason);
	hf_rollout_post(r, made);
}

void hf_rollout_roll_back(struct hf_rollout *r, const struct hf_rollback_request *q)
{
	hf_rollout_refresh(r);
	if (!hf_revisions_find(&r->history, q->revision))
		post_rollback(r, q, false);
	r->retry_at.ms = 0;
}

void hf_rollout_abort(struct hf_rollout *r, uint64_t id)
{
	const struct hf_revision *revision;

	hf_rollout_refresh(r);
	revision = hf_revisions_find(&r->history, id);
	if (revision)
		hf_rollout_advance(
			r, id, revision->is_canary ? HF_REVISION_EXPIRED : HF_REVISION_OVERRULED);
	r->retry_at.ms = 0;
}

void hf_rollout_drop_unconfirmed(struct hf_rollout *r)
{
	const struct hf_revision *revision;

	hf_rollout_refresh(r);
	revision = hf_revisions_find(&r->history, r->journal.unconfirmed);
	r->journal.dropped = r->journal.unconfirmed;
	if (revision && (revision->is_canary || revision->is_local))
		hf_rollout_advance(r, revision->id, HF_REVISION_EXPIRED);
	r->retry_at.ms = 0;
	hf_rollout_save(r);
}

void hf_rollout_init(struct hf_rollout *r, const struct hf_rollout_calls *calls,
		     struct hf_poster poster, const struct hf_journal *stored,
		     struct hf_stamp stamp, struct hf_ms now)
{
	*r = (struct hf_rollout){ .calls = *calls, .journal = *stored };
	hf_node_membership_init(&r->peers, poster, stamp, now);
	hf_rollout_refresh(r);
}

/* The file has gone back, but perhaps no disk has the revision that says so. A rollback that made
 * a change again is not repeated: its copy would precede the rollbacks that undo it. */
static void repeat_rollback(struct hf_rollout *r, struct hf_journal_entry restored)
{
	const struct hf_rollback_request q = {
		hf_change_after(hf_rollout_latest(r), HF_STAMP(0), hf_mix(restored.revision)),
		.target = restored.revision,
		.author = "lbnode",
		.reason = "a full disk or a power cut had kept it from being recorded",
	};

	if (hf_merge_goal(&r->history, &r->journal).revision != restored.revision)
		post_rollback(r, &q, true);
	hf_journal_push(&r->journal, restored);
}

static void record_found_text(struct hf_rollout *r, const struct hf_text_digest *text,
			      const char *summary, enum hf_unrecorded unrecorded)
{
	const struct hf_journal_entry *known = hf_journal_find_values(&r->journal, text->shared);
	const struct hf_reload_request start = { .author = "a start of lbnode" };

	if (!is_change(r, &start, text)) {
		update_text(r, text);
	} else if (unrecorded == HF_UNRECORDED_ROLLBACK && known &&
		   known->revision < r->journal.list[0].revision) {
		repeat_rollback(r, *known);
		update_text(r, text);
	} else {
		if (unrecorded)
			push_text(r, HF_REVISION_UNKNOWN, text, true);
		else
			record_change(r, start, text, summary);
		r->journal.list[0].is_unplaced = true;
	}
}

/* A start restores the former file unless the change was confirmed, which a full disk may hide. */
static bool has_kept_unconfirmed(const struct hf_journal *j, const struct hf_text_digest *text)
{
	return hf_shared_equal(j->list[0].text.shared, text->shared) &&
	       hf_text_edit(&j->list[1].text, text);
}

void hf_rollout_start(struct hf_rollout *r, const struct hf_text_digest *text, const char *summary,
		      enum hf_unrecorded unrecorded)
{
	struct hf_journal *j = &r->journal;

	if (hf_journal_is_unconfirmed(j) && !unrecorded && has_kept_unconfirmed(j, text)) {
		j->kept = j->unconfirmed;
	} else if (hf_journal_is_unconfirmed(j)) {
		hf_journal_push(j, j->list[1]);
		hf_rollout_drop_unconfirmed(r);
	}
	j->unconfirmed = 0;
	if (j->count) {
		record_found_text(r, text, summary, unrecorded);
	} else {
		push_text(r, 0, text, false);
		j->list[0].is_unplaced = true;
	}
	hf_rollout_save(r);
}

bool hf_rollout_has_own_edit(const struct hf_rollout *r)
{
	const struct hf_journal *j = &r->journal;

	return j->list[0].text.own != j->list[0].own &&
	       j->own_edit_at >= hf_revisions_plan_undo(&r->history).change;
}

uint64_t hf_rollout_left_ms(const struct hf_rollout *r, struct hf_ms now)
{
	return r->journal.unconfirmed ? MAX(r->timeout.ms - now.ms, 1) : 0;
}
