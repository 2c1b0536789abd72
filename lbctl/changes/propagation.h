/* SPDX-License-Identifier: BSD-2-Clause */
/* Which nodes a command has reached, and which it has not. */
#ifndef HF_LBCTL_CHANGES_PROPAGATION_H
#define HF_LBCTL_CHANGES_PROPAGATION_H

#include "lbctl/changes/change.h"

/* Lists of names, separated by commas. NULL: none. */
struct hf_propagation {
	char *reached, *missed;
	bool is_on_disk; /* of at least one node */
};

/* Hands what this node's lbnode has decided to all other nodes, and waits until it is on their
 * disks. Warns of those that can't keep it. `cluster` has HF_PART_FACTS. */
struct hf_propagation hf_propagate_decision(const struct hf_context *context,
					    const struct hf_cluster *cluster,
					    const Holdfast__Result *decided);
void hf_propagation_free(struct hf_propagation *propagation);

/* Whether no seed has answered this node, and it has no record of a member that is missed or
 * forgotten. Releases up to 0.3.0 stored neither, so their last node looks like one that is cut
 * off.
 */
bool hf_may_miss_unknown_nodes(const struct hf_cluster *cluster);

/* Returns the members that this node has known, but that its syncd does not list since it has
 * restarted. If there are none, but no seed has answered, it says that. The caller frees the text.
 * NULL: there is nothing to say. */
char *hf_name_unlisted_nodes(const struct hf_cluster *cluster);

/* The same, after the nodes that are listed as dead or as having left. */
char *hf_name_unreached_nodes(const struct hf_cluster *cluster);

/* Whether the lbnodes of at least two nodes have answered. */
bool hf_has_several_lbnodes(const struct hf_cluster *cluster);

/* For a change of the configuration that has missed nodes. */
void hf_warn_if_alone(const struct hf_cluster *cluster);

#endif
