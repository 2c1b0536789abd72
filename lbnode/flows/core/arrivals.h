/* SPDX-License-Identifier: BSD-2-Clause */
/* Tracks when packets last arrived for each service, and whether its connections get answers. If no
 * packets arrive, routers may have stopped using this node. The node sees no replies, so a
 * connection counts as answered when its client continues after the SYN. No I/O. */
#ifndef HF_LBNODE_FLOWS_ARRIVALS_H
#define HF_LBNODE_FLOWS_ARRIVALS_H

#include "lbnode/bpf/maps/types.h"
#include "lib/base/time.h"

/* A service's traffic in an interval. */
struct hf_arrival_counts {
	uint64_t packets, flows; /* `flows` counts new flows */
	struct hf_conn_counters connections;
};

/* The recent traffic of one service. An interval is the time between two calls of
 * hf_arrivals_update(). */
struct hf_arrival_history {
	struct hf_arrival_counts total; /* counts up to the last update */
	/* The last update that found new packets, or else the first update. */
	struct hf_ms last_packet_at;
	struct hf_arrival_counts last_interval; /* counts between the last two updates */
	struct hf_arrival_counts last_two;	/* counts in the last two intervals together */
	/* The traffic before a pause: about the value of `last_two` when packets last arrived. All
	 * 0 if none ever did. */
	struct hf_arrival_counts last_busy;
	/* Start of the run of intervals with packets that ends at last_packet_at. */
	struct hf_ms busy_since;
	/* Number of connections that have begun since the last update that found an answered
	 * one. */
	uint64_t unanswered;
	/* The update that found the first of the unanswered connections. */
	struct hf_ms unanswered_since;
	struct hf_ms last_connection_at; /* the last update that found a new connection */
};

/* Updates the history from the service's total counters. If the packet counter has fallen, another
 * service has got the id, and the history starts again. */
void hf_arrivals_update(struct hf_arrival_history *arrival, const struct hf_traffic *traffic,
			const struct hf_conn_counters *connections, struct hf_ms now);

/* Whether a client has got an answer since lbnode started. */
static inline bool hf_arrivals_has_answered(const struct hf_arrival_history *arrival)
{
	return arrival->total.connections.answered > 0;
}

#endif
