// SPDX-License-Identifier: BSD-2-Clause
#include "lib/kernel/next_hop.h"

#include <arpa/inet.h>
#include <errno.h>
#include <libmnl/libmnl.h>
#include <linux/rtnetlink.h>
#include <string.h>
#include <sys/socket.h>

#include "lib/kernel/netlink.h"
#include "lib/nic/ethtool.h"

#define UNASSIGNED_IPV4 0xc0000080 /* 192.0.0.128 and on, which are not assigned (RFC 6890) */
#define UNASSIGNED_IPV6 0x20000000 /* 2000:: and on, which are not assigned either */

struct hf_address hf_default_route_test_address(uint32_t family, uint32_t number)
{
	if (family == 4)
		return (struct hf_address){ { htonl(UNASSIGNED_IPV4 + number) }, 4 };
	return (struct hf_address){ { htonl(UNASSIGNED_IPV6), 0, 0, htonl(number) }, 6 };
}

struct route_answer {
	struct hf_route route;
	bool expires; /* the answer has a cached value that will expire, such as a path MTU */
};

static void read_gateway(const struct nlattr **a, uint8_t af, struct hf_route *route)
{
	hf_netlink_attr_address(a[RTA_GATEWAY], af, &route->via);
	if (a[RTA_VIA] && mnl_attr_get_payload_len(a[RTA_VIA]) >= 2 + sizeof(route->via.word)) {
		const struct rtvia *via = mnl_attr_get_payload(a[RTA_VIA]);

		route->via = (struct hf_address){ .family = 6 };
		memcpy(route->via.word, via->rtvia_addr, sizeof(route->via.word));
	}
}

static int read_route_answer(const struct nlmsghdr *message, void *data)
{
	const struct rtmsg *rt = mnl_nlmsg_get_payload(message);
	const struct nlattr *a[RTA_MAX + 1] = { 0 }, *metrics[RTAX_MAX + 1] = { 0 };
	struct route_answer *answer = data;
	struct hf_route *route = &answer->route;
	const struct rta_cacheinfo *cache;

	route->is_local = rt->rtm_type == RTN_LOCAL;
	if (rt->rtm_type != RTN_UNICAST && !route->is_local)
		return MNL_CB_OK;
	hf_netlink_parse_attrs(message, sizeof(*rt), a, RTA_MAX);
	if (a[RTA_OIF]) /* a multipath route has no RTA_OIF */
		route->ifindex = hf_netlink_attr_u32(a[RTA_OIF]);
	read_gateway(a, rt->rtm_family, route);
	hf_netlink_attr_address(a[RTA_PREFSRC], rt->rtm_family, &route->source);
	if (a[RTA_METRICS])
		hf_netlink_parse_nested(a[RTA_METRICS], metrics, RTAX_MAX);
	route->mtu = hf_netlink_attr_u32(metrics[RTAX_MTU]);
	cache = a[RTA_CACHEINFO] ? mnl_attr_get_payload(a[RTA_CACHEINFO]) : NULL;
	answer->expires = cache && cache->rta_expires;
	return MNL_CB_OK;
}

struct route_query {
	const struct hf_address *to, *from; /* `from` may be NULL */
	uint32_t ifindex;		    /* 0: by any interface */
	/* RTM_F_FIB_MATCH asks for the routing table's entry; 0 asks for the path that a packet
	 * would take now. */
	uint32_t flags;
};

/* Sends a route lookup, and passes the kernel's answer to `read`. If `kernel` is NULL, a temporary
 * socket is used. */
static int query_route(struct mnl_socket *kernel, struct route_query q, mnl_cb_t read,
		       void *context)
{
	const struct hf_address *to = q.to, *from = q.from;
	char buffer[256] __attribute__((aligned(8)));
	struct nlmsghdr *request = mnl_nlmsg_put_header(buffer);
	struct rtmsg *rt = mnl_nlmsg_put_extra_header(request, sizeof(*rt));
	const uint32_t length = hf_address_length(to->family);
	int err;

	request->nlmsg_type = RTM_GETROUTE;
	request->nlmsg_flags = NLM_F_REQUEST;
	rt->rtm_family = to->family == 4 ? AF_INET : AF_INET6;
	rt->rtm_dst_len = (uint8_t)(8 * length);
	rt->rtm_flags = q.flags;
	mnl_attr_put(request, RTA_DST, length, to->word);
	if (from) {
		rt->rtm_src_len = (uint8_t)(8 * length);
		mnl_attr_put(request, RTA_SRC, length, from->word);
	}
	if (q.ifindex)
		mnl_attr_put_u32(request, RTA_OIF, q.ifindex);
	err = kernel ? hf_netlink_request_on(kernel, request, read, context)
		     : hf_netlink_request(NETLINK_ROUTE, request, read, context);
	/* By these errors the kernel says that there is no route. */
	return err == -ENETUNREACH || err == -EHOSTUNREACH || err == -EACCES || err == -EINVAL
		       ? 0
		       : err;
}

int hf_route_find(struct mnl_socket *kernel, const struct hf_address *to, struct hf_route *route)
{
	struct route_answer answer = { .route.via = *to };
	int err = query_route(kernel, (struct route_query){ .to = to }, read_route_answer, &answer);

	/* In two cases, ask again for the routing table's own entry. A cached path MTU hides the
	 * MTU that is set on the route. And for a local address, the first answer names the
	 * loopback device instead of its interface. */
	if (!err && (answer.expires || answer.route.is_local))
		err = query_route(kernel, (struct route_query){ to, .flags = RTM_F_FIB_MATCH },
				  read_route_answer, &answer);
	if (answer.route.is_local)
		answer.route.source = *to;
	*route = answer.route;
	return err;
}

static void add_path(struct hf_fib_match *match, const struct rtnexthop *hop, uint8_t af,
		     struct hf_route path)
{
	const struct nlattr *a[RTA_MAX + 1] = { 0 }, *attr;

	mnl_attr_for_each_payload((void *)RTNH_DATA(hop), hop->rtnh_len - sizeof(*hop))
	{
		if (mnl_attr_get_type(attr) <= RTA_MAX)
			a[mnl_attr_get_type(attr)] = attr;
	}
	path.ifindex = hop->rtnh_ifindex;
	read_gateway(a, af, &path);
	if (!(hop->rtnh_flags & RTNH_F_DEAD) && match->path_count < HF_ROUTE_PATHS_MAX)
		match->path[match->path_count++] = path;
}

static int read_route_match(const struct nlmsghdr *message, void *data)
{
	const struct rtmsg *rt = mnl_nlmsg_get_payload(message);
	const struct nlattr *a[RTA_MAX + 1] = { 0 };
	struct hf_fib_match *match = data;
	struct route_answer common = { .route = match->path[0] };
	const struct rtnexthop *hop;
	int left;

	read_route_answer(message, &common);
	hf_netlink_parse_attrs(message, sizeof(*rt), a, RTA_MAX);
	match->length = rt->rtm_dst_len;
	match->protocol = rt->rtm_protocol;
	match->metric = hf_netlink_attr_u32(a[RTA_PRIORITY]);
	if (!a[RTA_MULTIPATH]) {
		match->path[0] = common.route;
		match->path_count = common.route.ifindex != 0;
		return MNL_CB_OK;
	}
	hop = mnl_attr_get_payload(a[RTA_MULTIPATH]);
	left = mnl_attr_get_payload_len(a[RTA_MULTIPATH]);
	for (; left >= (int)sizeof(*hop) && RTNH_OK(hop, left); hop = RTNH_NEXT(hop)) {
		add_path(match, hop, rt->rtm_family, common.route);
		left -= RTNH_ALIGN(hop->rtnh_len);
	}
	return MNL_CB_OK;
}

int hf_route_match(struct mnl_socket *kernel, const struct hf_address *to,
		   struct hf_fib_match *match)
{
	int err;

	*match = (struct hf_fib_match){ .path[0].via = *to };
	err = query_route(kernel, (struct route_query){ to, .flags = RTM_F_FIB_MATCH },
			  read_route_match, match);
	/* If the route has no preferred source address, the source depends on the interface, so
	 * look it up for each path. */
	for (struct hf_route *path = match->path; !err && path < match->path + match->path_count;
	     path++) {
		struct route_answer answer = { .expires = false };

		if (path->source.family)
			continue;
		err = query_route(kernel, (struct route_query){ to, .ifindex = path->ifindex },
				  read_route_answer, &answer);
		path->source = answer.route.source;
	}
	return err;
}

int hf_next_hop_find(const struct hf_address *to, const struct hf_address *from,
		     struct hf_next_hop *hop)
{
	struct route_answer answer = { .expires = false };
	const int err = query_route(NULL, (struct route_query){ to, .from = from },
				    read_route_answer, &answer);

	*hop = (struct hf_next_hop){ .is_local = answer.route.is_local };
	if (err || !answer.route.ifindex)
		return err ? err : -ENETUNREACH;
	if_indextoname(answer.route.ifindex, hop->interface);
	if (answer.route.via.family == to->family)
		hop->gateway = answer.route.via;
	hop->mtu = answer.route.mtu;
	if (!hop->mtu)
		hop->mtu = hf_interface_mtu(hop->interface);
	return 0;
}

bool hf_next_hop_is_neighbour(const struct hf_address *address)
{
	struct hf_next_hop hop;

	return hf_next_hop_find(address, NULL, &hop) == 0 && !hop.is_local && !hop.gateway.family;
}

bool hf_next_hop_is_local(const struct hf_address *address)
{
	struct route_answer answer = { .expires = false };
	const int err = query_route(NULL, (struct route_query){ address, .from = NULL },
				    read_route_answer, &answer);

	return !err && answer.route.ifindex && answer.route.is_local;
}

struct interface_visitor {
	void (*visit)(void *context, const char *interface);
	void *context;
};

static void report_interface(void *context, uint32_t index)
{
	const struct interface_visitor *to = context;
	char name[IF_NAMESIZE];

	if (if_indextoname(index, name))
		to->visit(to->context, name);
}

void hf_route_for_each_interface(const struct nlmsghdr *route,
				 void (*visit)(void *context, uint32_t ifindex), void *context)
{
	const struct rtmsg *rt = mnl_nlmsg_get_payload(route);
	const struct nlattr *a[RTA_MAX + 1] = { 0 };

	if (rt->rtm_type != RTN_UNICAST)
		return;
	hf_netlink_parse_attrs(route, sizeof(*rt), a, RTA_MAX);
	if (a[RTA_OIF])
		visit(context, hf_netlink_attr_u32(a[RTA_OIF]));
	if (a[RTA_MULTIPATH]) {
		const struct rtnexthop *hop = mnl_attr_get_payload(a[RTA_MULTIPATH]);
		int left = mnl_attr_get_payload_len(a[RTA_MULTIPATH]);

		for (; left >= (int)sizeof(*hop) && RTNH_OK(hop, left); hop = RTNH_NEXT(hop)) {
			visit(context, hop->rtnh_ifindex);
			left -= RTNH_ALIGN(hop->rtnh_len);
		}
	}
}

static int report_route_interfaces(const struct nlmsghdr *message, void *data)
{
	hf_route_for_each_interface(message, report_interface, data);
	return MNL_CB_OK;
}

void hf_next_hop_for_each_interface(const struct hf_address *to,
				    void (*visit)(void *context, const char *interface),
				    void *context)
{
	struct interface_visitor interfaces = { visit, context };

	query_route(NULL, (struct route_query){ to, .flags = RTM_F_FIB_MATCH },
		    report_route_interfaces, &interfaces);
}
