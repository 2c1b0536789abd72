// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/config/core/following.h"

#include <sys/param.h>

#define QUICK_TRIES 5
#define QUICK_MS    1000
#define SLOW_MS	    30000
/* An order may arrive before the ruling that it follows from. */
#define RULING_MS 1000
/* For each node: how long `lbctl apply` may take until it has come to this one. */
#define APPLY_MS 5000

static void note_reached(struct hf_rollout *r, const struct hf_applied_order *order)
{
	struct hf_change_record *own = &r->record;

	/* Its change has left the order. If that is made again, it must enter it again. */
	own->is_unannounced |= own->is_undone && own->change && own->change == own->reached.change;
	own->reached.version = order->version;
	own->reached.digest = order->digest[0];
	own->reached.isolation = order->isolation;
	own->reached.change = !order->is_undone || own->change == order->change ? order->change : 0;
	/* Its record was lost, or an operator has done by hand what catching up would have done. */
	if (own->was_found && order->change) {
		own->has_skipped = own->former_shared != order->digest[1];
		own->change = own->reached.change = order->change;
		own->is_undone = order->is_undone;
		own->signature = own->ruled = 0;
	}
	/* Otherwise it had the text by itself, and a rollback of the change leaves it alone. */
	own->is_applied |= order->is_undone || own->change == order->change;
	own->is_unannounced &= own->change != order->change;
	own->was_found = false;
	r->wanted = r->ranked = 0;
	hf_rollout_save(r);
}

/* Two sides of a partition may have given their orders the same version. Release 0.3.0 has
 * stored no digest. */
static bool is_newer(const struct hf_applied_order *order, const struct hf_change_record *own)
{
	if (order->version != own->reached.version)
		return order->version > own->reached.version;
	return own->reached.digest && own->reached.digest != order->digest[0];
}

/* A rollback changes the order, but not for nodes that have had the change: they follow its ruling,
 * or were not changed by it. Nor does it matter that another node has accepted the order. */
static bool has_reached(const struct hf_change_record *own, const struct hf_applied_order *order)
{
	if (!is_newer(order, own))
		return true;
	return order->change && order->change == own->reached.change &&
	       (order->digest[0] != own->reached.digest ||
		order->version < own->reached.version + HF_VERSION_STEP);
}

/* Whether a text that came from the cluster is to stay, although the order has another. A canary is
 * ahead of the order, and so is a node that was confirmed alone. */
static bool holds_own_text(const struct hf_change_record *own, const struct hf_applied_order *order)
{
	return own->change > order->change && !own->is_undone && !own->was_found;
}

static void post_order(struct hf_rollout *r, struct hf_applied_order *order)
{
	order->version = 0;
	order->isolation = hf_node_membership_isolation(&r->peers);
	hf_applied_post(&r->peers.poster, order);
	hf_applied_read(r->peers.poster.board, order);
	r->accepted = *order;
	if (order->digest[0] == r->text.shared)
		note_reached(r, order);
}

static void amend_order(struct hf_rollout *r, struct hf_applied_order *order)
{
	order->version++;
	hf_applied_post(&r->peers.poster, order);
}

/* If only some nodes get what the cluster has anyway, a rollback of that leaves the order alone. */
void hf_following_announce(struct hf_rollout *r, uint64_t change)
{
	struct hf_change_record *own = &r->record;
	struct hf_applied_order order;

	hf_applied_read(r->peers.poster.board, &order);
	own->is_unannounced = false;
	if (order.digest[0] != r->text.shared) {
		const bool was_current = own->change == change && !own->has_skipped;

		hf_applied_add(&order, was_current ? own->former_shared : order.digest[0] ?: r->text.shared,
			       r->text.shared);
		order.change = change;
		order.is_undone = false;
	}
	order.overrules = false;
	post_order(r, &order);
}

/* Posts the order again that this node had before `order` came, with the text in force here. A text
 * that it has not caught up with yet is left out: no node may have that any more, and one that does
 * will find a relapse. */
static void overrule(struct hf_rollout *r, struct hf_applied_order *order)
{
	const uint64_t loser = order->digest[0];
	const uint64_t text = r->record.is_on_trial ? r->record.former_shared : r->text.shared;

	*order = r->accepted;
	if (order->digest[0] != text) {
		if (r->ranked)
			order->digest[0] = text;
		hf_applied_add(order, text, text);
		order->change = order->is_undone = 0;
	}
	hf_applied_add_replaced(order, loser);
	order->overrules = true;
	post_order(r, order);
}

/* Whether the order has only returned to a text that this node knows to be replaced. That is no
 * decision against the replacement, of which its authors had not heard. */
static bool is_relapse(const struct hf_rollout *r, const struct hf_applied_order *order,
		       enum hf_isolation isolation)
{
	const uint64_t own = r->ranked ? r->text.shared : r->accepted.digest[0];

	return (order->overrules || order->is_undone) && r->accepted.isolation <= isolation &&
	       hf_applied_has_replaced(&r->accepted, own, order->digest[0]) &&
	       !hf_applied_has(order, own);
}

/* Whether this node still waits for a text that the author of `order` has had and replaced. Its own
 * text is older than both, so it has nothing to defend. */
static bool is_stranded(const struct hf_rollout *r, const struct hf_applied_order *order)
{
	return r->ranked && hf_applied_has(order, r->ranked) &&
	       hf_applied_has(&r->accepted, r->text.shared);
}

/* If this node has applied a file while it was alone, too, it has no better claim than its own. */
static bool accepts(const struct hf_rollout *r, const struct hf_applied_order *order,
		    struct hf_ms now)
{
	return r->text.shared == order->digest[0] || has_reached(&r->record, order) ||
	       order->isolation <= r->record.reached.isolation ||
	       hf_node_membership_accepts(
		       &r->peers, order->author,
		       is_stranded(r, order) ? HF_ISOLATION_IN_SERVICE : order->isolation, now);
}

/* Judges an order that its author has posted alone. Returns false while that is not possible. */
static bool judge_order(struct hf_rollout *r, struct hf_applied_order *order, struct hf_ms now)
{
	if (order->isolation == HF_ISOLATION_NONE || order->author == r->peers.self)
		return true;
	if (!r->peers.heard)
		return false;
	if (!accepts(r, order, now)) {
		overrule(r, order);
		r->calls.tell(r->calls.context, HF_NEWS_HAS_OVERRULED);
		return true;
	}
	order->isolation = HF_ISOLATION_NONE;
	amend_order(r, order);
	return true;
}

/* Keeps the order in line with the ruling on its change. Returns whether it is. */
static bool align_order(struct hf_rollout *r, struct hf_applied_order *order, struct hf_ms now)
{
	const struct hf_change_ruling ruling = hf_ruling_read(r->peers.poster.board, order->change);
	const uint64_t first = order->digest[0];

	if (!ruling.state || order->count < 2 || hf_ruling_undoes(&ruling) == order->is_undone)
		return true;
	/* The lone node that was overruled had rolled this back, too. */
	if (order->overrules && !order->is_undone && ruling.isolation != HF_ISOLATION_NONE &&
	    ruling.author != r->peers.self && r->peers.heard) {
		hf_ruling_post(&r->peers.poster, &(struct hf_change_ruling){
							 order->change, .state = HF_RULING_DONE });
		return true;
	}
	if (now.ms - r->seen_at.ms < RULING_MS)
		return false;
	order->digest[0] = order->digest[1];
	order->digest[1] = first;
	order->is_undone = !order->is_undone;
	amend_order(r, order);
	return false;
}

/* Finds out whether this node is to catch up, and tells why, unless `lbctl apply` is on its way. */
static void rank_own_text(struct hf_rollout *r, const struct hf_applied_order *order,
			  bool is_expected)
{
	const uint64_t own = r->text.shared;
	enum hf_rollout_news news = HF_NEWS_BEHIND;

	if (order->overrules && own == r->record.reached.digest && r->record.reached.isolation)
		news = HF_NEWS_OVERRULED;
	else if (!hf_applied_has(order, own) && !r->record.is_applied)
		news = HF_NEWS_EDITED;
	else if (!hf_applied_has(order, own) && order->count < HF_APPLIED_MAX)
		news = HF_NEWS_LOST;
	if (r->ranked != order->digest[0] && !is_expected)
		r->calls.tell(r->calls.context, news);
	r->ranked = order->digest[0];
	r->wanted = news == HF_NEWS_EDITED ? 0 : order->digest[0];
}

static bool awaits_apply(const struct hf_rollout *r, struct hf_ms staged_at, struct hf_ms now)
{
	return staged_at.ms &&
	       now.ms - MAX(staged_at.ms, r->seen_at.ms) < APPLY_MS * (r->peers.heard + 1);
}

static bool is_fetch_due(struct hf_rollout *r, struct hf_ms staged_at, struct hf_ms now)
{
	if (r->company_changes != r->peers.changes) {
		r->company_changes = r->peers.changes;
		r->tries = r->fetch_again.ms = 0;
	}
	if (!r->peers.heard || now.ms < r->fetch_again.ms || awaits_apply(r, staged_at, now))
		return false;
	if (r->tries++ == QUICK_TRIES)
		r->calls.tell(r->calls.context, HF_NEWS_STILL_BEHIND);
	r->fetch_again.ms = now.ms + (r->tries <= QUICK_TRIES ? QUICK_MS : SLOW_MS);
	return true;
}

/* Whether the cluster's latest change is an apply on trial, which this node has missed. */
static bool has_missed_trial(struct hf_rollout *r, const struct hf_applied_order *order,
			     struct hf_ms now)
{
	const struct hf_board *board = r->peers.poster.board;
	const struct hf_change_ruling *trial = &r->latest;
	const uint64_t own = r->text.shared;

	if (r->board_seen != hf_board_digest(board))
		r->latest = hf_ruling_find_latest(board);
	r->board_seen = hf_board_digest(board);
	return trial->state == HF_RULING_ON_TRIAL && trial->digest && trial->digest != own &&
	       trial->change > MAX(r->record.change, order->change) && trial->change != r->trial &&
	       (own == trial->former || r->record.is_applied || hf_applied_has(order, own)) &&
	       hf_node_membership_accepts(&r->peers, trial->author, trial->isolation, now);
}

/* The nodes that had it may be gone, or have moved on. It must not hide the order for ever. */
static void end_orphaned_trial(struct hf_rollout *r, struct hf_ms now)
{
	if (now.ms - r->seen_at.ms >= r->latest.confirm_s * INT64_C(1000) + HF_LAPSE_MS)
		hf_ruling_amend(&r->peers.poster, &r->latest, HF_RULING_LAPSED);
}

static bool is_behind(const struct hf_rollout *r, const struct hf_applied_order *order)
{
	const struct hf_change_record *own = &r->record;

	if (!order->version || r->text.shared == order->digest[0] ||
	    (own->is_on_trial && own->change > order->change))
		return false;
	if (!has_reached(own, order))
		return true;
	/* While it was alone, it has undone a change that the cluster had replaced already. */
	if (own->is_undone && own->former_is_applied && own->change < order->change)
		return true;
	return own->is_applied && !holds_own_text(own, order) &&
	       (order->change || order->overrules);
}

/* Release 0.3.0 does not say which change an order is of, so a rollback could not amend it. */
static void name_change(struct hf_rollout *r, struct hf_applied_order *order)
{
	const struct hf_change_record *own = &r->record;

	if (order->change || order->overrules || !own->change || !own->is_applied ||
	    own->is_undone || own->shared != order->digest[0] ||
	    own->former_shared != order->digest[1])
		return;
	order->change = own->change;
	amend_order(r, order);
}

/* Whether this node has a confirmed apply that the order should have, too. The node that was to
 * post it may have been unable to, or have lost against an order that it had not heard of. */
static bool is_ahead(const struct hf_rollout *r, const struct hf_applied_order *order)
{
	const struct hf_change_record *own = &r->record;

	return r->peers.heard && own->is_applied && !own->signature && !own->is_on_trial &&
	       r->text.shared != order->digest[0] && order->version >= own->reached.version &&
	       has_reached(own, order) && holds_own_text(own, order) &&
	       hf_ruling_read(r->peers.poster.board, own->change).state == HF_RULING_DONE;
}

static void announce_if_overdue(struct hf_rollout *r, const struct hf_applied_order *order,
				struct hf_ms now)
{
	if (!is_ahead(r, order))
		r->ahead_since.ms = 0;
	else if (!r->ahead_since.ms)
		r->ahead_since = now;
	else if (now.ms - r->ahead_since.ms >= APPLY_MS * (r->peers.heard + 1))
		hf_following_announce(r, r->record.change);
}

/* Returns false while the order is not to be acted on. */
static bool review_order(struct hf_rollout *r, struct hf_applied_order *order, struct hf_ms now)
{
	const enum hf_isolation isolation = order->isolation;

	if (!judge_order(r, order, now) || !align_order(r, order, now))
		return false;
	if (is_relapse(r, order, isolation))
		overrule(r, order);
	name_change(r, order);
	r->accepted = *order;
	if (r->text.shared == order->digest[0] && is_newer(order, &r->record))
		note_reached(r, order);
	return true;
}

bool hf_following_turn(struct hf_rollout *r, struct hf_ms staged_at, struct hf_ms now)
{
	struct hf_applied_order order;
	bool follows_trial;

	hf_applied_read(r->peers.poster.board, &order);
	follows_trial = has_missed_trial(r, &order, now);
	if (r->seen != (follows_trial ? r->latest.version : order.version)) {
		r->seen = follows_trial ? r->latest.version : order.version;
		r->seen_at = now;
		r->tries = r->fetch_again.ms = 0;
	}
	if (follows_trial)
		end_orphaned_trial(r, now);
	r->wanted = 0;
	if (!review_order(r, &order, now))
		return false;
	if (is_behind(r, &order))
		rank_own_text(r, &order, awaits_apply(r, staged_at, now));
	else
		r->ranked = 0;
	announce_if_overdue(r, &order, now);
	if (follows_trial)
		r->wanted = r->latest.digest;
	return r->wanted && is_fetch_due(r, staged_at, now);
}

bool hf_rollout_is_catching_up(const struct hf_rollout *r)
{
	return r->wanted && r->peers.heard && r->tries <= QUICK_TRIES;
}
