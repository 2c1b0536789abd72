// SPDX-License-Identifier: BSD-2-Clause
/* Loads the BPF program that traces packets, and reads its ring buffer. The data plane reaches the
 * program by a tail call. The "tap" (tap.h, not a TAP device) manages that call, which the tracer
 * shares with the packet sampler. */
#include "lbnode/dataplane/tracer.h"

#include <bpf/bpf.h>
#include <bpf/libbpf.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "lbnode/bpf/maps/types.h"
#include "lbnode/dataplane/program.h"
#include "lib/base/log.h"
#include "lib/base/step.h"
#include "lib/base/time.h"
#include "lb.skel.h"
#include "trace.skel.h"
#include "trace_tc.skel.h"

#define TIMEOUT_MS 5000 /* the data plane stops tracing if nothing is read for this long */

struct hf_tracer {
	struct hf_tap *tap;
	struct trace_bpf *bpf;
	struct ring_buffer *ring;
	/* Set during hf_tracer_read(): */
	bool (*handler)(void *context, const struct hf_trace_event *packet);
	void *context;
};

static int on_trace_event(void *context, void *data, size_t size)
{
	struct hf_tracer *t = context;

	if (size < sizeof(struct hf_trace_event))
		return 0;
	/* -EAGAIN is no error here; it stops ring_buffer__consume(). */
	return t->handler(t->context, data) ? 0 : -EAGAIN;
}

static void extend_timeout(struct hf_tracer *t)
{
	*(volatile __u64 *)&t->bpf->bss->deadline_ns = (hf_now().ms + TIMEOUT_MS) * 1000000;
}

/* Opens the tracer for the data plane's hook, XDP or tc, since a tail call can't cross hooks. */
static int open_tracer(struct hf_tracer *t)
{
	t->bpf = calloc(1, sizeof(*t->bpf));
	if (!t->bpf || trace_bpf__create_skeleton(t->bpf))
		return -ENOMEM;
	if (hf_program_is_in_tc(t->tap->data_plane))
		t->bpf->skeleton->data = trace_tc_bpf__elf_bytes(&t->bpf->skeleton->data_sz);
	return bpf_object__open_skeleton(t->bpf->skeleton, NULL);
}

static int load_tracer(struct hf_tracer *t, struct hf_tap *tap,
		       const struct hf_trace_filter *filter)
{
	const struct lb_bpf *lb = tap->data_plane;
	int err;

	t->tap = tap;
	err = open_tracer(t);
	if (err)
		return err;
	memcpy((void *)&t->bpf->rodata->filter, filter, sizeof(*filter));
	/* Share four maps with the data plane: its counters, the current packet's metadata (`seen`)
	 * and QUIC connection ID, and the gate (`data_trace`; see gate_of()). */
	err = bpf_map__reuse_fd(t->bpf->maps.counters, bpf_map__fd(lb->maps.counters));
	if (!err)
		err = bpf_map__reuse_fd(t->bpf->maps.seen, bpf_map__fd(lb->maps.seen));
	if (!err)
		err = bpf_map__reuse_fd(t->bpf->maps.quic_id, bpf_map__fd(lb->maps.quic_id));
	if (!err)
		err = bpf_map__reuse_fd(t->bpf->maps.data_trace, bpf_map__fd(lb->maps.data_trace));
	if (!err)
		err = trace_bpf__load(t->bpf);
	if (err)
		return err;
	t->ring = ring_buffer__new(bpf_map__fd(t->bpf->maps.traced), on_trace_event, t, NULL);
	return t->ring ? 0 : -errno;
}

/* Returns the gate: a coarse version of the filter, by which the data plane skips the tracer for
 * most other packets. It has one address, as the sum of its two 64-bit halves, and one port; 0
 * matches any. The client's are preferred, since they match fewer packets than the VIP's. */
static struct hf_trace_gate gate_of(const struct hf_trace_filter *filter)
{
	const struct hf_trace_endpoint *endpoint =
		filter->client.family ? &filter->client : &filter->vip;

	return (struct hf_trace_gate){
		.address = endpoint->family ? hf_get_word_pair(endpoint->address) +
						      hf_get_word_pair(endpoint->address + 2)
					    : 0,
		.port = filter->client.port ?: filter->vip.port,
		.drops_only = filter->drops_only,
	};
}

int hf_tracer_open(struct hf_tracer **tracer, struct hf_tap *tap,
		   const struct hf_trace_filter *filter)
{
	HF_TIMED_STEP("loading the tracing program");
	struct hf_tracer *t = calloc(1, sizeof(*t));
	int err = t ? load_tracer(t, tap, filter) : -ENOMEM;

	/* The map `before` has the counters as they were before the current packet. The program
	 * compares them to see what happened to that packet. */
	if (!err)
		err = hf_tap_copy_counters(tap, t->bpf->maps.before);
	if (!err) {
		extend_timeout(t);
		tap->tracer = t->bpf->progs.holdfast_trace;
		tap->trace_gate = gate_of(filter);
		err = hf_tap_update(tap);
	}
	if (err) {
		hf_error("the kernel refuses to trace packets: %s; --debug shows the reasons",
			 strerror(-err));
		hf_tracer_close(t);
		return err;
	}
	*tracer = t;
	return 0;
}

void hf_tracer_close(struct hf_tracer *t)
{
	if (!t)
		return;
	t->tap->tracer = NULL;
	hf_tap_update(t->tap);
	ring_buffer__free(t->ring);
	trace_bpf__destroy(t->bpf);
	free(t);
}

void hf_tracer_read(struct hf_tracer *t,
		    bool (*handler)(void *context, const struct hf_trace_event *packet),
		    void *context)
{
	extend_timeout(t);
	t->handler = handler;
	t->context = context;
	ring_buffer__consume(t->ring);
}

uint64_t hf_tracer_missed(const struct hf_tracer *t)
{
	return *(volatile __u64 *)&t->bpf->bss->missed;
}
