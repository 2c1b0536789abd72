/* SPDX-License-Identifier: BSD-2-Clause */
/* The routes that BIRD sends to routers, but that are not lbbgp's. Such a route that leads to a VIP
 * keeps attracting its packets when lbbgp withdraws it. No I/O. */
#ifndef HF_BGP_OTHER_ROUTES_H
#define HF_BGP_OTHER_ROUTES_H

#include "bgp/core/protocols.h"
#include "lib/net/address.h"

#define HF_OTHER_ROUTES_MAX 16384 /* further routes are ignored */

struct hf_other_route {
	struct hf_prefix prefix;
	char protocol[HF_PROTOCOL_NAME_SIZE];
};

/* A growing array of routes. Initialize it to zero. */
struct hf_other_routes {
	struct hf_other_route *list;
	uint32_t count;
};

void hf_other_routes_free(struct hf_other_routes *routes);

/* Appends a route. Silently drops it if the list is full or memory runs out. */
void hf_other_routes_add(struct hf_other_routes *routes, const struct hf_prefix *prefix,
			 const char *protocol);
/* Sorts the list for hf_other_routes_find() and removes duplicate prefixes. Call it after each
 * batch of additions. */
void hf_other_routes_sort(struct hf_other_routes *routes);

/* Returns the longest route that covers the VIP, or NULL. */
const struct hf_other_route *hf_other_routes_find(const struct hf_other_routes *routes,
						  const struct hf_prefix *vip);

#endif
