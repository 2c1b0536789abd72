/* SPDX-License-Identifier: BSD-2-Clause */
/* Drains that no operator has asked for: a backend follows its node, or says that it is shutting
 * down. They leave an operator's own override as it is (health/core/override.h). */
#ifndef HF_LBNODE_AUTO_DRAIN_H
#define HF_LBNODE_AUTO_DRAIN_H

#include "lbnode/plan/core/plan.h"

/* In stamps. A host that leaves may never return, so its drain expires, and checks decide again. */
#define HF_SHUTDOWN_DRAIN_TTL 600

struct hf_forwarding;

struct hf_drainer {
	struct hf_check_runner *runner;
	const char *node; /* this node's name, as the author of its drains */
};

/* `life`: in stamps; 0: until it is ended. Only a drain with the same reason is ended. */
void hf_auto_drain_start(const struct hf_drainer *drainer, const struct hf_plan_pool *pool,
			 const struct hf_usable *backend, const char *reason, uint32_t ttl);
void hf_auto_drain_end(const struct hf_drainer *drainer, const struct hf_plan_pool *pool,
		       const struct hf_usable *backend, const char *reason);

/* Follows `lbhost --leave` on backends. To be called 20 times a second. */
void hf_auto_drain_tick(const struct hf_drainer *drainer, const struct hf_plan *plan,
			struct hf_forwarding *forwarding);

#endif
