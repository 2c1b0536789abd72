// SPDX-License-Identifier: BSD-2-Clause
/* Installs and removes detours by netlink. A detour is a host route that leads this host's own
 * packets around a failed uplink (a gateway that does not forward). Detours are in a separate
 * routing table, with one policy rule for each address family (4 or 6). */
#include "lbnode/network/kernel/detours.h"

#include <errno.h>
#include <linux/fib_rules.h>
#include <linux/rtnetlink.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

#include "lib/kernel/netlink.h"

#define DETOUR_TABLE  18502 /* "HF" in ASCII */
#define RULE_PRIORITY 32765 /* just before the main table's rule */
#define REQUEST_SIZE  256

static uint8_t af_of(uint32_t family)
{
	return family == 4 ? AF_INET : AF_INET6;
}

static struct nlmsghdr *begin_request(char *buffer, uint16_t type, uint16_t flags)
{
	struct nlmsghdr *request = mnl_nlmsg_put_header(buffer);

	request->nlmsg_type = type;
	request->nlmsg_flags = NLM_F_REQUEST | flags;
	return request;
}

/* Adds (RTM_NEWRULE) or removes (RTM_DELRULE) the rule that leads to the detours' table. It matches
 * packets from this host ("iif lo") to any port. lbnode's own route lookups have no port, so they
 * still find the real routes. */
static int change_rule(uint16_t type, uint32_t family)
{
	const struct fib_rule_port_range ports = { 1, UINT16_MAX - 1 };
	char buffer[REQUEST_SIZE] __attribute__((aligned(8)));
	struct nlmsghdr *request =
		begin_request(buffer, type, NLM_F_ACK | (type == RTM_NEWRULE ? NLM_F_EXCL : 0));
	struct fib_rule_hdr *rule = mnl_nlmsg_put_extra_header(request, sizeof(*rule));

	rule->family = af_of(family);
	rule->action = FR_ACT_TO_TBL;
	mnl_attr_put_u32(request, FRA_PRIORITY, RULE_PRIORITY);
	mnl_attr_put_u32(request, FRA_TABLE, DETOUR_TABLE);
	mnl_attr_put_strz(request, FRA_IIFNAME, "lo");
	mnl_attr_put(request, FRA_DPORT_RANGE, sizeof(ports), &ports);
	return hf_netlink_request(NETLINK_ROUTE, request, NULL, NULL);
}

/* Adds the path's interface, gateway and source address to the request. An IPv4 route with an IPv6
 * gateway needs RTA_VIA. */
static void put_path(struct nlmsghdr *request, const struct hf_route *path, uint32_t family)
{
	const uint32_t length = hf_address_length(family);
	struct {
		uint16_t af;
		uint8_t address[16];
	} via = { .af = AF_INET6 };

	memcpy(via.address, path->via.word, sizeof(via.address));
	mnl_attr_put_u32(request, RTA_OIF, path->ifindex);
	if (path->via.family == family)
		mnl_attr_put(request, RTA_GATEWAY, length, path->via.word);
	else
		mnl_attr_put(request, RTA_VIA, sizeof(via), &via);
	if (path->source.family)
		mnl_attr_put(request, RTA_PREFSRC, length, path->source.word);
}

/* Adds the host route, or removes it if `path` is NULL. */
static int change_route(const struct hf_address *to, const struct hf_route *path)
{
	char buffer[REQUEST_SIZE] __attribute__((aligned(8)));
	struct nlmsghdr *request =
		path ? begin_request(buffer, RTM_NEWROUTE, NLM_F_ACK | NLM_F_CREATE | NLM_F_EXCL)
		     : begin_request(buffer, RTM_DELROUTE, NLM_F_ACK);
	struct rtmsg *rt = mnl_nlmsg_put_extra_header(request, sizeof(*rt));

	rt->rtm_family = af_of(to->family);
	rt->rtm_dst_len = 8 * hf_address_length(to->family);
	rt->rtm_type = RTN_UNICAST;
	rt->rtm_protocol = RTPROT_STATIC;
	mnl_attr_put_u32(request, RTA_TABLE, DETOUR_TABLE);
	mnl_attr_put(request, RTA_DST, hf_address_length(to->family), to->word);
	if (path)
		put_path(request, path, to->family);
	return hf_netlink_request(NETLINK_ROUTE, request, NULL, NULL);
}

struct destinations {
	struct hf_address to[HF_DETOURS_MAX];
	uint32_t count;
};

static int collect_destination(const struct nlmsghdr *message, void *context)
{
	const struct rtmsg *rt = mnl_nlmsg_get_payload(message);
	const struct nlattr *a[RTA_MAX + 1] = { 0 };
	struct destinations *all = context;

	hf_netlink_parse_attrs(message, sizeof(*rt), a, RTA_MAX);
	if (hf_netlink_attr_u32(a[RTA_TABLE]) == DETOUR_TABLE && all->count < HF_DETOURS_MAX)
		all->count +=
			hf_netlink_attr_address(a[RTA_DST], rt->rtm_family, &all->to[all->count]);
	return MNL_CB_OK;
}

static void flush_table(uint32_t family)
{
	char buffer[REQUEST_SIZE] __attribute__((aligned(8)));
	struct nlmsghdr *request = begin_request(buffer, RTM_GETROUTE, NLM_F_DUMP);
	struct rtmsg *rt = mnl_nlmsg_put_extra_header(request, sizeof(*rt));
	struct destinations *all = calloc(1, sizeof(*all));

	if (!all)
		return;
	rt->rtm_family = af_of(family);
	hf_netlink_request(NETLINK_ROUTE, request, collect_destination, all);
	for (uint32_t i = 0; i < all->count; i++)
		change_route(&all->to[i], NULL);
	free(all);
}

void hf_detours_remove(void)
{
	for (uint32_t family = 4; family <= 6; family += 2)
		if (change_rule(RTM_DELRULE, family) == 0)
			flush_table(family);
}

/* Counts a successful addition. Returns `err`, or 0 if the rule or route already existed. */
static int count_added(int err, uint32_t *added)
{
	*added += !err;
	return err == -EEXIST ? 0 : err;
}

/* Adds the rules and routes that are missing, and counts them in *added. A family's rule is added
 * before its routes: if lbnode is killed, the next one looks for leftover routes only where it
 * finds the rule. */
static int add_missing(const struct hf_detour *detours, uint32_t count, uint32_t *added)
{
	bool has_rule[2] = { false, false };
	int err = 0;

	for (uint32_t i = 0; i < count && !err; i++) {
		const struct hf_detour *detour = &detours[i];

		if (!has_rule[detour->to.family == 6])
			err = count_added(change_rule(RTM_NEWRULE, detour->to.family), added);
		has_rule[detour->to.family == 6] = true;
		if (!err)
			err = count_added(change_route(&detour->to, &detour->path), added);
	}
	return err;
}

/* Adds the detours that other programs have removed, and returns whether there were any. */
bool hf_detours_restore(const struct hf_detour *detours, uint32_t count)
{
	uint32_t added = 0;

	add_missing(detours, count, &added);
	return added;
}

int hf_detours_set(const struct hf_detour *detours, uint32_t count)
{
	/* Flush the table even if the rule is missing: another program may have removed the rule,
	 * and left its routes. */
	for (uint32_t family = 4; family <= 6; family += 2) {
		change_rule(RTM_DELRULE, family);
		flush_table(family);
	}
	return add_missing(detours, count, &(uint32_t){ 0 });
}
