/* SPDX-License-Identifier: BSD-2-Clause */
/* Answers `lbctl trace`: reports what the data plane does with each packet that matches a
 * filter. */
#ifndef HF_LBNODE_TRACING_H
#define HF_LBNODE_TRACING_H

#include <uv.h>

#include "lib/socket/server.h"
#include "proto/control.pb-c.h"

/* The fields are private to tracing.c. */
struct hf_tracing {
	const struct hf_forwarding *forwarding;
	/* The hook in the data plane to which the tracer's BPF program is attached. */
	struct hf_tap *tap;
	struct hf_tracer *tracer; /* NULL: no trace is running */
	/* The id that lbctl has chosen for the running trace. */
	uint64_t session;
	uv_timer_t idle_timer; /* ends the trace when lbctl stops requesting packets */
};

void hf_tracing_init(struct hf_tracing *tracing, uv_loop_t *loop,
		     const struct hf_forwarding *forwarding, struct hf_tap *tap);
void hf_tracing_stop(struct hf_tracing *tracing);

/* Begins, continues or ends a trace, and replies with the packets that were traced since the last
 * request. Returns false if no reply can be sent. */
bool hf_tracing_answer(struct hf_tracing *tracing, const Holdfast__TraceAsk *request,
		       struct hf_connection *to);

#endif
