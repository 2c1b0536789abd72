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
 * Until the first policy rule is added, Linux keeps local routes in one table with the others
 * (fib_unmerge()). An IPv4 route with a longer prefix then hides the VIPs' local route, and packets
 * for the VIPs leave this host. Hosts that speak BGP learn such routes from their routers.
 */

/* Whether the netlink message adds a route that may hide the VIPs' local route. If so, its prefix
 * is written to *route. */
bool hf_local_route_may_hide(const struct hf_prefix *vips, const struct nlmsghdr *message,
			     struct hf_prefix *route);
/* Whether a route hides the VIPs' local route. If so, its prefix is written to *route. */
bool hf_local_route_is_hidden(const struct hf_prefix *vips, struct hf_prefix *route);

/* Whether a prefix of IPv4 has a local route, hidden or not. */
bool hf_local_route_exists(const struct hf_prefix *vips);

#endif
