/* SPDX-License-Identifier: BSD-2-Clause */
/* Determines from lbbgp's status which VIPs a node exports to its routers. No I/O. */
#ifndef HF_LBCTL_CLIENT_EXPORTED_VIPS_H
#define HF_LBCTL_CLIENT_EXPORTED_VIPS_H

#include "lbctl/client/cluster.h"
#include "lib/base/format.h"

/* Whether the session has gone down more than once in the last minute. */
bool hf_session_flaps(const Holdfast__SessionState *session);

/* Whether the node has a BGP session that carries the VIP's address family. */
bool hf_vip_has_session(const Holdfast__BgpState *lbbgp, const Holdfast__VipState *vip);
/* Like hf_vip_has_session(), but the session must not be flapping. */
bool hf_vip_has_stable_session(const Holdfast__BgpState *lbbgp, const Holdfast__VipState *vip);

/* Whether lbbgp has withdrawn the VIP, but another of BIRD's protocols announces exactly its
 * prefix. */
bool hf_vip_has_other_route(const Holdfast__VipState *vip);
/* Returns the first VIP for which hf_vip_has_other_route() is true, or NULL. `lbbgp` may be
 * NULL. */
const Holdfast__VipState *hf_vips_find_other_route(const Holdfast__BgpState *lbbgp);
/* Formats a message about the VIP's `other_route`, which must be set. */
#define HF_OTHER_ROUTE_TEXT(vip)                                                                   \
	HF_FORMAT("BIRD still announces %.50s, by its protocol %.64s", (vip)->other_route->prefix, \
		  (vip)->other_route->protocol)

/* Whether the node announces the VIP, drained or not, and the route is exported to a router. */
bool hf_vip_is_exported(const Holdfast__BgpState *lbbgp, const Holdfast__VipState *vip);
uint32_t hf_vips_count_exported(const Holdfast__BgpState *lbbgp);

#endif
