/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Finds out from a backend's report (lib/backend/service_report.h) whether it fails its clients.
 * Its own kernel must show the failures. Other backends of the pool only tell whether clients would
 * fare better there. Each service and each step of a connection is judged by itself, so a SYN flood
 * hides nothing but failed handshakes, and only at its own service. No I/O.
 */
#ifndef HF_LBNODE_PASSIVE_OUTLIER_DETECTION_H
#define HF_LBNODE_PASSIVE_OUTLIER_DETECTION_H

#include "lbnode/passive/core/evidence.h"

enum hf_harm {
	HF_HARM_NONE,
	HF_HARM_POSSIBLE,
	HF_HARM_CERTAIN,
	HF_HARM_AVOIDABLE, /* certain, and other backends serve such clients */
};

struct hf_outlier_finding {
	enum hf_harm harm;
	struct hf_report_key key; /* family 0: no client's packets reach any service */
	enum hf_conn_step step;
	enum hf_conn_result result; /* the most frequent failure */
	uint16_t blocking_facts;    /* the facts of the report that explain it */
	bool lacks_tunnel;	    /* or this does: probes did not return */
	bool lacks_capacity;	    /* or this: peers are overloaded */
	double pass_rate;	    /* the share of its connections that still pass */
};

/* Returns the worst finding of all services. */
struct hf_outlier_finding hf_outlier_detect(const struct hf_evidence *evidence);

enum hf_recovery {
	HF_RECOVERY_UNKNOWN,
	HF_RECOVERY_STILL_FAILS,
	HF_RECOVERY_BLOCKED, /* a trial is certain to fail */
	HF_RECOVERY_DONE,
};

/* Whether a finding still holds for a backend that gets few new connections, or none. */
enum hf_recovery hf_outlier_reevaluate(const struct hf_outlier_finding *finding,
				       const struct hf_evidence *evidence);

#endif
