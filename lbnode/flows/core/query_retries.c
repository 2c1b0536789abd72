// SPDX-License-Identifier: BSD-2-Clause
/* A queue of queries to repeat, about flows that their owners did not know. Owners are the nodes
 * that store a copy of a flow's pin (flow table entry), and that copy may still be on its way. Also
 * decides when to pin such a flow to a guessed backend. */
#include "lbnode/flows/core/query_retries.h"

bool hf_retries_enqueue(struct hf_query_retries *retries, const struct hf_flow_query *query,
			struct hf_ms now)
{
	uint32_t at = (retries->first + retries->count) % HF_RETRIES_MAX_QUEUED;

	/* HF_PIN_TENTATIVE marks a query for TCP. TCP gets only half of the queue, so that a flood
	 * of ACKs leaves space for UDP. */
	if (retries->count >=
	    (query->state == HF_PIN_TENTATIVE ? HF_RETRIES_MAX_QUEUED / 2 : HF_RETRIES_MAX_QUEUED))
		return false;
	retries->count++;
	retries->queue[at].query = *query;
	retries->queue[at].query.attempts++;
	retries->queue[at].due = HF_MS(now.ms + HF_RETRY_DELAY_MS);
	return true;
}

/* Returns whether to pin the flow now. */
bool hf_retries_on_unknown(struct hf_query_retries *retries, const struct hf_flow_query *query,
			   bool may_be_elsewhere, bool are_owners_sure, struct hf_ms now)
{
	const uint32_t limit = are_owners_sure ? HF_RETRY_LIMIT : HF_RETRY_LIMIT_UNSURE;

	/* The flow may be on another node, so wait for its record until the last retry. */
	if (may_be_elsewhere && query->attempts < limit) {
		hf_retries_enqueue(retries, query, now);
		return false;
	}
	/* Any other flow is pinned at its first query, provided that one retry can be queued to
	 * check the guess. */
	return may_be_elsewhere || (!query->attempts && hf_retries_enqueue(retries, query, now));
}

bool hf_retries_dequeue(struct hf_query_retries *retries, struct hf_ms now,
			struct hf_flow_query *query)
{
	if (!retries->count || now.ms < retries->queue[retries->first].due.ms)
		return false;
	*query = retries->queue[retries->first].query;
	retries->first = (retries->first + 1) % HF_RETRIES_MAX_QUEUED;
	retries->count--;
	return true;
}
