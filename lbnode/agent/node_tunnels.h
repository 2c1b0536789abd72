/* SPDX-License-Identifier: BSD-2-Clause */
/* A backend that is a node gets a tunnel, even with `encapsulation: none`. Its data plane would
 * take a bare packet for a client's, and balance it again. It runs its own lbhost (own_backend.h).
 */
#ifndef HF_LBNODE_NODE_TUNNELS_H
#define HF_LBNODE_NODE_TUNNELS_H

#include "lbnode/bpf/types.h"
#include "lbnode/discovery/members.h"

/* Gives tunnels to the members that have an address of this host, or by which a node gossips.
 * Returns whether any member was meant for direct routing. */
bool hf_node_tunnels_give(struct hf_all_members *members, const struct hf_cluster *cluster);

/* Changes when the nodes' addresses do. */
uint64_t hf_node_tunnels_digest(const struct hf_cluster *cluster);

#endif
