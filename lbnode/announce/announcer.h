/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * This folder has routers and clients send packets for VIPs to this node. readiness.h says whether
 * the node can serve at all. lease_client.h tells lbbgp what to announce by BGP, and l2_announcer.h
 * holds addresses on the segment, by ARP. Start here, and then read core/lease.h and
 * core/l2_election.h.
 *
 * This file finds the VIPs that this node can serve, and gives them to both.
 */
#ifndef HF_LBNODE_ANNOUNCE_ANNOUNCER_H
#define HF_LBNODE_ANNOUNCE_ANNOUNCER_H

struct hf_announcer_deps {
	const struct hf_lbnode *lbnode;
	/* The sources of facts: */
	const struct hf_planner *planner;
	const struct hf_forwarding *forwarding;
	const struct hf_backends *backends;
	const struct hf_health *health;
	const struct hf_path_probes *path_probes;
	struct hf_readiness *readiness;
	/* Those that get the result, and lbbgp's answer: */
	struct hf_lease_client *lease;
	struct hf_l2_announcer *l2_announcer;
	struct hf_interfaces *interfaces;
	struct hf_sync_client *sync;
};

struct hf_announcer {
	struct hf_announcer_deps deps;
};

void hf_announcer_start(struct hf_announcer *announcer, const struct hf_announcer_deps *deps);
void hf_announcer_stop(struct hf_announcer *announcer);

/* To be called when the configuration has changed. */
void hf_announcer_configure(struct hf_announcer *announcer);

#endif
