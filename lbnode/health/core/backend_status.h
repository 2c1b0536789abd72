/* SPDX-License-Identifier: BSD-2-Clause */
/* A pool member with the inputs and the results of hf_pool_compute_weights() (weights.h). */
#ifndef HF_LBNODE_HEALTH_BACKEND_STATUS_H
#define HF_LBNODE_HEALTH_BACKEND_STATUS_H

#include "lbnode/health/core/backend_state.h"
#include "lbnode/health/core/reported_weight.h"
#include "lbnode/health/core/udp_ports.h"
#include "lib/base/time.h"

/* A pool member with its current state and weight, whether it serves or not. */
struct hf_backend_status {
	struct hf_pool_member member;
	uint32_t index; /* index among the pool's members */
	struct hf_verdict verdict;
	/* When discovery added the backend, which starts its slow start; 0: not recently. */
	struct hf_stamp joined_at;
	struct hf_override override;
	struct hf_reported_weight reported;
	/* Only this node finds the backend down, and this node may be cut off from the network
	 * (self_isolation.h). */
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
	enum hf_udp_ports udp_ports; /* of a removed member that fails its check */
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
	/* Up but without a weight: a backup, a standby, or a backend that reports 0. */
	bool is_spare;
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

/* Whether the backend is up, including during its slow start. */
static inline bool hf_backend_is_up(const struct hf_backend_status *s)
{
	return s->state == HF_USABLE_UP || s->state == HF_USABLE_STARTING;
}

#endif
