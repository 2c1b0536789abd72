// SPDX-License-Identifier: BSD-2-Clause
/* Checks services: their addresses, ports and pools, and that no two of them conflict. */
#include <errno.h>
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/config/internal.h"
#include "lib/config/sorting.h"
#include "lib/packet/base.h"

/* Whether a service may have this IP protocol. Excluded are IP extension headers; ICMP, which nodes
 * answer themselves; and tunnels, which clients must not send. */
static bool can_be_served(uint8_t protocol)
{
	static const uint8_t others[] = { IPPROTO_HOPOPTS, IPPROTO_ICMP,    IPPROTO_IPIP,
					  IPPROTO_IPV6,	   IPPROTO_ROUTING, IPPROTO_FRAGMENT,
					  IPPROTO_AH,	   IPPROTO_ICMPV6,  IPPROTO_NONE,
					  IPPROTO_DSTOPTS };

	return !memchr(others, protocol, sizeof(others));
}

static int validate_protocol(const struct hf_yaml_node *w, uint8_t *protocol)
{
	const char *text = hf_yaml_get_text(w, "protocol");

	if (hf_protocol_parse(text, protocol) == 0 && can_be_served(*protocol))
		return 0;
	return hf_config_fault(
		w, "protocol",
		"\"%.20s\" is not a service's protocol; use tcp, udp, sctp, dccp, udplite, "
		"gre, esp, a number, or all",
		text);
}

static bool has_ports(uint8_t protocol)
{
	return protocol == IPPROTO_TCP || protocol == IPPROTO_UDP;
}

static int validate_ports(const struct hf_yaml_node *w, struct hf_config_service *s)
{
	const char *text = hf_yaml_get_text(w, "port");
	char protocol[HF_PROTOCOL_TEXT];

	if (!text && has_ports(s->protocol))
		return hf_config_fault(w, "",
				       "port is missing; use 1 to 65535, a range like 5000-5999, "
				       "or all");
	if (hf_ports_parse(text ? text : "all", &s->port, &s->last_port) < 0)
		return hf_config_fault(w, "port",
				       "\"%.20s\" is not a port; use 1 to 65535, a range like "
				       "5000-5999, or all",
				       text);
	if (has_ports(s->protocol) || (!s->port && s->last_port == UINT16_MAX))
		return 0;
	return hf_config_fault(w, "port", "protocol %s has no ports; remove port",
			       hf_protocol_format(s->protocol, protocol));
}

static int find_service_pool(const struct hf_yaml_node *w, const struct hf_config *config,
			     uint32_t first, uint32_t *pool)
{
	const char *name = hf_yaml_get_text(w, "pool");

	for (*pool = first; *pool < config->pool_count; ++*pool)
		if (strcmp(config->pools[*pool].name, name) == 0)
			return 0;
	return hf_config_fault(w, "pool", "there is no pool \"%.63s\"; define it under pools",
			       name);
}

/* Refuses a UDP service on a GUE port: lbhost would mistake its clients' datagrams for tunnels
 * inside tunnels. */
static int validate_tunnel_port(const struct hf_yaml_node *w, const struct hf_config *config,
				const struct hf_config_service *service)
{
	bool is_tunnel_port = service->port == HF_GUE_PORT;

	if (service->protocol != IPPROTO_UDP || service->port != service->last_port)
		return 0;
	for (uint32_t p = 0; p < config->pool_count; p++)
		is_tunnel_port |= config->pools[p].encapsulation == HF_CONFIG_GUE &&
				  config->pools[p].gue_port == service->port;
	if (!is_tunnel_port)
		return 0;
	return hf_config_fault(
		w, "port",
		"UDP port %u is that of GUE tunnels, which must not come from clients; use "
		"another",
		service->port);
}

static int validate_vips(const struct hf_yaml_node *w, struct hf_prefix *vips)
{
	const char *text = hf_yaml_get_text(w, "address");

	if (hf_prefix_parse(text, vips) < 0)
		return hf_config_fault(w, "address",
				       "\"%.80s\" is neither an IPv4 nor an IPv6 address, nor a "
				       "prefix",
				       text);
	if (!hf_address_is_routable(&vips->address))
		return hf_config_fault(
			w, "address", "%s can't be a VIP: it is not a single host's address", text);
	if (!hf_prefix_is_exact(text, vips))
		return hf_config_fault(w, "address",
				       "\"%.80s\" has bits beyond its length; write the address "
				       "alone, or the prefix",
				       text);
	if (vips->length <
	    (vips->address.family == 4 ? HF_VIP_PREFIX_MIN_IPV4 : HF_VIP_PREFIX_MIN_IPV6))
		return hf_config_fault(w, "address",
				       "%s is too large; a service can have a /%d at most", text,
				       vips->address.family == 4 ? HF_VIP_PREFIX_MIN_IPV4
								 : HF_VIP_PREFIX_MIN_IPV6);
	return 0;
}

int hf_config_validate_service(const struct hf_yaml_node *w, struct hf_config *config,
			       uint32_t first_pool, struct hf_config_service *service)
{
	if (validate_vips(w, &service->vips) < 0 || validate_protocol(w, &service->protocol) < 0 ||
	    validate_ports(w, service) < 0 ||
	    find_service_pool(w, config, first_pool, &service->pool) < 0)
		return -EINVAL;
	if (service->mptcp && (service->protocol != IPPROTO_TCP || service->stateless))
		return hf_config_fault(w, "mptcp",
				       "needs protocol tcp, and contradicts stateless; remove it");
	return validate_tunnel_port(w, config, service)
		       ?: hf_config_validate_clients(w, config, service);
}

static bool same_but_ports(const struct hf_config_service *a, const struct hf_config_service *b)
{
	return a->protocol == b->protocol && hf_prefix_equal(&a->vips, &b->vips);
}

static const char *format_service(const struct hf_config_service *s, char *text, size_t size)
{
	char vips[HF_ADDRESS_TEXT], ports[HF_PORTS_TEXT], protocol[HF_PROTOCOL_TEXT];

	snprintf(text, size, "%s port %s of %s", hf_protocol_format(s->protocol, protocol),
		 hf_ports_format(s->port, s->last_port, ports), hf_vips_format(&s->vips, vips));
	return text;
}

/* Whether b's ports begin inside a's range, and end after it. A range that contains the other is
 * allowed: the narrower service then gets the packets. */
static bool ports_overlap_partly(const struct hf_config_service *a,
				 const struct hf_config_service *b)
{
	return a->port < b->port && b->port <= a->last_port && a->last_port < b->last_port;
}

/* The maximum number of port ranges for one VIP and protocol. No more fit in an entry of the data
 * plane's service table. */
#define RANGES_MAX 8

/* Refuses duplicate services, and port ranges that overlap in part. `s` has the services sorted by
 * VIPs, protocol and first port. */
static int validate_overlaps(const struct hf_yaml_node *list, const struct hf_sortable *s)
{
	const struct hf_sortable *ranges[RANGES_MAX];
	uint32_t range_count = 0;
	char text[96];

	for (uint32_t i = 0; i < list->count; i++) {
		const struct hf_yaml_node *w = list->entries[s[i].index];
		const struct hf_config_service *current = s[i].entry,
					       *previous = i ? s[i - 1].entry : NULL;

		if (previous && hf_config_is_same_service(previous, current))
			return hf_config_fault(w, "address", "%s is already the service in line %u",
					       format_service(current, text, sizeof(text)),
					       list->entries[s[i - 1].index]->line);
		if (!previous || !same_but_ports(previous, current))
			range_count = 0;
		for (uint32_t r = 0; r < range_count; r++)
			if (ports_overlap_partly(ranges[r]->entry, current))
				return hf_config_fault(
					w, "port",
					"%s partly overlaps the service in line %u; let one "
					"contain the other, or separate them",
					format_service(current, text, sizeof(text)),
					list->entries[ranges[r]->index]->line);
		if (current->port == current->last_port)
			continue;
		if (range_count == RANGES_MAX)
			return hf_config_fault(
				w, "port",
				"more than %d ranges of ports for one address and protocol",
				RANGES_MAX);
		ranges[range_count++] = &s[i];
	}
	return 0;
}

/* The maximum number of different prefix lengths among the VIPs, without single addresses. struct
 * lengths has one sample prefix for each family and length. */
#define LENGTHS_MAX 8
struct lengths {
	const struct hf_prefix *list[LENGTHS_MAX];
	uint32_t count;
};

static int collect_lengths(const struct hf_yaml_node *list, const struct hf_config *config,
			   struct lengths *lengths)
{
	for (uint32_t i = 0; i < config->service_count; i++) {
		const struct hf_prefix *vips = &config->services[i].vips;
		uint32_t k = 0;

		while (k < lengths->count &&
		       (lengths->list[k]->address.family != vips->address.family ||
			lengths->list[k]->length != vips->length))
			k++;
		if (k < lengths->count || hf_prefix_is_host(vips))
			continue;
		if (k == LENGTHS_MAX)
			return hf_config_fault(
				list->entries[i], "address",
				"VIPs have prefixes of more than %d different lengths; use fewer",
				LENGTHS_MAX);
		lengths->list[lengths->count++] = vips;
	}
	return 0;
}

static int compare_prefixes(const struct hf_prefix *l, const struct hf_prefix *r)
{
	int order = hf_config_compare_addresses(&l->address, &r->address);

	return order ? order : (int)l->length - (int)r->length;
}

static int compare_vips_with_service(const void *vips, const void *entry)
{
	const struct hf_sortable *s = entry;
	const struct hf_config_service *service = s->entry;

	return compare_prefixes(vips, &service->vips);
}

/* Returns the service that has the address as a VIP, or NULL. */
static const struct hf_sortable *find_vips(const struct hf_address *address,
					   const struct lengths *lengths,
					   const struct hf_sortable *s, uint32_t count)
{
	struct hf_prefix vips = hf_prefix_of(address, 8 * hf_address_length(address->family));
	const struct hf_sortable *found =
		bsearch(&vips, s, count, sizeof(*s), compare_vips_with_service);

	for (uint32_t i = 0; i < lengths->count && !found; i++) {
		if (lengths->list[i]->address.family != address->family)
			continue;
		vips = hf_prefix_of(address, lengths->list[i]->length);
		found = bsearch(&vips, s, count, sizeof(*s), compare_vips_with_service);
	}
	return found;
}

/* Checks that no VIP is a backend's own address. */
static int validate_no_loops(const struct hf_yaml_node *list, const struct hf_config *config,
			     const struct hf_sortable *s)
{
	struct lengths lengths = { .count = 0 };

	if (collect_lengths(list, config, &lengths) < 0)
		return -EINVAL;
	for (uint32_t p = 0; p < config->pool_count; p++) {
		const struct hf_config_pool *pool = &config->pools[p];

		for (uint32_t b = 0; b < pool->backend_count; b++) {
			const struct hf_sortable *found =
				find_vips(&pool->backends[b].address, &lengths, s, list->count);
			char text[HF_ADDRESS_TEXT];

			if (found)
				return hf_config_fault(
					list->entries[found->index], "address",
					"%s is a backend's own address, too: packets for it would "
					"loop",
					hf_address_format(&pool->backends[b].address, text));
		}
	}
	return 0;
}

static int compare_services(const void *left, const void *right)
{
	const struct hf_config_service *l = left, *r = right;
	int order = compare_prefixes(&l->vips, &r->vips);

	if (!order)
		order = (int)l->protocol - (int)r->protocol;
	if (!order)
		order = (int)l->port - (int)r->port;
	return order ? order : (int)r->last_port - (int)l->last_port;
}

int hf_config_validate_services(const struct hf_yaml_node *root, struct hf_config *config)
{
	const struct hf_yaml_node *list = hf_yaml_get(root, "services");
	struct hf_sortable *s;
	int err;

	if (!list)
		return 0;
	for (uint32_t i = 0; i < config->service_count; i++)
		if (hf_config_validate_service(list->entries[i], config, 0, &config->services[i]) <
		    0)
			return -EINVAL;
	s = hf_config_sort(config->services, config->service_count, sizeof(*config->services),
			   compare_services);
	if (!s)
		return hf_config_fault(list, "", "out of memory");
	err = validate_overlaps(list, s);
	if (!err)
		err = validate_no_loops(list, config, s);
	free(s);
	return err;
}
