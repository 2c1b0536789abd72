// SPDX-License-Identifier: BSD-2-Clause
#include "bgp/links.h"

#include <dirent.h>
#include <stdio.h>
#include <string.h>

#include "lib/base/cleanup.h"
#include "lib/base/format.h"
#include "lib/kernel/subnet.h"

#define LOWER_PREFIX "lower_"
/* Links are looked up for each lease from lbnode, which may be frequent. */
#define CACHE_TIME HF_MS(900)

static bool is_in_network(const struct ifaddrs *a, const struct hf_address *neighbour)
{
	struct hf_address own;
	struct hf_prefix subnet;

	return hf_subnet_read(a, &own, &subnet) && hf_prefix_contains(&subnet, neighbour) &&
	       !(a->ifa_flags & IFF_LOOPBACK);
}

static void add_name(struct hf_session_link *link, const char *name)
{
	/* The label of an address, such as eth0:1, stands for its interface. */
	if (link->count < HF_LINK_INTERFACES)
		snprintf(link->name[link->count++], IF_NAMESIZE, "%.*s", (int)strcspn(name, ":"),
			 name);
}

static void add_lower(struct hf_session_link *link, const char *upper)
{
	HF_AUTO_CLOSEDIR DIR *folder = opendir(HF_FORMAT("/sys/class/net/%s", upper));
	struct dirent *entry;

	while (folder && (entry = readdir(folder)))
		if (strncmp(entry->d_name, LOWER_PREFIX, strlen(LOWER_PREFIX)) == 0)
			add_name(link, entry->d_name + strlen(LOWER_PREFIX));
}

static void find_link(struct hf_session_link *link, const char *neighbour,
		      const struct ifaddrs *all)
{
	const char *scope = strchr(neighbour, '%');
	struct hf_address address;

	snprintf(link->neighbour, sizeof(link->neighbour), "%s", neighbour);
	link->count = 0;
	if (scope)
		add_name(link, scope + 1);
	else if (hf_address_parse(neighbour, &address) < 0)
		return;
	for (const struct ifaddrs *a = all; !scope && a && !link->count; a = a->ifa_next)
		if (is_in_network(a, &address))
			add_name(link, a->ifa_name);
	for (uint32_t i = 0; i < link->count; i++)
		add_lower(link, link->name[i]);
}

void hf_links_update(struct hf_session_links *links, const struct hf_sessions *sessions,
		     struct hf_ms now)
{
	HF_AUTO_FREEIFADDRS struct ifaddrs *all = NULL;
	bool is_valid = now.ms < links->valid_until.ms;

	for (uint32_t i = 0; i < sessions->count; i++)
		is_valid &= strcmp(links->link[i].neighbour, sessions->session[i].neighbour) == 0;
	if (is_valid)
		return;
	if (getifaddrs(&all) < 0)
		all = NULL;
	for (uint32_t i = 0; i < sessions->count; i++)
		find_link(&links->link[i], sessions->session[i].neighbour, all);
	links->valid_until.ms = now.ms + CACHE_TIME.ms;
}

bool hf_link_is_unattached(const struct hf_session_link *link, char *const *interfaces,
			   size_t count)
{
	for (uint32_t i = 0; i < link->count; i++)
		for (size_t k = 0; k < count; k++)
			if (strcmp(link->name[i], interfaces[k]) == 0)
				return false;
	/* The answer is unknown if the link has no interfaces, or if its array is full and so may
	 * be truncated. */
	return link->count && link->count < HF_LINK_INTERFACES;
}
