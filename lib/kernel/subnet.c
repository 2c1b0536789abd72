// SPDX-License-Identifier: BSD-2-Clause
#include "lib/kernel/subnet.h"

#include <errno.h>
#include <stdio.h>

#include "lib/base/cleanup.h"
#include "lib/net/sockaddr.h"

bool hf_address_from_sockaddr(const struct sockaddr *from, struct hf_address *address)
{
	uint16_t port;

	*address = (struct hf_address){ 0 };
	return from && hf_sockaddr_get(from, address, &port);
}

bool hf_subnet_read(const struct ifaddrs *entry, struct hf_address *address,
		    struct hf_prefix *subnet)
{
	struct hf_address mask;
	uint32_t length = 0;

	if (!hf_address_from_sockaddr(entry->ifa_addr, address) ||
	    !hf_address_from_sockaddr(entry->ifa_netmask, &mask))
		return false;
	for (int i = 0; i < 4; i++)
		length += (uint32_t)__builtin_popcount(mask.word[i]);
	*subnet = hf_prefix_of(address, length);
	return true;
}

bool hf_ifaddr_has_no_subnet(const struct ifaddrs *entry)
{
	struct hf_address address;
	struct hf_prefix subnet;

	return hf_subnet_read(entry, &address, &subnet) && hf_prefix_is_host(&subnet);
}

int hf_subnet_find_in(const struct ifaddrs *all, const struct hf_prefix *prefix,
		      char interface[IF_NAMESIZE], struct hf_address *own)
{
	struct hf_address address;
	struct hf_prefix subnet;

	for (const struct ifaddrs *i = all; i; i = i->ifa_next) {
		if (!hf_subnet_read(i, &address, &subnet) || (i->ifa_flags & IFF_LOOPBACK) ||
		    subnet.length > prefix->length || hf_prefix_is_host(&subnet) ||
		    !hf_prefix_contains(&subnet, &prefix->address))
			continue;
		snprintf(interface, IF_NAMESIZE, "%s", i->ifa_name);
		*own = address;
		return hf_prefix_contains(prefix, &address) ? -EADDRINUSE : 0;
	}
	return -ENOENT;
}

int hf_subnet_find(const struct hf_prefix *prefix, char interface[IF_NAMESIZE],
		   struct hf_address *own)
{
	HF_AUTO_FREEIFADDRS struct ifaddrs *all = NULL;

	return getifaddrs(&all) < 0 ? -errno : hf_subnet_find_in(all, prefix, interface, own);
}

const struct ifaddrs *hf_ifaddr_find(const struct ifaddrs *all, const struct hf_address *address)
{
	struct hf_address own;

	while (all &&
	       !(hf_address_from_sockaddr(all->ifa_addr, &own) && hf_address_equal(&own, address)))
		all = all->ifa_next;
	return all;
}
