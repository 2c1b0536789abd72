/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Finds the path MTU to a backend, by pings that must not be fragmented (RFC 4821, RFC 8899). This
 * is needed because routers do not always report that they drop packets for their size. No I/O: the
 * caller sends the pings that hf_pmtu_search_tick() requests, and passes in what comes back.
 *
 * Each phase sends pings of one size:
 *
 * - FULL: the route's MTU. Answered: the path has no limit. Unanswered: go to SMALL.
 * - SMALL: a size that every path carries. Answered: try the large size once more, and the second
 *   time go to STEP_DOWN. Unanswered: the backend answers no pings, and nothing is known.
 * - STEP_DOWN: the next smaller common MTU. Answered: that is the limit. Unanswered: step down
 *   again.
 * - REPORTED: the size that a router has reported, in any phase. A later router may have a smaller
 *   one, so this size is tested like that of FULL.
 */
#ifndef HF_LBNODE_NETWORK_PMTU_SEARCH_H
#define HF_LBNODE_NETWORK_PMTU_SEARCH_H

#include <stdbool.h>
#include <stdint.h>

#include "lib/base/time.h"

#define HF_PMTU_INTERVAL_MS 60000 /* time between two searches of a path */
/* Time between two searches if there is a reason to search. */
#define HF_PMTU_FAST_INTERVAL_MS 1000

struct hf_pmtu_search {
	enum { HF_PMTU_FULL, HF_PMTU_SMALL, HF_PMTU_STEP_DOWN, HF_PMTU_REPORTED } phase;
	uint16_t size;	      /* size of the pings that are being sent; 0: no search runs */
	uint16_t route_mtu;   /* the route's MTU when the search began */
	uint16_t upper_bound; /* the route's MTU, or the smaller one that a router has reported */
	uint8_t pings_sent;   /* number of pings sent of that size */
	bool has_small_reply; /* a small ping has been answered */
	struct hf_ms sent_at; /* of the ping that awaits its reply; 0: none does */
	struct hf_ms due_at;  /* when the next ping or search is due; 0: at once */
};

/* Returns the size of the ping to send now, or 0. `mtu` is the route's MTU, in bytes. */
uint16_t hf_pmtu_search_tick(struct hf_pmtu_search *search, uint16_t mtu, struct hf_ms now);

/* Handles the reply to a ping of this size. Returns true if there is a new result in *limit: the
 * largest size that is known to get through, or 0 if that is the route's whole MTU. When the search
 * begins to step down, *limit is provisionally the minimum that all paths must carry. The final
 * result follows when the search ends. */
bool hf_pmtu_search_on_reply(struct hf_pmtu_search *search, uint16_t size, struct hf_ms now,
			     uint16_t *limit);

/* Handles a router's "too big" report about a ping of this size. Returns true if the report is
 * accepted. `mtu` is then an upper bound on the path's MTU, and the search continues with that
 * size. */
bool hf_pmtu_search_on_too_big(struct hf_pmtu_search *search, uint16_t size, uint16_t mtu,
			       struct hf_ms now);

/* Makes the last ping not count if this node has dropped a packet since then. That may have been
 * the ping or its reply. */
void hf_pmtu_search_discount_ping(struct hf_pmtu_search *search, struct hf_ms own_loss_at);

/* Starts a search now, if the last one ended at least `idle_ms` ago. */
void hf_pmtu_search_start_if_idle(struct hf_pmtu_search *search, uint32_t idle_ms,
				  struct hf_ms now);

#endif
