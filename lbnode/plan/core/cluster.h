/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Builds the data plane's table of the other nodes (struct hf_cluster) from syncd's report. Flows
 * are divided into **shards** by their hash, and a shard's **owners** store replicas of its flow
 * table entries. The table says which nodes to query about an unknown flow, and from which nodes to
 * accept such packets. No I/O.
 *
 * A node that does not own a shard queries its owners, then its previous owners. An owner would
 * know the flow itself, so it queries the previous owners first, which may know more, and then the
 * other owners. Nodes that are suspected to be dead come last. Unused places are filled with nodes
 * from the old table: their data planes may know more than a syncd that has just started.
 *
 * If all owners of a shard are gone, nodes that fell silent a moment ago are queried as well: they
 * may only have been late.
 */
#ifndef HF_LBNODE_CLUSTER_H
#define HF_LBNODE_CLUSTER_H

#include <stdbool.h>
#include <stdint.h>

#include "lbnode/bpf/maps/types.h"
#include "lib/cluster/record.h"
#include "lib/net/address.h"

struct hf_cluster_member {
	uint64_t id;
	struct hf_address address;
	bool ready;	       /* the node is not suspected to be dead */
	bool gone;	       /* dead or left: not queried, but its tunnel packets are accepted */
	bool is_recently_lost; /* gone a moment ago, without announcing that it leaves */
	bool can_announce;     /* the node serves, and a router receives VIP routes from it */
	uint32_t weight;
	/* Digest of its configuration; 0: no lbnode has reported to its syncd yet. */
	uint64_t config_digest;
	/* Bitmap of the VIPs that it can't announce (lib/cluster/speakers.h). */
	uint64_t missing_vips;
};

/* syncd's report of the nodes and the shards' owners. An owner is an index into `member`; an index
 * beyond member_count means none. */
struct hf_cluster_report {
	uint64_t self;
	uint32_t epoch;
	struct hf_cluster_member member[HF_MAX_PEERS];
	uint32_t member_count;
	uint32_t replicas; /* owners per shard, in each of the two arrays */
	/* previous_owners is NULL once they have handed over. */
	const uint16_t *owners, *previous_owners;
};

/* Fills the table, except for keys and next hops. `old` is the previous table, or all 0. Returns 0,
 * -ENOENT if this node is not among the members, or -ENOSPC if the table's address index
 * overflows. */
int hf_cluster_build(struct hf_cluster *cluster, const struct hf_cluster_report *report,
		     const struct hf_cluster *old);

/* Returns whether the table, built from `report`, queries a node whose syncd has had no lbnode
 * since it started. That node's data plane may know flows that were never replicated. */
bool hf_cluster_queries_node_without_lbnode(const struct hf_cluster *cluster,
					    const struct hf_cluster_report *report);

/* Returns whether this node owns a shard, or is a previous owner that has not handed over yet. */
bool hf_cluster_owns_any_shard(const struct hf_cluster_report *report);

void hf_cluster_find_owned(const struct hf_cluster_report *report, struct hf_shard_set *owned);
/* Finds the shards whose first owner is another node. */
void hf_cluster_find_led_by_others(const struct hf_cluster_report *report,
				   struct hf_shard_set *shards);

/* Returns a digest that changes when a node joins or leaves, or the owners change. */
uint64_t hf_cluster_digest(const struct hf_cluster_report *report);

/* Returns whether another node owns a shard. */
bool hf_cluster_has_other_owners(const struct hf_cluster_report *report);

#endif
