/* SPDX-License-Identifier: BSD-2-Clause */
/* Sets and ends overrides (lbnode/health/core/override.h). Wherever lbctl runs, it sends the
 * request to the same node, the **decider**, so that the guard sees concurrent commands one after
 * the other. Then it hands the decision to all nodes. */
#ifndef HF_LBCTL_CHANGES_DECIDER_H
#define HF_LBCTL_CHANGES_DECIDER_H

#include "lbctl/changes/change.h"

struct hf_override_command {
	const char *action; /* as in OverrideSet of control.proto, but never "none" */
	uint32_t weight;
	bool is_end;
	bool is_dry_run; /* only asks whether the decider would agree */
	bool is_quiet;	 /* the caller prints the result */
};

enum hf_decision {
	HF_DECISION_FAILED, /* nothing has changed, and the error is printed */
	HF_DECISION_MADE,
	HF_DECISION_NEEDLESS, /* there was no such override to end */
};

/* Returns the decider, or NULL if no lbnode answers. `cluster` must have HF_PART_FACTS. */
const struct hf_node *hf_find_decider(const struct hf_cluster *cluster);

enum hf_decision hf_decide_override(const struct hf_context *context,
				    const struct hf_cluster *cluster, const char *target,
				    const struct hf_override_command *command);

#endif
