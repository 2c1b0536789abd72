/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Evaluates a configuration change from the state of the canary, the node that got it first. No
 * I/O. `before` and `now` are the same node before and after its reload, with HF_PART_SERVICES and
 * HF_PART_BACKENDS. A failure counts if `lbctl status` would report it as a new fault once all
 * nodes have the change.
 */
#ifndef HF_LBCTL_CANARY_EVIDENCE_H
#define HF_LBCTL_CANARY_EVIDENCE_H

#include "lbctl/client/cluster.h"

/* Each text describes the first finding of its kind, or is NULL if there is none. */
struct hf_evidence_report {
	char *fault;
	char *missing;	     /* evidence that may still come */
	char *unverified;    /* evidence that can't be had, which does not fail the canary */
	uint32_t timeout_ms; /* longest timeout of the checks whose result is missing */
};

/* Sets one of a report's texts, unless it is already set. */
__attribute__((format(printf, 2, 3))) void hf_evidence_record(char **text, const char *format, ...);
void hf_evidence_report_free(struct hf_evidence_report *report);

/* Adds the findings about new and changed checks, and about pools that have no backends. */
void hf_evidence_add_checks(struct hf_evidence_report *report, const struct hf_node *before,
			    const struct hf_node *now);

/* Whether a service of `now` is new, or has none of its old backends left. */
bool hf_evidence_needs_probe(const struct hf_node *before, const struct hf_node *now,
			     const Holdfast__ServiceState *service);

/* The result of a probe. A service's outcome is the greatest value among its backends. */
enum hf_probe_outcome {
	HF_OUTCOME_UNTRIED,
	HF_OUTCOME_NOT_SENT,
	HF_OUTCOME_SILENT,
	HF_OUTCOME_REFUSED,
	HF_OUTCOME_ANSWERED,
};

enum hf_probe_outcome hf_evidence_probe_outcome(const Holdfast__Probed *probed);

/* Adds the finding about a service's probe. `control_answered`: the probe of an unchanged service
 * was answered, so routers and firewalls let such answers reach the canary. */
void hf_evidence_add_probe(struct hf_evidence_report *report, const Holdfast__ServiceState *service,
			   enum hf_probe_outcome outcome, bool control_answered);

#endif
