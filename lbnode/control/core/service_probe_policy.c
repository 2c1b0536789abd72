// SPDX-License-Identifier: BSD-2-Clause
/*
 * Decides when this node probes a service, that is, opens test TCP connections to its backends, and
 * whether the last result is still valid.
 *
 * Both depend on the service's current streak of unanswered client connections.
 * `activity->unanswered` is the streak's length, and `unanswered_since` its start. A result is
 * valid only for the streak in which it was obtained.
 */
#include "lbnode/control/core/service_probe_policy.h"

#include <netinet/in.h>

#define RETRY_AFTER_FAILURE_MS 3000
/* A successful probe is repeated less often, since the application sees it, and may log it. */
#define RETRY_AFTER_ANSWER_MS 30000

const char *hf_connect_result_name(enum hf_connect_result result)
{
	static const char *const names[] = { [HF_CONNECT_NOT_SENT] = "not sent",
					     [HF_CONNECT_NO_ANSWER] = "silent",
					     [HF_CONNECT_REFUSED] = "refuses",
					     [HF_CONNECT_ANSWERED] = "answers" };

	return names[result];
}

/* Whether the service has clients, has never answered one, and can be probed. A service with a
 * range of ports or addresses can't, since its backends need not serve the one port and address
 * that a probe would use. */
bool hf_service_is_suspect(const struct hf_config_service *service,
			   const struct hf_arrival_history *activity)
{
	return activity->unanswered && !hf_arrivals_has_answered(activity) &&
	       service->protocol == IPPROTO_TCP && service->port &&
	       service->port == service->last_port && hf_prefix_is_host(&service->vips);
}

bool hf_service_probe_is_current(const struct hf_service_probe_result *last,
				 const struct hf_arrival_history *activity)
{
	return activity->unanswered && last->probed_at.ms &&
	       last->unanswered_since.ms == activity->unanswered_since.ms;
}

bool hf_service_probe_is_due(const struct hf_service_probe_result *last,
			     const struct hf_arrival_history *activity, struct hf_ms now)
{
	const int64_t interval = last->result == HF_CONNECT_ANSWERED ? RETRY_AFTER_ANSWER_MS
								     : RETRY_AFTER_FAILURE_MS;

	return !hf_service_probe_is_current(last, activity) ||
	       now.ms - last->probed_at.ms >= interval;
}
