/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * The hot path: forwards plain TCP and UDP packets (valid, unfragmented, no IP options) whose
 * backend is clear. Other packets go to the general path (balance.h), unchanged and not counted.
 * Both paths decide with hf_decide() (decide.h). Read this file from its end:
 *
 *	hf_run_hot_path()              parses, encapsulates and sends the packet
 *	  hf_hot_get_entry()           finds the flow in the per-CPU cache (flow_cache.h)
 *	    hf_hot_fill_entry()        on a miss, finds the service and the backend
 *	      hf_try_deferred_pin()    may forward a datagram before its pin is read (deferred.h)
 *	      hf_hot_resolve_backend() calls hf_decide(), and writes the pin
 *
 * A packet goes by its flow's pin (flow table entry) or, like most TCP packets, by its slot in the
 * Maglev table alone. If neither is reliable, the flow is unknown, and another program searches for
 * its backend. The decision is stored in the flow's cache entry, `cached`, for the next packets.
 *
 * Most functions return an outcome. HF_CONTINUE means that the hot path goes on with the packet.
 */
#ifndef HF_LBNODE_BPF_HOT_H
#define HF_LBNODE_BPF_HOT_H

#include "lbnode/bpf/hot/classify.h"
#include "lbnode/bpf/hot/deferred.h"
#include "lbnode/bpf/tail_calls.h"
#include "lbnode/bpf/other/vip_probe_types.h"
#include "lib/packet/plain.h"

/*
 * The header fields that differ between the packets of a flow, packed into one register:
 *
 *	 39       32 31       24 23   16 15          0
 *	| l2_length | tcp_flags |  tos  |  IP length  |
 *
 * To read a field, shift `bits` down and store the result in a variable of the field's width.
 */
struct hf_packed_fields {
	__u64 bits;
};

HF_INLINE struct hf_packed_fields hf_pack_fields(const struct hf_packet *p)
{
	__u64 bits =
		(__u64)p->l2_length << 32 | (__u32)p->tcp_flags << 24 | p->tos << 16 | p->length;

	HF_OPAQUE(bits);
	return (struct hf_packed_fields){ bits };
}

HF_INLINE bool hf_has_syn_fin_or_rst(struct hf_packed_fields fields)
{
	return fields.bits & (__u32)(HF_TCP_SYN | HF_TCP_FIN | HF_TCP_RST) << 24;
}

HF_INLINE struct hf_outcome hf_to_general_path(void)
{
	return hf_tail_call_or_pass(HF_PROG_GENERAL);
}

/* Hands a packet of an unknown flow without a pin to the program that searches for its backend.
 * That program needs the parsed packet in the per-CPU metadata, so it is rebuilt there from
 * `cached` and `fields`. */
HF_INLINE struct hf_outcome hf_hot_hand_over_unknown(const struct hf_cached_flow *cached,
						     struct hf_packed_fields fields,
						     struct hf_flow *f, __u8 family)
{
	struct hf_packet_meta *meta = hf_current_packet();

	if (!meta)
		return hf_to_general_path();
	meta->packet = hf_cached_tuple(cached, family);
	meta->packet.length = fields.bits;
	meta->packet.tos = fields.bits >> 16;
	meta->packet.tcp_flags = fields.bits >> 24;
	meta->packet.l2_length = fields.bits >> 32;
	meta->packet.l4_offset = family == 4 ? sizeof(struct iphdr) : sizeof(struct ipv6hdr);
	f->packet = &meta->packet;
	f->flow_hash = cached->flow_hash;
	return hf_hand_over_unknown(meta, f);
}

/* Selects and pins the backend of a new flow, and stores it in `cached`. Returns false if there is
 * no backend. Not static, so that the verifier checks it only once, and so that it takes no
 * registers from the code for other packets. */
__attribute__((noinline)) int hf_hot_select_and_pin(struct hf_cached_flow *cached,
						    const struct hf_service_table *table,
						    const struct hf_service *service,
						    __u32 tcp_flags)
{
	struct hf_packet p;
	struct hf_flow f = { .packet = &p, .table = table, .service = service };
	const struct hf_backend *backend;

	if (!cached || !table || !service)
		return false;
	p = hf_cached_tuple(cached, cached->family);
	p.tcp_flags = tcp_flags;
	f.flow_hash = cached->flow_hash;
	hf_apply_decision(&f, cached, HF_SELECT_NEW);
	backend = hf_cache_set_backend(cached, f.backend_id);
	if (!backend)
		return false;
	cached->return_ttl = hf_return_ttl_for(service, backend, f.backend_id);
	/* The packet follows its new pin, and does not go by its slot. */
	cached->slot_state = HF_SLOT_HAS_NO_HOME;
	if (f.is_new)
		hf_count_new_flow(cached->backend, cached->service);
	return true;
}

/* Updates the state and idle count of the flow's pin for a packet without SYN. Not static, so that
 * the verifier checks it only once. */
__attribute__((noinline)) int hf_hot_refresh_pin(const struct hf_cached_flow *cached,
						 const struct hf_service *service, __u32 tcp_flags)
{
	__u64 *cell = cached ? hf_cached_pin_cell(cached) : NULL;
	struct hf_packet p;

	if (!cell)
		return 0;
	p = hf_cached_tuple(cached, cached->family);
	p.tcp_flags = tcp_flags;
	hf_refresh_pin(&(struct hf_flow){ &p, .service = service, .flow_hash = cached->flow_hash },
		       cell, cached->pin);
	return 0;
}

/* Calls hf_decide(), and creates or updates the flow's pin as it says. Returns HF_CONTINUE if the
 * packet goes to cached->backend. For packets without SYN, FIN or RST, `tcp_flags` is the constant
 * 0, so that the compiler makes a shorter copy of this function for them. */
HF_INLINE struct hf_outcome hf_hot_resolve_backend(struct hf_cached_flow *cached,
						   struct hf_packed_fields fields,
						   struct hf_flow *f, __u8 tcp_flags, __u8 family)
{
	if (hf_is_syn(tcp_flags) &&
	    (hf_wants_reports(f->service, HF_REPORT_SYNS) || hf_is_sticky(f->service)))
		return hf_to_general_path();
	if (hf_is_syn(tcp_flags) && hf_pool_mode_of(f->service) == HF_POOL_PINS_ALL &&
	    !f->service->is_stateless)
		hf_prefetch_new_flow(f);
	switch (hf_decide(cached, f, tcp_flags, family)) {
	case HF_USE_PIN:
		/* Most packets leave their pin as it is. */
		if (HF_LIKELY(!tcp_flags && hf_pin_after_packet(cached->pin, 0) == cached->pin)) {
			if (HF_UNLIKELY(hf_pin_state(cached->pin) == HF_PIN_UDP_NEW))
				hf_share_young_flow(cached->flow_hash);
			return hf_continue();
		}
		if (tcp_flags & HF_TCP_SYN)
			return hf_to_general_path();
		/* The pin may be about to change, so don't cache this decision: epoch 0 is never
		 * valid. */
		cached->epoch = 0;
		hf_hot_refresh_pin(cached, f->service, tcp_flags);
		return hf_continue();
	case HF_SELECT_NEW:
		/* The flow is about to get a new pin, so don't cache this decision. */
		cached->epoch = 0;
		return hf_hot_select_and_pin(cached, f->table, f->service, tcp_flags)
			       ? hf_continue()
			       : hf_to_general_path();
	case HF_USE_SLOT:
		/* The flow has a pin, in cached->bucket, so this is a SYN that bypasses the pin of
		 * an earlier connection. Only the general path can record that for the packets that
		 * follow. */
		if (cached->bucket != HF_NO_BUCKET)
			return hf_to_general_path();
		/* Count connections that open or close without a pin. slot_state is 0 for a
		 * stateless service, which counts none. */
		if (tcp_flags && cached->slot_state)
			hf_count_unpinned_conn(cached, tcp_flags);
		return hf_continue();
	case HF_START_SEARCH:
		/* If the flow has a pin, that may have to be deleted first, which the general path
		 * does. */
		return cached->bucket == HF_NO_BUCKET
			       ? hf_hot_hand_over_unknown(cached, fields, f, family)
			       : hf_to_general_path();
	default:
		return hf_to_general_path();
	}
}

/* Sets f->service. Returns HF_CONTINUE if the hot path handles that service's packets. */
HF_INLINE struct hf_outcome hf_hot_find_service(const struct hf_cached_flow *cached,
						struct hf_flow *f, const struct hf_packet *p)
{
	/* The nodes' test packets to VIPs come from special ports, and the general path recognises
	 * them. */
	if (!HF_LIKELY(f->table && !hf_is_vip_probe_port(p->source_port)))
		return hf_to_general_path();
	f->service = hf_service_in_first_cell(f->table, p);
	if (!HF_LIKELY(f->service)) {
		const struct hf_packet flow = hf_cached_tuple(cached, p->family);

		if (!hf_may_be_vip(f->table, flow.destination, flow.family))
			return hf_is_tunnel(&flow, HF_PARSED_FLOW) ? hf_to_general_path()
								   : hf_pass();
		f->service = hf_service_find_tcp_udp(f->table, &flow);
		if (!f->service)
			return hf_to_general_path();
	}
	/* Only the general path applies a service's `allow` and `deny` lists. */
	return HF_LIKELY(!hf_has_filter(f->service)) ? hf_continue() : hf_to_general_path();
}

/* Fills the cache entry `cached`, which has only its key so far, with the flow hash and the
 * decision for this packet. Returns HF_CONTINUE if the hot path can forward the packet. */
HF_INLINE struct hf_outcome hf_hot_fill_entry(struct hf_cached_flow *cached,
					      struct hf_packed_fields fields,
					      const struct hf_packet *p)
{
	/* The epoch is the version of the tables. A cached decision holds only for that version. */
	const __u32 epoch = hf_read_epoch();
	struct hf_flow f = { .table = hf_active_services() };
	struct hf_outcome o = hf_hot_find_service(cached, &f, p);

	if (!HF_LIKELY(hf_should_continue(o))) {
		/* The entry has no flow hash, so make its key match no packet. */
		cached->family = 0;
		return o;
	}
	cached->epoch = epoch;
	cached->flow_hash = f.flow_hash = hf_packet_flow_hash(p);
	if (HF_UNLIKELY(hf_has_syn_fin_or_rst(fields)))
		o = hf_hot_resolve_backend(cached, fields, &f, fields.bits >> 24, p->family);
	else if (!hf_try_settled_shortcut(cached, &f, p) && !hf_try_deferred_pin(cached, &f, p))
		o = hf_hot_resolve_backend(cached, fields, &f, 0, p->family);
	/* Another program will handle the packet, so there is no decision to cache. */
	if (!hf_should_continue(o))
		cached->epoch = 0;
	return o;
}

/* Finds the packet's cache entry, and makes a new decision unless the cached one is still valid.
 * Sets *cached and *fields. Returns HF_CONTINUE if the packet goes to the entry's backend. Each
 * address family gets its own inlined copy of this code, in which the length of addresses is a
 * constant. */
HF_INLINE struct hf_outcome hf_hot_get_entry(struct hf_flow_cache *cache, const struct hf_packet *p,
					     struct hf_cached_flow **cached,
					     struct hf_packed_fields *fields)
{
	*fields = hf_pack_fields(p);
	*cached = hf_cache_entry_for(cache, p);
	HF_OPAQUE(*cached);
	if (!HF_LIKELY(hf_cache_matches(*cached, p)))
		hf_cache_set_key(*cached, p);
	else if (HF_LIKELY(!hf_has_syn_fin_or_rst(*fields) &&
			   (hf_cache_is_valid(*cached) || hf_try_queue_again(*cached))))
		return hf_continue();
	return hf_hot_fill_entry(*cached, *fields, p);
}

/* Adds the tunnel and Ethernet headers. Returns false if the packet would exceed the next hop's
 * MTU, or lacks headroom. `encapsulation` must be a constant, so that all lengths are constants. */
HF_INLINE bool hf_hot_encapsulate_as(hf_context *ctx, const struct hf_cached_flow *cached,
				     struct hf_packed_fields fields,
				     const struct hf_backend *backend,
				     const struct hf_nexthop *nexthop, __u8 encapsulation)
{
	const __u32 outer_len = hf_outer_length(encapsulation);
	struct hf_inner_info in;

	if (!HF_LIKELY(hf_wire_length(ctx, (__u16)fields.bits) + outer_len <= nexthop->mtu) ||
	    !hf_make_headroom(ctx, fields.bits >> 32, nexthop, encapsulation, outer_len))
		return false;
	HF_OPAQUE(fields.bits);
	in = (struct hf_inner_info){ .entropy = cached->flow_hash >> 8,
				     .length = fields.bits,
				     .tos = fields.bits >> 16,
				     .family = cached->family,
				     .ttl = cached->return_ttl };
	return hf_write_tunnel(ctx, &in, backend, nexthop, encapsulation, NULL);
}

/* Adds the headers for the flow's backend, and returns the next hop, or NULL if the packet can't be
 * sent. */
HF_INLINE const struct hf_nexthop *hf_hot_encapsulate(hf_context *ctx,
						      const struct hf_cached_flow *cached,
						      struct hf_packed_fields fields)
{
	const struct hf_backend *backend = bpf_map_lookup_elem(&backends, &cached->backend);
	const struct hf_nexthop *nexthop = bpf_map_lookup_elem(&nexthops, &cached->nexthop);

	if (!HF_LIKELY(backend && nexthop && nexthop->ifindex))
		return NULL;
	switch (__builtin_expect(backend->encapsulation, HF_ENCAP_IPIP_OVER_IPV4)) {
	case HF_ENCAP_IPIP_OVER_IPV4:
		return hf_hot_encapsulate_as(ctx, cached, fields, backend, nexthop,
					     HF_ENCAP_IPIP_OVER_IPV4)
			       ? nexthop
			       : NULL;
	case HF_ENCAP_GUE_OVER_IPV4:
		return hf_hot_encapsulate_as(ctx, cached, fields, backend, nexthop,
					     HF_ENCAP_GUE_OVER_IPV4)
			       ? nexthop
			       : NULL;
	case HF_ENCAP_IPIP_OVER_IPV6:
		return hf_hot_encapsulate_as(ctx, cached, fields, backend, nexthop,
					     HF_ENCAP_IPIP_OVER_IPV6)
			       ? nexthop
			       : NULL;
	case HF_ENCAP_GUE_OVER_IPV6:
		return hf_hot_encapsulate_as(ctx, cached, fields, backend, nexthop,
					     HF_ENCAP_GUE_OVER_IPV6)
			       ? nexthop
			       : NULL;
	case HF_ENCAP_DIRECT_IPV4:
	case HF_ENCAP_DIRECT_IPV6:
		/* Direct routing adds no outer header, and the EtherType follows the client's
		 * packet. So one copy of the code serves both families. */
		return hf_hot_encapsulate_as(ctx, cached, fields, backend, nexthop,
					     HF_ENCAP_DIRECT_IPV4)
			       ? nexthop
			       : NULL;
	default:
		return NULL;
	}
}

/* Adds the packet to the traffic of its service and backend. The lowest 16 bits of `fields` are its
 * length. `false`: a new flow has been counted already. */
HF_INLINE void hf_hot_account(const struct hf_cached_flow *cached, struct hf_packed_fields fields)
{
	hf_add_traffic(bpf_map_lookup_elem(&service_traffic, &cached->service), fields.bits, false);
	hf_add_traffic(hf_traffic_of_backend(&cached->backend), fields.bits, false);
}

/*
 * Hands a packet that could not be encapsulated to the general path. If the hot path has just
 * created a pin, the general path finds it, as for a retransmitted packet, and does not count the
 * flow again.
 */
HF_INLINE struct hf_outcome hf_hot_on_send_failure(const struct hf_cached_flow *cached,
						   struct hf_packed_fields fields)
{
	const struct hf_nexthop *nexthop = bpf_map_lookup_elem(&nexthops, &cached->nexthop);

	if (cached->epoch || (nexthop && nexthop->ifindex))
		return hf_to_general_path();
	/* The pin was just written (epoch 0), but there is no next hop. Drop the packet here, since
	 * the general path would select a backend again, and count the flow twice. */
	hf_hot_account(cached, fields);
	return hf_drop(HF_COUNT_DROP_NO_NEXTHOP);
}

/* Whether the tracer must see this packet. `tracing` has a coarse version of the trace's filter, in
 * which 0 matches any address or port. */
HF_INLINE bool hf_is_relevant_to_trace(const struct hf_cached_flow *cached,
				       struct hf_packed_fields fields, struct hf_outcome o)
{
	/* The tracer finds out what a packet did by comparing all counters with their previous
	 * values. So it must see every packet that may have incremented more than
	 * HF_COUNT_FORWARDED: one that wrote a pin, opened or closed a connection, or was dropped
	 * or passed to the kernel. */
	if (!cached->epoch || hf_has_syn_fin_or_rst(fields) || hf_outcome_action(o) < XDP_TX)
		return true;
	/* To save comparisons, tracing.address is the sum of an address's two 64-bit halves. */
	if (tracing.address && tracing.address != cached->source[0] + cached->source[1] &&
	    tracing.address != cached->destination[0] + cached->destination[1])
		return false;
	return !tracing.drops_only && (!tracing.port || tracing.port == (__u16)cached->ports ||
				       tracing.port == cached->ports >> 16);
}

/* Runs the hot path on a frame, and returns the program's verdict. */
HF_INLINE int hf_run_hot_path(hf_context *ctx)
{
	struct hf_flow_cache *cache = hf_get_flow_cache();
	void *data = (void *)(long)ctx->data, *end = (void *)(long)ctx->data_end;
	struct hf_outcome result = hf_to_general_path();
	const struct hf_nexthop *nexthop;
	struct hf_cached_flow *cached;
	__be16 protocol = 0;
	struct hf_packet p;
	struct hf_packed_fields fields;
	void *l3 = hf_parse_ethernet(&p, data, end, &protocol);

	if (!l3 || !cache)
		return hf_count_and_return(ctx, hf_pass());
	if (HF_LIKELY(protocol == bpf_htons(ETH_P_IP))) {
		if (HF_LIKELY(hf_parse_plain_ipv4(&p, l3, end, hf_bytes_beyond_data_end(ctx)) ==
			      HF_PARSED_FLOW))
			result = hf_hot_get_entry(cache, &p, &cached, &fields);
	} else if (protocol == bpf_htons(ETH_P_IPV6)) {
		if (HF_LIKELY(hf_parse_plain_ipv6(&p, l3, end, hf_bytes_beyond_data_end(ctx)) ==
			      HF_PARSED_FLOW))
			result = hf_hot_get_entry(cache, &p, &cached, &fields);
	}
	if (!HF_LIKELY(hf_should_continue(result)))
		return hf_apply_outcome(ctx, result);
	nexthop = hf_hot_encapsulate(ctx, cached, fields);
	if (!HF_LIKELY(nexthop))
		return hf_apply_outcome(ctx, hf_hot_on_send_failure(cached, fields));
	hf_hot_account(cached, fields);
	result = hf_send_to_nexthop(ctx, nexthop);
	/* For the tracer, the outcome's upper 16 bits carry the slot's state. */
	result.bits |= cached->slot_state << 16;
	return hf_count_and_trace(ctx, result,
				  HF_UNLIKELY(tracing.is_on) &&
					  hf_is_relevant_to_trace(cached, fields, result));
}

#endif
