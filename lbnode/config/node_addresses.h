/* SPDX-License-Identifier: BSD-2-Clause */
/* The addresses of the nodes and of their gateways, which no service file may take for a VIP. */
#ifndef HF_LBNODE_NODE_ADDRESSES_H
#define HF_LBNODE_NODE_ADDRESSES_H

#include "lib/base/time.h"
#include "lib/config/config.h"

#define HF_NODE_ADDRESSES_MAX 4096

struct hf_cluster;
struct hf_health;
struct hf_own_backend;
struct hf_pools;

/* What gossip has told about all nodes. All zero at first. */
struct hf_node_addresses {
	struct hf_address list[HF_NODE_ADDRESSES_MAX];
	uint32_t count;
	struct hf_ms publish_at; /* when this host's own are next compared with its notice */
};

/* Reads those that a former lbnode has saved. */
void hf_node_addresses_load(struct hf_node_addresses *all, const char *instance);
/* Posts this host's addresses, and reads the others'. Returns whether the list has changed. */
bool hf_node_addresses_update(struct hf_node_addresses *all, struct hf_health *health,
			      const struct hf_cluster *cluster, bool is_in_cluster);

/* Reserves them, and this host's own, in a configuration that has learned nothing yet. It may run
 * in another thread. Returns 0 or -ENOMEM. */
int hf_node_addresses_reserve(const struct hf_node_addresses *all, const struct hf_config *config);

/* Whether a learned service has one of them, as may happen when a node has just joined. */
bool hf_node_addresses_conflict(const struct hf_node_addresses *all,
				const struct hf_config *config);
/* Ends the drains of such services, which would still keep their ports from the node. */
void hf_node_addresses_end_drains(const struct hf_node_addresses *all, struct hf_pools *pools,
				  struct hf_own_backend *own_backend);

#endif
