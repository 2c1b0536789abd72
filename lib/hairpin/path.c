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

struct hf_path_finder {
	struct mnl_socket *kernel;
	struct hf_prefix *local;
	uint32_t local_count;
	uint32_t node_link; /* the ifindex of HF_HOST_LINK; 0: there is none */
};

static int collect_local_route(const struct nlmsghdr *message, void *finder)
{
	const struct rtmsg *rt = mnl_nlmsg_get_payload(message);
	const struct nlattr *a[RTA_MAX + 1] = { 0 };
	struct hf_path_finder *f = finder;
	struct hf_prefix to = { .length = rt->rtm_dst_len };

	hf_netlink_parse_attrs(message, sizeof(*rt), a, RTA_MAX);
	if (!hf_netlink_attr_address(a[RTA_DST], rt->rtm_family, &to.address))
		return MNL_CB_OK;
	if (!HF_ARRAY_RESERVE(f->local, f->local_count + 1))
		return MNL_CB_ERROR;
	f->local[f->local_count++] = to;
	return MNL_CB_OK;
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
	free(f->local);
	free(f);
}

bool hf_path_finder_is_local(const struct hf_path_finder *f, const struct hf_prefix *vips)
{
	for (const struct hf_prefix *local = f->local; local < f->local + f->local_count; local++)
		if (hf_prefix_contains(local, &vips->address) ||
		    hf_prefix_contains(vips, &local->address))
			return true;
	return false;
}

/* Finds the route that the VIPs' local one hides. The kernel is asked for ever more distant
 * addresses, until the route to one of them covers the VIPs, too. */
static bool find_hidden_route(const struct hf_path_finder *f, const struct hf_prefix *vips,
			      struct hf_route *route)
{
	for (uint32_t bit = vips->length; bit-- > 0;) {
		struct hf_address other = vips->address;
		struct hf_fib_match match;

		other.word[bit / 32] ^= htonl(1U << (31 - bit % 32));
		if (hf_route_match(f->kernel, &other, &match) || !match.path_count ||
		    match.path[0].is_local || match.length > bit)
			continue;
		*route = match.path[0];
		if (hf_address_equal(&route->via, &other))
			route->via.family = 0;
		return true;
	}
	return false;
}

bool hf_path_find(const struct hf_path_finder *f, const struct hf_prefix *vips,
		  struct hf_hairpin_vip *vip)
{
	char interface[IF_NAMESIZE];
	struct hf_route route;

	if (!find_hidden_route(f, vips, &route) || !hf_address_is_routable(&route.source) ||
	    hf_prefix_contains(vips, &route.source) || !if_indextoname(route.ifindex, interface))
		return false;
	memcpy(vip->source, route.source.word, sizeof(vip->source));
	memcpy(vip->gateway, route.via.word, sizeof(vip->gateway));
	vip->gateway_family = route.via.family;
	vip->mtu = route.mtu ?: hf_interface_mtu(interface);
	vip->is_node_link = f->node_link != 0;
	vip->ifindex = f->node_link ?: route.ifindex;
	return true;
}
