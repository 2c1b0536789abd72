/* SPDX-License-Identifier: BSD-2-Clause */
/* Writes, for each pool, the backends that the data plane may try when it searches for an unknown
 * TCP connection. A backend that lacks the connection returns the packet. No I/O. */
#ifndef HF_LBNODE_HOMES_RETURNING_BACKENDS_H
#define HF_LBNODE_HOMES_RETURNING_BACKENDS_H

#include "lbnode/homes/core/hosts.h"
#include "lbnode/plan/core/memberships.h"

/* A pool gets an empty list if its backends exceed the limit for one pool, or that for all pools.
 * All pool ids are below `pool_end`. */
void hf_returning_backends_write(struct hf_returning_backends *returning, uint32_t pool_end,
				 const struct hf_memberships *memberships,
				 const struct hf_hosts *hosts);

#endif
