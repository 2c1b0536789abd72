/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A checker's opinion that a backend is down because it fails its clients, and how that ends. No
 * I/O.
 *
 *	       a finding        after a pause        clients are served
 *	(none) --------> OUT -----------------> ON TRIAL ---------------> (none)
 *	   ^             | ^                       |
 *	   '-------------' '---- clients fail -----'
 *	  its cause has gone, its checks have recovered, or an operator says so
 *
 * On trial the backend has a small share. All nodes must give it the same, so a trial is a notice
 * on the board, which any checker may begin or end. Its key is 't' and the member's key; its body
 * is one byte, 1 while it lasts, and the stamp of its beginning or end.
 */
#ifndef HF_LBNODE_HEALTH_PENALTY_H
#define HF_LBNODE_HEALTH_PENALTY_H

#include "lbnode/health/agreement.h"
#include "lbnode/health/check.h"
#include "lbnode/health/finding.h"

struct hf_penalty {
	struct hf_finding finding; /* its harm is HF_HARM_NONE if there is no penalty */
	struct hf_stamp since;	   /* it has begun, or the last one has ended */
	uint32_t repeats;	   /* penalties that soon followed another */
	uint32_t passed_checks;	   /* in a row, since it has begun */
	bool check_has_failed, check_was_down;
};

struct hf_trial_state {
	bool is_on;
	struct hf_stamp since; /* or since the last one has ended, or the verdict was passed */
};

struct hf_trial_state hf_trial_read(const struct hf_board *board, uint64_t key,
				    const struct hf_verdict *verdict);
void hf_trial_write(struct hf_health_notice *out, const struct hf_board *board, uint64_t key,
		    uint64_t self, bool is_on, struct hf_stamp stamp);
bool hf_notice_is_trial(const struct hf_notice *notice);
/* When the next trial is due. The pauses double. */
struct hf_stamp hf_trial_due(const struct hf_trial_state *trial, const struct hf_verdict *verdict);

static inline bool hf_penalty_is_allowed(const struct hf_config_pool *pool)
{
	return pool->passive == HF_CONFIG_PASSIVE_HALF || pool->passive == HF_CONFIG_PASSIVE_DOWN;
}

static inline bool hf_penalty_holds(const struct hf_penalty *penalty)
{
	return penalty->finding.harm != HF_HARM_NONE;
}

void hf_penalty_begin(struct hf_penalty *penalty, const struct hf_finding *finding,
		      struct hf_stamp stamp);
void hf_penalty_end(struct hf_penalty *penalty, struct hf_stamp stamp);
/* The cause in opinions and verdicts. */
const char *hf_penalty_cause(const struct hf_penalty *penalty);

/* To be called after each of the backend's checks. */
void hf_penalty_checked(struct hf_penalty *penalty, const struct hf_check *check);

enum hf_penalty_step { HF_PENALTY_STAYS, HF_PENALTY_ENDS, HF_TRIAL_BEGINS, HF_TRIAL_FAILS };

struct hf_penalty_view {
	enum hf_outlook outlook;
	const struct hf_check *check;
	const struct hf_check_rules *rules;
	const struct hf_verdict *verdict;
	struct hf_trial_state trial;
	struct hf_stamp released; /* when an operator has last undrained the backend */
};

enum hf_penalty_step hf_penalty_next(const struct hf_penalty *penalty,
				     const struct hf_penalty_view *view, struct hf_stamp stamp);

#endif
