/* SPDX-License-Identifier: BSD-2-Clause */
/* The packet rates of this node, its services and its backends over the last ten minutes. */
#ifndef HF_LBNODE_CONTROL_TRAFFIC_HISTORY_H
#define HF_LBNODE_CONTROL_TRAFFIC_HISTORY_H

#include "lbnode/bpf/maps/types.h"
#include "lbnode/control/core/rate_history.h"

struct hf_backends;
struct hf_dataplane;
struct hf_pools;

/* The struct is 18 MB of virtual memory, but only the entries of ids in use are ever touched. */
struct hf_traffic_history {
	/* `services` is indexed by service id, and `backends` by backend id. */
	struct hf_rate_history node, services[HF_MAX_SERVICES], backends[HF_MAX_BACKENDS];
	uint32_t next_backend; /* id of the next backend to sample */
};

/* Samples the counters of some services and backends. The work is spread over the sampling
 * interval, so that no call takes long. */
void hf_traffic_history_tick(struct hf_traffic_history *history,
			     const struct hf_dataplane *dataplane,
			     const struct hf_backends *backends, const struct hf_pools *pools);

#endif
