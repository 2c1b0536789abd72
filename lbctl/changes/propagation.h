/* SPDX-License-Identifier: BSD-2-Clause */
/* Propagates an operator's decision (such as an override or a VIP's drain) to all nodes, and
 * determines which nodes a command does not reach. */
#ifndef HF_LBCTL_CHANGES_PROPAGATION_H
#define HF_LBCTL_CHANGES_PROPAGATION_H

#include "lbctl/changes/change.h"

/* The nodes that a decision has reached and missed, as comma-separated names. NULL: none. */
struct hf_propagation {
	char *reached, *missed;
	bool is_on_disk; /* at least one node has stored the decision */
};

/* Sends the decision of one lbnode to all nodes, and waits until it is on their disks.
 * Warns of nodes that can't store it. `cluster` must have HF_PART_FACTS. */
struct hf_propagation hf_propagate_decision(const struct hf_context *context,
					    const struct hf_cluster *cluster,
					    const Holdfast__Result *decided);
void hf_propagation_free(struct hf_propagation *propagation);

/* Whether the cluster may have nodes that the local node can't name: no seed has answered it, and
 * it has no record of a missing or forgotten member. */
bool hf_may_miss_unknown_nodes(const struct hf_cluster *cluster);

/* Returns the names of members that the local node once knew, but that its syncd has not listed
 * since it restarted. If hf_may_miss_unknown_nodes() is true, adds "the nodes of cluster.seeds".
 * Returns NULL if no node is missing. The caller frees the text. */
char *hf_name_unlisted_nodes(const struct hf_cluster *cluster);

/* Like hf_name_unlisted_nodes(), but first names the nodes that are listed as dead or as having
 * left. */
char *hf_name_unreached_nodes(const struct hf_cluster *cluster);

/* Whether the lbnodes of at least two nodes have answered. */
bool hf_has_several_lbnodes(const struct hf_cluster *cluster);

/* Warns if the local node has contact with no other node, since their configuration may later
 * replace its own. Call it after a configuration change that has not reached all nodes. */
void hf_warn_if_alone(const struct hf_cluster *cluster);

#endif
