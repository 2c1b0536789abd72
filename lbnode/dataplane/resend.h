/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Gives a fragment that had to wait (flows/core/fragment_queue.h) back to the data plane, and sends
 * the frame that comes out. BPF_PROG_TEST_RUN runs the program, and a packet socket sends the
 * frame. That works on every device, and where the kernel refuses to send test frames itself
 * (BPF_F_TEST_XDP_LIVE_FRAMES).
 */
#ifndef HF_LBNODE_RESEND_H
#define HF_LBNODE_RESEND_H

#include <stdint.h>

#include "lbnode/bpf/maps/types.h"
#include "lbnode/dataplane/program.h"

/* All zero at first. */
struct hf_resender {
	int fd;					     /* -1: fragments that come early are lost */
	struct hf_nexthop nexthops[HF_MAX_BACKENDS]; /* by id, as the data plane has them */
	uint32_t nexthop_count;
};

/* Needs CAP_NET_RAW; without it a warning is logged, and nothing can be sent. The caller closes
 * `fd`. */
void hf_resender_open(struct hf_resender *resender);

/* `program`: the one that decides about held fragments, and counts them. */
void hf_resend(const struct hf_resender *resender, const struct bpf_program *program,
	       const struct hf_held_packet *fragment);

/* Sends a frame that was made for the next hop. It may be changed. */
void hf_resender_send(const struct hf_resender *resender, const struct hf_nexthop *hop,
		      uint8_t *frame, size_t length);

/* The next hop whose MAC addresses the frame has; NULL: it is gone. */
const struct hf_nexthop *hf_resender_find_nexthop(const struct hf_resender *resender,
						  const uint8_t *frame);

#endif
