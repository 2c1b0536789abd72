// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/changes/ipvs_connections.h"

#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define FIELD_SIZE 64 /* longer than any address with its port */

static bool is_heading(const char *line)
{
	return !line[0] || strncmp(line, "IPVS connection entries", 23) == 0 ||
	       strncasecmp(line, "pro ", 4) == 0;
}

/* Whether the entry is not a connection but a persistence template, which IPVS lists with client
 * port 0. */
static bool is_template(const char *client)
{
	size_t length = strlen(client);

	return length > 2 && strcmp(client + length - 2, ":0") == 0;
}

/* Converts an address and port as the kernel writes them: IPv4 and ports are hexadecimal. */
static bool convert_endpoint(const char *address, unsigned int port, char out[FIELD_SIZE])
{
	char *end;
	const unsigned long number = strtoul(address, &end, 16);

	if (strchr(address, ':'))
		return snprintf(out, FIELD_SIZE, "[%.45s]:%u", address, port) < FIELD_SIZE;
	snprintf(out, FIELD_SIZE, "%lu.%lu.%lu.%lu:%u", number >> 24 & 255, number >> 16 & 255,
		 number >> 8 & 255, number & 255, port);
	return end == address + 8 && !*end;
}

/* Splits a line in the format of /proc/net/ip_vs_conn:
 * Pro FromIP   FPrt ToIP     TPrt DestIP   DPrt State       Expires
 * TCP C6336407 CC78 CB00710A 0050 C0000265 0050 ESTABLISHED     897 */
static bool split_kernel_line(const char *line, char *protocol, char *state, char *client,
			      char *vip, char *backend)
{
	char address[3][FIELD_SIZE];
	unsigned int port[3];

	return sscanf(line, "%63s %63s %4x %63s %4x %63s %4x %63s", protocol, address[0], &port[0],
		      address[1], &port[1], address[2], &port[2], state) == 8 &&
	       convert_endpoint(address[0], port[0], client) &&
	       convert_endpoint(address[1], port[1], vip) &&
	       convert_endpoint(address[2], port[2], backend);
}

/* Parses a line of /proc/net/ip_vs_conn, or one of `ipvsadm -Lnc`, such as:
 * pro expire state       source             virtual            destination
 * TCP 14:57  ESTABLISHED 198.51.100.7:52344 203.0.113.10:80    192.0.2.101:80 */
enum hf_ipvs_line hf_ipvs_parse_line(const char *line, struct hf_ipvs_connection *c)
{
	char protocol[FIELD_SIZE], state[FIELD_SIZE], client[FIELD_SIZE], vip[FIELD_SIZE],
		backend[FIELD_SIZE];
	uint16_t port;
	bool is_tcp;

	if (is_heading(line))
		return HF_IPVS_OTHER;
	if (!split_kernel_line(line, protocol, state, client, vip, backend) &&
	    sscanf(line, "%63s %*63s %63s %63s %63s %63s", protocol, state, client, vip, backend) !=
		    5)
		return HF_IPVS_INVALID;
	is_tcp = strcmp(protocol, "TCP") == 0;
	if (is_template(client) || (is_tcp && strcmp(state, "ESTABLISHED") != 0) ||
	    (!is_tcp && strcmp(protocol, "UDP") != 0))
		return HF_IPVS_OTHER;
	if (hf_endpoint_parse(client, &c->client, &c->client_port) < 0 ||
	    hf_endpoint_parse(vip, &c->vip, &c->vip_port) < 0 ||
	    hf_endpoint_parse(backend, &c->backend, &port) < 0 || !c->client_port || !c->vip_port ||
	    c->client.family != c->vip.family)
		return HF_IPVS_INVALID;
	c->protocol = is_tcp ? IPPROTO_TCP : IPPROTO_UDP;
	return HF_IPVS_OPEN;
}
