// SPDX-License-Identifier: BSD-2-Clause
/* A sliding-window rate limit for the ARP frames that a node sends for VIPs, because switches with
 * ARP inspection shut down ports that send too many. `expires` is a ring buffer of the times at
 * which the last frames leave the window. Routine frames also reserve send times that are spaced
 * out, which leaves capacity for the urgent frames of a takeover. */
#include "lbnode/announce/core/arp_rate_limit.h"

#include <sys/param.h>

#define WINDOW_MS	   1000
#define RESERVATION_GAP_MS 350

void hf_arp_limiter_count(struct hf_arp_limiter *limiter, struct hf_ms now)
{
	limiter->expires[limiter->oldest].ms = now.ms + WINDOW_MS;
	limiter->oldest = (limiter->oldest + 1) % HF_ARP_FRAMES_PER_SECOND;
}

struct hf_ms hf_arp_limiter_next_allowed(const struct hf_arp_limiter *limiter, struct hf_ms now)
{
	return HF_MS(MAX(limiter->expires[limiter->oldest].ms, now.ms));
}

struct hf_ms hf_arp_limiter_reserve(struct hf_arp_limiter *limiter, bool needs_full_window,
				    struct hf_ms now)
{
	const struct hf_ms send_at = HF_MS(MAX(limiter->next_reservation.ms, now.ms));

	limiter->next_reservation.ms =
		send_at.ms + (needs_full_window ? WINDOW_MS : RESERVATION_GAP_MS);
	return send_at;
}
