/* SPDX-License-Identifier: BSD-2-Clause */
/* Collects the addresses of all nodes and of their gateways, so that no service file can use one as
 * a VIP. A service file adds services to those of the configuration file. Other programs may write
 * service files. Each node publishes its addresses in a key-value (KV) store that all nodes share
 * by gossip. */
#ifndef HF_LBNODE_NODE_ADDRESSES_H
#define HF_LBNODE_NODE_ADDRESSES_H

#include "lib/base/time.h"
#include "lib/config/config.h"

#define HF_NODE_ADDRESSES_MAX 4096

struct hf_cluster;
struct hf_shared_state;
struct hf_own_backend;
struct hf_pools;

/* The addresses of all nodes, as known from gossip. Zero-initialize before use. */
struct hf_node_addresses {
	struct hf_address list[HF_NODE_ADDRESSES_MAX];
	uint32_t count;
	/* When this host next checks its addresses, and publishes them if they have changed. */
	struct hf_ms publish_at;
};

/* Loads the addresses from the copy of the KV store that the previous lbnode has saved. */
void hf_node_addresses_load(struct hf_node_addresses *all, const char *instance);
/* Publishes this host's addresses, and rebuilds the list from gossip. Returns whether the list has
 * changed. */
bool hf_node_addresses_update(struct hf_node_addresses *all, struct hf_shared_state *shared,
			      const struct hf_cluster *cluster, bool is_in_cluster);

/* Marks the listed addresses, and this host's own, as forbidden for VIPs in `config`. Call this
 * before the service files are merged into `config`. Safe to call in a worker thread. Returns 0 or
 * -ENOMEM. */
int hf_node_addresses_reserve(const struct hf_node_addresses *all, const struct hf_config *config);

/* Whether a service from a service file has a listed address as its VIP, as may happen when a node
 * has just joined. */
bool hf_node_addresses_conflict(const struct hf_node_addresses *all,
				const struct hf_config *config);
/* A removed service normally drains: it keeps forwarding its existing connections for a while. If
 * its VIP is a node's address, it would meanwhile capture packets that are meant for that node. So
 * this ends the drain of such services at once. */
void hf_node_addresses_end_drains(const struct hf_node_addresses *all, struct hf_pools *pools,
				  struct hf_own_backend *own_backend);

#endif
