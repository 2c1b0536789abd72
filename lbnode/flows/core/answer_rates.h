/* SPDX-License-Identifier: BSD-2-Clause */
/* Counts how many recent connections to each backend got an answer. No I/O. */
#ifndef HF_LBNODE_FLOWS_ANSWER_RATES_H
#define HF_LBNODE_FLOWS_ANSWER_RATES_H

#include <stdint.h>

#include "lbnode/bpf/maps/types.h"
#include "lib/base/time.h"

#define HF_ANSWER_RATES_INTERVAL_MS 5000 /* how often each backend's counts are noted */

/* The last interval alone shows first that a busy backend has stopped answering. A backend with
 * fewer clients needs two intervals. */
struct hf_answer_rate {
	struct hf_conn_counters last, last_two; /* since the last note, and since the one before */
	/* The last interval that had connections with a pin. */
	struct hf_conn_counters last_sampled;
	/* Connections without a pin until the last note, and how many of them got an answer, if
	 * they fared like those with one. */
	uint64_t unpinned, unpinned_answered;
};

struct hf_answer_rates {
	struct hf_conn_counters previous[HF_MAX_BACKENDS];
	struct hf_answer_rate backend[HF_MAX_BACKENDS];
	/* Used by the caller: the backend to note next, and when the first one was noted. */
	uint32_t next;
	struct hf_ms began;
};

/* Takes the backend's counts up to now. */
void hf_answer_rates_update(struct hf_answer_rates *rates, uint16_t backend,
			    const struct hf_conn_counters *count);

/* How many of the unwatched connections got an answer, if they fared like the others. */
uint64_t hf_answer_rate_estimate(const struct hf_answer_rate *rate,
				 const struct hf_conn_counters *count);

/* Whether no client of any of the backend's services gets an answer, while nearly all of the pool's
 * others do. `pool`: the sum of all its backends, including this one. */
bool hf_answer_rate_is_failing(const struct hf_answer_rate *backend,
			       const struct hf_answer_rate *pool);

static inline struct hf_conn_counters hf_connections_add(const struct hf_conn_counters *a,
							 const struct hf_conn_counters *b)
{
	return (struct hf_conn_counters){
		.begun = a->begun + b->begun,
		.answered = a->answered + b->answered,
		.ended = a->ended + b->ended,
		.unpinned = a->unpinned + b->unpinned,
	};
}

static inline struct hf_conn_counters hf_connections_subtract(const struct hf_conn_counters *a,
							      const struct hf_conn_counters *b)
{
	return (struct hf_conn_counters){
		.begun = a->begun - b->begun,
		.answered = a->answered - b->answered,
		.ended = a->ended - b->ended,
		.unpinned = a->unpinned - b->unpinned,
	};
}

#endif
