// SPDX-License-Identifier: BSD-2-Clause
/* A ring buffer of the packet rates of the last ten minutes, computed from samples of a counter. */
#include "lbnode/control/core/rate_history.h"

#include <sys/param.h>

void hf_rate_history_add(struct hf_rate_history *history, uint64_t packets, struct hf_ms now)
{
	int64_t elapsed_ms = now.ms - history->sampled_at.ms;

	/* Start over at the first sample, and if the counter has fallen or was not sampled for a
	 * while: it then belongs to another service or backend. */
	if (!history->sampled_at.ms || packets < history->packets ||
	    elapsed_ms > 2 * HF_RATE_INTERVAL_MS) {
		history->count = 0;
	} else if (elapsed_ms > 0) {
		history->rates[history->next] =
			MIN((packets - history->packets) * 1000 / (uint64_t)elapsed_ms, UINT32_MAX);
		history->next = (history->next + 1) % HF_RATE_SAMPLES;
		history->count += history->count < HF_RATE_SAMPLES;
	}
	history->packets = packets;
	history->sampled_at = now;
}

uint32_t hf_rate_history_read(const struct hf_rate_history *history,
			      uint32_t rates[HF_RATE_SAMPLES])
{
	for (uint32_t i = 0; i < history->count; i++)
		rates[i] = history->rates[(history->next + HF_RATE_SAMPLES - history->count + i) %
					  HF_RATE_SAMPLES];
	return history->count;
}
