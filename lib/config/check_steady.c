// SPDX-License-Identifier: BSD-2-Clause
/* Addresses that belong to no host, but to whichever node holds them: virtual next hops, and VIPs
 * by ARP. Whether they are on an interface's subnet depends on the machine (lib/subnet.h). */
#include <errno.h>

#include "lib/config/internal.h"

#define NEXT_HOPS_MIN 2
#define NEXT_HOPS_MAX 64 /* most routers spread flows over no more */

static bool overlap(const struct hf_prefix *a, const struct hf_prefix *b)
{
	return hf_prefix_contains(a, &b->address) || hf_prefix_contains(b, &a->address);
}

/* Returns which part of the configuration has an address in the prefix, or NULL. */
static const char *find_owner(const struct hf_config *c, const struct hf_prefix *prefix)
{
	if (hf_prefix_contains(prefix, &c->node.gossip_address))
		return "node.gossip_address";
	if (overlap(prefix, &c->node.source_ipv4) || overlap(prefix, &c->node.source_ipv6))
		return "node.addresses";
	for (uint32_t i = 0; i < c->service_count; i++)
		if (overlap(prefix, &c->services[i].vips))
			return "a service";
	for (uint32_t p = 0; p < c->pool_count; p++)
		for (uint32_t b = 0; b < c->pools[p].backend_count; b++)
			if (hf_prefix_contains(prefix, &c->pools[p].backends[b].address))
				return c->pools[p].backends[b].name;
	return NULL;
}

static int check_prefix(struct hf_config_checker *c, const char *written, uint32_t family,
			const char *path, struct hf_prefix *prefix)
{
	const struct hf_config_steady *steady = &c->config->bgp.steady;
	uint32_t bits = 8 * hf_address_length(family);
	const char *owner;

	if (!written)
		return 0;
	if (hf_prefix_parse(written, prefix) < 0 || prefix->address.family != family ||
	    !hf_address_is_routable(&prefix->address))
		return hf_config_fault(c, path, "\"%.80s\" is not an IPv%u prefix, such as %s",
				       written, family,
				       family == 4 ? "192.0.2.64/28" : "2001:db8::40/124");
	if (!hf_prefix_is_exact(written, prefix))
		return hf_config_fault(c, path, "\"%.80s\" has bits beyond its length", written);
	if (bits - prefix->length < 32 && 1ULL << (bits - prefix->length) < steady->next_hops)
		return hf_config_fault(c, path,
				       "%.80s has %lu addresses, fewer than the %u next_hops",
				       written, 1UL << (bits - prefix->length), steady->next_hops);
	owner = find_owner(c->config, prefix);
	if (!owner)
		return 0;
	return hf_config_fault(c, path,
			       "%.80s contains the address of %s; use a prefix without hosts",
			       written, owner);
}

/* Each virtual next hop gets packets for all VIPs, so none can be limited to some nodes. */
static int refuse_vip_nodes(struct hf_config_checker *c)
{
	for (uint32_t i = 0; i < c->config->service_count; i++)
		if (c->config->services[i].vip_nodes)
			return hf_config_fault(c, c->config->bgp.steady.key,
					       "next hops send each VIP's packets to all nodes, "
					       "but vip_nodes is %u; remove one of the two",
					       c->config->services[i].vip_nodes);
	return 0;
}

static int check_next_hops(struct hf_config_checker *c, const struct written_steady *written)
{
	struct hf_config_steady *steady = &c->config->bgp.steady;

	if (refuse_vip_nodes(c) < 0 ||
	    hf_config_number(c, written->next_hops, 0, NEXT_HOPS_MIN, NEXT_HOPS_MAX,
			     hf_config_path("%s.next_hops", steady->key), &steady->next_hops) < 0)
		return -EINVAL;
	if (!written->prefix && !written->prefix_ipv6)
		return hf_config_fault(c, steady->key,
				       "needs prefix for IPv4 VIPs, or prefix_ipv6 for IPv6 VIPs");
	if (check_prefix(c, written->prefix, 4, hf_config_path("%s.prefix", steady->key),
			 &steady->prefix_ipv4) < 0)
		return -EINVAL;
	return check_prefix(c, written->prefix_ipv6, 6,
			    hf_config_path("%s.prefix_ipv6", steady->key), &steady->prefix_ipv6);
}

static int check_arp(struct hf_config_checker *c)
{
	const struct hf_config_service *all = c->config->services;
	uint32_t vips = 0;

	for (uint32_t i = 0; i < c->config->service_count; i++) {
		uint32_t first = 0;

		while (!hf_prefix_equal(&all[first].vips, &all[i].vips))
			first++;
		vips += first == i && hf_prefix_is_host(&all[i].vips);
	}
	if (vips <= HF_CONFIG_ARP_VIPS_MAX)
		return 0;
	return hf_config_fault(c, "announce.arp",
			       "%u VIPs, but ARP is for %d at most; use announce.steady or bgp",
			       vips, HF_CONFIG_ARP_VIPS_MAX);
}

int hf_config_check_steady(struct hf_config_checker *c)
{
	const struct written_steady *own = &c->written->announce.steady;
	const struct written_steady *of_bgp = &c->written->bgp.steady;

	c->config->by_arp = c->written->announce.arp;
	c->config->announces = c->config->by_arp || own->next_hops;
	c->config->bgp.steady.key = own->next_hops ? "announce.steady" : "bgp.steady";
	if (c->config->by_arp && check_arp(c) < 0)
		return -EINVAL;
	if (own->next_hops && of_bgp->next_hops)
		return hf_config_fault(c, "bgp.steady",
				       "it means the same as announce.steady; keep one of them");
	if (!own->next_hops && !of_bgp->next_hops)
		return 0;
	return check_next_hops(c, own->next_hops ? own : of_bgp);
}
