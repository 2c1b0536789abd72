/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * This folder finds out which connections need no pins, from the lists of connections that backends
 * give. Start with core/homes.h, which has the invariant, and then read core/hosts.h and
 * core/list_import.h.
 *
 * Settled slots (docs/internals/connections.md): connects core/, which makes the decisions, to the
 * other parts. It probes backends, fetches their lists, and turns these into pins.
 */
#ifndef HF_LBNODE_HOMES_HOME_UPDATER_H
#define HF_LBNODE_HOMES_HOME_UPDATER_H

#include "lbnode/homes/core/hosts.h"

struct hf_host_client;
struct hf_home_updater;

struct hf_home_updater_deps {
	const struct hf_lbnode *lbnode;
	const struct hf_planner *planner;
	struct hf_forwarding *forwarding;
	struct hf_backends *backends;
	struct hf_dataplane *dataplane;
	struct hf_flows *flows;
	struct hf_sync_client *sync;
	struct hf_health *health;		/* has the board */
	struct hf_readiness *readiness;		/* is told when the first lists are there */
	struct hf_uplink_probes *uplink_probes; /* get all probes that come back */
};

/* NULL: out of memory. */
struct hf_home_updater *hf_home_updater_new(const struct hf_home_updater_deps *deps);
void hf_home_updater_stop(struct hf_home_updater *updater);
void hf_home_updater_delete(struct hf_home_updater *updater);

/* Does what is due. To be called 20 times a second. */
void hf_home_updater_tick(struct hf_home_updater *updater);

/* Takes the ids of the nodes that serve. */
void hf_home_updater_set_nodes(struct hf_home_updater *updater, uint64_t self,
			       const uint64_t *nodes, uint32_t count);

/* This node's share of the backend's flows, as hf_hosts_count_flows(). It is only for display. */
uint64_t hf_home_updater_count_flows(const struct hf_home_updater *updater, uint16_t backend);
/* Whether this node has a pin for the backend, or a share of its connections that have none. */
bool hf_home_updater_has_flows(const struct hf_home_updater *updater, uint16_t backend);

const struct hf_backend_host *hf_home_updater_host(const struct hf_home_updater *updater,
						   uint16_t backend);

/* As hf_all_homes_is_at_risk(). But a backend that answers neither probes nor pings has no
 * connections to lose. */
bool hf_home_updater_is_at_risk(const struct hf_home_updater *updater, uint16_t backend,
				bool answers_pings);

/* Starts a client for this port of the backend's lbhost, from an address that it allows. */
void hf_home_updater_connect(const struct hf_home_updater *updater, struct hf_host_client *client,
			     uint16_t backend, uint16_t port);

/* Why the backend's lists keep failing; "": they don't. */
const char *hf_home_updater_list_error(const struct hf_home_updater *updater, uint16_t backend);

#endif
