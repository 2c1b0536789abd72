/* SPDX-License-Identifier: BSD-2-Clause */
/* Opens the data plane's BPF object for either hook, XDP or tc, and runs its programs on single
 * frames. */
#ifndef HF_LBNODE_PROGRAM_H
#define HF_LBNODE_PROGRAM_H

#include <stdbool.h>
#include <stdint.h>

struct bpf_program;
struct lb_bpf;

/* Opens the programs, without loading them. Returns NULL and sets errno on failure. */
struct lb_bpf *hf_program_open(bool is_in_tc);

bool hf_program_is_in_tc(const struct lb_bpf *bpf);

/* The input and the output of hf_program_run(). */
struct hf_frame_run {
	const void *in;
	uint32_t in_length;
	uint32_t ifindex; /* ingress interface; 0: the loopback device */
	uint8_t *out;
	/* Before the run: the capacity of `out`; after it: the length of the result. */
	uint32_t out_length;
};

/* Runs a program on a frame, without sending the frame. Returns an enum xdp_action, in tc too, or a
 * negative errno. */
int hf_program_run(const struct bpf_program *program, struct hf_frame_run *run);

/* Writes the deferred pins of all CPUs. Returns 0 or a negative errno. */
int hf_program_flush_pins(const struct lb_bpf *bpf);

#endif
