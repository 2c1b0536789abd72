/* SPDX-License-Identifier: BSD-2-Clause */
/* Evaluates how far a new node has come, from the replies of its cluster. No I/O. */
#ifndef HF_LBCTL_PROGRESS_H
#define HF_LBCTL_PROGRESS_H

#include "lbctl/problems/problems.h"

/* Whether a node holds this VIP by ARP. The cluster must have HF_PART_FACTS. */
bool hf_vip_is_held(const struct hf_cluster *cluster, const char *vip);

/* Returns a text that says what keeps a new cluster from working, which the caller frees; or NULL.
 * Stopped services and backends that are not living nodes are ignored. Sets *is_blocked if the
 * cause may be a firewall. */
char *hf_progress_find_obstacle(const struct hf_cluster *cluster, bool *is_blocked);

/* Whether the health checks have settled for each backend that is also a living node: its state
 * agrees with its latest check and, for TCP, its lbhost lists its connections. */
bool hf_progress_has_verdicts(const struct hf_cluster *cluster);

/* Whether the problem is a fault of a living node, or of a backend on one. Faults of other backends
 * are ignored, since those may be servers that have yet to join. */
bool hf_progress_concerns_nodes(const struct hf_cluster *cluster, const struct hf_problem *problem);

#endif
