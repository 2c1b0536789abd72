// SPDX-License-Identifier: BSD-2-Clause
/* Validates addresses that belong to no host, but to whichever node holds them: virtual next hops,
 * and VIPs by ARP. Whether they are on an interface's subnet depends on the machine
 * (lib/kernel/subnet.h). */
#include <errno.h>

#include "lib/config/internal.h"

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

static int validate_prefix(const struct hf_yaml_node *w, const struct hf_config *config,
			   uint32_t family, struct hf_prefix *prefix)
{
	const struct hf_config_steady *steady = &config->bgp.steady;
	uint32_t bits = 8 * hf_address_length(family);
	const char *owner;

	if (!w)
		return 0;
	if (hf_prefix_parse(w->text, prefix) < 0 || prefix->address.family != family ||
	    !hf_address_is_routable(&prefix->address))
		return hf_config_fault(w, "", "\"%.80s\" is not an IPv%u prefix, such as %s",
				       w->text, family,
				       family == 4 ? "192.0.2.64/28" : "2001:db8::40/124");
	if (!hf_prefix_is_exact(w->text, prefix))
		return hf_config_fault(w, "", "\"%.80s\" has bits beyond its length", w->text);
	if (bits - prefix->length < 32 && 1ULL << (bits - prefix->length) < steady->next_hops)
		return hf_config_fault(w, "",
				       "%.80s has %lu addresses, fewer than the %u next_hops",
				       w->text, 1UL << (bits - prefix->length), steady->next_hops);
	owner = find_owner(config, prefix);
	if (!owner)
		return 0;
	return hf_config_fault(w, "",
			       "%.80s contains the address of %s; use a prefix without hosts",
			       w->text, owner);
}

static int validate_next_hops(const struct hf_yaml_node *w, struct hf_config *config)
{
	const struct hf_yaml_node *ipv4 = hf_yaml_get(w, "prefix");
	const struct hf_yaml_node *ipv6 = hf_yaml_get(w, "prefix_ipv6");

	/* Each virtual next hop gets packets for all VIPs, so none can be limited to some nodes. */
	for (uint32_t i = 0; i < config->service_count; i++)
		if (config->services[i].vip_nodes)
			return hf_config_fault(w, "",
					       "next hops send each VIP's packets to all nodes, "
					       "but vip_nodes is %u; remove one of the two",
					       config->services[i].vip_nodes);
	if (!ipv4 && !ipv6)
		return hf_config_fault(w, "",
				       "needs prefix for IPv4 VIPs, or prefix_ipv6 for IPv6 VIPs");
	if (validate_prefix(ipv4, config, 4, &config->bgp.steady.prefix_ipv4) < 0)
		return -EINVAL;
	return validate_prefix(ipv6, config, 6, &config->bgp.steady.prefix_ipv6);
}

static int validate_arp(const struct hf_yaml_node *root, const struct hf_config *config)
{
	const struct hf_config_service *all = config->services;
	uint32_t vips = 0;

	for (uint32_t i = 0; i < config->service_count; i++) {
		uint32_t first = 0;

		while (!hf_prefix_equal(&all[first].vips, &all[i].vips))
			first++;
		vips += first == i && hf_prefix_is_host(&all[i].vips);
	}
	if (vips <= HF_CONFIG_ARP_VIPS_MAX)
		return 0;
	return hf_config_fault(root, "announce.arp",
			       "%u VIPs, but ARP is for %d at most; use announce.steady or bgp",
			       vips, HF_CONFIG_ARP_VIPS_MAX);
}

int hf_config_validate_l2(const struct hf_yaml_node *root, struct hf_config *config)
{
	const struct hf_yaml_node *own = hf_yaml_get(root, "announce.steady");
	const struct hf_yaml_node *of_bgp = hf_yaml_get(root, "bgp.steady");

	config->has_announce = hf_yaml_get(root, "announce");
	config->announces = config->by_arp || own;
	config->bgp.steady.key = own ? "announce.steady" : "bgp.steady";
	if (config->by_arp && validate_arp(root, config) < 0)
		return -EINVAL;
	if (own && of_bgp)
		return hf_config_fault(of_bgp, "",
				       "it means the same as announce.steady; keep one of them");
	return own || of_bgp ? validate_next_hops(own ? own : of_bgp, config) : 0;
}
