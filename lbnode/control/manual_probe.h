/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Answers `lbctl probe`, which tests both halves of a service's path on demand:
 *
 * - From the routers to the nodes: this node sends VIP probes (test packets for the service) to its
 *   routers, which should deliver them to some node.
 * - From this node to the backends: it opens a test TCP connection to each backend.
 *
 * Nothing blocks: lbctl begins a session, and repeats its request to poll for the results.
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
	struct hf_passive *passive;
	/* Owns the BPF programs that steer a test connection through the tunnel to its backend. */
	struct hf_check_runner *check_runner;
};

/* The current session, that is, one run of `lbctl probe`. The fields are private to
 * manual_probe.c. */
struct hf_manual_probe {
	struct hf_manual_probe_deps deps;
	uv_timer_t session_timer;
	/* lbctl chooses `session_id`; 0: there is no session. `backend_count` entries of `backend`
	 * are in use. */
	uint32_t session_id, backend_count;
	uint32_t probed_router_mask; /* Bit i is set if VIP probes were sent to router i. */
	struct hf_manual_probe_backend {
		uint64_t identity;
		struct hf_test_connection connection;
	} backend[HF_MANUAL_CONNECTIONS_MAX];
};

/* Initialises *manual, which must be zeroed. Nothing is sent before lbctl's first request. */
void hf_manual_probe_init(struct hf_manual_probe *manual, uv_loop_t *loop,
			  const struct hf_manual_probe_deps *deps);
void hf_manual_probe_stop(struct hf_manual_probe *manual);

/* Begins a session if the request says so, and replies with the results so far. Returns false if
 * the reply can't be sent. */
bool hf_manual_probe_answer(struct hf_manual_probe *manual, const Holdfast__ProbeAsk *request,
			    struct hf_connection *to);

#endif
