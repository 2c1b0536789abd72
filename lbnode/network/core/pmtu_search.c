// SPDX-License-Identifier: BSD-2-Clause
/* The state machine that finds the path MTU to one backend by pings. It tries the route's full MTU
 * first. If that gets no reply, it checks with a small ping that the backend answers at all, and
 * then steps down through common MTUs. pmtu_search.h lists the phases. */
#include "lbnode/network/core/pmtu_search.h"

#include <stddef.h>

#define REPLY_TIMEOUT_MS 500
#define TRIES		 3
#define SMALL_SIZE	 100  /* bytes; every path carries this size */
#define MIN_PATH_MTU	 1332 /* bytes; every path must carry this size (path_mtu.h) */

/* MTUs that are common in real networks, which may use tunnels and encryption of their own (RFC
 * 1191 section 7.1 has such a table). The last one is the minimum of path_mtu.h. */
static const uint16_t common_mtus[] = { 8000, 4352, 2000, 1500, 1492, 1480, 1472, 1460,	       1448,
					1440, 1428, 1420, 1400, 1380, 1360, 1340, MIN_PATH_MTU };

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
	search->tries = 0;
}

uint16_t hf_pmtu_search_tick(struct hf_pmtu_search *search, uint16_t mtu, struct hf_ms now)
{
	if (now.ms < search->due_at.ms || !mtu)
		return 0;
	/* Start over if the route's MTU has changed: pings that were lost meanwhile say nothing
	 * about the path. */
	if (!search->size || search->route_mtu != mtu) {
		search->route_mtu = search->upper_bound = mtu;
		search->has_small_reply = false;
		try_size(search, HF_PMTU_FULL, mtu);
	} else if (search->tries == (search->has_small_reply ? 1 : TRIES - 1) &&
		   (search->phase == HF_PMTU_FULL || search->phase == HF_PMTU_REPORTED)) {
		try_size(search, HF_PMTU_SMALL, SMALL_SIZE);
	} else if (search->tries == TRIES) {
		try_size(search, search->phase,
			 search->phase == HF_PMTU_STEP_DOWN ? next_smaller_mtu(search->size) : 0);
	}
	if (!search->size) {
		finish_search(search, now);
		return 0;
	}
	search->tries++;
	search->due_at.ms = now.ms + REPLY_TIMEOUT_MS;
	return search->size;
}

bool hf_pmtu_search_on_reply(struct hf_pmtu_search *search, uint16_t size, struct hf_ms now,
			     uint16_t *limit)
{
	if (!search->size || size != search->size)
		return false;
	/* The backend may have been down until now, so try the large ping once more. */
	if (search->phase == HF_PMTU_SMALL && !search->has_small_reply) {
		try_size(search,
			 search->upper_bound == search->route_mtu ? HF_PMTU_FULL : HF_PMTU_REPORTED,
			 search->upper_bound);
		search->has_small_reply = true;
		search->due_at = now;
		return false;
	}
	if (search->phase == HF_PMTU_SMALL) {
		try_size(search, HF_PMTU_STEP_DOWN, next_smaller_mtu(search->upper_bound));
		search->due_at = now;
		*limit = MIN_PATH_MTU;
		return search->upper_bound > MIN_PATH_MTU;
	}
	*limit = search->phase == HF_PMTU_FULL ? 0 : size;
	finish_search(search, now);
	return true;
}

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

void hf_pmtu_search_start_if_idle(struct hf_pmtu_search *search, uint32_t idle_ms, struct hf_ms now)
{
	if (!search->size && search->due_at.ms - now.ms <= HF_PMTU_INTERVAL_MS - (int64_t)idle_ms)
		search->due_at = now;
}
