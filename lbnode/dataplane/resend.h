/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Sends IP fragments that lbnode has queued (flows/core/fragment_queue.h) or made.
 * BPF_PROG_TEST_RUN runs the data plane on the fragment, and a packet socket sends the frame that
 * comes out. Unlike BPF_F_TEST_XDP_LIVE_FRAMES, where the kernel sends the frame itself, that works
 * with every device and kernel.
 */
#ifndef HF_LBNODE_RESEND_H
#define HF_LBNODE_RESEND_H

#include <stdint.h>

#include "lbnode/bpf/maps/types.h"
#include "lbnode/dataplane/program.h"

/* Must be zeroed at first. */
struct hf_resender {
	int fd; /* packet socket; -1: queued fragments are lost */
	/* A copy of the data plane's next hops, by id. */
	struct hf_nexthop nexthops[HF_MAX_BACKENDS];
	uint32_t nexthop_count;
};

/* Opens the packet socket. That needs CAP_NET_RAW; without it a warning is logged, and nothing can
 * be sent. The caller closes `fd`. */
void hf_resender_open(struct hf_resender *resender);

/* Runs `program`, the data plane's entry point for queued fragments, on the fragment, and sends the
 * result. */
void hf_resend(const struct hf_resender *resender, const struct bpf_program *program,
	       const struct hf_held_packet *fragment);

/* Sends a frame that was built for this next hop. May overwrite the frame's MAC addresses. */
void hf_resender_send(const struct hf_resender *resender, const struct hf_nexthop *hop,
		      uint8_t *frame, size_t length);

/* Returns the next hop whose MAC addresses the frame has, or NULL if it is gone. */
const struct hf_nexthop *hf_resender_find_nexthop(const struct hf_resender *resender,
						  const uint8_t *frame);

#endif
