/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Warm start: populates a new data plane while the previous lbnode's data plane, if any, still
 * forwards. The new one first gets the previous backend ids, tables and view of the cluster, and
 * then the current configuration. Call the functions in the order below. They return 0, or a
 * negative errno that has been logged.
 */
#ifndef HF_LBNODE_WARM_START_H
#define HF_LBNODE_WARM_START_H

struct hf_dataplane;
struct hf_forwarding;
struct hf_planner;

struct hf_warm_start_deps {
	const struct hf_lbnode *lbnode;
	const struct hf_interfaces *interfaces;
	struct hf_netlink *netlink;
	struct hf_backends *backends;
	struct hf_all_homes *homes;
};

/* Loads the XDP program, and takes over the flow table and the backend ids that it refers to. The
 * caller closes *dataplane. */
int hf_warm_start_load_dataplane(const struct hf_warm_start_deps *deps,
				 struct hf_dataplane **dataplane);

/* Creates the forwarding state from the kernel's links and neighbours, and from the previous
 * lbnode's peers and pool tables. The caller deletes *forwarding. */
int hf_warm_start_init_forwarding(const struct hf_warm_start_deps *deps,
				  struct hf_dataplane *dataplane,
				  struct hf_forwarding **forwarding);

/* Builds the tables for the first plan (pools, backends and weights). Then waits up to a second for
 * ARP and ND to resolve the next hops, since the new program can't forward without their MAC
 * addresses. */
int hf_warm_start_apply_plan(const struct hf_warm_start_deps *deps,
			     const struct hf_dataplane *dataplane, struct hf_forwarding *forwarding,
			     struct hf_planner *planner);

#endif
