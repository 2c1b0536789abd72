/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Passive health (docs/setup/passive-health.md): this folder rates backends by what happens to
 * their real clients. Start with core/outlier_detection.h, which detects a fault. Then read
 * core/penalty.h, which acts on it with a penalty (an ejection from one service).
 *
 * This file gathers the evidence about backends that may be failing their clients, and passes it to
 * core/, which decides. The main evidence is a **report** from lbhost, the agent on each backend.
 * Reports are fetched only from suspect backends, and from a few **peers** (other backends of the
 * pool) for comparison.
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
	const struct hf_answer_rates *answer_rates;
	const struct hf_arrival_history *arrivals; /* indexed by service ID */
	const struct hf_presences *presences;
	const struct hf_path_probes *path_probes;
};

/* Returns NULL if out of memory. */
struct hf_passive *hf_passive_new(const struct hf_passive_deps *deps);
int hf_passive_start(struct hf_passive *passive);
void hf_passive_stop(struct hf_passive *passive);
void hf_passive_delete(struct hf_passive *passive);

/* Fetches and evaluates reports when that is due. Call it 20 times a second. */
void hf_passive_tick(struct hf_passive *passive);

/* hf_passive_select_pool() prepares hf_passive_evidence() for the members of a pool. The selection
 * and the evidence are valid until the next selection, or until the event loop continues. */
void hf_passive_select_pool(struct hf_passive *passive, const struct hf_plan_pool *pool);
struct hf_evidence hf_passive_evidence(const struct hf_passive *passive,
				       const struct hf_usable *member);

enum hf_backend_arrivals {
	HF_ARRIVALS_UNKNOWN,
	HF_ARRIVALS_REQUESTED,
	HF_ARRIVALS_SEEN,
	HF_ARRIVALS_NONE
};

/* Returns whether the member's report shows recent new connections, through any node. Each call
 * also requests the next report. The member's pool must be selected with
 * hf_passive_select_pool(). */
enum hf_backend_arrivals hf_passive_query_arrivals(struct hf_passive *passive,
						   const struct hf_usable *member);

/* Summarises the member's penalties. Needs no hf_passive_select_pool(), but may itself select this
 * pool. */
struct hf_penalty_summary hf_passive_penalty_summary(struct hf_passive *passive,
						     const struct hf_plan_pool *pool,
						     const struct hf_usable *member);

#endif
