/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Selects the backend of a new flow (hf_select_and_pin()), and keeps its pin, its entry in the flow
 * table, up to date (hf_refresh_pin()). decide.h determines which of these a packet needs.
 */
#ifndef HF_LBNODE_BPF_FLOW_H
#define HF_LBNODE_BPF_FLOW_H

#include "lbnode/bpf/hot/client.h"
#include "lbnode/bpf/hot/source.h"
#include "lbnode/bpf/other/segment_report.h"

/* Working state while a packet's backend is selected. */
struct hf_flow {
	const struct hf_packet *packet;
	const struct hf_service_table *table;
	const struct hf_service *service;
	__u64 flow_hash;
	__u16 backend_id;
	bool is_new;
	bool goes_to_home; /* the packet goes to its slot's home, without a pin */
	/* What happens to the packet if it goes to no backend; HF_CONTINUE: not decided. */
	struct hf_outcome outcome;
};

HF_INLINE enum hf_pin_state hf_initial_pin_state(const struct hf_packet *p)
{
	if (p->protocol != IPPROTO_TCP)
		return HF_PIN_UDP_NEW;
	if (hf_starts_flow(p))
		return HF_PIN_EMBRYONIC;
	return HF_PIN_TENTATIVE;
}

/* Bits for the events that a packet causes in its connection. Most packets cause none. */
#define HF_CONN_STARTED	 1U
#define HF_CONN_ANSWERED 2U /* the client's first packet after its SYN */
#define HF_CONN_CLOSED	 4U

/* Increments one counter for each HF_CONN_* bit in `events`. `c` may be NULL. */
HF_INLINE void hf_add_conn_events(struct hf_conn_counters *c, __u32 events)
{
	if (!c)
		return;
	c->begun += events & 1;
	c->answered += events >> 1 & 1;
	c->ended += events >> 2 & 1;
}

/* Counts HF_CONN_* events for the backend, and for the flow's service in the map
 * `service_answers`. */
HF_INLINE void hf_count_connection(const struct hf_flow *f, __u16 backend, __u32 events)
{
	__u32 key = backend;

	hf_add_conn_events(hf_connections_of_backend(&key), events);
	if (!f->service)
		return;
	key = f->service->id;
	hf_add_conn_events(bpf_map_lookup_elem(&service_answers, &key), events);
}

/* Inserts the pin, evicting another one if necessary, and counts evictions and failures. */
HF_INLINE void hf_put_pin(__u64 flow_hash, __u64 pin)
{
	enum hf_insert_result inserted = hf_insert_pin(flow_hash, pin);

	if (inserted == HF_INSERT_FAILED)
		inserted = hf_force_insert_pin(flow_hash, pin, HF_COST_ACTIVE);
	if (inserted != HF_INSERTED)
		hf_count(inserted == HF_INSERT_FAILED ? HF_COUNT_FLOWS_UNPINNED
						      : HF_COUNT_PINS_DISPLACED);
}

/* Pins a flow that has no pin to f->backend_id. Counts the flow as new or, if the packet is from
 * the middle of a TCP connection, as adopted. */
HF_INLINE void hf_create_pin(struct hf_flow *f)
{
	enum hf_pin_state state = hf_initial_pin_state(f->packet);

	f->is_new = state == HF_PIN_EMBRYONIC || state == HF_PIN_UDP_NEW;
	hf_count(f->is_new ? HF_COUNT_FLOWS_NEW : HF_COUNT_FLOWS_ADOPTED);
	if (state == HF_PIN_EMBRYONIC)
		hf_count_connection(f, f->backend_id, HF_CONN_STARTED);
	hf_put_pin(f->flow_hash, hf_pin(f->flow_hash, f->backend_id, state));
}

/* Checks a packet whose flow is about to be pinned. Returns HF_CONTINUE, or a drop if the source
 * address is invalid or the packet is for the GUE port, which no service may use. */
HF_INLINE struct hf_outcome hf_validate_new_flow(const struct hf_service_table *table,
						 const struct hf_packet *p)
{
	if (!hf_is_valid_source(table, p->source, p->family))
		return hf_drop(HF_COUNT_DROP_SOURCE);
	if (hf_is_tunnel(p, HF_PARSED_FLOW))
		return hf_drop(HF_COUNT_DROP_TUNNEL);
	return hf_continue();
}

/* Returns the outcome for an unfragmented packet that no backend can serve. */
HF_INLINE struct hf_outcome hf_reject_or_drop(hf_context *ctx, const struct hf_service *service)
{
	if (hf_wants_reports(service, HF_REPORT_DENIED))
		hf_report_segment(ctx, service->pool, HF_NO_BACKEND, false);
	return service->rejects ? hf_tail_call_or_drop(HF_PROG_REJECT)
				: hf_drop(HF_COUNT_DROP_NO_BACKEND);
}

/* Packets in a settled slot (one whose home is its choice) skip the flow table, unless the filter
 * `pin_ranges` shows that they may have a pin. Adds the flow to that filter. */
HF_INLINE void hf_mark_flow_pinned(const struct hf_flow *f)
{
	if (f->service && hf_pool_mode_of(f->service) != HF_POOL_PINS_ALL)
		hf_mark_pool_pin_range(&pin_ranges, f->flow_hash, f->service->pool);
}

/* Keeps the invariant of deferred pins for a pin that is about to be written. Not static, so that
 * the verifier checks it only once. */
__attribute__((noinline)) int hf_mark_unless_choice(const struct hf_service *service,
						    __u64 flow_hash, __u16 backend)
{
	if (service && hf_can_defer_pins(service) &&
	    hf_slot_choice(service, hf_slot_hash(flow_hash)) != backend)
		hf_deferral_mark(&deferral, hf_pin_range(flow_hash));
	return 0;
}

HF_INLINE void hf_mark_if_udp_exception(const struct hf_flow *f, const struct hf_service *service)
{
	if (deferral.is_on && service->protocol == IPPROTO_UDP &&
	    deferral.mark[hf_pin_range(f->flow_hash)] != HF_MARK_CYCLES)
		hf_mark_unless_choice(service, f->flow_hash, f->backend_id);
}

/* Pins a new flow to f->backend_id. If `cell` is not NULL, it holds the flow's previous pin `old`,
 * which is replaced. */
HF_INLINE void hf_pin_new_flow(struct hf_flow *f, __u64 *cell, __u64 old)
{
	__u64 pin;

	hf_mark_flow_pinned(f);
	if (!cell) {
		hf_create_pin(f);
		return;
	}
	/* The new pin takes the same cell, so it inherits the flag that says which bucket that
	 * is. */
	pin = hf_pin(f->flow_hash, f->backend_id, hf_initial_pin_state(f->packet)) |
	      (old & HF_PIN_IN_ALTERNATE);
	f->is_new = true;
	hf_count(HF_COUNT_FLOWS_NEW);
	if (hf_pin_state(pin) == HF_PIN_EMBRYONIC)
		hf_count_connection(f, f->backend_id, HF_CONN_STARTED);
	hf_pin_swap(cell, old, pin);
}

/* Sets f->backend_id to the backend of the packet's sticky client, or else f->outcome. */
HF_INLINE void hf_select_by_client(struct hf_flow *f)
{
	const __u32 id =
		hf_place_client(f->service, hf_slot_hash_of(f->service, f->packet, f->flow_hash),
				f->packet->destination_port);

	f->backend_id = id == HF_CLIENT_UNKNOWN ? HF_NO_BACKEND : id;
	if (id == HF_CLIENT_UNKNOWN)
		f->outcome = hf_client_unknown();
}

/* Sets f->backend_id by the Maglev table. For a packet from the middle of a TCP connection, the
 * slot's choice is the best guess. */
HF_INLINE void hf_select_by_hash(struct hf_flow *f, bool is_start)
{
	const __u32 slot_hash = hf_slot_hash_of(f->service, f->packet, f->flow_hash);

	f->backend_id = is_start ? hf_backend_for_new_flow(f->service, slot_hash,
							   f->packet->destination_port)
				 : hf_slot_choice(f->service, slot_hash);
}

/* Chooses and pins the backend of a new flow, or of a flow whose pin `old` in `cell` is no longer
 * valid. Sets f->backend_id, which is HF_NO_BACKEND if the packet is invalid or can't be served. */
HF_INLINE void hf_select_and_pin(struct hf_flow *f, __u64 *cell, __u64 old)
{
	const struct hf_packet *p = f->packet;
	bool is_start = p->protocol != IPPROTO_TCP || hf_starts_flow(p);

	f->backend_id = HF_NO_BACKEND;
	f->outcome = hf_validate_new_flow(f->table, p);
	/* A draining service refuses new flows. */
	if (!hf_should_continue(f->outcome) || (f->service->is_draining && is_start))
		return;
	if (hf_is_sticky(f->service))
		hf_select_by_client(f);
	else
		hf_select_by_hash(f, is_start);
	/* Create no pin without a backend, for a stateless service, or for a reset, which no
	 * packets follow. */
	if (f->backend_id == HF_NO_BACKEND || f->service->is_stateless || p->tcp_flags & HF_TCP_RST)
		return;
	hf_mark_if_udp_exception(f, f->service);
	hf_pin_new_flow(f, cell, old);
}

/* Whether other nodes may be unable to find a connection on this backend without its pin. That is
 * so if the backend returns no packets, if the slot may move to a backend without a tunnel (which
 * returns none), or if a penalty may have diverted the connection from its slot's choice. */
HF_INLINE bool hf_conns_depend_on_pin(__u16 id)
{
	const struct hf_backend *backend = hf_find_backend(id);

	return backend && (!backend->return_support || has_direct_backends || has_penalties);
}

/* Requests lbnode to export a new connection's pin to other nodes soon. `questions` is the ring to
 * lbnode, and `second_chances` holds the per-CPU rate limiters. Returns whether the request was
 * queued. Not static, so that the verifier checks it only once. */
__attribute__((noinline)) int hf_request_early_export(__u64 flow_hash)
{
	struct hf_early_export request = { .flow_hash = flow_hash };
	__u32 key = HF_CPU_EARLY_EXPORTS;

	return !hf_exceeds_rate(bpf_map_lookup_elem(&second_chances, &key), HF_LIMIT_EXPORTS_US,
				HF_LIMIT_EXPORTS_BURST) &&
	       !bpf_ringbuf_output(&questions, &request, sizeof(request), 0);
}

/* Has lbnode export the pin of a UDP flow that is not established yet, but has sent a further
 * datagram. Not static, so that the verifier checks it only once. */
__attribute__((noinline)) int hf_share_young_flow(__u64 flow_hash)
{
	struct hf_urgent_export request = { flow_hash };
	const __u16 event = hf_event_shared();

	if (!hf_history_has(flow_hash, event) &&
	    !hf_exceeds_rate(&young_flows_until, HF_LIMIT_EXPORTS_US, HF_LIMIT_EXPORTS_BURST) &&
	    !bpf_ringbuf_output(&questions, &request, sizeof(request), 0))
		hf_history_add(flow_hash, event);
	return 0;
}

/* Updates the pin's state and idle count for a packet. A lost compare-and-swap is harmless: the CPU
 * that won has refreshed the pin, too. */
HF_INLINE void hf_refresh_pin(const struct hf_flow *f, __u64 *cell, __u64 pin)
{
	const __u64 next = hf_pin_after_packet(pin, f->packet->tcp_flags);
	__u32 events = 0;

	if (hf_pin_state(pin) == HF_PIN_UDP_NEW)
		hf_share_young_flow(f->flow_hash);
	if (HF_LIKELY(next == pin))
		return;
	hf_touch_client_of(f->service, f->packet, hf_pin_backend(pin));
	/* A reset does not prove that the backend replied: scanners send resets, and so do hosts
	 * whose address was forged. */
	if (hf_pin_state(pin) == HF_PIN_EMBRYONIC && hf_pin_state(next) != HF_PIN_EMBRYONIC &&
	    hf_pin_state(next) != HF_PIN_RESET)
		events |= HF_CONN_ANSWERED;
	if (!hf_pin_is_closed(pin) && hf_pin_is_closed(next))
		events |= HF_CONN_CLOSED;
	if (!hf_pin_swap(cell, pin, next) || !events)
		return;
	hf_count_connection(f, hf_pin_backend(pin), events);
	/* The handshake is complete, so share the pin soon if other nodes need it. */
	if (events == HF_CONN_ANSWERED && hf_conns_depend_on_pin(hf_pin_backend(pin)))
		hf_request_early_export(f->flow_hash);
}

/* Prefetches a new flow's slot and both of its buckets, so that the cache misses overlap. */
HF_INLINE void hf_prefetch_new_flow(const struct hf_flow *f)
{
	const __u32 primary = hf_primary_bucket(f->flow_hash, bucket_count);
	const struct hf_slot *slot;

	hf_bucket_prefetch(hf_get_flow_table(), primary);
	hf_bucket_prefetch(hf_get_flow_table(), hf_alternate_bucket(primary, f->flow_hash >> 8));
	slot = hf_find_slot(f->service, hf_slot_hash(f->flow_hash));
	/* BPF has no prefetch instruction, so read the slot and discard the value. */
	if (slot)
		*(const volatile __u16 *)&slot->backend;
}

#endif
