/* SPDX-License-Identifier: BSD-2-Clause */
/* A backend that is a node gets a tunnel, even with `encapsulation: none`. Its data plane would
 * take a bare packet for a client's, and balance it again. It runs its own lbhost (own_backend.h).
 */
#ifndef HF_LBNODE_NODE_TUNNELS_H
#define HF_LBNODE_NODE_TUNNELS_H

#include "lbnode/discovery/core/members.h"

struct hf_cluster;
struct hf_health;

/* Gives tunnels to those of the new members that are nodes. */
void hf_node_tunnels_assign(struct hf_all_members *members, struct hf_health *health,
			    const struct hf_cluster *cluster);

/* Tells the other nodes which members this host is, since it may gossip by another address. They
 * also need that to give a VIP to its one active server. Returns
 * whether other members are nodes by now, so that all must be made again. */
bool hf_node_tunnels_check(const struct hf_all_members *members, struct hf_health *health,
			   const struct hf_cluster *cluster, bool is_in_cluster);

#endif
