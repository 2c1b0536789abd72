/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Decides which members of a pool serve now, and with which weights. That follows from the
 * configuration, the verdicts and the overrides, which are the same on all nodes. No I/O.
 *
 * backend_state.h gives each member its state. Those that are up serve, with two exceptions:
 *
 *  - **Fail open**: if none is up, all of them serve. Checks that fail everywhere are more likely
 *    to be wrong than all backends are to be dead, and there is nothing to lose. But those stay out
 *    against which there is more evidence than against others. With `fail_open: false` none serves.
 *  - **Panic**: if more than `panic_threshold` percent of them went down within ten seconds, all of
 *    them serve until fewer are down, except those that refuse connections.
 *
 * A **backup** is spare, and has no weight, while `min_backends` others serve. One that is up is
 * preferred to both exceptions.
 *
 * If the list has no usable member left, removed ones may serve (fallback.h).
 *
 * With **one active** backend, only the preferred one of those that could serve has a weight, or
 * else the first (active.h). The others are spare.
 *
 * A backend's weight is an operator's, or else the one that it reports (reported_weight.h), or else
 * the configured one. A backend that has come back, or that a source has added, begins with a tenth
 * of its weight, and has all of it after `slow_start`.
 */
#ifndef HF_LBNODE_HEALTH_USABLE_H
#define HF_LBNODE_HEALTH_USABLE_H

#include "lbnode/health/core/backend_state.h"
#include "lbnode/health/core/reported_weight.h"
#include "lib/base/time.h"

#define HF_HALF_OPEN_DIVISOR 10	 /* a backend on trial has one of so many parts of its weight */
#define HF_PANIC_WINDOW	     100 /* stamps */

/* A member of a pool, as it serves now. */
struct hf_usable {
	struct hf_pool_member member;
	uint32_t index; /* among its pool's members */
	struct hf_verdict verdict;
	struct hf_stamp joined_at; /* when its source added it (slow_start.c); 0: not lately */
	struct hf_override override;
	struct hf_reported_weight reported;
	/* The verdict is this node's own, without a witness (self_isolation.h). */
	bool is_local_verdict;
	bool is_half_open;	  /* it is down, but has a small share (verdict.h) */
	bool is_preferred;	  /* as the pool's one active backend */
	bool is_undrained;	  /* from a drain, and no check has passed since */
	bool can_be_fallback;	  /* it is removed, and its source has dropped it lately */
	bool is_fallback;	  /* it serves for that reason, */
	bool was_fallback;	  /* or did so in the last plan */
	bool is_replaced_primary; /* it is removed, and a listed server has replaced it */
	enum hf_usable_state state;
	enum hf_backend_reason reason;
	uint32_t full_weight; /* the weight that it has when it is up */
	uint32_t weight;      /* the weight that it has now; 0: it gets no new flows */
	/* All nodes agree that it is up, but this node's own check fails. */
	bool fails_only_locally;
	bool is_spare;	     /* it is up without a weight: a backup, a standby, or it reports 0 */
	bool is_reset;	     /* its pool ends its connections, since it is down or stands by */
	bool has_stopped;    /* it is out, and its check gets no answer, so UDP flows leave it */
	bool has_other_role; /* it is down as the pool's `role` expects, which is no fault */
	struct hf_ms drain_left; /* DRAINED: how much time its flows have left */
};

/*
 * Sets member, state and weights of usable[0..hf_members_total(pool)-1]. The caller has filled in
 * their verdicts, is_local_verdict, trials, overrides, reported weights, is_preferred,
 * is_undrained, `joined`, can_be_fallback, was_fallback and is_replaced_primary. `stamp` is the
 * cluster's clock, `drain_ms` how long a drain lasts.
 *
 * The entries may get another order. Removed members that are not in use come last.
 *
 * Weights may change by time alone. If so, and if that is before *again, *again becomes the stamp
 * at which to call this again.
 */
enum hf_pool_state hf_usable_compute_weights(struct hf_usable *usable,
					     const struct hf_pool_members *pool, uint32_t drain_ms,
					     struct hf_stamp stamp, struct hf_stamp *next_change);

/* Returns how many entries come before the removed members that are not in use. */
uint32_t hf_usable_count_in_pool(const struct hf_usable *usable, uint32_t total);

/* Whether half of the pool is still up if `more` of its backends go down. Those that were taken out
 * don't count. */
bool hf_usable_can_lose(const struct hf_usable *usable, uint32_t count, uint32_t extra_down);

/* Whether a backend's connections are reset because it is down, and at most one backend is left
 * that may have any. A mere standby does not count: this node may not know yet that it is active.
 */
bool hf_usable_has_failed_over(const struct hf_usable *usable, uint32_t count);

/* Whether it was taken out: drained, disabled or removed. */
bool hf_usable_is_out_of_service(const struct hf_usable *usable);

/* Whether its pool has no use for it. A spare or pending one has no weight either, but keeps all
 * its flows. */
bool hf_usable_is_unused(const struct hf_usable *usable);

/* Whether only the lack of a new check keeps it from being up. */
bool hf_usable_awaits_check(const struct hf_usable *usable);

/* Whether it is up, or starting. */
bool hf_usable_is_up(const struct hf_usable *usable);

/* Returns how many backups have a weight or, with `are_backups` false, how many other backends. */
uint32_t hf_usable_count_serving(const struct hf_usable *usable, uint32_t count, bool are_backups);

/* Compares all but drain_left, which falls all the time. Both are of the same member. */
bool hf_usable_equal(const struct hf_usable *a, const struct hf_usable *b);

#endif
