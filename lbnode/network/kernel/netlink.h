/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * lbnode's rtnetlink client. It fills a struct hf_network with links and neighbours, reports what
 * has changed, looks up routes, and has the kernel keep neighbours resolved. It also adds *expiring
 * addresses*, such as VIPs. These have a limited lifetime, so that they disappear if lbnode dies
 * and no longer renews them.
 *
 * Functions return 0 or a negative errno, which is logged only where the comment says so.
 *
 * This folder reads and changes the kernel's links, addresses and routes. Start here.
 */
#ifndef HF_LBNODE_NETLINK_H
#define HF_LBNODE_NETLINK_H

#include <net/if.h>
#include <stdbool.h>
#include <stdint.h>

#include "lbnode/bpf/other/vip_probe_types.h"
#include "lbnode/network/core/network.h"

struct hf_netlink;

/* What netlink has reported as changed. */
struct hf_netlink_changes {
	bool links_or_neighbours;
	bool routes;  /* routes, addresses or rules: any route may have changed */
	bool filters; /* tc filters or qdiscs */
	/* An address added by hf_netlink_set_address_lifetime() is gone. */
	bool expiring_address_gone;
	bool settings; /* sysctls of interfaces, as far as the kernel reports them: rp_filter */
};

/* Everything may have changed. */
#define HF_NETLINK_ALL_CHANGED ((struct hf_netlink_changes){ true, true, true, true, true })

int hf_netlink_open(struct hf_netlink **netlink);
void hf_netlink_close(struct hf_netlink *netlink);

/* Returns a descriptor that is readable when there are notifications. The caller must not close
 * it. */
int hf_netlink_fd(const struct hf_netlink *netlink);

/* Fills `network` with all links and neighbours that the kernel has now. */
int hf_netlink_dump(struct hf_netlink *netlink, struct hf_network *network);

/* Reads all pending notifications into `network` and *changes. If the kernel had to drop some, logs
 * that, and dumps everything again. */
int hf_netlink_read(struct hf_netlink *netlink, struct hf_network *network,
		    struct hf_netlink_changes *changes);

/* Looks up the kernel's route to the address. route->ifindex is 0 if there is none. */
int hf_netlink_route(struct hf_netlink *netlink, const struct hf_address *destination,
		     struct hf_route *route);
/* Looks up all ECMP paths of the kernel's route to the address. */
int hf_netlink_route_paths(struct hf_netlink *netlink, const struct hf_address *destination,
			   struct hf_fib_match *match);

/*
 * Has the kernel resolve the neighbour and keep it resolved (NTF_EXT_MANAGED, Linux 5.16). XDP's
 * packets bypass the kernel's stack, which would otherwise consider the neighbour unused and forget
 * it.
 *
 * Replacing a permanent entry would remove its MAC address. So set `may_replace` only for an entry
 * that is known not to be permanent. Without it, an existing entry is left unchanged, and a
 * notification about it will follow.
 */
int hf_netlink_manage_neighbour(struct hf_netlink *netlink, uint32_t ifindex,
				const struct hf_address *address, bool may_replace);

/* Adds an expiring address to an interface for `seconds` from now, or renews it for that long. A
 * lifetime of 0 removes it at once. The kernel answers ARP and ND for the address, but never sends
 * from it. */
int hf_netlink_set_address_lifetime(struct hf_netlink *netlink, uint32_t ifindex,
				    const struct hf_address *address, uint32_t seconds);

/* Sets the lifetime of all expiring addresses that lbnode has added to this machine; 0 removes
 * them. Those on the node's veth pair (hf_node_link_ensure()) are left alone. Returns how many
 * there were, or a negative errno. */
int hf_netlink_set_all_lifetimes(struct hf_netlink *netlink, uint32_t seconds);

/* Lists the interfaces' addresses, except expiring ones, and returns their number. The caller frees
 * *addresses. */
int hf_netlink_list_addresses(struct hf_netlink *netlink, const struct hf_network *network,
			      struct hf_interface_address **addresses);

/* Writes the names of the interfaces that default routes use, and of the `extra_count` interfaces
 * in `extra`, at most `capacity` in all. For a VLAN device it writes the device below, since only
 * that one runs XDP programs. Returns the number of names, or a negative errno. */
int hf_netlink_default_interfaces(struct hf_netlink *netlink, const uint32_t *extra,
				  uint32_t extra_count, char (*names)[IF_NAMESIZE],
				  uint32_t capacity);

/* Creates the veth pair that the node needs if it is also a backend, or runs in tc
 * (lib/packet/own_backend.h), and brings it up. Does nothing if it is up already. */
int hf_node_link_ensure(void);
/* Turns GRO on at HF_HOST_LINK, which otherwise drops the replies that XDP sends to it. */
void hf_node_link_accept_xdp_tx(void);
void hf_node_link_remove(void);

/* Whether the device can transmit frames that XDP redirects to it. XDP_TX on a veth also needs this
 * of the veth's peer. `jumbo`: frames may be larger than one buffer of the driver. */
bool hf_xdp_can_transmit(uint32_t ifindex, bool jumbo);

/* Writes the routes to this node's routers of an address family, and returns their number. These
 * are the gateways, behind one of the `interfaces`, through which the kernel would send to the
 * Internet. */
uint32_t hf_routers_find(struct hf_netlink *netlink, const struct hf_network *network,
			 char *const *interfaces, uint32_t interface_count, uint32_t family,
			 struct hf_route routers[HF_ROUTERS_MAX]);

#endif
