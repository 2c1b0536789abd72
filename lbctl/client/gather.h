/* SPDX-License-Identifier: BSD-2-Clause */
/* Queries the daemons of all nodes in parallel, and collects the answers in a struct hf_cluster. */
#ifndef HF_LBCTL_CLIENT_GATHER_H
#define HF_LBCTL_CLIENT_GATHER_H

#include "lbctl/client/cluster.h"
#include "lbctl/client/query.h"

#define HF_QUERY_TIMEOUT_MS  700  /* timeout for an answer */
#define HF_CHANGE_TIMEOUT_MS 5000 /* timeout for an answer in commands that change state */

/* Fetches these parts (enum hf_part) of each node's state. `only` is the name of the only node to
 * query, or HF_HERE, or NULL for all nodes. The caller frees the result with hf_cluster_free(). */
struct hf_cluster *hf_gather(const char *instance, unsigned int parts, const char *only);
/* Like hf_gather(), but with a longer timeout, for a change that fails if an answer is missing. A
 * daemon may be busy, for instance because it has just started. */
struct hf_cluster *hf_gather_for_change(const char *instance, unsigned int parts, const char *only);

#define HF_SELECTION_POOLS_MAX 32

/* Which services and backends are wanted. Nodes may send more. */
struct hf_selection {
	const char *backend; /* a name or an address; NULL: all */
	const char *pools[HF_SELECTION_POOLS_MAX];
	uint32_t pool_count; /* 0: all */
};

/* Fetches further parts. Skips those that are present, and daemons that have failed to answer.
 * `selection` may be NULL. */
void hf_gather_more(const char *instance, struct hf_cluster *cluster, unsigned int parts,
		    const struct hf_selection *selection);

/* Queries the same nodes again after 200 ms, and stores the answers in each node's `second_sample`.
 * Skips daemons that did not answer the first time. */
void hf_gather_second_sample(const char *instance, struct hf_cluster *cluster, unsigned int parts);

/* Sets the node to which the query is sent. */
void hf_query_set_node(const struct hf_node *node, struct hf_daemon_query *query);

#endif
