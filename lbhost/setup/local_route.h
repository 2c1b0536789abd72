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

/* Whether the netlink message adds an IPv4 route inside `vips` with a longer prefix, which may
 * override ("hide") their local route. If so, its prefix is written to *route. */
bool hf_local_route_may_hide(const struct hf_prefix *vips, const struct nlmsghdr *message,
			     struct hf_prefix *route);
/* Whether a more specific route overrides the VIPs' local route, so that their packets leave this
 * host. If so, its prefix is written to *route. */
bool hf_local_route_is_hidden(const struct hf_prefix *vips, struct hf_prefix *route);

/* Whether this IPv4 prefix has a local route, even if a more specific route overrides it. */
bool hf_local_route_exists(const struct hf_prefix *vips);

#endif
