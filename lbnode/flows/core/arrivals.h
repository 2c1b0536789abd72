/* SPDX-License-Identifier: BSD-2-Clause */
/* Notes when packets last arrived for each service. If none arrive, routers may have left this node
 * out. No I/O. */
#ifndef HF_LBNODE_FLOWS_ARRIVALS_H
#define HF_LBNODE_FLOWS_ARRIVALS_H

#include "lbnode/bpf/maps/types.h"
#include "lib/base/time.h"

/* What was counted in an interval. */
struct hf_arrival_counts {
	uint64_t packets, flows; /* new flows */
	struct hf_conn_counters connections;
};

struct hf_arrival {
	struct hf_arrival_counts total; /* up to the last look */
	/* The last look that found new packets, or else the first look. */
	struct hf_ms last_packet_at;
	struct hf_arrival_counts last_interval; /* between the last two looks */
	struct hf_arrival_counts last_two;	/* in the last two intervals together */
	/* The same, when packets last arrived. All 0: none ever did. */
	struct hf_arrival_counts last_busy;
	struct hf_ms busy_since; /* since then, and until `last`, each look found new packets */
	uint64_t unanswered; /* connections begun since the last look that found an answered one */
	struct hf_ms unanswered_since;	 /* the look that found the first of them */
	struct hf_ms last_connection_at; /* the last look that found a new connection */
};

/* Takes what was counted for a service until now. A count that has fallen belongs to another
 * service of the same id. */
void hf_arrivals_update(struct hf_arrival *arrival, const struct hf_traffic *traffic,
			const struct hf_conn_counters *connections, struct hf_ms now);

/* Whether a client has got an answer since lbnode started. */
static inline bool hf_arrivals_has_answered(const struct hf_arrival *arrival)
{
	return arrival->total.connections.answered > 0;
}

#endif
