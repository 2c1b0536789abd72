/* SPDX-License-Identifier: BSD-2-Clause */
/* Imports the open connections of another load balancer, whose VIPs are moving to this cluster. */
#ifndef HF_LBNODE_CONTROL_IMPORT_CONNECTIONS_H
#define HF_LBNODE_CONTROL_IMPORT_CONNECTIONS_H

#include "lbnode/control/answer.h"

struct hf_import_deps {
	const struct hf_lbnode *lbnode;
	const struct hf_planner *planner;
	const struct hf_forwarding *forwarding;
	const struct hf_backends *backends;
	struct hf_sharing *sharing;
	struct hf_sync_client *sync;
};

/* Sends each flow and its backend to the flow's owners (the nodes that store the replicas of its
 * flow table entry). Replies with the numbers of imported and rejected flows. Returns false if the
 * message is malformed, or if the reply can't be sent. */
bool hf_answer_import(const struct hf_import_deps *deps, const Holdfast__LearnFlows *flows,
		      struct hf_connection *to);

#endif
