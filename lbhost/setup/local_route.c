// SPDX-License-Identifier: BSD-2-Clause
#include "lbhost/setup/local_route.h"

#include <libmnl/libmnl.h>
#include <linux/rtnetlink.h>
#include <sys/socket.h>

#include "lib/kernel/netlink.h"
#include "lib/kernel/next_hop.h"

static struct hf_prefix read_destination(const struct nlmsghdr *message)
{
	const struct rtmsg *rt = mnl_nlmsg_get_payload(message);
	struct hf_prefix to = { { .family = 4 }, rt->rtm_dst_len };
	const struct nlattr *a;

	mnl_attr_for_each (a, message, sizeof(*rt))
		if (mnl_attr_get_type(a) == RTA_DST && mnl_attr_get_payload_len(a) == 4)
			to.address.word[0] = mnl_attr_get_u32(a);
	return to;
}

bool hf_local_route_may_hide(const struct hf_prefix *vips, const struct nlmsghdr *message,
			     struct hf_prefix *route)
{
	const struct rtmsg *rt = mnl_nlmsg_get_payload(message);

	if (message->nlmsg_type != RTM_NEWROUTE || rt->rtm_family != AF_INET ||
	    rt->rtm_type != RTN_UNICAST || rt->rtm_dst_len <= vips->length)
		return false;
	*route = read_destination(message);
	return hf_prefix_contains(vips, &route->address);
}

struct route_search {
	const struct hf_prefix *vips;
	struct hf_prefix *route;
	bool is_found;
};

static int match_hiding_route(const struct nlmsghdr *message, void *data)
{
	struct route_search *s = data;
	struct hf_next_hop hop;

	if (!s->is_found && hf_local_route_may_hide(s->vips, message, s->route))
		s->is_found =
			hf_next_hop_find(&s->route->address, NULL, &hop) == 0 && !hop.is_local;
	return MNL_CB_OK;
}

static int match_local_route(const struct nlmsghdr *message, void *data)
{
	const struct rtmsg *rt = mnl_nlmsg_get_payload(message);
	const struct hf_prefix route = read_destination(message);
	struct route_search *s = data;

	s->is_found |= rt->rtm_type == RTN_LOCAL && hf_prefix_equal(&route, s->vips);
	return MNL_CB_OK;
}

static bool search_routes(struct route_search search, mnl_cb_t callback)
{
	char buffer[256] __attribute__((aligned(8)));
	struct nlmsghdr *request = mnl_nlmsg_put_header(buffer);
	struct rtmsg *rt = mnl_nlmsg_put_extra_header(request, sizeof(*rt));

	request->nlmsg_type = RTM_GETROUTE;
	request->nlmsg_flags = NLM_F_REQUEST | NLM_F_DUMP;
	rt->rtm_family = AF_INET;
	if (search.vips->address.family == 4)
		hf_netlink_request(NETLINK_ROUTE, request, callback, &search);
	return search.is_found;
}

bool hf_local_route_is_hidden(const struct hf_prefix *vips, struct hf_prefix *route)
{
	return search_routes((struct route_search){ .vips = vips, .route = route },
			     match_hiding_route);
}

bool hf_local_route_exists(const struct hf_prefix *vips)
{
	return search_routes((struct route_search){ .vips = vips }, match_local_route);
}
