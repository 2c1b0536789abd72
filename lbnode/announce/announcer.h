/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * This folder makes routers and clients send the packets for VIPs to this node. readiness.h decides
 * whether the node can serve at all. lease_client.h sends lbbgp, the daemon that controls BIRD, the
 * lease: the list of VIPs that lbbgp is allowed to announce by BGP, valid for a limited time.
 * l2_announcer.h attracts traffic without BGP, by answering ARP requests on the L2 segment. Start
 * here, and then read core/lease.h and core/l2_election.h.
 *
 * This file finds the VIPs that this node can serve, and passes them to the lease client and to the
 * L2 announcer.
 */
#ifndef HF_LBNODE_ANNOUNCE_ANNOUNCER_H
#define HF_LBNODE_ANNOUNCE_ANNOUNCER_H

#include <stdbool.h>
#include <stdint.h>

#include "lib/base/time.h"

struct hf_announcer_deps {
	const struct hf_lbnode *lbnode;
	/* Inputs, from which the lease is computed: */
	const struct hf_planner *planner;
	const struct hf_forwarding *forwarding;
	const struct hf_backends *backends;
	struct hf_health *health;
	struct hf_check_runner *check_runner;
	const struct hf_shared_state *shared;
	const struct hf_path_probes *path_probes;
	struct hf_readiness *readiness;
	/* Modules that get the result, or lbbgp's reply: */
	struct hf_lease_client *lease_client;
	struct hf_l2_announcer *l2_announcer;
	struct hf_interfaces *interfaces;
	struct hf_sync_client *sync;
	/* Has the backend probed soon, since its lbhost answers other nodes. */
	void (*expect_returns)(void *context, uint16_t backend);
	void *context;
};

struct hf_announcer {
	struct hf_announcer_deps deps;
	struct hf_ms contacts_updated_at;
	bool has_sent_ready; /* a lease has said that this node is ready */
};

void hf_announcer_start(struct hf_announcer *announcer, const struct hf_announcer_deps *deps);
void hf_announcer_stop(struct hf_announcer *announcer);

/* Updates which pools this node has reached. Call it 20 times a second. */
void hf_announcer_tick(struct hf_announcer *announcer);

/* Passes the configured lease time, and whether the node uses BGP, to the lease client. Call it
 * when the configuration has changed. */
void hf_announcer_configure(struct hf_announcer *announcer);

#endif
