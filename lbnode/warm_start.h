/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Fills a new data plane while that of a former lbnode, if any, still forwards: first with the
 * former backend ids, tables and view of the cluster, then with the current configuration. The
 * functions are called in this order, and return 0 or a negative errno, logged.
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
};

/* Loads the program, and takes over the flow table and the ids of its backends. The caller closes
 * *dataplane. */
int hf_warm_start_load_dataplane(const struct hf_warm_start_deps *deps,
				 struct hf_dataplane **dataplane);

/* Learns links, neighbours and other nodes, and a former lbnode's tables. The caller deletes
 * *forwarding. */
int hf_warm_start_init_forwarding(const struct hf_warm_start_deps *deps,
				  struct hf_dataplane *dataplane,
				  struct hf_forwarding **forwarding);

/* Puts the first plan in force, and waits for its next hops: a program without them must not
 * replace one that forwards. */
int hf_warm_start_apply_plan(const struct hf_lbnode *lbnode, struct hf_forwarding *forwarding,
			     struct hf_planner *planner);

#endif
