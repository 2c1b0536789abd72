/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The tap is the data plane's one tail call for programs that observe packets (bpf/tail_calls.h).
 * The tracer and the sampler share it:
 *
 *	data plane --> sampler --> tracer
 *
 * Either may be missing. The sampler needs all packets, so a trace's gate (its coarse filter in the
 * hot path) applies only while there is no sampler.
 */
#ifndef HF_LBNODE_TAP_H
#define HF_LBNODE_TAP_H

#include "lbnode/bpf/maps/types.h"

struct bpf_map;
struct bpf_program;
struct lb_bpf;

/* The owner sets `data_plane`. tracer.c and sampler.c set the rest. */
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

/* Copies the data plane's counters to a program's map, so that the program does not attribute all
 * earlier counts to its first packet. */
int hf_tap_copy_counters(const struct hf_tap *tap, const struct bpf_map *to);

#endif
