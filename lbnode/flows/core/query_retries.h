/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Repeats queries about flows that their owners did not know, and decides when to guess the
 * backend. Owners are the nodes that store a flow's record, a copy of its pin (flow table entry).
 *
 * - Most UDP flows are pinned at once, by the Maglev table. Almost all of them have just begun, and
 *   would be lost if the pool changed again. If one is older, its record may still be on its way,
 *   so the owners are queried once more before they get this node's guess.
 * - Some flows may be on another node: ECMP sends small datagrams on another path than fragments,
 *   and records are missing for a moment after all syncds have restarted. That node exports the
 *   flow within seconds. Only then is it pinned here.
 *
 * A TCP connection waits in the same way if its backend does not send unknown packets back. It may
 * have moved here before any node could share it.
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

/* How long to wait before a retry. A pin that differs from the Maglev table is exported at once, so
 * its record has arrived by then. */
#define HF_RETRY_DELAY_MS 700

struct hf_query_retries {
	struct {
		struct hf_flow_query query;
		struct hf_ms due;
	} queue[HF_RETRIES_MAX_QUEUED];
	uint32_t first, count;
};

/* Handles a flow that no owner knows, and may queue a retry. Returns whether to pin the flow
 * now. */
bool hf_retries_on_unknown(struct hf_query_retries *retries, const struct hf_flow_query *query,
			   bool may_be_elsewhere, bool are_owners_sure, struct hf_ms now);

/* Whether the flow's pin may come from a guess that was made before the reply to this query. */
static inline bool hf_is_retry_after_guess(const struct hf_flow_query *query)
{
	return query->attempts && query->state == HF_PIN_UDP_NEW && !query->is_fragment;
}

/* Dequeues the next query to repeat. Returns false if none is due. */
bool hf_retries_dequeue(struct hf_query_retries *retries, struct hf_ms now,
			struct hf_flow_query *query);

#endif
