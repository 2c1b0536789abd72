// SPDX-License-Identifier: BSD-2-Clause
/* Converts virtual servers to services. The limits are those of lib/config/validate_services.c. */
#include "lbctl/import/services.h"

#include <search.h>
#include <string.h>

#include "lbctl/memory.h"
#include "lib/base/format.h"
#include "lib/config/config.h"
#include "lib/config/sorting.h"
#include "lib/packet/base.h"

/* Services beyond HF_CONFIG_SERVICES_MAX are reported as lost, and the others are written. If more
 * virtual servers than this are affected, such a partial result is useless. */
#define EXCESS_SERVERS_MAX 100000

struct service {
	const struct hf_virtual_server *server;
	const struct hf_virtual_address *address;
};

struct services {
	struct hf_import *import;
	struct service list[HF_CONFIG_SERVICES_MAX];
	uint32_t count;
	uint32_t excess_services, excess_servers; /* those that did not fit into the list */
	void *tree; /* a tsearch(3) tree of the list, sorted by compare_services() */
	bool is_tunnel_port[UINT16_MAX + 1]; /* services can't have these ports for UDP */
	struct hf_import_map pool_names;     /* 1: in use */
	/* By protocol: how many numbers have been tried for names such as tcp-2. */
	uint32_t numbers_tried[HF_VIRTUAL_SCTP + 1];
};

#define NAME(a)                                                                            \
	HF_FORMAT("%s port %s", hf_vips_format(&(a)->vips, (char[HF_ADDRESS_TEXT]){ "" }), \
		  hf_import_format_port((a)->port, (char[HF_PORTS_TEXT]){ "" }))

static bool has_protocol(struct hf_import *import, struct hf_virtual_server *server)
{
	if (server->uses_fwmark) {
		HF_REPORT_LOST(
			import, server->place,
			"fwmark: Holdfast does not support firewall marks; write a service for "
			"each "
			"address and port that gets the mark");
		return false;
	}
	if (server->protocol == HF_VIRTUAL_NONE) {
		HF_REPORT_CHANGED(
			import, server->place,
			"no protocol, which means UDP to keepalived; write `protocol TCP` "
			"if it is not");
		server->protocol = HF_VIRTUAL_UDP;
	}
	return true;
}

static void find_tunnel_ports(struct services *s)
{
	s->is_tunnel_port[HF_GUE_PORT] = true;
	HF_EACH_IN (server, s->import->servers, s->import->server_count)
		HF_EACH_IN (real, server->reals, server->real_count)
			if (real->method.port)
				s->is_tunnel_port[real->method.port] = true;
}

static int compare_services(const void *left, const void *right)
{
	const struct service *l = left, *r = right;
	const struct hf_virtual_address *a = l->address, *b = r->address;
	int order = hf_config_compare_addresses(&a->vips.address, &b->vips.address);

	if (!order)
		order = (int)a->vips.length - (int)b->vips.length;
	if (!order)
		order = (int)l->server->protocol - (int)r->server->protocol;
	if (!order && l->server->protocol != HF_VIRTUAL_SCTP)
		order = (int)a->port - (int)b->port;
	return order;
}

/* Adds a diagnostic if `narrow`, a service for all ports of an address, would take packets from
 * `wide`, a service for one port of a prefix around it. Holdfast prefers the longer prefix, while
 * IPVS prefers the specific port. */
static void compare_ports(struct hf_import *import, const struct service *narrow,
			  const struct service *wide)
{
	const struct hf_virtual_address *n = narrow->address, *w = wide->address;

	if (narrow->server != wide->server && narrow->server->protocol == wide->server->protocol &&
	    narrow->server->protocol != HF_VIRTUAL_SCTP && !n->port && w->port &&
	    n->vips.length > w->vips.length && hf_prefix_contains(&w->vips, &n->vips.address))
		HF_REPORT_LOST(
			import, n->place,
			"%s: port %u leads here, too, and not to the service in line %u; add a "
			"service for this port",
			NAME(n), w->port, w->place.line);
}

static void report_duplicate(struct hf_import *import, const struct service *service,
			     const struct service *duplicate)
{
	const struct hf_virtual_address *a = service->address;

	if (service->server->protocol != HF_VIRTUAL_SCTP)
		HF_REPORT_LOST(import, a->place,
			       "%s: line %u has the same service; keep one of them", NAME(a),
			       duplicate->address->place.line);
	else if (service->server != duplicate->server)
		HF_REPORT_LOST(
			import, a->place,
			"%s: the service in line %u has this address, and services of SCTP have no "
			"ports; use another address",
			NAME(a), duplicate->address->place.line);
	else
		HF_REPORT_CHANGED(import, a->place, "%s: the SCTP service of line %u has all ports",
				  NAME(a), duplicate->address->place.line);
}

static void report_excess(struct services *s, const struct hf_virtual_address *a)
{
	s->excess_services++;
	HF_REPORT_LOST(s->import, a->place, "%s: Holdfast has at most %d services", NAME(a),
		       HF_CONFIG_SERVICES_MAX);
}

/* Whether the address can be a service. Services may overlap, because the most specific one counts,
 * but must not be equal. */
static bool can_add_service(struct services *s, const struct service *service)
{
	const struct hf_virtual_address *a = service->address;
	struct service *const *duplicate = tfind(service, &s->tree, compare_services);
	const char *text = NAME(a);

	if (!hf_address_is_routable(&a->vips.address))
		HF_REPORT_LOST(s->import, a->place,
			       "%s can't be a VIP: it is not a single host's address", text);
	else if (service->server->protocol == HF_VIRTUAL_UDP && s->is_tunnel_port[a->port])
		HF_REPORT_LOST(s->import, a->place,
			       "%s: UDP port %u is that of GUE tunnels; use another", text,
			       a->port);
	else if (duplicate)
		report_duplicate(s->import, service, *duplicate);
	else if (s->count == HF_CONFIG_SERVICES_MAX)
		report_excess(s, a);
	else
		return true;
	return false;
}

static uint32_t *find_service_count(struct hf_import *import, const struct hf_prefix *vips)
{
	return &hf_import_map_at(&import->service_counts, vips, sizeof(*vips))->number;
}

static void add_service(struct services *s, const struct service *service)
{
	if (service->server->protocol == HF_VIRTUAL_SCTP && service->address->port)
		HF_REPORT_CHANGED(
			s->import, service->address->place,
			"SCTP port %u: services of SCTP have no ports, so all those of the "
			"address lead here",
			service->address->port);
	for (uint32_t i = 0; i < s->count; i++) {
		compare_ports(s->import, service, &s->list[i]);
		compare_ports(s->import, &s->list[i], service);
	}
	(*find_service_count(s->import, &service->address->vips))++;
	s->list[s->count] = *service;
	tsearch(&s->list[s->count++], &s->tree, compare_services);
}

static void convert_addresses(struct services *s, struct hf_virtual_server *server)
{
	const uint32_t excess_before = s->excess_services;
	uint32_t kept = 0;

	for (uint32_t i = 0; i < server->address_count; i++) {
		const struct service service = { server, &server->addresses[kept] };

		server->addresses[kept] = server->addresses[i];
		if (can_add_service(s, &service)) {
			add_service(s, &service);
			kept++;
		}
	}
	server->address_count = kept;
	server->is_left_out = !kept;
	s->excess_servers += s->excess_services > excess_before;
}

/* Returns false if another pool has the name. */
static bool reserve_pool_name(struct services *s, const char *name)
{
	uint32_t *is_used = &hf_import_map_at(&s->pool_names, name, strlen(name))->number;

	if (*is_used)
		return false;
	*is_used = 1;
	return true;
}

/* Names the pool by its group or first address, and the protocol. */
static void name_pool(struct services *s, struct hf_virtual_server *server)
{
	const char *protocol = hf_import_name_protocol(server->protocol);
	char text[HF_ADDRESS_TEXT] = "none";
	uint32_t port = server->address_count ? server->addresses[0].port : 0;

	if (server->address_count && !server->uses_fwmark)
		hf_address_format(&server->addresses[0].vips.address, text);
	if (server->group)
		snprintf(server->name, sizeof(server->name), "%.40s-%s", server->group, protocol);
	else if (port)
		snprintf(server->name, sizeof(server->name), "%s-%s-%u", protocol, text, port);
	else
		snprintf(server->name, sizeof(server->name), "%s-%s", protocol, text);
	for (char *c = server->name; *c; c++)
		if (!strchr("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-",
			    *c))
			*c = '-';
	while (!reserve_pool_name(s, server->name))
		snprintf(server->name, sizeof(server->name), "%s-%u", protocol,
			 2 + s->numbers_tried[server->protocol]++);
}

bool hf_import_convert_services(struct hf_import *import)
{
	HF_SCOPED struct services *s = hf_allocate(1, sizeof(*s));

	s->import = import;
	find_tunnel_ports(s);
	HF_EACH_IN (server, import->servers, import->server_count) {
		server->is_left_out = !has_protocol(import, server);
		name_pool(s, server);
		if (!server->is_left_out)
			convert_addresses(s, server);
	}
	tdestroy(s->tree, hf_free_nothing);
	hf_import_map_clear(&s->pool_names);
	if (s->excess_servers <= EXCESS_SERVERS_MAX)
		return true;
	HF_REFUSE_TOO_LARGE(import, ((struct hf_location){ .file = import->servers[0].place.file }),
			    "%u virtual servers need %u services, but Holdfast has at most %d; "
			    "split the file among several clusters",
			    import->server_count, s->count + s->excess_services,
			    HF_CONFIG_SERVICES_MAX);
	return false;
}

void hf_import_leave_out(struct hf_import *import, struct hf_virtual_server *server)
{
	HF_EACH_IN (a, server->addresses, server->address_count)
		(*find_service_count(import, &a->vips))--;
	server->is_left_out = true;
}

static bool has_service_for(const struct hf_import *import, struct hf_prefix vips)
{
	return hf_import_map_get(&import->service_counts, &vips, sizeof(vips)).number;
}

bool hf_import_is_vip(const struct hf_import *import, const struct hf_address *address)
{
	const uint32_t *lengths = import->vip_lengths;

	for (size_t i = 0; i < sizeof(import->vip_lengths) / sizeof(lengths[0]) && lengths[i]; i++)
		if (has_service_for(import, hf_prefix_of(address, lengths[i])))
			return true;
	return has_service_for(import, hf_prefix_of_host(address));
}
