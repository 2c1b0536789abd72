// SPDX-License-Identifier: BSD-2-Clause
#include "integration/load/sources.h"

#include <ifaddrs.h>
#include <net/if.h>

void sources_find(struct sources *s)
{
	struct ifaddrs *list, *a;

	if (getifaddrs(&list) < 0)
		return;
	for (a = list; a; a = a->ifa_next) {
		const struct sockaddr_in *v4 = (const struct sockaddr_in *)a->ifa_addr;
		const struct sockaddr_in6 *v6 = (const struct sockaddr_in6 *)a->ifa_addr;

		/* Addresses for services stand on the loopback device; those of the links are the
		 * routers' business. */
		if (!v4 || !(a->ifa_flags & IFF_LOOPBACK))
			continue;
		if (v4->sin_family == AF_INET && ntohl(v4->sin_addr.s_addr) >> 24 != 127 &&
		    s->v4_count < SOURCES_MAX)
			s->v4[s->v4_count++] = *v4;
		else if (v6->sin6_family == AF_INET6 && !IN6_IS_ADDR_LOOPBACK(&v6->sin6_addr) &&
			 s->v6_count < SOURCES_MAX)
			s->v6[s->v6_count++] = *v6;
	}
	freeifaddrs(list);
}

struct sockaddr_storage sources_pick(const struct sources *s, int family, uint16_t first_port,
				     uint32_t i)
{
	uint32_t count = family == AF_INET ? s->v4_count : s->v6_count;
	uint16_t port = htons(first_port ? first_port + i / (count ? count : 1) : 0);
	union {
		struct sockaddr_storage any;
		struct sockaddr_in v4;
		struct sockaddr_in6 v6;
	} source = { .any = { .ss_family = family } };

	if (family == AF_INET) {
		if (count)
			source.v4 = s->v4[i % count];
		source.v4.sin_port = port;
	} else {
		if (count)
			source.v6 = s->v6[i % count];
		source.v6.sin6_port = port;
	}
	return source.any;
}
