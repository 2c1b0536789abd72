/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Makes VIPs local by a route, without an address on any interface: `ip route add local PREFIX dev
 * lo`. So the kernel never chooses a VIP as the source of the host's own connections, and never
 * answers IPv6 neighbour solicitations for one.
 */
#ifndef HF_LBHOST_LOCAL_ROUTE_H
#define HF_LBHOST_LOCAL_ROUTE_H

#include <linux/netlink.h>
#include <stdbool.h>

#include "lib/net/address.h"

/*
 * Until the first rule is added, Linux keeps local routes with the others (fib_unmerge()). Then an
 * IPv4 route with a longer prefix counts more than the VIPs' local one, and packets for them leave
 * this host. Hosts that speak BGP learn such routes from their routers.
 */

/* Whether the kernel's message has a route that may do so. If so, its prefix goes to *route. */
bool hf_local_route_may_hide(const struct hf_prefix *vips, const struct nlmsghdr *message,
			     struct hf_prefix *route);
/* Whether there is a route that does so, which goes to *route. */
bool hf_local_route_is_hidden(const struct hf_prefix *vips, struct hf_prefix *route);

/* Whether a prefix of IPv4 has a local route, hidden or not. */
bool hf_local_route_exists(const struct hf_prefix *vips);

#endif
