/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The pools that each backend is or was in, and its state in each. Members of two pools may have
 * the same tunnel endpoint, and so the same backend id. A backend's state in one pool does not
 * affect the other: if it is down, drained or removed in one, it keeps serving the other.
 *
 * A flow knows only its service, and so the pool that the service has now. If a service gets
 * another pool, the backends of its old pool are therefore added to the new pool as draining
 * (struct hf_pool_successor). So a pool may drain one of its own servers under another tunnel. That
 * drain ends if the server's connections are reset, or it is disabled.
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
	uint16_t pool, backend; /* ids of the pool and of the backend */
	enum hf_pool_member_state member_state;
	/* When the drain ends; valid for HF_IN_POOL_DRAINING and HF_IN_POOL_REMOVED. */
	struct hf_ms until;
	uint32_t next; /* index of the backend's next membership; 0: it has no more */
	/* For a draining backend: nothing answers datagrams there. Its server has stopped, or it is
	 * a Kubernetes worker that has left the pool. */
	bool has_no_server;
	/* For a draining backend: a node that still uses it finds it down. */
	bool is_down_elsewhere;
	bool is_in_plan;
	/* When it was added; 0: other nodes know it by now (forwarding/new_backends.c). */
	struct hf_ms new_since;
};

/* Returns whether the backend gets new flows of the pool, or will when it is up. */
static inline bool hf_membership_is_in_use(const struct hf_membership *member)
{
	return member->member_state != HF_IN_POOL_DRAINING &&
	       member->member_state != HF_IN_POOL_REMOVED;
}

/* Returns whether the backend has left both the plan and the pool, so that it would be new if it
 * came back. */
static inline bool hf_membership_is_forgotten(const struct hf_membership *member)
{
	return member->member_state == HF_IN_POOL_REMOVED && !member->is_in_plan;
}

/* Returns the state to write into the data plane. At a backend that is down, only TCP connections
 * stay. */
static inline enum hf_pool_member_state
hf_membership_dataplane_state(const struct hf_membership *member)
{
	if (member->member_state == HF_IN_POOL_DRAINING &&
	    (member->has_no_server || member->is_down_elsewhere))
		return HF_IN_POOL_DOWN;
	return member->member_state;
}

/* All memberships, linked by backend. Zero-initialize it; the owner frees `all`. */
struct hf_memberships {
	struct hf_membership *all; /* index 0 is unused */
	uint32_t count, capacity;
	bool has_new;			 /* some membership may have `new_since` set */
	bool has_down_elsewhere;	 /* some membership may have `is_down_elsewhere` set */
	uint32_t first[HF_MAX_BACKENDS]; /* by backend id: index of its first membership; 0: none */
};

/* The flows of `pool` now belong to `successor`, which may be the same pool. */
struct hf_pool_successor {
	uint16_t pool, successor;
};

/*
 * Rebuilds the memberships from the pools of a plan, whose ids are pool_ids[]. A backend that was
 * in a pool, and is not in one of that pool's successors, drains in that successor for the
 * configuration's drain timeout. successors[] is sorted by pool. Returns 0, or -ENOMEM with nothing
 * changed.
 */
int hf_memberships_apply(struct hf_memberships *memberships, const struct hf_plan *plan,
			 const uint16_t *pool_ids, const struct hf_backends *backends,
			 const struct hf_pool_successor *successors, uint32_t successor_count,
			 struct hf_ms now);

/* Adds a membership unless it exists, such as one that a previous lbnode had. The next plan is
 * compared with it. Returns 0 or -ENOMEM. */
int hf_memberships_add(struct hf_memberships *memberships, const struct hf_membership *membership);

/* Starts or extends the drain of a backend that the plan lacks. Returns whether anything besides
 * the drain's end has changed. */
bool hf_memberships_extend_drain(struct hf_memberships *memberships,
				 const struct hf_membership *drain);

/* Clears `is_down_elsewhere`, except for drains that were just extended to `until`: no node checks
 * the other backends any more. Returns how many it has cleared. */
uint32_t hf_memberships_expire_remote_down(struct hf_memberships *memberships, struct hf_ms until);

/* Ends the drains whose time is up. Returns whether there were any. */
bool hf_memberships_end_drains(struct hf_memberships *memberships, struct hf_ms now);

/* Removes the backend from all pools. Call it before its id is reused. */
void hf_memberships_remove_backend(struct hf_memberships *memberships, uint16_t backend);

/* Iterate over the backend's memberships. Both return NULL at the end. */
const struct hf_membership *hf_memberships_first(const struct hf_memberships *memberships,
						 uint16_t backend);
const struct hf_membership *hf_memberships_next(const struct hf_memberships *memberships,
						const struct hf_membership *membership);

/* Returns whether the backend has memberships in more than one pool. */
static inline bool hf_memberships_has_several(const struct hf_memberships *m, uint16_t backend)
{
	return m->first[backend] && m->all[m->first[backend]].next;
}

/* Returns the backend's membership in the pool; NULL if it is not in the pool, and was not. */
const struct hf_membership *hf_memberships_find(const struct hf_memberships *memberships,
						uint16_t pool, uint16_t backend);

/* Returns whether the backend's state in any of its pools differs from `best`. */
bool hf_memberships_differ(const struct hf_memberships *memberships, uint16_t backend,
			   enum hf_pool_member_state best);

#endif
