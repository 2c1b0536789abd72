/* SPDX-License-Identifier: BSD-2-Clause */
/* Explains to an operator why a backend fails its health checks or its clients, and suggests a
 * remedy. The evidence comes mainly from the report of lbhost, the agent on the backend. No I/O. */
#ifndef HF_LBNODE_PASSIVE_DIAGNOSIS_H
#define HF_LBNODE_PASSIVE_DIAGNOSIS_H

#include "lbnode/health/core/verdict.h"
#include "lbnode/passive/core/outlier_detection.h"

#define HF_DIAGNOSIS_TEXT 400

struct hf_diagnosis {
	char text[HF_DIAGNOSIS_TEXT];
	/* What to do about it: a command to run on the backend, or a sentence. May be empty. */
	char remedy[HF_HOST_FAULT_TEXT];
};

/* Explains a finding: a fault that passive health checking has detected in a backend's real
 * connections (outlier_detection.h). Returns whether it has an explanation. */
bool hf_diagnosis_of_finding(struct hf_diagnosis *out, const struct hf_outlier_finding *finding,
			     const struct hf_config_pool *pool, const struct hf_evidence *evidence);

/* Explains why a backend is down or has failed a check. The text is `cause`, followed by the
 * explanation. `finding` is the fault that passive health checking has detected, or NULL. */
void hf_diagnosis_explain(struct hf_diagnosis *out, const struct hf_cause *cause,
			  const struct hf_outlier_finding *finding,
			  const struct hf_config_pool *pool, const struct hf_evidence *evidence);

/* Sets *key to the VIP, port and protocol that the pool's health checks test, by which a report
 * identifies that service. Returns false if the checks test no such service. */
bool hf_diagnosis_checked_service(const struct hf_config_pool *pool,
				  const struct hf_evidence *evidence, struct hf_report_key *key);

#endif
