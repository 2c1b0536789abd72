/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Outlier detection: finds out whether a backend fails its real clients. The evidence is the report
 * of lbhost, the agent on the backend (lib/backend/service_report.h), so the backend's own kernel
 * must show the failures. Its peers (other backends of the pool) only show whether clients would
 * fare better there. No I/O.
 *
 * Each service is evaluated separately, and so is each step of a connection: accepting the SYN, the
 * handshake, and the first answer. So a SYN flood hides only failed handshakes, and only at its own
 * service.
 */
#ifndef HF_LBNODE_PASSIVE_OUTLIER_DETECTION_H
#define HF_LBNODE_PASSIVE_OUTLIER_DETECTION_H

#include "lbnode/passive/core/evidence.h"

/* How certain it is that clients are failing, from least to most. */
enum hf_harm {
	HF_HARM_NONE,
	HF_HARM_POSSIBLE,
	HF_HARM_CERTAIN,
	HF_HARM_AVOIDABLE, /* certain, and other backends would serve these clients */
};

struct hf_outlier_finding {
	enum hf_harm harm;
	/* The failing service; family 0: no client's packets reach any service. */
	struct hf_report_key key;
	enum hf_conn_step step;
	enum hf_conn_result result; /* the most frequent failure */
	/* The report's facts (enum hf_service_fact) that explain the failure. */
	uint16_t blocking_facts;
	bool lacks_tunnel;   /* the failure is explained by tunnel probes that did not return */
	bool lacks_capacity; /* the failure is explained by overloaded peers */
	double pass_rate;    /* the fraction of the backend's connections that still pass */
};

/* Evaluates all of the backend's services, and returns the worst finding. */
struct hf_outlier_finding hf_outlier_detect(const struct hf_evidence *evidence);

enum hf_recovery {
	HF_RECOVERY_UNKNOWN,
	HF_RECOVERY_STILL_FAILS,
	HF_RECOVERY_BLOCKED, /* the cause persists, so test connections are certain to fail */
	HF_RECOVERY_DONE,
};

/* Returns whether a finding still applies to a backend that now gets few new connections, or
 * none. */
enum hf_recovery hf_outlier_reevaluate(const struct hf_outlier_finding *finding,
				       const struct hf_evidence *evidence);

#endif
