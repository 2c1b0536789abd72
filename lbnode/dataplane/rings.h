/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Reads what the data plane sends to lbnode through the kernel's ring buffers: fragments that must
 * wait (flows/core/fragment_queue.h), packets to fragment, questions about unknown flows, and
 * backends' claims.
 */
#ifndef HF_LBNODE_RINGS_H
#define HF_LBNODE_RINGS_H

#include <stddef.h>
#include <stdint.h>

#include "lbnode/bpf/maps/types.h"
#include "lbnode/bpf/other/vip_probe_types.h"
#include "lib/packet/returns.h"

struct hf_rings {
	struct ring_buffer *held, *questions; /* claims are read with `questions` */
	int held_fd, questions_fd;	      /* readable while there is something to take */
	/* Set by the caller before it takes anything. Pointers are valid during the call. ask()
	 * gets a struct hf_flow_query, hf_urgent_export or hf_early_export, which differ in
	 * size. */
	void (*hold)(void *context, const struct hf_held_packet *fragment);
	void (*fragment)(void *context, const struct hf_oversized *packet);
	void (*ask)(void *context, const void *record, size_t size);
	void (*claim)(void *context, const struct hf_claim_event *claim);
	void *context;
	/* The same for probes that have come back, and for probes for VIPs that have arrived. */
	void (*probe)(void *context, const struct hf_return_probe *probe);
	void *probe_context;
	void (*vip_probe)(void *context, const struct hf_vip_probe *probe);
	void *vip_probe_context;
	uint32_t taken, most; /* during hf_rings_take_held() */
};

/* Maps the rings. The maps' descriptors stay the caller's. 0 or -ENOMEM, logged. */
int hf_rings_open(struct hf_rings *rings, int held, int questions, int claims);
/* Also if that has failed. */
void hf_rings_close(struct hf_rings *rings);

/* Calls a function for each question, claim and probe. */
void hf_rings_take_questions(struct hf_rings *rings);

/* Calls hold() or fragment() for at most `most` packets, and returns their number. */
uint32_t hf_rings_take_held(struct hf_rings *rings, uint32_t most);

#endif
