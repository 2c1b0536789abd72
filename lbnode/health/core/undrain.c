// SPDX-License-Identifier: BSD-2-Clause
/*
 * Detects that a backend's drain or disable has ended, by an **override** (an operator's command)
 * or in its pool's list. The backend is then **pending**: it gets no new clients until a new health
 * check passes (pending.c). A **target** is a backend with a health check.
 */
#include <string.h>
#include <sys/param.h>

#include "lbnode/health/core/internal.h"

static void probe_at_once(struct hf_health *h, struct hf_health_target *t, struct hf_ms now)
{
	hf_health_cancel_probe(h, t);
	t->check.next_probe = now;
	t->fast_retry_until.ms = now.ms + FAST_RETRY_MS;
	hf_health_wake_at(h, now);
}

/* Updates whether the target is drained or disabled. If that has just ended, makes the target
 * pending until a check passes at `since` or later. */
static void update_out_of_service(struct hf_health *h, struct hf_health_target *t,
				  struct hf_stamp since, bool was_end_missed, struct hf_ms now)
{
	const struct hf_override override = hf_health_find_override(h, t->pool->name, t->member);
	const bool was_out_of_service = t->is_out_of_service;

	t->is_out_of_service = hf_backend_is_drained_or_disabled(t->member, &override);
	if (t->is_out_of_service && !was_out_of_service)
		t->out_of_service_since = hf_shared_stamp(h->shared, now);
	if (t->is_out_of_service || !(was_out_of_service || (was_end_missed && !t->has_passed)))
		return;
	t->awaits_slow_start |= was_out_of_service && t->pool->slow_start_ms;
	t->pending = (struct hf_pending){ HF_REASON_RETURNED, .since = since };
	probe_at_once(h, t, now);
	hf_voting_update(h, t, now);
}

/* Whether an override changed shortly before this node started, so that this node may have missed
 * the end of a drain. */
static bool is_just_before_start(const struct hf_health *h, struct hf_stamp changed)
{
	const struct hf_stamp start = hf_shared_stamp(h->shared, h->started_at);

	return changed.tenths <= start.tenths &&
	       hf_stamp_age(changed, start).tenths < HF_JOINED_VERDICT_TTL;
}

/* Handles an override (a drain, disable or weight) that was set or ended at `changed`. Its `target`
 * is the text "POOL/BACKEND", and an `action` of 0 means that it has ended. */
void hf_undrain_handle_override(struct hf_health *h, const struct hf_override *o,
				struct hf_stamp changed, struct hf_ms now)
{
	const uint32_t latest = hf_shared_stamp(h->shared, now).tenths + HF_CLOCK_JUMP;
	const bool was_end_missed = !o->action && is_just_before_start(h, changed);
	const char *backend = strchr(o->target, '/') + 1;

	for (uint32_t i = 0; i < h->target_count; i++) {
		struct hf_health_target *t = &h->targets[i];

		if (strcmp(t->member->name, backend) == 0)
			update_out_of_service(h, t, HF_STAMP(MIN(changed.tenths, latest)),
					      was_end_missed, now);
	}
}

/* Makes the target pending if the pool's new list no longer marks it as drained. */
void hf_undrain_on_members_set(struct hf_health *h, struct hf_health_target *t, struct hf_ms now)
{
	const struct hf_stamp since =
		hf_stamp_before(hf_shared_stamp(h->shared, now), HF_AGE(LIST_LOAD_SKEW));

	update_out_of_service(h, t, HF_STAMP(MAX(since.tenths, t->out_of_service_since.tenths + 1)),
			      false, now);
}
