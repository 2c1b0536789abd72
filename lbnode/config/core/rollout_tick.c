// SPDX-License-Identifier: BSD-2-Clause
/*
 * The part of the configuration rollout (rollout.h) that reacts to time and to gossip.
 *
 * Each configuration change is a revision in the cluster's gossiped history; the latest one is the
 * head. The journal lists the texts that this node has loaded, with the active one first. A text
 * has shared sections, which should be the same on all nodes, and the node's own sections.
 *
 * Each tick does the following:
 * 1. It reviews a revision that another node made while isolated (cut off from its peers), and
 *    accepts or overrules it.
 * 2. It expires revisions that no operator has confirmed in time. journal.unconfirmed is the one
 *    whose timer runs on this node.
 * 3. It computes the goal: the revision that this node should run. The goal is "missed" if the node
 *    has never loaded it.
 * 4. If the node does not run its goal, it is behind. The caller is then told to restore a stored
 *    text, or to fetch the shared sections from another node.
 */
#include <sys/param.h>

#include "lbnode/config/core/rollout_internal.h"

/* Backoff of the attempts to reach the goal: a few quick ones, and then slow ones. */
#define QUICK_ATTEMPTS 5
#define QUICK_RETRY_MS 1000
#define SLOW_RETRY_MS  30000
#define DISK_RETRY_MS  10000
/* `lbctl apply` reloads the nodes one by one. This is the time allowed for each of them. */
#define APPLY_MS_PER_NODE 5000
/* A node that runs no timer for an unconfirmed revision expires it this much later than the nodes
 * that do. */
#define EXPIRY_GRACE_MS 5000
/* If neither the history nor the set of peers has changed for this long, the node assumes that it
 * has received all revisions. */
#define STABLE_MS 3000

static void notify(struct hf_rollout *r, enum hf_rollout_event event)
{
	r->calls.notify(r->calls.context, event);
}

static bool is_gossip_stable(const struct hf_rollout *r, struct hf_ms now)
{
	return r->peers.reachable_count && now.ms - r->changed_at.ms >= STABLE_MS;
}

/* If the history or the peers have changed, resets the backoff and prunes the history. Rereading
 * the history signals a change by setting `changed_at` to 0. */
static void detect_changes(struct hf_rollout *r, struct hf_ms now)
{
	if (r->changed_at.ms && r->seen_peer_changes == r->peers.change_count)
		return;
	r->changed_at = now;
	r->seen_peer_changes = r->peers.change_count;
	r->attempts = r->retry_at.ms = 0;
	hf_revisions_prune(&r->history, &r->peers.publisher, r->peers.cluster_time);
}

/* Whether this node accepts a revision that another node made while isolated. A greater `isolation`
 * means that the author was more cut off, and makes acceptance less likely. */
static bool accepts_isolated_revision(const struct hf_rollout *r,
				      const struct hf_revision *isolated, struct hf_ms now)
{
	enum hf_isolation isolation = isolated->isolation;

	if (hf_shared_digest_equal(isolated->digest, r->journal.list[0].text.shared))
		return true;
	/* Accept if this node has meanwhile made a change while at least as isolated, since its own
	 * configuration is then no more trustworthy. */
	HF_EACH_REVISION (own, &r->history)
		if (own->node == r->peers.self && own->id > isolated->parent &&
		    own->isolation >= isolation)
			return true;
	/* A rollback only returns to what the cluster has had before, so treat it more
	 * leniently. */
	if (isolated->kind == HF_REVISION_ROLLBACK && isolation == HF_ISOLATION_CUT_OFF)
		isolation = HF_ISOLATION_IN_SERVICE;
	return hf_node_membership_accepts(&r->peers, isolated->node, isolation, now);
}

/* Returns a revision that another node made while isolated, and that no node has accepted or
 * overruled yet, or NULL. */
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
		notify(r, HF_CONFIG_EVENT_OVERRULES_PEER);
	}
	hf_rollout_publish(r, reviewed);
}

/* Decides an unconfirmed head after its timeout. Normally a node that has loaded it expires it at
 * the deadline, but no such node may be left. */
static void check_head_timeout(struct hf_rollout *r, struct hf_ms now)
{
	const struct hf_revision *head = r->history.list;
	const bool is_confirmed_locally = head->id == r->journal.confirmed_locally;

	/* A canary, which is a test on one node, is left to that node. */
	if (!r->history.count || head->state != HF_REVISION_UNCONFIRMED || head->is_canary)
		return;
	/* Count from when this node first saw the head, unless its own timer has the exact
	 * deadline. */
	if (r->head_deadline_id != head->id)
		r->head_deadline.ms = now.ms + head->confirm_s * INT64_C(1000);
	if (head->id == r->journal.unconfirmed)
		r->head_deadline = r->confirm_deadline;
	r->head_deadline_id = head->id;
	/* No node has expired the head. If the operator has confirmed it on this node, all nodes
	 * were probably confirmed one by one, so make it final. That takes only half the grace
	 * period, so that it happens before other nodes expire the head. */
	if (now.ms >=
	    r->head_deadline.ms + (is_confirmed_locally ? EXPIRY_GRACE_MS / 2 : EXPIRY_GRACE_MS))
		hf_rollout_advance(r, head->id,
				   is_confirmed_locally ? HF_REVISION_FINAL : HF_REVISION_EXPIRED);
}

/* Expires this node's unconfirmed revision at its deadline, and stops the timer once the revision
 * has been decided. */
static void check_confirm_timer(struct hf_rollout *r, struct hf_ms now)
{
	const uint64_t id = r->journal.unconfirmed;
	const struct hf_revision *revision;

	if (!id)
		return;
	if (now.ms >= r->confirm_deadline.ms)
		hf_rollout_advance(r, id, HF_REVISION_EXPIRED);
	revision = hf_revisions_find(&r->history, id);
	/* Not decided yet. */
	if (revision && revision->state == HF_REVISION_UNCONFIRMED && !revision->is_undone &&
	    id != r->journal.dropped_locally && !hf_revisions_is_rollback_target(&r->history, id))
		return;
	/* The node must still roll back. Stopping the timer would remove the rollback file. */
	if (hf_journal_is_unconfirmed(&r->journal) &&
	    hf_merge_goal(&r->history, &r->journal).revision != id)
		return;
	if (revision && revision->state == HF_REVISION_FINAL)
		notify(r, HF_CONFIG_EVENT_CONFIRMED_ELSEWHERE);
	hf_rollout_stop_confirm_timer(r);
	hf_rollout_save(r);
}

/*
 * `found` is a text that lbnode found in its file when it started, as on a reinstalled node, or
 * after an edit while the node was off. If a revision has the same shared settings, assigns the
 * text to it, so that the text is kept or undone along with that revision.
 */
static void resolve_origin(struct hf_rollout *r, struct hf_journal_entry *found, struct hf_ms now)
{
	struct hf_journal *j = &r->journal;
	const struct hf_revision *origin = hf_merge_find_origin(&r->history, j, found);
	const bool is_first = !found->revision;

	/* Without a match, wait while gossip may still bring one. For the node's very first text
	 * (revision 0), continue only once, to set `joined_at`. */
	if (!origin && (!is_gossip_stable(r, now) || (is_first && j->joined_at)))
		return;
	/* Remember where in the history this node joined. The 1 is added since 0 means "not
	 * yet". */
	if (is_first && !j->joined_at)
		j->joined_at = hf_revisions_head(&r->history) + 1;
	if (origin) {
		found->revision = origin->id;
		found->skipped_values = origin->previous_digest;
	}
	/* This ends the search, except for an unmatched first text: nodes that this one meets later
	 * may know its revision. */
	found->is_origin_unknown = !found->revision;
	hf_rollout_save(r);
}

static bool has_reached_goal(const struct hf_rollout *r)
{
	const struct hf_journal *j = &r->journal;

	/* A missed revision need not be loaded if the active text has its values anyway, and is
	 * confirmed. */
	if (r->goal.is_missed)
		return hf_shared_digest_equal(r->goal.digest, j->list[0].text.shared) &&
		       !hf_journal_is_unconfirmed(j);
	return r->goal.stored == j->list;
}

/* Logs once that the node declines a revision in order to keep a file that was edited by hand. */
static void report_declined(struct hf_rollout *r, struct hf_ms now)
{
	if (r->goal.declined_id == r->reported_declined_id || !is_gossip_stable(r, now))
		return;
	r->reported_declined_id = r->goal.declined_id;
	if (r->goal.declined_id)
		notify(r, HF_CONFIG_EVENT_HAND_EDIT_STAYS);
}

static void report_why_behind(struct hf_rollout *r)
{
	const struct hf_revision *loaded =
		hf_revisions_find(&r->history, r->journal.list[0].revision);
	const struct hf_revision *goal = hf_revisions_find(&r->history, r->goal.revision);
	const struct hf_revision *head = r->history.list;

	/* Other nodes have refused a change that was made in isolation: the active one, or a head
	 * that this node has made. */
	if ((loaded && loaded->state == HF_REVISION_OVERRULED && loaded->isolation) ||
	    (r->history.count && head->state == HF_REVISION_OVERRULED && head->isolation &&
	     head->node == r->peers.self))
		notify(r, HF_CONFIG_EVENT_OVERRULED_BY_PEER);
	/* The goal's author did not know this node's apply, which lies after the goal's parent. */
	else if (loaded && goal && loaded->kind == HF_REVISION_APPLY && loaded->id < goal->id &&
		 loaded->id > goal->parent && r->goal.is_missed)
		notify(r, HF_CONFIG_EVENT_APPLY_SUPERSEDED);
	else if (r->goal.is_missed)
		notify(r, HF_CONFIG_EVENT_BEHIND);
}

/* Decides whether to restore the goal from a stored text, or to fetch it. */
static enum hf_rollout_step choose_step(struct hf_rollout *r)
{
	const struct hf_revision *revision = hf_revisions_find(&r->history, r->goal.revision);
	const struct hf_journal_entry *active = r->journal.list, *stored = r->goal.stored;

	/* Fetch if no stored text has the goal. Also fetch a missed goal that is still unconfirmed:
	 * a fetch ends in a reload request, and only that writes the rollback file and starts the
	 * timer. */
	if (!stored ||
	    (r->goal.is_missed && revision && revision->state == HF_REVISION_UNCONFIRMED))
		return r->peers.reachable_count || stored ? HF_ROLLOUT_FETCH : HF_ROLLOUT_IDLE;
	/* A stored text may have outdated own sections, and then only its shared ones are restored.
	 * The own ones are fit if they equal the active ones, or if the stored text directly
	 * precedes the active one and they were not edited since. */
	r->restores_whole_file =
		stored->text.own == active->text.own ||
		(stored == active + 1 && active->text.own == active->original_own &&
		 active->revision != HF_REVISION_UNKNOWN);
	return HF_ROLLOUT_RESTORE;
}

/* Whether an `lbctl apply` in progress may still bring the missed revision, so that the node need
 * not fetch it. `staged_at` is when that command sent its sections here; 0: it has not. */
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
	check_confirm_timer(r, now);
	detect_changes(r, now);
	for (uint32_t i = 0; i < j->count; i++)
		if (j->list[i].is_origin_unknown)
			resolve_origin(r, &r->journal.list[i], now);
	r->goal = hf_merge_goal(&r->history, j);
	report_declined(r, now);
	/* lbnode may have written the active text for a revision that it failed to record. Keep
	 * that text until the search for its revision has ended. */
	r->is_behind = !has_reached_goal(r) && !(j->list[0].is_origin_unknown &&
						 j->list[0].revision == HF_REVISION_UNKNOWN);
	/* Also wait while a review may still change the goal, or an apply may bring it. */
	if (!r->is_behind || (r->peers.reachable_count && find_unreviewed(r)) ||
	    awaits_apply(r, staged_at, now))
		return HF_ROLLOUT_IDLE;
	return try_to_reach_goal(r, now);
}

/* Restoring the goal has failed. A transient failure, such as a full disk, is retried. After any
 * other, there is no retry (INT64_MAX) until the history or the peers change, or an operator
 * asks. */
void hf_rollout_on_restore_failed(struct hf_rollout *r, bool is_transient, struct hf_ms now)
{
	r->retry_at.ms = is_transient ? now.ms + DISK_RETRY_MS : INT64_MAX;
	if (is_transient || !r->journal.unconfirmed)
		return;
	hf_rollout_stop_confirm_timer(r);
	hf_rollout_save(r);
}

/* Whether the node has missed its goal, and still expects to reach it soon. */
bool hf_rollout_is_catching_up(const struct hf_rollout *r)
{
	return r->is_behind && r->goal.is_missed && r->peers.reachable_count &&
	       r->attempts <= QUICK_ATTEMPTS && r->retry_at.ms != INT64_MAX;
}
