// SPDX-License-Identifier: BSD-2-Clause
#include "lib/hairpin/path.h"

#include <linux/rtnetlink.h>
#include <stdlib.h>
#include <string.h>

#include "lib/base/array.h"
#include "lib/kernel/netlink.h"
#include "lib/kernel/next_hop.h"
#include "lib/nic/ethtool.h"
#include "lib/packet/own_backend.h"

struct prefix_list {
	struct hf_prefix *all;
	uint32_t count;
};

struct hf_path_finder {
	struct mnl_socket *kernel;
	/* The local routes. Those to single addresses can be thousands, and are sorted. */
	struct prefix_list hosts, wide;
	uint32_t node_link;		 /* the ifindex of HF_HOST_LINK; 0: there is none */
	uint32_t last_ifindex, last_mtu; /* of the interface that was last asked for its MTU */
};

static int collect_local_route(const struct nlmsghdr *message, void *finder)
{
	const struct rtmsg *rt = mnl_nlmsg_get_payload(message);
	const struct nlattr *a[RTA_MAX + 1] = { 0 };
	struct hf_path_finder *f = finder;
	struct hf_prefix to = { .length = rt->rtm_dst_len };
	struct prefix_list *list;

	hf_netlink_parse_attrs(message, sizeof(*rt), a, RTA_MAX);
	if (!hf_netlink_attr_address(a[RTA_DST], rt->rtm_family, &to.address))
		return MNL_CB_OK;
	list = hf_prefix_is_host(&to) ? &f->hosts : &f->wide;
	if (!HF_ARRAY_RESERVE(list->all, list->count + 1))
		return MNL_CB_ERROR;
	list->all[list->count++] = to;
	return MNL_CB_OK;
}

/* Orders prefixes by their addresses. `left` is equal to one whose address it contains. */
static int compare_prefixes(const void *left, const void *right)
{
	const struct hf_prefix *a = left, *b = right;

	if (a->address.family != b->address.family)
		return a->address.family < b->address.family ? -1 : 1;
	return hf_prefix_contains(a, &b->address)
		       ? 0
		       : memcmp(a->address.word, b->address.word, sizeof(a->address.word));
}

static int dump_local_routes(struct hf_path_finder *f, uint8_t af)
{
	char buffer[256] __attribute__((aligned(8)));
	struct nlmsghdr *request = mnl_nlmsg_put_header(buffer);
	struct rtmsg *rt = mnl_nlmsg_put_extra_header(request, sizeof(*rt));

	request->nlmsg_type = RTM_GETROUTE;
	request->nlmsg_flags = NLM_F_REQUEST | NLM_F_DUMP;
	rt->rtm_family = af;
	rt->rtm_table = RT_TABLE_LOCAL;
	rt->rtm_type = RTN_LOCAL;
	return hf_netlink_request_on(f->kernel, request, collect_local_route, f);
}

/* The kernel applies a dump's filter only if it checks requests strictly. */
static int set_strict(const struct hf_path_finder *f, int is_strict)
{
	return mnl_socket_setsockopt(f->kernel, NETLINK_GET_STRICT_CHK, &is_strict,
				     sizeof(is_strict));
}

struct hf_path_finder *hf_path_finder_new(void)
{
	struct hf_path_finder *f = calloc(1, sizeof(*f));

	if (f && (f->kernel = mnl_socket_open2(NETLINK_ROUTE, SOCK_CLOEXEC)) &&
	    set_strict(f, true) == 0 && dump_local_routes(f, AF_UNSPEC) == 0 &&
	    set_strict(f, false) == 0) {
		if (f->hosts.count)
			qsort(f->hosts.all, f->hosts.count, sizeof(*f->hosts.all),
			      compare_prefixes);
		f->node_link = hf_netlink_get_ifindex(HF_HOST_LINK);
		return f;
	}
	hf_path_finder_delete(f);
	return NULL;
}

void hf_path_finder_delete(struct hf_path_finder *f)
{
	if (!f)
		return;
	if (f->kernel)
		mnl_socket_close(f->kernel);
	free(f->hosts.all);
	free(f->wide.all);
	free(f);
}

bool hf_path_finder_is_local(const struct hf_path_finder *f, const struct hf_prefix *vips)
{
	for (const struct hf_prefix *local = f->wide.all; local < f->wide.all + f->wide.count;
	     local++)
		if (hf_prefix_contains(local, &vips->address) ||
		    hf_prefix_contains(vips, &local->address))
			return true;
	return f->hosts.count &&
	       bsearch(vips, f->hosts.all, f->hosts.count, sizeof(*f->hosts.all), compare_prefixes);
}

/* Finds the route that the VIPs' local one hides. The kernel is asked for ever more distant
 * addresses, until the route to one of them covers the VIPs, too. */
static bool find_hidden_route(const struct hf_path_finder *f, const struct hf_prefix *vips,
			      struct hf_route *route)
{
	for (uint32_t bit = vips->length; bit-- > 0;) {
		struct hf_prefix other = hf_prefix_of_host(&vips->address);
		struct hf_fib_match match;

		other.address.word[bit / 32] ^= htonl(1U << (31 - bit % 32));
		if (hf_path_finder_is_local(f, &other) ||
		    hf_route_match(f->kernel, &other.address, &match) || !match.path_count ||
		    match.path[0].is_local || match.length > bit)
			continue;
		*route = match.path[0];
		if (hf_address_equal(&route->via, &other.address))
			route->via.family = 0;
		return true;
	}
	return false;
}

static uint32_t read_mtu(struct hf_path_finder *f, uint32_t ifindex)
{
	char interface[IF_NAMESIZE];

	if (ifindex != f->last_ifindex)
		f->last_mtu = if_indextoname(ifindex, interface) ? hf_interface_mtu(interface) : 0;
	f->last_ifindex = ifindex;
	return f->last_mtu;
}

bool hf_path_find(struct hf_path_finder *f, const struct hf_prefix *vips,
		  struct hf_hairpin_vip *vip)
{
	struct hf_route route;

	if (!find_hidden_route(f, vips, &route) || !hf_address_is_routable(&route.source) ||
	    hf_prefix_contains(vips, &route.source))
		return false;
	memcpy(vip->source, route.source.word, sizeof(vip->source));
	memcpy(vip->gateway, route.via.word, sizeof(vip->gateway));
	vip->gateway_family = route.via.family;
	vip->mtu = route.mtu ?: read_mtu(f, route.ifindex);
	vip->is_node_link = f->node_link != 0;
	vip->ifindex = f->node_link ?: route.ifindex;
	return vip->mtu;
}
