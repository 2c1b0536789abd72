/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A cache of the kernel's links and neighbours, from which the data plane's next hop for a route is
 * derived. No I/O: netlink.c fills it.
 */
#ifndef HF_LBNODE_NETWORK_H
#define HF_LBNODE_NETWORK_H

#include <stdbool.h>
#include <stdint.h>

#include "lbnode/bpf/maps/types.h"
#include "lib/kernel/next_hop.h"

struct hf_link {
	uint32_t ifindex;
	uint32_t parent; /* the device below a VLAN device; else 0 */
	uint32_t master; /* the bridge or bond that the link is a port of; 0: none */
	uint32_t mtu;
	uint16_t vlan_protocol; /* ETH_P_8021Q or ETH_P_8021AD, host order */
	uint16_t vlan_id;
	uint8_t mac[6];
	bool up;       /* administratively up, and has a carrier */
	bool ethernet; /* the link uses MAC addresses */
	bool is_bond;
	bool is_dummy; /* the link leads nowhere, like the loopback device */
};

struct hf_neighbour {
	uint32_t ifindex;
	struct hf_address address;
	uint8_t mac[6];
	bool usable;	/* the kernel itself would send to this MAC now */
	bool permanent; /* set by an operator; must not be changed */
	bool managed;	/* the kernel keeps the entry resolved by itself */
};

/* Whether the route reaches `to` directly, without a gateway. */
static inline bool hf_route_is_on_link(const struct hf_route *route, const struct hf_address *to)
{
	return route->ifindex && !route->is_local && hf_address_equal(&route->via, to);
}

/* Zero-initialize before use. */
struct hf_network {
	struct hf_link *links;
	uint32_t link_count;
	struct hf_neighbour *neighbours;
	uint32_t neighbour_count;
};

/* The set functions add a link or neighbour, or replace its earlier entry. They return 0 or
 * -ENOMEM. */
int hf_network_set_link(struct hf_network *network, const struct hf_link *link);
void hf_network_remove_link(struct hf_network *network, uint32_t ifindex);
int hf_network_set_neighbour(struct hf_network *network, const struct hf_neighbour *neighbour);
void hf_network_remove_neighbour(struct hf_network *network, uint32_t ifindex,
				 const struct hf_address *address);

/* Forgets everything, and frees the memory. */
void hf_network_clear(struct hf_network *network);

/* Writes the two destination MAC addresses that frames for this host may have on the device: the
 * device's own, and that of its bridge or bond. Without such a master, both are the device's own.
 * Returns false if the device has no MAC address. */
bool hf_network_macs(const struct hf_network *network, uint32_t ifindex, uint64_t macs[2]);

/* Returns the device below a VLAN device, even if VLANs are nested. For any other device, returns
 * `ifindex`. */
uint32_t hf_network_base_device(const struct hf_network *network, uint32_t ifindex);

/* Writes the ifindexes of a bond's ports, at most `capacity`. Returns their number, or 0 if the
 * device is not a bond. */
uint32_t hf_network_bond_ports(const struct hf_network *network, uint32_t bond, uint32_t *ports,
			       uint32_t capacity);

/* These lookups return NULL if there is no such entry. The result is valid until the cache
 * changes. */
struct hf_link *hf_network_link(const struct hf_network *network, uint32_t ifindex);
struct hf_neighbour *hf_network_neighbour(const struct hf_network *network, uint32_t ifindex,
					  const struct hf_address *address);

/*
 * Returns the data plane's next hop for a route: the device below its VLANs, their tags, both MAC
 * addresses, and the smaller of the route's MTU and the link's. Its ifindex is 0 if a link is down
 * or gone, or the neighbour is not resolved.
 */
struct hf_nexthop hf_network_nexthop(const struct hf_network *network,
				     const struct hf_route *route);

#endif
