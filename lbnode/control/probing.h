/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Answers `lbctl probe`. Sends probes for a service to this node's routers, and connects to the
 * service through the tunnel of each backend. Nothing waits: the caller asks again for results.
 */
#ifndef HF_LBNODE_PROBING_H
#define HF_LBNODE_PROBING_H

#include <uv.h>

#include "lbnode/control/tunnel_probe.h"
#include "lib/socket/server.h"
#include "proto/control.pb-c.h"

struct hf_probing_needs {
	const struct hf_planner *planner;
	const struct hf_forwarding *forwarding;
	struct hf_vip_probes *vip_probes;
	struct hf_health_setup *checks; /* which have the tunnels */
};

/* Its fields are probing.c's own. */
struct hf_probing {
	struct hf_probing_needs needs;
	uv_timer_t end;
	uint32_t session, count;
	uint32_t routers_sent; /* a bit for each */
	struct hf_probing_backend {
		uint64_t identity;
		struct hf_tunnel_probe probe;
	} backend[HF_MANUAL_PROBES];
};

void hf_probing_start(struct hf_probing *probing, uv_loop_t *loop,
		      const struct hf_probing_needs *needs);
void hf_probing_stop(struct hf_probing *probing);

bool hf_probing_answer(struct hf_probing *probing, const Holdfast__ProbeAsk *ask,
		       struct hf_connection *to);

#endif
