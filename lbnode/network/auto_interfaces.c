// SPDX-License-Identifier: BSD-2-Clause
/* Chooses the interfaces that get the data plane's program if node.interfaces is not configured,
 * and adds more when new uplinks appear. */
#include "lbnode/network/auto_interfaces.h"

#include <errno.h>
#include <string.h>

#include "lbnode/dataplane/hooks.h"
#include "lbnode/forwarding/forwarding.h"
#include "lbnode/network/interfaces.h"
#include "lbnode/network/kernel/netlink.h"
#include "lib/base/log.h"
#include "lib/bpf/bpffs.h"
#include "lib/kernel/netlink.h"
#include "lib/kernel/subnet.h"
#include "lib/kernel/uppers.h"
#include "lib/packet/own_backend.h"

/* Finds the interface whose subnet contains `address`, and appends it to the `count` entries of
 * `ifindex`, unless it is already there. Returns the new count. */
static uint32_t add_subnet_interface(const struct ifaddrs *list, const struct hf_address *address,
				     uint32_t ifindex[HF_INTERFACES_MAX], uint32_t count)
{
	const struct hf_prefix host = hf_prefix_of_host(address);
	char name[IF_NAMESIZE];
	struct hf_address own;

	if (!address->family || hf_subnet_find_in(list, &host, name, &own) == -ENOENT)
		return count;
	for (uint32_t i = 0; i < count; i++)
		if (ifindex[i] == if_nametoindex(name))
			return count;
	if (count < HF_INTERFACES_MAX)
		ifindex[count++] = if_nametoindex(name);
	return count;
}

/* Writes the names of the interfaces with a default route to ifaces->name_storage. Returns the
 * number of names, or a negative errno. */
static int find_interfaces(struct hf_interfaces *ifaces, const struct hf_config *config,
			   struct hf_netlink *netlink)
{
	uint32_t ifindex[HF_INTERFACES_MAX], count = 0;
	struct ifaddrs *list;

	/* A node that announces addresses by ARP or ND also gets packets on the subnets of its
	 * virtual next hops (`steady`), VIPs and backends. Add those interfaces. */
	if (config->announces && getifaddrs(&list) == 0) {
		count = add_subnet_interface(list, &config->bgp.steady.prefix_ipv4.address, ifindex,
					     count);
		count = add_subnet_interface(list, &config->bgp.steady.prefix_ipv6.address, ifindex,
					     count);
		for (uint32_t i = 0; i < config->service_count && config->by_arp; i++)
			count = add_subnet_interface(list, &config->services[i].vips.address,
						     ifindex, count);
		for (uint32_t i = 0; i < config->pool_count; i++)
			count = add_subnet_interface(list, &config->pools[i].backends[0].address,
						     ifindex, count);
		freeifaddrs(list);
	}
	return hf_netlink_default_interfaces(netlink, ifindex, count, ifaces->name_storage,
					     HF_INTERFACES_MAX);
}

/* Whether both are the same interface, or `upper` is a bond, bridge or VLAN on top of `lower`. */
static bool is_upper_of(const char *upper, const char *lower)
{
	struct hf_upper_devices uppers;

	hf_upper_devices_find(&uppers, lower);
	for (uint32_t i = 0; i < uppers.count; i++)
		if (strcmp(uppers.name[i], upper) == 0)
			return true;
	return false;
}

/* Whether the interface's packets already pass through one of the first `count` interfaces. */
static bool is_covered(const struct hf_interfaces *ifaces, uint32_t count, const char *name)
{
	for (uint32_t i = 0; i < count; i++)
		if (is_upper_of(ifaces->name_storage[i], name) ||
		    is_upper_of(name, ifaces->name_storage[i]))
			return true;
	return false;
}

/* Called for each of the instance's files in bpffs. If the file shows that the previous lbnode had
 * attached to an interface, adds that interface, so that a restart drops none. HF_NODE_LINK, the
 * node's own veth, is no uplink. */
static void add_attached_interface(void *interfaces, const char *bpffs_pin)
{
	struct hf_interfaces *ifaces = interfaces;
	char name[IF_NAMESIZE];

	if (hf_node_hooks_parse_bpffs_pin(bpffs_pin, name) && strcmp(name, HF_NODE_LINK) != 0 &&
	    hf_netlink_get_ifindex(name) && ifaces->count < HF_INTERFACES_MAX &&
	    !is_covered(ifaces, ifaces->count, name))
		memcpy(ifaces->name_storage[ifaces->count++], name, sizeof(name));
}

void hf_auto_interfaces_find(struct hf_interfaces *ifaces, const struct hf_config *config,
			     struct hf_netlink *netlink)
{
	const int found = find_interfaces(ifaces, config, netlink);

	ifaces->count = found > 0 ? found : 0;
	hf_bpffs_for_each(ifaces->instance, add_attached_interface, ifaces);
}

static bool is_attached_or_declined(const struct hf_interfaces *ifaces, uint32_t ifindex)
{
	for (uint32_t i = 0; i < HF_INTERFACES_MAX; i++)
		if (ifaces->attached_ifindex[i] == ifindex || ifaces->declined[i] == ifindex)
			return true;
	return false;
}

/* Adds an interface that leads to a router, or the device below it if it is a VLAN device. */
void hf_auto_interfaces_add_uplink(struct hf_interfaces *ifaces, uint32_t ifindex)
{
	const struct hf_network *network = hf_forwarding_network(ifaces->forwarding);
	const uint32_t device = hf_network_base_device(network, ifindex);
	const struct hf_link *link = hf_network_link(network, device);
	char name[IF_NAMESIZE];

	if (ifaces->are_names_configured || !link || !link->ethernet ||
	    is_attached_or_declined(ifaces, device) || !if_indextoname(device, name))
		return;
	if (!is_covered(ifaces, ifaces->nic_count, name)) {
		if (hf_interfaces_add(ifaces, name)) {
			hf_notice("interface %s leads to a router, and now forwards, too", name);
			return;
		}
		hf_warning("interface %s leads to a router, but does not forward; name all uplinks "
			   "in node.interfaces, and restart lbnode",
			   name);
	}
	/* Remember that the interface was not added, so that it is not tried and logged again. */
	ifaces->declined[ifaces->declined_count++ % HF_INTERFACES_MAX] = device;
}

/* Adds the interface of each path of the IPv4 and IPv6 default routes. */
void hf_auto_interfaces_add_default_routes(struct hf_interfaces *ifaces)
{
	for (uint32_t family = 4; family <= 6 && !ifaces->are_names_configured; family += 2) {
		const struct hf_address anywhere = hf_default_route_test_address(family, 1);
		struct hf_fib_match match;

		/* A match with a prefix length above 0 is not the default route. */
		if (hf_netlink_route_paths(ifaces->netlink, &anywhere, &match) < 0 || match.length)
			continue;
		for (uint32_t i = 0; i < match.path_count; i++)
			hf_auto_interfaces_add_uplink(ifaces, match.path[i].ifindex);
	}
}
