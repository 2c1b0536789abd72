/* SPDX-License-Identifier: BSD-2-Clause */
/* Answers `lbctl explain`, which reports what this node would do with a given packet. */
#ifndef HF_LBNODE_EXPLAIN_H
#define HF_LBNODE_EXPLAIN_H

#include "lbnode/control/answer.h"

struct hf_explainer;

struct hf_explain_deps {
	const struct hf_lbnode *lbnode;
	const struct hf_planner *planner;
	const struct hf_forwarding *forwarding;
	const struct hf_backends *backends;
	const struct hf_dataplane *dataplane;
	const struct hf_interfaces *interfaces;
	const struct hf_sharing *sharing;
	struct hf_l2_election *l2_election;
};

/* Usually replies later, when the explainer (a helper process) has run the packet through a copy of
 * the XDP program. `deps` must outlive the explainer. Returns false if the connection must be
 * closed. */
bool hf_answer_explain(const struct hf_explain_deps *deps, struct hf_explainer *explainer,
		       const Holdfast__ExplainAsk *request, struct hf_connection *to);

#endif
