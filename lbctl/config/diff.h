/* SPDX-License-Identifier: BSD-2-Clause */
/* Differences between a node's current configuration and a file, and between nodes. */
#ifndef HF_LBCTL_DIFF_H
#define HF_LBCTL_DIFF_H

#include "lbctl/client/cluster.h"
#include "lbctl/config/change_list.h"
#include "lib/config/config.h"

#define HF_DIFF_PARTS                                                                \
	(HF_PART_FACTS | HF_PART_CONFIG_TEXT | HF_PART_SERVICES | HF_PART_BACKENDS | \
	 HF_PART_OVERRIDES)

/* The following functions append to `changes`, which must be zeroed at first. */

/* Adds all that `next` would change on the node: services, pools, backends, the effective values of
 * all other keys, and the consequences. The node must have been queried for HF_DIFF_PARTS. Flows
 * are counted on all nodes of the cluster. `next` need not have its service files loaded. Returns
 * false, and adds nothing, if the node has not sent its services and backends, or memory is
 * short. */
bool hf_changes_of_config(struct hf_changes *changes, const struct hf_cluster *cluster,
			  const struct hf_node *node, const struct hf_config *next);
/* Adds a change for each configuration key whose value differs between the nodes that have
 * answered. Ignores keys that are meant to differ, such as the section `node`. Returns how many
 * nodes were compared. */
uint32_t hf_changes_between_nodes(struct hf_changes *changes, const struct hf_cluster *cluster);

/* Whether the key with this path is meant to differ between nodes. */
bool hf_is_per_node_key(const char *path);

#endif
