// SPDX-License-Identifier: BSD-2-Clause
#include "bgp/neighbour.h"

#include <dirent.h>
#include <ifaddrs.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>

#include "lib/subnet.h"

#define LOWER "lower_"

static bool is_in_network(const struct ifaddrs *a, const struct hf_address *neighbour)
{
	struct hf_address own;
	struct hf_prefix subnet;

	return hf_subnet_read(a, &own, &subnet) && hf_prefix_contains(&subnet, neighbour) &&
	       !(a->ifa_flags & IFF_LOOPBACK);
}

/* Adds the lower interfaces of the last one. */
static size_t add_lower(char names[HF_NEIGHBOUR_INTERFACES][IF_NAMESIZE], size_t count)
{
	char path[64];
	struct dirent *entry;
	DIR *folder;

	snprintf(path, sizeof(path), "/sys/class/net/%s", names[count - 1]);
	folder = opendir(path);
	while (folder && count < HF_NEIGHBOUR_INTERFACES && (entry = readdir(folder)))
		if (strncmp(entry->d_name, LOWER, strlen(LOWER)) == 0)
			snprintf(names[count++], IF_NAMESIZE, "%.15s",
				 entry->d_name + strlen(LOWER));
	if (folder)
		closedir(folder);
	return count;
}

size_t hf_neighbour_interfaces(const char *neighbour,
			       char names[HF_NEIGHBOUR_INTERFACES][IF_NAMESIZE])
{
	const char *scope = strchr(neighbour, '%');
	struct ifaddrs *all = NULL;
	struct hf_address address;
	size_t count = 0;

	if (scope) {
		snprintf(names[count++], IF_NAMESIZE, "%.15s", scope + 1);
		return add_lower(names, count);
	}
	if (hf_address_parse(neighbour, &address) < 0 || getifaddrs(&all) < 0)
		return 0;
	for (const struct ifaddrs *a = all; a && !count; a = a->ifa_next)
		if (is_in_network(a, &address))
			snprintf(names[count++], IF_NAMESIZE, "%s", a->ifa_name);
	freeifaddrs(all);
	return count ? add_lower(names, count) : 0;
}
