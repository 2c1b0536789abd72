/* SPDX-License-Identifier: BSD-2-Clause */
/* Reports this node's status (a NodeFacts message) and its log to lbctl. The functions return false
 * if their reply can't be sent. */
#ifndef HF_LBNODE_CONTROL_NODE_STATUS_H
#define HF_LBNODE_CONTROL_NODE_STATUS_H

#include "lbnode/control/answer.h"

struct hf_node_status_deps {
	const struct hf_lbnode *lbnode;
	const struct hf_planner *planner;
	const struct hf_health *health;
	const struct hf_flows *flows;
	const struct hf_interfaces *interfaces;
	const struct hf_reconcile *reconcile;
	const struct hf_own_backend *own_backend;
	const struct hf_reload *reload;
	const struct hf_changes *changes;
	const struct hf_sync_status *sync;
	const struct hf_node_metrics *metrics;
	struct hf_forwarding *forwarding;
	const struct hf_backends *backends;
	struct hf_dataplane *dataplane;
	struct hf_readiness *readiness;
	struct hf_l2_election *l2_election;
};

bool hf_answer_node_status(const struct hf_node_status_deps *deps, struct hf_connection *to);
/* Replies with the log lines after line number `after`, as many as fit in one message. */
bool hf_answer_log(uint64_t after, struct hf_connection *to);

#endif
