/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Makes a canary probe the backends of its new services, by connecting through their tunnels. The
 * path from routers to nodes is not tested, because the other nodes do not have these services yet.
 */
#ifndef HF_LBCTL_CANARY_PROBES_H
#define HF_LBCTL_CANARY_PROBES_H

#include "lbctl/changes/canary_evidence.h"

/* Must be zeroed before use. The caller frees `outcomes`. */
struct hf_canary_probes {
	/* Current state of the canary's cluster; set it before each call. */
	const struct hf_cluster *cluster;
	enum hf_probe_outcome *outcomes; /* one for each service of the canary */
	size_t count, next;
	bool control_answered; /* as in hf_evidence_add_probe() */
};

/* Probes services that have not answered yet, for about a second, and adds the findings so far. */
void hf_canary_probe(struct hf_canary_probes *probes, const char *instance,
		     const struct hf_node *before, const struct hf_node *now,
		     struct hf_evidence_report *report);

/* Makes a node probe one of its services now. Returns a message, which the caller frees, if the
 * probe proves that no backend serves it; otherwise NULL. The node must have reported its
 * backends. */
char *hf_probe_find_failure(const char *instance, const struct hf_node *node,
			    const Holdfast__ServiceState *service);

#endif
