/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A **membership** is the state of one backend in one pool that it is or was in. No I/O.
 *
 * A backend id stands for a tunnel endpoint, which several pools can share. The states are
 * independent: a backend that is down, drained or removed in one pool keeps serving the others. The
 * memberships are rebuilt from each **plan**, the snapshot of the pools' current backends. A
 * backend that a pool has lost is DRAINING there, and then REMOVED.
 *
 * The data plane finds a flow's pool through its service. So if a service moves to another pool,
 * the **successor**, the old pool's backends are added to the successor as draining, and their
 * flows continue.
 */
#ifndef HF_LBNODE_MEMBERSHIPS_H
#define HF_LBNODE_MEMBERSHIPS_H

#include <stdbool.h>
#include <stdint.h>

#include "lbnode/bpf/maps/types.h"
#include "lbnode/plan/core/backends.h"
#include "lib/base/hash_table.h"
#include "lib/base/time.h"

/* A drain lasts this long after a backend last listed one of its connections. That is ample time
 * for a node that starts to fetch a list of its own. */
#define HF_LISTED_DRAIN_MS 300000

struct hf_client_count {
	uint32_t pins;
	uint32_t counted; /* those that this node includes in the cluster's count */
};

struct hf_membership {
	uint16_t pool, backend; /* ids of the pool and of the backend */
	enum hf_pool_member_state state;
	/* When the drain ends (HF_IN_POOL_DRAINING), or when it ended (HF_IN_POOL_REMOVED). */
	struct hf_ms drain_end;
	/* TCP connections stay until then, even after `drain_end` (homes/core/listed_drains.h). The
	 * drain is then overdue, and UDP flows move away. */
	struct hf_ms listed_until;
	bool is_overdue;
	uint32_t next; /* index of the backend's next membership; 0: it has no more */
	/* For a draining backend: no program answers UDP there, so UDP flows should move away.
	 * Either its server process has stopped, or it is a Kubernetes worker that has left the
	 * pool. */
	bool has_no_udp_server;
	/* For a backend that drains here, but is still in the pool on another node: that node finds
	 * it down. */
	bool is_down_elsewhere;
	/* For such a backend: another node still has it in the pool. */
	bool is_used_elsewhere;
	/* The backend's sticky clients stay with it. For a draining one, until `clients_end`. */
	bool keeps_clients;
	struct hf_ms clients_end;
	/* For the caller, who counts the sticky clients: those of the last cycle of the sweeper,
	 * and of the current one. They survive hf_memberships_apply(). */
	struct hf_client_count clients, running_clients;
	/* The current plan lists the backend in this pool. */
	bool is_in_plan;
	/* For the caller, who writes states into the data plane: what it has written there, plus 1;
	 * 0: nothing. It survives hf_memberships_apply(). */
	uint8_t written_state_plus_1;
	/* When the membership was added; 0: it is old enough for other nodes to know it
	 * (forwarding/new_backends.c). */
	struct hf_ms new_since;
};

/* Returns whether the backend gets new flows of the pool, or will when it is up. */
static inline bool hf_membership_is_in_use(const struct hf_membership *membership)
{
	return membership->state != HF_IN_POOL_DRAINING && membership->state != HF_IN_POOL_REMOVED;
}

/* Returns whether the backend has left both the plan and the pool, so that it would be new if it
 * came back. */
static inline bool hf_membership_has_left(const struct hf_membership *membership)
{
	return membership->state == HF_IN_POOL_REMOVED && !membership->is_in_plan;
}

/* Returns the state to write into the data plane. A draining backend that no longer answers, or
 * is overdue, is written as HF_IN_POOL_DOWN, so that its UDP flows move away and only its TCP
 * connections stay. */
static inline enum hf_pool_member_state
hf_membership_dataplane_state(const struct hf_membership *membership)
{
	if (membership->state == HF_IN_POOL_DRAINING &&
	    (membership->has_no_udp_server || membership->is_down_elsewhere ||
	     membership->is_overdue))
		return HF_IN_POOL_DOWN;
	return membership->state;
}

/* Returns whether the backend's sticky clients must leave it. */
static inline bool hf_membership_releases_clients(const struct hf_membership *membership)
{
	return hf_membership_dataplane_state(membership) >= HF_IN_POOL_DOWN ||
	       !(membership->keeps_clients || membership->is_used_elsewhere);
}

/* Returns the value for the data plane's map `standings`. */
static inline uint32_t hf_membership_dataplane_entry(const struct hf_membership *membership,
						     bool is_pool_sticky)
{
	const enum hf_pool_member_state state = hf_membership_dataplane_state(membership);

	return is_pool_sticky && state < HF_IN_POOL_DOWN &&
			       hf_membership_releases_clients(membership)
		       ? state | HF_RELEASES_CLIENTS
		       : state;
}

/* All memberships, in one linked list for each backend. Zero-initialize it. */
struct hf_memberships {
	struct hf_membership *all; /* index 0 is unused */
	uint32_t count, capacity;
	struct hf_hash_table index; /* of `all`, by pool and backend */
	bool has_new;		    /* some membership may have `new_since` set */
	bool has_used_elsewhere;    /* some membership may have `is_used_elsewhere` set */
	/* Set by the caller: no other node can be told of a new backend, so new flows avoid it. */
	bool is_cut_off;
	uint32_t first[HF_MAX_BACKENDS]; /* by backend id: index of its first membership; 0: none */
};

void hf_memberships_free(struct hf_memberships *memberships);

/* Says that flows of the pool with the id `pool` now belong to the pool `successor`. A pool that
 * keeps its services is its own successor. */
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

/* Adds a membership unless it exists. This also restores the memberships of a previous lbnode
 * process, so that backends that the next plan lacks will drain. Returns 0 or -ENOMEM. */
int hf_memberships_add(struct hf_memberships *memberships, const struct hf_membership *membership);

/* Starts or extends the drain of a backend that other nodes still use, but that this node's plan
 * lacks. Returns whether anything besides the drain's end has changed. */
bool hf_memberships_extend_drain(struct hf_memberships *memberships,
				 const struct hf_membership *drain);

/* Clears `is_used_elsewhere` and `is_down_elsewhere` for the backends that no node reports any
 * more. Call it after extending the drains of all reported backends to `until`; the others are
 * recognized by their different `drain_end`. Returns for how many it has cleared them. */
uint32_t hf_memberships_expire_down_elsewhere(struct hf_memberships *memberships,
					      struct hf_ms until);

/* Ends the drains whose time is up, or marks them as overdue, or releases their clients. Returns
 * whether a state changed. */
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

/* Returns whether the backend's state in any of its pools differs from `best`, the best of these
 * states. */
bool hf_memberships_has_state_other_than(const struct hf_memberships *memberships, uint16_t backend,
					 enum hf_pool_member_state best);

#endif
