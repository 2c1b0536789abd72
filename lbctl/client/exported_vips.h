/* SPDX-License-Identifier: BSD-2-Clause */
/* Judges by lbbgp's answer which VIPs a node's routers are sent. No I/O. */
#ifndef HF_LBCTL_CLIENT_EXPORTED_VIPS_H
#define HF_LBCTL_CLIENT_EXPORTED_VIPS_H

#include "lbctl/client/cluster.h"
#include "lib/base/format.h"

/* Whether the session has gone down more than once in the last minute. */
bool hf_session_flaps(const Holdfast__SessionState *session);

/* Whether a router takes routes of the VIP's family from the node. */
bool hf_vip_has_session(const Holdfast__BgpState *lbbgp, const Holdfast__VipState *vip);
/* The same, by a session that does not flap. */
bool hf_vip_has_stable_session(const Holdfast__BgpState *lbbgp, const Holdfast__VipState *vip);

/* Whether lbbgp has withdrawn the VIP, but another of BIRD's protocols announces just that prefix.
 */
bool hf_vip_has_other_route(const Holdfast__VipState *vip);
/* Returns the first such VIP, or NULL. `lbbgp` may be NULL. */
const Holdfast__VipState *hf_vips_find_other_route(const Holdfast__BgpState *lbbgp);
/* Says so. The VIP must have an `other_route`. */
#define HF_OTHER_ROUTE_TEXT(vip)                                                                   \
	HF_FORMAT("BIRD still announces %.50s, by its protocol %.64s", (vip)->other_route->prefix, \
		  (vip)->other_route->protocol)

/* Whether the node announces the VIP, drained or not, and a router is sent that. */
bool hf_vip_is_exported(const Holdfast__BgpState *lbbgp, const Holdfast__VipState *vip);
uint32_t hf_vips_count_exported(const Holdfast__BgpState *lbbgp);

#endif
