/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The state of a pool's backend. Three sources say something about it, and none can answer for
 * another: its pool's list, an operator, and checks. No I/O.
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
 * A backend is checked in every state; a REMOVED one only while it has flows or is a fallback
 * (fallback.h). While it is PENDING it keeps its flows, and gets no new ones; pending.c says which
 * check ends that. A backend without a check is never PENDING or DOWN. Nor is one PENDING if no
 * other backend of its pool is up, since waiting would leave clients with none.
 *
 * usable.h turns the states of a pool into weights. It calls an UP backend STARTING during its slow
 * start.
 */
#ifndef HF_LBNODE_HEALTH_BACKEND_STATE_H
#define HF_LBNODE_HEALTH_BACKEND_STATE_H

#include "lbnode/discovery/core/members.h"
#include "lbnode/health/core/override.h"
#include "lbnode/health/core/verdict.h"
#include "proto/state.h"

enum hf_backend_reason {
	HF_REASON_NONE,	    /* it is up */
	HF_REASON_ADDED,    /* no check has ended since it joined its pool */
	HF_REASON_RETURNED, /* no check has passed since its drain ended */
	HF_REASON_CHECK,    /* the verdict has the cause */
	HF_REASON_OVERRIDE,
	HF_REASON_LIST, /* its pool's list calls it drained, or lacks it */
};

struct hf_backend_state_inputs {
	const struct hf_pool_member *member;
	const struct hf_override *override;
	const struct hf_verdict *verdict;
	bool is_undrained;    /* from a drain, and no check has passed since */
	bool has_alternative; /* another backend of its pool is up */
	bool is_fallback;     /* it is removed, but in use (fallback.h) */
};

struct hf_backend_status {
	enum hf_usable_state state;
	enum hf_backend_reason reason;
};

struct hf_backend_status hf_backend_derive_state(const struct hf_backend_state_inputs *inputs);

/* Whether the backend is DRAINED or DISABLED. */
bool hf_backend_is_drained_or_disabled(const struct hf_pool_member *member,
				       const struct hf_override *override);

#endif
