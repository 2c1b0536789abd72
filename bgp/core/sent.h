/* SPDX-License-Identifier: BSD-2-Clause */
/* Works out which VIPs BIRD sends to routers, from the last poll of BIRD. These may be fewer than
 * lbbgp announces: a session may be down, a filter may reject a VIP, or BIRD may not have loaded
 * it. No I/O. */
#ifndef HF_BGP_SENT_H
#define HF_BGP_SENT_H

#include "bgp/core/announce.h"
#include "bgp/core/bird_poll.h"

/* Sets `has_no_router`, `is_filtered` and `was_accepted` of all VIPs, and the announcer's
 * `is_disabled`. */
void hf_sent_update(struct hf_announcer *announcer, const struct hf_bird_poll *poll,
		    struct hf_ms now);

/* Removes from `vips` those VIPs of removed services that hold a session above a router's prefix
 * limit. Returns how many VIPs are left. A removed service's VIP normally stays announced for its
 * open connections, but a VIP that no router ever accepted has none. */
uint32_t hf_sent_shed(struct hf_announcer *announcer, const struct hf_bird_poll *poll,
		      struct hf_lease_vip *vips, uint32_t count);

/* Returns true if a router accepts routes of a family in which this node has VIPs, or if the node
 * has no VIPs. */
bool hf_has_accepting_router(const struct hf_announcer *announcer, const struct hf_bird_poll *poll);

/* Whether the VIP is announced, but is known to reach no router. */
bool hf_vip_is_unsent(const struct hf_vip *vip, const struct hf_bird_poll *poll);

/* Returns a route of another protocol by which routers still reach a VIP that lbbgp has withdrawn,
 * or NULL. */
const struct hf_other_route *hf_find_other_route(const struct hf_vip *vip,
						 const struct hf_bird_poll *poll);

/* Returns whether a router is in a graceful restart. Such a router uses its old routes and receives
 * no withdrawals. */
bool hf_has_restarting_router(const struct hf_bird_poll *poll);

#endif
