/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The state of a pool's backend. It derives from three independent inputs: the pool's list, an
 * operator's override, and the verdict.
 *
 *	         added                 a new check passes
 *	    --------------> PENDING -----------------------> UP <------.
 *	                     ^   |                           |         | `rise` checks pass
 *	                     |   | checks fail               | `fall`  |
 *	      the last drain |   |                           v  fail   |
 *	      or disable ends|   `------------------------> DOWN ------'
 *	                     |                               ^
 *	    ------> DRAINED, DISABLED -----------------------'
 *	    from any state             it ends while checks fail
 *
 *	    ------> REMOVED ------> forgotten; or PENDING, if it is listed again
 *	    from any state
 *
 * A backend is checked in every state, a REMOVED one only while it has flows or can be a fallback.
 * A PENDING backend keeps its flows and gets no new ones (pending.c). None is PENDING if no other
 * backend of its pool is up, since clients would have none. After a drain, the same holds below
 * `min_backends`, since the pool's VIPs would be withdrawn. An UP backend is called STARTING during
 * its slow start.
 */
#ifndef HF_LBNODE_HEALTH_BACKEND_STATUS_H
#define HF_LBNODE_HEALTH_BACKEND_STATUS_H

#include "lbnode/discovery/core/members.h"
#include "lbnode/health/core/override.h"
#include "lbnode/health/core/reported_weight.h"
#include "lbnode/health/core/server.h"
#include "lbnode/health/core/verdict.h"
#include "lib/base/time.h"
#include "proto/state.h"

/* Why a backend is in its state. */
enum hf_backend_reason {
	HF_REASON_NONE,	 /* the backend is up */
	HF_REASON_ADDED, /* no check has finished since the backend joined its pool */
	/* The backend has returned from a drain or disable, and no check has passed since. */
	HF_REASON_RETURNED,
	HF_REASON_CHECK,    /* checks fail; the verdict has the cause */
	HF_REASON_OVERRIDE, /* a drain or disable */
	HF_REASON_LIST,	    /* the pool's list marks the backend as drained, or no longer has it */
};

/* A pool member with its current state and weight, whether it serves or not. */
struct hf_backend_status {
	struct hf_pool_member member;
	uint64_t key;	/* hf_health_key() */
	uint32_t index; /* index among the pool's members */
	struct hf_verdict verdict;
	/* When its slow start began after discovery or an undrain; 0: not recently. */
	struct hf_stamp joined_at;
	struct hf_override override;
	struct hf_reported_weight reported;
	/* Only this node finds the backend down, and this node may be cut off from the network
	 * (cut_off.c). */
	bool is_local_verdict;
	bool is_preferred; /* preferred as the pool's one active backend */
	/* The backend's drain has ended, and no check has passed since. */
	bool has_returned_from_drain;
	bool is_fallback_candidate; /* removed so recently that it may still serve as a fallback */
	bool is_fallback;	    /* removed, but serving as a fallback */
	bool was_fallback;	    /* served as a fallback when weights were last computed */
	/* A removed member of a pool with `role: primary`, which a listed member has replaced as
	 * the primary. */
	bool is_replaced_primary;
	struct hf_server_view server; /* only while the verdict is down */
	enum hf_usable_state state;
	enum hf_backend_reason reason;
	/* The weight when the backend is fully up: the operator's, or else the one that it reports,
	 * or else the configured one. */
	uint32_t full_weight;
	/* The current weight; 0: no new flows. A slow start raises it from a tenth of `full_weight`
	 * to all of it. */
	uint32_t weight;
	/* In a pool with `balance`: the factor by which load scales `weight` (factor_kv.h). It is 0
	 * for all members of other pools. */
	uint32_t factor;
	bool fails_only_locally; /* the cluster's verdict is up, but this node's own check fails */
	/* The backend's connections are reset, because it is down or a standby. */
	bool resets_connections;
	/* The backend is drained or removed, and its check shows that it has shut down. Its UDP
	 * flows then move to other backends. */
	bool has_stopped;
	/* Down only because the backend lacks the pool's `role` (primary or replica), which is not
	 * a fault. */
	bool has_other_role;
	struct hf_ms drain_left; /* while DRAINED: the time that the backend's flows have left */
};

/* Returns a weight of the backend, scaled by its factor. Only the ratios within a pool matter. */
static inline uint32_t hf_backend_apply_factor(const struct hf_backend_status *s, uint32_t weight)
{
	return weight * (s->factor ?: 1);
}

/* Whether the backend is drained, disabled or removed. */
static inline bool hf_backend_is_out_of_service(const struct hf_backend_status *s)
{
	return s->state == HF_USABLE_DRAINED || s->state == HF_USABLE_DISABLED ||
	       s->state == HF_USABLE_REMOVED;
}

/* Whether the backend's open connections are reset. */
static inline bool hf_backend_is_terminated(const struct hf_backend_status *s)
{
	return s->resets_connections || s->state == HF_USABLE_DISABLED;
}

/* Whether the backend is removed, and does not serve as a fallback. */
static inline bool hf_backend_is_unlisted(const struct hf_backend_status *s)
{
	return s->member.is_removed && !s->is_fallback;
}

/* Whether the backend is up, including during its slow start. */
static inline bool hf_backend_is_up(const struct hf_backend_status *s)
{
	return s->state == HF_USABLE_UP || s->state == HF_USABLE_STARTING;
}

/* Whether the backend is a backup or a standby that is not needed, or reports a weight of 0. */
static inline bool hf_backend_is_spare(const struct hf_backend_status *s)
{
	return !s->weight && hf_backend_is_up(s);
}

static inline bool hf_backend_is_drained_or_disabled(const struct hf_pool_member *member,
						     const struct hf_override *override)
{
	return member->is_drained || hf_override_is_drain_or_disable(override);
}

#endif
