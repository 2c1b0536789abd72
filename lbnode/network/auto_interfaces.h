/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Chooses the interfaces if node.interfaces is not given: those with a default route or a BGP
 * session. An uplink may be down at any time, so interfaces are added while lbnode runs, and none
 * is given up, not even by the next lbnode.
 */
#ifndef HF_LBNODE_AUTO_INTERFACES_H
#define HF_LBNODE_AUTO_INTERFACES_H

#include <stdint.h>

struct hf_config;
struct hf_interfaces;
struct hf_netlink;

/* At the start: sets `text` and `count` of the interfaces. */
void hf_auto_interfaces_find(struct hf_interfaces *interfaces, const struct hf_config *config,
			     struct hf_netlink *netlink);

/* To be called when routes have changed. */
void hf_auto_interfaces_update(struct hf_interfaces *interfaces);

/* Takes an interface on which a router may send packets for VIPs. */
void hf_auto_interfaces_offer(struct hf_interfaces *interfaces, uint32_t ifindex);

#endif
