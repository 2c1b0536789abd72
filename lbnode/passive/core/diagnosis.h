/* SPDX-License-Identifier: BSD-2-Clause */
/* Says why a backend fails its checks or its clients, and what mends it. No I/O. */
#ifndef HF_LBNODE_PASSIVE_DIAGNOSIS_H
#define HF_LBNODE_PASSIVE_DIAGNOSIS_H

#include "lbnode/health/core/verdict.h"
#include "lbnode/passive/core/outlier_detection.h"

/* Causes for a backend whose checks pass, but whose clients are not served. */
#define HF_CAUSE_CLIENTS "clients get no answer"
#define HF_CAUSE_HANGING "clients' requests hang"
#define HF_CAUSE_CLOSED	 "clients' connections are closed without an answer"

#define HF_DIAGNOSIS_TEXT 400

struct hf_diagnosis {
	char text[HF_DIAGNOSIS_TEXT];
	char remedy[HF_HOST_FAULT_TEXT]; /* a command for the backend, or a sentence; may be empty
					  */
};

/* Explains a finding. */
void hf_diagnosis_of_finding(struct hf_diagnosis *out, const struct hf_outlier_finding *finding,
			     const struct hf_config_pool *pool, const struct hf_evidence *evidence);

/* Writes the cause of a verdict or a failed check, followed by what explains it. `finding`: the one
 * that has led to it, or NULL. */
void hf_diagnosis_explain(struct hf_diagnosis *out, const char *cause,
			  const struct hf_outlier_finding *finding,
			  const struct hf_config_pool *pool, const struct hf_evidence *evidence);

/* The service that the pool's checks go to. False: they go elsewhere. */
bool hf_diagnosis_checked_service(const struct hf_config_pool *pool,
				  const struct hf_evidence *evidence, struct hf_report_key *key);

#endif
