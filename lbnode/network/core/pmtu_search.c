// SPDX-License-Identifier: BSD-2-Clause
/*
 * The state machine that finds the path MTU to one backend. A search sends pings that must not be
 * fragmented, of one size in each phase:
 *
 * - FULL: the route's MTU. A reply means that the path has no lower limit.
 * - REPORTED: the MTU that a router has reported in a "too big" error.
 * - SMALL: follows if one of those two gets no reply, and tests whether the backend answers pings
 *   at all. After the first small reply the large size is tried once more, and after the second the
 *   search steps down.
 * - STEP_DOWN: the common MTUs below `upper_bound`, until one gets a reply.
 *
 * hf_pmtu_search_tick() handles the timeouts, and hf_pmtu_search_on_reply() the replies.
 */
#include "lbnode/network/core/pmtu_search.h"

#include <stddef.h>

#define REPLY_TIMEOUT_MS 500
#define PINGS_PER_SIZE	 3
#define SMALL_SIZE	 100  /* bytes; every path carries this size */
#define MIN_PATH_MTU	 1332 /* bytes; every path must carry this size (path_mtu.h) */

/* MTUs that are common in real networks, including those with tunnels or encryption of their own
 * (RFC 1191 section 7.1 has such a table). */
static const uint16_t common_mtus[] = { 8000, 4352, 2000, 1500, 1492, 1480, 1472, 1460,	       1448,
					1440, 1428, 1420, 1400, 1380, 1360, 1340, MIN_PATH_MTU };

/* Returns the largest common MTU below `size`, or 0 if there is none. */
static uint16_t next_smaller_mtu(uint16_t size)
{
	for (size_t i = 0; i < sizeof(common_mtus) / sizeof(common_mtus[0]); i++)
		if (common_mtus[i] < size)
			return common_mtus[i];
	return 0;
}

static void finish_search(struct hf_pmtu_search *search, struct hf_ms now)
{
	*search = (struct hf_pmtu_search){ .due_at = HF_MS(now.ms + HF_PMTU_INTERVAL_MS) };
}

static void try_size(struct hf_pmtu_search *search, int phase, uint16_t size)
{
	search->phase = phase;
	search->size = size;
	search->pings_sent = 0;
	search->sent_at.ms = 0;
}

/*
 * Starts a search or handles a ping's timeout, if either is due. Returns the size of the ping to
 * send now, or 0. `mtu` is the route's MTU.
 *
 * In the phases FULL and REPORTED, small pings test the backend before a size is given up. So the
 * size gets its PINGS_PER_SIZE pings in two parts: all but one, and the last after the first small
 * reply.
 */
uint16_t hf_pmtu_search_tick(struct hf_pmtu_search *search, uint16_t mtu, struct hf_ms now)
{
	if (now.ms < search->due_at.ms || !mtu)
		return 0;
	/* Start a search if none runs. Also start over if the route's MTU has changed, since pings
	 * that were lost meanwhile say nothing about the path. */
	if (!search->size || search->route_mtu != mtu) {
		search->route_mtu = search->upper_bound = mtu;
		search->has_small_reply = false;
		try_size(search, HF_PMTU_FULL, mtu);
	} else if (search->pings_sent == (search->has_small_reply ? 1 : PINGS_PER_SIZE - 1) &&
		   (search->phase == HF_PMTU_FULL || search->phase == HF_PMTU_REPORTED)) {
		try_size(search, HF_PMTU_SMALL, SMALL_SIZE);
	} else if (search->pings_sent == PINGS_PER_SIZE) {
		/* Step further down. If not even small pings are answered, give up: a size of 0
		 * ends the search. */
		try_size(search, search->phase,
			 search->phase == HF_PMTU_STEP_DOWN ? next_smaller_mtu(search->size) : 0);
	}
	if (!search->size) {
		finish_search(search, now);
		return 0;
	}
	search->pings_sent++;
	search->sent_at = now;
	search->due_at.ms = now.ms + REPLY_TIMEOUT_MS;
	return search->size;
}

/* Returns true if the reply gives a new result in *limit: the largest size known to get through, or
 * 0 for the route's whole MTU. */
bool hf_pmtu_search_on_reply(struct hf_pmtu_search *search, uint16_t size, struct hf_ms now,
			     uint16_t *limit)
{
	if (!search->size || size != search->size)
		return false;
	/* The first small reply. The large pings may have been lost only because the backend was
	 * down until now, so try their size once more. */
	if (search->phase == HF_PMTU_SMALL && !search->has_small_reply) {
		try_size(search,
			 search->upper_bound == search->route_mtu ? HF_PMTU_FULL : HF_PMTU_REPORTED,
			 search->upper_bound);
		search->has_small_reply = true;
		search->due_at = now;
		return false;
	}
	/* The second small reply: large pings are really lost. Step down, and meanwhile report the
	 * minimum as the limit. */
	if (search->phase == HF_PMTU_SMALL) {
		try_size(search, HF_PMTU_STEP_DOWN, next_smaller_mtu(search->upper_bound));
		search->due_at = now;
		*limit = MIN_PATH_MTU;
		return search->upper_bound > MIN_PATH_MTU;
	}
	/* A large ping has got through, which ends the search. */
	*limit = search->phase == HF_PMTU_FULL ? 0 : size;
	finish_search(search, now);
	return true;
}

/* Continues with the MTU that a router has reported. Returns false if the report is not about the
 * current ping, or gives no smaller size. */
bool hf_pmtu_search_on_too_big(struct hf_pmtu_search *search, uint16_t size, uint16_t mtu,
			       struct hf_ms now)
{
	if (!search->size || size != search->size || mtu >= size)
		return false;
	search->upper_bound = mtu;
	try_size(search, HF_PMTU_REPORTED, mtu);
	search->due_at = now;
	return true;
}

void hf_pmtu_search_discount_ping(struct hf_pmtu_search *search, struct hf_ms own_loss_at)
{
	if (!search->sent_at.ms || own_loss_at.ms < search->sent_at.ms)
		return;
	search->pings_sent--;
	search->sent_at.ms = 0;
}

/* Makes a search due now if the last one ended at least `idle_ms` ago. That end was
 * HF_PMTU_INTERVAL_MS before `due_at`. */
void hf_pmtu_search_start_if_idle(struct hf_pmtu_search *search, uint32_t idle_ms, struct hf_ms now)
{
	if (!search->size && search->due_at.ms - now.ms <= HF_PMTU_INTERVAL_MS - (int64_t)idle_ms)
		search->due_at = now;
}
