/* SPDX-License-Identifier: BSD-2-Clause */
/* The nodes' own addresses, which no service file may take for a VIP. */
#ifndef HF_LBNODE_NODE_ADDRESSES_H
#define HF_LBNODE_NODE_ADDRESSES_H

#include "lbnode/bpf/types.h"
#include "lib/config/config.h"

/* Reserves this host's addresses in a configuration that has learned nothing yet, and those of the
 * cluster's members. `cluster` may be NULL. Returns 0 or -ENOMEM. */
int hf_node_addresses_reserve(const struct hf_config *config, const struct hf_cluster *cluster);

/* Whether a member has the address of a learned service, as may happen when it has just joined. */
bool hf_node_addresses_are_taken(const struct hf_config *config, const struct hf_cluster *cluster);

#endif
