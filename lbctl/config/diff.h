/* SPDX-License-Identifier: BSD-2-Clause */
/* Differences between a node's current configuration and a file, and between nodes. */
#ifndef HF_LBCTL_DIFF_H
#define HF_LBCTL_DIFF_H

#include "lbctl/asking/cluster.h"
#include "lib/config/config.h"
#include "lib/config/values.h"

struct hf_change {
	const char *what; /* "service", "pool", "backend", "key", "decision" */
	uint64_t flows;	  /* affected flows, on all nodes */
	char *text;
};

struct hf_changes {
	struct hf_change *list;
	uint32_t count;
};

/* The following functions append to `changes`, which must be zeroed at first. */

/* Adds changes of services, pools and backends. The node must have answered HF_PART_SERVICES and
 * HF_PART_BACKENDS. Flows are counted on all nodes of the cluster. */
void hf_changes_find(struct hf_changes *changes, const struct hf_cluster *cluster,
		     const struct hf_node *node, const struct hf_config *config);
/* Adds changes of all other keys. */
void hf_changes_of_values(struct hf_changes *changes, const struct hf_config_values *now,
			  const struct hf_config_values *next);
/* Adds keys that differ between the nodes that have answered, except for their `node` sections. */
void hf_changes_between_nodes(struct hf_changes *changes, const struct hf_cluster *cluster);

/* Reads the node's current configuration from its answer (HF_PART_WRITTEN). Returns 0, or a
 * negative errno if there is no answer or it is invalid. The caller frees the values. */
int hf_node_values(const struct hf_node *node, struct hf_config_values *values);

__attribute__((format(printf, 4, 5))) void hf_change_add(struct hf_changes *changes,
							 const char *what, uint64_t flows,
							 const char *format, ...);
void hf_changes_free(struct hf_changes *changes);

#endif
