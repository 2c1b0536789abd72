/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Answers `lbctl probe`. Sends test packets for a service to this node's routers, and connects to
 * the service through the tunnel of each backend. Nothing blocks: lbctl repeats its request to poll
 * for the results.
 */
#ifndef HF_LBNODE_CONTROL_MANUAL_PROBE_H
#define HF_LBNODE_CONTROL_MANUAL_PROBE_H

#include <uv.h>

#include "lbnode/control/test_connection.h"
#include "lib/socket/server.h"
#include "proto/control.pb-c.h"

struct hf_manual_probe_deps {
	const struct hf_planner *planner;
	const struct hf_forwarding *forwarding;
	struct hf_vip_probes *vip_probes;
	/* Owns the probe tunnel, which sends a socket's packets to a given backend. */
	struct hf_health_setup *health_setup;
};

/* The current session, that is, one run of `lbctl probe`. The fields are private to
 * manual_probe.c. */
struct hf_manual_probe {
	struct hf_manual_probe_deps deps;
	uv_timer_t session_timer;
	/* `session` is an id that lbctl has chosen; 0: there is no session. */
	uint32_t session_id, backend_count;
	uint32_t probed_router_mask; /* bitmap of the routers to which probes were sent */
	struct hf_manual_probe_backend {
		uint64_t identity;
		struct hf_test_connection connection;
	} backend[HF_MANUAL_CONNECTIONS_MAX];
};

void hf_manual_probe_init(struct hf_manual_probe *manual, uv_loop_t *loop,
			  const struct hf_manual_probe_deps *deps);
void hf_manual_probe_stop(struct hf_manual_probe *manual);

/* Begins a session if the request says so, and replies with the results so far. Returns false if
 * the reply can't be sent. */
bool hf_manual_probe_answer(struct hf_manual_probe *manual, const Holdfast__ProbeAsk *request,
			    struct hf_connection *to);

#endif
