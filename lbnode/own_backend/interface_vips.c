// SPDX-License-Identifier: BSD-2-Clause
/* On a node that is also a backend, adds the VIPs of DNS and NTP services to the interface
 * HF_HOST_LINK, because such servers bind only the addresses that interfaces have. The addresses
 * have a limited lifetime, and are renewed periodically. */
#include "lbnode/own_backend/interface_vips.h"

#include <net/if.h>
#include <string.h>

#include "lbnode/network/kernel/netlink.h"
#include "lib/base/cleanup.h"
#include "lib/base/format.h"
#include "lib/base/log.h"
#include "lib/kernel/repairs.h"
#include "lib/kernel/subnet.h"
#include "lib/packet/own_backend.h"

#define DNS_PORT	  53
#define NTP_PORT	  123
#define LIFETIME_S	  3600 /* the addresses outlast a stopped lbnode by this long */
#define RENEW_INTERVAL_MS 60000

static bool has_port(const struct hf_config_service *s, uint16_t port)
{
	return s->port <= port && port <= s->last_port;
}

static bool contains_vip(const struct hf_interface_vips *vips, const struct hf_address *vip)
{
	for (uint32_t i = 0; i < vips->count; i++)
		if (hf_address_equal(&vips->addresses[i], vip))
			return true;
	return false;
}

/* Collects the VIPs with a DNS or NTP service that this machine's backend serves. Those appear in
 * `options`, the command line of the backend's agent lbhost. */
static void find_wanted_vips(struct hf_interface_vips *wanted, const struct hf_config *c,
			     const char *options)
{
	for (const struct hf_config_service *s = c->services;
	     s < c->services + c->service_count && wanted->count < HF_CONFIG_ARP_VIPS_MAX; s++)
		if ((has_port(s, DNS_PORT) || has_port(s, NTP_PORT)) &&
		    hf_prefix_is_host(&s->vips) &&
		    strstr(options, HF_FORMAT("--vip=%s ", HF_ADDRESS_STR(&s->vips.address))) &&
		    !contains_vip(wanted, &s->vips.address))
			wanted->addresses[wanted->count++] = s->vips.address;
}

void hf_interface_vips_update(struct hf_interface_vips *vips, struct hf_netlink *netlink,
			      const struct hf_config *config, const char *options)
{
	struct hf_interface_vips wanted = { .last_renewal = vips->last_renewal };

	find_wanted_vips(&wanted, config, options);
	if (!wanted.count && !vips->count)
		return;
	wanted.ifindex = if_nametoindex(HF_HOST_LINK);
	/* A new `last_renewal` makes the last loop renew all addresses, and not just add the new
	 * ones. */
	if (wanted.ifindex != vips->ifindex ||
	    hf_now().ms - vips->last_renewal.ms >= RENEW_INTERVAL_MS)
		wanted.last_renewal = hf_now();
	/* Remove the addresses that are no longer wanted, by a lifetime of 0. */
	for (uint32_t i = 0; i < vips->count; i++)
		if (!contains_vip(&wanted, &vips->addresses[i]))
			hf_netlink_set_address_lifetime(netlink, wanted.ifindex,
							&vips->addresses[i], 0);
	for (uint32_t i = 0; i < wanted.count; i++)
		if (wanted.last_renewal.ms != vips->last_renewal.ms ||
		    !contains_vip(vips, &wanted.addresses[i]))
			hf_netlink_set_address_lifetime(netlink, wanted.ifindex,
							&wanted.addresses[i], LIFETIME_S);
	*vips = wanted;
}

/* Returns whether the VIP is on HF_HOST_LINK. The interface's name matters, because a node that
 * announces a VIP by ARP also has that address on its NIC. */
static bool is_on_host_link(const struct ifaddrs *ifaddrs, const struct hf_address *vip)
{
	for (const struct ifaddrs *i = ifaddrs; (i = hf_ifaddr_find(i, vip)); i = i->ifa_next)
		if (strcmp(i->ifa_name, HF_HOST_LINK) == 0)
			return true;
	return false;
}

/* Adds all addresses again, and logs if any was missing. */
void hf_interface_vips_restore(const struct hf_interface_vips *vips, struct hf_netlink *netlink)
{
	HF_AUTO_FREEIFADDRS struct ifaddrs *ifaddrs = NULL;
	bool was_missing = false;

	if (!vips->count || getifaddrs(&ifaddrs) < 0)
		return;
	for (uint32_t i = 0; i < vips->count; i++)
		if (hf_netlink_set_address_lifetime(netlink, vips->ifindex, &vips->addresses[i],
						    LIFETIME_S) == 0)
			was_missing |= !is_on_host_link(ifaddrs, &vips->addresses[i]);
	if (was_missing &&
	    hf_repair_record("the VIPs on " HF_HOST_LINK, HF_REPAIR_RESTORED, hf_now()))
		hf_warning("another program had removed VIPs from " HF_HOST_LINK ": they are back");
}
