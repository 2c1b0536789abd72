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

/* Services can't have headers of IP itself, ICMP, which nodes answer, or tunnels, which clients
 * must not send. */
static bool can_be_served(uint8_t protocol)
{
	static const uint8_t others[] = { IPPROTO_HOPOPTS, IPPROTO_ICMP,    IPPROTO_IPIP,
					  IPPROTO_IPV6,	   IPPROTO_ROUTING, IPPROTO_FRAGMENT,
					  IPPROTO_AH,	   IPPROTO_ICMPV6,  IPPROTO_NONE,
					  IPPROTO_DSTOPTS };

	return !memchr(others, protocol, sizeof(others));
}

static int check_protocol(struct hf_config_checker *c, const char *text, uint32_t i,
			  uint8_t *protocol)
{
	if (hf_protocol_parse(text, protocol) == 0 && can_be_served(*protocol))
		return 0;
	return hf_config_fault(
		c, hf_config_path("services[%u].protocol", i),
		"\"%.20s\" is not a service's protocol; use tcp, udp, sctp, dccp, udplite, "
		"gre, esp, a number, or all",
		text);
}

static bool has_ports(uint8_t protocol)
{
	return protocol == IPPROTO_TCP || protocol == IPPROTO_UDP;
}

static int check_ports(struct hf_config_checker *c, const char *text, uint32_t i,
		       struct hf_config_service *s)
{
	const char *path = hf_config_path("services[%u].port", i);
	char protocol[HF_PROTOCOL_TEXT];

	if (!text && has_ports(s->protocol))
		return hf_config_fault(c, hf_config_path("services[%u]", i),
				       "port is missing; use 1 to 65535, a range like 5000-5999, "
				       "or all");
	if (hf_ports_parse(text ? text : "all", &s->port, &s->last_port) < 0)
		return hf_config_fault(c, path,
				       "\"%.20s\" is not a port; use 1 to 65535, a range like "
				       "5000-5999, or all",
				       text);
	if (has_ports(s->protocol) || (!s->port && s->last_port == UINT16_MAX))
		return 0;
	return hf_config_fault(c, path, "protocol %s has no ports; remove port",
			       hf_protocol_format(s->protocol, protocol));
}

static int find_service_pool(struct hf_config_checker *c, const char *name, uint32_t i,
			     uint32_t *pool)
{
	for (uint32_t p = 0; p < c->config->pool_count; p++) {
		if (strcmp(c->config->pools[p].name, name) == 0) {
			*pool = p;
			return 0;
		}
	}
	return hf_config_fault(c, hf_config_path("services[%u].pool", i),
			       "there is no pool \"%.63s\"; define it under pools", name);
}

/* lbhost would mistake a client's datagrams to this port for tunnels inside tunnels. */
static int check_tunnel_port(struct hf_config_checker *c, const struct hf_config_service *service,
			     uint32_t i)
{
	bool taken = service->port == HF_GUE_PORT;

	if (service->protocol != IPPROTO_UDP || service->port != service->last_port)
		return 0;
	for (uint32_t p = 0; p < c->config->pool_count; p++)
		taken |= c->config->pools[p].encapsulation == HF_CONFIG_GUE &&
			 c->config->pools[p].gue_port == service->port;
	if (!taken)
		return 0;
	return hf_config_fault(
		c, hf_config_path("services[%u].port", i),
		"UDP port %u is that of GUE tunnels, which must not come from clients; use "
		"another",
		service->port);
}

/* The widest prefixes that may be VIPs: no special range begins within one. */
#define IPV4_BITS_MIN 16
#define IPV6_BITS_MIN 32

static int check_vips(struct hf_config_checker *c, const char *text, uint32_t i,
		      struct hf_prefix *vips)
{
	const char *path = hf_config_path("services[%u].address", i);

	if (hf_prefix_parse(text, vips) < 0)
		return hf_config_fault(c, path,
				       "\"%.80s\" is neither an IPv4 nor an IPv6 address, nor a "
				       "prefix",
				       text);
	if (!hf_address_is_routable(&vips->address))
		return hf_config_fault(
			c, path, "%s can't be a VIP: it is not a single host's address", text);
	if (!hf_prefix_is_exact(text, vips))
		return hf_config_fault(c, path,
				       "\"%.80s\" has bits beyond its length; write the address "
				       "alone, or the prefix",
				       text);
	if (vips->length < (vips->address.family == 4 ? IPV4_BITS_MIN : IPV6_BITS_MIN))
		return hf_config_fault(c, path, "%s is too large; a service can have a /%d at most",
				       text,
				       vips->address.family == 4 ? IPV4_BITS_MIN : IPV6_BITS_MIN);
	return 0;
}

static int check_service(struct hf_config_checker *c, uint32_t i)
{
	const struct written_service *written = &c->written->services[i];
	struct hf_config_service *service = &c->config->services[i];

	service->stateless = written->stateless;
	service->mptcp = written->mptcp;
	if (check_vips(c, written->address, i, &service->vips) < 0 ||
	    check_protocol(c, written->protocol, i, &service->protocol) < 0 ||
	    check_ports(c, written->port, i, service) < 0 ||
	    find_service_pool(c, written->pool, i, &service->pool) < 0)
		return -EINVAL;
	if (service->mptcp && (service->protocol != IPPROTO_TCP || service->stateless))
		return hf_config_fault(c, hf_config_path("services[%u].mptcp", i),
				       "needs protocol tcp, and contradicts stateless; remove it");
	return check_tunnel_port(c, service, i);
}

static unsigned long line_of_service(struct hf_config_checker *c,
				     const struct hf_config_service *service)
{
	char path[HF_CONFIG_PATH];

	snprintf(path, sizeof(path), "services[%u]", (uint32_t)(service - c->config->services));
	return hf_config_locate(c->text, path);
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

/* Whether two ranges of ports overlap in part. One may contain the other: then the narrower one
 * counts. */
static bool is_crossing(const struct hf_config_service *a, const struct hf_config_service *b)
{
	return a->port < b->port && b->port <= a->last_port && a->last_port < b->last_port;
}

/* How many services with several ports fit in an entry of the service table. */
#define RANGES_MOST 8

/* The services are sorted: those with the same VIPs and protocol are adjacent, in the order of
 * their first ports. */
static int check_overlaps(struct hf_config_checker *c, const struct hf_sortable *s, uint32_t count)
{
	const struct hf_config_service *ranges[RANGES_MOST];
	uint32_t range_count = 0;
	char text[96];

	for (uint32_t i = 0; i < count; i++) {
		const struct hf_config_service *now = s[i].entry,
					       *before = i ? s[i - 1].entry : NULL;

		if (before && hf_config_is_same_service(before, now))
			return hf_config_fault(c,
					       hf_config_path("services[%u].address", s[i].index),
					       "%s is already the service in line %lu",
					       format_service(now, text, sizeof(text)),
					       line_of_service(c, before));
		if (!before || !same_but_ports(before, now))
			range_count = 0;
		for (uint32_t r = 0; r < range_count; r++)
			if (is_crossing(ranges[r], now))
				return hf_config_fault(
					c, hf_config_path("services[%u].port", s[i].index),
					"%s partly overlaps the service in line %lu; let one "
					"contain the other, or separate them",
					format_service(now, text, sizeof(text)),
					line_of_service(c, ranges[r]));
		if (now->port == now->last_port)
			continue;
		if (range_count == RANGES_MOST)
			return hf_config_fault(c, hf_config_path("services[%u].port", s[i].index),
					       "more than %d ranges of ports for one address and "
					       "protocol",
					       RANGES_MOST);
		ranges[range_count++] = now;
	}
	return 0;
}

/* The lengths of VIPs' prefixes, other than those of single addresses. */
#define LENGTHS_MOST 8
struct lengths {
	struct {
		uint32_t family, length;
	} list[LENGTHS_MOST];
	uint32_t count;
};

static int collect_lengths(struct hf_config_checker *c, struct lengths *lengths)
{
	for (uint32_t i = 0; i < c->config->service_count; i++) {
		const struct hf_prefix *vips = &c->config->services[i].vips;
		uint32_t k = 0;

		while (k < lengths->count && (lengths->list[k].family != vips->address.family ||
					      lengths->list[k].length != vips->length))
			k++;
		if (k < lengths->count || hf_prefix_is_host(vips))
			continue;
		if (k == LENGTHS_MOST)
			return hf_config_fault(
				c, hf_config_path("services[%u].address", i),
				"VIPs have prefixes of more than %d different lengths; use fewer",
				LENGTHS_MOST);
		lengths->list[k].family = vips->address.family;
		lengths->list[k].length = vips->length;
		lengths->count++;
	}
	return 0;
}

static int order_prefixes(const struct hf_prefix *l, const struct hf_prefix *r)
{
	int order = hf_config_order_addresses(&l->address, &r->address);

	return order ? order : (int)l->length - (int)r->length;
}

static int order_vips_and_service(const void *vips, const void *entry)
{
	const struct hf_sortable *s = entry;
	const struct hf_config_service *service = s->entry;

	return order_prefixes(vips, &service->vips);
}

/* Returns the service that has the address as a VIP, or NULL. */
static const struct hf_sortable *find_vips(const struct hf_address *address,
					   const struct lengths *lengths,
					   const struct hf_sortable *s, uint32_t count)
{
	struct hf_prefix vips = hf_prefix_of(address, 8 * hf_address_length(address->family));
	const struct hf_sortable *found =
		bsearch(&vips, s, count, sizeof(*s), order_vips_and_service);

	for (uint32_t i = 0; i < lengths->count && !found; i++) {
		if (lengths->list[i].family != address->family)
			continue;
		vips = hf_prefix_of(address, lengths->list[i].length);
		found = bsearch(&vips, s, count, sizeof(*s), order_vips_and_service);
	}
	return found;
}

/* Checks that no VIP is a backend's own address. */
static int check_circles(struct hf_config_checker *c, const struct hf_sortable *s, uint32_t count)
{
	const struct hf_config *config = c->config;
	struct lengths lengths = { .count = 0 };

	if (collect_lengths(c, &lengths) < 0)
		return -EINVAL;
	for (uint32_t p = 0; p < config->pool_count; p++) {
		const struct hf_config_pool *pool = &config->pools[p];

		for (uint32_t b = 0; b < pool->backend_count; b++) {
			const struct hf_sortable *found =
				find_vips(&pool->backends[b].address, &lengths, s, count);
			char text[HF_ADDRESS_TEXT];

			if (found)
				return hf_config_fault(
					c, hf_config_path("services[%u].address", found->index),
					"%s is a backend's own address, too: packets for it would "
					"loop",
					hf_address_format(&pool->backends[b].address, text));
		}
	}
	return 0;
}

static int order_services(const void *left, const void *right)
{
	const struct hf_config_service *l = left, *r = right;
	int order = order_prefixes(&l->vips, &r->vips);

	if (!order)
		order = (int)l->protocol - (int)r->protocol;
	if (!order)
		order = (int)l->port - (int)r->port;
	return order ? order : (int)r->last_port - (int)l->last_port;
}

int hf_config_check_services(struct hf_config_checker *c)
{
	const struct hf_config *config = c->config;
	struct hf_sortable *s;
	int err;

	for (uint32_t i = 0; i < config->service_count; i++)
		if (check_service(c, i) < 0)
			return -EINVAL;
	s = hf_config_sort(config->services, config->service_count, sizeof(*config->services),
			   order_services);
	if (!s)
		return hf_config_fault(c, "services", "out of memory");
	err = check_overlaps(c, s, config->service_count);
	if (!err)
		err = check_circles(c, s, config->service_count);
	free(s);
	return err;
}
