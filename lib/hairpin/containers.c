// SPDX-License-Identifier: BSD-2-Clause
#include "lib/hairpin/containers.h"

#include <linux/rtnetlink.h>
#include <stdlib.h>
#include <string.h>

#include "lib/base/array.h"
#include "lib/kernel/ipv4_setting.h"
#include "lib/kernel/netlink.h"

struct link_facts {
	uint32_t ifindex, master;
	bool is_bridge, is_container_veth;
	bool is_uplink; /* frames from other machines arrive here */
};

struct link_dump {
	struct hf_nic_names nics;
	struct link_facts *all;
	uint32_t count;
};

static bool is_nic(struct hf_nic_names nics, const char *name)
{
	for (uint32_t i = 0; i < nics.count; i++)
		if (strcmp(nics.name[i], name) == 0)
			return true;
	return false;
}

static int collect_link(const struct nlmsghdr *message, void *dump)
{
	const struct ifinfomsg *link = mnl_nlmsg_get_payload(message);
	const struct nlattr *a[IFLA_MAX + 1] = { 0 }, *info[IFLA_INFO_MAX + 1] = { 0 };
	struct link_dump *d = dump;
	const char *kind = "";
	bool is_veth, is_bridge;

	hf_netlink_parse_attrs(message, sizeof(*link), a, IFLA_MAX);
	if (a[IFLA_LINKINFO])
		hf_netlink_parse_nested(a[IFLA_LINKINFO], info, IFLA_INFO_MAX);
	if (info[IFLA_INFO_KIND])
		kind = mnl_attr_get_str(info[IFLA_INFO_KIND]);
	is_veth = strcmp(kind, "veth") == 0;
	is_bridge = strcmp(kind, "bridge") == 0;
	if (!a[IFLA_IFNAME] || !HF_ARRAY_RESERVE(d->all, d->count + 1))
		return MNL_CB_ERROR;
	d->all[d->count++] = (struct link_facts){
		.ifindex = link->ifi_index,
		.master = hf_netlink_attr_u32(a[IFLA_MASTER]),
		.is_bridge = is_bridge,
		.is_container_veth = is_veth && a[IFLA_LINK_NETNSID],
		.is_uplink = is_nic(d->nics, mnl_attr_get_str(a[IFLA_IFNAME])) ||
			     !(is_veth || is_bridge || strcmp(kind, "tun") == 0),
	};
	return MNL_CB_OK;
}

static bool has_uplink(const struct link_dump *d, uint32_t ifindex)
{
	for (const struct link_facts *l = d->all; l < d->all + d->count; l++)
		if (l->is_uplink && (l->ifindex == ifindex || l->master == ifindex))
			return true;
	return false;
}

void hf_container_links_visit(struct hf_nic_names nics,
			      void (*visit)(void *context, uint32_t ifindex, bool is_port),
			      void *context)
{
	char buffer[256] __attribute__((aligned(8)));
	struct nlmsghdr *request = mnl_nlmsg_put_header(buffer);
	const bool has_netfilter =
		hf_sysctl_read("/proc/sys/net/bridge/bridge-nf-call-iptables", 0);
	struct link_dump d = { .nics = nics };

	request->nlmsg_type = RTM_GETLINK;
	request->nlmsg_flags = NLM_F_REQUEST | NLM_F_DUMP;
	mnl_nlmsg_put_extra_header(request, sizeof(struct ifinfomsg));
	mnl_attr_put_u32(request, IFLA_EXT_MASK, RTEXT_FILTER_SKIP_STATS);
	hf_netlink_request(NETLINK_ROUTE, request, collect_link, &d);
	for (const struct link_facts *l = d.all; l < d.all + d.count; l++)
		if ((l->master ? l->is_container_veth && has_netfilter
			       : l->is_container_veth || l->is_bridge) &&
		    !has_uplink(&d, l->master ?: l->ifindex))
			visit(context, l->ifindex, l->master);
	free(d.all);
}
