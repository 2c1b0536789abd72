/* SPDX-License-Identifier: BSD-2-Clause */
/* The data plane's programs for either hook, XDP or tc. */
#ifndef HF_LBNODE_PROGRAM_H
#define HF_LBNODE_PROGRAM_H

#include <stdbool.h>
#include <stdint.h>

struct bpf_program;
struct lb_bpf;

/* Opens them, without loading them. Returns NULL and sets errno on failure. */
struct lb_bpf *hf_program_open(bool is_in_tc);

bool hf_program_is_in_tc(const struct lb_bpf *bpf);

struct hf_frame_run {
	const void *in;
	uint32_t in_length;
	uint32_t ifindex; /* on which it has arrived; 0: the loopback device */
	uint8_t *out;
	uint32_t out_length; /* the room there, and then the length of the result */
};

/* Runs one of them on a frame, without sending it. Returns an enum xdp_action, in tc too, or a
 * negative errno. */
int hf_program_run(const struct bpf_program *program, struct hf_frame_run *run);

#endif
