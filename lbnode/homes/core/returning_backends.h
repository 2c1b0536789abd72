/* SPDX-License-Identifier: BSD-2-Clause */
/* Tells the data plane which backends of each pool it can ask for a connection. No I/O. */
#ifndef HF_LBNODE_HOMES_RETURNING_BACKENDS_H
#define HF_LBNODE_HOMES_RETURNING_BACKENDS_H

#include "lbnode/homes/core/hosts.h"
#include "lbnode/plan/core/memberships.h"

/* A pool gets none if they exceed either limit. All ids of pools are below `pool_end`. */
void hf_returning_backends_write(struct hf_returning_backends *returning, uint32_t pool_end,
				 const struct hf_memberships *memberships,
				 const struct hf_hosts *hosts);

#endif
