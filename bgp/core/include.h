/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The text of the file that BIRD's configuration includes. It defines two static protocols,
 * holdfast4 and holdfast6, with a route for each VIP that is announced. No I/O.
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

#define HF_BIRD_STATIC	  "holdfast" /* the name of the protocols, before 4 or 6 */
#define HF_BANDWIDTH_UNIT 10000

struct hf_include_style {
	const char *node;   /* its name, for people who read the file */
	const char *device; /* that the routes lead to */
	uint32_t local_as;
	uint32_t weight; /* 0: the routes have none */
	uint32_t drain_prepend;
	int64_t drain_med; /* -1: none */
	struct hf_config_steady steady;
};

/* Returns the whole text, the caller's to free, or NULL if there is no memory. *count becomes the
 * number of VIPs in it. */
char *hf_include_write(const struct hf_include_style *style, const struct hf_announcer *announcer,
		       uint32_t *count);

/* Calls `take` for each route to a VIP that such a text has, and ignores all other lines. */
void hf_include_read(const char *text,
		     void (*take)(void *context, const struct hf_prefix *vip, bool draining),
		     void *context);

#endif
