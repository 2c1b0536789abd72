/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Decides when a service's backends are probed, and how long the result (the verdict) is valid.
 * Unanswered connections to a service that has never answered may be only a scan or a SYN flood. If
 * the node's own connections fail too, the service is down. No I/O.
 */
#ifndef HF_LBNODE_SERVICE_VERDICT_H
#define HF_LBNODE_SERVICE_VERDICT_H

#include "lbnode/flows/core/arrivals.h"
#include "lib/config/config.h"

/* The result of a probe. Among several backends, the greatest value counts. */
enum hf_connect_result {
	HF_CONNECT_NOT_SENT,
	HF_CONNECT_NO_ANSWER,
	HF_CONNECT_REFUSED,
	HF_CONNECT_ANSWERED,
};

/* Returns the result's name, as used in replies to lbctl. */
const char *hf_connect_result_name(enum hf_connect_result result);

/* The result of a service's last probe. Zero-initialize before use. */
struct hf_service_verdict {
	enum hf_connect_result result;
	struct hf_ms probed_at;
	/* hf_arrival_history.unanswered_since at the probe; the result is valid only for that
	 * period. */
	struct hf_ms unanswered_since;
};

/* Whether the service has clients, has never answered one, and is of a kind that probes can test.
 */
bool hf_service_is_suspect(const struct hf_config_service *service,
			   const struct hf_arrival_history *activity);
/* Whether a suspect service needs a probe now. */
bool hf_service_verdict_is_due(const struct hf_service_verdict *verdict,
			       const struct hf_arrival_history *activity, struct hf_ms now);
/* Whether the verdict belongs to the current period in which clients get no answer. */
bool hf_service_verdict_is_valid(const struct hf_service_verdict *verdict,
				 const struct hf_arrival_history *activity);

#endif
