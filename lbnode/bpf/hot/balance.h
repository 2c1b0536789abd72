/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * The general path, for packets that the hot path (hot.h) does not handle. hf_select_backend() has
 * hf_decide() choose where a packet goes, and applies that decision: it creates or updates the
 * flow's pin (flow table entry). hf_forward_to_backend() then counts the packet and sends it.
 *
 * Most TCP connections have no pin. They go to the home of their slot in the Maglev table: the
 * backend that has the slot's unpinned connections. That is safe because a backend sends back any
 * packet for which it has no connection, if the outer TTL is HF_RETURN_TTL. The node then searches
 * for the right backend.
 */
#ifndef HF_LBNODE_BPF_BALANCE_H
#define HF_LBNODE_BPF_BALANCE_H

#include "lbnode/bpf/hot/decide.h"
#include "lbnode/bpf/hot/transmit.h"

/* Returns the active or the previous service table, or NULL. Each is the only element of an inner
 * map. */
HF_INLINE const struct hf_service_table *hf_service_table_at(__u32 key)
{
	void *table = bpf_map_lookup_elem(&services, &key);

	key = 0;
	return table ? bpf_map_lookup_elem(table, &key) : NULL;
}

/* Returns the active service table, or NULL if lbnode has not written one yet. */
HF_INLINE const struct hf_service_table *hf_active_services(void)
{
	return hf_service_table_at(HF_SERVICES_ACTIVE);
}

/* Drops a packet to a VIP, and passes a packet to any other address to the kernel. */
HF_INLINE struct hf_outcome hf_drop_if_vip(const struct hf_service_table *table,
					   const struct hf_packet *p, enum hf_counter reason)
{
	return hf_is_vip(table, p->destination, p->family) ? hf_drop(reason) : hf_pass();
}

/* Returns the outcome for a packet that matches no service. The kernel must not get it if it is for
 * a VIP, or any program that listens on all addresses would be exposed there. */
HF_INLINE struct hf_outcome hf_handle_no_service(const struct hf_service_table *table,
						 const struct hf_packet *p)
{
	const struct hf_service *marker = hf_find_marker(table, p->destination, p->family);

	return marker && !(marker->id & HF_MARKER_OWN) ? hf_drop(HF_COUNT_DROP_NO_SERVICE)
						       : hf_pass();
}

/* Counts one packet of `length` bytes, and one flow if `is_new`. `t` may be NULL. */
HF_INLINE void hf_add_traffic(struct hf_traffic *t, __u16 length, bool is_new)
{
	if (!t)
		return;
	t->packets++;
	t->bytes += length;
	t->flows += is_new;
}

HF_INLINE void hf_account_to_service(__u32 id, const struct hf_flow *f)
{
	hf_add_traffic(bpf_map_lookup_elem(&service_traffic, &id), f->packet->length, f->is_new);
}

/* Adds a packet to a backend's traffic counters. Not static, so that the verifier checks it only
 * once. */
__attribute__((noinline)) int hf_count_for_backend(__u32 id, __u16 length, bool is_new)
{
	hf_add_traffic(hf_traffic_of_backend(&id), length, is_new);
	return 0;
}

HF_INLINE void hf_account_to_backend(__u32 id, const struct hf_flow *f)
{
	hf_count_for_backend(id, f->packet->length, f->is_new);
}

/* Handles a SYN that goes to the backend of an existing pin. */
HF_INLINE void hf_on_syn_with_pin(struct hf_flow *f, __u64 pin)
{
	hf_mark_flow_pinned(f);
	/* The pin has seen only SYNs, so this one is a retransmission. Any other pin is left from
	 * an earlier connection, and the SYN starts a new one. */
	if (hf_pin_state(pin) == HF_PIN_EMBRYONIC)
		return;
	f->is_new = true;
	hf_count(HF_COUNT_FLOWS_NEW);
	/* Other nodes may have learnt that the earlier connection has ended, and would apply that
	 * to this one. So have lbnode send them the pin soon. */
	hf_request_early_export(f->flow_hash);
}

/* Handles a SYN that goes to its slot's backend although its flow has a pin from an earlier
 * connection. `cell` is the pin's place in the flow table. */
HF_INLINE void hf_on_syn_bypassing_pin(const struct hf_cached_flow *cached, __u64 *cell)
{
	/* Forget that the pin's backend has returned a packet of this flow. */
	hf_history_remove(cached->flow_hash, hf_pin_backend(cached->pin));
	/* Record the bypass, so that the connection's next packets go where its SYN went. */
	hf_history_add(cached->flow_hash, hf_event_pin_bypassed(hf_pin_backend(cached->pin)));
	/* Mark the pin as idle, so that lbnode may replace it once a backend reports the new
	 * connection. */
	hf_pin_swap(cell, cached->pin, hf_pin_as_silent(cached->pin));
}

/* Applies the decision for an unfragmented packet, and updates the flow's pin. `cached` is the
 * flow's cache entry, in which hf_decide() has left the pin and the backend. Sets f->backend_id, or
 * f->outcome if the packet must be dropped or its backend searched for. */
HF_INLINE void hf_apply_decision(struct hf_flow *f, const struct hf_cached_flow *cached,
				 enum hf_decision decision)
{
	const __u8 tcp_flags = f->packet->tcp_flags;
	__u64 *cell = hf_cached_pin_cell(cached);

	f->backend_id = cell || decision == HF_USE_SLOT ? cached->backend : HF_NO_BACKEND;
	/* slot_state is 0 unless the slot has a home. */
	f->goes_to_home = decision == HF_USE_SLOT && cached->slot_state;
	if (decision == HF_START_SEARCH) {
		/* Delete a pin whose backend has left the pool. HF_NO_BACKEND then shows the search
		 * that the flow has no pin. */
		if (cell && !hf_find_pool_backend(f->service, f->backend_id) &&
		    hf_pin_swap(cell, cached->pin, 0))
			f->backend_id = HF_NO_BACKEND;
		f->outcome = hf_tail_call_or_drop(HF_PROG_SEARCH);
	} else if (decision == HF_SELECT_NEW) {
		hf_select_and_pin(f, cell, cached->pin);
		/* Where slots have homes, a few new connections get pins only so that passive
		 * health checks can watch them. Count this pin against the rate of such samples. */
		if (cached->slot_state && f->is_new)
			hf_count_sample_pin(f->backend_id, cached->service, f->flow_hash);
	} else if (decision == HF_USE_PIN && cell) {
		if (hf_is_syn(tcp_flags))
			hf_on_syn_with_pin(f, cached->pin);
		hf_refresh_pin(f, cell, cached->pin);
	} else if (cached->slot_state && tcp_flags & (HF_TCP_SYN | HF_TCP_FIN | HF_TCP_RST)) {
		/* HF_USE_SLOT: the packet opens or closes a connection that has no pin. If the flow
		 * has a pin all the same, it is from an earlier connection, and this SYN bypasses
		 * it. */
		if (cell)
			hf_on_syn_bypassing_pin(cached, cell);
		hf_count_unpinned_conn(cached, tcp_flags);
	}
}

/* Corrects the decision for a sticky client's SYN, which hf_decide() has made by the flow alone. A
 * forged SYN must not move a live connection, so such a pin stays, even on another backend. */
HF_INLINE enum hf_decision hf_decide_by_client(struct hf_flow *f, struct hf_cached_flow *cached,
					       enum hf_decision decision)
{
	if (decision == HF_SELECT_NEW || decision == HF_START_SEARCH || f->service->is_draining ||
	    !hf_should_continue(hf_validate_new_flow(f->table, f->packet)))
		return decision;
	hf_select_by_client(f);
	if (f->backend_id == cached->backend)
		return decision;
	if (!hf_flow_locate(hf_get_flow_table(), cached->flow_hash, &cached->pin, &cached->bucket,
			    &cached->position))
		cached->bucket = HF_NO_BUCKET;
	if (cached->bucket == HF_NO_BUCKET || hf_pin_is_closed(cached->pin) ||
	    hf_pin_state(cached->pin) == HF_PIN_EMBRYONIC)
		return HF_SELECT_NEW;
	hf_cache_set_backend(cached, hf_pin_backend(cached->pin));
	return HF_USE_PIN;
}

/* Decides where the packet goes, and stores the result in `f` as hf_apply_decision() does. */
HF_INLINE void hf_select_backend(struct hf_flow *f, struct hf_cached_flow *cached)
{
	enum hf_decision decision;

	if (hf_starts_flow(f->packet))
		hf_prefetch_new_flow(f);
	decision = hf_decide(cached, f, f->packet->tcp_flags, f->packet->family);
	if (hf_starts_flow(f->packet) && hf_is_sticky(f->service))
		decision = hf_decide_by_client(f, cached, decision);
	if (hf_should_continue(f->outcome))
		hf_apply_decision(f, cached, decision);
}

/* Counts the packet and sends it to f->backend_id. If there is no such backend, returns f->outcome
 * or, if that is unset, rejects or drops the packet. */
HF_INLINE struct hf_outcome hf_forward_to_backend(hf_context *ctx, const struct hf_flow *f)
{
	const struct hf_backend *backend = hf_find_backend(f->backend_id);
	struct hf_inner_info in = hf_inner_of(f->packet, f->flow_hash);

	hf_account_to_service(f->service->id, f);
	if (!backend)
		return hf_should_continue(f->outcome) ? hf_reject_or_drop(ctx, f->service)
						      : f->outcome;
	if (hf_starts_flow(f->packet) && hf_wants_reports(f->service, HF_REPORT_SYNS))
		hf_report_segment(ctx, f->service->pool, f->backend_id, false);
	hf_account_to_backend(f->backend_id, f);
	in.ttl = f->goes_to_home ? HF_RETURN_TTL
				 : hf_return_ttl_for(f->service, backend, f->backend_id);
	return hf_transmit(ctx, &in, backend, backend->encapsulation, NULL);
}

#endif
