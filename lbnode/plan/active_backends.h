/* SPDX-License-Identifier: BSD-2-Clause */
/* For active/standby pools (`active: one`) without preemption: records in the cluster's key-value
 * store which backend the plan has made active, so that it stays active when the failed one
 * recovers (health/core/active.h). */
#ifndef HF_LBNODE_PLAN_ACTIVE_BACKENDS_H
#define HF_LBNODE_PLAN_ACTIVE_BACKENDS_H

#include "lbnode/plan/core/plan.h"

struct hf_sync_status;

/* `has_had_clients` says whether this node has forwarded packets since it started. Call it 20 times
 * a second. */
void hf_active_backends_record(struct hf_health *health, const struct hf_plan *plan,
			       const struct hf_sync_status *sync, bool has_had_clients);

#endif
