/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A penalty keeps the new connections of one service from a backend that fails its clients
 * (docs/setup/passive-health.md). It changes no table, so nodes need not agree on it: each decides
 *for itself, from the same reports. No I/O.
 *
 *	       a finding       after a pause          clients are served
 *	(none) --------> OUT ----------------> ON TRIAL ---------------> OVER ----> (none)
 *	                 | ^                      |                       ^
 *	                 | '---- clients fail ----'                       |
 *	                 |-- its cause has gone, or an operator ends it --|
 *	                 '-- the pool does worse ----------> UNDONE ------'
 *
 * While a penalty is UNDONE, its pool gets no new one. One that is OVER stays for a while: for the
 * slow start, and so that the data plane finds the connections that it has sent elsewhere. It still
 * becomes UNDONE if the other backends turn out to be overloaded just after its end.
 */
#ifndef HF_LBNODE_HEALTH_PENALTY_H
#define HF_LBNODE_HEALTH_PENALTY_H

#include "lbnode/bpf/maps/types.h"
#include "lbnode/health/core/usable.h"
#include "lbnode/passive/core/outlier_detection.h"

enum hf_penalty_state {
	HF_PENALTY_EJECTED,
	HF_PENALTY_HALF_OPEN,
	HF_PENALTY_UNDONE,
	HF_PENALTY_ENDED
};

struct hf_penalty {
	uint64_t member_key, pool_key; /* by hf_health_key() */
	struct hf_outlier_finding finding;
	bool is_pool_wide; /* it holds for all TCP services of the pool */
	enum hf_penalty_state state;
	uint32_t share; /* of its new connections that the backend gets, in HF_PENALTY_PARTS */
	struct hf_stamp started_at, changed_at;
	struct hf_stamp last_active;   /* when it last kept connections from the backend */
	struct hf_stamp last_troubled; /* when the report last showed failures */
	double baseline_failure_rate; /* the share of the pool's connections, without the penalty */
	bool is_repeat;
	bool is_renewed; /* since the last hf_penalties_end_round() */
};

/* A member of a pool, and what is known about it. */
struct hf_suspect {
	const struct hf_config_pool *pool;
	const struct hf_usable *members, *member;
	uint32_t member_count;
	struct hf_evidence evidence;
	struct hf_stamp undrained_at; /* when an operator has last undrained it */
};

/* All zero at first, but for changed(). */
struct hf_penalties {
	/* Called when a penalty has got another state. A new one is OUT, and was OVER. */
	void (*on_change)(const struct hf_suspect *suspect, const struct hf_penalty *penalty,
			  enum hf_penalty_state old_state);
	uint32_t count;
	struct hf_penalty items[HF_MAX_PENALTIES]; /* sorted by member */
};

static inline bool hf_penalty_is_active(const struct hf_penalty *penalty)
{
	return penalty->state <= HF_PENALTY_HALF_OPEN;
}

/* Returns how many penalties the member has, in any state. They begin at *first. */
uint32_t hf_penalties_find(const struct hf_penalties *penalties, uint64_t member_key,
			   const struct hf_penalty **first);

/* Limits the evidence about each service to the time since its penalty has last changed. */
void hf_penalties_limit_evidence(const struct hf_penalties *penalties, uint64_t member_key,
				 struct hf_evidence *evidence, struct hf_stamp stamp);

/* Reviews the member's penalties, and begins new ones. Call it once a second while the member is
 * suspect, or has any. */
void hf_penalties_evaluate(struct hf_penalties *penalties, const struct hf_suspect *suspect,
			   struct hf_stamp stamp);
/* Forgets penalties that have long been over, and those of members that were not judged. */
void hf_penalties_end_round(struct hf_penalties *penalties);

/* What a member's penalties amount to, for displays. */
struct hf_penalty_summary {
	const struct hf_penalty *example; /* one that holds, or NULL */
	uint32_t count;			  /* of those that hold */
	bool is_down;			  /* they cover all services of its pool */
	bool was_undone;
	uint32_t weight; /* what is left of the member's */
};

struct hf_penalty_summary hf_penalties_summarise(const struct hf_penalties *penalties,
						 const struct hf_suspect *suspect);

/* When the next trial is due. The pauses double. */
struct hf_stamp hf_penalty_next_half_open(const struct hf_penalty *penalty);
/* The cause, in a few words. */
const char *hf_penalty_cause(const struct hf_penalty *penalty);

#endif
