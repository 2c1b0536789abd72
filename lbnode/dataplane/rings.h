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
	struct ring_buffer *held, *queries; /* claims are read with `questions` */
	int held_fd, queries_fd;	    /* readable while there is something to take */
	/* Set by the caller before it takes anything. Pointers are valid during the call. ask()
	 * gets a struct hf_flow_query, hf_urgent_export or hf_early_export, which differ in
	 * size. */
	void (*on_held)(void *context, const struct hf_held_packet *fragment);
	void (*on_oversized)(void *context, const struct hf_oversized *packet);
	void (*on_query)(void *context, const void *record, size_t size);
	void (*on_claim)(void *context, const struct hf_claim_event *claim);
	void *context;
	/* The same for probes that have come back, and for probes for VIPs that have arrived. */
	void (*on_return_probe)(void *context, const struct hf_return_probe *probe);
	void *probe_context;
	void (*on_vip_probe)(void *context, const struct hf_vip_probe *probe);
	void *vip_probe_context;
	uint32_t consumed, max_count; /* during hf_rings_consume_held() */
};

/* Maps the rings. The maps' descriptors stay the caller's. 0 or -ENOMEM, logged. */
int hf_rings_open(struct hf_rings *rings, int held, int queries, int claims);
/* Also if that has failed. */
void hf_rings_close(struct hf_rings *rings);

/* Calls a function for each question, claim and probe. */
void hf_rings_consume_queries(struct hf_rings *rings);

/* Calls hold() or fragment() for at most `most` packets, and returns their number. */
uint32_t hf_rings_consume_held(struct hf_rings *rings, uint32_t max_count);

#endif
