/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Outlier detection: finds out whether a backend fails its real clients. The evidence is the report
 * of lbhost, the agent on the backend (lib/backend/service_report.h), so the backend's own kernel
 * must show the failures. Its peers (other backends of the pool) only show whether clients would
 * fare better there. No I/O.
 *
 * Each service is evaluated separately, and so is each step of a connection: accepting the SYN, the
 * handshake, and the first answer. A SYN flood makes handshakes fail at all backends, which masks a
 * real fault at that step. But it masks no other step or service.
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

/* A fault that was found at a backend, unless `harm` is HF_HARM_NONE. */
struct hf_outlier_finding {
	enum hf_harm harm;
	/* The failing service. An address family of 0 means the backend as a whole. */
	struct hf_report_key key;
	/* The step at which connections fail. */
	enum hf_conn_step step;
	enum hf_conn_result result; /* the most frequent failure */
	/* The flags in the report (enum hf_service_fact) that explain the failure, such as a
	 * missing listener; 0: none. */
	uint16_t cause_facts;
	/* The backend's tunnel is broken: lbhost does not return this node's test packets. */
	bool is_tunnel_broken;
	bool is_port_closed; /* by ports.h, which needs no clients */
	/* Peers are overloaded, so they could not take over the backend's clients. */
	bool lacks_capacity;
	double pass_rate; /* the fraction of the backend's connections that still pass */
};

/* Evaluates all of the backend's services, and returns the worst finding. */
struct hf_outlier_finding hf_outlier_detect(const struct hf_evidence *evidence);

enum hf_recovery {
	HF_RECOVERY_UNKNOWN,
	HF_RECOVERY_STILL_FAILS,
	HF_RECOVERY_CAUSE_PERSISTS, /* test connections are certain to fail */
	HF_RECOVERY_DONE,
};

/* Decides whether a backend has recovered from the fault in `finding`. The backend was ejected for
 * it, and now gets few new connections, or none. */
enum hf_recovery hf_outlier_reevaluate(const struct hf_outlier_finding *finding,
				       const struct hf_evidence *evidence);

#endif
