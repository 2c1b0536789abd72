/* SPDX-License-Identifier: BSD-2-Clause */
/* What syncd, the gossip daemon, reports about the cluster: its nodes, and the owners of each
 * shard. Flows are divided into **shards** by their hash. A shard's **owners** are the nodes that
 * store replicas of its flow table entries. No I/O. */
#ifndef HF_LBNODE_CLUSTER_REPORT_H
#define HF_LBNODE_CLUSTER_REPORT_H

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

/* Returns this node's index in `node`, or -ENOENT. */
int hf_cluster_find_self(const struct hf_cluster_report *report);

/* Returns whether the node with this index is among `count` owners. */
bool hf_cluster_is_among_owners(const uint16_t *owners, uint32_t count, uint32_t node);

/* Returns whether this node owns a shard, or is a previous owner that has not handed over yet. */
bool hf_cluster_owns_any_shard(const struct hf_cluster_report *report);

/* Returns whether another node owns a shard. */
bool hf_cluster_has_other_owners(const struct hf_cluster_report *report);

void hf_cluster_find_owned(const struct hf_cluster_report *report, struct hf_shard_set *owned);

/* Finds the shards whose first owner is another node. That node counts their flows, so that each
 * flow is counted once. */
void hf_cluster_find_first_owned_by_others(const struct hf_cluster_report *report,
					   struct hf_shard_set *shards);

/* Returns a digest that changes when a node joins or leaves, or the owners change. */
uint64_t hf_cluster_digest(const struct hf_cluster_report *report);

#endif
