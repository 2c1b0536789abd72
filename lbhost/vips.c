// SPDX-License-Identifier: BSD-2-Clause
#include "lbhost/vips.h"

#include <net/if.h>
#include <netinet/in.h>
#include <stdio.h>
#include <string.h>

#include "lib/next_hop.h"
#include "lib/subnet.h"

#define LISTENS	  0x0a /* of /proc/net/tcp */
#define TIME_WAIT 0x06

bool hf_vip_read(const struct ifaddrs *a, struct hf_address *vip)
{
	return (a->ifa_flags & IFF_LOOPBACK) && hf_subnet_address(a->ifa_addr, vip) &&
	       hf_address_is_routable(vip);
}

const struct hf_address *hf_vips_client(uint32_t family)
{
	static struct hf_address address[2];

	hf_address_parse(family == 4 ? "192.0.0.8" : "3fff:ffff::1", &address[family == 6]);
	return &address[family == 6];
}

static bool is_own(const struct ifaddrs *list, const struct hf_address *address)
{
	struct hf_address own;

	for (const struct ifaddrs *a = list; a; a = a->ifa_next)
		if (hf_subnet_address(a->ifa_addr, &own) && hf_address_equal(&own, address))
			return true;
	return false;
}

/* A local address that no interface has is local by a route, as VIPs are with --set-up. */
static bool is_vip_in(const struct ifaddrs *list, const struct hf_address *address)
{
	struct hf_address vip;

	for (const struct ifaddrs *a = list; a; a = a->ifa_next)
		if (hf_vip_read(a, &vip) && hf_address_equal(&vip, address))
			return true;
	return hf_address_is_routable(address) && !is_own(list, address);
}

bool hf_address_is_here(const struct hf_address *address)
{
	struct ifaddrs *list = NULL;
	bool found;

	if (getifaddrs(&list) < 0)
		return true;
	found = is_own(list, address);
	freeifaddrs(list);
	return found;
}

struct hf_address hf_vips_sample(const struct hf_prefix *vips)
{
	return hf_prefix_address(vips, hf_prefix_is_host(vips) ? 0 : 1);
}

bool hf_vips_are_here(const struct hf_prefix *vips)
{
	const struct hf_address one = hf_vips_sample(vips);
	struct hf_next_hop hop;

	return hf_next_hop_find(&one, NULL, &hop) == 0 && hop.is_local;
}

bool hf_vips_read_hex(const char *text, struct hf_address *address)
{
	unsigned int w[4];
	int words = sscanf(text, "%8x%8x%8x%8x", &w[0], &w[1], &w[2], &w[3]);

	*address = (struct hf_address){ .family = 4 };
	if (words == 1 || (words == 4 && !w[0] && !w[1] && w[2] == htonl(0xffff))) { /* of IPv4 */
		address->word[0] = w[words - 1];
	} else if (words == 4) {
		address->family = 6;
		memcpy(address->word, w, sizeof(w));
	}
	return words == 1 || words == 4;
}

bool hf_vips_is_any(const struct hf_address *a)
{
	return !(a->word[0] | a->word[1] | a->word[2] | a->word[3]);
}

/* Reads the two addresses in a line of /proc/net/tcp or tcp6. Returns false if it is not an open
 * connection. */
static bool read_connection(const char *line, struct hf_address *own, struct hf_address *peer)
{
	char ends[2][33];
	unsigned int state;

	return sscanf(line, " %*d: %32[0-9A-F]:%*x %32[0-9A-F]:%*x %x", ends[0], ends[1], &state) ==
		       3 &&
	       state != LISTENS && state != TIME_WAIT && hf_vips_read_hex(ends[0], own) &&
	       hf_vips_read_hex(ends[1], peer);
}

/* Finds a client of the VIPs, or of any VIP if that is NULL. `list` has the host's addresses. */
static bool find_client_in(const struct ifaddrs *list, const struct hf_prefix *vips,
			   struct hf_address *peer)
{
	static const char *const files[] = { "/proc/net/tcp", "/proc/net/tcp6" };
	struct hf_address own;
	char line[256];
	bool found = false;

	for (int i = 0; i < 2; i++) {
		FILE *file = fopen(files[i], "re");

		while (file && !found && fgets(line, sizeof(line), file))
			found = read_connection(line, &own, peer) && !is_own(list, peer) &&
				(vips ? hf_prefix_contains(vips, &own) &&
						 !hf_prefix_contains(vips, peer)
				      : is_vip_in(list, &own));
		if (file)
			fclose(file);
	}
	return found;
}

bool hf_vips_find_client(const struct hf_prefix *vips, struct hf_address *client)
{
	struct ifaddrs *list = NULL;
	bool found;

	if (getifaddrs(&list) < 0)
		return !vips;
	found = find_client_in(list, vips, client);
	freeifaddrs(list);
	return found;
}

bool hf_vips_have_connections(void)
{
	struct hf_address client;

	return hf_vips_find_client(NULL, &client);
}
