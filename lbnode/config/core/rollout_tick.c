// SPDX-License-Identifier: BSD-2-Clause
/*
 * The part of the configuration rollout (rollout.h) that reacts to time and to gossip. It expires
 * unconfirmed revisions, reviews those that isolated nodes have made, and decides when this node
 * must load its goal: the revision that it should run.
 *
 * The head is the latest revision in the cluster's history. The journal lists the texts that this
 * node has loaded, with the active one first.
 */
#include <sys/param.h>

#include "lbnode/config/core/rollout_internal.h"

#define QUICK_ATTEMPTS 5
#define QUICK_RETRY_MS 1000
#define SLOW_RETRY_MS  30000
#define DISK_RETRY_MS  10000
/* How long `lbctl apply` may take for each node, before it reaches this one. */
#define APPLY_MS_PER_NODE 5000
/* How long after a revision's timeout the nodes that run no timer for it let it expire. */
#define EXPIRY_GRACE_MS 5000
/* After this long without a change, a node assumes that it has received all revisions. */
#define STABLE_MS 3000

static void notify(struct hf_rollout *r, enum hf_rollout_event event)
{
	r->calls.notify(r->calls.context, event);
}

static bool is_stable(const struct hf_rollout *r, struct hf_ms now)
{
	return r->peers.reachable_count && now.ms - r->changed_at.ms >= STABLE_MS;
}

/* When the history or the peers have changed, resets the retries and prunes the history. */
static void detect_changes(struct hf_rollout *r, struct hf_ms now)
{
	if (r->changed_at.ms && r->seen_peer_changes == r->peers.change_count)
		return;
	r->changed_at = now;
	r->seen_peer_changes = r->peers.change_count;
	r->attempts = r->retry_at.ms = 0;
	hf_revisions_prune(&r->history, &r->peers.publisher, r->peers.cluster_time);
}

/* Whether this node accepts a revision that another node made while isolated. It does if it has
 * itself made a change while at least as isolated, since it then has no better claim. A rollback
 * only returns to what the cluster has had, so it needs less evidence than a new file. */
static bool accepts_isolated_revision(const struct hf_rollout *r,
				      const struct hf_revision *isolated, struct hf_ms now)
{
	enum hf_isolation isolation = isolated->isolation;

	if (hf_shared_digest_equal(isolated->digest, r->journal.list[0].text.shared))
		return true;
	HF_EACH_REVISION (own, &r->history)
		if (own->node == r->peers.self && own->id > isolated->parent &&
		    own->isolation >= isolation)
			return true;
	if (isolated->kind == HF_REVISION_ROLLBACK && isolation == HF_ISOLATION_CUT_OFF)
		isolation = HF_ISOLATION_IN_SERVICE;
	return hf_node_membership_accepts(&r->peers, isolated->node, isolation, now);
}

static const struct hf_revision *find_unreviewed(const struct hf_rollout *r)
{
	HF_EACH_REVISION (isolated, &r->history)
		if (isolated->isolation && !isolated->is_accepted &&
		    isolated->state != HF_REVISION_OVERRULED && isolated->node != r->peers.self)
			return isolated;
	return NULL;
}

/* Accepts or overrules the next revision that another node made while isolated. */
static void review_isolated_revision(struct hf_rollout *r, struct hf_ms now)
{
	const struct hf_revision *isolated = find_unreviewed(r);
	struct hf_revision reviewed;

	if (!isolated || !r->peers.reachable_count)
		return;
	reviewed = *isolated;
	reviewed.is_accepted = accepts_isolated_revision(r, isolated, now);
	if (!reviewed.is_accepted) {
		reviewed.state = HF_REVISION_OVERRULED;
		notify(r, HF_CONFIG_EVENT_HAS_OVERRULED);
	}
	hf_rollout_publish(r, reviewed);
}

/* Ends the head's wait for a confirmation, also on nodes that have no timer because they have
 * restarted or were confirmed alone. If no node has let the head expire at its timeout, all were
 * confirmed one by one, and it becomes final. */
static void check_head_timeout(struct hf_rollout *r, struct hf_ms now)
{
	const struct hf_revision *head = r->history.list;
	const bool is_confirmed_locally = head->id == r->journal.confirmed_locally;

	if (!r->history.count || head->state != HF_REVISION_UNCONFIRMED || head->is_canary)
		return;
	if (r->head_deadline_id != head->id)
		r->head_deadline.ms = now.ms + head->confirm_s * INT64_C(1000);
	if (head->id == r->journal.unconfirmed)
		r->head_deadline = r->confirm_deadline;
	r->head_deadline_id = head->id;
	if (now.ms >=
	    r->head_deadline.ms + (is_confirmed_locally ? EXPIRY_GRACE_MS / 2 : EXPIRY_GRACE_MS))
		hf_rollout_advance(r, head->id,
				   is_confirmed_locally ? HF_REVISION_FINAL : HF_REVISION_EXPIRED);
}

/* Expires this node's unconfirmed revision at its deadline. Stops the timer once the revision is
 * decided, unless the node must restore its file first. */
static void check_own_timeout(struct hf_rollout *r, struct hf_ms now)
{
	const uint64_t id = r->journal.unconfirmed;
	const struct hf_revision *revision;

	if (!id)
		return;
	if (now.ms >= r->confirm_deadline.ms)
		hf_rollout_advance(r, id, HF_REVISION_EXPIRED);
	revision = hf_revisions_find(&r->history, id);
	if (revision && revision->state == HF_REVISION_UNCONFIRMED && !revision->is_undone &&
	    id != r->journal.dropped_locally && !hf_revisions_is_restored(&r->history, id))
		return;
	if (hf_journal_is_unconfirmed(&r->journal) &&
	    hf_merge_goal(&r->history, &r->journal).revision != id)
		return;
	if (revision && revision->state == HF_REVISION_FINAL)
		notify(r, HF_CONFIG_EVENT_CONFIRMED_ELSEWHERE);
	hf_rollout_stop_timer(r);
	hf_rollout_save(r);
}

/* Tries to match a text that was found at a start to a revision. A reinstalled node, or one whose
 * file was edited while it was off, may have the values of a revision. The text is then kept or
 * undone along with that revision. The node's first text can be matched at any time, since the
 * nodes that it meets first may not know its origin either. */
static void match_found_text(struct hf_rollout *r, struct hf_journal_entry *found, struct hf_ms now)
{
	struct hf_journal *j = &r->journal;
	const struct hf_revision *origin = hf_merge_find_origin(&r->history, j, found);
	const bool is_first = !found->revision;

	if (!origin && (!is_stable(r, now) || (is_first && j->joined_at)))
		return;
	if (is_first && !j->joined_at)
		j->joined_at = hf_revisions_head(&r->history) + 1;
	if (origin) {
		found->revision = origin->id;
		found->missed_values = origin->previous_digest;
	}
	found->is_unmatched = !found->revision;
	hf_rollout_save(r);
}

static bool has_reached_goal(const struct hf_rollout *r)
{
	const struct hf_journal *j = &r->journal;

	if (r->goal.is_missed)
		return hf_shared_digest_equal(r->goal.digest, j->list[0].text.shared) &&
		       !hf_journal_is_unconfirmed(j);
	return r->goal.stored == j->list;
}

static void report_skipped(struct hf_rollout *r, struct hf_ms now)
{
	if (r->goal.skipped == r->reported_skip || !is_stable(r, now))
		return;
	r->reported_skip = r->goal.skipped;
	if (r->goal.skipped)
		notify(r, HF_CONFIG_EVENT_EDITED);
}

static void report_why_behind(struct hf_rollout *r)
{
	const struct hf_revision *loaded =
		hf_revisions_find(&r->history, r->journal.list[0].revision);
	const struct hf_revision *goal = hf_revisions_find(&r->history, r->goal.revision);
	const struct hf_revision *head = r->history.list;

	if ((loaded && loaded->state == HF_REVISION_OVERRULED && loaded->isolation) ||
	    (r->history.count && head->state == HF_REVISION_OVERRULED && head->isolation &&
	     head->node == r->peers.self))
		notify(r, HF_CONFIG_EVENT_OVERRULED);
	else if (loaded && goal && loaded->kind == HF_REVISION_APPLY && loaded->id < goal->id &&
		 loaded->id > goal->parent && r->goal.is_missed)
		notify(r, HF_CONFIG_EVENT_LOST);
	else if (r->goal.is_missed)
		notify(r, HF_CONFIG_EVENT_BEHIND);
}

/* Decides whether to restore the goal from a stored text, or to fetch it. The text just before the
 * active one is restored as a whole. Of an older text, or one from before an edit of the node's own
 * sections, only the shared sections are restored: its own sections are not wanted. */
static enum hf_rollout_step choose_step(struct hf_rollout *r)
{
	const struct hf_revision *revision = hf_revisions_find(&r->history, r->goal.revision);
	const struct hf_journal_entry *active = r->journal.list, *stored = r->goal.stored;

	/* An unconfirmed revision must be fetched, since only a reload saves the active text for a
	 * rollback. */
	if (!stored ||
	    (r->goal.is_missed && revision && revision->state == HF_REVISION_UNCONFIRMED))
		return r->peers.reachable_count || stored ? HF_ROLLOUT_FETCH : HF_ROLLOUT_IDLE;
	r->restores_whole_file =
		stored->text.own == active->text.own ||
		(stored == active + 1 && active->text.own == active->original_own &&
		 active->revision != HF_REVISION_UNKNOWN);
	return HF_ROLLOUT_RESTORE;
}

/* Whether a staged `lbctl apply` may still bring the missed revision. */
static bool awaits_apply(const struct hf_rollout *r, struct hf_ms staged_at, struct hf_ms now)
{
	return r->goal.is_missed && staged_at.ms &&
	       now.ms - MAX(staged_at.ms, r->changed_at.ms) <
		       APPLY_MS_PER_NODE * (r->peers.reachable_count + 1);
}

static enum hf_rollout_step try_to_reach_goal(struct hf_rollout *r, struct hf_ms now)
{
	const enum hf_rollout_step step = choose_step(r);

	if (step == HF_ROLLOUT_IDLE || now.ms < r->retry_at.ms)
		return HF_ROLLOUT_IDLE;
	if (!r->attempts)
		report_why_behind(r);
	if (r->attempts++ == QUICK_ATTEMPTS && step == HF_ROLLOUT_FETCH)
		notify(r, HF_CONFIG_EVENT_STILL_BEHIND);
	r->retry_at.ms = now.ms + (r->attempts <= QUICK_ATTEMPTS ? QUICK_RETRY_MS : SLOW_RETRY_MS);
	return step;
}

enum hf_rollout_step hf_rollout_tick(struct hf_rollout *r, struct hf_ms staged_at, struct hf_ms now)
{
	const struct hf_journal *j = &r->journal;

	hf_rollout_refresh(r);
	review_isolated_revision(r, now);
	check_head_timeout(r, now);
	check_own_timeout(r, now);
	detect_changes(r, now);
	for (uint32_t i = 0; i < j->count; i++)
		if (j->list[i].is_unmatched)
			match_found_text(r, &r->journal.list[i], now);
	r->goal = hf_merge_goal(&r->history, j);
	report_skipped(r, now);
	r->is_behind = !has_reached_goal(r) &&
		       !(j->list[0].is_unmatched && j->list[0].revision == HF_REVISION_UNKNOWN);
	if (!r->is_behind || (r->peers.reachable_count && find_unreviewed(r)) ||
	    awaits_apply(r, staged_at, now))
		return HF_ROLLOUT_IDLE;
	return try_to_reach_goal(r, now);
}

void hf_rollout_on_failed(struct hf_rollout *r, bool is_transient, struct hf_ms now)
{
	r->retry_at.ms = is_transient ? now.ms + DISK_RETRY_MS : INT64_MAX;
	if (is_transient || !r->journal.unconfirmed)
		return;
	hf_rollout_stop_timer(r);
	hf_rollout_save(r);
}

bool hf_rollout_is_catching_up(const struct hf_rollout *r)
{
	return r->is_behind && r->goal.is_missed && r->peers.reachable_count &&
	       r->attempts <= QUICK_ATTEMPTS && r->retry_at.ms != INT64_MAX;
}
