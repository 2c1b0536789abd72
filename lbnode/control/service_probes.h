/* SPDX-License-Identifier: BSD-2-Clause */
/* Probes services that have clients but have never answered one (core/service_verdict.h), by
 * connecting to their backends, one service at a time. `lbctl status` shows the results. */
#ifndef HF_LBNODE_SERVICE_PROBES_H
#define HF_LBNODE_SERVICE_PROBES_H

#include <uv.h>

#include "lbnode/control/tunnel_probe.h"

struct hf_service_probes_deps {
	const struct hf_planner *planner;
	const struct hf_forwarding *forwarding;
	const struct hf_flows *flows;
	struct hf_health_setup *health_setup; /* owns the probe tunnel */
};

/* Zero-initialize before use. The fields are private. */
struct hf_service_probes {
	struct hf_service_probes_deps deps;
	uv_timer_t timer;
	bool holds_tunnel;
	uint32_t next_service; /* index into the configuration's services */
	struct hf_service_verdict verdict[HF_MAX_SERVICES]; /* indexed by service id */

	/* The service that is being probed, unless `count` is 0: */
	uint32_t service_id, open_count;
	struct hf_ms unanswered_since, deadline;
	struct hf_tunnel_probe probe[HF_AUTOMATIC_PROBES];
};

void hf_service_probes_start(struct hf_service_probes *probes, uv_loop_t *loop,
			     const struct hf_service_probes_deps *deps);
void hf_service_probes_stop(struct hf_service_probes *probes);

/* Returns the last probe's result for the service with this id, for ServiceState.backend_probe; ""
 * if there is no valid one. */
const char *hf_service_probes_result(const struct hf_service_probes *probes, uint32_t id);

#endif
