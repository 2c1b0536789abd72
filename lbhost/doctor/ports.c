// SPDX-License-Identifier: BSD-2-Clause
/* The doctor's checks of what --port names, as the data plane's maps have it. */
#include <bpf/bpf.h>
#include <netinet/in.h>

#include "lbhost/doctor/examination.h"
#include "lbhost/doctor/listeners.h"
#include "lbhost/vips.h"
#include "lib/base/cleanup.h"
#include "lib/base/format.h"
#include "lib/bpf/bpffs.h"

struct port_maps {
	int ports, bound;
};

/* Looks up in the BPF maps where the service for the VIP's port in `key` listens. Returns false if
 * no --port names that port. */
static bool find_listener(const struct port_maps *maps, struct hf_host_steering_key key,
			  struct hf_host_listener *listener)
{
	const struct hf_host_port from = { key.vip, key.port, false, key.protocol };
	const bool is_replaced = bpf_map_lookup_elem(maps->ports, &from, &key.port) == 0;

	*listener = (struct hf_host_listener){ .address = key.vip, .port = key.port };
	return bpf_map_lookup_elem(maps->bound, &key, listener) == 0 || is_replaced;
}

static void report_no_listener(struct examination *e, const char *vip,
			       const struct hf_address *listener, uint16_t service_port)
{
	const char *text = HF_ENDPOINT_STR(listener, service_port);
	struct hf_address actual;

	add_finding(
		e, DOUBTFUL, vip,
		hf_listeners_find(listener->family, service_port, &actual)
			? HF_FORMAT("Give lbhost the option --port %s=%s instead.", vip,
				    HF_ENDPOINT_STR(&actual, service_port))
			: HF_FORMAT("Have the service listen on %s, or on all addresses; `ss -ltn` "
				    "shows where it does.",
				    text),
		"no service listens on %s, to which --port leads", text);
}

static bool has_listener(const struct port_maps *maps, struct hf_host_steering_key key,
			 uint8_t protocol)
{
	struct hf_host_listener listener;
	struct hf_prefix at;

	key.protocol = protocol;
	if (!find_listener(maps, key, &listener))
		return false;
	at = (struct hf_prefix){ hf_address_of_key(&listener.address),
				 8 * hf_address_length(listener.address.family) };
	return hf_listeners_have(&at, ntohs(listener.port), protocol == IPPROTO_UDP);
}

static void check_port(struct examination *e, const struct port_maps *maps,
		       struct hf_host_steering_key key)
{
	const bool has_tcp = has_listener(maps, key, IPPROTO_TCP),
		   has_udp = has_listener(maps, key, IPPROTO_UDP);
	const struct hf_address vip = hf_address_of_key(&key.vip);
	char text[HF_ADDRESS_TEXT];
	struct hf_host_listener listener, other;
	struct hf_address address;
	bool is_published;

	if (!find_listener(maps, key, &listener) || e->port_count == 2 * HF_HOST_PORTS_MAX)
		return;
	is_published = hf_published_has(&e->rules.published, ntohs(listener.port));
	e->port[e->port_count++] = (struct hf_examined_port){
		.vip = vip,
		.vip_port = ntohs(key.port),
		.service_port = ntohs(listener.port),
		.protocol = key.protocol,
		.has_listener = key.protocol == IPPROTO_UDP ? has_udp : has_tcp,
		.is_steered = listener.is_bound_elsewhere ||
			      bpf_map_lookup_elem(maps->bound, &key, &other) == 0,
		.is_needed = has_tcp || !(has_udp || is_published),
	};
	if (key.protocol == IPPROTO_UDP &&
	    find_listener(maps, (struct hf_host_steering_key){ key.vip, key.port, IPPROTO_TCP },
			  &other))
		return; /* the port is mapped for TCP, too, and is reported once, there */
	address = hf_address_of_key(&listener.address);
	hf_endpoint_format(&vip, ntohs(key.port), text);
	if (has_tcp || has_udp)
		add_finding(e, GOOD, text, "", "its service listens on %s",
			    HF_ENDPOINT_STR(&address, ntohs(listener.port)));
	else if (is_published)
		add_finding(e, GOOD, text, "", "port %u leads to a container",
			    ntohs(listener.port));
	else
		report_no_listener(e, text, &address, ntohs(listener.port));
}

void hf_examine_ports(struct examination *e)
{
	HF_AUTO_CLOSE int ports = hf_bpffs_open_map(e->instance, "ports", sizeof(uint16_t));
	HF_AUTO_CLOSE int bound =
		hf_bpffs_open_map(e->instance, "bound", sizeof(struct hf_host_listener));
	const struct port_maps maps = { ports, bound };
	struct hf_host_listener listener;
	struct hf_host_steering_key steered;
	struct hf_host_port key;

	for (int err = bpf_map_get_next_key(maps.ports, NULL, &key); !err;
	     err = bpf_map_get_next_key(maps.ports, &key, &key))
		if (!key.outward)
			check_port(
				e, &maps,
				(struct hf_host_steering_key){ key.vip, key.port, key.protocol });
	/* If several ports of a VIP lead to one service, only the first is in the map `ports`. The
	 * others are steered to its socket without being rewritten, and are only in the map
	 * `bound`. */
	for (int err = bpf_map_get_next_key(maps.bound, NULL, &steered); !err;
	     err = bpf_map_get_next_key(maps.bound, &steered, &steered))
		if (bpf_map_lookup_elem(maps.bound, &steered, &listener) == 0 &&
		    listener.port != steered.port)
			check_port(e, &maps, steered);
}
