// SPDX-License-Identifier: BSD-2-Clause
/* A cache of the kernel's links and neighbours, which netlink.c fills, and the derivation of the
 * data plane's next hops from it. */
#include "lbnode/network/core/network.h"

#include <arpa/inet.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "lib/base/array.h"
#include "lib/packet/own_backend.h"

struct hf_link *hf_network_link(const struct hf_network *network, uint32_t ifindex)
{
	for (uint32_t i = 0; i < network->link_count; i++)
		if (network->links[i].ifindex == ifindex)
			return &network->links[i];
	return NULL;
}

struct hf_neighbour *hf_network_neighbour(const struct hf_network *network, uint32_t ifindex,
					  const struct hf_address *address)
{
	for (uint32_t i = 0; i < network->neighbour_count; i++)
		if (network->neighbours[i].ifindex == ifindex &&
		    hf_address_equal(&network->neighbours[i].address, address))
			return &network->neighbours[i];
	return NULL;
}

int hf_network_set_link(struct hf_network *network, const struct hf_link *link)
{
	struct hf_link *existing = hf_network_link(network, link->ifindex);

	if (!existing) {
		if (!HF_ARRAY_RESERVE(network->links, network->link_count + 1))
			return -ENOMEM;
		existing = &network->links[network->link_count++];
	}
	*existing = *link;
	return 0;
}

void hf_network_remove_link(struct hf_network *network, uint32_t ifindex)
{
	struct hf_link *link = hf_network_link(network, ifindex);

	if (link)
		*link = network->links[--network->link_count];
}

int hf_network_set_neighbour(struct hf_network *network, const struct hf_neighbour *neighbour)
{
	struct hf_neighbour *existing =
		hf_network_neighbour(network, neighbour->ifindex, &neighbour->address);

	if (!existing) {
		if (!HF_ARRAY_RESERVE(network->neighbours, network->neighbour_count + 1))
			return -ENOMEM;
		existing = &network->neighbours[network->neighbour_count++];
	}
	*existing = *neighbour;
	return 0;
}

void hf_network_remove_neighbour(struct hf_network *network, uint32_t ifindex,
				 const struct hf_address *address)
{
	struct hf_neighbour *neighbour = hf_network_neighbour(network, ifindex, address);

	if (neighbour)
		*neighbour = network->neighbours[--network->neighbour_count];
}

void hf_network_clear(struct hf_network *network)
{
	free(network->links);
	free(network->neighbours);
	*network = (struct hf_network){ .links = NULL };
}

/* Writes the device's MAC address, and that of its bridge or bond (or its own again). Returns false
 * if it has none. */
bool hf_network_macs(const struct hf_network *network, uint32_t ifindex, uint64_t macs[2])
{
	const struct hf_link *link = hf_network_link(network, ifindex), *master;

	if (!link || !link->ethernet)
		return false;
	master = hf_network_link(network, link->master);
	macs[0] = hf_read_mac(link->mac);
	macs[1] = master && master->ethernet ? hf_read_mac(master->mac) : macs[0];
	return true;
}

uint32_t hf_network_base_device(const struct hf_network *network, uint32_t ifindex)
{
	const struct hf_link *link = hf_network_link(network, ifindex);

	while (link && link->vlan_id && link->parent) {
		ifindex = link->parent;
		link = hf_network_link(network, ifindex);
	}
	return ifindex;
}

uint32_t hf_network_bond_ports(const struct hf_network *network, uint32_t bond, uint32_t *ports,
			       uint32_t capacity)
{
	const struct hf_link *master = hf_network_link(network, bond);
	uint32_t count = 0;

	if (!master || !master->is_bond)
		return 0;
	for (uint32_t i = 0; i < network->link_count && count < capacity; i++)
		if (network->links[i].master == bond)
			ports[count++] = network->links[i].ifindex;
	return count;
}

/* Adds a VLAN tag as the outermost one. Tags are collected from the inside out, on the way down to
 * the base device. */
static void push_tag(struct hf_nexthop *nexthop, const struct hf_link *vlan)
{
	nexthop->vlan[1] = nexthop->vlan[0];
	nexthop->vlan[0].protocol = htons(vlan->vlan_protocol);
	nexthop->vlan[0].tci = htons(vlan->vlan_id);
	nexthop->vlan_tags++;
}

/* Returns the data plane's next hop for a route. XDP can't send through a VLAN device, so the next
 * hop has the device below, and up to two VLAN tags. Its ifindex is 0 if the route can't be used
 * now. */
struct hf_nexthop hf_network_nexthop(const struct hf_network *network, const struct hf_route *route)
{
	const struct hf_link *link = hf_network_link(network, route->ifindex);
	const struct hf_neighbour *neighbour =
		hf_network_neighbour(network, route->ifindex, &route->via);
	const bool is_resolved = route->is_local || (neighbour && neighbour->usable);
	const struct hf_nexthop unknown = { 0 };
	struct hf_nexthop nexthop = { 0 };
	uint32_t mtu;

	if (!link || !link->up || !link->ethernet || !is_resolved)
		return unknown;
	/* `macs` is the destination followed by the source. A local route leads to a backend on
	 * this machine, whose frames come from the node's own veth (HF_NODE_LINK). */
	memcpy(nexthop.macs, route->is_local ? link->mac : neighbour->mac, 6);
	memcpy(nexthop.macs + 6, route->is_local ? (const uint8_t *)HF_NODE_LINK_MAC : link->mac,
	       6);
	mtu = route->mtu && route->mtu < link->mtu ? route->mtu : link->mtu;
	while (link->vlan_id && link->parent) {
		if (nexthop.vlan_tags == 2)
			return unknown;
		push_tag(&nexthop, link);
		link = hf_network_link(network, link->parent);
		if (!link || !link->up)
			return unknown;
	}
	nexthop.ifindex = link->ifindex;
	nexthop.is_bond = link->is_bond;
	nexthop.mtu = mtu > UINT16_MAX ? UINT16_MAX : mtu;
	return nexthop;
}
