// SPDX-License-Identifier: BSD-2-Clause
#include "lbhost/vips.h"

#include <net/if.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <string.h>

#include "lib/base/cleanup.h"
#include "lib/kernel/subnet.h"
#include "lib/net/sockaddr.h"

bool hf_vip_read(const struct ifaddrs *a, struct hf_address *vip)
{
	return (a->ifa_flags & IFF_LOOPBACK) && hf_address_from_sockaddr(a->ifa_addr, vip) &&
	       hf_address_is_routable(vip);
}

/* An IPv4 address may have a label in place of its interface's name, such as eth0:1. */
static bool is_on(const struct ifaddrs *a, const char *interface)
{
	const size_t length = strcspn(a->ifa_name, ":");

	return strncmp(a->ifa_name, interface, length) == 0 && !interface[length];
}

static bool shares_subnet(const struct ifaddrs *list, const struct ifaddrs *a,
			  const char *interface)
{
	struct hf_address address, other;
	struct hf_prefix subnet, other_subnet;

	if (!is_on(a, interface) || !hf_subnet_read(a, &address, &subnet))
		return false;
	for (const struct ifaddrs *b = list; b; b = b->ifa_next)
		if (b != a && is_on(b, interface) && hf_subnet_read(b, &other, &other_subnet) &&
		    hf_prefix_equal(&subnet, &other_subnet))
			return true;
	return false;
}

enum hf_host_address_kind hf_address_kind(const struct ifaddrs *list,
					  const struct hf_address *address,
					  const char *const *interfaces, uint32_t interface_count)
{
	bool may_be_vip = false;

	for (const struct ifaddrs *a = list; (a = hf_ifaddr_find(a, address)); a = a->ifa_next) {
		if (a->ifa_flags & IFF_LOOPBACK)
			return HF_HOST_ON_LOOPBACK;
		may_be_vip |= hf_interface_is_dummy(a->ifa_flags) ||
			      (hf_ifaddr_has_no_subnet(a) && !(a->ifa_flags & IFF_POINTOPOINT));
		for (uint32_t i = 0; i < interface_count && !may_be_vip; i++)
			may_be_vip = shares_subnet(list, a, interfaces[i]);
	}
	return may_be_vip ? HF_HOST_MAYBE_VIP : HF_HOST_OWN;
}

const struct hf_address *hf_vips_default_client(uint32_t family)
{
	static struct hf_address address[2];

	hf_address_parse(family == 4 ? "192.0.0.8" : "3fff:ffff::1", &address[family == 6]);
	return &address[family == 6];
}

/* Whether a socket's local address is a VIP: it is on the loopback device, or on no interface at
 * all. In the second case it is local by a route, as --set-up makes VIPs. */
static bool is_vip_in(const struct ifaddrs *list, const struct hf_address *address)
{
	struct hf_address vip;

	for (const struct ifaddrs *a = list; a; a = a->ifa_next)
		if (hf_vip_read(a, &vip) && hf_address_equal(&vip, address))
			return true;
	return hf_address_is_routable(address) && !hf_ifaddr_find(list, address);
}

bool hf_address_is_on_interface(const struct hf_address *address)
{
	HF_AUTO_FREEIFADDRS struct ifaddrs *list = NULL;

	return getifaddrs(&list) < 0 || hf_ifaddr_find(list, address);
}

struct hf_address hf_vips_sample(const struct hf_prefix *vips)
{
	return hf_prefix_address(vips, hf_prefix_is_host(vips) ? 0 : 1);
}

/* Reads 8 or 32 hexadecimal digits. IPv4-mapped IPv6 addresses become IPv4 addresses. */
static bool read_hex_address(const char *text, struct hf_address *address)
{
	unsigned int w[4] = { 0 };
	int words = sscanf(text, "%8x%8x%8x%8x", &w[0], &w[1], &w[2], &w[3]);

	*address = (struct hf_address){ { w[0], w[1], w[2], w[3] }, words == 4 ? 6 : 4 };
	hf_address_unmap(address);
	return words == 1 || words == 4;
}

bool hf_proc_socket_next(FILE *file, struct hf_proc_socket *s)
{
	char line[256], own[33], peer[33];

	while (file && fgets(line, sizeof(line), file))
		if (sscanf(line, " %*d: %32[0-9A-F]:%hx %32[0-9A-F]:%*x %x %*x:%x %*x:%*x %x", own,
			   &s->port, peer, &s->state, &s->queued, &s->retransmits) == 6 &&
		    read_hex_address(own, &s->local) && read_hex_address(peer, &s->peer))
			return true;
	return false;
}

bool hf_address_is_wildcard(const struct hf_address *a)
{
	return !(a->word[0] | a->word[1] | a->word[2] | a->word[3]);
}

bool hf_vips_find_client(const struct hf_prefix *vips, struct hf_address *client)
{
	HF_AUTO_FREEIFADDRS struct ifaddrs *list = NULL;
	struct hf_proc_socket s;

	if (getifaddrs(&list) < 0)
		return !vips;
	for (int i = 0; i < 2; i++) {
		HF_AUTO_FCLOSE FILE *file = fopen(i ? "/proc/net/tcp6" : "/proc/net/tcp", "re");

		while (hf_proc_socket_next(file, &s)) {
			*client = s.peer;
			if (s.state != TCP_LISTEN && s.state != TCP_TIME_WAIT &&
			    !hf_ifaddr_find(list, client) &&
			    (vips ? hf_prefix_contains(vips, &s.local) &&
					     !hf_prefix_contains(vips, client)
				  : is_vip_in(list, &s.local)))
				return true;
		}
	}
	return false;
}
