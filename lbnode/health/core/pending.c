// SPDX-License-Identifier: BSD-2-Clause
/*
 * Keeps a backend **pending**, without new clients, after it was added or its drain has ended. That
 * lasts until a check has passed that started after the change (backend_state.h).
 *
 * Each node decides this for itself. So no node sends clients there while a message is still on its
 * way, and a node that learns of the change late disturbs no other. Each node probes the backend at
 * once. The first that sees it pass publishes the verdict (the cluster's health result) again, for
 * nodes that can't check it. The verdict's value does not change, so `fall`, `rise` and slow starts
 * work as usual.
 *
 * The checkers of an added backend also publish a verdict that it has joined (verdict.h). Stamps
 * are tenths of a second on the cluster's clock.
 */
#include <string.h>
#include <sys/param.h>

#include "lbnode/health/core/internal.h"

/* In stamps: how much earlier than this node another node may have loaded the same list. */
#define LIST_LOAD_SKEW (5 * HF_STAMPS_PER_SECOND)
/* In stamps: the time that checkers need to confirm their own connectivity, and to gossip a
 * verdict. */
#define VERDICT_DELAY (3 * HF_STAMPS_PER_SECOND)
/* For how long the first probe is retried quickly, while its tunnel is being set up. */
#define FAST_RETRY_MS 3000

static void probe_at_once(struct hf_health *h, struct hf_health_target *t, struct hf_ms now)
{
	hf_targets_cancel_probe(h, t);
	t->check.next_probe = now;
	t->fast_retry_until.ms = now.ms + FAST_RETRY_MS;
	hf_schedule_wake_at(h, now);
}

/* Whether the verdict was published at `since` or later. A verdict from the future does not count:
 * it was dated by a wrong clock, and may be of any age. */
static bool is_verdict_recent(const struct hf_verdict *verdict, struct hf_stamp since,
			      struct hf_stamp stamp)
{
	return hf_verdict_is_published_since(verdict, since) &&
	       !hf_verdict_is_published_since(verdict,
					      HF_STAMP(stamp.tenths + 2 * HF_HEALTH_CLOCK_JUMP));
}

void hf_pending_on_join(struct hf_health *h, struct hf_health_target *t, bool is_checker,
			struct hf_ms now)
{
	const struct hf_stamp stamp = hf_health_stamp(h, now);
	const struct hf_stamp departed = hf_targets_departure_time(h, t->key);
	const struct hf_stamp since = HF_STAMP(MAX(
		departed.tenths + 1, hf_stamp_before(stamp, HF_AGE(HF_JOINED_VERDICT_TTL)).tenths));
	const struct hf_verdict verdict = hf_verdict_read(h->store, t->key);
	/* A server whose checks failed while it was removed, as during its restart, needs only one
	 * pass, like any other new server. */
	const bool has_failed_while_removed = t->is_relisted && !hf_verdict_is_up(&verdict) &&
					      !hf_verdict_awaits_first_pass(&verdict);
	struct hf_health_kv_buf buf;

	t->fast_retry_until.ms = now.ms + FAST_RETRY_MS;
	if (is_verdict_recent(&verdict, since, stamp) && !has_failed_while_removed)
		return;
	/* Publishes that the backend has joined, or else waits locally. A "down" verdict is
	 * replaced if it is outdated, because nobody has checked the backend under this key
	 * since. */
	if (hf_verdict_is_up(&verdict) ? is_checker
				       : departed.tenths || t->has_new_key || t->is_relisted) {
		hf_verdict_build_initial(&buf, h->store, t->key, stamp);
		hf_health_put_and_send(h, &buf.entry);
	} else {
		t->pending = (struct hf_pending){ HF_REASON_ADDED, stamp };
	}
}

/* Updates whether the target is drained or disabled. If that has just ended, makes it pending until
 * a check from `since` on passes. */
static void update_out_of_service(struct hf_health *h, struct hf_health_target *t,
				  struct hf_stamp since, struct hf_ms now)
{
	const struct hf_override override = hf_health_find_override(h, t->pool->name, t->member);
	const bool was_out_of_service = t->is_out_of_service;

	t->is_out_of_service = hf_backend_is_drained_or_disabled(t->member, &override);
	if (t->is_out_of_service && !was_out_of_service)
		t->out_of_service_since = hf_health_stamp(h, now);
	if (t->is_out_of_service || !was_out_of_service)
		return;
	t->pending = (struct hf_pending){ HF_REASON_RETURNED, since };
	probe_at_once(h, t, now);
	hf_voting_update(h, t, now);
}

/* Whether an override changed shortly before this node started, so that this node may have missed
 * the end of a drain. */
static bool is_just_before_start(const struct hf_health *h, struct hf_stamp changed)
{
	const struct hf_stamp start = hf_health_stamp(h, h->started_at);

	return changed.tenths <= start.tenths &&
	       hf_stamp_age(changed, start).tenths < HF_JOINED_VERDICT_TTL;
}

void hf_pending_handle_override(struct hf_health *h, const struct hf_override *o,
				struct hf_stamp changed, struct hf_ms now)
{
	const uint32_t latest = hf_health_stamp(h, now).tenths + HF_HEALTH_CLOCK_JUMP;
	const bool was_end_missed = !o->action && is_just_before_start(h, changed);
	const char *backend = strchr(o->target, '/') + 1;

	for (uint32_t i = 0; i < h->target_count; i++) {
		struct hf_health_target *t = &h->targets[i];

		if (strcmp(t->member->name, backend) != 0)
			continue;
		t->is_out_of_service |= was_end_missed && !t->has_passed;
		update_out_of_service(h, t, HF_STAMP(MIN(changed.tenths, latest)), now);
	}
}

void hf_pending_on_members_set(struct hf_health *h, struct hf_health_target *t, struct hf_ms now)
{
	const struct hf_stamp since =
		hf_stamp_before(hf_health_stamp(h, now), HF_AGE(LIST_LOAD_SKEW));

	update_out_of_service(h, t, HF_STAMP(MAX(since.tenths, t->out_of_service_since.tenths + 1)),
			      now);
}

/* Whether the checkers would have found the backend down by now. This ends the wait of a node that
 * can't check the backend, if the checkers run an older release that does not publish passes. */
static bool is_down_verdict_overdue(const struct hf_health_target *t, struct hf_stamp stamp)
{
	const uint64_t checks_ms = (t->rules.fall + 1ULL) * hf_rise_fall_max_period(&t->rules);

	return hf_stamp_age(t->pending.since, stamp).tenths >
	       (checks_ms + t->pool->failover_delay_ms) / STAMP_MS + LIST_LOAD_SKEW + VERDICT_DELAY;
}

void hf_pending_update(struct hf_health *h, struct hf_health_target *t, struct hf_ms now)
{
	const struct hf_stamp stamp = hf_health_stamp(h, now);
	struct hf_verdict verdict;

	if (!t->pending.reason)
		return;
	verdict = hf_verdict_read(h->store, t->key);
	if (hf_verdict_is_up(&verdict) && !is_verdict_recent(&verdict, t->pending.since, stamp) &&
	    ((t->is_checked_here && t->check.failures) || !is_down_verdict_overdue(t, stamp)))
		return;
	t->pending.reason = HF_REASON_NONE;
	h->callbacks.on_change(h->context);
}

bool hf_pending_handle_pass(struct hf_health *h, struct hf_health_target *t, struct hf_ms now)
{
	const struct hf_stamp stamp = hf_health_stamp(h, now);
	struct hf_health_kv_buf buf;

	if (!t->pending.reason || hf_health_probes_host_only(t))
		return false;
	hf_verdict_build_refresh(&buf, h->store, t->key,
				 HF_STAMP(MAX(stamp.tenths, t->pending.since.tenths)));
	hf_health_put_and_send(h, &buf.entry);
	t->pending.reason = HF_REASON_NONE;
	return true;
}
