/* SPDX-License-Identifier: BSD-2-Clause */
/* A sliding window against replays. Accepts each counter once, and none that is too far behind the
 * highest one (RFC 6479; the size is WireGuard's). Must only be used for authentic datagrams. */
#ifndef HF_SYNC_REPLAY_H
#define HF_SYNC_REPLAY_H

#include <stdbool.h>
#include <stdint.h>

#define HF_REPLAY_BITS	 8192
#define HF_REPLAY_WINDOW (HF_REPLAY_BITS - 64)

/* A zeroed window has seen no counter. */
struct hf_replay {
	uint64_t highest;
	uint64_t seen[HF_REPLAY_BITS / 64];
};

/* Returns whether the counter is new, and marks it as seen. Counters start at 1. */
bool hf_replay_accept(struct hf_replay *replay, uint64_t counter);

#endif
