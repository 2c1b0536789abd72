/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Chooses the interfaces that get the data plane's program if node.interfaces is not configured:
 * those with a default route or a BGP session. An uplink may be down at lbnode's start, so
 * interfaces are also added while lbnode runs. An interface is never removed from the choice, not
 * even after a restart.
 */
#ifndef HF_LBNODE_AUTO_INTERFACES_H
#define HF_LBNODE_AUTO_INTERFACES_H

#include <stdint.h>

struct hf_config;
struct hf_interfaces;
struct hf_netlink;

/* Chooses the interfaces at lbnode's start. Sets `name_storage` and `count` in *interfaces. */
void hf_auto_interfaces_find(struct hf_interfaces *interfaces, const struct hf_config *config,
			     struct hf_netlink *netlink);

/* Adds the interfaces of new default routes. Call this when routes have changed. */
void hf_auto_interfaces_add_default_routes(struct hf_interfaces *interfaces);

/* Adds an interface on which a router may send packets for VIPs. Does nothing if it is not
 * Ethernet, or if its packets already pass through a chosen interface, such as its bond. */
void hf_auto_interfaces_add_uplink(struct hf_interfaces *interfaces, uint32_t ifindex);

#endif
