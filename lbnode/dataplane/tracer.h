/* SPDX-License-Identifier: BSD-2-Clause */
/* Traces packets in the data plane (bpf/trace.bpf.c) for as long as a tracer is open. */
#ifndef HF_LBNODE_TRACER_H
#define HF_LBNODE_TRACER_H

#include <stdbool.h>
#include <stdint.h>

#include "lbnode/bpf/trace_types.h"
#include "lbnode/dataplane/tap.h"

struct hf_tracer;

/* Starts tracing the packets that match the filter. `tap` is the data plane's hook for programs
 * that observe packets, and can have one tracer at a time. Tracing ends by itself if nobody reads
 * packets for some seconds. Returns 0, or logs and returns a negative errno. */
int hf_tracer_open(struct hf_tracer **tracer, struct hf_tap *tap,
		   const struct hf_trace_filter *filter);
/* Does nothing for NULL. */
void hf_tracer_close(struct hf_tracer *tracer);

/* Calls handler() for the packets that have arrived, until it returns false. The packet of that
 * last call is consumed, too. */
void hf_tracer_read(struct hf_tracer *tracer,
		    bool (*handler)(void *context, const struct hf_trace_event *packet),
		    void *context);

/* Returns the number of matching packets that were lost because nobody read them in time. */
uint64_t hf_tracer_missed(const struct hf_tracer *tracer);

#endif
