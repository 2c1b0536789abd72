/* SPDX-License-Identifier: BSD-2-Clause */
/* Gives a tunnel to each backend that is also a node, even with `encapsulation: none`. That node's
 * data plane would mistake a bare packet for a client's, and balance it again. Such a node runs its
 * own lbhost agent (own_backend.h). */
#ifndef HF_LBNODE_NODE_TUNNELS_H
#define HF_LBNODE_NODE_TUNNELS_H

#include "lbnode/discovery/core/members.h"

struct hf_cluster;
struct hf_health;

/* Switches those of the pools' new members that are nodes from direct routing to a tunnel. */
void hf_node_tunnels_assign(struct hf_all_members *members, struct hf_health *health,
			    const struct hf_cluster *cluster);

/* Publishes which pool members are this host, since it may gossip from another address. Other nodes
 * also need that to give a VIP to its only active backend. Returns whether the set of members that
 * are nodes has changed, so that the members must be rebuilt. */
bool hf_node_tunnels_check(const struct hf_all_members *members, struct hf_health *health,
			   const struct hf_cluster *cluster, bool is_in_cluster);

#endif
