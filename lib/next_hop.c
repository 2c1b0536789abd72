// SPDX-License-Identifier: BSD-2-Clause
#include "lib/next_hop.h"

#include <errno.h>
#include <libmnl/libmnl.h>
#include <linux/rtnetlink.h>
#include <string.h>
#include <sys/socket.h>

#include "lib/ask_kernel.h"
#include "lib/ethtool.h"

static int take_route_attribute(const struct nlattr *attribute, void *data)
{
	struct hf_next_hop *hop = data;
	const struct nlattr *metric;

	if (mnl_attr_get_type(attribute) == RTA_OIF)
		if_indextoname(mnl_attr_get_u32(attribute), hop->interface);
	if (mnl_attr_get_type(attribute) == RTA_GATEWAY) {
		hop->gateway.family = mnl_attr_get_payload_len(attribute) == 4 ? 4 : 6;
		memcpy(hop->gateway.word, mnl_attr_get_payload(attribute),
		       hf_address_length(hop->gateway.family));
	}
	if (mnl_attr_get_type(attribute) == RTA_METRICS)
		mnl_attr_for_each_nested (metric, attribute)
			if (mnl_attr_get_type(metric) == RTAX_MTU)
				hop->mtu = mnl_attr_get_u32(metric);
	return MNL_CB_OK;
}

static int take_route_found(const struct nlmsghdr *message, void *data)
{
	const struct rtmsg *rt = mnl_nlmsg_get_payload(message);
	struct hf_next_hop *hop = data;

	hop->is_local = rt->rtm_type == RTN_LOCAL;
	if (!hop->is_local && rt->rtm_type != RTN_UNICAST) {
		errno = ENETUNREACH;
		return MNL_CB_ERROR;
	}
	return mnl_attr_parse(message, sizeof(*rt), take_route_attribute, hop);
}

/* Asks the kernel, and passes its answer to `read`. Returns 0 or a negative errno. */
static int ask_for_next_hop(const struct hf_address *to, const struct hf_address *from,
			    uint32_t flags, mnl_cb_t read, void *context)
{
	char room[256] __attribute__((aligned(8)));
	struct nlmsghdr *question = mnl_nlmsg_put_header(room);
	struct rtmsg *rt = mnl_nlmsg_put_extra_header(question, sizeof(*rt));
	const uint32_t length = hf_address_length(to->family);

	question->nlmsg_type = RTM_GETROUTE;
	question->nlmsg_flags = NLM_F_REQUEST;
	rt->rtm_family = to->family == 4 ? AF_INET : AF_INET6;
	rt->rtm_dst_len = (uint8_t)(8 * length);
	rt->rtm_flags = flags;
	mnl_attr_put(question, RTA_DST, length, to->word);
	if (from) {
		rt->rtm_src_len = (uint8_t)(8 * length);
		mnl_attr_put(question, RTA_SRC, length, from->word);
	}
	return hf_ask_kernel(NETLINK_ROUTE, question, read, context);
}

int hf_next_hop_find(const struct hf_address *to, const struct hf_address *from,
		     struct hf_next_hop *hop)
{
	int err;

	*hop = (struct hf_next_hop){ .mtu = 0 };
	err = ask_for_next_hop(to, from, 0, take_route_found, hop);
	if (err == -EHOSTUNREACH || err == -EACCES || err == -EINVAL)
		return -ENETUNREACH;
	if (!err && !hop->mtu)
		hop->mtu = hf_interface_mtu(hop->interface);
	return err;
}

bool hf_next_hop_is_local(const struct hf_address *address)
{
	struct hf_next_hop hop;

	return hf_next_hop_find(address, NULL, &hop) == 0 && hop.is_local;
}

struct interfaces {
	void (*take)(void *context, const char *interface);
	void *context;
};

static void report_interface(const struct interfaces *to, unsigned int index)
{
	char name[IF_NAMESIZE];

	if (if_indextoname(index, name))
		to->take(to->context, name);
}

static int take_route_interfaces(const struct nlattr *attribute, void *data)
{
	const struct rtnexthop *hop = mnl_attr_get_payload(attribute);
	int left = mnl_attr_get_payload_len(attribute);

	if (mnl_attr_get_type(attribute) == RTA_OIF)
		report_interface(data, mnl_attr_get_u32(attribute));
	if (mnl_attr_get_type(attribute) != RTA_MULTIPATH)
		return MNL_CB_OK;
	for (; left >= (int)sizeof(*hop) && RTNH_OK(hop, left); hop = RTNH_NEXT(hop)) {
		report_interface(data, hop->rtnh_ifindex);
		left -= RTNH_ALIGN(hop->rtnh_len);
	}
	return MNL_CB_OK;
}

static int take_route_match(const struct nlmsghdr *message, void *data)
{
	const struct rtmsg *rt = mnl_nlmsg_get_payload(message);

	return rt->rtm_type == RTN_UNICAST
		       ? mnl_attr_parse(message, sizeof(*rt), take_route_interfaces, data)
		       : MNL_CB_OK;
}

void hf_next_hop_interfaces(const struct hf_address *to,
			    void (*take)(void *context, const char *interface), void *context)
{
	struct interfaces interfaces = { take, context };

	ask_for_next_hop(to, NULL, RTM_F_FIB_MATCH, take_route_match, &interfaces);
}
