/* SPDX-License-Identifier: BSD-2-Clause */
/* Asks the kernel where it sends packets for an address, for programs that need this now and then;
 * lbnode follows all changes (lbnode/routes). */
#ifndef HF_NEXT_HOP_H
#define HF_NEXT_HOP_H

#include <net/if.h>
#include <stdbool.h>

#include "lib/address.h"

struct hf_next_hop {
	bool is_local; /* the address is this machine's own */
	char interface[IF_NAMESIZE];
	struct hf_address gateway; /* its family is 0: the address is on the interface's segment */
	uint32_t mtu;		   /* the route's own, or that of the interface */
};

/* `from`: the source address, one of this machine's, because routing rules may depend on it; or
 * NULL. Returns 0; -ENETUNREACH: there is no route; or another negative errno. */
int hf_next_hop_find(const struct hf_address *to, const struct hf_address *from,
		     struct hf_next_hop *hop);

/* Whether the address is this machine's own, be it only by a route. */
bool hf_next_hop_is_local(const struct hf_address *address);

/* Calls `take` for each interface of the route to an address: several for a multipath route, none
 * if there is no route. */
void hf_next_hop_interfaces(const struct hf_address *to,
			    void (*take)(void *context, const char *interface), void *context);

#endif
