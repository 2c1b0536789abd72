/* SPDX-License-Identifier: BSD-2-Clause */
/* Asks the daemons of all nodes at once. */
#ifndef HF_LBCTL_CLIENT_GATHER_H
#define HF_LBCTL_CLIENT_GATHER_H

#include "lbctl/client/cluster.h"
#include "lbctl/client/query.h"

#define HF_QUERY_TIMEOUT_MS  700  /* time-out for an answer */
#define HF_CHANGE_TIMEOUT_MS 5000 /* the same, for a change */

/* Asks for these parts (enum hf_part) of each node's state. `only` is the name of the only node to
 * ask, or HF_HERE; NULL: all nodes. The caller frees the result with hf_cluster_free(). */
struct hf_cluster *hf_gather(const char *instance, unsigned int parts, const char *only);
/* The same for a change that fails if an answer is missing. It also waits for a daemon that is
 * busy, for instance because it has just started. */
struct hf_cluster *hf_gather_for_change(const char *instance, unsigned int parts, const char *only);

/* Asks the same nodes again after 200 ms, and stores the answers in each node's `later`. Daemons
 * that did not answer the first time are not asked again. */
void hf_gather_second_sample(const char *instance, struct hf_cluster *cluster, unsigned int parts);

/* Addresses the question to this node. */
void hf_query_set_node(const struct hf_node *node, struct hf_daemon_query *query);

#endif
