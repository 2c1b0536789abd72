/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Maintains the flow table, whose entries are called pins, and does the work that the data plane
 * can't do itself. This file connects core/, which makes the decisions, to the other parts of
 * lbnode. The caller drives it with hf_flows_tick().
 *
 * - The sweeper ages pins (core/sweeper.h). Those that other nodes must know go to the daemon syncd
 *   (core/sharing.h).
 * - For a flow that the data plane does not know, syncd queries its owners, the nodes that store
 *   copies of its pin. If no node knows it, it gets a tentative (guessed) pin from the Maglev
 *   table.
 * - Fragments that came before their datagram's first one, and MPTCP subflows whose connection is
 *   not known yet, are queued here, since the data plane can't store packets.
 * - Connection counters show which backends leave clients without an answer, and where a flood
 *   comes from.
 */
#ifndef HF_LBNODE_FLOWS_H
#define HF_LBNODE_FLOWS_H

#include <stdbool.h>
#include <uv.h>

#include "lbnode/flows/core/answer_rates.h"
#include "lbnode/flows/core/arrivals.h"
#include "lbnode/flows/core/lockout.h"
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
	struct hf_pools *pools;
	struct hf_all_homes *homes;
	struct hf_backends *backends;
	struct hf_sync_client *sync;
};

struct hf_flows {
	struct hf_sweeper sweeper;
	/* Exchanges pins with other nodes. */
	struct hf_sharing sharing;
	/* How many of each backend's connections get an answer. */
	struct hf_answer_rates answer_rates;
	struct hf_arrival_history arrivals[HF_MAX_SERVICES]; /* recent traffic, by service id */
	struct hf_lockout lockouts[HF_MAX_SERVICES];
	struct hf_flood flood;
	struct {
		uint32_t limit, room; /* how many may be confirmed, and how many more (clients.c) */
		struct hf_ms refused_at;     /* when there was none for a new client; 0: never */
		struct hf_ms could_query_at; /* when other nodes could last be asked */
	} clients;

	/* The remaining fields are private to flows.c. */
	struct hf_dataplane *dataplane;
	struct hf_forwarding *forwarding;
	struct hf_pools *pools;
	struct hf_all_homes *homes;
	struct hf_backends *backends;
	struct hf_sync_client *sync;
	struct hf_query_retries retries;
	struct hf_fragment_queue fragment_queue;
	uv_poll_t query_poll, fragment_poll;
	uv_timer_t fragment_timer;
	struct hf_ms tick_began;
	/* Number of pins in state HF_PIN_UDP_NEW that have expired in this tick. */
	uint32_t expired_udp_new;
	/* A hash of the cluster's nodes, to detect changes. */
	uint64_t nodes_digest;
	/* Whether all nodes to which the data plane passes packets run lbnode, and not only syncd.
	 * False until syncd has reported on the cluster. */
	bool do_peers_have_lbnode;
};

/* `flows` must be all zero. Nothing has to be closed. */
void hf_flows_init(struct hf_flows *flows, const struct hf_flows_deps *deps,
		   const struct hf_config *config);
/* Between hf_flows_start() and hf_flows_stop(), the event loop handles the data plane's queries and
 * fragments. */
int hf_flows_start(struct hf_flows *flows, uv_loop_t *loop);
void hf_flows_stop(struct hf_flows *flows);

/* Applies the configuration's flow timeouts. */
void hf_flows_set_timeouts(struct hf_flows *flows, const struct hf_config *config);

/* Updates the set of other nodes, and the shards (ranges of flow hashes) that this node owns.
 * `update` is syncd's report, and `table` is the data plane's form of it. */
void hf_flows_set_cluster(struct hf_flows *flows, const struct hf_cluster_report *update,
			  const struct hf_cluster *table);

/* Does the periodic work, and sweeps a part of the table. Call this 20 times a second. Returns true
 * if a pass over the whole table has ended, as it does every second. */
bool hf_flows_tick(struct hf_flows *flows);
/* Only sweeps, and returns the same. If hf_sweeper_slice_interval() is shorter than a tick, call
 * this at that interval, too. */
bool hf_flows_sweep(struct hf_flows *flows);

/* Returns whether the flow table has lately had no room for a new sticky client. */
bool hf_flows_forgets_clients(const struct hf_flows *flows);

/* Call this when a new plan (the tables for a configuration) has been applied. */
void hf_flows_on_plan_change(struct hf_flows *flows);

/* Call this when syncd has found no owner that knows the queried flow. If `have_all_replied` is
 * false, an owner that has not replied may still know it. */
void hf_flows_on_unknown(struct hf_flows *flows, const struct hf_flow_query *query,
			 bool have_all_replied);

struct hf_claim_event;

/* Handles a backend's claim that it has a connection. `flows` is a struct hf_flows. */
void hf_flows_on_claim(void *flows, const struct hf_claim_event *claim);

#endif
