/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Routes the subflows of MPTCP connections (lib/packet/mptcp.h). Each has other addresses or ports,
 * but all must go to the same backend. So the connection's token has a pin (flow table entry) of
 * its own. As with any pin, the daemon, lbnode, exports it to its owners: two nodes that its hash
 * selects, and that other nodes can query. Start with hf_handle_subflow(). The steps are:
 *
 *	first subflow	SYN -------------> by the Maglev table, as all flows
 *			ACK, with keys --> the token is pinned to the flow's backend, and the
 *					   pin is exported to its owners at once
 *	another one	SYN, with token -> by the token's pin; if it has none here the owners are
 *					   queried, and lbnode queues the packet
 *
 * Anyone can make up a token or forge a SYN. So only the packet that ends a handshake pins a token,
 * at a limited rate per source (rate_limit.h), and a token never moves an established flow. The
 * price is that a subflow is refused while an earlier flow from the same port has a live pin.
 */
#ifndef HF_LBNODE_BPF_SUBFLOW_H
#define HF_LBNODE_BPF_SUBFLOW_H

#include "lbnode/bpf/search/unknown.h"
#include "lib/packet/load_options.h"
#include "lib/packet/mptcp.h"

/* Reads the TCP options of the current packet. Returns an enum hf_mptcp in the lower half, and the
 * token in the upper half. Not static, so that the verifier checks it only once. */
__attribute__((noinline)) __u64 hf_read_mptcp_option(hf_context *ctx)
{
	struct hf_tcp_options options = {};
	struct hf_packet_meta *meta = hf_current_packet();
	enum hf_mptcp option;
	__u32 token = 0;

	if (!meta || !hf_load_tcp_options(ctx, &meta->packet, &options))
		return HF_MPTCP_NOTHING;
	option = hf_mptcp_read(&options, hf_starts_flow(&meta->packet), &token);
	return (__u64)token << 32 | option;
}

/* Returns the flow hash under which a token is pinned, here and on other nodes. No real flow has
 * it, since it is computed with protocol 0. */
HF_INLINE __u64 hf_mptcp_token_hash(__u32 token)
{
	const struct hf_packet pseudo_flow = { .source = { token }, .family = 4 };

	return hf_packet_flow_hash(&pseudo_flow);
}

/* Returns the token's backend and refreshes its pin. Returns HF_NO_BACKEND if the token has no pin
 * on this node, or if its backend does not belong to the service. */
HF_INLINE __u16 hf_mptcp_token_backend(const struct hf_service *service, __u64 token_hash)
{
	__u64 pin = 0, next, *cell = hf_flow_find(hf_get_flow_table(), token_hash, &pin);

	if (!cell || !hf_find_pool_backend(service, hf_pin_backend(pin)))
		return HF_NO_BACKEND;
	next = hf_pin_after_packet(pin, 0);
	if (next != pin)
		hf_pin_swap(cell, pin, next);
	return hf_pin_backend(pin);
}

/* The ACK with the keys must arrive within HF_HANDSHAKE_MAX_TICKS ticks after the SYN. A tick is
 * 2^20 us, about a second. */
#define HF_HANDSHAKE_SHIFT     20
#define HF_HANDSHAKE_MAX_TICKS 60

/* Returns the flow's cell in the map `handshakes`. Stores in *now the cell's value for a handshake
 * that begins now: the flow hash, with the time in ticks as its lowest 8 bits. */
HF_INLINE __u64 *hf_handshake_cell(__u64 flow_hash, __u64 *now)
{
	__u32 index = flow_hash >> 8 & (HF_HANDSHAKE_CELLS - 1);

	*now = (flow_hash & ~0xffULL) | (hf_coarse_us() >> HF_HANDSHAKE_SHIFT & 0xff);
	return bpf_map_lookup_elem(&handshakes, &index);
}

/* Records a SYN from a port whose previous connection still has a pin, since that pin does not show
 * the new handshake. */
HF_INLINE void hf_record_handshake(__u64 flow_hash)
{
	__u64 now, *cell = hf_handshake_cell(flow_hash, &now);

	if (cell)
		*(volatile __u64 *)cell = now;
}

/* Whether the packet ends its flow's handshake, which only one packet does. `pin` is the flow's pin
 * before this packet; it is embryonic while only SYNs were seen. */
HF_INLINE bool hf_ends_handshake(__u64 flow_hash, __u64 pin)
{
	__u64 now, *cell, began;

	if (hf_pin_state(pin) == HF_PIN_EMBRYONIC)
		return true;
	cell = hf_handshake_cell(flow_hash, &now);
	began = cell ? *(volatile __u64 *)cell : 0;
	/* Otherwise hf_record_handshake() must have recorded a SYN: the upper bits must be this
	 * flow's, and the time in the lowest 8 must be recent. */
	if (!cell || (began ^ now) >> 8 || ((now - began) & 0xff) > HF_HANDSHAKE_MAX_TICKS)
		return false;
	*(volatile __u64 *)cell = 0;
	return true;
}

/* Pins a new connection's token, and requests lbnode to export the pin at once. If the token has a
 * pin already, that one stays. Not static, so that the verifier checks it only once. */
__attribute__((noinline)) int hf_pin_mptcp_token(__u64 token_hash, __u32 backend)
{
	__u64 pin = hf_pin(token_hash, backend, HF_PIN_ESTABLISHED), found = 0;
	struct hf_urgent_export *urgent;

	if (hf_flow_find(hf_get_flow_table(), token_hash, &found))
		return 0;
	hf_put_pin(token_hash, pin);
	urgent = bpf_ringbuf_reserve(&questions, sizeof(*urgent), 0);
	if (!urgent)
		return 0; /* the regular export reaches other nodes a second later */
	urgent->flow_hash = token_hash;
	bpf_ringbuf_submit(urgent, 0);
	return 0;
}

/* Pins the token of a new connection whose keys have arrived. The rate limit keeps one source from
 * filling the table. */
HF_INLINE void hf_pin_token_if_allowed(const struct hf_packet_meta *meta, __u64 token_hash,
				       __u16 backend)
{
	if (hf_source_exceeds_rate(meta->packet.source, meta->packet.family, HF_LIMITED_MPTCP))
		hf_count(HF_COUNT_TOKENS_LIMITED);
	else
		hf_pin_mptcp_token(token_hash, backend);
}

/* Queries the owners for the connection's backend, and has lbnode queue the packet until they
 * reply. A packet that has been queued before is dropped. */
HF_INLINE struct hf_outcome hf_wait_for_owners(hf_context *ctx, struct hf_packet_meta *meta,
					       const struct hf_service *service, __u64 token_hash)
{
	/* The query is for the token's pin. lbnode uses the same queue as for fragments, whose key
	 * is `datagram_key`. */
	meta->flow_hash = meta->datagram_key = token_hash;
	if (meta->was_held || !hf_query_within_limits(meta, service))
		return hf_drop(HF_COUNT_DROP_JOIN);
	return hf_hold_packet(ctx, meta, HF_COUNT_JOINS_HELD, HF_COUNT_DROP_JOIN);
}

/* Whether the flow's pin stays valid when a SYN arrives (decide.h). `pin_cell` is its place in the
 * flow table, or NULL if the flow has none. */
HF_INLINE bool hf_pin_survives_syn(const struct hf_flow *f, const __u64 *pin_cell, __u64 pin)
{
	__u16 id = hf_pin_backend(pin);
	const struct hf_backend *backend = pin_cell ? hf_find_backend(id) : NULL;

	return backend &&
	       !hf_syn_may_replace_pin(pin, backend, hf_find_member_state(f->service, backend, id));
}

/* Pins a new subflow of a known connection to f->backend_id, in place of any pin `old`. Returns
 * HF_CONTINUE or a drop. */
HF_INLINE struct hf_outcome hf_join_subflow(struct hf_flow *f, __u64 *pin_cell, __u64 old)
{
	f->outcome = hf_validate_new_flow(f->table, f->packet);
	if (!hf_should_continue(f->outcome))
		return f->outcome;
	hf_count(HF_COUNT_JOINS);
	hf_pin_new_flow(f, pin_cell, old);
	return hf_continue();
}

/* Handles a SYN. Returns HF_CONTINUE if it has stored the backend in f->backend_id. If `pin_cell`
 * is not NULL, it holds the flow's pin `old`. */
HF_INLINE struct hf_outcome hf_handle_subflow_syn(hf_context *ctx, struct hf_packet_meta *meta,
						  struct hf_flow *f, __u64 *pin_cell, __u64 old)
{
	bool is_pin_valid = hf_pin_survives_syn(f, pin_cell, old);
	__u64 result = hf_read_mptcp_option(ctx), token_hash;

	/* The SYN has a token (MP_JOIN), which decides unless the flow is established already. If
	 * the token is unknown, query its owners; a node without a cluster uses the Maglev table
	 * instead. */
	if ((__u32)result == HF_MPTCP_JOINS &&
	    (!is_pin_valid || hf_pin_state(old) == HF_PIN_EMBRYONIC)) {
		token_hash = hf_mptcp_token_hash(result >> 32);
		f->backend_id = hf_mptcp_token_backend(f->service, token_hash);
		if (f->backend_id == HF_NO_BACKEND && hf_active_cluster())
			return hf_wait_for_owners(ctx, meta, f->service, token_hash);
		if (f->backend_id != HF_NO_BACKEND &&
		    !(is_pin_valid && f->backend_id == hf_pin_backend(old)))
			return hf_join_subflow(f, pin_cell, old);
	}
	if (is_pin_valid && !hf_drain_refuses_syn(f->service, old)) {
		f->backend_id = hf_pin_backend(old);
		/* The flow's next packet may have the keys, but reaches this file only if it
		 * changes the pin. So raise the pin's idle count, which that packet must then
		 * reset. */
		hf_pin_swap(pin_cell, old, hf_pin_armed(old));
		hf_record_handshake(f->flow_hash);
	} else {
		hf_select_and_pin(f, pin_cell, old);
		return hf_hold_if_client_unknown(ctx, f->outcome);
	}
	return hf_continue();
}

/* Handles a packet that is not a SYN. If it ends a handshake and carries the keys, pins the
 * connection's token. Returns HF_CONTINUE if it has stored the backend in f->backend_id. If the
 * flow has no pin, or only a tentative (guessed) one, the packet goes to the search for unknown
 * flows. */
HF_INLINE struct hf_outcome hf_continue_subflow(hf_context *ctx, struct hf_packet_meta *meta,
						struct hf_flow *f, __u64 *pin_cell, __u64 pin)
{
	__u64 result;

	if (!pin_cell || hf_pin_state(pin) == HF_PIN_TENTATIVE)
		return hf_tail_call_or_drop(HF_PROG_SEARCH);
	f->backend_id = hf_pin_backend(pin);
	result = hf_read_mptcp_option(ctx);
	if ((__u32)result == HF_MPTCP_HAS_KEYS && hf_ends_handshake(f->flow_hash, pin))
		hf_pin_token_if_allowed(meta, hf_mptcp_token_hash(result >> 32), f->backend_id);
	hf_refresh_pin(f, pin_cell, pin);
	return hf_continue();
}

/* Handles a packet of an MPTCP service that starts a flow, or is the flow's first packet for a
 * while. */
HF_INLINE struct hf_outcome hf_handle_subflow(hf_context *ctx)
{
	struct hf_packet_meta *meta = hf_current_packet();
	const struct hf_service *service = meta ? hf_service_of(meta) : NULL;
	struct hf_flow f = { .table = hf_active_services(), .service = service };
	__u64 pin = 0, *pin_cell = NULL;
	struct hf_outcome o;

	if (!service || !f.table)
		return hf_drop(HF_COUNT_DROP_INTERNAL);
	f.packet = &meta->packet;
	f.flow_hash = meta->flow_hash;
	if (meta->may_have_pin)
		pin_cell = hf_flow_find(hf_get_flow_table(), meta->flow_hash, &pin);
	o = hf_starts_flow(&meta->packet) ? hf_handle_subflow_syn(ctx, meta, &f, pin_cell, pin)
					  : hf_continue_subflow(ctx, meta, &f, pin_cell, pin);
	return hf_should_continue(o) ? hf_forward_to_backend(ctx, &f) : o;
}

#endif
