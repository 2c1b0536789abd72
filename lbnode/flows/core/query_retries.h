/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Asks the owners again about flows that they did not know.
 *
 * - Most UDP flows are pinned to their slot's choice at once. Almost all of them have just begun,
 *   and would be lost if the pool changed again. If one is older, its record may still be on its
 *   way, so the owners are asked once more before they get this node's guess.
 * - Some flows may be on another node: ECMP sends small datagrams on another path than fragments,
 *   and records are missing for a moment after all syncds have restarted. That node exports the
 *   flow within seconds. Only then is it pinned here.
 *
 * A TCP connection waits in the same way if its backend returns no packets. It may have moved here
 * before any node could share it.
 */
#ifndef HF_LBNODE_FLOWS_QUERY_RETRIES_H
#define HF_LBNODE_FLOWS_QUERY_RETRIES_H

#include <stdbool.h>
#include <stdint.h>

#include "lbnode/bpf/maps/pin.h"
#include "lbnode/bpf/maps/types.h"
#include "lib/base/time.h"

#define HF_RETRIES_MAX_QUEUED 4096
#define HF_RETRY_LIMIT	      4 /* how often they are asked about a flow that may be elsewhere */
/* The same while the owners are not sure that they have all records, as after nodes have changed.
 */
#define HF_RETRY_LIMIT_UNSURE 12

/* How long to wait before the owners are asked again. A pin that is an exception is exported at
 * once, so its record has arrived by then. */
#define HF_RETRY_DELAY_MS 700

struct hf_query_retries {
	struct {
		struct hf_flow_query query;
		struct hf_ms due;
	} queue[HF_RETRIES_MAX_QUEUED];
	uint32_t first, count;
};

/* Takes a flow that no owner knows. Returns whether it is to be pinned now. */
bool hf_retries_on_unknown(struct hf_query_retries *retries, const struct hf_flow_query *query,
			   bool may_be_elsewhere, bool are_owners_sure, struct hf_ms now);

/* Whether the flow's pin may have grown from a guess that was made before the answer. */
static inline bool hf_is_retry_after_guess(const struct hf_flow_query *query)
{
	return query->attempts && query->state == HF_PIN_UDP_NEW && !query->is_fragment;
}

/* Takes the next question that is to be asked again. False: none is due. */
bool hf_retries_dequeue(struct hf_query_retries *retries, struct hf_ms now,
			struct hf_flow_query *query);

#endif
