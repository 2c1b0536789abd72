// SPDX-License-Identifier: BSD-2-Clause
/*
 * Keeps a backend **pending**, without new clients, after it was added to its pool or its drain has
 * ended (undrain.c). That lasts until a health check passes that started after this change.
 *
 * Normally a few nodes, the **checkers**, probe each **target** (a backend with a health check),
 * and publish a **verdict**, up or down, in the cluster's KV store. The pending state, however, is
 * local to each node. So no node sends clients to the backend while a message is still on its way,
 * and a node that learns of the change late disturbs no other.
 *
 * Each node probes a pending backend at once. The first that sees it pass publishes the unchanged
 * verdict again; its new date tells nodes that can't probe the backend to stop waiting. For an
 * added backend, the checkers also publish an **initial** verdict: down until the first pass.
 */
#include <sys/param.h>

#include "lbnode/health/core/internal.h"

/* In tenths of a second: the time that checkers need to confirm their own connectivity, and to
 * spread a verdict to all nodes. */
#define VERDICT_DELAY	  (3 * HF_STAMPS_PER_SECOND)
#define RETRY_INTERVAL_MS 500

/* Whether the verdict was published at `since` or later. `stamp` is the current time on the
 * cluster's clock. A verdict from the future does not count: it was dated by a wrong clock, and may
 * be of any age. */
static bool is_verdict_recent(const struct hf_verdict *verdict, struct hf_stamp since,
			      struct hf_stamp stamp)
{
	return hf_verdict_is_published_since(verdict, since) &&
	       !hf_verdict_is_published_since(verdict, HF_STAMP(stamp.tenths + 2 * HF_CLOCK_JUMP));
}

/* Makes a backend that was just added to its pool wait for its first passed check. */
void hf_pending_on_join(struct hf_health *h, struct hf_health_target *t, bool is_checker,
			struct hf_ms now)
{
	const struct hf_stamp stamp = hf_shared_stamp(h->shared, now);
	const struct hf_stamp departed = hf_health_departure_time(h, t->key);
	/* Only a verdict from the last few minutes counts, and only if it is from after the backend
	 * last left the pool (`departed`; 0: it has not). */
	const struct hf_stamp since = HF_STAMP(MAX(
		departed.tenths + 1, hf_stamp_before(stamp, HF_AGE(HF_JOINED_VERDICT_TTL)).tenths));
	const struct hf_verdict verdict = hf_verdict_read(h->store, t->key);
	/* A backend that is listed again may have failed its checks while it was removed, as during
	 * its restart. It then needs only one pass instead of `rise`, like any other new
	 * backend. */
	const bool has_failed_while_removed = t->is_relisted && !hf_verdict_is_up(&verdict) &&
					      !hf_verdict_awaits_first_pass(&verdict);
	const struct hf_verdict initial = hf_verdict_make_initial(&verdict, stamp);

	t->fast_retry_until.ms = now.ms + FAST_RETRY_MS;
	/* Other nodes have added the backend earlier, and their verdict applies. */
	if (is_verdict_recent(&verdict, since, stamp) && !has_failed_while_removed)
		return;
	/* Replace the old verdict with an initial one, or else just wait on this node. Only a
	 * checker replaces "up". Any node replaces a "down" that is left over from an earlier time
	 * in which the backend had this key. */
	if (hf_verdict_is_up(&verdict) ? is_checker
				       : departed.tenths || t->has_new_key || t->is_relisted)
		hf_health_publish_verdict(h, t->key, &initial, stamp);
	else
		t->pending = (struct hf_pending){ HF_REASON_ADDED, .since = stamp };
}

/* Whether the target has been pending for so long that its checkers would have found it down by
 * now. A node that can't probe the backend needs this timeout, in case no checker publishes a
 * pass. */
static bool is_down_verdict_overdue(const struct hf_health_target *t, struct hf_stamp stamp)
{
	const uint64_t checks_ms = (t->rules.fall + 1ULL) * hf_rise_fall_max_period(&t->rules);

	return hf_stamp_age(t->pending.since, stamp).tenths >
	       (checks_ms + t->pool->failover_delay_ms) / HF_STAMP_MS + LIST_LOAD_SKEW +
		       VERDICT_DELAY;
}

/* Ends the pending state, unless the target must still wait for a pass. */
void hf_pending_update(struct hf_health *h, struct hf_health_target *t, struct hf_ms now)
{
	const struct hf_stamp stamp = hf_shared_stamp(h->shared, now);
	struct hf_verdict verdict;

	if (!t->pending.reason)
		return;
	verdict = hf_verdict_read(h->store, t->key);
	/* A "down" verdict takes over from the pending state, and a recent "up" verdict shows a
	 * pass. With an older "up" verdict, wait for the timeout, and beyond it while this node's
	 * own probes fail. */
	if (hf_verdict_is_up(&verdict) && !is_verdict_recent(&verdict, t->pending.since, stamp) &&
	    ((t->is_checked_here && t->check.failures) || !is_down_verdict_overdue(t, stamp)))
		return;
	t->pending.reason = HF_REASON_NONE;
	h->callbacks.on_change(h->context);
}

/* Handles a passed probe, and returns whether that ends the pending state. A probe that tests only
 * the backend's kernel, and not its service, does not. */
bool hf_pending_handle_pass(struct hf_health *h, struct hf_health_target *t, struct hf_ms now)
{
	const struct hf_stamp stamp = hf_shared_stamp(h->shared, now);
	struct hf_verdict verdict;

	if (!t->pending.reason || hf_health_probes_host_only(t))
		return false;
	verdict = hf_verdict_read(h->store, t->key);
	verdict.version = 0; /* so that a later publication stays */
	hf_health_publish_verdict(h, t->key, &verdict,
				  HF_STAMP(MAX(stamp.tenths, t->pending.since.tenths)));
	t->pending.reason = HF_REASON_NONE;
	return true;
}

/* A server often starts to listen just after its drain has ended, and must not wait a whole
 * interval then. A silent one gets no retries, since their timeouts would delay regular probes. */
static bool gets_retries(const struct hf_health_target *t, const struct hf_cause *cause)
{
	return t->pending.reason == HF_REASON_RETURNED &&
	       hf_failure_classify(cause) != HF_FAILURE_SILENCE;
}

/* A retry's failure does not count towards `fall`. Otherwise a server that is a second late would
 * be down, and would need `rise` intervals to return. */
bool hf_pending_is_failed_retry(const struct hf_health_target *t, const struct hf_cause *cause)
{
	return gets_retries(t, cause) && t->check.probe_started.ms < t->pending.regular_probe_at.ms;
}

void hf_pending_schedule_retry(struct hf_health_target *t, const struct hf_cause *cause,
			       struct hf_ms now)
{
	if (!gets_retries(t, cause))
		return;
	if (!hf_pending_is_failed_retry(t, cause))
		t->pending.regular_probe_at = t->check.next_probe;
	t->check.next_probe.ms = MIN(t->pending.regular_probe_at.ms, now.ms + RETRY_INTERVAL_MS);
}
