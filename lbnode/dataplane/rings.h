/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Reads the three BPF ring buffers through which the data plane sends to lbnode:
 *
 * - held: fragments that must wait for their datagram's first one, and oversized packets, which
 *   lbnode must fragment.
 * - queries: questions about unknown flows, requests to export a flow, and reported segments.
 * - claims: backends' reports that they have a connection, and test packets (probes).
 */
#ifndef HF_LBNODE_RINGS_H
#define HF_LBNODE_RINGS_H

#include <stddef.h>
#include <stdint.h>

#include "lbnode/bpf/maps/types.h"
#include "lbnode/bpf/other/segment_report_types.h"
#include "lbnode/bpf/other/vip_probe_types.h"
#include "lib/packet/returns.h"

struct hf_rings {
	struct ring_buffer *held, *queries; /* `queries` polls the ring of claims, too */
	int held_fd, queries_fd;	    /* readable while a ring has data */
	/* Callbacks, which the caller sets before it consumes anything. Pointers are valid only
	 * during the call. on_query() gets a struct hf_flow_query, hf_urgent_export or
	 * hf_early_export, which differ in size. */
	void (*on_held)(void *context, const struct hf_held_packet *fragment);
	void (*on_oversized)(void *context, const struct hf_oversized *packet);
	void (*on_query)(void *context, const void *record, size_t size);
	void (*on_claim)(void *context, const struct hf_claim_event *claim);
	void *context;
	/* Callbacks for this node's probes that a backend has sent back, and for probes that have
	 * arrived at a VIP. */
	void (*on_return_probe)(void *context, const struct hf_return_probe *probe);
	void *probe_context;
	void (*on_vip_probe)(void *context, const struct hf_vip_probe *probe);
	void *vip_probe_context;
	void (*on_segment)(void *context, const struct hf_segment_report *report);
	void *segment_context;
	uint32_t consumed, max_count; /* used during hf_rings_consume_held() */
};

/* Maps the rings. The maps' descriptors stay the caller's. Returns 0, or logs and returns
 * -ENOMEM. */
int hf_rings_open(struct hf_rings *rings, int held, int queries, int claims);
/* Call this even if hf_rings_open() has failed. */
void hf_rings_close(struct hf_rings *rings);

/* Calls the callback for each waiting query, claim and probe. */
void hf_rings_consume_queries(struct hf_rings *rings);

/* Calls on_held() or on_oversized() for at most `max_count` packets, and returns their number. */
uint32_t hf_rings_consume_held(struct hf_rings *rings, uint32_t max_count);

#endif
