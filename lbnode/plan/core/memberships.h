/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The pools that each backend is or was in, and its state in each. Members of two pools may have
 * the same tunnel endpoint, and so the same id. A backend's state in one pool does not affect the
 * other: if it is down, drained or removed in one, it keeps serving the other.
 *
 * A flow knows only its service, and so the pool that the service has now. If a service gets
 * another pool, the backends of its former pool leave the new one, too (struct hf_pool_successor).
 * So a pool may drain one of its own servers under another tunnel. That ends if the server is reset
 * or disabled.
 *
 * No I/O.
 */
#ifndef HF_LBNODE_MEMBERSHIPS_H
#define HF_LBNODE_MEMBERSHIPS_H

#include <stdbool.h>
#include <stdint.h>

#include "lbnode/bpf/maps/types.h"
#include "lbnode/plan/core/backends.h"
#include "lib/base/time.h"

struct hf_membership {
	uint16_t pool, backend; /* their ids */
	enum hf_pool_member_state member_state;
	struct hf_ms until; /* HF_IN_POOL_DRAINING, HF_IN_POOL_REMOVED: when its drain ends */
	uint32_t next;	    /* index of the backend's next membership; 0: it has no more */
	/* HF_IN_POOL_DRAINING: nothing answers datagrams there. Its server has stopped, or it is a
	 * worker that has left the pool. */
	bool has_no_server;
	bool is_down_elsewhere; /* HF_IN_POOL_DRAINING: by the checks of a node that still has it */
	bool is_in_plan;
	struct hf_ms new_since; /* 0: other nodes know of it (forwarding/new_backends.c) */
};

/* Whether it gets new flows, or will when it is up. */
static inline bool hf_membership_is_in_use(const struct hf_membership *member)
{
	return member->member_state != HF_IN_POOL_DRAINING &&
	       member->member_state != HF_IN_POOL_REMOVED;
}

/* Whether it has left both the plan and the pool, so that it would be new if it came back. */
static inline bool hf_membership_is_forgotten(const struct hf_membership *member)
{
	return member->member_state == HF_IN_POOL_REMOVED && !member->is_in_plan;
}

/* The state for the data plane. At a backend that is down, only TCP connections stay. */
static inline enum hf_pool_member_state
hf_membership_dataplane_state(const struct hf_membership *member)
{
	if (member->member_state == HF_IN_POOL_DRAINING &&
	    (member->has_no_server || member->is_down_elsewhere))
		return HF_IN_POOL_DOWN;
	return member->member_state;
}

/* All zero at first. The owner frees `all`. */
struct hf_memberships {
	struct hf_membership *all; /* from index 1 on */
	uint32_t count, capacity;
	bool has_new;			 /* any may have `new_since` */
	bool has_down_elsewhere;	 /* the same for `is_down_elsewhere` */
	uint32_t first[HF_MAX_BACKENDS]; /* 0: none */
};

/* The flows of `pool` now belong to its successor `heir`, which may be the same pool. */
struct hf_pool_successor {
	uint16_t pool, successor;
};

/*
 * Takes the pools of a plan, whose ids are pool_ids[]. A backend that was in a pool, and is not in
 * one of the pool's successors, leaves that one over the configuration's drain timeout. heirs[] is
 * sorted by pool. Returns 0, or -ENOMEM with nothing changed.
 */
int hf_memberships_apply(struct hf_memberships *memberships, const struct hf_plan *plan,
			 const uint16_t *pool_ids, const struct hf_backends *backends,
			 const struct hf_pool_successor *successors, uint32_t successor_count,
			 struct hf_ms now);

/* Adds a membership that a former lbnode had. The next plan is compared with it. Returns 0 or
 * -ENOMEM. */
int hf_memberships_add(struct hf_memberships *memberships, const struct hf_membership *membership);

/* Begins or prolongs the drain of a backend that the plan lacks. Returns whether more has changed
 * than its end. */
bool hf_memberships_extend_drain(struct hf_memberships *memberships,
				 const struct hf_membership *drain);

/* Clears `is_down_elsewhere`, except for drains that were just prolonged to `until`: no node checks
 * the others any more. Returns how many it has cleared. */
uint32_t hf_memberships_expire_remote_down(struct hf_memberships *memberships, struct hf_ms until);

/* Ends the memberships whose time is up. Returns whether there were any. */
bool hf_memberships_end_drains(struct hf_memberships *memberships, struct hf_ms now);

/* Removes the backend from all pools, before its id is given again. */
void hf_memberships_remove_backend(struct hf_memberships *memberships, uint16_t backend);

/* Return the backend's memberships, one by one; NULL: there are no more. */
const struct hf_membership *hf_memberships_first(const struct hf_memberships *memberships,
						 uint16_t backend);
const struct hf_membership *hf_memberships_next(const struct hf_memberships *memberships,
						const struct hf_membership *membership);

/* Whether the backend has more than one. */
static inline bool hf_memberships_has_several(const struct hf_memberships *m, uint16_t backend)
{
	return m->first[backend] && m->all[m->first[backend]].next;
}

/* NULL: the backend is not in the pool, and was not. */
const struct hf_membership *hf_memberships_find(const struct hf_memberships *memberships,
						uint16_t pool, uint16_t backend);

/* Whether the backend's state in one of its pools differs from `best`. */
bool hf_memberships_differ(const struct hf_memberships *memberships, uint16_t backend,
			   enum hf_pool_member_state best);

#endif
