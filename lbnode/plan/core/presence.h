/* SPDX-License-Identifier: BSD-2-Clause */
/* Follows the presence of the other nodes through syncd's reports. No I/O. */
#ifndef HF_LBNODE_PRESENCE_H
#define HF_LBNODE_PRESENCE_H

#include "lbnode/bpf/maps/types.h"
#include "lbnode/health/core/node_presence.h"
#include "lib/net/address.h"

struct hf_node_presence {
	uint64_t id;
	struct hf_address address;
	enum hf_presence presence;
	bool has_changed; /* with the last news */
};

/* All zero at first. */
struct hf_presences {
	struct hf_node_presence node[HF_MAX_PEERS];
	uint32_t count;
};

struct hf_cluster_report;

/* Takes a report of syncd. NULL: syncd is away, so nothing is known. */
void hf_presences_update(struct hf_presences *all, const struct hf_cluster_report *report);

/* Of the node with this address. If a living one has replaced another there, that one counts. */
enum hf_presence hf_presences_find(const struct hf_presences *all,
				   const struct hf_address *address);

/* Whether there are other nodes, and none of them answers. */
bool hf_presences_are_all_missing(const struct hf_presences *all);

#endif
