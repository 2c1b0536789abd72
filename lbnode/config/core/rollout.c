// SPDX-License-Identifier: BSD-2-Clause
/*
 * Records operators' requests and lbnode's start in the rollout, the state machine of configuration
 * changes (rollout.h). The main entry point is hf_rollout_on_reloaded(). No I/O: configuration
 * texts are known by their digests. "Values" are the settings in a text's cluster-wide (shared)
 * sections; its other sections are the node's own.
 *
 * Each change is recorded twice. For the cluster, it is a revision in the gossiped history, whose
 * latest revision is the head. For this node, it is an entry in the journal, whose list[0] is the
 * active text. The goal is the revision that this node should run; a node that does not run it is
 * behind.
 *
 * A reload request is one of these:
 * - A reload of this node alone: `revision` is 0.
 * - A reload of all nodes, each from its own file: lbctl has chosen the id, `revision`.
 * - An apply: lbctl also brings the shared sections.
 * - A catch-up, which brings the shared sections of a goal that this node has missed.
 * With `confirm_s`, the revision is UNCONFIRMED, and expires unless an operator makes it FINAL in
 * time. journal.unconfirmed is the revision whose timer runs on this node.
 */
#include "lbnode/config/core/rollout.h"

#include <stdio.h>
#include <sys/param.h>

#include "lbnode/config/core/rollout_internal.h"
#include "lib/base/mix.h"
#include "lib/cluster/change_id.h"

void hf_rollout_save(struct hf_rollout *r)
{
	r->calls.save(r->calls.context, &r->journal);
}

/* Rereads the history if the revisions in the gossiped key-value store have changed. */
void hf_rollout_refresh(struct hf_rollout *r)
{
	const struct hf_kv_store *store = r->peers.publisher.store;

	if (r->history_digest == hf_kv_kind_digest(store, HF_KV_REVISION))
		return;
	r->history_digest = hf_kv_kind_digest(store, HF_KV_REVISION);
	hf_revisions_read(&r->history, store);
	r->changed_at.ms = 0; /* the next tick sets it to the current time */
}

void hf_rollout_publish(struct hf_rollout *r, struct hf_revision revision)
{
	hf_revision_publish(&r->peers.publisher, &revision);
	hf_rollout_refresh(r);
}

/* Moves a revision to a later state, and publishes it. States never go back. */
void hf_rollout_advance(struct hf_rollout *r, uint64_t id, enum hf_revision_state state)
{
	const struct hf_revision *known = hf_revisions_find(&r->history, id);
	struct hf_revision revision;

	if (!known || known->state >= state)
		return;
	revision = *known;
	revision.state = state;
	/* A canary is a test on one node. Once it is final, it has passed. */
	revision.is_canary &= state != HF_REVISION_FINAL;
	hf_rollout_publish(r, revision);
}

void hf_rollout_stop_confirm_timer(struct hf_rollout *r)
{
	r->journal.unconfirmed = 0;
	r->calls.drop_rollback_file(r->calls.context);
}

uint64_t hf_rollout_latest_id(const struct hf_rollout *r)
{
	uint64_t latest = hf_revisions_head(&r->history);

	for (uint32_t i = 0; i < r->journal.count; i++)
		if (r->journal.list[i].revision != HF_REVISION_UNKNOWN)
			latest = MAX(latest, r->journal.list[i].revision);
	return latest;
}

/* Returns a new FINAL revision. Its parent is the latest known revision before `id`, and its
 * `number`, which is only displayed, counts the changes so far. */
struct hf_revision hf_rollout_make_revision(const struct hf_rollout *r, uint64_t id,
					    const char *author)
{
	struct hf_revision created = { id, .state = HF_REVISION_FINAL, .node = r->peers.self,
				       .number = 1, .time = r->peers.cluster_time };

	HF_EACH_REVISION (known, &r->history) {
		created.parent = MAX(created.parent, known->id < id ? known->id : 0);
		created.number = MAX(created.number, known->number + (known->edit != 0));
	}
	snprintf(created.author, sizeof(created.author), "%s", author);
	return created;
}

/* Classifies a reload request. `staged` is the digest of the shared sections that it brings, or
 * NULL. Returns true if the caller must first write a rollback file: the request needs a
 * confirmation, and no earlier unconfirmed change has left such a file. */
bool hf_rollout_prepare_reload(const struct hf_rollout *r, struct hf_reload_request *request,
			       const struct hf_shared_digest *staged)
{
	const struct hf_revision *goal = hf_revisions_find(&r->history, r->goal.revision);

	/* A catch-up brings just the goal's sections, and requests no revision of its own. */
	request->is_catch_up = staged && !request->revision && !request->confirm_s &&
			       !request->announces && r->is_behind &&
			       hf_shared_digest_equal(*staged, r->goal.digest);
	/* A catch-up joins the goal's revision, and its wait for a confirmation, if any. */
	if (request->is_catch_up) {
		request->revision = r->goal.revision;
		if (goal && goal->state == HF_REVISION_UNCONFIRMED &&
		    !hf_revisions_is_rollback_target(&r->history, goal->id))
			request->confirm_s = goal->confirm_s;
	}
	request->is_from_apply = request->is_catch_up || (staged && request->revision);
	return request->confirm_s && !hf_journal_is_unconfirmed(&r->journal);
}

/* Returns the head if loading this text repeats the head's change, as when nodes are reloaded one
 * by one. Otherwise returns NULL. */
static const struct hf_revision *find_repeated_head(const struct hf_rollout *r,
						    const struct hf_text_digest *text)
{
	const struct hf_revision *head = r->history.list;
	const struct hf_journal_entry *active = r->journal.list;

	if (!r->history.count || head->state != HF_REVISION_FINAL)
		return NULL;
	/* An apply or a rollback is repeated by a text that newly brings its values to this
	 * node. */
	if (head->kind != HF_REVISION_RELOAD)
		return hf_shared_digest_equal(head->digest, text->shared) &&
				       !hf_shared_digest_equal(active->text.shared, text->shared)
			       ? head
			       : NULL;
	/* A reload that this node has not loaded yet is repeated by the same edit, or by the same
	 * resulting values. */
	return head->id != active->revision &&
			       hf_revision_matches(head, hf_text_edit_digest(&active->text, text),
						   text->shared)
		       ? head
		       : NULL;
}

/* Chooses the revision id for a reload, so that the same change on several nodes becomes one
 * revision. */
static uint64_t choose_id(const struct hf_rollout *r, const struct hf_reload_request *request,
			  const struct hf_text_digest *text)
{
	const uint64_t edit = hf_text_edit_digest(&r->journal.list[0].text, text);
	const struct hf_revision *same = find_repeated_head(r, text);

	if (same && !request->confirm_s && !request->is_from_apply)
		return same->id;
	/* Without an id from lbctl, derive one from the edit, and keep the clock out of it. Nodes
	 * that load the same edit at the same moment then get the same id. A reload that needs a
	 * confirmation gets an id of this node's own. */
	return request->revision
		       ?: hf_change_id_next(
				  hf_rollout_latest_id(r), HF_STAMP(0),
				  hf_hash_mix64(edit + (request->confirm_s ? r->peers.self : 0)));
}

/* Publishes the revision for a reload or an apply. If another node has published this id already,
 * that revision is updated. */
static void publish_reload(struct hf_rollout *r, uint64_t id,
			   const struct hf_reload_request *request,
			   const struct hf_text_digest *text, const char *summary)
{
	const struct hf_revision *known = hf_revisions_find(&r->history, id);
	const struct hf_text_digest *before = &r->journal.list[0].text;
	struct hf_revision created =
		known ? *known : hf_rollout_make_revision(r, id, request->author);

	/* The first node on which something really changes describes the change. */
	if (!known || (!created.edit && hf_text_edit_digest(before, text))) {
		created.digest = text->shared;
		/* A node that has missed its goal has outdated values. The goal has those of the
		 * cluster. */
		created.previous_digest =
			r->is_behind && r->goal.is_missed ? r->goal.digest : before->shared;
		created.edit = hf_text_edit_digest(before, text);
		snprintf(created.summary, sizeof(created.summary), "%s", summary);
	}
	if (!known) {
		/* The lowest state. It is raised below if no confirmation is needed. */
		created.state = HF_REVISION_UNCONFIRMED;
		created.is_local = !request->revision;
		created.is_undo = request->is_undo;
	}
	/* With `announces`, nodes that are away must load the values later, which makes the
	 * revision an apply. */
	if (request->announces && created.kind == HF_REVISION_RELOAD) {
		created.kind = HF_REVISION_APPLY;
		if (!request->reaches_others)
			created.isolation = hf_node_membership_isolation(&r->peers);
	}
	created.state = MAX(created.state,
			    request->confirm_s ? HF_REVISION_UNCONFIRMED : HF_REVISION_FINAL);
	created.confirm_s = request->confirm_s;
	created.is_canary = request->is_canary;
	hf_rollout_publish(r, created);
}

/* Whether the head is a final apply of these values. If so, another apply of them needs no
 * revision, since nodes that are away will get the values anyway. */
static bool is_applied_already(const struct hf_rollout *r, const struct hf_text_digest *text)
{
	const struct hf_revision *head = r->history.list;

	return r->history.count && head->kind == HF_REVISION_APPLY &&
	       head->state == HF_REVISION_FINAL &&
	       hf_shared_digest_equal(head->digest, text->shared);
}

/* Whether loading the text needs a revision. A change of the shared values always does, and an edit
 * of comments never. An edit of the node's own sections does if the reload was requested of all
 * nodes, or if a confirmation is involved. */
static bool needs_revision(const struct hf_rollout *r, const struct hf_reload_request *request,
			   const struct hf_text_digest *text)
{
	const struct hf_text_digest *before = &r->journal.list[0].text;

	return !hf_shared_digest_equal(before->shared, text->shared) ||
	       (before->own != text->own && (request->revision || request->confirm_s ||
					     hf_journal_is_unconfirmed(&r->journal)));
}

/* Whether the active text belongs to a revision that was undone, rejected or not confirmed. */
static bool is_active_text_undone(const struct hf_rollout *r)
{
	const uint64_t id = r->journal.list[0].revision;
	const struct hf_revision *revision = hf_revisions_find(&r->history, id);

	return id && (id == r->journal.dropped_locally || hf_revisions_is_undone(&r->history, id) ||
		      (revision && hf_revision_has_failed(revision) &&
		       !hf_revisions_is_rollback_target(&r->history, id)));
}

/* Makes `text` the active one in the journal, as the text of revision `id`. */
static void push_journal_entry(struct hf_rollout *r, uint64_t id, const struct hf_text_digest *text,
			       bool is_applied)
{
	const struct hf_revision *revision = hf_revisions_find(&r->history, id);
	const struct hf_journal_entry *known = hf_journal_find(&r->journal, id);
	struct hf_journal_entry entry = { id, *text, .is_applied = is_applied,
					  .is_after_undo = is_active_text_undone(r) };

	if (known) {
		entry.skipped_values = known->skipped_values;
		entry.is_origin_unknown = known->is_origin_unknown;
	} else if (revision && r->is_behind && id == r->goal.revision) {
		/* The node jumps ahead. Remember the values that it has skipped, since a rollback
		 * may return to them. */
		entry.skipped_values = revision->previous_digest;
	}
	hf_journal_push(&r->journal, entry);
	r->is_behind = false;
}

/* Records an edit that is no revision, such as one of comments, in the active journal entry. */
static void update_active_text(struct hf_rollout *r, const struct hf_text_digest *text)
{
	if (r->journal.list[0].text.own != text->own)
		r->journal.own_edit_at = hf_revisions_head(&r->history);
	r->journal.list[0].is_after_undo &= r->journal.list[0].text.bytes == text->bytes;
	r->journal.list[0].text = *text;
}

/* Records a change as a revision and in the journal, and returns its id. If an earlier change still
 * waits for its confirmation, the new one takes its place in the journal, so that a rollback undoes
 * both. */
static uint64_t record_revision(struct hf_rollout *r, struct hf_reload_request request,
				const struct hf_text_digest *text, const char *summary)
{
	const struct hf_journal_entry before = r->journal.list[0];
	const struct hf_revision *replaced = hf_revisions_find(&r->history, before.revision);
	const bool keeps_values = hf_shared_digest_equal(before.text.shared, text->shared);
	uint64_t id;

	if (hf_journal_is_unconfirmed(&r->journal)) {
		/* Nodes that are away must still get the values of the unconfirmed apply. So a
		 * request to all nodes that keeps those values becomes an apply itself. */
		request.announces |= request.revision && request.revision != before.revision &&
				     keeps_values && before.is_applied && !request.is_canary;
		hf_journal_pop(&r->journal);
		if (replaced && keeps_values)
			summary = replaced->summary;
	}
	id = choose_id(r, &request, text);
	publish_reload(r, id, &request, text, summary);
	push_journal_entry(r, id, text,
			   request.is_from_apply || (keeps_values && before.is_applied));
	return id;
}

/* Records a reload. Returns the id of the revision that the request has created or joined, or 0. */
static uint64_t record_reload(struct hf_rollout *r, const struct hf_reload_request *request,
			      const struct hf_text_digest *text, const char *summary)
{
	uint64_t id;

	if (request->is_catch_up) {
		if (request->confirm_s && hf_journal_is_unconfirmed(&r->journal))
			hf_journal_pop(&r->journal);
		push_journal_entry(r, request->revision, text, true);
		return request->revision;
	}
	/* While a change is unconfirmed, an apply or a new confirmation timeout replaces it, even
	 * with the same text. */
	if (needs_revision(r, request, text) || (hf_journal_is_unconfirmed(&r->journal) &&
						 (request->confirm_s || request->is_from_apply)))
		return record_revision(r, *request, text, summary);
	/* From here on, the text itself needs no revision. */
	update_active_text(r, text);
	r->journal.list[0].is_applied |= request->is_from_apply;
	r->journal.list[0].is_origin_unknown &= !request->revision;
	/* A plain reload of all nodes confirms the revision that was waiting, if any. */
	if (request->revision && !request->confirm_s && !request->is_from_apply)
		hf_rollout_advance(r, r->journal.unconfirmed, HF_REVISION_FINAL);
	/* A revision is still needed if there is something to confirm, or to announce to absent
	 * nodes. */
	if (!request->confirm_s && (!request->announces || is_applied_already(r, text)))
		return request->revision;
	id = choose_id(r, request, text);
	publish_reload(r, id, request, text, "");
	return id;
}

void hf_rollout_on_reloaded(struct hf_rollout *r, const struct hf_reload_request *request,
			    const struct hf_text_digest *text, const char *summary,
			    struct hf_ms now)
{
	uint64_t id;

	hf_rollout_refresh(r);
	id = record_reload(r, request, text, summary);
	r->journal.list[0].is_after_undo |= request->is_undo;
	if (request->confirm_s) {
		r->journal.unconfirmed = id;
		r->confirm_deadline.ms = now.ms + request->confirm_s * INT64_C(1000);
		r->calls.notify(r->calls.context, HF_CONFIG_EVENT_UNCONFIRMED);
	} else if (id || request->is_catch_up) {
		hf_rollout_stop_confirm_timer(r);
	}
	hf_rollout_save(r);
}

void hf_rollout_on_restored(struct hf_rollout *r, const struct hf_text_digest *text)
{
	r->restored_at_head = hf_revisions_head(&r->history);
	push_journal_entry(r, r->goal.revision, text,
			   r->goal.is_missed || r->goal.stored->is_applied);
	hf_rollout_stop_confirm_timer(r);
	hf_rollout_save(r);
}

/* Whether the latest revision needed a confirmation, and has got it. */
static bool is_head_confirmed(const struct hf_rollout *r)
{
	const struct hf_revision *head = r->history.list;

	return r->history.count && head->confirm_s &&
	       (head->state == HF_REVISION_FINAL ||
		(head->id == r->journal.confirmed_locally && head->id == r->goal.revision));
}

bool hf_rollout_confirm(struct hf_rollout *r, uint64_t id)
{
	const uint64_t unconfirmed_id = r->journal.unconfirmed;
	const struct hf_revision *revision;

	hf_rollout_refresh(r);
	if (!id && !unconfirmed_id)
		return is_head_confirmed(r);
	hf_rollout_advance(r, id, HF_REVISION_FINAL);
	/* If nodes were reloaded one by one, each has a revision of its own (`is_local`), so
	 * confirm this node's, too. Otherwise the revision is that of all nodes, and a request
	 * without an id confirms it only here. */
	revision = hf_revisions_find(&r->history, unconfirmed_id);
	if (revision && revision->is_local)
		hf_rollout_advance(r, unconfirmed_id, HF_REVISION_FINAL);
	else if (!id)
		r->journal.confirmed_locally = unconfirmed_id;
	hf_rollout_stop_confirm_timer(r);
	hf_rollout_save(r);
	return true;
}

/* Publishes a rollback, which undoes the revisions after request->target. `is_copy` is set by
 * republish_rollback(). */
static void publish_rollback(struct hf_rollout *r, const struct hf_rollback_request *request,
			     bool is_copy)
{
	struct hf_revision created =
		hf_rollout_make_revision(r, request->revision, request->author);

	created.kind = HF_REVISION_ROLLBACK;
	created.parent = MAX(created.parent, request->parent);
	created.target = request->target;
	created.is_local = is_copy;
	created.digest = hf_revisions_digest_at(&r->history, request->target);
	created.previous_digest = r->journal.list[0].text.shared;
	/* Never 0, since that would mean that the revision has changed nothing. */
	created.edit = hf_hash_mix64(request->target) | 1;
	if (!request->reaches_others)
		created.isolation = hf_node_membership_isolation(&r->peers);
	snprintf(created.summary, sizeof(created.summary), "%s", request->reason);
	hf_rollout_publish(r, created);
}

/* Publishes the rollback, unless another node has done so. Like the next two functions, it clears
 * `retry_at`, so that the next tick acts at once. */
void hf_rollout_roll_back(struct hf_rollout *r, const struct hf_rollback_request *request)
{
	hf_rollout_refresh(r);
	if (!hf_revisions_find(&r->history, request->revision))
		publish_rollback(r, request, false);
	r->retry_at.ms = 0;
}

/* Withdraws a revision, because the lbctl command that created it has given up. */
void hf_rollout_abort(struct hf_rollout *r, uint64_t id)
{
	const struct hf_revision *revision;

	hf_rollout_refresh(r);
	revision = hf_revisions_find(&r->history, id);
	if (revision && revision->is_canary) {
		hf_rollout_advance(r, id, HF_REVISION_EXPIRED);
	} else if (revision && revision->state != HF_REVISION_OVERRULED) {
		struct hf_revision aborted = *revision;

		aborted.state = HF_REVISION_OVERRULED;
		aborted.isolation = 0;
		hf_rollout_publish(r, aborted);
	}
	r->retry_at.ms = 0;
}

/* Abandons the unconfirmed revision on this node. A canary or a reload of this node alone then
 * expires, since no other node runs it. */
void hf_rollout_drop_unconfirmed(struct hf_rollout *r)
{
	const struct hf_revision *revision;

	hf_rollout_refresh(r);
	revision = hf_revisions_find(&r->history, r->journal.unconfirmed);
	r->journal.dropped_locally = r->journal.unconfirmed;
	if (revision && (revision->is_canary || revision->is_local))
		hf_rollout_advance(r, revision->id, HF_REVISION_EXPIRED);
	r->retry_at.ms = 0;
	hf_rollout_save(r);
}

void hf_rollout_init(struct hf_rollout *r, const struct hf_rollout_calls *calls,
		     struct hf_publisher publisher, const struct hf_journal *stored,
		     struct hf_stamp stamp, struct hf_ms now)
{
	*r = (struct hf_rollout){ .calls = *calls, .journal = *stored };
	hf_node_membership_init(&r->peers, publisher, stamp, now);
	hf_rollout_refresh(r);
}

/* The last lbnode restored the file for a rollback, but ended before it saved the rollback's
 * revision, which may then be on no disk at all. Publishes a copy of that rollback, unless the
 * history already leads to the `restored` entry. */
static void republish_rollback(struct hf_rollout *r, struct hf_journal_entry restored)
{
	const struct hf_rollback_request request = {
		hf_change_id_next(hf_rollout_latest_id(r), HF_STAMP(0),
				  hf_hash_mix64(restored.revision)),
		.target = restored.revision,
		.author = "lbnode",
		.reason = "a full disk or a power cut had kept it from being recorded",
	};

	if (hf_merge_goal(&r->history, &r->journal).revision != restored.revision)
		publish_rollback(r, &request, true);
	restored.is_after_undo = true;
	hf_journal_push(&r->journal, restored);
}

/* Records the text that lbnode has found in its file. If the text has changed while lbnode was not
 * running, `marker` says whether the last lbnode wrote it, or else somebody edited it. */
static void record_text_at_start(struct hf_rollout *r, const struct hf_text_digest *text,
				 const char *summary, enum hf_file_marker marker)
{
	const struct hf_journal_entry *known = hf_journal_find_values(&r->journal, text->shared);
	const struct hf_reload_request start = { .author = "a start of lbnode" };

	if (!needs_revision(r, &start, text)) {
		update_active_text(r, text);
	} else if (marker == HF_MARKER_ROLLBACK && known &&
		   known->revision < r->journal.list[0].revision) {
		/* The last lbnode was rolling back to an earlier text. A rollback to a later text
		 * is left out, since its copy would sort before the rollbacks that undo
		 * it. */
		republish_rollback(r, *known);
		update_active_text(r, text);
	} else {
		/* With a marker, lbnode wrote the text for a revision that it did not record.
		 * Without one, it is an edit by hand. */
		if (marker)
			push_journal_entry(r, HF_REVISION_UNKNOWN, text, true);
		else
			record_revision(r, start, text, summary);
		/* Gossip may yet show that the text belongs to a revision of other nodes. */
		r->journal.list[0].is_origin_unknown = true;
	}
}

/* Whether lbnode has started with the text that the journal lists as unconfirmed. The change must
 * then have been confirmed, since lbnode would otherwise have restored the previous file before
 * loading it. A full disk may have kept the journal from recording the confirmation. */
static bool still_runs_unconfirmed(const struct hf_journal *j, const struct hf_text_digest *text)
{
	return hf_shared_digest_equal(j->list[0].text.shared, text->shared) &&
	       hf_text_edit_digest(&j->list[1].text, text);
}

void hf_rollout_start(struct hf_rollout *r, const struct hf_text_digest *text, const char *summary,
		      enum hf_file_marker marker)
{
	struct hf_journal *j = &r->journal;

	if (hf_journal_is_unconfirmed(j) && !marker && still_runs_unconfirmed(j, text)) {
		j->confirmed_locally = j->unconfirmed;
	} else if (hf_journal_is_unconfirmed(j)) {
		/* A restart rolls an unconfirmed change back, so the previous entry is the active
		 * one again. */
		hf_journal_push(j, j->list[1]);
		j->list[0].is_after_undo = true;
		hf_rollout_drop_unconfirmed(r);
	}
	j->unconfirmed = 0;
	if (j->count) {
		record_text_at_start(r, text, summary, marker);
	} else {
		/* The node's very first text has the revision 0. */
		push_journal_entry(r, 0, text, false);
		j->list[0].is_origin_unknown = true;
	}
	hf_rollout_save(r);
}

/* Whether the node's own sections were edited and reloaded after the cluster's last change. */
bool hf_rollout_has_own_edit(const struct hf_rollout *r)
{
	const struct hf_journal *j = &r->journal;

	return j->list[0].text.own != j->list[0].original_own &&
	       j->own_edit_at >= hf_revisions_plan_undo(&r->history).change;
}

bool hf_rollout_has_undone_edit(const struct hf_rollout *r)
{
	const struct hf_journal *j = &r->journal;

	return j->list[0].is_after_undo &&
	       j->own_edit_at >= hf_revisions_plan_undo(&r->history).change;
}

/* Returns 0 only if no confirmation timer runs. */
uint64_t hf_rollout_confirm_left_ms(const struct hf_rollout *r, struct hf_ms now)
{
	return r->journal.unconfirmed ? MAX(r->confirm_deadline.ms - now.ms, 1) : 0;
}
