/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Decides when a service is probed, that is, when this node opens test TCP connections to its
 * backends, and how long the result (the verdict) is valid. No I/O.
 *
 * If a service has clients but has never answered one, these clients may be only a scan or a SYN
 * flood. If the node's own connections fail too, the service is down. struct hf_arrival_history has
 * the activity of a service's clients.
 */
#ifndef HF_LBNODE_CONTROL_SERVICE_PROBE_POLICY_H
#define HF_LBNODE_CONTROL_SERVICE_PROBE_POLICY_H

#include "lbnode/flows/core/arrivals.h"
#include "lib/config/config.h"

/* The result of a probe, from worst to best. Among several backends, the best result counts. */
enum hf_connect_result {
	HF_CONNECT_NOT_SENT,
	HF_CONNECT_NO_ANSWER,
	HF_CONNECT_REFUSED,
	HF_CONNECT_ANSWERED,
};

/* Returns the result's name, as used in replies to lbctl. */
const char *hf_connect_result_name(enum hf_connect_result result);

/* The result of a service's last probe. Zero-initialize before use. */
struct hf_service_probe_result {
	enum hf_connect_result result;
	struct hf_ms probed_at;
	/* When the run of unanswered client connections began during which the probe was made. The
	 * result is valid only for that run. */
	struct hf_ms unanswered_since;
};

/* Whether the service has clients, has never answered one, and is of a kind that probes can test.
 */
bool hf_service_is_suspect(const struct hf_config_service *service,
			   const struct hf_arrival_history *activity);
/* Whether a suspect service needs a probe now. */
bool hf_service_probe_is_due(const struct hf_service_probe_result *last,
			     const struct hf_arrival_history *activity, struct hf_ms now);
/* Whether the verdict belongs to the current run of unanswered client connections. */
bool hf_service_probe_is_current(const struct hf_service_probe_result *last,
				 const struct hf_arrival_history *activity);

#endif
