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

#include <stdbool.h>
#include <stdint.h>

#include "lbnode/bpf/maps/types.h"
#include "lib/cluster/record.h"
#include "lib/net/address.h"

/* A node of the cluster. */
struct hf_reported_node {
	uint64_t id;
	struct hf_address address;
	bool ready;	       /* the node is not suspected to be dead */
	bool gone;	       /* dead or left: not queried, but its tunnel packets are accepted */
	bool is_recently_lost; /* gone a moment ago, without announcing that it leaves */
	bool can_announce;     /* the node serves, and a router receives VIP routes from it */
	uint32_t weight;
	/* Hash of the node's configuration; 0: no lbnode has connected to the node's syncd yet. */
	uint64_t config_digest;
	/* Bitmap of the VIPs that it can't announce (lib/cluster/speakers.h). */
	uint64_t missing_vips;
};

/* syncd's report of the nodes and the shards' owners. An owner is an index into `node`; an index
 * beyond node_count means none. */
struct hf_cluster_report {
	/* This node's id. */
	uint64_t self;
	/* Rises when the set of owners changes. */
	uint32_t epoch;
	struct hf_reported_node node[HF_MAX_PEERS];
	uint32_t node_count;
	uint32_t replicas; /* owners per shard, in each of the two arrays */
	/* Each has `replicas` elements for each shard. previous_owners is NULL once the previous
	 * owners have handed over their replicas. */
	const uint16_t *owners, *previous_owners;
};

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

/* Returns whether this node owns a shard, or is a previous owner that has not handed over yet. */
bool hf_cluster_owns_any_shard(const struct hf_cluster_report *report);

void hf_cluster_find_owned(const struct hf_cluster_report *report, struct hf_shard_set *owned);
/* Finds the shards whose first owner is another node. That node counts their flows, so that each
 * flow is counted once. */
void hf_cluster_find_first_owned_by_others(const struct hf_cluster_report *report,
					   struct hf_shard_set *shards);

/* Returns a digest that changes when a node joins or leaves, or the owners change. */
uint64_t hf_cluster_digest(const struct hf_cluster_report *report);

/* Returns whether another node owns a shard. */
bool hf_cluster_has_other_owners(const struct hf_cluster_report *report);

#endif
