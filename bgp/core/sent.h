/* SPDX-License-Identifier: BSD-2-Clause */
/* Which VIPs routers are sent, by the last look at BIRD. That may be less than lbbgp announces: a
 * session may be down, a filter may reject a VIP, or BIRD may not have loaded it. No I/O. */
#ifndef HF_BGP_SENT_H
#define HF_BGP_SENT_H

#include "bgp/core/announce.h"
#include "bgp/core/bird_poll.h"

/* Sets `is_unheard`, `is_filtered` and `was_accepted` of all VIPs, and `is_disabled`. */
void hf_sent_update(struct hf_announcer *announcer, const struct hf_bird_poll *poll,
		    struct hf_ms now);

/* A removed service's VIP stays announced for its connections. But if it has exceeded a router's
 * prefix limit from the start, it has none, and would keep the session down after a rollback. This
 * takes such VIPs out of a lease, and returns how many are left. */
uint32_t hf_sent_shed(struct hf_announcer *announcer, const struct hf_bird_poll *poll,
		      struct hf_lease_vip *vips, uint32_t count);

/* Whether a router takes routes of a family in which this node has VIPs, or it has none. */
bool hf_has_accepting_router(const struct hf_announcer *announcer, const struct hf_bird_poll *poll);

/* Whether the VIP is announced, but is known to reach no router. */
bool hf_vip_is_unsent(const struct hf_vip *vip, const struct hf_bird_poll *poll);

/* Returns a route of another protocol by which routers still reach a VIP that lbbgp has withdrawn,
 * or NULL. */
const struct hf_other_route *hf_find_other_route(const struct hf_vip *vip,
						 const struct hf_bird_poll *poll);

/* Whether a router restarts gracefully. It uses its old routes, and hears of no withdrawal. */
bool hf_has_restarting_router(const struct hf_bird_poll *poll);

#endif
