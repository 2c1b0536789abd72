/* SPDX-License-Identifier: BSD-2-Clause */
/* Tracks the presence of each other node (alive, suspect, dead or left) from the reports of syncd,
 * the gossip daemon. No I/O. */
#ifndef HF_LBNODE_PRESENCE_H
#define HF_LBNODE_PRESENCE_H

#include "lbnode/bpf/maps/types.h"
#include "lbnode/cluster/core/node_presence.h"
#include "lib/net/address.h"

struct hf_node_presence {
	uint64_t id;
	struct hf_address address;
	enum hf_presence presence;
	bool has_changed; /* the last report changed `presence` */
};

/* The presence of all other nodes. Zero-initialize it. */
struct hf_presences {
	struct hf_node_presence node[HF_MAX_PEERS];
	uint32_t count;
};

struct hf_cluster_report;

/* Updates all nodes from a report of syncd. `report` is NULL if syncd is down, so that nothing is
 * known. */
void hf_presences_update(struct hf_presences *all, const struct hf_cluster_report *report);

/* Returns the presence of the node with this address. If a live node has replaced another one at
 * the address, the live one counts. */
enum hf_presence hf_presences_find(const struct hf_presences *all,
				   const struct hf_address *address);

/* Returns whether there are other nodes, and none of them answers. */
bool hf_presences_are_all_missing(const struct hf_presences *all);

#endif
