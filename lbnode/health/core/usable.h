/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Decides which members (backends) of a pool serve now, and with which weights. The inputs are the
 * same on all nodes: the configuration, the verdicts (agreed health results) and operators'
 * overrides. No I/O.
 *
 * backend_state.h gives each member its state. Members that are up serve. Members that are down
 * serve in two cases:
 *
 *  - **Fail open**: if none is up, all serve. Checks that fail everywhere are more likely to be
 *    wrong than all backends are to be dead, and there is nothing to lose. Backends with stronger
 *    evidence of failure than the others still stay out. With `fail_open: false` none serves.
 *  - **Panic**: if more than `panic_threshold` percent of them went down within ten seconds, all
 *    serve until fewer are down, except those that refuse connections.
 *
 * A **backup** is spare, and has no weight, while `min_backends` other backends serve. A backup
 * that is up is used in preference to failing open or panicking.
 *
 * If the pool's list has no usable member left, removed members may serve as fallbacks
 * (fallback.h).
 *
 * With **one active** backend, only one of those that could serve has a weight: the preferred one,
 * or else the first (active.h). The others are spare.
 *
 * A backend's weight is the one that an operator has set, or else the one that it reports
 * (reported_weight.h), or else the configured one. A backend that has recovered, or that discovery
 * has added, starts with a tenth of its weight, and reaches all of it after `slow_start`.
 */
#ifndef HF_LBNODE_HEALTH_USABLE_H
#define HF_LBNODE_HEALTH_USABLE_H

#include "lbnode/health/core/backend_state.h"
#include "lbnode/health/core/reported_weight.h"
#include "lib/base/time.h"

#define HF_HALF_OPEN_DIVISOR 10	 /* a half-open backend gets its weight divided by this */
#define HF_PANIC_WINDOW	     100 /* in stamps (tenths of a second) */

/* A pool member with its current state and weight, whether it serves or not. */
struct hf_usable {
	struct hf_pool_member member;
	uint32_t index; /* index among the pool's members */
	struct hf_verdict verdict;
	/* When discovery added the backend (slow_start.c); 0: not recently. */
	struct hf_stamp joined_at;
	struct hf_override override;
	struct hf_reported_weight reported;
	/* The verdict is only this node's, which may be cut off (self_isolation.h). */
	bool is_local_verdict;
	bool is_half_open; /* down, but given a small share of connections as a test (verdict.h) */
	bool is_preferred; /* preferred as the pool's one active backend */
	bool is_undrained; /* the backend's drain has ended, and no check has passed since */
	bool can_be_fallback;	  /* removed, but dropped by its source only recently */
	bool is_fallback;	  /* removed, but serving as a fallback */
	bool was_fallback;	  /* served as a fallback in the last plan */
	bool is_replaced_primary; /* a removed primary that a listed server has replaced */
	enum hf_usable_state state;
	enum hf_backend_reason reason;
	uint32_t full_weight;	 /* the weight when the backend is fully up */
	uint32_t weight;	 /* the current weight; 0: no new flows */
	bool fails_only_locally; /* the cluster's verdict is up, but this node's own check fails */
	/* Up but without a weight: a backup, a standby, or a backend that reports 0. */
	bool is_spare;
	bool is_reset; /* the backend's connections are reset, because it is down or a standby */
	/* Drained or removed, and the server has stopped, so UDP flows move away. */
	bool has_stopped;
	/* Down only because the server lacks the pool's `role`, which is not a fault. */
	bool has_other_role;
	struct hf_ms drain_left; /* while DRAINED: the time that the backend's flows have left */
};

/*
 * Sets the member, state and weights of usable[0..hf_members_total(pool)-1]. The caller must have
 * set verdict, is_local_verdict, is_half_open, override, reported, is_preferred, is_undrained,
 * joined_at, can_be_fallback, was_fallback and is_replaced_primary. `stamp` is the cluster's clock,
 * and `drain_ms` is the duration of a drain.
 *
 * The entries may be reordered. Removed members that are not in use come last.
 *
 * Weights may change with time alone. If that happens before *next_change, *next_change is lowered
 * to the stamp at which to call this function again.
 */
enum hf_pool_state hf_usable_compute_weights(struct hf_usable *usable,
					     const struct hf_pool_members *pool, uint32_t drain_ms,
					     struct hf_stamp stamp, struct hf_stamp *next_change);

/* Returns the number of entries without the trailing removed members that are not in use. */
uint32_t hf_usable_count_in_pool(const struct hf_usable *usable, uint32_t total);

/* Whether half of the pool is still up if `extra_down` more backends go down. Backends that are out
 * of service don't count. */
bool hf_usable_can_lose(const struct hf_usable *usable, uint32_t count, uint32_t extra_down);

/* Whether some backend's connections are reset because it is down, and at most one backend is left
 * that may have connections. A standby that is reset does not count as down: this node may not know
 * yet that it is active. */
bool hf_usable_has_failed_over(const struct hf_usable *usable, uint32_t count);

/* Whether the backend is drained, disabled or removed. */
bool hf_usable_is_out_of_service(const struct hf_usable *usable);

/* Whether the pool has no use for the backend. That is false for a spare or pending backend, which
 * has no weight either but keeps all its flows. */
bool hf_usable_is_unused(const struct hf_usable *usable);

/* Whether the backend would be up, except that it waits for a new check. */
bool hf_usable_awaits_check(const struct hf_usable *usable);

/* Whether the backend is up, including during its slow start. */
bool hf_usable_is_up(const struct hf_usable *usable);

/* Counts the backups that have a weight or, if `are_backups` is false, the other backends that have
 * one. */
uint32_t hf_usable_count_serving(const struct hf_usable *usable, uint32_t count, bool are_backups);

/* Compares two states of the same member. Ignores drain_left, which decreases all the time. */
bool hf_usable_equal(const struct hf_usable *a, const struct hf_usable *b);

#endif
