// SPDX-License-Identifier: BSD-2-Clause
/* Chains the packet sampler and the packet tracer behind the data plane by tail calls; this chain
 * is called the tap. Also sets the gate: the coarse filter that decides which packets reach the
 * chain. */
#include "lbnode/dataplane/tap.h"

#include <bpf/bpf.h>
#include <bpf/libbpf.h>
#include <errno.h>
#include <stdlib.h>

#include "lbnode/bpf/hot/outcome.h"
#include "lb.skel.h"

static int set_tail_call(const struct bpf_map *map, uint32_t key, const struct bpf_program *program)
{
	int fd;

	if (!program) {
		bpf_map_delete_elem(bpf_map__fd(map), &key);
		return 0;
	}
	fd = bpf_program__fd(program);
	return bpf_map_update_elem(bpf_map__fd(map), &key, &fd, BPF_ANY);
}

/* The sampler needs all packets, so it gets a gate of zeros, which matches any. `is_on` is written
 * last, so that no packet meets a half-written gate when it is switched on. */
static void update_gate(const struct hf_tap *tap)
{
	const struct hf_trace_gate wanted =
		tap->sampler ? (struct hf_trace_gate){ .address = 0 } : tap->trace_gate;
	struct hf_trace_gate *gate = &tap->data_plane->data_trace->tracing;

	gate->address = wanted.address;
	gate->port = wanted.port;
	gate->drops_only = wanted.drops_only;
	__atomic_store_n(&gate->is_on, tap->sampler || tap->tracer, __ATOMIC_RELEASE);
}

int hf_tap_update(const struct hf_tap *tap)
{
	int err = tap->sampler ? set_tail_call(tap->after_sampler, 0, tap->tracer) : 0;

	/* `uncommon` is the data plane's array of tail calls. */
	if (!err)
		err = set_tail_call(tap->data_plane->maps.uncommon, HF_PROG_TRACE,
				    tap->sampler ?: tap->tracer);
	if (!err)
		update_gate(tap);
	return err;
}

/* Gives a new tracer or sampler its baseline. These programs find out what happened to a packet by
 * comparing the data plane's counters with their own copy, `to`. */
int hf_tap_copy_counters(const struct hf_tap *tap, const struct bpf_map *to)
{
	int cpus = libbpf_num_possible_cpus(), err = 0;
	uint64_t *counts = cpus > 0 ? calloc(cpus, sizeof(*counts)) : NULL;

	if (!counts)
		return -ENOMEM;
	for (uint32_t i = 0; i < HF_COUNTER_END && !err; i++) {
		err = bpf_map_lookup_elem(bpf_map__fd(tap->data_plane->maps.counters), &i, counts);
		if (!err)
			err = bpf_map_update_elem(bpf_map__fd(to), &i, counts, BPF_ANY);
	}
	free(counts);
	return err;
}
