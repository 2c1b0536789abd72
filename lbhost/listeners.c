// SPDX-License-Identifier: BSD-2-Clause
#include "lbhost/listeners.h"

#include <stdio.h>
#include <string.h>

#include "lbhost/vips.h"

#define PORTS_MOST 64
#define QUIC	   443

/* States in /proc/net of sockets without a peer. */
#define TCP_LISTENS 0x0a
#define UDP_IS_OPEN 0x07

static const struct protocol {
	const char *name, *files[2];
	unsigned int state;
	uint16_t own[8]; /* ports of the host itself: SSH, BGP; DHCP's clients, NTP, BFD, VXLAN */
} protocols[] = {
	{ "TCP", { "/proc/net/tcp", "/proc/net/tcp6" }, TCP_LISTENS, { 22, 179 } },
	{ "UDP",
	  { "/proc/net/udp", "/proc/net/udp6" },
	  UDP_IS_OPEN,
	  { 68, 123, 546, 3784, 4784, 4789, 8472 } },
};

struct ports {
	uint16_t port[PORTS_MOST];
	uint32_t count;
};

static bool is_hosts_own(const struct protocol *p, uint16_t port)
{
	for (uint32_t i = 0; i < sizeof(p->own) / sizeof(p->own[0]); i++)
		if (p->own[i] == port)
			return true;
	return false;
}

static void add_port(void *context, const struct hf_address *address, uint16_t port, bool is_udp)
{
	struct ports *ports = context;

	(void)address;
	(void)is_udp;
	for (uint32_t i = 0; i < ports->count; i++)
		if (ports->port[i] == port)
			return;
	if (ports->count < PORTS_MOST)
		ports->port[ports->count++] = port;
}

/* Reads a line of /proc/net. The address is 0 if the socket listens on all addresses. */
static bool read_listener(const char *line, const struct protocol *p, struct hf_address *address,
			  uint16_t *port)
{
	unsigned int state, number;
	char text[33];

	if (sscanf(line, " %*d: %32[0-9A-F]:%x %*[0-9A-F]:%*x %x", text, &number, &state) != 3 ||
	    state != p->state || !hf_vips_read_hex(text, address))
		return false;
	*port = (uint16_t)number;
	return true;
}

/* A socket on :: may take IPv4, but one on 0.0.0.0 takes no IPv6. */
static void read_listeners(const struct protocol *p, const struct hf_prefix *vips,
			   hf_listener_take take, void *context)
{
	struct hf_address address;
	char line[256];
	uint16_t port;

	for (int i = vips->address.family == 6; i < 2; i++) {
		FILE *file = fopen(p->files[i], "re");

		while (file && fgets(line, sizeof(line), file))
			if (read_listener(line, p, &address, &port) && !is_hosts_own(p, port) &&
			    (hf_vips_is_any(&address) || hf_prefix_contains(vips, &address)))
				take(context, &address, port, p->state == UDP_IS_OPEN);
		if (file)
			fclose(file);
	}
}

void hf_listeners_each(const struct hf_prefix *vips, hf_listener_take take, void *context)
{
	for (uint32_t i = 0; i < sizeof(protocols) / sizeof(protocols[0]); i++)
		read_listeners(&protocols[i], vips, take, context);
}

bool hf_listeners_list(const struct hf_prefix *vips, char *text, size_t size)
{
	struct ports ports = { .count = 0 };
	size_t used = 0;
	bool has_quic = false;

	text[0] = '\0';
	for (uint32_t i = 0; i < sizeof(protocols) / sizeof(protocols[0]); i++) {
		ports.count = 0;
		read_listeners(&protocols[i], vips, add_port, &ports);
		for (uint32_t k = 0; k < ports.count && used + 16 < size; k++) {
			has_quic |= protocols[i].state == UDP_IS_OPEN && ports.port[k] == QUIC;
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
	for (uint32_t k = 0; k < ports.count; k++)
		if (ports.port[k] == port)
			return true;
	return false;
}

bool hf_listeners_find(uint32_t family, uint16_t port, struct hf_address *address)
{
	bool found = false;

	for (uint32_t i = 0; i < sizeof(protocols) / sizeof(protocols[0]) && !found; i++) {
		FILE *file = fopen(protocols[i].files[family == 6], "re");
		char line[256];
		uint16_t other;

		while (file && !found && fgets(line, sizeof(line), file))
			found = read_listener(line, &protocols[i], address, &other) &&
				other == port && !hf_vips_is_any(address);
		if (file)
			fclose(file);
	}
	return found;
}
