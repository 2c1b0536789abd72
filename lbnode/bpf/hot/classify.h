/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Fills the metadata of the current packet (packet_meta.h): its parsed headers, and the service and
 * flow that it belongs to. Later programs read this metadata after a tail call.
 *
 * Most of them handle unknown flows, for which neither a pin (flow table entry) nor the Maglev
 * table gives a reliable backend. hf_hand_over_unknown() passes such a packet on.
 */
#ifndef HF_LBNODE_BPF_CLASSIFY_H
#define HF_LBNODE_BPF_CLASSIFY_H

#include "lbnode/bpf/hot/balance.h"
#include "lbnode/bpf/hot/filter.h"
#include "lib/packet/icmp.h"
#include "lib/packet/l2.h"

/* Parses the whole frame, even if it is in several buffers. Returns an enum hf_parsed. Not static,
 * so that the verifier checks it once per program, and not in every state that leads here. */
__attribute__((noinline)) int hf_parse_current(hf_context *ctx)
{
	struct hf_packet_meta *meta = hf_current_packet();

	if (!meta)
		return HF_PARSED_NOT_IP;
	meta->parsed = hf_parse_frame(ctx, &meta->packet);
	return meta->parsed;
}

/* Parses the ports of a datagram's first fragment. Returns an enum hf_parsed. Not static, so that
 * the verifier checks it only once. */
__attribute__((noinline)) int hf_parse_fragment_ports(hf_context *ctx, struct hf_packet *p)
{
	void *data = (void *)(long)ctx->data, *end = (void *)(long)ctx->data_end;

	return p ? hf_parse_first_fragment(p, hf_l3_header(p, data), end) : HF_PARSED_MALFORMED;
}

/* Parses the packet that an ICMP error quotes. Returns an enum hf_parsed. Not static, so that the
 * verifier checks it only once. */
__attribute__((noinline)) int hf_parse_icmp_quote(hf_context *ctx, struct hf_packet *quoted)
{
	void *data = (void *)(long)ctx->data, *end = (void *)(long)ctx->data_end;
	const struct hf_packet_meta *meta = hf_current_packet();

	return meta && quoted ? hf_parse_quoted(&meta->packet, data, end, quoted)
			      : HF_PARSED_MALFORMED;
}

/* Returns the service that the metadata refers to, or NULL if the packet has none. */
HF_INLINE const struct hf_service *hf_service_of(const struct hf_packet_meta *meta)
{
	const struct hf_service_table *table = hf_active_services();
	__u32 cell = meta->service;

	if (!table || cell >= HF_SERVICE_CELLS)
		return NULL;
	/* Linux 6.1's verifier forgets the comparison if `cell` is spilled to the stack. */
	HF_OPAQUE(cell);
	return &table->cell[cell & (HF_SERVICE_CELLS - 1)];
}

/* Stores in the metadata that the packet belongs to the flow `f`, and resets the fields that record
 * its path through other nodes and backends. `flow` has the flow's addresses and ports as its
 * client sends them. For an ICMP error, these differ from the packet's own. */
HF_INLINE void hf_meta_set_flow(struct hf_packet_meta *meta, const struct hf_flow *f,
				const struct hf_packet *flow, enum hf_packet_kind kind)
{
	meta->kind = kind;
	meta->flow_protocol = flow->protocol;
	meta->may_have_pin = true;
	meta->flow_hash = f->flow_hash;
	meta->slot_hash = hf_slot_hash_of(f->service, flow, f->flow_hash);
	meta->service = f->service - f->table->cell;
	meta->hops = 0;
	meta->was_held = false;
	meta->returned_by = 0;
	meta->was_returned = false;
	meta->origin_wants_back = false;
	meta->is_filtered_out = false;
	meta->cookie_backend = HF_NO_BACKEND;
}

/* Selects the program for a packet of an unknown flow. The service's packets may identify their
 * backend by a QUIC connection ID, an MPTCP token, or a cookie in their TCP timestamps. If so,
 * returns the program that reads that ID. Otherwise returns HF_PROG_SEARCH, which searches among
 * backends and other nodes. */
HF_INLINE enum hf_next_program hf_program_for_unknown(const struct hf_service *service,
						      const struct hf_packet *p, bool has_pin)
{
	const struct hf_cookie_format *format;
	__u32 pool = service->pool;

	/* `has_server_ids` means QUIC for a UDP service, and MPTCP for a TCP service. */
	if (service->has_server_ids && p->protocol == IPPROTO_UDP)
		return HF_PROG_QUIC;
	/* An MPTCP token is in a subflow's SYN, and a connection's keys are in the first packets of
	 * a pinned flow. */
	if (service->has_server_ids && (has_pin || hf_starts_flow(p)))
		return HF_PROG_SUBFLOW;
	if (p->protocol != IPPROTO_TCP)
		return HF_PROG_SEARCH;
	format = bpf_map_lookup_elem(&cookie_formats, &pool);
	return format && format->bits ? HF_PROG_COOKIE : HF_PROG_SEARCH;
}

/* Hands a packet of the unknown flow `f` to the program that can find its backend. */
HF_INLINE struct hf_outcome hf_hand_over_unknown(struct hf_packet_meta *meta,
						 const struct hf_flow *f)
{
	hf_meta_set_flow(meta, f, &meta->packet, HF_KIND_WHOLE);
	/* f->backend_id is the backend of the flow's doubtful pin, if it has one. */
	meta->may_have_pin = f->backend_id != HF_NO_BACKEND;
	return hf_tail_call_or_drop(
		hf_program_for_unknown(f->service, &meta->packet, meta->may_have_pin));
}

/* Looks up the service for the addresses, protocol and ports in `flow`, and stores it and the flow
 * hash in the current packet's metadata. `kind` is an enum hf_packet_kind. Returns false, and
 * stores the flow hash 0, if there is no such service. Not static, so that the verifier checks it
 * only once. */
__attribute__((noinline)) int hf_classify_flow(const struct hf_packet *flow, __u32 kind)
{
	struct hf_flow f = { .table = hf_active_services() };
	struct hf_packet_meta *meta = hf_current_packet();

	if (!meta || !f.table || !flow)
		return false;
	f.service = hf_service_find(f.table, flow);
	meta->kind = kind;
	meta->flow_hash = 0;
	if (!f.service)
		return false;
	f.flow_hash = hf_packet_flow_hash(flow);
	hf_meta_set_flow(meta, &f, flow, kind);
	meta->is_filtered_out = hf_is_filtered_out(f.service, flow);
	return true;
}

/* Classifies an ICMP error by the flow that it quotes. Returns false if it quotes none. */
HF_INLINE bool hf_classify_quoted_flow(hf_context *ctx)
{
	struct hf_packet flow = { .family = 0 };

	if (!hf_has_flow(hf_parse_icmp_quote(ctx, &flow)))
		return false;
	/* The quoted packet went from the VIP to the client, but flows are keyed in the other
	 * direction. */
	hf_reverse_tuple(&flow);
	hf_classify_flow(&flow, HF_KIND_ICMP_ERROR);
	return true;
}

/* Marks the packet as a non-first fragment. It has no ports, and goes where its datagram's first
 * fragment went. */
HF_INLINE void hf_meta_set_later_fragment(struct hf_packet_meta *meta)
{
	meta->kind = HF_KIND_LATER_FRAGMENT;
	meta->flow_hash = meta->datagram_key;
	meta->service = HF_NO_SERVICE;
	meta->hops = 0;
	meta->returned_by = 0;
	meta->was_returned = false;
}

#endif
