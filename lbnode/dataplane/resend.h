/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Gives a fragment that lbnode has queued (flows/core/fragment_queue.h) back to the data plane, and
 * sends the frame that comes out. BPF_PROG_TEST_RUN runs the program, and a packet socket sends the
 * frame. That works on every device, and where the kernel refuses to send test frames itself
 * (BPF_F_TEST_XDP_LIVE_FRAMES).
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

/* Runs `program` on the fragment, and sends the result. `program` is the one that forwards and
 * counts queued fragments. */
void hf_resend(const struct hf_resender *resender, const struct bpf_program *program,
	       const struct hf_held_packet *fragment);

/* Sends a frame that was built for this next hop. May modify the frame. */
void hf_resender_send(const struct hf_resender *resender, const struct hf_nexthop *hop,
		      uint8_t *frame, size_t length);

/* Returns the next hop whose MAC addresses the frame has, or NULL if it is gone. */
const struct hf_nexthop *hf_resender_find_nexthop(const struct hf_resender *resender,
						  const uint8_t *frame);

#endif
