// SPDX-License-Identifier: BSD-2-Clause
/*
 * Reads the three BPF ring buffers from the data plane. A message's size shows its type, and
 * selects the callback.
 *
 * - held: fragments for lbnode to queue, and oversized packets for it to fragment.
 * - queries: questions about unknown flows, requests to export a flow, and reported segments.
 * - claims: backends' reports that they have a connection, and test packets (probes).
 */
#include "lbnode/dataplane/rings.h"

#include <bpf/libbpf.h>
#include <errno.h>
#include <string.h>

#include "lib/base/log.h"

static int dispatch_held(void *context, void *data, size_t size)
{
	struct hf_rings *r = context;

	if (size == sizeof(struct hf_held_packet))
		r->on_held(r->context, data);
	else
		r->on_oversized(r->context, data);
	/* -EAGAIN is no error here; it stops ring_buffer__consume(). */
	return ++r->consumed < r->max_count ? 0 : -EAGAIN;
}

static int dispatch_query(void *context, void *data, size_t size)
{
	struct hf_rings *r = context;

	if (size == sizeof(struct hf_segment_report))
		r->on_segment(r->segment_context, data);
	else
		r->on_query(r->context, data, size);
	return 0;
}

static int dispatch_claim(void *context, void *data, size_t size)
{
	struct hf_rings *r = context;

	if (size == sizeof(struct hf_claim_event))
		r->on_claim(r->context, data);
	else if (size == sizeof(struct hf_return_probe))
		r->on_return_probe(r->probe_context, data);
	else if (size == sizeof(struct hf_vip_probe))
		r->on_vip_probe(r->vip_probe_context, data);
	return 0;
}

int hf_rings_open(struct hf_rings *r, int held, int queries, int claims)
{
	r->held = ring_buffer__new(held, dispatch_held, r, NULL);
	/* This reader gets the ring of claims, too, so that one descriptor serves both. */
	r->queries = ring_buffer__new(queries, dispatch_query, r, NULL);
	if (!r->held || !r->queries || ring_buffer__add(r->queries, claims, dispatch_claim, r)) {
		hf_error("can't map the data plane's rings: %s", strerror(errno));
		return -ENOMEM;
	}
	r->held_fd = ring_buffer__epoll_fd(r->held);
	r->queries_fd = ring_buffer__epoll_fd(r->queries);
	return 0;
}

void hf_rings_close(struct hf_rings *r)
{
	ring_buffer__free(r->held);
	ring_buffer__free(r->queries);
}

void hf_rings_consume_queries(struct hf_rings *r)
{
	ring_buffer__consume(r->queries);
}

uint32_t hf_rings_consume_held(struct hf_rings *r, uint32_t max_count)
{
	r->consumed = 0;
	r->max_count = max_count;
	ring_buffer__consume(r->held);
	return r->consumed;
}
