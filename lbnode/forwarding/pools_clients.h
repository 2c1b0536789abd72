/* SPDX-License-Identifier: BSD-2-Clause */
/* The sticky clients of the installed pools. A pool is sticky if nodes remember its clients: it has
 * `affinity: client`, and an `affinity_timeout` above 0. */
#ifndef HF_LBNODE_POOLS_CLIENTS_H
#define HF_LBNODE_POOLS_CLIENTS_H

#include "lbnode/forwarding/pools.h"
#include "lbnode/plan/core/memberships.h"

/* A shorter timeout counts as this, since only a list, every 5 s, may show that a client's
 * connection is still open. */
#define HF_CLIENT_TIMEOUT_MIN_MS 6000

/* Applies the settings of the pool with this id; NULL: the id is free. */
void hf_pools_configure_clients(struct hf_pools *pools, uint16_t id,
				const struct hf_config_pool *pool);

bool hf_pools_has_sticky(const struct hf_pools *pools);
/* Both return 0 if the pool with this id is not sticky. */
struct hf_ms hf_pools_client_timeout(const struct hf_pools *pools, uint16_t pool);
uint32_t hf_pools_client_tag(const struct hf_pools *pools, uint16_t pool);
/* Returns the shortest timeout of the backend's sticky pools; 0: it has none. */
struct hf_ms hf_pools_shortest_client_timeout(const struct hf_pools *pools, uint16_t backend);

/* For a pin in a state of UDP: returns the backend's membership in the pool whose client it is for,
 * or NULL if it is for a flow. */
const struct hf_membership *hf_pools_find_client(const struct hf_pools *pools, uint64_t key,
						 uint16_t backend);
bool hf_pools_keeps_clients(const struct hf_pools *pools, uint16_t pool, uint16_t backend);

/* Returns the membership's value for the data plane's map `standings`. */
uint32_t hf_pools_member_entry(const struct hf_pools *pools, const struct hf_membership *member);
/* Returns whether any such value of the backend has HF_RELEASES_CLIENTS. */
bool hf_pools_flags_release(const struct hf_pools *pools, uint16_t backend);

/* Count each client's pin once in a cycle of the sweeper, and then finish. */
void hf_pools_count_client(struct hf_pools *pools, const struct hf_membership *member,
			   bool is_counted_here);
void hf_pools_finish_client_counts(struct hf_pools *pools);
/* Returns this node's share of the clients that the backend keeps in the pool. The nodes' shares
 * add up like those of flows, so a node that has any such pin reports at least 1. */
uint32_t hf_pools_client_share(const struct hf_pools *pools, const struct hf_config_pool *pool,
			       uint16_t backend);

#endif
