/* SPDX-License-Identifier: BSD-2-Clause */
/* Automatic drains, which no operator has requested. A drained backend keeps its flows but gets no
 * new ones. A backend is drained automatically if it reports that it is shutting down, or if its
 * machine is also a load balancer node and that node is drained. A drain is published to all nodes
 * as an override of the backend's state (health/core/override.h). It is independent of operators'
 * own overrides. */
#ifndef HF_LBNODE_AUTO_DRAIN_H
#define HF_LBNODE_AUTO_DRAIN_H

#include "lbnode/plan/core/plan.h"

/* How long a backend that shuts down stays drained, in tenths of a second. The backend may never
 * return to end its drain. So the drain expires, and health checks decide again. */
#define HF_SHUTDOWN_DRAIN_TTL 600

struct hf_agents;
struct hf_backends;

struct hf_drainer {
	struct hf_check_runner *runner;
	const struct hf_shared_state *shared;
	const char *node; /* this node's name, as the author of its drains */
};

/* Start and end a backend's automatic drain. `ttl` is in tenths of a second; 0 means that the drain
 * does not expire. hf_auto_drain_end() ends only an automatic drain that has the same reason. */
void hf_auto_drain_start(const struct hf_drainer *drainer, const struct hf_plan_pool *pool,
			 const struct hf_backend_status *backend, const char *reason, uint32_t ttl);
void hf_auto_drain_end(const struct hf_drainer *drainer, const struct hf_plan_pool *pool,
		       const struct hf_backend_status *backend, const char *reason);

/* Drains the backends whose agent, lbhost, reports a shutdown (`lbhost --leave`), and undrains
 * those that are back. Call it 20 times a second. */
void hf_auto_drain_tick(const struct hf_drainer *drainer, const struct hf_plan *plan,
			const struct hf_backends *backends, struct hf_agents *agents);

#endif
