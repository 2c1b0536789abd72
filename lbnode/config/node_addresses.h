/* SPDX-License-Identifier: BSD-2-Clause */
/* Collects the addresses of all nodes and of their gateways. A service file (a file with more
 * services, besides the configuration) must not use any of them as a VIP. */
#ifndef HF_LBNODE_NODE_ADDRESSES_H
#define HF_LBNODE_NODE_ADDRESSES_H

#include "lib/base/time.h"
#include "lib/config/config.h"

#define HF_NODE_ADDRESSES_MAX 4096

struct hf_cluster;
struct hf_health;
struct hf_own_backend;
struct hf_pools;

/* The addresses of all nodes, as known from gossip. Zero-initialize before use. */
struct hf_node_addresses {
	struct hf_address list[HF_NODE_ADDRESSES_MAX];
	uint32_t count;
	/* When this host's addresses are next compared with its KV entry. */
	struct hf_ms publish_at;
};

/* Loads the addresses from the key-value (KV) store that the previous lbnode has saved. */
void hf_node_addresses_load(struct hf_node_addresses *all, const char *instance);
/* Publishes this host's addresses, and rebuilds the list from gossip. Returns whether the list has
 * changed. */
bool hf_node_addresses_update(struct hf_node_addresses *all, struct hf_health *health,
			      const struct hf_cluster *cluster, bool is_in_cluster);

/* Reserves the listed addresses, and this host's own, in a configuration whose service files are
 * not loaded yet. May run in a worker thread. Returns 0 or -ENOMEM. */
int hf_node_addresses_reserve(const struct hf_node_addresses *all, const struct hf_config *config);

/* Whether a service from a service file has a listed address as its VIP, as may happen when a node
 * has just joined. */
bool hf_node_addresses_conflict(const struct hf_node_addresses *all,
				const struct hf_config *config);
/* Ends the drain of each removed service whose VIP is a listed address. While it drains, the
 * service would still capture packets for its ports that belong to the node. */
void hf_node_addresses_end_drains(const struct hf_node_addresses *all, struct hf_pools *pools,
				  struct hf_own_backend *own_backend);

#endif
