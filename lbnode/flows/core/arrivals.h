/* SPDX-License-Identifier: BSD-2-Clause */
/* Tracks when packets last arrived for each service, and whether its connections get answers. If no
 * packets arrive, routers may have stopped using this node. No I/O. */
#ifndef HF_LBNODE_FLOWS_ARRIVALS_H
#define HF_LBNODE_FLOWS_ARRIVALS_H

#include "lbnode/bpf/maps/types.h"
#include "lib/base/time.h"

/* A service's traffic in an interval. */
struct hf_arrival_counts {
	uint64_t packets, flows; /* `flows` counts new flows */
	struct hf_conn_counters connections;
};

struct hf_arrival_history {
	struct hf_arrival_counts total; /* counts up to the last update */
	/* The last update that found new packets, or else the first update. */
	struct hf_ms last_packet_at;
	struct hf_arrival_counts last_interval; /* counts between the last two updates */
	struct hf_arrival_counts last_two;	/* counts in the last two intervals together */
	/* The value of `last_two` when packets last arrived. All 0 if none ever did. */
	struct hf_arrival_counts last_busy;
	struct hf_ms busy_since; /* from then until last_packet_at, each update found new packets */
	/* Connections begun since the last update that found an answered one. */
	uint64_t unanswered;
	/* The update that found the first of the unanswered connections. */
	struct hf_ms unanswered_since;
	struct hf_ms last_connection_at; /* the last update that found a new connection */
};

/* Updates the state from a service's counters up to now. A counter that has fallen belongs to
 * another service with the same id. */
void hf_arrivals_update(struct hf_arrival_history *arrival, const struct hf_traffic *traffic,
			const struct hf_conn_counters *connections, struct hf_ms now);

/* Whether a client has got an answer since lbnode started. */
static inline bool hf_arrivals_has_answered(const struct hf_arrival_history *arrival)
{
	return arrival->total.connections.answered > 0;
}

#endif
