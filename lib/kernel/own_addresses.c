// SPDX-License-Identifier: BSD-2-Clause
#include "lib/kernel/own_addresses.h"

#include <errno.h>
#include <linux/rtnetlink.h>
#include <string.h>

#include "lib/base/cleanup.h"
#include "lib/base/log.h"
#include "lib/kernel/netlink.h"
#include "lib/kernel/next_hop.h"
#include "lib/kernel/subnet.h"

#define RTPROT_LBNODE 104 /* the rtm_protocol that marks lbnode's routes: "h" in ASCII */

static int change_local_route(const struct hf_prefix *prefix, uint8_t table, uint8_t protocol,
			      bool wanted)
{
	const uint32_t family = prefix->address.family;
	char buffer[256] __attribute__((aligned(8)));
	struct nlmsghdr *message = mnl_nlmsg_put_header(buffer);
	struct rtmsg *rt = mnl_nlmsg_put_extra_header(message, sizeof(*rt));
	int err;

	message->nlmsg_type = wanted ? RTM_NEWROUTE : RTM_DELROUTE;
	message->nlmsg_flags = NLM_F_REQUEST | NLM_F_ACK | (wanted ? NLM_F_CREATE : 0);
	rt->rtm_family = family == 4 ? AF_INET : AF_INET6;
	rt->rtm_dst_len = (uint8_t)prefix->length;
	rt->rtm_table = table;
	rt->rtm_type = RTN_LOCAL;
	rt->rtm_scope = RT_SCOPE_HOST;
	rt->rtm_protocol = protocol;
	mnl_attr_put(message, RTA_DST, hf_address_length(family), prefix->address.word);
	mnl_attr_put_u32(message, RTA_OIF, if_nametoindex("lo"));
	err = hf_netlink_request(NETLINK_ROUTE, message, NULL, NULL);
	if (err == (wanted ? -EEXIST : -ESRCH))
		return wanted;
	return err ? err : !wanted;
}

/* NLM_F_EXCL is not set, so the route is added even if an interface's address already makes the
 * prefix local. The kernel's own route would disappear with that address. */
int hf_local_route_set(const struct hf_prefix *prefix, uint8_t protocol, bool wanted)
{
	return change_local_route(prefix, RT_TABLE_LOCAL, protocol, wanted);
}

void hf_local_address_reroute(const struct hf_address *address)
{
	const struct hf_prefix prefix = hf_prefix_of_host(address);

	if (address->family == 6 &&
	    change_local_route(&prefix, RT_TABLE_MAIN, RTPROT_LBNODE, true) >= 0)
		change_local_route(&prefix, RT_TABLE_MAIN, RTPROT_LBNODE, false);
}

/* Whether the VIP is announced by ARP on one of this machine's subnets. It then must not be local,
 * or the kernel of each node would answer ARP requests for it. *all is NULL at first, and caches
 * getifaddrs(), which is slow. */
static bool is_left_to_arp(const struct hf_config *config, const struct hf_prefix *vips,
			   struct ifaddrs **all)
{
	char interface[IF_NAMESIZE];
	struct hf_address own;

	if (config->by_arp && hf_config_vip_range_of(config, &vips->address)->interface_count)
		return true;
	return (config->by_arp || config->node.sets_up) && (*all || getifaddrs(all) == 0) &&
	       hf_subnet_find_in(*all, vips, interface, &own) == 0;
}

/* Whether the service has the same VIPs as the one before it, so that another route lookup can be
 * skipped. */
static bool repeats_vips(const struct hf_config *config, uint32_t service)
{
	return service && hf_prefix_equal(&config->services[service].vips,
					  &config->services[service - 1].vips);
}

/* Returns the number of services whose VIPs are to be local. In Kubernetes there are none: a worker
 * would also expose its NodePorts and hostPorts at a local VIP. */
static uint32_t count_local_services(const struct hf_config *config)
{
	return config->is_for_kubernetes ? 0 : config->service_count;
}

/* Of a prefix, only the first address is tested for being local. */
uint32_t hf_own_addresses_find_missing(const struct hf_config *config,
				       struct hf_missing_address missing[HF_MISSING_ADDRESSES_MAX])
{
	const struct hf_prefix *sources[] = { &config->node.source_ipv4,
					      &config->node.source_ipv6 };
	HF_AUTO_FREEIFADDRS struct ifaddrs *all = NULL;
	uint32_t count = 0;

	for (int i = 0; i < 2; i++)
		if (sources[i]->address.family && !hf_next_hop_is_local(&sources[i]->address))
			missing[count++] = (struct hf_missing_address){ .address = *sources[i] };
	for (uint32_t i = 0; i < count_local_services(config); i++) {
		if (repeats_vips(config, i) ||
		    hf_next_hop_is_local(&config->services[i].vips.address) ||
		    is_left_to_arp(config, &config->services[i].vips, &all))
			continue;
		missing[count++] =
			(struct hf_missing_address){ config->services[i].vips, .is_vip = true };
		break;
	}
	return count;
}

/* The prefixes that node.set_up makes local: the sources of tunnels, and then the VIPs. */
static const struct hf_prefix *prefix_at(const struct hf_config *c, uint32_t i)
{
	if (!c || !c->node.sets_up || i >= count_local_services(c) + 2)
		return NULL;
	return i == 0	? &c->node.source_ipv4
	       : i == 1 ? &c->node.source_ipv6
			: &c->services[i - 2].vips;
}

bool hf_own_addresses_set(const struct hf_config *old, const struct hf_config *next)
{
	const struct hf_prefix *prefix, *kept;
	HF_AUTO_FREEIFADDRS struct ifaddrs *all = NULL;
	char text[HF_ADDRESS_TEXT];
	bool has_added = false;

	for (uint32_t i = 0, k; (prefix = prefix_at(old, i)); i++) {
		for (k = 0; (kept = prefix_at(next, k)) && !hf_prefix_equal(kept, prefix); k++)
			;
		if (!kept && prefix->address.family)
			hf_local_route_set(prefix, RTPROT_LBNODE, false);
	}
	for (uint32_t i = 0; (prefix = prefix_at(next, i)); i++) {
		int had = 1;

		if (i >= 2 && repeats_vips(next, i - 2))
			continue;
		/* A VIP that is announced by ARP must not be local. It may still have a route from
		 * before its subnet was added to an interface. */
		if (i >= 2 && is_left_to_arp(next, prefix, &all))
			hf_local_route_set(prefix, RTPROT_LBNODE, false);
		else if (prefix->address.family && !hf_next_hop_is_local(&prefix->address))
			had = hf_local_route_set(prefix, RTPROT_LBNODE, true);
		if (had < 0)
			hf_error("can't make %s local: %s", hf_prefix_format(prefix, text),
				 strerror(-had));
		else if (!had)
			hf_info("%s is local", hf_prefix_format(prefix, text));
		has_added |= !had;
	}
	return has_added;
}
