/* SPDX-License-Identifier: BSD-2-Clause */
/* Distinguishes a service that is down from one that is only being scanned or flooded. Both have
 * clients whose handshakes never complete. So this node probes such a service: it opens test TCP
 * connections to the service's backends. `lbctl status` shows the results. */
#ifndef HF_LBNODE_SERVICE_PROBES_H
#define HF_LBNODE_SERVICE_PROBES_H

#include <uv.h>

#include "lbnode/control/test_connection.h"
#include "lbnode/reach/vip_probes.h"

struct hf_service_probes_deps {
	const struct hf_planner *planner;
	const struct hf_forwarding *forwarding;
	const struct hf_flows *flows;
	struct hf_passive *passive;
	/* Owns the probe tunnel: the BPF programs that steer a test connection to its backend. */
	struct hf_check_runner *check_runner;
};

/* Zero-initialize before use. The fields are private. */
struct hf_service_probes {
	struct hf_service_probes_deps deps;
	uv_timer_t timer;
	bool holds_tunnel;
	uint32_t next_service; /* index into the configuration's services */
	/* The last probe's result, indexed by service id. */
	struct hf_service_probe_result last_result[HF_MAX_SERVICES];

	/* The service that is being probed, and the number of entries in `connection`. While that
	 * number is 0, no service is being probed. */
	uint32_t service_id, open_count;
	/* Since when that service's clients have got no answer, and when its probe times out. */
	struct hf_ms unanswered_since, deadline;
	struct hf_probe_destination target;
	char pool[HF_CONFIG_NAME_MAX + 1];
	struct hf_test_connection connection[HF_AUTOMATIC_CONNECTIONS_MAX];
	uint64_t identity[HF_AUTOMATIC_CONNECTIONS_MAX]; /* of each connection's backend */
};

void hf_service_probes_start(struct hf_service_probes *probes, uv_loop_t *loop,
			     const struct hf_service_probes_deps *deps);
void hf_service_probes_stop(struct hf_service_probes *probes);

/* Returns the name of the last probe's result for the service with this id, for lbctl. Returns ""
 * if the service has not been probed since its clients last got an answer. */
const char *hf_service_probes_result_name(const struct hf_service_probes *probes, uint32_t id);

#endif
