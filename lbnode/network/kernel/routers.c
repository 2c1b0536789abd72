// SPDX-License-Identifier: BSD-2-Clause
/* Finds this node's routers: the gateways through which the kernel would send to the Internet. */
#include "lbnode/network/kernel/netlink.h"

/* Number of Internet addresses to look up. The kernel hashes destinations over a route's ECMP next
 * hops, so this many lookups are likely to find them all, whichever policy rules and tables lead
 * there. */
#define LOOKUPS	       32
#define BOND_PORTS_MAX 16

/* Whether one of `interfaces` carries the route's packets. */
static bool is_via_interfaces(const struct hf_network *network, const struct hf_route *route,
			      char *const *interfaces, uint32_t interface_count)
{
	/* The candidates: the route's own device, the device below it if it is a VLAN device, and
	 * then the ports of that device if it is a bond. */
	uint32_t devices[2 + BOND_PORTS_MAX] = { route->ifindex,
						 hf_network_base_device(network, route->ifindex) };
	const uint32_t count =
		2 + hf_network_bond_ports(network, devices[1], devices + 2, BOND_PORTS_MAX);

	for (uint32_t i = 0; i < interface_count; i++) {
		const uint32_t ifindex = if_nametoindex(interfaces[i]);

		for (uint32_t j = 0; j < count; j++)
			if (devices[j] == ifindex)
				return true;
	}
	return false;
}

static bool has_router(const struct hf_route *routers, uint32_t count, const struct hf_route *route)
{
	for (uint32_t i = 0; i < count; i++)
		if (routers[i].ifindex == route->ifindex &&
		    hf_address_equal(&routers[i].via, &route->via))
			return true;
	return false;
}

/* Writes one route for each router that is behind one of `interfaces`, and returns their number. */
uint32_t hf_routers_find(struct hf_netlink *netlink, const struct hf_network *network,
			 char *const *interfaces, uint32_t interface_count, uint32_t family,
			 struct hf_route routers[HF_ROUTERS_MAX])
{
	uint32_t count = 0;

	for (uint32_t i = 1; i <= LOOKUPS && count < HF_ROUTERS_MAX; i++) {
		const struct hf_address anywhere = hf_default_route_test_address(family, i);
		struct hf_route route;

		/* The route must exist, lead through a gateway (`via` is the destination itself if
		 * there is none), and have a routable source address. */
		if (hf_netlink_route(netlink, &anywhere, &route) == 0 && route.ifindex &&
		    !hf_address_equal(&route.via, &anywhere) &&
		    hf_address_is_routable(&route.source) && !has_router(routers, count, &route) &&
		    is_via_interfaces(network, &route, interfaces, interface_count))
			routers[count++] = route;
	}
	return count;
}
