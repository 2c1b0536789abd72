/* SPDX-License-Identifier: BSD-2-Clause */
/* Writes, for each pool, the backends that the data plane may try when it searches for the backend
 * of an unknown TCP connection. Only backends whose agent returns (sends back) packets that are not
 * theirs can be tried, or those that may still turn out to have such an agent. No I/O. */
#ifndef HF_LBNODE_HOMES_RETURNING_BACKENDS_H
#define HF_LBNODE_HOMES_RETURNING_BACKENDS_H

#include "lbnode/homes/core/agents.h"
#include "lbnode/plan/core/memberships.h"

/* Rewrites the lists of all pools, whose ids are below `pool_end`. A pool gets an empty list if it
 * has more than HF_RETURNING_PER_POOL such backends, or if all lists together would exceed
 * HF_RETURNING_TOTAL. */
void hf_returning_backends_write(struct hf_returning_backends *returning, uint32_t pool_end,
				 const struct hf_memberships *memberships,
				 const struct hf_agents *agents);

#endif
