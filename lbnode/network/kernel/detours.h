/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Routes the kernel's own packets around a failed uplink (a gateway that does not forward).
 * Otherwise ECMP would still hash the gossip between nodes, health checks and requests to backends'
 * agents onto that uplink, and the node would drop out of its cluster.
 *
 * A detour is a host route in a separate routing table. The table's policy rule matches only
 * packets that this host sends to a TCP or UDP port. lbnode's route lookups have no port, so they
 * still find the real routes. While no uplink has failed, neither the rule nor the table exists.
 */
#ifndef HF_LBNODE_DETOURS_H
#define HF_LBNODE_DETOURS_H

#include "lib/kernel/next_hop.h"

#define HF_DETOURS_MAX 4096

struct hf_detour {
	struct hf_address to;
	struct hf_route path;
};

/* Replaces all detours. Returns 0 or the first negative errno. */
int hf_detours_set(const struct hf_detour *detours, uint32_t count);

/* Adds the detours that other programs have removed, and returns whether there were any. */
bool hf_detours_restore(const struct hf_detour *detours, uint32_t count);

/* Removes all detours, including those that a killed lbnode has left. */
void hf_detours_remove(void);

#endif
