/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Decides which members (backends) of a pool serve now, and with which weights:
 * hf_pool_compute_weights(). The inputs are the configuration, **verdicts** (the health results
 * that the nodes agree on) and **overrides** (operators' drains, disables and weights). No I/O.
 *
 * Normally the members that are up serve. Members that are down serve in two cases:
 *  - **Fail open**: none is up. Checks that fail everywhere are more likely to be wrong than all
 *    backends are to be dead. Those with stronger evidence of failure than the others still stay
 *    out. With `fail_open: false` none serves.
 *  - **Panic**: more than `panic_threshold` percent went down within ten seconds. All then serve
 *    until fewer are down, except those that refuse connections.
 *
 * A **backup** serves only while fewer than `min_backends` others do; it is preferred to failing
 * open or panicking. In an active/standby pool only one member serves: the preferred one, or else
 * the first that can (active.h). If the pool's list has no usable member left, recently removed
 * ones serve again as **fallbacks** (fallback.h).
 */
#ifndef HF_LBNODE_HEALTH_WEIGHTS_H
#define HF_LBNODE_HEALTH_WEIGHTS_H

#include "lbnode/health/core/backend_status.h"

#define HF_PANIC_WINDOW 100 /* the ten seconds of the panic rule, in tenths of a second */

/*
 * Computes the state and weight of each member, and returns whether the pool is normal, fails open
 * or panics. `statuses` has hf_members_total(pool) entries. `stamp` is the time on the cluster's
 * clock, and `drain_ms` is the duration of a drain.
 *
 * These fields are inputs, which the caller must have set: verdict, is_local_verdict, override,
 * fails_only_locally, reported, is_preferred, has_returned_from_drain, joined_at,
 * is_fallback_candidate, was_fallback, is_replaced_primary and server.
 *
 * The entries may be reordered. Removed members that are not in use come last.
 *
 * During a slow start, weights change with time. *next_change is then lowered to the time at which
 * to call this function again.
 */
enum hf_pool_state hf_pool_compute_weights(struct hf_backend_status *statuses,
					   const struct hf_pool_members *pool, uint32_t drain_ms,
					   struct hf_stamp stamp, struct hf_stamp *next_change);

/* Returns the number of entries without the trailing removed members that are not in use. */
uint32_t hf_pool_count_in_use(const struct hf_backend_status *statuses, uint32_t total);

/* Whether at least half of the pool would not be down if `extra_down` more backends went down.
 * Backends that are out of service don't count. */
bool hf_pool_can_lose(const struct hf_backend_status *statuses, uint32_t count,
		      uint32_t extra_down);

/* Whether some backend has failed and has its connections reset, and at most one backend is left
 * that may have connections. A standby's reset does not count as a failure, because this node may
 * just not know yet that the standby is active. */
bool hf_pool_has_failed_over(const struct hf_backend_status *statuses, uint32_t count);

/* Whether the backend has no weight, and is neither spare nor pending. Spare and pending backends
 * have no weight either, but keep all their flows. */
bool hf_backend_is_unused(const struct hf_backend_status *status);

/* Whether the backend was just added or undrained, and waits for a new health check. */
bool hf_backend_awaits_check(const struct hf_backend_status *status);

/* Counts the backups that have a weight or, if `are_backups` is false, the other backends that have
 * one. */
uint32_t hf_pool_count_serving(const struct hf_backend_status *statuses, uint32_t count,
			       bool are_backups);

/* Compares two states of the same member. Ignores drain_left, which decreases all the time. */
bool hf_backend_status_equal(const struct hf_backend_status *a, const struct hf_backend_status *b);

#endif
