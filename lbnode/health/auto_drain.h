/* SPDX-License-Identifier: BSD-2-Clause */
/* Automatic drains, which no operator has requested: a backend is drained together with the node on
 * its host, or because it reports that it is shutting down. A drained backend gets no new flows. An
 * operator's own override is left unchanged (health/core/override.h). */
#ifndef HF_LBNODE_AUTO_DRAIN_H
#define HF_LBNODE_AUTO_DRAIN_H

#include "lbnode/plan/core/plan.h"

/* How long the drain of a host that shuts down lasts, in stamps (tenths of a second). The host may
 * never return, so the drain expires, and health checks decide again. */
#define HF_SHUTDOWN_DRAIN_TTL 600

struct hf_forwarding;

struct hf_drainer {
	struct hf_check_runner *runner;
	const char *node; /* this node's name, as the author of its drains */
};

/* Start and end a backend's automatic drain. `ttl` is in stamps; 0 means until it is ended.
 * hf_auto_drain_end() ends only a drain that has the same reason. */
void hf_auto_drain_start(const struct hf_drainer *drainer, const struct hf_plan_pool *pool,
			 const struct hf_usable *backend, const char *reason, uint32_t ttl);
void hf_auto_drain_end(const struct hf_drainer *drainer, const struct hf_plan_pool *pool,
		       const struct hf_usable *backend, const char *reason);

/* Drains the backends on which `lbhost --leave` has run, and undrains those that are back. Call it
 * 20 times a second. */
void hf_auto_drain_tick(const struct hf_drainer *drainer, const struct hf_plan *plan,
			struct hf_forwarding *forwarding);

#endif
