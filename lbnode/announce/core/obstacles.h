/* SPDX-License-Identifier: BSD-2-Clause */
/* Detects two obstacles that keep the whole cluster from serving a service: its VIP is not
 * announced, or its backends are down. The results go into the report for holdfast-feed, the
 * Kubernetes controller (lib/discovery/node_report.h). No I/O. */
#ifndef HF_LBNODE_OBSTACLES_H
#define HF_LBNODE_OBSTACLES_H

#include "lbnode/plan/core/plan.h"
#include "lib/cluster/speakers.h"

/* Returns true if no node announces any VIP of this address family by BGP. Returns false if that is
 * not known. `speakers` are the nodes that can announce VIPs. */
bool hf_obstacle_is_unannounced(const struct hf_config *config, const struct hf_speakers *speakers,
				uint32_t family);

/* Returns whether some backend of the pool is down, and no backend that is up gets new flows. */
bool hf_obstacle_is_pool_down(const struct hf_plan_pool *pool);

#endif
