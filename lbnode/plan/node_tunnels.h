/* SPDX-License-Identifier: BSD-2-Clause */
/* A backend can also be a load balancer node. Such a backend gets its packets through a tunnel,
 * even if its pool uses direct routing (`encapsulation: none`). Without a tunnel, that node's data
 * plane would mistake a forwarded packet for a client's, and balance it again. The node
 * decapsulates the packets with its own instance of lbhost, the backend agent (own_backend.h). */
#ifndef HF_LBNODE_NODE_TUNNELS_H
#define HF_LBNODE_NODE_TUNNELS_H

#include "lbnode/discovery/core/members.h"

struct hf_cluster;
struct hf_shared_state;

/* Switches the pool members that are nodes from direct routing to a tunnel. Call it whenever
 * `members` has been rebuilt. */
void hf_node_tunnels_assign(struct hf_all_members *members, struct hf_shared_state *shared,
			    const struct hf_cluster *cluster);

/*
 * Returns whether the set of pool members that are nodes has changed, so that `members` must be
 * rebuilt.
 *
 * If `is_in_cluster`, also publishes which members are this host. Other nodes can't always see that
 * from the address, since a node may gossip from another one. They also use it to move a VIP to the
 * node that is the VIP's only active backend.
 */
bool hf_node_tunnels_tick(const struct hf_all_members *members, struct hf_shared_state *shared,
			  const struct hf_cluster *cluster, bool is_in_cluster);

#endif
