/* SPDX-License-Identifier: BSD-2-Clause */
/* Counts how many recent TCP connections to each backend got an answer. The node sees no replies,
 * so a connection counts as answered when its client continues after the SYN. That is known only
 * for connections with a pin (flow table entry): `begun` and `answered` count those, and `unpinned`
 * the others. No I/O. */
#ifndef HF_LBNODE_FLOWS_ANSWER_RATES_H
#define HF_LBNODE_FLOWS_ANSWER_RATES_H

#include <stdint.h>

#include "lbnode/bpf/maps/types.h"
#include "lib/base/time.h"

#define HF_ANSWER_RATES_INTERVAL_MS 5000 /* how often each backend's counters are read */

/* The recent connections of one backend. For a busy backend, one interval shows that it has stopped
 * answering. A backend with fewer clients needs two. */
struct hf_answer_rate {
	/* In the last interval, and in the last two together. */
	struct hf_conn_counters last, last_two;
	/* The last interval that had connections with a pin. */
	struct hf_conn_counters last_sampled;
	/* Connections without a pin up to the last update, and an estimate of how many of them got
	 * an answer, assuming the same rate as for those with a pin. */
	uint64_t unpinned, unpinned_answered;
};

struct hf_answer_rates {
	/* Each backend's totals at its last update. */
	struct hf_conn_counters previous[HF_MAX_BACKENDS];
	struct hf_answer_rate backend[HF_MAX_BACKENDS];
	/* For the caller's use: the next backend to update, and when the first one was updated. */
	uint32_t next;
	struct hf_ms began;
};

/* Starts a new interval for the backend. `count` has its totals up to now. */
void hf_answer_rates_update(struct hf_answer_rates *rates, uint16_t backend,
			    const struct hf_conn_counters *count);

/* Estimates how many of the connections in count->unpinned got an answer. Assumes the same rate as
 * for the pinned ones in `count` or, if it has none, in rate->last_sampled. */
uint64_t hf_answer_rate_estimate(const struct hf_answer_rate *rate,
				 const struct hf_conn_counters *count);

/* Whether the backend answers no client at all, while the pool's other backends answer nearly all
 * of theirs. `pool` is the sum of all its backends, including this one. */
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
