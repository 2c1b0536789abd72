/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * This folder keeps the flow table: it ages pins, and shares them with other nodes. Start with
 * core/arbiter.h, which says who may write a pin, and then read core/sharing.h and core/sweeper.h.
 *
 * The node's flows: connects core/, which makes the decisions, to the other parts.
 *
 * - The sweeper ages pins, and syncd gets those that other nodes must know.
 * - For flows that the data plane does not know (docs/internals/connections.md), syncd asks their
 *   owners. If nobody knows a flow, its slot's choice is the guess.
 * - Fragments that came before their datagram's first one, and subflows whose connection is not
 *   known yet, wait here, since the data plane can't keep them.
 * - Counts of connections show which backends leave clients without an answer, and where a flood
 *   comes from.
 */
#ifndef HF_LBNODE_FLOWS_H
#define HF_LBNODE_FLOWS_H

#include <stdbool.h>
#include <uv.h>

#include "lbnode/flows/core/answer_rates.h"
#include "lbnode/flows/core/arrivals.h"
#include "lbnode/flows/core/flood.h"
#include "lbnode/flows/core/fragment_queue.h"
#include "lbnode/flows/core/query_retries.h"
#include "lbnode/flows/core/sharing.h"
#include "lbnode/flows/core/sweeper.h"

struct hf_cluster;
struct hf_cluster_report;
struct hf_config;

struct hf_flows_deps {
	struct hf_dataplane *dataplane;
	struct hf_forwarding *forwarding;
	struct hf_backends *backends;
	struct hf_sync_client *sync;
};

struct hf_flows {
	struct hf_sweeper sweeper;
	struct hf_sharing sharing;
	struct hf_answer_rates answer_rates;
	struct hf_arrival arrivals[HF_MAX_SERVICES]; /* by id */
	struct hf_flood flood;

	/* The rest is flows.c's own. */
	struct hf_dataplane *dataplane;
	struct hf_forwarding *forwarding;
	struct hf_backends *backends;
	struct hf_sync_client *sync;
	struct hf_query_retries retries;
	struct hf_fragment_queue fragment_queue;
	uv_poll_t query_poll, fragment_poll;
	uv_timer_t fragment_timer;
	struct hf_ms tick_began;
	uint32_t expired_udp_new; /* whose pins have expired in this turn */
	uint64_t nodes_digest;
	bool do_peers_have_lbnode; /* all that the data plane asks; false until syncd has said so */
};

/* `flows` must be all zero. Nothing has to be closed. */
void hf_flows_init(struct hf_flows *flows, const struct hf_flows_deps *deps,
		   const struct hf_config *config);
/* Between these two, the data plane's questions and fragments are taken. */
int hf_flows_start(struct hf_flows *flows, uv_loop_t *loop);
void hf_flows_stop(struct hf_flows *flows);

/* Takes the configuration's timeouts. */
void hf_flows_set_timeouts(struct hf_flows *flows, const struct hf_config *config);

/* Takes the other nodes, and the shards that this one owns. `table` was built from `news`. */
void hf_flows_set_cluster(struct hf_flows *flows, const struct hf_cluster_report *update,
			  const struct hf_cluster *table);

/* Does what is due, and sweeps a part of the table. To be called 20 times a second.
 * True: a pass over the whole table has ended, as it does every second. */
bool hf_flows_tick(struct hf_flows *flows);

/* To be called when a plan has been put in force. */
void hf_flows_on_plan_change(struct hf_flows *flows);

/* To be called when no owner knows the flow; or, if not `all` of them have answered, none so
 * far. */
void hf_flows_on_unknown(struct hf_flows *flows, const struct hf_flow_query *query,
			 bool have_all_replied);

struct hf_claim_event;

/* `flows`: a struct hf_flows. */
void hf_flows_on_claim(void *flows, const struct hf_claim_event *claim);

#endif
