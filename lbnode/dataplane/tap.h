/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The tap (not a TAP device) is the data plane's one tail call for BPF programs that observe
 * packets. The packet tracer and the packet sampler share it:
 *
 *	data plane --> sampler --> tracer
 *
 * Either may be missing. The gate is a coarse version of the tracer's filter, by which the data
 * plane skips the tail call for most other packets. The sampler needs all packets, so the gate
 * applies only while there is no sampler.
 */
#ifndef HF_LBNODE_TAP_H
#define HF_LBNODE_TAP_H

#include "lbnode/bpf/maps/types.h"

struct bpf_map;
struct bpf_program;
struct lb_bpf;

/* The caller sets `data_plane`. tracer.c and sampler.c set the rest. */
struct hf_tap {
	struct lb_bpf *data_plane;
	const struct bpf_program *tracer, *sampler; /* NULL: not loaded */
	struct hf_trace_gate trace_gate;
	/* The program array through which the sampler calls the tracer. */
	const struct bpf_map *after_sampler;
};

/* Both functions return 0 or a negative errno. */

/* Applies the tap's fields to the data plane. */
int hf_tap_update(const struct hf_tap *tap);

/* Copies the data plane's counters to the map `to` of a new tracer or sampler. These programs find
 * out what happened to a packet by comparing the counters with that copy. */
int hf_tap_copy_counters(const struct hf_tap *tap, const struct bpf_map *to);

#endif
