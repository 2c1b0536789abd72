// SPDX-License-Identifier: BSD-2-Clause
#include "bgp/core/announce.h"

#include <errno.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "lib/base/array.h"
#include "lib/base/lateness.h"

void hf_announcer_init(struct hf_announcer *a, const struct hf_config_bgp *rules, struct hf_ms now)
{
	*a = (struct hf_announcer){ .rules = *rules,
				    .lease_until = HF_MS(now.ms + rules->lease_time_ms) };
}

void hf_announcer_free(struct hf_announcer *a)
{
	free(a->vips);
	a->vips = NULL;
	a->count = 0;
}

void hf_announcer_set_rules(struct hf_announcer *a, const struct hf_config_bgp *rules,
			    struct hf_ms now)
{
	a->rules = *rules;
	if (a->lease_until.ms > now.ms + rules->lease_time_ms)
		a->lease_until.ms = now.ms + rules->lease_time_ms;
}

int hf_vips_compare(const void *first, const void *second)
{
	const struct hf_prefix *a = first, *b = second;
	int order = (int)a->address.family - (int)b->address.family;

	if (!order)
		order = memcmp(a->address.word, b->address.word, sizeof(a->address.word));
	return order ? order : (int)a->length - (int)b->length;
}

struct hf_vip *hf_announcer_find(const struct hf_announcer *a, const struct hf_prefix *prefix)
{
	struct hf_vip key = { .facts.prefix = *prefix };

	if (!a->count)
		return NULL;
	return bsearch(&key, a->vips, a->count, sizeof(key), hf_vips_compare);
}

static bool should_retain(const struct hf_announcer *a, const struct hf_vip *vip)
{
	return vip->is_in_lease || vip->drained || hf_vip_is_advertised(vip) ||
	       (vip->decision.version && !a->has_lease);
}

/* Makes room for `more` VIPs, and drops those that are not needed any more. */
static int compact_and_reserve(struct hf_announcer *a, uint32_t more)
{
	uint32_t kept = 0;

	for (uint32_t i = 0; i < a->count; i++)
		if (should_retain(a, &a->vips[i]))
			a->vips[kept++] = a->vips[i];
	a->count = kept;
	if (!more)
		return 0;
	if (kept + more > 2 * HF_VIPS_MAX)
		return -ENOSPC;
	return HF_ARRAY_RESERVE(a->vips, kept + more) ? 0 : -ENOMEM;
}

static int add_vip(struct hf_announcer *a, struct hf_vip vip)
{
	int err = compact_and_reserve(a, 1);

	if (err)
		return err;
	vip.empty_since.ms = vip.moved_since.ms = HF_NEVER;
	a->vips[a->count++] = vip;
	qsort(a->vips, a->count, sizeof(*a->vips), hf_vips_compare);
	return 0;
}

int hf_announcer_adopt(struct hf_announcer *a, const struct hf_prefix *prefix, bool draining,
		       struct hf_ms now)
{
	if (hf_announcer_find(a, prefix))
		return 0;
	return add_vip(a, (struct hf_vip){ .facts.prefix = *prefix,
					   .state = draining ? HF_VIP_DRAINING : HF_VIP_ANNOUNCED,
					   .since = now,
					   .until = HF_MS(now.ms + a->rules.drain_time_ms) });
}

int hf_announcer_renew_lease(struct hf_announcer *a, bool ready, bool draining,
			     const struct hf_lease_vip *facts, uint32_t count, struct hf_ms sent)
{
	uint32_t old_count;
	int err;

	if (count > HF_VIPS_MAX)
		return -ENOSPC;
	err = compact_and_reserve(a, count);
	if (err)
		return err;
	for (uint32_t i = 0; i < a->count; i++)
		a->vips[i].is_in_lease = false;
	old_count = a->count;
	for (uint32_t i = 0; i < count; i++) {
		struct hf_announcer known = { .vips = a->vips, .count = old_count };
		struct hf_vip *vip = hf_announcer_find(&known, &facts[i].prefix);

		if (!vip) {
			vip = &a->vips[a->count++];
			*vip = (struct hf_vip){ .since = sent,
						.empty_since = HF_MS(HF_NEVER),
						.moved_since = HF_MS(HF_NEVER) };
		}
		vip->facts = facts[i];
		vip->is_in_lease = true;
		if (facts[i].enabled)
			vip->empty_since.ms = HF_NEVER;
		else if (vip->empty_since.ms == HF_NEVER)
			vip->empty_since = sent;
	}
	if (a->count)
		qsort(a->vips, a->count, sizeof(*a->vips), hf_vips_compare);
	a->lease_until.ms = sent.ms + a->rules.lease_time_ms;
	a->has_lease = true;
	a->ready = ready;
	a->draining = draining;
	return 0;
}

int hf_announcer_drain(struct hf_announcer *a, const struct hf_prefix *prefix, bool drained,
		       struct hf_ms now)
{
	struct hf_vip *vip = prefix ? hf_announcer_find(a, prefix) : NULL;

	if (!prefix)
		a->drained = drained;
	else if (vip)
		vip->drained = drained;
	else if (drained)
		return add_vip(a, (struct hf_vip){
					  .facts.prefix = *prefix, .drained = true, .since = now });
	return 0;
}

int hf_announcer_set_decision(struct hf_announcer *a, const struct hf_prefix *prefix,
			      struct hf_vip_decision decision, struct hf_ms now)
{
	struct hf_vip *vip = hf_announcer_find(a, prefix);

	if (!vip)
		return add_vip(a, (struct hf_vip){ .facts.prefix = *prefix,
						   .decision = decision,
						   .since = now });
	vip->decision = decision;
	return 0;
}

/* Returns whether the lease has a drain decision for the VIP that is not applied yet. Contents are
 * compared too, because both sides of a network partition may have used the same version. */
static bool is_new_decision(const struct hf_vip *vip)
{
	const struct hf_vip_decision *known = &vip->decision, *leased = &vip->facts.decision;

	return leased->version > known->version ||
	       (leased->version == known->version && leased->is_drained != known->is_drained);
}

bool hf_announcer_apply_decisions(struct hf_announcer *a)
{
	bool has_changed = false;

	for (struct hf_vip *vip = a->vips; vip < a->vips + a->count; vip++) {
		if (!vip->is_in_lease || !is_new_decision(vip))
			continue;
		vip->decision = vip->facts.decision;
		vip->drained = vip->decision.is_drained;
		vip->origin.set_at = 0;
		has_changed = true;
	}
	return has_changed;
}

/* Returns why the VIP has fewer backends than it needs, or HF_VIP_REASON_NONE. */
static enum hf_vip_reason find_shortage(const struct hf_lease_vip *f)
{
	if (f->usable < f->needed)
		return HF_VIP_REASON_FEW_BACKENDS;
	return f->reachable < f->needed ? HF_VIP_REASON_UNREACHABLE : HF_VIP_REASON_NONE;
}

/* Returns the fault that keeps this node from serving the VIP, or HF_VIP_REASON_NONE. Until
 * lbnode's first lease, VIPs adopted from the previous lbbgp count as servable. */
static enum hf_vip_reason find_fault(const struct hf_announcer *a, const struct hf_vip *vip,
				     struct hf_ms now)
{
	const struct hf_lease_vip *f = &vip->facts;

	if (now.ms >= a->lease_until.ms + HF_NO_LEASE_GRACE.ms)
		return HF_VIP_REASON_NO_LEASE;
	if (!a->has_lease)
		return hf_vip_is_advertised(vip) ? HF_VIP_REASON_NONE : HF_VIP_REASON_NO_LEASE;
	if (!a->ready)
		return HF_VIP_REASON_NOT_READY;
	if (!vip->is_in_lease)
		return HF_VIP_REASON_NO_SERVICE;
	if (!f->enabled)
		return hf_vip_is_advertised(vip) && now.ms < vip->empty_since.ms + HF_EMPTY_GRACE.ms
			       ? HF_VIP_REASON_NONE
			       : HF_VIP_REASON_NO_BACKENDS;
	if (a->rules.on_all_down == HF_CONFIG_ON_ALL_DOWN_WITHDRAW)
		return find_shortage(f);
	/* One backend is enough. If all fail their checks, the checks are probably wrong, and the
	 * data plane uses all backends. */
	return (f->usable ? f->reachable : f->routable) ? HF_VIP_REASON_NONE
							: HF_VIP_REASON_UNREACHABLE;
}

/* Makes an announced VIP less preferred while the node is alone, or the VIP has fewer backends than
 * a `min_backends` above 1. */
static void update_preference(const struct hf_announcer *a, struct hf_vip *vip)
{
	enum hf_vip_reason reason = HF_VIP_REASON_NONE;

	if (vip->state == HF_VIP_ANNOUNCED && a->is_alone)
		reason = HF_VIP_REASON_ALONE;
	else if (vip->state == HF_VIP_ANNOUNCED && vip->facts.needed > 1)
		reason = find_shortage(&vip->facts);
	vip->has_changed |= vip->is_less_preferred != !!reason;
	vip->is_less_preferred = reason;
	if (reason)
		vip->reason = reason;
}

static enum hf_vip_reason find_drain_reason(const struct hf_announcer *a, const struct hf_vip *vip,
					    struct hf_ms now)
{
	if (a->drained || a->draining)
		return HF_VIP_REASON_NODE_DRAINED;
	if (vip->drained)
		return HF_VIP_REASON_VIP_DRAINED;
	if (now.ms >= a->lease_until.ms)
		return HF_VIP_REASON_NO_LEASE;
	if (vip->facts.elsewhere &&
	    (!hf_vip_is_advertised(vip) || now.ms >= vip->moved_since.ms + HF_MOVE_GRACE.ms))
		return HF_VIP_REASON_ELSEWHERE;
	if (vip->facts.is_cut_off)
		return HF_VIP_REASON_CUT_OFF;
	return a->has_unattached_link && !vip->may_be_uncovered ? HF_VIP_REASON_UNATTACHED_LINK
								: HF_VIP_REASON_NONE;
}

/* Returns whether a VIP must stay announced despite the `drain` reason, because no other node would
 * take its traffic. Never for a drain of VIPs by an operator, or a forced drain of the node. */
static bool is_last_resort(const struct hf_announcer *a, const struct hf_vip *vip,
			   enum hf_vip_reason drain)
{
	if (drain == HF_VIP_REASON_CUT_OFF)
		return vip->may_be_uncovered;
	return drain == HF_VIP_REASON_NODE_DRAINED && vip->is_uncovered && !a->is_forced &&
	       !a->drained && !vip->drained;
}

static uint32_t decayed_penalty(const struct hf_vip *vip, struct hf_ms now)
{
	return (uint32_t)(vip->penalty *
			  exp2(-(double)(now.ms - vip->penalty_at.ms) / HF_DAMP_HALF_LIFE.ms));
}

static void add_penalty(struct hf_vip *vip, struct hf_ms now)
{
	vip->penalty = decayed_penalty(vip, now) + HF_DAMP_PENALTY;
	vip->penalty_at = now;
}

/* Returns when the hold-down or flap damping of a VIP ends, and sets its `reason` and `damped`. */
static struct hf_ms hold_until(const struct hf_announcer *a, struct hf_vip *vip, struct hf_ms now)
{
	uint32_t penalty = decayed_penalty(vip, now);
	int64_t until = vip->fault ? now.ms + a->rules.hold_down_ms : now.ms;

	vip->reason = HF_VIP_REASON_HOLD_DOWN;
	vip->damped = penalty > HF_DAMP_SUPPRESS || (vip->damped && penalty > HF_DAMP_REUSE);
	if (vip->damped) {
		int64_t reuse = now.ms + (int64_t)(HF_DAMP_HALF_LIFE.ms *
						   log2((double)penalty / HF_DAMP_REUSE));

		vip->reason = HF_VIP_REASON_DAMPED;
		until = reuse > until ? reuse : until;
	}
	return HF_MS(until);
}

static void set_state(struct hf_vip *vip, enum hf_vip_state state, struct hf_ms now)
{
	vip->state = state;
	vip->since = now;
	vip->has_changed = true;
	vip->is_early = vip->is_last_resort = false;
}

/* Returns true for faults that all nodes have together, so that no other node can take over. */
static bool is_fault_of_pool(enum hf_vip_reason reason)
{
	return reason == HF_VIP_REASON_FEW_BACKENDS || reason == HF_VIP_REASON_NO_BACKENDS;
}

static void withdraw(struct hf_vip *vip, enum hf_vip_reason fault, struct hf_ms now)
{
	if (fault == HF_VIP_REASON_UNREACHABLE && !vip->damped)
		add_penalty(vip, now);
	vip->fault = is_fault_of_pool(fault) ? HF_VIP_REASON_NONE : fault;
	set_state(vip, HF_VIP_WITHDRAWN, now);
}

static void start_drain(const struct hf_announcer *a, struct hf_vip *vip, struct hf_ms now)
{
	set_state(vip, HF_VIP_DRAINING, now);
	vip->until.ms = now.ms + a->rules.drain_time_ms;
}

static void step_held(struct hf_vip *vip, struct hf_ms now)
{
	if (now.ms < vip->until.ms && !vip->may_be_uncovered)
		return;
	set_state(vip, HF_VIP_ANNOUNCED, now);
	vip->is_early = now.ms < vip->until.ms;
	vip->damped &= vip->is_early;
}

static void step_early(struct hf_vip *vip, struct hf_ms now)
{
	const int64_t age = now.ms - vip->since.ms;

	if (age >= HF_EARLY_GRACE.ms || now.ms >= vip->until.ms) {
		if (vip->damped)
			vip->penalty = 0;
		vip->damped = false;
		vip->is_early = age < 2 * HF_EARLY_GRACE.ms && now.ms < vip->until.ms;
	} else if (vip->damped && !vip->may_be_uncovered) {
		set_state(vip, HF_VIP_HELD, now);
		vip->reason = HF_VIP_REASON_DAMPED;
	}
}

static void step_draining(const struct hf_announcer *a, struct hf_vip *vip,
			  enum hf_vip_reason drain, struct hf_ms now)
{
	if (vip->is_last_resort != is_last_resort(a, vip, drain)) {
		vip->is_last_resort = !vip->is_last_resort;
		vip->until.ms = now.ms + a->rules.drain_time_ms;
		vip->has_changed = true;
	}
	/* A VIP that was adopted as DRAINING stays so until lbnode's first lease arrives. */
	if (!drain && a->has_lease)
		set_state(vip, HF_VIP_ANNOUNCED, now);
	else if (drain && drain != HF_VIP_REASON_NO_LEASE && !vip->is_last_resort &&
		 now.ms >= vip->until.ms)
		withdraw(vip, HF_VIP_REASON_NONE, now);
}

/* Makes one step of the state machine that announce.h draws. Returns whether another may follow. */
static bool step_state(const struct hf_announcer *a, struct hf_vip *vip, struct hf_ms now)
{
	const enum hf_vip_reason fault = find_fault(a, vip, now),
				 drain = find_drain_reason(a, vip, now);
	const enum hf_vip_state state = vip->state;

	if (state != HF_VIP_HELD || fault || drain)
		vip->reason = fault ? fault : drain;
	if (state == HF_VIP_HELD && (fault || drain)) {
		set_state(vip, HF_VIP_WITHDRAWN, now);
		/* The VIP was not announced, so there is nothing to log. */
		vip->has_changed = false;
	} else if (state == HF_VIP_HELD) {
		step_held(vip, now);
	} else if (fault) {
		if (state != HF_VIP_WITHDRAWN)
			withdraw(vip, fault, now);
	} else if (state == HF_VIP_DRAINING) {
		step_draining(a, vip, drain, now);
	} else if (drain) {
		if (state == HF_VIP_ANNOUNCED || is_last_resort(a, vip, drain))
			start_drain(a, vip, now);
	} else if (state == HF_VIP_WITHDRAWN) {
		set_state(vip, HF_VIP_HELD, now);
		vip->until = hold_until(a, vip, now);
	} else if (vip->is_early) {
		step_early(vip, now);
	}
	return vip->state != state && vip->state != HF_VIP_WITHDRAWN;
}

/* Whether the VIP changes its state at `until`. */
static bool has_deadline(const struct hf_vip *vip)
{
	return vip->state == HF_VIP_HELD ||
	       (vip->state == HF_VIP_DRAINING && vip->reason != HF_VIP_REASON_NO_LEASE &&
		!vip->is_last_resort);
}

/* Extends a grace period by moving its beginning, `since`, unless it had already ended. */
static void extend_grace(struct hf_ms *since, struct hf_ms grace, struct hf_ms due,
			 struct hf_ms now)
{
	if (since->ms != HF_NEVER)
		since->ms = hf_deadline_extend_if_late(HF_MS(since->ms + grace.ms), due, now).ms -
			    grace.ms;
}

void hf_announcer_extend_deadlines(struct hf_announcer *a, struct hf_ms due, struct hf_ms now)
{
	a->lease_until = hf_deadline_extend_if_late(a->lease_until, due, now);
	for (uint32_t i = 0; i < a->count; i++) {
		extend_grace(&a->vips[i].empty_since, HF_EMPTY_GRACE, due, now);
		extend_grace(&a->vips[i].moved_since, HF_MOVE_GRACE, due, now);
	}
}

static void set_earlier(struct hf_ms *next, int64_t ms, struct hf_ms now)
{
	if (ms > now.ms && ms < next->ms)
		next->ms = ms;
}

struct hf_ms hf_announcer_tick(struct hf_announcer *a, struct hf_ms now)
{
	struct hf_ms next = HF_MS(HF_NEVER);

	set_earlier(&next, a->lease_until.ms, now);
	set_earlier(&next, a->lease_until.ms + HF_NO_LEASE_GRACE.ms, now);
	for (uint32_t i = 0; i < a->count; i++) {
		struct hf_vip *vip = &a->vips[i];

		if (!vip->facts.elsewhere)
			vip->moved_since.ms = HF_NEVER;
		else if (vip->moved_since.ms == HF_NEVER)
			vip->moved_since = now;
		while (step_state(a, vip, now))
			;
		update_preference(a, vip);
		if (has_deadline(vip))
			set_earlier(&next, vip->until.ms, now);
		if (vip->facts.elsewhere && hf_vip_is_advertised(vip))
			set_earlier(&next, vip->moved_since.ms + HF_MOVE_GRACE.ms, now);
		if (vip->empty_since.ms != HF_NEVER && hf_vip_is_advertised(vip))
			set_earlier(&next, vip->empty_since.ms + HF_EMPTY_GRACE.ms, now);
	}
	return next;
}

enum hf_vip_state hf_announcer_aggregate_state(const struct hf_announcer *a,
					       const struct hf_prefix *aggregate)
{
	bool has_any = false, has_all = true;

	for (uint32_t i = 0; i < a->count; i++) {
		const struct hf_vip *vip = &a->vips[i];

		if (vip->facts.prefix.length <= aggregate->length ||
		    !hf_prefix_contains(aggregate, &vip->facts.prefix.address))
			continue;
		has_any |= hf_vip_is_advertised(vip);
		has_all &= (vip->state == HF_VIP_ANNOUNCED && !vip->is_less_preferred) ||
			   is_fault_of_pool(vip->reason) ||
			   vip->reason == HF_VIP_REASON_NO_SERVICE ||
			   vip->reason == HF_VIP_REASON_ELSEWHERE;
	}
	if (!has_any)
		return HF_VIP_WITHDRAWN;
	return has_all ? HF_VIP_ANNOUNCED : HF_VIP_DRAINING;
}

const char *hf_vip_reason_text(enum hf_vip_reason reason)
{
	static const char *const texts[] = {
		[HF_VIP_REASON_NONE] = "",
		[HF_VIP_REASON_NO_LEASE] = "lbnode does not renew its lease",
		[HF_VIP_REASON_NOT_READY] = "the node is not ready",
		[HF_VIP_REASON_NO_SERVICE] = "no service uses this VIP any more",
		[HF_VIP_REASON_NO_BACKENDS] = "a pool has no backend that may serve",
		[HF_VIP_REASON_FEW_BACKENDS] = "a pool has too few usable backends",
		[HF_VIP_REASON_UNREACHABLE] = "this node can't reach enough backends",
		[HF_VIP_REASON_NODE_DRAINED] = "the node is drained",
		[HF_VIP_REASON_VIP_DRAINED] = "it is drained on this node",
		[HF_VIP_REASON_ELSEWHERE] = "other nodes announce it",
		[HF_VIP_REASON_CUT_OFF] = "this node does not reach the backends",
		[HF_VIP_REASON_ALONE] = "this node has heard no other since it started",
		[HF_VIP_REASON_UNATTACHED_LINK] =
			"a session is on an interface without the data plane",
		[HF_VIP_REASON_HOLD_DOWN] = "it is held for a moment after a fault",
		[HF_VIP_REASON_DAMPED] = "damped: it has come and gone too often",
	};

	return texts[reason];
}
