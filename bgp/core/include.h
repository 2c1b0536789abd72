/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The text of the file that BIRD's configuration includes. It defines two static protocols,
 * holdfast4 and holdfast6, with a route for each VIP that is announced. Aggregates have two more.
 * No I/O.
 *
 * The routes lead to a network device that the kernel removes when no process holds it any more
 * (bgp/device.h). Their BGP attributes are set in the routes themselves, not in an export filter:
 * if only a filter changed, BIRD would not send the routes again.
 *
 *  - While drained: the community GRACEFUL_SHUTDOWN (RFC 8326), and what the configuration adds.
 *  - The node's weight, for unequal-cost multipath: as a link-bandwidth extended community (RFC
 *    10005), and, for routers that don't know that, as the large community LOCAL_AS:1:WEIGHT. The
 *    former is of the transitive type, because BIRD removes the other type towards another AS.
 *
 *  - With virtual next hops there is a route for each of them (`add paths` sends them all), and no
 *    weight: nodes hold as many next hops as their weights say.
 *
 * The bandwidth is HF_BANDWIDTH_UNIT bytes a second for each unit of weight. Routers compare
 * bandwidths, so any unit will do. With this one the largest weight stays below 2^32, where FRR 8.4
 * wraps.
 */
#ifndef HF_BGP_INCLUDE_H
#define HF_BGP_INCLUDE_H

#include "bgp/core/announce.h"
#include "lib/config/config.h"

#define HF_BIRD_STATIC	   "holdfast" /* the name of the protocols, before 4 or 6 */
#define HF_BIRD_AGGREGATES HF_BIRD_STATIC "_aggregates"
#define HF_BANDWIDTH_UNIT  10000

/* Returns the whole text, which the caller must free, or NULL if there is no memory. Sets *count to
 * the number of VIPs in it. */
char *hf_include_generate(const struct hf_config *config, const struct hf_announcer *announcer,
			  uint32_t *count);

/* Finds the next route to a VIP in the text of an include file, and moves *text past it. Ignores
 * all other lines. Returns false at the end. */
bool hf_include_next_route(const char **text, struct hf_prefix *vip, bool *draining);

#endif
