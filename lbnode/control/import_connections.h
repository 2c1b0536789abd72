/* SPDX-License-Identifier: BSD-2-Clause */
/* Takes over open connections of another load balancer, whose VIPs move here. */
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

/* Reports these flows to their owners, and answers how many there are. Also false if the message is
 * wrong. */
bool hf_answer_import(const struct hf_import_deps *deps, const Holdfast__LearnFlows *flows,
		      struct hf_connection *to);

#endif
