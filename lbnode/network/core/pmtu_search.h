/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Finds out how large packets may be on the path to a backend, by pings that must not be fragmented
 * (RFC 4821, RFC 8899). This is needed because routers do not always report that they drop packets
 * for their size. Reports about a ping are trusted, since nobody else can quote it. No I/O.
 *
 *             unanswered               answered                 answered
 *      FULL -------------> SMALL ----------------> SMALLER ---------------> a limit is known
 *       | answered           | unanswered            | unanswered: the next smaller size
 *       v                    v
 *    no limit         the backend answers no pings: nothing else is known
 *
 *      any: a router names a size -----> a limit is known; TOLD: a later router may be narrower
 *      TOLD -- unanswered --> SMALL
 */
#ifndef HF_LBNODE_NETWORK_PMTU_SEARCH_H
#define HF_LBNODE_NETWORK_PMTU_SEARCH_H

#include <stdbool.h>
#include <stdint.h>

#include "lib/base/time.h"

#define HF_PMTU_INTERVAL_MS	 60000 /* between two looks at a path */
#define HF_PMTU_FAST_INTERVAL_MS 1000  /* the same if there is a reason to search */

struct hf_pmtu_search {
	enum { HF_PMTU_FULL, HF_PMTU_SMALL, HF_PMTU_STEP_DOWN, HF_PMTU_REPORTED } phase;
	uint16_t size;	      /* of the pings that are being sent; 0: none are */
	uint16_t route_mtu;   /* the route's, when the search began */
	uint16_t upper_bound; /* the largest size that may get through, or that is needed */
	uint8_t tries;	      /* how many were sent of that size */
	bool has_small_reply; /* a small ping has been answered */
	struct hf_ms due_at;  /* when something is due; 0: at once */
};

/* Returns the size of the packet to send now, or 0. `mtu`: what the route says, in bytes. */
uint16_t hf_pmtu_search_tick(struct hf_pmtu_search *search, uint16_t mtu, struct hf_ms now);

/* Takes an answer to a packet of this size. True: *limit is the largest size that is known to get
 * through, or 0 if that is the whole MTU. It begins with the least that paths must take, and rises
 * when the search is over. */
bool hf_pmtu_search_on_reply(struct hf_pmtu_search *search, uint16_t size, struct hf_ms now,
			     uint16_t *limit);

/* Takes a router's report about a packet of this size. True: `mtu` is the largest that may get
 * through, and the search goes on from there. */
bool hf_pmtu_search_on_too_big(struct hf_pmtu_search *search, uint16_t size, uint16_t mtu,
			       struct hf_ms now);

/* Begins a search now if the last one ended at least `rest_ms` ago. */
void hf_pmtu_search_start_if_idle(struct hf_pmtu_search *search, uint32_t idle_ms,
				  struct hf_ms now);

#endif
