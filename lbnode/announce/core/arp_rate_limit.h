/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Spaces out a node's ARP frames for VIPs (see HF_PACED_VIPS_MAX). No I/O.
 *
 * A second has room for HF_ARP_FRAMES_PER_SECOND. Only three of them may be frames for which no
 * client waits, so that a takeover finds room, and so do the answers of the host that is asked.
 */
#ifndef HF_LBNODE_ANNOUNCE_ARP_RATE_LIMIT_H
#define HF_LBNODE_ANNOUNCE_ARP_RATE_LIMIT_H

#include <stdbool.h>

#include "lib/base/time.h"

#define HF_ARP_FRAMES_PER_SECOND 10

/* All zero at first. */
struct hf_arp_limiter {
	/* A second after each of the last frames, in a ring. */
	struct hf_ms expires[HF_ARP_FRAMES_PER_SECOND];
	uint32_t oldest;
	struct hf_ms next_reservation;
};

/* Counts a frame that is sent. */
void hf_arp_limiter_count(struct hf_arp_limiter *limiter, struct hf_ms now);

/* Returns when there is room for the next frame; `now` at the earliest. */
struct hf_ms hf_arp_limiter_next_allowed(const struct hf_arp_limiter *limiter, struct hf_ms now);

/* Reserves a time for a frame that can wait, and returns it. One that `is_costly` gets a second
 * to itself. */
struct hf_ms hf_arp_limiter_reserve(struct hf_arp_limiter *limiter, bool needs_full_window,
				    struct hf_ms now);

#endif
