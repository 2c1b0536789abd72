/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * This folder judges backends by what happens to their clients. Start with
 * core/outlier_detection.h, which finds a fault, and then read core/penalty.h, which acts on it.
 *
 * Passive health (docs/setup/passive-health.md): gathers the evidence about backends that may fail
 * their clients, and gives it to core/, which makes the decisions. Reports are fetched only from
 * such backends, and from a few of their peers.
 */
#ifndef HF_LBNODE_PASSIVE_H
#define HF_LBNODE_PASSIVE_H

#include "lbnode/passive/core/penalty.h"

struct hf_passive;
struct hf_plan_pool;
struct hf_usable;

struct hf_passive_deps {
	const struct hf_planner *planner;
	struct hf_forwarding *forwarding;
	/* The sources of evidence: */
	struct hf_health *health;
	struct hf_home_updater *home_updater;
	const struct hf_answer_rates *answers;
	const struct hf_arrival *arrivals; /* by service id */
	const struct hf_presences *presences;
	const struct hf_path_probes *path_probes;
};

/* NULL: out of memory. */
struct hf_passive *hf_passive_new(const struct hf_passive_deps *deps);
int hf_passive_start(struct hf_passive *passive);
void hf_passive_stop(struct hf_passive *passive);
void hf_passive_delete(struct hf_passive *passive);

/* Does what is due. To be called 20 times a second. */
void hf_passive_tick(struct hf_passive *passive);

/* Prepares hf_passive_evidence() for the members of a pool. Both results are valid until the next
 * call of this function, or until the event loop continues. */
void hf_passive_select_pool(struct hf_passive *passive, const struct hf_plan_pool *pool);
struct hf_evidence hf_passive_evidence(const struct hf_passive *passive,
				       const struct hf_usable *member);

enum hf_backend_arrivals {
	HF_ARRIVALS_UNKNOWN,
	HF_ARRIVALS_REQUESTED,
	HF_ARRIVALS_SEEN,
	HF_ARRIVALS_NONE
};

/* Whether the member has lately got new connections through any node, by its own report. Each call
 * has the next report fetched. It needs hf_passive_select_pool(). */
enum hf_backend_arrivals hf_passive_query_arrivals(struct hf_passive *passive,
						   const struct hf_usable *member);

/* The member's penalties. It needs no hf_passive_select_pool(), but may call it for this pool. */
struct hf_penalty_summary hf_passive_penalty_summary(struct hf_passive *passive,
						     const struct hf_plan_pool *pool,
						     const struct hf_usable *member);

#endif
