/* SPDX-License-Identifier: BSD-2-Clause */
/* Collects the facts that lbnode's guard of drains and disables lacks
 * (lbnode/health/core/outage_guard.h). Its verdicts lag by seconds, and a pool may have no check,
 * so the backends are probed now. */
#ifndef HF_LBCTL_CHANGES_GUARD_EVIDENCE_H
#define HF_LBCTL_CHANGES_GUARD_EVIDENCE_H

#include "lbctl/client/cluster.h"
#include "lib/config/config.h"

#define HF_EVIDENCE_MAX 12 /* of each kind, so that the request fits a message */

struct hf_guard_evidence {
	Holdfast__GuardEvidence message; /* points into the other fields, and into the cluster */
	struct hf_failed_backend {
		Holdfast__ProbeFailure message;
		char pool[HF_CONFIG_NAME_MAX + 1], name[HF_CONFIG_NAME_MAX + 1];
		uint32_t failures;
	} failed[HF_EVIDENCE_MAX];
	Holdfast__ProbeFailure *failures[HF_EVIDENCE_MAX];
	char own_addresses[HF_EVIDENCE_MAX][HF_ADDRESS_TEXT];
	char *addresses[HF_EVIDENCE_MAX], *successors[HF_EVIDENCE_MAX];
};

/* Fills in the evidence for taking out an override's target. `cluster` must have HF_PART_FACTS.
 * `prober` may be NULL, to send no probe. */
void hf_guard_evidence_collect(struct hf_guard_evidence *evidence, const char *instance,
			       const struct hf_cluster *cluster, const struct hf_node *prober,
			       const char *target);

/* Whether the node is ready, and not drained. */
bool hf_node_serves(const struct hf_node *node);

#endif
