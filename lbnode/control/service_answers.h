/* SPDX-License-Identifier: BSD-2-Clause */
/* Answers `lbctl services`: reports each service's traffic, and whether routers deliver its
 * packets. */
#ifndef HF_LBNODE_SERVICE_ANSWERS_H
#define HF_LBNODE_SERVICE_ANSWERS_H

#include "lbnode/control/answer.h"

struct hf_service_answers_deps {
	const struct hf_planner *planner;
	const struct hf_forwarding *forwarding;
	const struct hf_dataplane *dataplane;
	const struct hf_flows *flows;
	const struct hf_passive *passive;
	struct hf_vip_probes *vip_probes;
	const struct hf_service_probes *service_probes;
};

/* Replies with one page of services, beginning at index `start`. Returns false if the reply can't
 * be sent. */
bool hf_answer_services(const struct hf_service_answers_deps *deps,
			const Holdfast__ServicesAsk *request, struct hf_connection *to);

#endif
