// SPDX-License-Identifier: BSD-2-Clause
#include "lib/kernel/uppers.h"

#include <linux/rtnetlink.h>
#include <net/if_arp.h>
#include <stdio.h>
#include <string.h>

#include "lib/kernel/netlink.h"

static bool has_index(const struct hf_upper_devices *uppers, int index)
{
	for (uint32_t i = 0; i < uppers->count; i++)
		if (uppers->index[i] == index)
			return true;
	return false;
}

static void add_upper(struct hf_upper_devices *uppers, int index)
{
	if (uppers->count < HF_UPPER_DEVICES_MAX && !has_index(uppers, index) &&
	    if_indextoname(index, uppers->name[uppers->count]))
		uppers->index[uppers->count++] = index;
}

static int parse_link(const struct nlmsghdr *message, void *uppers)
{
	const struct ifinfomsg *link = mnl_nlmsg_get_payload(message);
	/* Whether IFLA_LINK names the device below this one. For a veth it names the peer, and it
	 * may be in another namespace. */
	bool is_stacked = true;
	int parent = 0, master = 0;
	const struct nlattr *a;

	mnl_attr_for_each (a, message, sizeof(*link)) {
		if (mnl_attr_get_type(a) == IFLA_LINK)
			parent = (int)mnl_attr_get_u32(a);
		else if (mnl_attr_get_type(a) == IFLA_MASTER)
			master = (int)mnl_attr_get_u32(a);
		else if (mnl_attr_get_type(a) == IFLA_LINK_NETNSID)
			is_stacked = false;
		/* IFLA_LINKINFO begins with the device's kind. */
		else if (mnl_attr_get_type(a) == IFLA_LINKINFO)
			is_stacked &=
				strcmp(mnl_attr_get_str(mnl_attr_get_payload(a)), "veth") != 0;
	}
	if (parent && is_stacked && link->ifi_type == ARPHRD_ETHER && has_index(uppers, parent))
		add_upper(uppers, link->ifi_index);
	if (master && has_index(uppers, link->ifi_index))
		add_upper(uppers, master);
	return MNL_CB_OK;
}

void hf_upper_devices_find(struct hf_upper_devices *uppers, const char *interface)
{
	char buffer[256] __attribute__((aligned(8)));
	struct nlmsghdr *request = mnl_nlmsg_put_header(buffer);
	uint32_t before;

	request->nlmsg_type = RTM_GETLINK;
	request->nlmsg_flags = NLM_F_REQUEST | NLM_F_DUMP;
	mnl_nlmsg_put_extra_header(request, sizeof(struct ifinfomsg));
	mnl_attr_put_u32(request, IFLA_EXT_MASK, RTEXT_FILTER_SKIP_STATS);
	snprintf(uppers->name[0], IF_NAMESIZE, "%s", interface);
	uppers->index[0] = (int)if_nametoindex(interface);
	uppers->count = 1;
	/* Repeat the dump until it finds nothing new, since a device may be listed before the one
	 * that it is stacked on. */
	do {
		before = uppers->count;
		hf_netlink_request(NETLINK_ROUTE, request, parse_link, uppers);
	} while (uppers->count > before);
}
