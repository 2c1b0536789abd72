/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Repeats queries about flows that their owners did not know, and decides when to give up and pin
 * such a flow to a guessed backend. A pin is a flow table entry. A flow's owners are the nodes that
 * store a copy of its pin, a record.
 *
 * - Most UDP flows are pinned at once, by the Maglev table. Almost all of them have just begun, and
 *   without a pin they would move at the pool's next change. In case a flow is older and its record
 *   is still on the way, the owners are queried once more.
 * - Some flows may be on another node, which exports their record within seconds. For example, ECMP
 *   sends fragments on another path than whole datagrams, and records are missing for a moment
 *   after the cluster has restarted. Such a flow is pinned only after the last retry.
 *
 * A TCP connection waits like the second kind, unless its backend sends unknown packets back. It
 * may have moved here before its first node could export it.
 */
#ifndef HF_LBNODE_FLOWS_QUERY_RETRIES_H
#define HF_LBNODE_FLOWS_QUERY_RETRIES_H

#include <stdbool.h>
#include <stdint.h>

#include "lbnode/bpf/maps/pin.h"
#include "lbnode/bpf/maps/types.h"
#include "lib/base/time.h"

#define HF_RETRIES_MAX_QUEUED 4096
#define HF_RETRY_LIMIT	      4 /* number of retries for a flow that may be on another node */
/* The number of retries while the owners are not sure that they have all records, as after nodes
 * have changed. */
#define HF_RETRY_LIMIT_UNSURE 12

/* How long to wait before a retry. Nodes export a pin at once if it differs from the Maglev table,
 * so its record arrives within this time. */
#define HF_RETRY_DELAY_MS 700

/* A ring buffer of the queries to repeat. */
struct hf_query_retries {
	struct {
		struct hf_flow_query query;
		struct hf_ms due;
	} queue[HF_RETRIES_MAX_QUEUED];
	uint32_t first, count;
};

/* Queues a retry. Returns false if the queue is full. */
bool hf_retries_enqueue(struct hf_query_retries *retries, const struct hf_flow_query *query,
			struct hf_ms now);

/* Handles a flow that no owner knows, and may queue a retry. Returns whether to pin the flow
 * now. */
bool hf_retries_on_unknown(struct hf_query_retries *retries, const struct hf_flow_query *query,
			   bool may_be_elsewhere, bool are_owners_sure, struct hf_ms now);

/* Whether the query is a retry for a UDP flow, which may have been pinned by a guess meanwhile. The
 * reply must then override that pin. */
static inline bool hf_is_retry_after_guess(const struct hf_flow_query *query)
{
	return query->attempts && query->state == HF_PIN_UDP_NEW && !query->is_fragment;
}

/* Dequeues the next query to repeat. Returns false if none is due. */
bool hf_retries_dequeue(struct hf_query_retries *retries, struct hf_ms now,
			struct hf_flow_query *query);

#endif
