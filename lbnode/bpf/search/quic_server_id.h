/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Routes QUIC packets by the server ID in their connection ID (CID). Start with hf_handle_quic().
 *
 * A connection outlives its addresses and ports: its client moves to another network, or a NAT
 * gives it another port (RFC 9000 section 9). Then no node has a pin (flow table entry) for the new
 * flow. But the server has chosen the CID, and may have encoded its own ID in it
 * (lib/packet/quic_lb.h). The flow is then pinned to that server, without the help of other nodes.
 *
 * Clients choose the first CIDs themselves (section 7.2). These are ignored, or any client could
 * pick its backend (section 21.13). Such packets go by the Maglev table.
 */
#ifndef HF_LBNODE_BPF_SEARCH_QUIC_SERVER_ID_H
#define HF_LBNODE_BPF_SEARCH_QUIC_SERVER_ID_H

#include "lbnode/bpf/search/unknown.h"

#define HF_QUIC_LONG_HEADER_BIT 0x80
#define HF_QUIC_LONG_ID_OFFSET	6 /* bytes before the ID: first byte, version, the ID's length */
#define HF_QUIC_V1		0x00000001
#define HF_QUIC_V2		0x6b3343cf /* RFC 9369 */

/* Whether a packet with a long header is a Handshake packet, which has type 2 in QUIC version 1,
 * and type 3 in version 2. Only these are sure to have an ID that the server chose. Nothing is
 * known about other versions. */
HF_INLINE bool hf_is_quic_handshake(const __u8 *quic)
{
	__u32 version = (__u32)quic[1] << 24 | quic[2] << 16 | quic[3] << 8 | quic[4];
	__u8 type = quic[0] >> 4 & 3;

	return (version == HF_QUIC_V1 && type == 2) || (version == HF_QUIC_V2 && type == 3);
}

/* Copies HF_QUIC_ID_MAX bytes from the start of the destination connection ID. Every packet has
 * that many, since header protection needs 20 bytes after the ID (RFC 9001 section 5.4.2). Returns
 * the ID's length, or HF_QUIC_ID_MAX for a short header, which does not state it. Returns 0 if the
 * server has not chosen the ID. */
HF_INLINE __u8 hf_copy_connection_id(hf_context *ctx, const struct hf_packet *p,
				     struct hf_quic_id *id)
{
	void *end = (void *)(long)ctx->data_end;
	void *at = hf_l4_header(p, (void *)(long)ctx->data) + sizeof(struct udphdr);
	const __u8 *quic = hf_bytes_at(at, 1 + HF_QUIC_ID_MAX, end);

	if (!quic)
		return 0;
	if (!(quic[0] & HF_QUIC_LONG_HEADER_BIT)) {
		__builtin_memcpy(id->byte, quic + 1, HF_QUIC_ID_MAX);
		return HF_QUIC_ID_MAX;
	}
	quic = hf_bytes_at(at, HF_QUIC_LONG_ID_OFFSET + HF_QUIC_ID_MAX, end);
	if (!quic || !hf_is_quic_handshake(quic) ||
	    quic[HF_QUIC_LONG_ID_OFFSET - 1] > HF_QUIC_ID_MAX)
		return 0;
	__builtin_memcpy(id->byte, quic + HF_QUIC_LONG_ID_OFFSET, HF_QUIC_ID_MAX);
	return quic[HF_QUIC_LONG_ID_OFFSET - 1];
}

/* Returns the backend that the CID identifies. Returns HF_NO_BACKEND if there is none, or if it has
 * left the pool or is down. */
HF_INLINE __u16 hf_backend_of_connection_id(const struct hf_service *service, struct hf_quic_id *id,
					    __u8 length)
{
	const struct hf_quic_reader reader = { &aes_encrypt, &aes_decrypt };
	struct hf_server_id key = { .pool = service->pool };
	__u32 pool = service->pool;
	const struct hf_quic_formats *formats = bpf_map_lookup_elem(&quic_formats, &pool);
	const struct hf_quic_format *format;
	const struct hf_backend *backend;
	const __u32 *found;

	if (!formats)
		return HF_NO_BACKEND;
	format = &formats->format[hf_quic_rotation(id)];
	/* The ID's first byte selects the format, and format->length bytes must follow it. */
	if (!format->length || format->length >= length)
		return HF_NO_BACKEND;
	hf_quic_read_server_id(&reader, format, id);
	key.length = format->length;
	__builtin_memcpy(key.id, id->server_id, sizeof(key.id));
	found = hf_growing_lookup(server_ids, &key);
	backend = found ? hf_find_pool_backend(service, *found) : NULL;
	if (!backend || hf_find_member_state(service, backend, *found) == HF_IN_POOL_DOWN)
		return HF_NO_BACKEND;
	return *found;
}

/* Forwards a packet of a flow whose pin `pin` is stored at `pin_cell`. The pin wins against the
 * CID's backend. */
HF_INLINE struct hf_outcome hf_forward_pinned_quic(hf_context *ctx, struct hf_flow *f,
						   __u64 *pin_cell, __u64 pin, __u16 cid_backend)
{
	f->backend_id = hf_pin_backend(pin);
	if (cid_backend != HF_NO_BACKEND && cid_backend != f->backend_id)
		hf_count(HF_COUNT_QUIC_CONTRADICTED);
	hf_refresh_pin(f, pin_cell, pin);
	return hf_forward_to_backend(ctx, f);
}

/* Handles a packet of a pool whose connection IDs identify backends. The packet comes here if its
 * flow has no pin. A pinned flow comes here from time to time, too, so that IDs that contradict the
 * pin are counted. */
HF_INLINE struct hf_outcome hf_handle_quic(hf_context *ctx)
{
	__u32 zero = 0;
	struct hf_quic_id *id = bpf_map_lookup_elem(&quic_id, &zero);
	struct hf_packet_meta *meta = hf_current_packet();
	struct hf_flow f = { .service = meta ? hf_service_of(meta) : NULL };
	__u64 pin = 0, *pin_cell = NULL;
	__u16 cid_backend = HF_NO_BACKEND;
	__u8 length;

	if (!id || !f.service)
		return hf_drop(HF_COUNT_DROP_INTERNAL);
	f.packet = &meta->packet;
	f.flow_hash = meta->flow_hash;
	length = hf_copy_connection_id(ctx, &meta->packet, id);
	if (length)
		cid_backend = hf_backend_of_connection_id(f.service, id, length);
	if (meta->may_have_pin)
		pin_cell = hf_flow_find(hf_get_flow_table(), meta->flow_hash, &pin);
	if (pin_cell)
		return hf_forward_pinned_quic(ctx, &f, pin_cell, pin, cid_backend);
	if (cid_backend == HF_NO_BACKEND) {
		/* The ID names no backend, so leave the packet to the general search for unknown
		 * flows. */
		if (length)
			hf_count(HF_COUNT_QUIC_UNNAMED);
		return hf_tail_call_or_drop(HF_PROG_SEARCH);
	}
	f.backend_id = cid_backend;
	/* The packet is about to create a pin, so it must pass the checks for a new flow. The
	 * outcome is HF_CONTINUE or a drop. */
	f.outcome = hf_validate_unknown(meta);
	if (!hf_should_continue(f.outcome))
		return f.outcome;
	hf_count(HF_COUNT_QUIC_NAMED);
	hf_create_pin(&f);
	return hf_forward_to_backend(ctx, &f);
}

#endif
