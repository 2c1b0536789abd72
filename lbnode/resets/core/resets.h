/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * This folder resets both ends of the connections of a **terminated** backend: one that is
 * disabled, or is down in a pool with `on_down: reset`. No I/O here; reset_sender.h does it.
 *
 * A reset needs the connection's sequence numbers, which a node does not track. So it sends a
 * **tickle**, an ACK with wrong numbers, as CTDB does. The client answers with the right ones, and
 * is reset like any client of that backend. The data plane reports the answer, and the node resets
 * the server with its numbers. A tickle to the server makes it send an ACK to the client, whose
 * reset is reported likewise. A tickle does no harm to a connection that some backend serves.
 *
 * The connections are known from the backend's last list. In pools that fail over, the data plane
 * also reports SYNs, which covers younger connections and backends without lbhost.
 */
#ifndef HF_LBNODE_RESETS_CORE_RESETS_H
#define HF_LBNODE_RESETS_CORE_RESETS_H

#include "lbnode/homes/core/agents.h"

/* A TCP segment without data. The numbers are in network order. */
struct hf_segment {
	const struct hf_conn_tuple *conn;
	uint16_t backend; /* the receiver; HF_NO_BACKEND: the client */
	uint32_t seq, ack;
	uint8_t flags;
};

struct hf_resets_ops {
	void (*send)(void *context, const struct hf_segment *segment);
	/* Returns the connection's pin, or 0. */
	uint64_t (*find_pin)(void *context, const struct hf_conn_tuple *conn);
};

struct hf_pool_backend {
	uint16_t pool, backend;
};

/* The caller sets the first three members, and zeroes the rest. */
struct hf_resets {
	const struct hf_resets_ops *ops;
	void *context;
	struct hf_agents *agents;
	/* One for each terminated backend of each pool, sorted. */
	struct hf_reset_job *jobs;
	uint32_t job_count;
	struct hf_conn_start *starts; /* a ring of reported SYNs */
	uint32_t next_start;
};

void hf_resets_free(struct hf_resets *resets);

/* Sets the terminated backends, and sorts the array. Returns 0, or -ENOMEM with nothing changed. */
int hf_resets_set_terminated(struct hf_resets *resets, struct hf_pool_backend *terminated,
			     uint32_t count, struct hf_ms now);
void hf_resets_on_report(struct hf_resets *resets, const struct hf_segment_report *report,
			 struct hf_ms now);
/* Sends the tickles that are due. Call it 20 times a second. */
void hf_resets_tick(struct hf_resets *resets, struct hf_node_rank rank, struct hf_ms now);
/* Visits the backends whose connections are being reset, which needs reports and their tunnels. */
void hf_resets_visit_running(const struct hf_resets *resets,
			     void (*visit)(void *context, struct hf_pool_backend of),
			     struct hf_ms now);

#endif
