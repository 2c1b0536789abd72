/* SPDX-License-Identifier: BSD-2-Clause */
/* Rates in packets a second over the last ten minutes, from any counter. No I/O. */
#ifndef HF_LBNODE_CONTROL_RATE_HISTORY_H
#define HF_LBNODE_CONTROL_RATE_HISTORY_H

#include <stdint.h>

#include "lib/base/time.h"

#define HF_RATE_INTERVAL_MS 10000 /* how often the count is noted */
#define HF_RATE_SAMPLES	    60

/* All 0: nothing has been noted yet. */
struct hf_rate_history {
	uint64_t packets; /* the last count */
	struct hf_ms sampled_at;
	uint32_t rates[HF_RATE_SAMPLES]; /* a ring */
	uint32_t next, count;
};

/* Takes the count up to now. If it has fallen, or was not noted for a while, it belongs to
 * something else, and the former rates are removed. */
void hf_rate_history_add(struct hf_rate_history *history, uint64_t packets, struct hf_ms now);
/* Writes the rates, the oldest first, and returns how many there are. */
uint32_t hf_rate_history_read(const struct hf_rate_history *history,
			      uint32_t rates[HF_RATE_SAMPLES]);

#endif
