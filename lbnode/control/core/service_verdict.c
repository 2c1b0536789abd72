// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/control/core/service_verdict.h"

#include <netinet/in.h>

#define AFTER_FAILURE_MS 3000
#define AFTER_ANSWER_MS	 30000 /* the application sees such a probe, and may log it */

const char *hf_connect_result_name(enum hf_connect_result result)
{
	static const char *const names[] = { [HF_CONNECT_NOT_SENT] = "not sent",
					     [HF_CONNECT_SILENT] = "silent",
					     [HF_CONNECT_REFUSED] = "refuses",
					     [HF_CONNECT_ANSWERED] = "answers" };

	return names[result];
}

/* Of a range of ports or addresses, backends need not serve the one that would be probed. */
bool hf_service_is_suspect(const struct hf_config_service *s, const struct hf_arrival *a)
{
	return a->unanswered && !hf_arrivals_has_answered(a) && s->protocol == IPPROTO_TCP &&
	       s->port && s->port == s->last_port && hf_prefix_is_host(&s->vips);
}

bool hf_service_verdict_is_valid(const struct hf_service_verdict *v, const struct hf_arrival *a)
{
	return a->unanswered && v->at.ms && v->silent_since.ms == a->unanswered_since.ms;
}

bool hf_service_verdict_is_due(const struct hf_service_verdict *v, const struct hf_arrival *a,
			       struct hf_ms now)
{
	const int64_t interval =
		v->result == HF_CONNECT_ANSWERED ? AFTER_ANSWER_MS : AFTER_FAILURE_MS;

	return !hf_service_verdict_is_valid(v, a) || now.ms - v->at.ms >= interval;
}
