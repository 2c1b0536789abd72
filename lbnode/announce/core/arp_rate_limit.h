/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Limits the rate of a node's ARP frames for VIPs, because switches with ARP inspection shut down
 * ports that send too many (see HF_PACED_VIPS_MAX). No I/O.
 *
 * At most HF_ARP_FRAMES_PER_SECOND are sent in any second. At most three of them are routine
 * frames, such as the periodic requests that check whether another node still answers for a VIP.
 * The remaining capacity is for the urgent frames of a takeover, and for ARP replies, which the
 * switch counts, too.
 */
#ifndef HF_LBNODE_ANNOUNCE_ARP_RATE_LIMIT_H
#define HF_LBNODE_ANNOUNCE_ARP_RATE_LIMIT_H

#include <stdbool.h>

#include "lib/base/time.h"

#define HF_ARP_FRAMES_PER_SECOND 10

/* A sliding window over the last frames. Zero-initialize it. */
struct hf_arp_limiter {
	/* Ring buffer with one element for each of the last frames: when that frame leaves the
	 * window. */
	struct hf_ms expires[HF_ARP_FRAMES_PER_SECOND];
	/* Index of the oldest frame in `expires`. */
	uint32_t oldest;
	/* The earliest send time that the next routine frame can get. */
	struct hf_ms next_reservation;
};

/* Records that a frame is sent. */
void hf_arp_limiter_count(struct hf_arp_limiter *limiter, struct hf_ms now);

/* Returns the earliest time at which the next frame may be sent; never before `now`. */
struct hf_ms hf_arp_limiter_next_allowed(const struct hf_arp_limiter *limiter, struct hf_ms now);

/* Reserves a send time for a routine frame, and returns it. With `needs_full_window`, no other
 * routine frame is sent for a second after it. */
struct hf_ms hf_arp_limiter_reserve(struct hf_arp_limiter *limiter, bool needs_full_window,
				    struct hf_ms now);

#endif
