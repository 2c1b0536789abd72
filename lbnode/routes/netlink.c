// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/routes/netlink.h"

#include <arpa/inet.h>
#include <errno.h>
#include <libmnl/libmnl.h>
#include <linux/if_arp.h>
#include <linux/neighbour.h>
#include <linux/rtnetlink.h>
#include <linux/if_link.h>
#include <stdlib.h>
#include <string.h>

#include "lib/log.h"

#define BUFFER	       32768 /* the kernel's own dumps use as much */
#define RECEIVE_BUFFER (4 << 20)
#define HELD_MOST      512
#define HELD	       104 /* "h": marks the addresses that are held (IFA_PROTO); no one else's */

struct hf_netlink {
	struct mnl_socket *events;
	struct mnl_socket *queries;
	uint32_t sequence;
	struct nlmsghdr request[16]; /* the header, and room for the rest */
	char buffer[BUFFER];
};

static int open_socket(struct mnl_socket **socket, unsigned int groups)
{
	*socket = mnl_socket_open2(NETLINK_ROUTE, SOCK_CLOEXEC);
	if (!*socket || mnl_socket_bind(*socket, groups, MNL_SOCKET_AUTOPID) < 0)
		return -errno;
	return 0;
}

/* RTMGRP_* bits exist only for groups up to 32, which include those of rules. */
#define GROUPS                                                                  \
	(RTMGRP_LINK | RTMGRP_NEIGH | RTMGRP_IPV4_IFADDR | RTMGRP_IPV6_IFADDR | \
	 RTMGRP_IPV4_ROUTE | RTMGRP_IPV6_ROUTE | RTMGRP_IPV4_RULE | RTMGRP_TC | \
	 1U << (RTNLGRP_IPV6_RULE - 1) | 1U << (RTNLGRP_NEXTHOP - 1) |          \
	 1U << (RTNLGRP_IPV4_NETCONF - 1))

int hf_netlink_open(struct hf_netlink **netlink)
{
	struct hf_netlink *nl = calloc(1, sizeof(*nl));
	const int size = RECEIVE_BUFFER;
	int err;

	if (!nl)
		return -ENOMEM;
	err = open_socket(&nl->events, GROUPS);
	if (!err)
		err = open_socket(&nl->queries, 0);
	if (err) {
		hf_netlink_close(nl);
		return err;
	}
	/* A full routing table's worth of changes must fit; what does not is dumped again. */
	if (setsockopt(hf_netlink_fd(nl), SOL_SOCKET, SO_RCVBUFFORCE, &size, sizeof(size)) < 0)
		setsockopt(hf_netlink_fd(nl), SOL_SOCKET, SO_RCVBUF, &size, sizeof(size));
	*netlink = nl;
	return 0;
}

void hf_netlink_close(struct hf_netlink *nl)
{
	if (!nl)
		return;
	if (nl->events)
		mnl_socket_close(nl->events);
	if (nl->queries)
		mnl_socket_close(nl->queries);
	free(nl);
}

int hf_netlink_fd(const struct hf_netlink *nl)
{
	return mnl_socket_get_fd(nl->events);
}

/* These sort attributes by type, and skip types above `max`. */
static void parse(const struct nlmsghdr *message, size_t header, const struct nlattr **table,
		  uint16_t max)
{
	const struct nlattr *a;

	mnl_attr_for_each (a, message, header)
		if (mnl_attr_get_type(a) <= max)
			table[mnl_attr_get_type(a)] = a;
}

static void parse_nested(const struct nlattr *nest, const struct nlattr **table, uint16_t max)
{
	const struct nlattr *a;

	mnl_attr_for_each_nested (a, nest)
		if (mnl_attr_get_type(a) <= max)
			table[mnl_attr_get_type(a)] = a;
}

/* 0 if the attribute is missing. */
static uint32_t get_u32(const struct nlattr *attribute)
{
	return attribute ? mnl_attr_get_u32(attribute) : 0;
}

static bool get_address(const struct nlattr *attribute, uint8_t af, struct hf_address *address)
{
	struct hf_address a = { .family = af == AF_INET ? 4 : 6 };

	if (!attribute || mnl_attr_get_payload_len(attribute) != hf_address_length(a.family))
		return false;
	memcpy(a.word, mnl_attr_get_payload(attribute), hf_address_length(a.family));
	*address = a;
	return true;
}

static void get_kind(const struct nlattr *info, struct hf_link *link)
{
	const struct nlattr *kind[IFLA_INFO_MAX + 1] = { 0 }, *data[IFLA_VLAN_MAX + 1] = { 0 };

	parse_nested(info, kind, IFLA_INFO_MAX);
	if (!kind[IFLA_INFO_KIND] || !kind[IFLA_INFO_DATA])
		return;
	link->is_bond = strcmp(mnl_attr_get_str(kind[IFLA_INFO_KIND]), "bond") == 0;
	if (strcmp(mnl_attr_get_str(kind[IFLA_INFO_KIND]), "vlan") != 0)
		return;
	parse_nested(kind[IFLA_INFO_DATA], data, IFLA_VLAN_MAX);
	if (data[IFLA_VLAN_ID])
		link->vlan_id = mnl_attr_get_u16(data[IFLA_VLAN_ID]);
	if (data[IFLA_VLAN_PROTOCOL])
		link->vlan_protocol = ntohs(mnl_attr_get_u16(data[IFLA_VLAN_PROTOCOL]));
}

static int take_link(const struct nlmsghdr *message, struct hf_network *network)
{
	const struct ifinfomsg *info = mnl_nlmsg_get_payload(message);
	const struct nlattr *a[IFLA_MAX + 1] = { 0 };
	struct hf_link link = {
		.ifindex = info->ifi_index,
		.up = (info->ifi_flags & IFF_UP) && (info->ifi_flags & IFF_RUNNING),
		.ethernet = info->ifi_type == ARPHRD_ETHER,
	};

	if (info->ifi_family == AF_BRIDGE) /* of a bridge's port, not of the link itself */
		return 0;
	if (message->nlmsg_type == RTM_DELLINK) {
		hf_network_remove_link(network, info->ifi_index);
		return 0;
	}
	parse(message, sizeof(*info), a, IFLA_MAX);
	link.mtu = get_u32(a[IFLA_MTU]);
	link.parent = get_u32(a[IFLA_LINK]);
	link.master = get_u32(a[IFLA_MASTER]);
	if (a[IFLA_ADDRESS] && mnl_attr_get_payload_len(a[IFLA_ADDRESS]) == sizeof(link.mac))
		memcpy(link.mac, mnl_attr_get_payload(a[IFLA_ADDRESS]), sizeof(link.mac));
	if (a[IFLA_LINKINFO])
		get_kind(a[IFLA_LINKINFO], &link);
	return hf_network_set_link(network, &link);
}

#define NUD_USABLE (NUD_PERMANENT | NUD_NOARP | NUD_REACHABLE | NUD_PROBE | NUD_STALE | NUD_DELAY)

static int take_neighbour(const struct nlmsghdr *message, struct hf_network *network)
{
	const struct ndmsg *nd = mnl_nlmsg_get_payload(message);
	const struct nlattr *a[NDA_MAX + 1] = { 0 };
	struct hf_neighbour neighbour = {
		.ifindex = nd->ndm_ifindex,
		.usable = (nd->ndm_state & NUD_USABLE) != 0,
		.permanent = (nd->ndm_state & (NUD_PERMANENT | NUD_NOARP)) != 0,
	};

	if (nd->ndm_family != AF_INET && nd->ndm_family != AF_INET6)
		return 0;
	parse(message, sizeof(*nd), a, NDA_MAX);
	if (!get_address(a[NDA_DST], nd->ndm_family, &neighbour.address))
		return 0;
	if (message->nlmsg_type == RTM_DELNEIGH) {
		hf_network_remove_neighbour(network, neighbour.ifindex, &neighbour.address);
		return 0;
	}
	if (a[NDA_LLADDR] && mnl_attr_get_payload_len(a[NDA_LLADDR]) == sizeof(neighbour.mac))
		memcpy(neighbour.mac, mnl_attr_get_payload(a[NDA_LLADDR]), sizeof(neighbour.mac));
	else
		neighbour.usable = false;
	neighbour.managed = get_u32(a[NDA_FLAGS_EXT]) & NTF_EXT_MANAGED;
	return hf_network_set_neighbour(network, &neighbour);
}

/* Whether hf_netlink_hold() has made the address. */
static bool is_held(const struct nlmsghdr *message)
{
	const struct nlattr *a[IFA_MAX + 1] = { 0 };

	parse(message, sizeof(struct ifaddrmsg), a, IFA_MAX);
	return a[IFA_PROTO] && mnl_attr_get_u8(a[IFA_PROTO]) == HELD;
}

struct intake {
	struct hf_network *network;
	struct hf_netlink_news news;
	int err;
};

static int take_event(const struct nlmsghdr *message, void *data)
{
	struct intake *in = data;
	int err = 0;

	switch (message->nlmsg_type) {
	case RTM_NEWLINK:
	case RTM_DELLINK:
		in->news.links_or_neighbours = in->news.routes = true;
		err = take_link(message, in->network);
		break;
	case RTM_NEWNEIGH:
	case RTM_DELNEIGH:
		in->news.links_or_neighbours = true;
		err = take_neighbour(message, in->network);
		break;
	case RTM_NEWADDR:
	case RTM_DELADDR:
		if (!is_held(message)) /* those change no route */
			in->news.routes = true;
		else
			in->news.held |= message->nlmsg_type == RTM_DELADDR;
		break;
	case RTM_NEWQDISC:
	case RTM_DELQDISC:
	case RTM_NEWTFILTER:
	case RTM_DELTFILTER:
		in->news.filters = true;
		break;
	case RTM_NEWNETCONF:
		in->news.settings = true;
		break;
	case RTM_NEWROUTE:
	case RTM_DELROUTE:
	case RTM_NEWRULE:
	case RTM_DELRULE:
	case RTM_NEWNEXTHOP:
	case RTM_DELNEXTHOP:
		in->news.routes = true;
		break;
	}
	if (err)
		in->err = err;
	return MNL_CB_OK;
}

/* Drops the rest of an answer that is not needed any more. */
static void drop_rest(struct mnl_socket *socket, char *buffer)
{
	while (recv(mnl_socket_get_fd(socket), buffer, BUFFER, MSG_DONTWAIT) > 0)
		;
}

/* Begins nl->request. Returns its second header, of `length` bytes, all 0. */
static void *begin_request(struct hf_netlink *nl, uint16_t type, uint16_t flags, size_t length)
{
	struct nlmsghdr *request = mnl_nlmsg_put_header(nl->request);

	request->nlmsg_type = type;
	request->nlmsg_flags = NLM_F_REQUEST | flags;
	return mnl_nlmsg_put_extra_header(request, length);
}

/* Sends it, and passes every answer to `take`. -EINTR: what is dumped has changed meanwhile. */
static int ask_kernel(struct hf_netlink *nl, mnl_cb_t take, void *data)
{
	struct nlmsghdr *request = nl->request;
	unsigned int port = mnl_socket_get_portid(nl->queries);
	ssize_t got;
	int more = 1;

	drop_rest(nl->queries, nl->buffer);
	request->nlmsg_seq = ++nl->sequence;
	if (mnl_socket_sendto(nl->queries, request, request->nlmsg_len) < 0)
		return -errno;
	while (more > 0) {
		got = mnl_socket_recvfrom(nl->queries, nl->buffer, sizeof(nl->buffer));
		if (got < 0)
			return -errno;
		more = mnl_cb_run(nl->buffer, got, nl->sequence, port, take, data);
		if (more < 0)
			return -errno;
		/* A single answer to a request without NLM_F_ACK ends without a closing message. */
		if (!(request->nlmsg_flags & (NLM_F_DUMP | NLM_F_ACK)))
			break;
	}
	return 0;
}

/* The kernel complains in its log about a header whose `length` exceeds that of the type's own. */
static int dump(struct hf_netlink *nl, uint16_t type, size_t length, uint8_t family, mnl_cb_t take,
		void *data)
{
	uint8_t *header = begin_request(nl, type, NLM_F_DUMP, length);

	*header = family; /* the first byte of each */
	return ask_kernel(nl, take, data);
}

/* If links or neighbours change during a dump, it begins again. */
#define DUMP_TRIES 20

int hf_netlink_dump(struct hf_netlink *nl, struct hf_network *network)
{
	struct intake in = { .network = network };
	int err = -EINTR;

	for (int i = 0; i < DUMP_TRIES && err == -EINTR; i++) {
		hf_network_clear(network);
		err = dump(nl, RTM_GETLINK, sizeof(struct ifinfomsg), AF_UNSPEC, take_event, &in);
		if (!err)
			err = dump(nl, RTM_GETNEIGH, sizeof(struct ndmsg), AF_UNSPEC, take_event,
				   &in);
	}
	return err ? err : in.err;
}

int hf_netlink_read(struct hf_netlink *nl, struct hf_network *network, struct hf_netlink_news *news)
{
	struct intake in = { .network = network };
	ssize_t got;

	for (;;) {
		got = recv(hf_netlink_fd(nl), nl->buffer, sizeof(nl->buffer), MSG_DONTWAIT);
		if (got <= 0)
			break;
		mnl_cb_run(nl->buffer, got, 0, 0, take_event, &in);
	}
	if (got < 0 && errno == ENOBUFS) {
		hf_warning(
			"the kernel reported more network changes than could be read: asking for "
			"all of them again");
		in.news = HF_NETLINK_ALL;
		/* What is still queued is older than the dump. */
		drop_rest(nl->events, nl->buffer);
		in.err = hf_netlink_dump(nl, network);
	} else if (got < 0 && errno != EAGAIN && errno != EINTR) {
		in.err = -errno;
	}
	*news = in.news;
	return in.err;
}

struct route_answer {
	struct hf_route route;
	bool expires; /* the kernel has learnt some of it, and will forget that */
};

static int take_route(const struct nlmsghdr *message, void *data)
{
	const struct rtmsg *rt = mnl_nlmsg_get_payload(message);
	const struct nlattr *a[RTA_MAX + 1] = { 0 }, *metrics[RTAX_MAX + 1] = { 0 };
	struct route_answer *answer = data;
	struct hf_route *route = &answer->route;
	const struct rta_cacheinfo *cache;

	route->is_local = rt->rtm_type == RTN_LOCAL;
	if (rt->rtm_type != RTN_UNICAST && !route->is_local)
		return MNL_CB_OK;
	parse(message, sizeof(*rt), a, RTA_MAX);
	if (a[RTA_OIF])
		route->ifindex = mnl_attr_get_u32(a[RTA_OIF]);
	get_address(a[RTA_GATEWAY], rt->rtm_family, &route->via);
	get_address(a[RTA_PREFSRC], rt->rtm_family, &route->source);
	if (a[RTA_VIA] && mnl_attr_get_payload_len(a[RTA_VIA]) >= 2 + sizeof(struct in6_addr)) {
		const struct rtvia *via = mnl_attr_get_payload(a[RTA_VIA]);

		route->via = (struct hf_address){ .family = 6 };
		memcpy(route->via.word, via->rtvia_addr, sizeof(route->via.word));
	}
	if (a[RTA_METRICS])
		parse_nested(a[RTA_METRICS], metrics, RTAX_MAX);
	route->mtu = get_u32(metrics[RTAX_MTU]);
	cache = a[RTA_CACHEINFO] ? mnl_attr_get_payload(a[RTA_CACHEINFO]) : NULL;
	answer->expires = cache && cache->rta_expires;
	return MNL_CB_OK;
}

/* `flags`: RTM_F_FIB_MATCH for the route as the table has it; 0: as a packet takes it now. */
static int ask_route(struct hf_netlink *nl, const struct hf_address *destination, uint32_t flags,
		     struct route_answer *answer)
{
	struct rtmsg *rt = begin_request(nl, RTM_GETROUTE, 0, sizeof(*rt));
	uint32_t length = hf_address_length(destination->family);

	rt->rtm_family = destination->family == 4 ? AF_INET : AF_INET6;
	rt->rtm_dst_len = length * 8;
	rt->rtm_flags = flags;
	mnl_attr_put(nl->request, RTA_DST, length, destination->word);
	return ask_kernel(nl, take_route, answer);
}

int hf_netlink_route(struct hf_netlink *nl, const struct hf_address *destination,
		     struct hf_route *route)
{
	struct route_answer answer = { .route.via = *destination };
	int err = ask_route(nl, destination, 0, &answer);

	/* A path MTU that was learnt from a router's report hides the route's own, and the
	 * loopback device hides the interface of a local address. */
	if (!err && (answer.expires || answer.route.is_local))
		err = ask_route(nl, destination, RTM_F_FIB_MATCH, &answer);
	if (answer.route.is_local)
		answer.route.source = *destination;
	*route = answer.route;
	/* By these errors the kernel says that there is no route. */
	if (err == -ENETUNREACH || err == -EHOSTUNREACH || err == -EACCES || err == -EINVAL)
		return 0;
	return err;
}

int hf_netlink_manage(struct hf_netlink *nl, uint32_t ifindex, const struct hf_address *address,
		      bool known)
{
	const uint16_t flags = NLM_F_ACK | NLM_F_CREATE | (known ? NLM_F_REPLACE : NLM_F_EXCL);
	struct ndmsg *nd = begin_request(nl, RTM_NEWNEIGH, flags, sizeof(*nd));
	int err;

	nd->ndm_family = address->family == 4 ? AF_INET : AF_INET6;
	nd->ndm_ifindex = ifindex;
	nd->ndm_state = NUD_NONE;
	mnl_attr_put(nl->request, NDA_DST, hf_address_length(address->family), address->word);
	mnl_attr_put_u32(nl->request, NDA_FLAGS_EXT, NTF_EXT_MANAGED);
	err = ask_kernel(nl, NULL, NULL);
	return err == -EEXIST ? 0 : err;
}

/* The kernel must not choose the address as a source. So it is deprecated, and an IPv4 address has
 * the scope "host". */
int hf_netlink_hold(struct hf_netlink *nl, uint32_t ifindex, const struct hf_address *address,
		    uint32_t seconds)
{
	const struct ifa_cacheinfo life = { .ifa_valid = seconds };
	uint32_t length = hf_address_length(address->family);
	const uint16_t flags = NLM_F_ACK | (seconds ? NLM_F_CREATE | NLM_F_REPLACE : 0);
	struct ifaddrmsg *ifa =
		begin_request(nl, seconds ? RTM_NEWADDR : RTM_DELADDR, flags, sizeof(*ifa));

	ifa->ifa_family = address->family == 4 ? AF_INET : AF_INET6;
	ifa->ifa_prefixlen = (uint8_t)(8 * length);
	ifa->ifa_scope = address->family == 4 ? RT_SCOPE_HOST : RT_SCOPE_UNIVERSE;
	ifa->ifa_index = ifindex;
	mnl_attr_put(nl->request, IFA_LOCAL, length, address->word);
	mnl_attr_put(nl->request, IFA_ADDRESS, length, address->word);
	if (seconds) {
		mnl_attr_put_u32(nl->request, IFA_FLAGS, IFA_F_NODAD | IFA_F_NOPREFIXROUTE);
		mnl_attr_put(nl->request, IFA_CACHEINFO, sizeof(life), &life);
		mnl_attr_put_u8(nl->request, IFA_PROTO, HELD);
	}
	return ask_kernel(nl, NULL, NULL);
}

struct held {
	struct hf_address address[HELD_MOST];
	uint32_t ifindex[HELD_MOST], count;
};

static int take_held(const struct nlmsghdr *message, void *data)
{
	const struct ifaddrmsg *ifa = mnl_nlmsg_get_payload(message);
	const struct nlattr *a[IFA_MAX + 1] = { 0 };
	struct held *held = data;

	parse(message, sizeof(*ifa), a, IFA_MAX);
	if (is_held(message) && held->count < HELD_MOST &&
	    get_address(a[IFA_ADDRESS], ifa->ifa_family, &held->address[held->count]))
		held->ifindex[held->count++] = ifa->ifa_index;
	return MNL_CB_OK;
}

int hf_netlink_let_go(struct hf_netlink *nl)
{
	struct held held = { .count = 0 };
	int err = dump(nl, RTM_GETADDR, sizeof(struct ifaddrmsg), AF_UNSPEC, take_held, &held);

	for (uint32_t i = 0; i < held.count && !err; i++)
		err = hf_netlink_hold(nl, held.ifindex[i], &held.address[i], 0);
	return err ? err : (int)held.count;
}

struct interface_list {
	struct hf_network network;
	char (*names)[IF_NAMESIZE];
	uint32_t room, count;
};

static void add_interface(struct interface_list *in, uint32_t ifindex)
{
	uint32_t device = hf_network_device(&in->network, ifindex);
	char name[IF_NAMESIZE];

	if (!ifindex || in->count == in->room || !if_indextoname(device, name))
		return;
	for (uint32_t i = 0; i < in->count; i++)
		if (strcmp(in->names[i], name) == 0)
			return;
	memcpy(in->names[in->count++], name, sizeof(name));
}

static int take_default_route(const struct nlmsghdr *message, void *data)
{
	const struct rtmsg *rt = mnl_nlmsg_get_payload(message);
	const struct nlattr *a[RTA_MAX + 1] = { 0 };

	if (rt->rtm_dst_len != 0 || rt->rtm_type != RTN_UNICAST)
		return MNL_CB_OK;
	parse(message, sizeof(*rt), a, RTA_MAX);
	add_interface(data, get_u32(a[RTA_OIF]));
	if (a[RTA_MULTIPATH]) {
		const struct rtnexthop *hop = mnl_attr_get_payload(a[RTA_MULTIPATH]);
		int left = mnl_attr_get_payload_len(a[RTA_MULTIPATH]);

		for (; RTNH_OK(hop, left); left -= RTNH_ALIGN(hop->rtnh_len), hop = RTNH_NEXT(hop))
			add_interface(data, hop->rtnh_ifindex);
	}
	return MNL_CB_OK;
}

int hf_netlink_default_interfaces(struct hf_netlink *nl, const uint32_t *more, uint32_t count,
				  char (*names)[IF_NAMESIZE], uint32_t room)
{
	struct interface_list in = { .names = names, .room = room };
	int err = hf_netlink_dump(nl, &in.network);

	if (!err)
		err = dump(nl, RTM_GETROUTE, sizeof(struct rtmsg), AF_INET, take_default_route,
			   &in);
	if (!err)
		err = dump(nl, RTM_GETROUTE, sizeof(struct rtmsg), AF_INET6, take_default_route,
			   &in);
	for (uint32_t i = 0; i < count && !err; i++)
		add_interface(&in, more[i]);
	hf_network_clear(&in.network);
	return err ? err : (int)in.count;
}
