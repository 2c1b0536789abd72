// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/import/this_host.h"

#include <string.h>

#include "lbctl/import/script_host.h"
#include "lib/base/cleanup.h"
#include "lib/base/format.h"
#include "lib/base/log.h"
#include "lib/kernel/next_hop.h"
#include "lib/kernel/subnet.h"

/* Whether the kernel forwards packets that arrive on the interface. For IPv6 only the sysctl of
 * `all` counts. */
static bool is_forwarding(const char *interface, uint32_t family)
{
	const char *path = HF_FORMAT("/proc/sys/net/ipv%u/conf/%s/forwarding", family,
				     family == 4 ? interface : "all");
	HF_AUTO_FCLOSE FILE *file = fopen(path, "re");

	return file && fgetc(file) != '0';
}

static void list_networks(struct hf_import *import)
{
	HF_AUTO_FREEIFADDRS struct ifaddrs *all = NULL;
	struct hf_import_network *list;
	size_t count = 1;

	if (getifaddrs(&all) < 0)
		return;
	for (const struct ifaddrs *a = all; a; a = a->ifa_next)
		count++;
	import->networks = list = hf_import_allocate(import, count * sizeof(*list));
	for (const struct ifaddrs *a = all; a; a = a->ifa_next) {
		struct hf_import_network *n = &list[import->network_count];

		if (!hf_subnet_read(a, &n->address, &n->subnet) || a->ifa_flags & IFF_LOOPBACK ||
		    !hf_address_is_routable(&n->address))
			continue;
		/* Cut off the label that an IPv4 address may have, as in eth0:1. */
		n->interface = hf_import_copy(import, a->ifa_name, strcspn(a->ifa_name, ":"));
		n->forwards = is_forwarding(n->interface, n->address.family);
		import->network_count++;
	}
}

bool hf_import_init_from_host(struct hf_import *import, const struct hf_option_values *servers)
{
	struct hf_address *given =
		hf_import_allocate(import, (servers->count + 1) * sizeof(*given));

	import->is_own_address = hf_next_hop_is_local;
	import->script_host = &hf_local_script_host;
	list_networks(import);
	import->given_servers = given;
	import->given_count = servers->count;
	for (uint32_t i = 0; i < servers->count; i++)
		if (hf_address_parse(servers->list[i], &given[i]) < 0) {
			hf_error("--backend \"%.80s\" is not an address, such as 192.0.2.22",
				 servers->list[i]);
			return false;
		}
	return true;
}
