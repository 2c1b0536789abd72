// SPDX-License-Identifier: BSD-2-Clause
#include "lbhost/doctor/listeners.h"

#include <netinet/tcp.h>

#include "lbhost/vips.h"
#include "lib/base/cleanup.h"

#define PORTS_MAX 64
#define QUIC	  443

static const struct protocol {
	const char *name, *files[2];
	unsigned int state; /* the state that /proc/net shows for a listening socket */
	/* Ports that belong to the host itself, and are not reported as services. TCP: SSH, BGP.
	 * UDP: DHCP clients, NTP, BFD, VXLAN. */
	uint16_t host_ports[8];
} protocols[] = {
	{ "TCP", { "/proc/net/tcp", "/proc/net/tcp6" }, TCP_LISTEN, { 22, 179 } },
	{ "UDP",
	  { "/proc/net/udp", "/proc/net/udp6" },
	  TCP_CLOSE,
	  { 68, 123, 546, 3784, 4784, 4789, 8472 } },
};

struct ports {
	uint16_t port[PORTS_MAX];
	uint32_t count;
};

static bool has_port(const uint16_t *ports, size_t count, uint16_t port)
{
	for (size_t i = 0; i < count; i++)
		if (ports[i] == port)
			return true;
	return false;
}

static void add_port(void *context, const struct hf_address *address, uint16_t port, bool is_udp)
{
	struct ports *ports = context;

	(void)address;
	(void)is_udp;
	if (ports->count < PORTS_MAX && !has_port(ports->port, ports->count, port))
		ports->port[ports->count++] = port;
}

/* Calls visit() for each socket of the protocol that listens for the VIPs. For IPv4 VIPs the IPv6
 * sockets are read, too, since one on :: may accept IPv4. */
static void read_listeners(const struct protocol *p, const struct hf_prefix *vips,
			   hf_listener_visitor visit, void *context)
{
	struct hf_proc_socket s;

	for (int i = vips->address.family == 6; i < 2; i++) {
		HF_AUTO_FCLOSE FILE *file = fopen(p->files[i], "re");

		while (hf_proc_socket_next(file, &s))
			if (s.state == p->state &&
			    !has_port(p->host_ports,
				      sizeof(p->host_ports) / sizeof(p->host_ports[0]), s.port) &&
			    (hf_address_is_wildcard(&s.local) ||
			     hf_prefix_contains(vips, &s.local)))
				visit(context, &s.local, s.port, p->state == TCP_CLOSE);
	}
}

void hf_listeners_each(const struct hf_prefix *vips, hf_listener_visitor visit, void *context)
{
	for (uint32_t i = 0; i < sizeof(protocols) / sizeof(protocols[0]); i++)
		read_listeners(&protocols[i], vips, visit, context);
}

bool hf_listeners_format(const struct hf_prefix *vips, char *text, size_t size)
{
	struct ports ports = { .count = 0 };
	size_t used = 0;
	bool has_quic = false;

	text[0] = '\0';
	for (uint32_t i = 0; i < sizeof(protocols) / sizeof(protocols[0]); i++) {
		ports.count = 0;
		read_listeners(&protocols[i], vips, add_port, &ports);
		for (uint32_t k = 0; k < ports.count && used + 16 < size; k++) {
			has_quic |= protocols[i].state == TCP_CLOSE && ports.port[k] == QUIC;
			used += snprintf(text + used, size - used, "%s%s%s%u",
					 k	? ", "
					 : used ? "; "
						: "",
					 k ? "" : protocols[i].name, k ? "" : " ", ports.port[k]);
		}
	}
	return has_quic;
}

bool hf_listeners_have(const struct hf_prefix *vips, uint16_t port, bool is_udp)
{
	struct ports ports = { .count = 0 };

	read_listeners(&protocols[is_udp], vips, add_port, &ports);
	return has_port(ports.port, ports.count, port);
}

bool hf_listeners_find(uint32_t family, uint16_t port, struct hf_address *address)
{
	for (uint32_t i = 0; i < sizeof(protocols) / sizeof(protocols[0]); i++) {
		HF_AUTO_FCLOSE FILE *file = fopen(protocols[i].files[family == 6], "re");
		struct hf_proc_socket s;

		while (hf_proc_socket_next(file, &s)) {
			*address = s.local;
			if (s.state == protocols[i].state && s.port == port &&
			    !hf_address_is_wildcard(address))
				return true;
		}
	}
	return false;
}

/* For a listening socket, /proc/net/tcp shows the length of the accept queue in place of the
 * receive queue. */
void hf_backlog_read(struct hf_backlog *b, const struct hf_prefix *vips, FILE *file)
{
	struct hf_proc_socket s;

	while (hf_proc_socket_next(file, &s)) {
		if (s.state == TCP_LISTEN && s.queued > b->unaccepted &&
		    (hf_address_is_wildcard(&s.local) || hf_prefix_contains(vips, &s.local))) {
			b->unaccepted = s.queued;
			b->port = s.port;
		}
		if (s.state == TCP_SYN_RECV && s.retransmits && hf_prefix_contains(vips, &s.local))
			b->unconfirmed++;
	}
}

struct hf_backlog hf_backlog_find(const struct hf_prefix *vips)
{
	struct hf_backlog backlog = { 0 };

	for (int i = 0; i < 2; i++) {
		HF_AUTO_FCLOSE FILE *file = fopen(protocols[0].files[i], "re");

		hf_backlog_read(&backlog, vips, file);
	}
	return backlog;
}
