/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Questions about unknown flows: gathered into packets, and remembered by their ticket until syncd
 * has answered. No I/O.
 */
#ifndef HF_LBNODE_SYNC_FLOW_QUERIES_H
#define HF_LBNODE_SYNC_FLOW_QUERIES_H

#include <stdbool.h>
#include <stdint.h>

#include "lbnode/bpf/maps/types.h"
#include "lib/base/time.h"

#define HF_QUERIES_PER_BATCH 128 /* in a packet */
#define HF_QUERY_BATCHES_MAX 32	 /* that are not answered yet */

/* A packet of questions. */
struct hf_query_batch {
	uint32_t ticket; /* 0: free */
	struct hf_ms sent_at;
	uint32_t count;
	struct hf_flow_query query[HF_QUERIES_PER_BATCH];
};

/* All zero at first. Its fields are flow_queries.c's own. */
struct hf_flow_queries {
	struct hf_query_batch pending; /* is being gathered */
	struct hf_query_batch sent[HF_QUERY_BATCHES_MAX];
	uint32_t last_ticket;
};

/* Adds a question to the packet. False: it is full, and hf_flow_queries_seal() is due first. */
bool hf_flow_queries_add(struct hf_flow_queries *queries, const struct hf_flow_query *query);

/* Returns the gathered questions with a new ticket, and begins an empty packet. NULL: there is
 * nothing to send, or too many packets are unanswered. Then the questions are dropped, and the
 * flows' next packets ask again. */
struct hf_query_batch *hf_flow_queries_seal(struct hf_flow_queries *queries, struct hf_ms now);

/* Returns the questions with that ticket, valid until hf_query_batch_release(); NULL: they were
 * asked too long ago. */
struct hf_query_batch *hf_flow_queries_find(struct hf_flow_queries *queries, uint32_t ticket,
					    struct hf_ms now);
void hf_query_batch_release(struct hf_query_batch *batch);

/* To be called when the connection has ended, since there will be no answers. */
void hf_flow_queries_clear(struct hf_flow_queries *queries);

#endif
