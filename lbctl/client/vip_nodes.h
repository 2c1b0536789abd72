/* SPDX-License-Identifier: BSD-2-Clause */
/* Finds out which nodes announce each VIP, and which should (bgp.vip_nodes). No I/O. */
#ifndef HF_LBCTL_CLIENT_VIP_NODES_H
#define HF_LBCTL_CLIENT_VIP_NODES_H

#include "lbctl/client/cluster.h"

struct hf_vip_nodes {
	const char *address; /* the VIP; first member, because it is the key for tsearch(3) */
	bool *announces; /* indexed like the cluster's nodes: whether that node announces the VIP */
	uint32_t count;	 /* number of nodes that announce the VIP */
	/* The VIP is drained on some node, but another BIRD protocol still announces it there. */
	bool is_drain_ineffective;
	/* The VipState with the most recent choice of the nodes that should announce the VIP. */
	const Holdfast__VipState *assignment;
};

/* Returns all VIPs that any node reports. They point into the cluster. The caller frees them with
 * hf_vip_nodes_free(). */
struct hf_vip_nodes *hf_vip_nodes_list(const struct hf_cluster *cluster, uint32_t *count);
void hf_vip_nodes_free(struct hf_vip_nodes *vips, uint32_t count);

/* Whether the node should announce the VIP. */
bool hf_vip_nodes_is_assigned(const struct hf_vip_nodes *vip, const struct hf_node *node);

/* Returns a VIP that routers would lose if the node withdrew it, or NULL. If `address` is set, only
 * that VIP is considered. The optional array `is_ignored` marks the nodes whose routes routers do
 * not use. */
const Holdfast__VipState *hf_find_vip_without_backup(const struct hf_cluster *cluster,
						     const struct hf_node *node,
						     const char *address, const bool *is_ignored);

#endif
