/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The state of a pool's backend. It derives from three independent inputs: the pool's member list,
 * an operator's override (a drain, disable or weight), and the verdict (the health check result
 * that the nodes agree on). No I/O.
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
 * A backend is checked in every state. A REMOVED one is checked only while it has flows or can be a
 * fallback, which serves again if the pool's list has no usable member left (fallback.h). A PENDING
 * backend keeps its flows and gets no new ones; that state ends with a passed check that started
 * after the backend was added or undrained (pending.c). A backend without a check is never PENDING
 * or DOWN. A backend is also never PENDING if no other backend of its pool is up, since waiting
 * would leave clients without one. After a drain, the same holds below the pool's `min_backends`,
 * since its VIPs would be withdrawn.
 *
 * weights.h turns the states of a pool into weights. It calls an UP backend STARTING during its
 * slow start.
 */
#ifndef HF_LBNODE_HEALTH_BACKEND_STATE_H
#define HF_LBNODE_HEALTH_BACKEND_STATE_H

#include "lbnode/discovery/core/members.h"
#include "lbnode/health/core/override.h"
#include "lbnode/health/core/verdict.h"
#include "proto/state.h"

/* Why a backend is in its state. */
enum hf_backend_reason {
	HF_REASON_NONE,	 /* the backend is up */
	HF_REASON_ADDED, /* no check has finished since the backend joined its pool */
	/* The backend has returned from a drain or disable, and no check has passed since. */
	HF_REASON_RETURNED,
	HF_REASON_CHECK, /* checks fail; the verdict has the cause */
	/* The backend is drained or disabled by an override. */
	HF_REASON_OVERRIDE,
	HF_REASON_LIST, /* the pool's list marks the backend as drained, or no longer has it */
};

/* How many of a pool's backends are up, without those that wait for a check. */
enum hf_others_up {
	HF_OTHERS_NONE,
	HF_OTHERS_TOO_FEW, /* fewer than `min_backends`, and no backup */
	HF_OTHERS_ENOUGH,
};

struct hf_backend_state_inputs {
	const struct hf_pool_member *member;
	const struct hf_override *override;
	const struct hf_verdict *verdict;
	bool has_returned_from_drain; /* no check has passed since the drain or disable ended */
	enum hf_others_up others_up;
	/* Removed from the pool's list, but serving again since the list is unusable. */
	bool is_fallback;
};

struct hf_state_and_reason {
	enum hf_usable_state state;
	enum hf_backend_reason reason;
};

struct hf_state_and_reason hf_backend_derive_state(const struct hf_backend_state_inputs *inputs);

/* Whether the backend is DRAINED or DISABLED. */
bool hf_backend_is_drained_or_disabled(const struct hf_pool_member *member,
				       const struct hf_override *override);

#endif
