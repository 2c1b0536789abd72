// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/own_backend/listed_vips.h"

#include <net/if.h>
#include <string.h>

#include "lbnode/network/kernel/netlink.h"
#include "lib/base/cleanup.h"
#include "lib/base/format.h"
#include "lib/base/log.h"
#include "lib/kernel/repairs.h"
#include "lib/kernel/subnet.h"
#include "lib/packet/own_backend.h"

#define DNS_PORT 53
#define NTP_PORT 123
#define LIFE_S	 3600 /* for which they outlast a stopped lbnode */
#define RENEW_MS 60000

static bool has_port(const struct hf_config_service *s, uint16_t port)
{
	return s->port <= port && port <= s->last_port;
}

static bool is_listed(const struct hf_listed_vips *listed, const struct hf_address *vip)
{
	for (uint32_t i = 0; i < listed->count; i++)
		if (hf_address_equal(&listed->list[i], vip))
			return true;
	return false;
}

static void find_wanted(struct hf_listed_vips *wanted, const struct hf_config *c,
			const char *options)
{
	for (const struct hf_config_service *s = c->services;
	     s < c->services + c->service_count && wanted->count < HF_CONFIG_ARP_VIPS_MAX; s++)
		if ((has_port(s, DNS_PORT) || has_port(s, NTP_PORT)) &&
		    hf_prefix_is_host(&s->vips) &&
		    strstr(options, HF_FORMAT("--vip=%s ", HF_ADDRESS(&s->vips.address))) &&
		    !is_listed(wanted, &s->vips.address))
			wanted->list[wanted->count++] = s->vips.address;
}

void hf_listed_vips_keep(struct hf_listed_vips *listed, struct hf_netlink *netlink,
			 const struct hf_config *config, const char *options)
{
	struct hf_listed_vips wanted = { .renewed = listed->renewed };

	find_wanted(&wanted, config, options);
	if (!wanted.count && !listed->count)
		return;
	wanted.ifindex = if_nametoindex(HF_HOST_LINK);
	if (wanted.ifindex != listed->ifindex || hf_now().ms - listed->renewed.ms >= RENEW_MS)
		wanted.renewed = hf_now();
	for (uint32_t i = 0; i < listed->count; i++)
		if (!is_listed(&wanted, &listed->list[i]))
			hf_netlink_hold_address(netlink, wanted.ifindex, &listed->list[i], 0);
	for (uint32_t i = 0; i < wanted.count; i++)
		if (wanted.renewed.ms != listed->renewed.ms || !is_listed(listed, &wanted.list[i]))
			hf_netlink_hold_address(netlink, wanted.ifindex, &wanted.list[i], LIFE_S);
	*listed = wanted;
}

/* The node that holds a VIP by ARP has it on its card, too. */
static bool is_on_host_link(const struct ifaddrs *all, const struct hf_address *vip)
{
	for (const struct ifaddrs *i = all; (i = hf_subnet_entry(i, vip)); i = i->ifa_next)
		if (strcmp(i->ifa_name, HF_HOST_LINK) == 0)
			return true;
	return false;
}

void hf_listed_vips_restore(const struct hf_listed_vips *listed, struct hf_netlink *netlink)
{
	HF_FREED_IFADDRS struct ifaddrs *all = NULL;
	bool was_missing = false;

	if (!listed->count || getifaddrs(&all) < 0)
		return;
	for (uint32_t i = 0; i < listed->count; i++)
		if (hf_netlink_hold_address(netlink, listed->ifindex, &listed->list[i], LIFE_S) ==
		    0)
			was_missing |= !is_on_host_link(all, &listed->list[i]);
	if (was_missing && hf_repair_note("the VIPs on " HF_HOST_LINK, HF_PUT_BACK, hf_now()))
		hf_warning("another program had removed VIPs from " HF_HOST_LINK ": they are back");
}
