/* SPDX-License-Identifier: BSD-2-Clause */
/* The last ten minutes' rates of this node, its services and its backends. */
#ifndef HF_LBNODE_CONTROL_TRAFFIC_HISTORY_H
#define HF_LBNODE_CONTROL_TRAFFIC_HISTORY_H

#include "lbnode/bpf/maps/types.h"
#include "lbnode/control/core/rate_history.h"

struct hf_backends;
struct hf_dataplane;
struct hf_pools;

/* 18 MB, of which only the ids in use take memory. */
struct hf_traffic_history {
	/* By id. */
	struct hf_rate_history node, services[HF_MAX_SERVICES], backends[HF_MAX_BACKENDS];
	uint32_t next_backend; /* the next backend to note */
};

/* Notes some of the services and backends, so that no call takes long. */
void hf_traffic_history_tick(struct hf_traffic_history *history,
			     const struct hf_dataplane *dataplane,
			     const struct hf_backends *backends, const struct hf_pools *pools);

#endif
