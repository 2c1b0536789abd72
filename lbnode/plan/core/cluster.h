/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Makes the data plane's table of the other nodes (struct hf_cluster) from what syncd reports. The
 * table tells whose envelopes to accept, and which nodes to ask for which flow. No I/O.
 *
 * A node that does not own a shard asks its owners, then its previous owners. An owner would know
 * the flow itself, so it asks the previous owners first, which may know more, then the other
 * owners. Nodes that are suspected to be dead come last. If there is room, nodes from the former
 * table are added: their data planes may know more than a syncd that has just started.
 *
 * If all owners of a shard are gone, nodes that fell silent a moment ago are asked as well: they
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
	bool ready;	       /* not suspected to be dead */
	bool gone;	       /* not asked, but its envelopes are accepted */
	bool is_recently_lost; /* gone a moment ago, without having said that it leaves */
	bool can_announce;     /* it serves, and a router hears of VIPs from it */
	uint32_t weight;
	uint64_t config; /* digest of its configuration; 0: no lbnode has told its syncd yet */
	uint64_t lacks;	 /* VIPs that it can't announce (lib/cluster/speakers.h) */
};

/* What syncd reports. An owner is an index into `member`; an index beyond member_count means
 * none. */
struct hf_cluster_report {
	uint64_t self;
	uint32_t epoch;
	struct hf_cluster_member member[HF_MAX_PEERS];
	uint32_t member_count;
	uint32_t replicas; /* of `now` and `previous`, for each shard */
	/* Previous NULL: the previous owners have handed over. */
	const uint16_t *owners, *previous_owners;
};

/* Fills the table, except keys and next hops. `former` is the table before it, or all 0. Returns 0,
 * -ENOENT if this node is not among the members, or -ENOSPC if the table can't tell so many
 * addresses apart. */
int hf_cluster_build(struct hf_cluster *cluster, const struct hf_cluster_report *report,
		     const struct hf_cluster *old);

/* Whether the table that was built from `news` asks a node whose syncd has not heard from an lbnode
 * since it started. Its data plane may know flows that have no record. */
bool hf_cluster_queries_bare_syncd(const struct hf_cluster *cluster,
				   const struct hf_cluster_report *report);

/* Whether this node owns a shard, or is a previous owner that has not handed over yet. */
bool hf_cluster_owns_any_shard(const struct hf_cluster_report *report);

void hf_cluster_find_owned(const struct hf_cluster_report *report, struct hf_shard_set *owned);
/* Finds the shards whose first owner is another node. */
void hf_cluster_find_led_by_others(const struct hf_cluster_report *report,
				   struct hf_shard_set *shards);

/* Changes when a node comes or goes, or the owners change. */
uint64_t hf_cluster_digest(const struct hf_cluster_report *report);

/* Whether another node owns a shard. */
bool hf_cluster_has_other_owners(const struct hf_cluster_report *report);

#endif
