/* SPDX-License-Identifier: BSD-2-Clause */
/* Which subnets this machine is on. */
#ifndef HF_SUBNET_H
#define HF_SUBNET_H

#include <ifaddrs.h>
#include <net/if.h>
#include <sys/socket.h>

#include "lib/net/address.h"

/* Reads an address from getifaddrs(). Returns false if it is neither IPv4 nor IPv6. */
bool hf_address_from_sockaddr(const struct sockaddr *from, struct hf_address *address);

/* Reads an interface's address, and its subnet. */
bool hf_subnet_read(const struct ifaddrs *entry, struct hf_address *address,
		    struct hf_prefix *subnet);

/* Whether an entry of getifaddrs() is an address without a subnet (/32, /128). */
bool hf_ifaddr_has_no_subnet(const struct ifaddrs *entry);

/* Whether an interface with these IFF_* flags leads nowhere, like the loopback device. */
static inline bool hf_interface_is_dummy(uint32_t flags)
{
	return flags & (IFF_LOOPBACK | IFF_NOARP) && !(flags & IFF_POINTOPOINT);
}

/* Finds the interface whose subnet contains the whole prefix, and sets *own to this machine's
 * address on it. Addresses without a subnet (/32, /128) don't count. Returns 0, -ENOENT if there is
 * no such interface, -EADDRINUSE if *own is inside the prefix, or another negative errno. */
int hf_subnet_find(const struct hf_prefix *prefix, char interface[IF_NAMESIZE],
		   struct hf_address *own);
/* Like hf_subnet_find(), in a list from getifaddrs(). */
int hf_subnet_find_in(const struct ifaddrs *all, const struct hf_prefix *prefix,
		      char interface[IF_NAMESIZE], struct hf_address *own);

/* Returns the list's entry of an address, or NULL. */
const struct ifaddrs *hf_ifaddr_find(const struct ifaddrs *all, const struct hf_address *address);

#endif
