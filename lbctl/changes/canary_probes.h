/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Makes a canary (the node that gets a configuration change first) probe the backends of its new
 * services, by connecting through their tunnels. The path from routers to nodes is not tested,
 * because the other nodes do not have these services yet.
 */
#ifndef HF_LBCTL_CANARY_PROBES_H
#define HF_LBCTL_CANARY_PROBES_H

#include "lbctl/changes/canary_evidence.h"

/* The progress of probing a node's new services. Must be zeroed before use. The caller frees
 * `results`. */
struct hf_canary_probes {
	/* Current state of the cluster; set it before each call of hf_canary_probe(). */
	const struct hf_cluster *cluster;
	struct hf_probe_result *results; /* one for each service of the canary */
	size_t count, next;
};

/* Probes the new services that have not answered yet, for about a second, and adds the outcomes so
 * far to `report`. `before` and `now` are the probing node before and after its reload. */
void hf_canary_probe(struct hf_canary_probes *probes, const char *instance,
		     const struct hf_node *before, const struct hf_node *now,
		     struct hf_evidence_report *report);

/* Probes the service's backends until one answers, for at most half a second a page. */
struct hf_probe_result hf_probe_service(const char *instance, const struct hf_node *node,
					const Holdfast__ServiceState *service);

/* Makes a node probe one of its services now. Returns a message, which the caller frees, if no
 * backend accepts the probe; otherwise NULL. The node must have reported its backends. */
char *hf_probe_find_failure(const char *instance, const struct hf_node *node,
			    const Holdfast__ServiceState *service);

#endif
