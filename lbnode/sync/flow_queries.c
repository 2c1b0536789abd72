// SPDX-License-Identifier: BSD-2-Clause
/* Batches queries about unknown flows for syncd, the daemon that asks other nodes for a flow's
 * backend. Matches replies to batches by a ticket (a request id). A batch with the ticket 0 is
 * free. */
#include "lbnode/sync/flow_queries.h"

#include <stddef.h>

#define REPLY_TIMEOUT_MS 2000 /* syncd replies within this time, or never */

bool hf_flow_queries_add(struct hf_flow_queries *queries, const struct hf_flow_query *query)
{
	if (queries->pending.count == HF_QUERIES_PER_BATCH)
		return false;
	queries->pending.query[queries->pending.count++] = *query;
	return true;
}

/* Returns the sent batch with this ticket or, for the ticket 0, a free one. Frees the batches that
 * it finds timed out. */
static struct hf_query_batch *find_sent(struct hf_flow_queries *queries, uint32_t ticket,
					struct hf_ms now)
{
	for (int i = 0; i < HF_QUERY_BATCHES_MAX; i++) {
		if (queries->sent[i].ticket &&
		    now.ms - queries->sent[i].sent_at.ms > REPLY_TIMEOUT_MS)
			queries->sent[i].ticket = 0;
		if (queries->sent[i].ticket == ticket)
			return &queries->sent[i];
	}
	return NULL;
}

/* Moves the pending batch to `sent`, and returns it. If no batch there is free, drops the queries
 * and returns NULL. */
struct hf_query_batch *hf_flow_queries_seal(struct hf_flow_queries *queries, struct hf_ms now)
{
	struct hf_query_batch *batch = queries->pending.count ? find_sent(queries, 0, now) : NULL;

	if (batch) {
		*batch = queries->pending;
		/* Skip 0 when the counter wraps around. */
		batch->ticket =
			++queries->last_ticket ? queries->last_ticket : ++queries->last_ticket;
		batch->sent_at = now;
	}
	queries->pending.count = 0;
	return batch;
}

struct hf_query_batch *hf_flow_queries_find(struct hf_flow_queries *queries, uint32_t ticket,
					    struct hf_ms now)
{
	return ticket ? find_sent(queries, ticket, now) : NULL;
}

void hf_query_batch_release(struct hf_query_batch *batch)
{
	batch->ticket = 0;
}

void hf_flow_queries_clear(struct hf_flow_queries *queries)
{
	queries->pending.count = 0;
	for (int i = 0; i < HF_QUERY_BATCHES_MAX; i++)
		queries->sent[i].ticket = 0;
}
