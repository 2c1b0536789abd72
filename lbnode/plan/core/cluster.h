/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Builds the data plane's table of the other nodes (struct hf_cluster) from the report of syncd,
 * the gossip daemon. No I/O.
 *
 * Flows are divided into **shards** by their hash. A shard's **owners** are the nodes that store
 * replicas of its flow table entries. When the owners change, the **previous owners** keep their
 * replicas until they have handed them over. A node that gets a packet of a flow that it does not
 * know **queries** other nodes by forwarding the packet to them. For each shard, the table lists
 * whom to query, in this order:
 *
 * 1. The owners, and then the previous owners. If this node is an owner itself, the previous owners
 *    come first: the other owners probably know no more than this node does.
 * 2. Those of both groups that are suspected to be dead.
 * 3. If all owners are gone, those that fell silent only a moment ago, since they may just be late.
 * 4. The nodes from the old table, whose data planes may know flows that a freshly started syncd
 *    does not.
 */
#ifndef HF_LBNODE_CLUSTER_H
#define HF_LBNODE_CLUSTER_H

#include "lbnode/cluster/core/report.h"

/* Fills the table, except for its secret keys and the nodes' next hops. `old` is the previous
 * table, or all 0. Returns 0, -ENOENT if this node is not in the report, or -ENOSPC if the table's
 * address index overflows. */
int hf_cluster_build(struct hf_cluster *cluster, const struct hf_cluster_report *report,
		     const struct hf_cluster *old);

/* Returns whether the table, built from `report`, queries a node whose syncd has had no connection
 * to lbnode since it started. Only lbnode exports flows for replication, so that node's data plane
 * may know flows that no owner has. */
bool hf_cluster_queries_node_without_lbnode(const struct hf_cluster *cluster,
					    const struct hf_cluster_report *report);

#endif
