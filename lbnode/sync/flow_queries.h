/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Collects queries about unknown flows into batches for syncd, the daemon that asks other nodes for
 * a flow's backend. Each batch that was sent is stored under a ticket (a request id) until syncd
 * has replied. No I/O.
 */
#ifndef HF_LBNODE_SYNC_FLOW_QUERIES_H
#define HF_LBNODE_SYNC_FLOW_QUERIES_H

#include <stdbool.h>
#include <stdint.h>

#include "lbnode/bpf/maps/types.h"
#include "lib/base/time.h"

#define HF_QUERIES_PER_BATCH 128 /* a batch is sent as one packet */
#define HF_QUERY_BATCHES_MAX 32	 /* maximum number of batches that await a reply */

/* A batch of queries. */
struct hf_query_batch {
	uint32_t ticket; /* 0: this batch is free */
	struct hf_ms sent_at;
	uint32_t count;
	struct hf_flow_query query[HF_QUERIES_PER_BATCH];
};

/* Must be zeroed at first. The fields are private to flow_queries.c. */
struct hf_flow_queries {
	struct hf_query_batch pending; /* the batch that is being collected */
	struct hf_query_batch sent[HF_QUERY_BATCHES_MAX];
	uint32_t last_ticket;
};

/* Adds a query to the pending batch. Returns false if that is full; then call
 * hf_flow_queries_seal() first. */
bool hf_flow_queries_add(struct hf_flow_queries *queries, const struct hf_flow_query *query);

/* Moves the pending batch to `sent`, gives it a ticket, and returns it for sending. Returns NULL if
 * it is empty, or if too many batches await a reply. In the second case its queries are dropped,
 * and the flows' next packets cause new ones. */
struct hf_query_batch *hf_flow_queries_seal(struct hf_flow_queries *queries, struct hf_ms now);

/* Returns the batch with that ticket, valid until hf_query_batch_release(), or NULL if it has timed
 * out. */
struct hf_query_batch *hf_flow_queries_find(struct hf_flow_queries *queries, uint32_t ticket,
					    struct hf_ms now);
void hf_query_batch_release(struct hf_query_batch *batch);

/* Forgets all queries. Call this when the connection to syncd has ended, since there will be no
 * replies. */
void hf_flow_queries_clear(struct hf_flow_queries *queries);

#endif
