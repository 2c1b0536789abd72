/* SPDX-License-Identifier: BSD-2-Clause */
/* Answers `lbctl backends`: reports each backend's health checks, traffic and faults. */
#ifndef HF_LBNODE_BACKEND_ANSWERS_H
#define HF_LBNODE_BACKEND_ANSWERS_H

#include "lbnode/control/answer.h"

struct hf_backend_answers_deps {
	const struct hf_planner *planner;
	const struct hf_forwarding *forwarding;
	const struct hf_backends *backends;
	const struct hf_dataplane *dataplane;
	const struct hf_health *health;
	const struct hf_shared_state *shared;
	const struct hf_flows *flows;
	const struct hf_home_updater *home_updater;
	const struct hf_path_probes *path_probes;
	const struct hf_direct_monitor *direct_monitor;
	const struct hf_changes *changes;
	struct hf_passive *passive;
	const struct hf_balancer *balancer;
};

/* Replies with one page of the requested backends. Returns false if the reply can't be sent; the
 * caller must then close the connection. */
bool hf_answer_backends(const struct hf_backend_answers_deps *deps,
			const Holdfast__BackendsAsk *request, struct hf_connection *to);

#endif
