/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Decides when this node probes a service, that is, opens test TCP connections to its backends, and
 * how long the result is valid. No I/O.
 *
 * If a service has clients but has never answered one, these clients may be only a scan or a SYN
 * flood. If the node's own connections fail too, for a cause that affects any client, the service
 * is down.
 */
#ifndef HF_LBNODE_CONTROL_SERVICE_PROBE_POLICY_H
#define HF_LBNODE_CONTROL_SERVICE_PROBE_POLICY_H

#include "lbnode/flows/core/arrivals.h"
#include "lib/config/config.h"

/* The result of a test connection, from worst to best. Among several backends, the best result
 * counts. */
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
	/* The service's `unanswered_since` at the time of the probe. A client that gets an answer
	 * ends that streak of unanswered connections, and so makes this result obsolete. */
	struct hf_ms unanswered_since;
	/* The probe has failed, but a backend's firewall may reject only the nodes. */
	bool is_unconfirmed;
};

/* Whether the service has clients, has never answered one, and is of a kind that probes can test.
 */
bool hf_service_is_suspect(const struct hf_config_service *service,
			   const struct hf_arrival_history *activity);
/* Whether a suspect service needs a probe now. */
bool hf_service_probe_is_due(const struct hf_service_probe_result *last,
			     const struct hf_arrival_history *activity, struct hf_ms now);
/* Whether the last probe was made during the current streak of unanswered client connections. */
bool hf_service_probe_is_current(const struct hf_service_probe_result *last,
				 const struct hf_arrival_history *activity);

#endif
