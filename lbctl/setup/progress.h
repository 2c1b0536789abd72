/* SPDX-License-Identifier: BSD-2-Clause */
/* Evaluates how far a new node has come, from the replies of its cluster. No I/O. */
#ifndef HF_LBCTL_PROGRESS_H
#define HF_LBCTL_PROGRESS_H

#include "lbctl/problems/problems.h"

/* Whether a node holds this VIP by ARP. The cluster must have HF_PART_FACTS. */
bool hf_vip_is_held(const struct hf_cluster *cluster, const char *vip);

/* Returns what keeps the cluster from working, or NULL. The caller frees it. A service that is
 * stopped does not count, and neither does a backend that is not a living node. *is_blocked: the
 * cause may be a firewall. */
char *hf_progress_find_obstacle(const struct hf_cluster *cluster, bool *is_blocked);

/* Whether each backend that is a living node has been checked, lists its connections, and is up if
 * its checks pass. */
bool hf_progress_has_verdicts(const struct hf_cluster *cluster);

/* Whether the problem is a fault of living nodes or their own backends. Other backends may be
 * servers that have not joined yet. */
bool hf_progress_concerns_nodes(const struct hf_cluster *cluster, const struct hf_problem *problem);

#endif
