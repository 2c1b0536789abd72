// SPDX-License-Identifier: BSD-2-Clause
/*
 * How overrides are made, merged and ended, by the rule of lib/cluster/notice_kinds.h.
 *
 * The board keeps the newest notice of a target, which may be that of an automatic drain. If a node
 * knows a later decision than the one in that notice, it puts its own in.
 *
 * An override whose time is up by the cluster's clock is not in force. But the clock may be wrong,
 * so the override becomes a tombstone only when this node has seen its end come, or when the clock
 * has settled. If the clock jumps, overrides keep their ages.
 */
#include <errno.h>
#include <string.h>
#include <sys/param.h>

#include "lbnode/health/core/internal.h"
#include "lib/base/format.h"

/* By how much nodes raise the version of a decision. Both stay within HF_VERSION_STEP. */
#define REDATED 1
#define EXPIRED (HF_VERSION_STEP / 2)

/* Deployments may give each hold another name, and their tombstones must not fill the board. Beyond
 * this number, those that are older than ENDED_HOLD_LIFE stamps are forgotten. */
#define ENDED_HOLDS_MAX 4096
#define ENDED_HOLD_LIFE (7 * 86400 * HF_STAMPS_SECOND)
#define FORGET_AFTER	(3600 * HF_STAMPS_SECOND)

#define LEAP_MS ((uint64_t)HF_HEALTH_LEAP * STAMP_MS)

/* When the override was set, or has run out. */
static struct hf_stamp find_last_change(const struct hf_override *o, struct hf_stamp stamp)
{
	if (o->expires.tenths && o->expires.tenths <= stamp.tenths)
		return o->expires;
	return HF_STAMP((MAX(o->set_at, HF_STAMP_EPOCH_MS) - HF_STAMP_EPOCH_MS) / STAMP_MS);
}

/* To be called when the board has got a notice with these parts. Returns 0 or -ENOMEM. */
static int handle_change(struct hf_health *h, const struct hf_override_parts *parts,
			 struct hf_ms now)
{
	const struct hf_stamp stamp = hf_health_stamp(h, now);
	const struct hf_stamp changed =
		HF_STAMP(MAX(find_last_change(&parts->decision, stamp).tenths,
			     find_last_change(&parts->drain, stamp).tenths));
	const struct hf_override *any = hf_override_any(parts);
	const int err =
		any->hold[0] ? hf_holds_update(&h->holds, h->board, any->target, any->hold) : 0;

	h->latest_version =
		MAX(h->latest_version, MAX(parts->decision.version, parts->drain.version));
	if (!hf_hold_node_of(any->target))
		hf_pending_handle_override(h, any, changed, now);
	return err;
}

void hf_decisions_replay_ends(struct hf_health *h, struct hf_ms now)
{
	const struct hf_stamp stamp = hf_health_stamp(h, now);
	struct hf_override_parts parts;
	const struct hf_notice *n;

	for (uint64_t cursor = 0; (n = hf_board_next(h->board, &cursor));)
		if (hf_override_read_parts(n, &parts) && !hf_override_any(&parts)->action &&
		    hf_stamp_age(find_last_change(hf_override_any(&parts), stamp), stamp).tenths <
			    HF_JOINED_LIFE)
			handle_change(h, &parts, now);
}

/* Nodes that correct a notice in the same way post the same bytes. */
int hf_decisions_post(struct hf_health *h, const struct hf_override_parts *parts,
		      const struct hf_notice *former, uint64_t author, struct hf_ms now)
{
	struct hf_override_notice out;

	if (!hf_override_write(&out, parts, hf_health_stamp(h, now)))
		return -EINVAL;
	out.notice.author = author;
	out.notice.version = MAX(MAX(parts->decision.version, parts->drain.version),
				 former ? former->version + 1 : 0);
	if (hf_health_emit(h, &out.notice) == HF_POSTED_FULL)
		return -ENOSPC;
	h->overridden = now;
	h->output.changed(h->context);
	return handle_change(h, parts, now);
}

/* Whether both may be about one server: in one pool and in all, or before and after an edit. */
static bool may_compete(const struct hf_override *a, const struct hf_override *b)
{
	const char *x = strchr(a->target, '/'), *y = strchr(b->target, '/');

	return strcmp(a->hold, b->hold) == 0 && (strcmp(x ?: a->target, y ?: b->target) == 0 ||
						 (a->server && a->server == b->server));
}

static uint64_t version_of(const struct hf_board *board, const char *target, const char *hold)
{
	const struct hf_notice *n = hf_hold_notice_of(board, target, hold);

	return n ? n->version : 0;
}

/* Returns the greatest version among the notices that this override must outrank. Its time alone
 * outranks those of the past, so the board is searched only if some version is ahead of it. */
static uint64_t find_last_version(const struct hf_health *h, const struct hf_override *o)
{
	const char *backend = strchr(o->target, '/');
	uint64_t last = version_of(h->board, o->target, o->hold);
	struct hf_override_parts parts;
	const struct hf_notice *n;

	if (backend)
		last = MAX(last, version_of(h->board, HF_FORMAT("+%s", backend), o->hold));
	if (o->target[0] != '+' && h->latest_version <= o->set_at)
		return last;
	for (uint64_t cursor = 0; (n = hf_board_next(h->board, &cursor));)
		if (n->version > last && n->version + HF_VERSION_STEP > o->set_at &&
		    hf_override_read_parts(n, &parts) && may_compete(o, hf_override_any(&parts)))
			last = n->version;
	return last;
}

int hf_health_override(struct hf_health *h, const struct hf_override *override, struct hf_ms now)
{
	struct hf_override_parts parts;
	struct hf_override made = *override;
	const struct hf_notice *former;

	if (!hf_override_is_valid(override))
		return -EINVAL;
	former = hf_hold_notice_of(h->board, made.target, made.hold);
	if (!former || !hf_override_read_parts(former, &parts))
		memset(&parts, 0, sizeof(parts));
	made.server = h->members ? hf_config_server_of(h->members->config, made.target) : 0;
	made.is_moved = false;
	made.set_at = hf_health_version_now(h, now);
	made.version = hf_version_after(find_last_version(h, &made), made.set_at);
	/* A hold that is repeated goes on, and its flows get no more time. */
	if (made.hold[0] && made.action &&
	    hf_override_holds(&parts.decision, hf_health_stamp(h, now))) {
		made.set_at = parts.decision.set_at;
		made.is_forced |= parts.decision.is_forced;
	}
	made.replaces = MAX(parts.decision.version, 1);
	if (made.is_automatic)
		parts.drain = made;
	else if (made.action == HF_OVERRIDE_WEIGHT)
		parts.decision = made;
	else
		parts = (struct hf_override_parts){ .decision = made, .former = parts.former };
	return hf_decisions_post(h, &parts, former, h->self, now);
}

/* Whether the notice shows another part than it should by now. */
static bool is_outdated(const struct hf_notice *n, const struct hf_override_parts *parts,
			struct hf_stamp stamp)
{
	struct hf_override_notice due;
	struct hf_override shown, due_shown;

	return hf_override_write(&due, parts, stamp) && hf_override_read(n, &shown) &&
	       hf_override_read(&due.notice, &due_shown) &&
	       (shown.action != due_shown.action || shown.is_automatic != due_shown.is_automatic ||
		n->expires.tenths != due.notice.expires.tenths);
}

/* Whether `later` has another effect than `own`, and its author did not know `own`. */
static bool has_lost(const struct hf_override *own, const struct hf_override *later)
{
	return later->replaces && later->replaces + HF_VERSION_STEP <= own->version &&
	       later->version >= own->version + HF_VERSION_STEP &&
	       (later->action != own->action || later->weight != own->weight);
}

/* A notice that shows too little is corrected only by the next review. Otherwise nodes whose clocks
 * differ would answer each other without a pause. */
bool hf_decisions_take(struct hf_health *h, const struct hf_notice *notice, struct hf_ms now)
{
	const struct hf_stamp stamp = hf_health_stamp(h, now);
	const struct hf_notice *kept = hf_board_find(h->board, notice->key, notice->key_length);
	struct hf_override_parts own, other, *newer, *older;
	bool is_new;

	if (!hf_override_read_parts(notice, &other))
		return hf_board_post(h->board, notice) == HF_POSTED;
	if (!kept || !hf_override_read_parts(kept, &own))
		own = other;
	if (hf_override_holds(&own.decision, stamp) && has_lost(&own.decision, &other.decision))
		h->loss = (struct hf_override_loss){ h->loss.count + 1, own.decision,
						     other.decision };
	is_new = hf_board_post(h->board, notice) == HF_POSTED;
	kept = hf_board_find(h->board, notice->key, notice->key_length);
	newer = is_new ? &other : &own;
	older = is_new ? &own : &other;
	if (kept && older->decision.version > newer->decision.version) {
		newer->decision = older->decision;
		newer->former = older->former;
		hf_decisions_post(h, newer, kept, kept->author, now);
	} else if (kept && !hf_notice_is_current(kept, stamp) && is_outdated(kept, newer, stamp)) {
		hf_decisions_post(h, newer, kept, kept->author, now);
	} else if (is_new) {
		handle_change(h, newer, now);
	}
	return is_new;
}

const struct hf_override_loss *hf_health_last_loss(const struct hf_health *h)
{
	return &h->loss;
}

const struct hf_override *hf_health_node_hold(const struct hf_health *h, const char *node)
{
	return hf_holds_find(&h->holds, HF_FORMAT(HF_HOLD_NODE "%s", node), 0);
}

struct hf_override hf_health_find_override(const struct hf_health *h, const char *pool,
					   const struct hf_pool_member *member)
{
	return hf_holds_find_override(&h->holds, h->board, pool, member);
}

static bool is_dated_ahead(const struct hf_override *o, struct hf_stamp stamp)
{
	return o->set_at > hf_stamp_to_ms(stamp) + LEAP_MS;
}

static void redate(struct hf_override *o, int64_t by_stamps)
{
	o->set_at = MAX((int64_t)o->set_at + by_stamps * STAMP_MS, (int64_t)HF_STAMP_EPOCH_MS);
	if (o->expires.tenths)
		o->expires.tenths = MIN(MAX(o->expires.tenths + by_stamps, 1), UINT32_MAX);
	o->version += REDATED;
}

/* What this node has seen of the cluster's clock since it last looked at the overrides. */
struct passage {
	struct hf_stamp from, to;
	bool is_leap;	 /* no time has passed */
	bool is_settled; /* there is no more reason to doubt the clock */
};

/* An override that was ahead of the former clock was dated by another, so the leap says nothing
 * about its age. */
static bool follow_leap(struct hf_override *o, const struct passage *p)
{
	const bool is_affected = p->to.tenths > p->from.tenths ? hf_override_holds(o, p->from)
							       : is_dated_ahead(o, p->to);

	if (!is_affected || is_dated_ahead(o, p->from))
		return false;
	redate(o, (int64_t)p->to.tenths - p->from.tenths);
	return true;
}

static bool follow_time(struct hf_override *o, const struct passage *p)
{
	if (p->is_settled && is_dated_ahead(o, p->to)) {
		redate(o, -(int64_t)(o->set_at - hf_stamp_to_ms(p->to)) / STAMP_MS);
		return true;
	}
	if (o->action == HF_OVERRIDE_NONE || hf_override_holds(o, p->to) ||
	    !(p->is_settled || hf_override_holds(o, p->from)))
		return false;
	o->action = HF_OVERRIDE_NONE;
	o->version += EXPIRED;
	return true;
}

static bool is_ended_hold(const struct hf_override *o)
{
	return o->hold[0] && o->action == HF_OVERRIDE_NONE && !o->forget_at.tenths;
}

/* The tombstone stays a little longer, so that this reaches all nodes. */
static bool forget_ended_hold(struct hf_override *o, const struct passage *p)
{
	if (!is_ended_hold(o) || !p->is_settled ||
	    hf_stamp_age(find_last_change(o, p->to), p->to).tenths < ENDED_HOLD_LIFE)
		return false;
	o->forget_at.tenths = p->to.tenths + FORGET_AFTER;
	o->version += REDATED;
	return true;
}

static void review(struct hf_health *h, const struct passage *p, struct hf_ms now)
{
	bool (*follow)(struct hf_override *, const struct passage *) =
		p->is_leap ? follow_leap : follow_time;
	struct hf_override_parts parts;
	const struct hf_notice *n;
	uint32_t ended_holds = 0;

	/* A notice that is replaced keeps its place in this walk. */
	for (uint64_t cursor = 0; (n = hf_board_next(h->board, &cursor));) {
		bool has_changed;

		if (!hf_override_read_parts(n, &parts))
			continue;
		has_changed = follow(&parts.decision, p);
		has_changed |= follow(&parts.drain, p);
		has_changed |= follow(&parts.former, p);
		if (h->ended_holds > ENDED_HOLDS_MAX)
			has_changed |= forget_ended_hold(&parts.decision, p);
		ended_holds += is_ended_hold(&parts.decision);
		if (has_changed || is_outdated(n, &parts, p->to))
			hf_decisions_post(h, &parts, n, n->author, now);
	}
	h->reviewed = p->to;
	h->ended_holds = ended_holds;
}

void hf_decisions_follow_time(struct hf_health *h, struct hf_ms now)
{
	const struct passage passage = {
		.from = h->reviewed,
		.to = hf_health_stamp(h, now),
		.is_settled = now.ms - h->leaped.ms >= HF_HEALTH_CLOCK_SETTLES &&
			      !hf_health_is_isolated(h),
	};

	review(h, &passage, now);
}

void hf_decisions_follow_leap(struct hf_health *h, struct hf_stamp from, struct hf_ms now)
{
	review(h, &(struct passage){ from, hf_health_stamp(h, now), .is_leap = true }, now);
}
