// SPDX-License-Identifier: BSD-2-Clause
/*
 * lbnode's rtnetlink client, with one socket for notifications and one for queries. It mirrors the
 * kernel's links and neighbours in a struct hf_network, and looks up routes.
 *
 * It also adds expiring addresses, such as VIPs. These have a limited lifetime, so that they
 * disappear if lbnode dies and no longer renews them.
 */
#include "lbnode/network/kernel/netlink.h"

#include <arpa/inet.h>
#include <errno.h>
#include <libmnl/libmnl.h>
#include <linux/if_arp.h>
#include <linux/neighbour.h>
#include <linux/rtnetlink.h>
#include <linux/if_link.h>
#include <stdlib.h>
#include <string.h>

#include "lib/base/array.h"
#include "lib/base/log.h"
#include "lib/kernel/netlink.h"
#include "lib/kernel/subnet.h"
#include "lib/packet/own_backend.h"

#define READ_BUFFER_SIZE    32768 /* as large as the kernel's own dump buffers */
#define EVENT_SOCKET_RCVBUF (4 << 20)
#define EXPIRING_MAX	    512
/* The IFA_PROTO value that marks lbnode's expiring addresses ("h" in ASCII). No other program uses
 * it. */
#define EXPIRING_PROTO 104

struct hf_netlink {
	struct mnl_socket *events;
	struct mnl_socket *queries;
	struct nlmsghdr request[16]; /* space for the header and the payload */
	char buffer[READ_BUFFER_SIZE];
};

static int open_socket(struct mnl_socket **socket, unsigned int groups)
{
	*socket = mnl_socket_open2(NETLINK_ROUTE, SOCK_CLOEXEC);
	if (!*socket || mnl_socket_bind(*socket, groups, MNL_SOCKET_AUTOPID) < 0)
		return -errno;
	return 0;
}

/* The notification groups to subscribe to. Some have no RTMGRP_* macro; group N is bit N - 1 of
 * this mask, which works for groups up to 32. */
#define GROUPS                                                                  \
	(RTMGRP_LINK | RTMGRP_NEIGH | RTMGRP_IPV4_IFADDR | RTMGRP_IPV6_IFADDR | \
	 RTMGRP_IPV4_ROUTE | RTMGRP_IPV6_ROUTE | RTMGRP_IPV4_RULE | RTMGRP_TC | \
	 1U << (RTNLGRP_IPV6_RULE - 1) | 1U << (RTNLGRP_NEXTHOP - 1) |          \
	 1U << (RTNLGRP_IPV4_NETCONF - 1))

int hf_netlink_open(struct hf_netlink **netlink)
{
	struct hf_netlink *nl = calloc(1, sizeof(*nl));
	const int size = EVENT_SOCKET_RCVBUF;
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
	/* The socket's buffer should hold the changes of a full routing table. If it overflows,
	 * everything is dumped again. */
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

static void parse_link_kind(const struct nlattr *info, struct hf_link *link)
{
	const struct nlattr *kind[IFLA_INFO_MAX + 1] = { 0 }, *data[IFLA_VLAN_MAX + 1] = { 0 };

	hf_netlink_parse_nested(info, kind, IFLA_INFO_MAX);
	if (!kind[IFLA_INFO_KIND] || !kind[IFLA_INFO_DATA])
		return;
	link->is_bond = strcmp(mnl_attr_get_str(kind[IFLA_INFO_KIND]), "bond") == 0;
	if (strcmp(mnl_attr_get_str(kind[IFLA_INFO_KIND]), "vlan") != 0)
		return;
	hf_netlink_parse_nested(kind[IFLA_INFO_DATA], data, IFLA_VLAN_MAX);
	if (data[IFLA_VLAN_ID])
		link->vlan_id = mnl_attr_get_u16(data[IFLA_VLAN_ID]);
	if (data[IFLA_VLAN_PROTOCOL])
		link->vlan_protocol = ntohs(mnl_attr_get_u16(data[IFLA_VLAN_PROTOCOL]));
}

static int apply_link_message(const struct nlmsghdr *message, struct hf_network *network)
{
	const struct ifinfomsg *info = mnl_nlmsg_get_payload(message);
	const struct nlattr *attrs[IFLA_MAX + 1] = { 0 };
	struct hf_link link = {
		.ifindex = info->ifi_index,
		.up = (info->ifi_flags & IFF_UP) && (info->ifi_flags & IFF_RUNNING),
		.ethernet = info->ifi_type == ARPHRD_ETHER,
		.is_dummy = hf_interface_is_dummy(info->ifi_flags),
	};

	if (info->ifi_family == AF_BRIDGE) /* about a bridge port, not about the link itself */
		return 0;
	if (message->nlmsg_type == RTM_DELLINK) {
		hf_network_remove_link(network, info->ifi_index);
		return 0;
	}
	hf_netlink_parse_attrs(message, sizeof(*info), attrs, IFLA_MAX);
	link.mtu = hf_netlink_attr_u32(attrs[IFLA_MTU]);
	link.parent = hf_netlink_attr_u32(attrs[IFLA_LINK]);
	link.master = hf_netlink_attr_u32(attrs[IFLA_MASTER]);
	if (attrs[IFLA_ADDRESS] &&
	    mnl_attr_get_payload_len(attrs[IFLA_ADDRESS]) == sizeof(link.mac))
		memcpy(link.mac, mnl_attr_get_payload(attrs[IFLA_ADDRESS]), sizeof(link.mac));
	if (attrs[IFLA_LINKINFO])
		parse_link_kind(attrs[IFLA_LINKINFO], &link);
	return hf_network_set_link(network, &link);
}

/* The neighbour states in which the kernel itself would send to the entry's MAC address. */
#define NUD_USABLE (NUD_PERMANENT | NUD_NOARP | NUD_REACHABLE | NUD_PROBE | NUD_STALE | NUD_DELAY)

static int apply_neighbour_message(const struct nlmsghdr *message, struct hf_network *network)
{
	const struct ndmsg *nd = mnl_nlmsg_get_payload(message);
	const struct nlattr *attrs[NDA_MAX + 1] = { 0 };
	struct hf_neighbour neighbour = {
		.ifindex = nd->ndm_ifindex,
		.usable = (nd->ndm_state & NUD_USABLE) != 0,
		.permanent = (nd->ndm_state & (NUD_PERMANENT | NUD_NOARP)) != 0,
	};

	if (nd->ndm_family != AF_INET && nd->ndm_family != AF_INET6)
		return 0;
	hf_netlink_parse_attrs(message, sizeof(*nd), attrs, NDA_MAX);
	if (!hf_netlink_attr_address(attrs[NDA_DST], nd->ndm_family, &neighbour.address))
		return 0;
	if (message->nlmsg_type == RTM_DELNEIGH) {
		hf_network_remove_neighbour(network, neighbour.ifindex, &neighbour.address);
		return 0;
	}
	if (attrs[NDA_LLADDR] &&
	    mnl_attr_get_payload_len(attrs[NDA_LLADDR]) == sizeof(neighbour.mac))
		memcpy(neighbour.mac, mnl_attr_get_payload(attrs[NDA_LLADDR]),
		       sizeof(neighbour.mac));
	else
		neighbour.usable = false;
	neighbour.managed = hf_netlink_attr_u32(attrs[NDA_FLAGS_EXT]) & NTF_EXT_MANAGED;
	return hf_network_set_neighbour(network, &neighbour);
}

/* Whether hf_netlink_set_address_lifetime() has added the address. */
static bool is_expiring_address(const struct nlmsghdr *message)
{
	const struct nlattr *attrs[IFA_MAX + 1] = { 0 };

	hf_netlink_parse_attrs(message, sizeof(struct ifaddrmsg), attrs, IFA_MAX);
	return attrs[IFA_PROTO] && mnl_attr_get_u8(attrs[IFA_PROTO]) == EXPIRING_PROTO;
}

struct event_context {
	struct hf_network *network;
	struct hf_netlink_changes changes;
	int err;
};

/* Applies a notification, or an entry of a dump, to the cache, and records what kind of thing has
 * changed. */
static int handle_event(const struct nlmsghdr *message, void *data)
{
	struct event_context *ctx = data;

	switch (message->nlmsg_type) {
	case RTM_NEWLINK:
	case RTM_DELLINK:
		ctx->changes.links_or_neighbours = ctx->changes.routes = true;
		ctx->err = apply_link_message(message, ctx->network) ?: ctx->err;
		break;
	case RTM_NEWNEIGH:
	case RTM_DELNEIGH:
		ctx->changes.links_or_neighbours = true;
		ctx->err = apply_neighbour_message(message, ctx->network) ?: ctx->err;
		break;
	case RTM_NEWADDR:
	case RTM_DELADDR:
		if (!is_expiring_address(message)) /* expiring addresses change no route */
			ctx->changes.routes = true;
		else
			ctx->changes.expiring_address_gone |= message->nlmsg_type == RTM_DELADDR;
		break;
	case RTM_NEWQDISC:
	case RTM_DELQDISC:
	case RTM_NEWTFILTER:
	case RTM_DELTFILTER:
		ctx->changes.filters = true;
		break;
	case RTM_NEWNETCONF:
		ctx->changes.settings = true;
		break;
	case RTM_NEWROUTE:
	case RTM_DELROUTE:
	case RTM_NEWRULE:
	case RTM_DELRULE:
	case RTM_NEWNEXTHOP:
	case RTM_DELNEXTHOP:
		ctx->changes.routes = true;
		break;
	}
	return MNL_CB_OK;
}

/* Discards all messages that are queued on the socket. */
static void discard_queued(struct mnl_socket *socket, char *buffer)
{
	while (recv(mnl_socket_get_fd(socket), buffer, READ_BUFFER_SIZE, MSG_DONTWAIT) > 0)
		;
}

/* Starts a request in nl->request. Returns its type-specific header, of `length` bytes, zeroed. */
static void *begin_request(struct hf_netlink *nl, uint16_t type, uint16_t flags, size_t length)
{
	struct nlmsghdr *request = mnl_nlmsg_put_header(nl->request);

	request->nlmsg_type = type;
	request->nlmsg_flags = NLM_F_REQUEST | flags;
	return mnl_nlmsg_put_extra_header(request, length);
}

/* Dumps all objects of a type, and calls `callback` for each. `length` is the size of the request's
 * header. It must not exceed the size of that type's own header, or the kernel complains in its
 * log. */
static int dump(struct hf_netlink *nl, uint16_t type, size_t length, uint8_t family,
		mnl_cb_t callback, void *data)
{
	uint8_t *header = begin_request(nl, type, NLM_F_DUMP, length);
	int err;

	*header = family; /* the family is the first byte of every type's header */
	err = hf_netlink_request_on(nl->queries, nl->request, callback, data);
	discard_queued(nl->queries, nl->buffer);
	return err;
}

int hf_netlink_dump(struct hf_netlink *nl, struct hf_network *network)
{
	struct event_context ctx = { .network = network };
	int err = -EINTR;

	/* A dump fails with -EINTR if the kernel's tables change while it runs. */
	for (int i = 0; i < HF_NETLINK_DUMP_TRIES && err == -EINTR; i++) {
		hf_network_clear(network);
		err = dump(nl, RTM_GETLINK, sizeof(struct ifinfomsg), AF_UNSPEC, handle_event,
			   &ctx);
		if (!err)
			err = dump(nl, RTM_GETNEIGH, sizeof(struct ndmsg), AF_UNSPEC, handle_event,
				   &ctx);
	}
	return err ? err : ctx.err;
}

int hf_netlink_read(struct hf_netlink *nl, struct hf_network *network,
		    struct hf_netlink_changes *changes)
{
	struct event_context ctx = { .network = network };
	ssize_t length;

	for (;;) {
		length = recv(hf_netlink_fd(nl), nl->buffer, sizeof(nl->buffer), MSG_DONTWAIT);
		if (length <= 0)
			break;
		mnl_cb_run(nl->buffer, length, 0, 0, handle_event, &ctx);
	}
	if (length < 0 && errno == ENOBUFS) {
		hf_warning(
			"the kernel reported more network changes than could be read: asking for "
			"all of them again");
		ctx.changes = HF_NETLINK_ALL_CHANGED;
		/* The queued notifications are older than the dump, so discard them. */
		discard_queued(nl->events, nl->buffer);
		ctx.err = hf_netlink_dump(nl, network);
	} else if (length < 0 && errno != EAGAIN && errno != EINTR) {
		ctx.err = -errno;
	}
	*changes = ctx.changes;
	return ctx.err;
}

/* Looks up the one path that the kernel would use for the destination. route->ifindex is 0 if there
 * is none. */
int hf_netlink_route(struct hf_netlink *nl, const struct hf_address *destination,
		     struct hf_route *route)
{
	return hf_route_find(nl->queries, destination, route);
}

/* Looks up the route that matches the destination, with all its ECMP paths. */
int hf_netlink_route_paths(struct hf_netlink *nl, const struct hf_address *destination,
			   struct hf_fib_match *match)
{
	return hf_route_match(nl->queries, destination, match);
}

/* Has the kernel keep the neighbour resolved. An existing entry is replaced only with
 * `may_replace`, since a permanent one would lose its MAC address. */
int hf_netlink_manage_neighbour(struct hf_netlink *nl, uint32_t ifindex,
				const struct hf_address *address, bool may_replace)
{
	const uint16_t flags =
		NLM_F_ACK | NLM_F_CREATE | (may_replace ? NLM_F_REPLACE : NLM_F_EXCL);
	struct ndmsg *nd = begin_request(nl, RTM_NEWNEIGH, flags, sizeof(*nd));
	int err;

	nd->ndm_family = address->family == 4 ? AF_INET : AF_INET6;
	nd->ndm_ifindex = ifindex;
	nd->ndm_state = NUD_NONE;
	mnl_attr_put(nl->request, NDA_DST, hf_address_length(address->family), address->word);
	mnl_attr_put_u32(nl->request, NDA_FLAGS_EXT, NTF_EXT_MANAGED);
	err = hf_netlink_request_on(nl->queries, nl->request, NULL, NULL);
	return err == -EEXIST ? 0 : err;
}

/* Adds or renews an address for `seconds`, or removes it if that is 0. The address is deprecated
 * (its preferred lifetime is 0) and has no subnet, so that the kernel never chooses it as a source.
 * Its scope is global, since the kernel would list an address of narrower scope before the host's
 * own addresses. */
int hf_netlink_set_address_lifetime(struct hf_netlink *nl, uint32_t ifindex,
				    const struct hf_address *address, uint32_t seconds)
{
	const struct ifa_cacheinfo lifetime = { .ifa_valid = seconds };
	uint32_t length = hf_address_length(address->family);
	const uint16_t flags = NLM_F_ACK | (seconds ? NLM_F_CREATE | NLM_F_REPLACE : 0);
	struct ifaddrmsg *ifa =
		begin_request(nl, seconds ? RTM_NEWADDR : RTM_DELADDR, flags, sizeof(*ifa));

	ifa->ifa_family = address->family == 4 ? AF_INET : AF_INET6;
	ifa->ifa_prefixlen = (uint8_t)(8 * length);
	ifa->ifa_scope = RT_SCOPE_UNIVERSE;
	ifa->ifa_index = ifindex;
	mnl_attr_put(nl->request, IFA_LOCAL, length, address->word);
	mnl_attr_put(nl->request, IFA_ADDRESS, length, address->word);
	if (seconds) {
		mnl_attr_put_u32(nl->request, IFA_FLAGS, IFA_F_NODAD | IFA_F_NOPREFIXROUTE);
		mnl_attr_put(nl->request, IFA_CACHEINFO, sizeof(lifetime), &lifetime);
		mnl_attr_put_u8(nl->request, IFA_PROTO, EXPIRING_PROTO);
	}
	return hf_netlink_request_on(nl->queries, nl->request, NULL, NULL);
}

struct expiring_addresses {
	struct hf_address address[EXPIRING_MAX];
	uint32_t ifindex[EXPIRING_MAX], count;
};

/* Collects the expiring addresses, except those on HF_HOST_LINK, the veth of a backend on this
 * machine. */
static int collect_expiring_address(const struct nlmsghdr *message, void *data)
{
	const struct ifaddrmsg *ifa = mnl_nlmsg_get_payload(message);
	const struct nlattr *attrs[IFA_MAX + 1] = { 0 };
	struct expiring_addresses *list = data;

	hf_netlink_parse_attrs(message, sizeof(*ifa), attrs, IFA_MAX);
	if (is_expiring_address(message) && ifa->ifa_index != if_nametoindex(HF_HOST_LINK) &&
	    list->count < EXPIRING_MAX &&
	    hf_netlink_attr_address(attrs[IFA_ADDRESS], ifa->ifa_family,
				    &list->address[list->count]))
		list->ifindex[list->count++] = ifa->ifa_index;
	return MNL_CB_OK;
}

/* Renews all expiring addresses for `seconds`, or removes them if that is 0. Returns their number,
 * or a negative errno. */
int hf_netlink_set_all_lifetimes(struct hf_netlink *nl, uint32_t seconds)
{
	struct expiring_addresses list = { .count = 0 };
	int err = -EINTR;

	for (int i = 0; i < HF_NETLINK_DUMP_TRIES && err == -EINTR; i++) {
		list.count = 0;
		err = dump(nl, RTM_GETADDR, sizeof(struct ifaddrmsg), AF_UNSPEC,
			   collect_expiring_address, &list);
	}
	for (uint32_t i = 0; i < list.count && !err; i++)
		err = hf_netlink_set_address_lifetime(nl, list.ifindex[i], &list.address[i],
						      seconds);
	return err ? err : (int)list.count;
}

struct address_list {
	const struct hf_network *network;
	struct hf_interface_address *all;
	uint32_t count;
	bool lacks_memory;
};

static int collect_address(const struct nlmsghdr *message, void *data)
{
	const struct ifaddrmsg *ifa = mnl_nlmsg_get_payload(message);
	const struct nlattr *attrs[IFA_MAX + 1] = { 0 };
	struct address_list *list = data;
	const struct hf_link *link = hf_network_link(list->network, ifa->ifa_index);
	struct hf_address address;

	hf_netlink_parse_attrs(message, sizeof(*ifa), attrs, IFA_MAX);
	/* If there is an IFA_LOCAL, IFA_ADDRESS may be a peer's. */
	if (is_expiring_address(message) ||
	    !hf_netlink_attr_address(attrs[IFA_LOCAL] ?: attrs[IFA_ADDRESS], ifa->ifa_family,
				     &address))
		return MNL_CB_OK;
	if (HF_ARRAY_RESERVE(list->all, list->count + 1))
		list->all[list->count++] = (struct hf_interface_address){
			address, hf_prefix_of(&address, ifa->ifa_prefixlen), link && link->is_dummy
		};
	else
		list->lacks_memory = true;
	return MNL_CB_OK;
}

int hf_netlink_list_addresses(struct hf_netlink *nl, const struct hf_network *network,
			      struct hf_interface_address **addresses)
{
	struct address_list list = { .network = network };
	int err = -EINTR;

	for (int i = 0; i < HF_NETLINK_DUMP_TRIES && err == -EINTR; i++) {
		list.count = 0;
		err = dump(nl, RTM_GETADDR, sizeof(struct ifaddrmsg), AF_UNSPEC, collect_address,
			   &list);
	}
	if (err || list.lacks_memory) {
		free(list.all);
		return err ?: -ENOMEM;
	}
	*addresses = list.all;
	return (int)list.count;
}

struct interface_list {
	struct hf_network network;
	char (*names)[IF_NAMESIZE];
	uint32_t capacity, count;
};

/* Adds the interface's name to the list, once. For a VLAN device it adds the device below. */
static void add_interface(void *context, uint32_t ifindex)
{
	struct interface_list *ctx = context;
	uint32_t device = hf_network_base_device(&ctx->network, ifindex);
	char name[IF_NAMESIZE];

	if (!ifindex || ctx->count == ctx->capacity || !if_indextoname(device, name))
		return;
	for (uint32_t i = 0; i < ctx->count; i++)
		if (strcmp(ctx->names[i], name) == 0)
			return;
	memcpy(ctx->names[ctx->count++], name, sizeof(name));
}

/* Called for each route of a dump. Adds the interfaces of a default route to the list. */
static int collect_default_route(const struct nlmsghdr *message, void *data)
{
	const struct rtmsg *rt = mnl_nlmsg_get_payload(message);

	if (rt->rtm_dst_len == 0)
		hf_route_for_each_interface(message, add_interface, data);
	return MNL_CB_OK;
}

/* Writes the names of the interfaces that default routes use, and of the `extra_count` interfaces
 * in `extra`. Returns the number of names, or a negative errno. */
int hf_netlink_default_interfaces(struct hf_netlink *nl, const uint32_t *extra,
				  uint32_t extra_count, char (*names)[IF_NAMESIZE],
				  uint32_t capacity)
{
	struct interface_list ctx = { .names = names, .capacity = capacity };
	int err = hf_netlink_dump(nl, &ctx.network);

	if (!err)
		err = dump(nl, RTM_GETROUTE, sizeof(struct rtmsg), AF_INET, collect_default_route,
			   &ctx);
	if (!err)
		err = dump(nl, RTM_GETROUTE, sizeof(struct rtmsg), AF_INET6, collect_default_route,
			   &ctx);
	for (uint32_t i = 0; i < extra_count && !err; i++)
		add_interface(&ctx, extra[i]);
	hf_network_clear(&ctx.network);
	return err ? err : (int)ctx.count;
}
