/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A **penalty** ejects a backend from one service: a backend that fails its real clients gets no
 * new connections of that service (docs/setup/passive-health.md). It starts with a **finding**, a
 * fault that outlier_detection.h has detected in the backend's report on its connections. A penalty
 * changes no Maglev table, so nodes need not agree on it. Each node decides for itself, from the
 * same reports. No I/O.
 *
 *            a finding         after a backoff           clients are served
 *     (none) --------> EJECTED ---------------> HALF_OPEN ---------------> ENDED ----> (none)
 *                       | ^                         |                        ^
 *                       | '------ clients fail -----'                        |
 *                       |---- its cause has gone, or an operator ends it ----|
 *                       '---- the pool does worse ------------> UNDONE ------'
 *
 * While HALF_OPEN, the backend gets a small share of new connections as a test. UNDONE means that
 * the penalty was lifted because the other backends can't carry the load; the pool then gets no new
 * penalty. An ENDED penalty is retained for a while: for the slow start, and so that the data plane
 * finds the connections that it has redirected. An ENDED penalty still becomes UNDONE if the other
 * backends turn out to be overloaded just after its end.
 *
 * A closed port (ports.h) is EJECTED for as long as it is closed, whatever `passive` says. It has a
 * **substitute**, a member that has not closed that port, for the flows that find no other in the
 * Maglev table. That is a spare backup only if no member with slots qualifies, and never a standby.
 */
#ifndef HF_LBNODE_HEALTH_PENALTY_H
#define HF_LBNODE_HEALTH_PENALTY_H

#include "lbnode/bpf/maps/types.h"
#include "lbnode/health/core/failure.h"
#include "lbnode/health/core/weights.h"
#include "lbnode/passive/core/outlier_detection.h"
#include "lbnode/passive/core/ports.h"

enum hf_penalty_state {
	HF_PENALTY_EJECTED,
	HF_PENALTY_HALF_OPEN,
	HF_PENALTY_UNDONE,
	HF_PENALTY_ENDED
};

struct hf_penalty {
	/* Hashes that identify the pool's member (backend), and the pool. */
	uint64_t member_key, pool_key;
	struct hf_outlier_finding finding;
	bool is_pool_wide; /* the penalty applies to all TCP services of the pool */
	enum hf_penalty_state state;
	/* The backend gets `share` / HF_PENALTY_PARTS of its usual new connections. */
	uint32_t share;
	uint64_t substitute; /* its identity, or 0 */
	/* When the penalty began, and when `state` last changed, by the cluster's clock. */
	struct hf_stamp started_at, changed_at;
	/* When the penalty last kept connections from the backend. */
	struct hf_stamp last_active_at;
	/* When the penalty was last active, or the backend's report last showed failures or was
	 * missing. */
	struct hf_stamp last_failing_at;
	/* The fraction of the service's connections that failed before the penalty. If more fail
	 * with it, it is undone. */
	double baseline_failure_rate;
	/* The penalty has replaced an earlier one of the same backend. */
	bool is_repeat;
	/* The penalty was evaluated in this round, and is still needed. hf_penalties_end_round()
	 * removes the others. */
	bool survives_round;
};

/* A pool member under evaluation, and the evidence about it. */
struct hf_suspect {
	const struct hf_config_pool *pool;
	/* All `member_count` members of the pool, and the one under evaluation. */
	const struct hf_backend_status *members, *member;
	uint32_t member_count;
	struct hf_evidence evidence;
	struct hf_stamp undrained_at;	     /* when an operator last undrained the member */
	const struct hf_member_ports *ports; /* may be NULL */
};

/* All penalties of this node. Initialise it with zeros, and set on_change(). */
struct hf_penalties {
	/* Called when a penalty has changed its state. A new penalty is reported as a change from
	 * ENDED to EJECTED. */
	void (*on_change)(const struct hf_suspect *suspect, const struct hf_penalty *penalty,
			  enum hf_penalty_state old_state);
	uint32_t count;
	struct hf_penalty items[HF_MAX_PENALTIES]; /* sorted by member */
};

/* Whether the penalty is EJECTED or HALF_OPEN. */
static inline bool hf_penalty_is_active(const struct hf_penalty *penalty)
{
	return penalty->state <= HF_PENALTY_HALF_OPEN;
}

/* Returns how many penalties the member has, in any state, and sets *first to the first of them. */
uint32_t hf_penalties_find(const struct hf_penalties *penalties, uint64_t member_key,
			   const struct hf_penalty **first);

/* Whether an active penalty of the member applies to the whole service. NULL: whether it has any.
 */
bool hf_penalties_cover(const struct hf_penalties *penalties, uint64_t member_key,
			const struct hf_config_service *service);

/* Whether the member is up and gets new flows of this service, by its weight or as a substitute. */
bool hf_penalties_let_serve(const struct hf_penalties *penalties,
			    const struct hf_backend_status *member,
			    const struct hf_config_service *service);

/* Limits the evidence so that old failures can't start a new penalty. For a service with an active
 * penalty, none of it counts. For an ended or undone penalty, only the time since then counts. */
void hf_penalties_limit_evidence(const struct hf_penalties *penalties, uint64_t member_key,
				 struct hf_evidence *evidence, struct hf_stamp stamp);

/* Updates the member's penalties, and starts new ones. Call it once a second (a round) while the
 * member may be failing, or has any penalty. `stamp` is the current time. */
void hf_penalties_evaluate(struct hf_penalties *penalties, const struct hf_suspect *suspect,
			   struct hf_stamp stamp);
/* Removes penalties that ended long ago, and those of members that were not evaluated in this
 * round. */
void hf_penalties_end_round(struct hf_penalties *penalties);

/* A summary of a member's penalties, for display. */
struct hf_penalty_summary {
	const struct hf_penalty *example; /* one of the active penalties, or NULL */
	uint32_t count;			  /* number of active penalties */
	bool is_down;			  /* the penalties cover all services of the pool */
	/* A port is closed, but its clients can't go elsewhere. */
	bool keeps_clients;
	bool has_closed_port; /* also if that does not count, since the member is not up */
	/* One of the penalties is UNDONE. */
	bool was_undone;
	uint32_t weight; /* the member's remaining weight */
};

struct hf_penalty_summary hf_penalties_summarise(const struct hf_penalties *penalties,
						 const struct hf_suspect *suspect);

/* Returns when the penalty next becomes half-open. The backoff doubles each time. */
struct hf_stamp hf_penalty_next_half_open(const struct hf_penalty *penalty);
/* Returns the penalty's cause, in a few words. */
struct hf_cause hf_penalty_cause(const struct hf_penalty *penalty);

#endif
