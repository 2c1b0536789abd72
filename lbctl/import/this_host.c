// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/import/this_host.h"

#include <string.h>

#include "lib/cleanup.h"
#include "lib/log.h"
#include "lib/next_hop.h"
#include "lib/subnet.h"

/* An IPv4 address that keepalived has added may have a label, such as eth0:1. */
static bool is_on_interface(const struct ifaddrs *a, const char *interface)
{
	return interface && strcspn(a->ifa_name, ":") == strlen(interface) &&
	       strncmp(a->ifa_name, interface, strlen(interface)) == 0;
}

/* The first address is the host's own, since VIPs are added later. */
static void look_at_host(const char *interface, const struct hf_address *vip,
			 struct hf_import_host *host)
{
	HF_FREED_IFADDRS struct ifaddrs *all = NULL;
	struct hf_address address;
	struct hf_prefix subnet;

	if (getifaddrs(&all) < 0)
		return;
	for (const struct ifaddrs *a = all; a; a = a->ifa_next) {
		if (!hf_subnet_read(a, &address, &subnet) || a->ifa_flags & IFF_LOOPBACK)
			continue;
		if (hf_address_equal(&address, vip)) {
			host->holds_vip = true;
			continue;
		}
		if (host->address.family || !is_on_interface(a, interface) ||
		    !hf_address_is_routable(&address) || hf_subnet_is_none(a))
			continue;
		host->address = address;
		host->has_subnet_of_vip = hf_prefix_contains(&subnet, vip);
	}
}

bool hf_import_begin_here(struct hf_import *import, const struct hf_words *servers)
{
	struct hf_address *given =
		hf_import_allocate(import, (servers->count + 1) * sizeof(*given));

	import->is_own = hf_next_hop_is_local;
	import->look_at_host = look_at_host;
	import->given = given;
	import->given_count = servers->count;
	for (uint32_t i = 0; i < servers->count; i++)
		if (hf_address_parse(servers->list[i], &given[i]) < 0) {
			hf_error("--backend \"%.80s\" is not an address, such as 192.0.2.22",
				 servers->list[i]);
			return false;
		}
	return true;
}
