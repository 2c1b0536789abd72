/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * This folder has the node's part of the hairpin (lib/hairpin/hairpin.h). Start here.
 *
 * Runs the hairpin for the programs on this node. role_sender.h gives the backends what theirs
 * need. Neither is used in Kubernetes, where kube-proxy does this job, or in shadow mode, where
 * another load balancer has the VIPs.
 */
#ifndef HF_LBNODE_NODE_HAIRPIN_H
#define HF_LBNODE_NODE_HAIRPIN_H

struct hf_node_hairpin;

struct hf_node_hairpin_deps {
	const struct hf_lbnode *lbnode;
	const struct hf_planner *planner;
	const struct hf_forwarding *forwarding;
	const struct hf_backends *backends;
	const struct hf_home_updater *home_updater;
	const struct hf_readiness *readiness;
	struct hf_interfaces *interfaces;
};

/* Loads the programs. Returns 0 or a negative errno, logged. Call hf_node_hairpin_delete() even if
 * this fails. */
int hf_node_hairpin_open(struct hf_node_hairpin **hairpin, const struct hf_node_hairpin_deps *deps);
/* The event loop must run between these two calls. */
void hf_node_hairpin_stop(struct hf_node_hairpin *hairpin);
void hf_node_hairpin_delete(struct hf_node_hairpin *hairpin);

/* Call it 20 times a second. */
void hf_node_hairpin_tick(struct hf_node_hairpin *hairpin);
void hf_node_hairpin_on_route_change(struct hf_node_hairpin *hairpin);

#endif
