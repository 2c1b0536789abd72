// SPDX-License-Identifier: BSD-2-Clause
/* Tracks what share of each backend's TCP connections get an answer, and detects a backend that
 * answers none. The node sees no replies, so a connection counts as answered when its client
 * continues after the SYN. Only connections with a pin (flow table entry) are observed: `begun` and
 * `answered` count those. `unpinned` counts the others, whose answers are estimated. */
#include "lbnode/flows/core/answer_rates.h"

#define MIN_UNANSWERED 5 /* this many connections without an answer are no coincidence */

/* Estimates how many of c->unpinned got an answer. Uses the rate of the pinned connections in `c`
 * or, if there are none, in the last interval that had some. */
uint64_t hf_answer_rate_estimate(const struct hf_answer_rate *rate,
				 const struct hf_conn_counters *c)
{
	const struct hf_conn_counters *reference = c->begun ? c : &rate->last_sampled;

	return reference->answered < reference->begun
		       ? c->unpinned * reference->answered / reference->begun
		       : c->unpinned;
}

/* Starts a new interval for the backend. `count` has its totals up to now. */
void hf_answer_rates_update(struct hf_answer_rates *a, uint16_t backend,
			    const struct hf_conn_counters *count)
{
	struct hf_answer_rate *rate = &a->backend[backend];
	const struct hf_conn_counters last = hf_connections_subtract(count, &a->previous[backend]);

	rate->last_two = hf_connections_add(&rate->last, &last);
	rate->last = last;
	if (last.begun || last.answered)
		rate->last_sampled = last;
	rate->unpinned += last.unpinned;
	rate->unpinned_answered += hf_answer_rate_estimate(rate, &last);
	a->previous[backend] = *count;
}

/* Whether the backend has answered none of several connections, while the rest of the pool has
 * answered at least 90 % of a fair number. `pool` includes the backend. */
static bool answers_nothing(const struct hf_conn_counters *backend,
			    const struct hf_conn_counters *pool)
{
	const uint64_t others = pool->begun - backend->begun;

	return !backend->answered && backend->begun >= MIN_UNANSWERED && others &&
	       pool->answered >= 2 * MIN_UNANSWERED && pool->answered * 10 >= others * 9;
}

bool hf_answer_rate_is_failing(const struct hf_answer_rate *backend,
			       const struct hf_answer_rate *pool)
{
	return answers_nothing(&backend->last, &pool->last) ||
	       answers_nothing(&backend->last_two, &pool->last_two);
}
