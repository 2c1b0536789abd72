/* SPDX-License-Identifier: BSD-2-Clause */
/* Finds out whether a new node does its work. */
#ifndef HF_LBCTL_VERIFY_H
#define HF_LBCTL_VERIFY_H

#include "lbctl/asking/cluster.h"

/* Whether a node holds this VIP by ARP. The cluster must have HF_PART_FACTS. */
bool hf_vip_is_held(const struct hf_cluster *cluster, const char *vip);

/* Waits until each VIP on this node's segments has a holder. Returns false, after an error, if one
 * gets none. */
bool hf_verify_vips(const char *instance);

#endif
