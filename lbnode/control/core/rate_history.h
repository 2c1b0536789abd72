/* SPDX-License-Identifier: BSD-2-Clause */
/* Turns a packet counter into its rates, in packets a second, over the last ten minutes. No I/O. */
#ifndef HF_LBNODE_CONTROL_RATE_HISTORY_H
#define HF_LBNODE_CONTROL_RATE_HISTORY_H

#include <stdint.h>

#include "lib/base/time.h"

#define HF_RATE_INTERVAL_MS 10000 /* how often the counter is sampled */
#define HF_RATE_SAMPLES	    60

/* Zero-initialize before use. */
struct hf_rate_history {
	uint64_t packets; /* the counter's last value */
	struct hf_ms sampled_at;
	uint32_t rates[HF_RATE_SAMPLES]; /* a ring buffer */
	/* The index at which the next rate is written, and the number of valid rates. */
	uint32_t next, count;
};

/* Adds a sample of the counter. The earlier rates are discarded if the counter has fallen, or was
 * not sampled for more than two intervals, since it then belongs to another service or backend. */
void hf_rate_history_add(struct hf_rate_history *history, uint64_t packets, struct hf_ms now);
/* Writes the rates, the oldest first, and returns how many there are. */
uint32_t hf_rate_history_read(const struct hf_rate_history *history,
			      uint32_t rates[HF_RATE_SAMPLES]);

#endif
