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

static void finish_search(struct hf_pmtu_search *s, struct hf_ms now)
{
	*s = (struct hf_pmtu_search){ .due_at = HF_MS(now.ms + HF_PMTU_INTERVAL_MS) };
}

static void try_size(struct hf_pmtu_search *s, int phase, uint16_t size)
{
	s->phase = phase;
	s->size = size;
	s->tries = 0;
}

uint16_t hf_pmtu_search_tick(struct hf_pmtu_search *s, uint16_t mtu, struct hf_ms now)
{
	if (now.ms < s->due_at.ms || !mtu)
		return 0;
	/* Start over if the route's MTU has changed: pings that were lost meanwhile say nothing
	 * about the path. */
	if (!s->size || s->route_mtu != mtu) {
		s->route_mtu = s->upper_bound = mtu;
		s->has_small_reply = false;
		try_size(s, HF_PMTU_FULL, mtu);
	} else if (s->tries == (s->has_small_reply ? 1 : TRIES - 1) &&
		   (s->phase == HF_PMTU_FULL || s->phase == HF_PMTU_REPORTED)) {
		try_size(s, HF_PMTU_SMALL, SMALL_SIZE);
	} else if (s->tries == TRIES) {
		try_size(s, s->phase,
			 s->phase == HF_PMTU_STEP_DOWN ? next_smaller_mtu(s->size) : 0);
	}
	if (!s->size) {
		finish_search(s, now);
		return 0;
	}
	s->tries++;
	s->due_at.ms = now.ms + REPLY_TIMEOUT_MS;
	return s->size;
}

bool hf_pmtu_search_on_reply(struct hf_pmtu_search *s, uint16_t size, struct hf_ms now,
			     uint16_t *limit)
{
	if (!s->size || size != s->size)
		return false;
	/* The backend may have been down until now, so try the large ping once more. */
	if (s->phase == HF_PMTU_SMALL && !s->has_small_reply) {
		try_size(s, s->upper_bound == s->route_mtu ? HF_PMTU_FULL : HF_PMTU_REPORTED,
			 s->upper_bound);
		s->has_small_reply = true;
		s->due_at = now;
		return false;
	}
	if (s->phase == HF_PMTU_SMALL) {
		try_size(s, HF_PMTU_STEP_DOWN, next_smaller_mtu(s->upper_bound));
		s->due_at = now;
		*limit = MIN_PATH_MTU;
		return s->upper_bound > MIN_PATH_MTU;
	}
	*limit = s->phase == HF_PMTU_FULL ? 0 : size;
	finish_search(s, now);
	return true;
}

bool hf_pmtu_search_on_too_big(struct hf_pmtu_search *s, uint16_t size, uint16_t mtu,
			       struct hf_ms now)
{
	if (!s->size || size != s->size || mtu >= size)
		return false;
	s->upper_bound = mtu;
	try_size(s, HF_PMTU_REPORTED, mtu);
	s->due_at = now;
	return true;
}

void hf_pmtu_search_start_if_idle(struct hf_pmtu_search *s, uint32_t idle_ms, struct hf_ms now)
{
	if (!s->size && s->due_at.ms - now.ms <= HF_PMTU_INTERVAL_MS - (int64_t)idle_ms)
		s->due_at = now;
}
