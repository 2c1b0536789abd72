/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * This folder reads and changes the kernel's links, addresses and routes. Start here.
 *
 * rtnetlink: fills a struct hf_network with links and neighbours, reports what may have changed,
 * asks the kernel for its route to an address, has it keep neighbours resolved, and holds
 * addresses.
 *
 * Functions return 0 or a negative errno, logged only where it says so.
 */
#ifndef HF_LBNODE_NETLINK_H
#define HF_LBNODE_NETLINK_H

#include <net/if.h>
#include <stdbool.h>
#include <stdint.h>

#include "lbnode/bpf/other/vip_probe_types.h"
#include "lbnode/network/core/network.h"

struct hf_netlink;

/* What happened since the last look. */
struct hf_netlink_changes {
	bool links_or_neighbours;
	bool routes;	     /* or addresses, or rules: every route may have changed */
	bool filters;	     /* tc's, or qdiscs */
	bool held_addresses; /* an address of hf_netlink_hold_address() is gone */
	bool settings; /* sysctls of interfaces, as far as the kernel reports them: rp_filter */
};

/* All may have changed. */
#define HF_NETLINK_ALL_CHANGED ((struct hf_netlink_changes){ true, true, true, true, true })

int hf_netlink_open(struct hf_netlink **netlink);
void hf_netlink_close(struct hf_netlink *netlink);

/* Returns a descriptor that is readable when there is news. It belongs to the netlink. */
int hf_netlink_fd(const struct hf_netlink *netlink);

/* Fills the network with everything that the kernel knows now. */
int hf_netlink_dump(struct hf_netlink *netlink, struct hf_network *network);

/* Reads all reports that have come. If the kernel had to drop some, which is logged, it fills the
 * network again. */
int hf_netlink_read(struct hf_netlink *netlink, struct hf_network *network,
		    struct hf_netlink_changes *changes);

/* Asks for the kernel's route to the address; route->ifindex is 0 if there is none. */
int hf_netlink_route(struct hf_netlink *netlink, const struct hf_address *destination,
		     struct hf_route *route);
/* Asks for all paths of that route. */
int hf_netlink_route_paths(struct hf_netlink *netlink, const struct hf_address *destination,
			   struct hf_fib_match *match);

/*
 * Asks the kernel to resolve the neighbour and to keep it resolved (NTF_EXT_MANAGED, Linux 5.16).
 * XDP's packets bypass the kernel's stack, which would otherwise take the neighbour for unused and
 * forget it. The request would remove the MAC address of a permanent entry. So if the neighbour is
 * not `known`, but the kernel turns out to have an entry, that stays as it is, and a report will
 * follow.
 */
int hf_netlink_manage_neighbour(struct hf_netlink *netlink, uint32_t ifindex,
				const struct hf_address *address, bool known);

/* Gives an interface an address for `seconds` from now, or extends its time to that; 0: removes it.
 * The kernel answers for it, never sends from it, and removes it when the time is up. */
int hf_netlink_hold_address(struct hf_netlink *netlink, uint32_t ifindex,
			    const struct hf_address *address, uint32_t seconds);

/* Does the same for all such addresses of the machine, except those that go with the veth pair.
 * Returns how many there were, or a negative errno. */
int hf_netlink_hold_all(struct hf_netlink *netlink, uint32_t seconds);

/* Fills in the names of the interfaces that default routes use, and of `count` more, `room` at
 * most. For a VLAN device this is the device below it, since only that one runs XDP programs.
 * Returns their number, or a negative errno. */
int hf_netlink_default_interfaces(struct hf_netlink *netlink, const uint32_t *extra, uint32_t count,
				  char (*names)[IF_NAMESIZE], uint32_t capacity);

/* Creates the veth pair of lib/packet/own_backend.h if it is missing, and sets it up. */
int hf_node_link_ensure(void);
void hf_node_link_remove(void);

/* Whether the device sends frames that XDP redirects to it. This is also needed for XDP_TX on a
 * veth, by its peer. `jumbo`: frames may be larger than a buffer of the driver. */
bool hf_xdp_can_transmit(uint32_t ifindex, bool jumbo);

/* Fills in the routes to this node's routers of a family: the gateways behind one of the
 * `interfaces` by which its kernel would send to the Internet. Returns their number. */
uint32_t hf_routers_find(struct hf_netlink *netlink, const struct hf_network *network,
			 char *const *interfaces, uint32_t interface_count, uint32_t family,
			 struct hf_route routers[HF_ROUTERS_MAX]);

#endif
