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
struct hf_health_target;
struct hf_plan_pool;
struct hf_backend_status;

struct hf_passive_deps {
	const struct hf_lbnode *lbnode;
	const struct hf_planner *planner;
	struct hf_forwarding *forwarding;
	const struct hf_dataplane *dataplane;
	/* The sources of evidence. This one has the results of active health checks. */
	struct hf_health *health;
	const struct hf_shared_state *shared;
	/* Knows the state of each backend's lbhost, and connects to it. */
	struct hf_home_updater *home_updater;
	/* How many recent connections to each backend got an answer, as seen by this node. */
	const struct hf_answer_rates *answer_rates;
	/* Each service's recent traffic, indexed by service ID. */
	const struct hf_arrival_history *arrivals;
	/* Which backends are also load balancer nodes, and whether those nodes are alive. */
	const struct hf_presences *presences;
	/* Which backends answer pings. */
	const struct hf_path_probes *path_probes;
	/* Sends a probe, whose result goes to hf_passive_on_port_probe(). */
	void (*probe_port)(void *context, uint64_t member_key, const struct hf_pool_member *member,
			   const struct hf_report_key *key);
	void *context;
};

/* Returns NULL if out of memory. */
struct hf_passive *hf_passive_new(const struct hf_passive_deps *deps);
/* Returns 0 or -ENOMEM. */
int hf_passive_start(struct hf_passive *passive);
void hf_passive_stop(struct hf_passive *passive);
void hf_passive_delete(struct hf_passive *passive);

/* Fetches and evaluates reports when that is due. Call it 20 times a second. */
void hf_passive_tick(struct hf_passive *passive);

void hf_passive_on_port_probe(struct hf_passive *passive, uint64_t member_key,
			      const struct hf_report_key *key, enum hf_port_answer answer);
/* Implements hf_health_callbacks.observe_server. */
struct hf_server_view hf_passive_observe_server(const struct hf_passive *passive,
						const struct hf_health_target *target,
						struct hf_ms since);

/* hf_passive_evidence() returns what is known about a member (backend) of a pool. First select that
 * pool with hf_passive_select_pool(), which gathers what its members have in common. The selection
 * and the evidence are valid until the next selection, or until control returns to the event
 * loop. */
void hf_passive_select_pool(struct hf_passive *passive, const struct hf_plan_pool *pool);
struct hf_evidence hf_passive_evidence(const struct hf_passive *passive,
				       const struct hf_backend_status *member);

/* Requests the member's next report, with a part about this service. */
void hf_passive_request_service(struct hf_passive *passive, const struct hf_backend_status *member,
				const struct hf_report_key *key);

/* Whether new connections arrive at a backend. REQUESTED: its report is still awaited. UNKNOWN: no
 * report can be had. */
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
						   const struct hf_backend_status *member);

/* Whether the member is up, and gets new flows of this service of its pool. */
bool hf_passive_serves(const struct hf_passive *passive, const struct hf_backend_status *member,
		       const struct hf_config_service *service);

/* Summarises the member's penalties. The caller need not select the pool, but this call may replace
 * the current selection. */
struct hf_penalty_summary hf_passive_penalty_summary(struct hf_passive *passive,
						     const struct hf_plan_pool *pool,
						     const struct hf_backend_status *member);

#endif
