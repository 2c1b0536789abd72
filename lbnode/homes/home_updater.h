/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * This folder finds out which TCP connections need no pin (flow table entry). Each slot (Maglev
 * bucket) has a home: the backend that has its unpinned connections. Before a home moves, the node
 * pins the connections that stay behind. It learns them from the connection list of lbhost, the
 * agent on each backend. Start with core/homes.h, which has the invariant, and then read
 * core/agents.h and core/list_import.h. See also docs/internals/connections.md.
 *
 * This module does the I/O for core/, which makes the decisions. It sends probes through each
 * backend's tunnel, which lbhost sends back with its state. It also fetches the connection lists,
 * and turns these into pins.
 */
#ifndef HF_LBNODE_HOMES_HOME_UPDATER_H
#define HF_LBNODE_HOMES_HOME_UPDATER_H

#include "lbnode/homes/core/agents.h"

struct hf_agent_client;
struct hf_home_updater;

struct hf_home_updater_deps {
	const struct hf_lbnode *lbnode;
	const struct hf_planner *planner;
	struct hf_forwarding *forwarding;
	struct hf_all_homes *homes;
	struct hf_backends *backends;
	struct hf_dataplane *dataplane;
	struct hf_flows *flows;
	struct hf_sync_client *sync;
	struct hf_shared_state *shared;
	struct hf_readiness *readiness;		/* is notified when the first lists have arrived */
	struct hf_uplink_probes *uplink_probes; /* gets every probe that comes back */
};

/* Returns NULL if out of memory. */
struct hf_home_updater *hf_home_updater_new(const struct hf_home_updater_deps *deps);
/* Cancels the running fetches. */
void hf_home_updater_stop(struct hf_home_updater *updater);
void hf_home_updater_delete(struct hf_home_updater *updater);

/* Sends the probes, starts the fetches and moves the homes that are due. Call it 20 times a
 * second. */
void hf_home_updater_tick(struct hf_home_updater *updater);

/* Sets the ids of the nodes that serve traffic. Each of them reports an equal share of a backend's
 * connections, so that the counts of all nodes add up. */
void hf_home_updater_set_nodes(struct hf_home_updater *updater, uint64_t self,
			       const uint64_t *nodes, uint32_t count);
struct hf_node_rank hf_home_updater_rank(const struct hf_home_updater *updater);

/* Returns this node's share of the backend's flows, as hf_agent_count_flows() does. For display
 * only. */
uint64_t hf_home_updater_count_flows(const struct hf_home_updater *updater, uint16_t backend);
/* Returns whether this node has a pin for the backend, or its share of the backend's unpinned
 * connections is not 0. */
bool hf_home_updater_has_flows(const struct hf_home_updater *updater, uint16_t backend);

/* Hurries the probes of a backend that is known to have lbhost, but may not have answered yet. */
void hf_home_updater_expect_returns(struct hf_home_updater *updater, uint16_t backend);
/* Returns whether it is too early to conclude that the backend has no lbhost. */
bool hf_home_updater_is_undetermined(const struct hf_home_updater *updater, uint16_t backend);

/* Returns what is known about the backend's lbhost. */
const struct hf_agent_state *hf_home_updater_agent(const struct hf_home_updater *updater,
						   uint16_t backend);

/* Returns whether the backend may have connections that only this node's homes lead to, so that a
 * new node would not find them. False for a backend that answers neither probes nor pings: it has
 * no connections to lose. */
bool hf_home_updater_is_at_risk(const struct hf_home_updater *updater, uint16_t backend,
				bool answers_pings);

/* Connects `client` to this port of the backend's lbhost, from an address that lbhost allows. */
void hf_home_updater_connect(const struct hf_home_updater *updater, struct hf_agent_client *client,
			     uint16_t backend, uint16_t port);

/* Returns why fetching the backend's connection list keeps failing; "" if it does not. */
const char *hf_home_updater_list_error(const struct hf_home_updater *updater, uint16_t backend);

#endif
