/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Handles packets from the middle of flows that this node does not know, and first fragments, which
 * can't be distinguished from them. hf_search() in search.h decides each packet's next step. This
 * file executes the step: it sets the packet's target, writes pins (flow table entries), counts,
 * and limits rates. Start with hf_handle_unknown(), at the end.
 *
 * The search first tries backends. The outer TTL HF_RETURN_TTL requests a backend to return the
 * packet if it lacks the connection; the packet then comes here again. Next, the packet is passed
 * to the flow's owners, the nodes that store a copy (a record) of its pin. As a last resort, the
 * most likely backend gets the packet.
 *
 * To spare later packets that detour, the node that got the packet from the router also has its
 * daemon, lbnode, query the record. lbnode pins the flow to the backend in the reply.
 */
#ifndef HF_LBNODE_BPF_UNKNOWN_H
#define HF_LBNODE_BPF_UNKNOWN_H

#include "lbnode/bpf/other/too_big.h"
#include "lbnode/bpf/search/client_query.h"
#include "lbnode/bpf/search/deferred_reject.h"
#include "lbnode/bpf/search/search_facts.h"
#include "lbnode/bpf/search/target.h"

/* Sends lbnode a query for the flow's record, through the ring `questions`. */
HF_INLINE void hf_send_query(const struct hf_packet_meta *meta, const struct hf_service *service)
{
	struct hf_flow_query *query = bpf_ringbuf_reserve(&questions, sizeof(*query), 0);

	if (!query)
		return;
	__builtin_memset(query, 0, sizeof(*query));
	query->flow_hash = meta->flow_hash;
	query->slot_hash = meta->slot_hash;
	query->pool = service->pool;
	query->service = service->id;
	query->state = meta->flow_protocol != IPPROTO_TCP ? HF_PIN_UDP_NEW : HF_PIN_TENTATIVE;
	/* Where no node knows the flow, its cookie is better than lbnode's guess. */
	if (meta->cookie_backend && !hf_returning_host(service->pool, meta->cookie_backend))
		query->state = HF_PIN_NONE;
	query->is_fragment = meta->kind == HF_KIND_FIRST_FRAGMENT;
	/* Only MPTCP joins cause a query for a SYN. */
	query->is_join = hf_starts_flow(&meta->packet);
	bpf_ringbuf_submit(query, 0);
}

/* Validates a packet that may create a pin. Returns HF_CONTINUE or a drop. ICMP errors create no
 * pins, and icmp.h has already checked them. */
HF_INLINE struct hf_outcome hf_validate_unknown(const struct hf_packet_meta *meta)
{
	const struct hf_service_table *table = hf_active_services();

	if (!table)
		return hf_drop(HF_COUNT_DROP_INTERNAL);
	if (meta->kind == HF_KIND_ICMP_ERROR)
		return hf_continue();
	return hf_validate_new_flow(table, &meta->packet);
}

/* Sets *to to where the datagram's first fragment went, and returns HF_CONTINUE. If that is not
 * known yet, gives the fragment to lbnode to be queued. */
HF_INLINE struct hf_outcome
hf_target_later_fragment(hf_context *ctx, const struct hf_packet_meta *meta, struct hf_target *to)
{
	const struct hf_datagram_entry *entry = hf_lookup_datagram(meta);

	if (!entry)
		return hf_hold_packet(ctx, meta, HF_COUNT_FRAGMENTS_HELD, HF_COUNT_DROP_FRAGMENT);
	/* `split_length` is set while the first fragment waits in lbnode to be split to that
	 * length. This fragment must queue behind it, and be split as well if it is too long. */
	if (entry->split_length && meta->packet.length > entry->split_length)
		return hf_too_big_outcome(entry->split_length);
	if (entry->split_length)
		return hf_queue_behind_first(ctx, entry->split_length)
			       ? hf_final_outcome(XDP_DROP, HF_COUNT_FRAGMENTS_HELD)
			       : hf_drop(HF_COUNT_DROP_FRAGMENT);
	if (meta->hops < HF_HOPS_MAX)
		to->peer = entry->peer;
	to->backend = entry->backend;
	to->ttl = entry->ttl;
	if (!to->peer)
		hf_count(HF_COUNT_FRAGMENTS_PLACED);
	return hf_continue();
}

/* Sets *to to the backend of the flow's pin, which may be tentative (a guess), and refreshes the
 * pin. */
HF_INLINE void hf_target_by_pin(const struct hf_packet_meta *meta, __u64 *pin_cell, __u64 pin,
				struct hf_target *to)
{
	__u64 next = hf_pin_after_packet(pin, meta->packet.tcp_flags);

	if (meta->kind != HF_KIND_ICMP_ERROR && next != pin) {
		hf_pin_swap(pin_cell, pin, next);
		hf_touch_client_of(hf_service_of(meta), &meta->packet, hf_pin_backend(pin));
	}
	if (meta->hops)
		hf_count(HF_COUNT_ENVELOPES_KNOWN);
	else if (meta->kind != HF_KIND_ICMP_ERROR && hf_pin_state(pin) == HF_PIN_UDP_NEW)
		hf_share_young_flow(meta->flow_hash);
	to->backend = hf_pin_backend(pin);
	to->is_guess = hf_pin_state(pin) == HF_PIN_TENTATIVE;
}

/*
 * Queries the flow's record, and returns whether the packet may go to another node: false if it is
 * invalid or exceeds a rate limit.
 */
HF_INLINE bool hf_query_within_limits(const struct hf_packet_meta *meta,
				      const struct hf_service *service)
{
	/* `query_cell` is NULL if no query is due. A flow is queried at most once per 131 ms. ICMP
	 * errors cause no query, and icmp.h has already limited their sources. */
	__u64 now, *query_cell = meta->kind == HF_KIND_ICMP_ERROR
					 ? NULL
					 : hf_query_cell_if_due(meta, &now);

	if (query_cell && !hf_should_continue(hf_validate_unknown(meta)))
		return false;
	/* Only the packet that causes a query counts against its source's limit. All packets count
	 * against this CPU's. */
	if ((query_cell && hf_exceeds_unknown_rate(meta->packet.source, meta->packet.family)) ||
	    hf_exceeds_peer_rate()) {
		hf_count(HF_COUNT_SECOND_CHANCES_LIMITED);
		return false;
	}
	if (query_cell && !(meta->packet.tcp_flags & HF_TCP_RST)) {
		*(volatile __u64 *)query_cell = now;
		hf_send_query(meta, service);
	}
	return true;
}

/* Wraps hf_search(). Not static, so that the verifier checks it only once. */
__attribute__((noinline)) int hf_run_search(const struct hf_search_facts *facts,
					    struct hf_search_step *step)
{
	if (!facts || !step)
		return false;
	hf_search(facts, step);
	return true;
}

/* Counts a packet that a backend has returned. If the flow has a pin, records in the flow history
 * whether it was the pin's backend that returned it. */
HF_INLINE void hf_record_returned(const struct hf_packet_meta *meta,
				  const struct hf_service *service,
				  const struct hf_search_facts *facts,
				  const struct hf_search_step *step)
{
	hf_count(HF_COUNT_RETURNS);
	if (meta->returned_by == hf_returning_host(service->pool, meta->cookie_backend))
		hf_count(HF_COUNT_COOKIES_RETURNED);
	if (step->is_returned_by_pinned) {
		hf_history_add(meta->flow_hash, facts->pinned.id);
	} else if (facts->pin) { /* another backend was tried in place of the pin's, so make later
				    packets use the pin */
		hf_mark_pool_pin_range(&pin_ranges, meta->flow_hash, service->pool);
		hf_history_remove(meta->flow_hash, hf_event_pin_bypassed(facts->pinned.id));
	}
}

/* Queries the flow's owners, creates a tentative pin for backend `id`, or both, as `effect`
 * says. */
HF_INLINE void hf_apply_try_effect(const struct hf_packet_meta *meta,
				   const struct hf_service *service, enum hf_try_effect effect,
				   __u16 id)
{
	/* Query unless the effect is HF_TRY_AND_PIN. Beyond the rate limit of queries, create no
	 * pin either. */
	if (effect == HF_TRY_ONLY ||
	    (effect != HF_TRY_AND_PIN && !hf_query_within_limits(meta, service)) ||
	    effect == HF_TRY_AND_QUERY)
		return;
	/* Later packets look for a pin only if the filter `pin_ranges` says that there may be
	 * one. */
	hf_mark_pool_pin_range(&pin_ranges, meta->flow_hash, service->pool);
	hf_put_pin(meta->flow_hash, hf_pin(meta->flow_hash, id, HF_PIN_TENTATIVE));
}

/* Returns the outer TTL for the backend at which the search ends; 0 is the default. */
HF_INLINE __u8 hf_final_ttl(const struct hf_search_step *step)
{
	return step->requests_return ? HF_RETURN_TTL : 0;
}

/* Returns the backend of last resort, or HF_CLIENT_UNKNOWN. A flow that may be new goes to its
 * sticky client's backend. Beyond the rate limit of the search it may be old, and must not wait. */
HF_INLINE __u32 hf_last_resort_of(const struct hf_packet_meta *meta,
				  const struct hf_service *service,
				  const struct hf_search_step *step)
{
	__u32 id;

	if (!hf_is_sticky(service) || !step->backend || meta->kind == HF_KIND_ICMP_ERROR ||
	    (meta->flow_protocol == IPPROTO_TCP && !service->is_stateless &&
	     !hf_starts_flow(&meta->packet)))
		return step->backend;
	id = hf_place_client(service, meta->slot_hash, meta->packet.destination_port);
	return id == HF_CLIENT_UNKNOWN && step->action != HF_SEARCH_LAST_RESORT ? step->backend
										: id;
}

/* Sets *to to the most likely backend, after the search has found no better one. Returns
 * HF_CONTINUE or a drop. */
HF_INLINE struct hf_outcome hf_target_last_resort(const struct hf_packet_meta *meta,
						  const struct hf_service *service,
						  const struct hf_search_step *step,
						  struct hf_target *to)
{
	struct hf_flow flow = { .packet = &meta->packet, .flow_hash = meta->flow_hash };
	const struct hf_outcome checked = hf_validate_unknown(meta);
	__u32 id;

	if (meta->hops)
		hf_count(HF_COUNT_ENVELOPES_UNKNOWN);
	if (!hf_should_continue(checked))
		return checked;
	if (step->must_drop)
		return hf_drop(HF_COUNT_DROP_STRAY);
	/* No backend is left, but a reset or ICMP error from here would go to a node or backend,
	 * not to the client. Have the first node reject the flow's next packet instead. */
	if (!step->backend && service->rejects && meta->kind == HF_KIND_WHOLE &&
	    hf_is_relayed_on_link(meta)) {
		to->peer = hf_defer_reject();
		return to->peer ? hf_continue() : hf_drop(HF_COUNT_DROP_NO_BACKEND);
	}
	id = hf_last_resort_of(meta, service, step);
	if (id == HF_CLIENT_UNKNOWN)
		return hf_client_unknown();
	flow.backend_id = id;
	if (step->creates_pin && id) {
		hf_mark_if_udp_exception(&flow, service);
		hf_create_pin(&flow);
	}
	*to = (struct hf_target){ .backend = id,
				  .is_guess = true,
				  .is_last_resort = !step->requests_return,
				  .ttl = hf_final_ttl(step) };
	return hf_continue();
}

/* Sets *to to another node. HF_RETURN_TTL shows that node that backends have been tried already. */
HF_INLINE struct hf_outcome hf_target_peer(__u16 peer, const struct hf_search_step *step,
					   struct hf_target *to)
{
	*to = (struct hf_target){ .peer = peer,
				  .origin_wants_back = step->origin_wants_back,
				  .ttl = step->has_tried_backends ? HF_RETURN_TTL : 0 };
	return hf_continue();
}

/* Executes the step that the search has decided. Returns HF_CONTINUE if it has filled *to, or else
 * a drop. `pin_cell` holds the flow's pin, or is NULL. */
HF_INLINE struct hf_outcome hf_execute_step(const struct hf_packet_meta *meta,
					    const struct hf_service *service,
					    const struct hf_search_facts *facts,
					    const struct hf_search_step *step, __u64 *pin_cell,
					    struct hf_target *to)
{
	switch (step->action) {
	case HF_SEARCH_TRY:
		hf_apply_try_effect(meta, service, step->try_effect, step->backend);
		/* This call only refreshes the pin and counts; *to is overwritten below. */
		if (pin_cell && step->backend == hf_pin_backend(step->pin))
			hf_target_by_pin(meta, pin_cell, step->pin, to);
		*to = (struct hf_target){ .backend = step->backend, .ttl = HF_RETURN_TTL };
		hf_count(step->backend == meta->cookie_backend ? HF_COUNT_COOKIES : HF_COUNT_TRIES);
		return hf_continue();
	case HF_SEARCH_SCAN_POOL:
		hf_record_scan_try(meta->flow_hash, step->backend);
		*to = (struct hf_target){ .backend = step->backend,
					  .ttl = HF_RETURN_TTL,
					  .is_pool_scan = true };
		hf_count(HF_COUNT_TRIES);
		return hf_continue();
	case HF_SEARCH_USE_PIN:
		if (!pin_cell || step->must_drop)
			return hf_drop(HF_COUNT_DROP_STRAY);
		hf_target_by_pin(meta, pin_cell, step->pin, to);
		to->ttl = hf_final_ttl(step);
		return hf_continue();
	case HF_SEARCH_TO_PEER:
		/* Beyond the rate limit, use the last resort instead. */
		if (!meta->hops && !hf_query_within_limits(meta, service))
			break;
		if (meta->returned_by && hf_risks_reset(facts))
			hf_record_failed_search(meta);
		return hf_target_peer(facts->next_peer, step, to);
	case HF_SEARCH_SEND_BACK:
		return hf_target_peer(facts->origin_peer, step, to);
	default:
		break;
	}
	return hf_target_last_resort(meta, service, step, to);
}

/* Gathers the facts, runs the search, and applies its result. Returns HF_CONTINUE if it has filled
 * *to, or else the outcome that drops the packet. */
HF_INLINE struct hf_outcome hf_find_target(hf_context *ctx, const struct hf_packet_meta *meta,
					   struct hf_target *to)
{
	const struct hf_service *service = hf_service_of(meta);
	const struct hf_search_facts *facts = hf_current_facts();
	__u64 pin = 0, *pin_cell = NULL;
	struct hf_search_step step;
	struct hf_outcome checked;

	if (!service || !facts)
		return hf_drop(HF_COUNT_DROP_INTERNAL);
	if (meta->is_filtered_out)
		return hf_drop(HF_COUNT_DROP_DENIED);
	if (meta->may_have_pin && !service->is_stateless)
		pin_cell = hf_flow_find(hf_get_flow_table(), meta->flow_hash, &pin);
	/* Ignore a pin whose backend has left the pool. */
	pin = pin_cell && hf_find_pool_backend(service, hf_pin_backend(pin)) ? pin : 0;
	__builtin_memset(&step, 0, sizeof(step));
	if (!hf_read_search_facts(pin, !meta->hops && hf_is_first_of_flow(ctx, meta, service)) ||
	    !hf_run_search(facts, &step))
		return hf_drop(HF_COUNT_DROP_INTERNAL);
	/* The packet was returned by a backend that this node did not try, so it may be forged. */
	if (step.action == HF_SEARCH_DROP)
		return hf_drop(HF_COUNT_DROP_TUNNEL);
	if (hf_consume_deferred_reject(meta, facts))
		return hf_continue(); /* *to has no backend, so the packet is rejected */
	checked = step.action == HF_SEARCH_TRY || facts->returned_by ? hf_validate_unknown(meta)
								     : hf_continue();
	if (!hf_should_continue(checked))
		return checked;
	if (facts->returned_by)
		hf_record_returned(meta, service, facts, &step);
	if (pin_cell && step.pin != facts->pin)
		hf_pin_swap(pin_cell, facts->pin, step.pin);
	if (step.queries_owners)
		hf_query_within_limits(meta, service);
	/* A packet that the likely backends have all returned may be part of a flood. */
	if (step.is_stray && hf_exceeds_stray_rate(meta->flow_hash, service->id))
		return hf_drop(HF_COUNT_DROP_STRAY);
	return hf_execute_step(meta, service, facts, &step, pin_cell, to);
}

/* Not static, so that the verifier checks it only once. */
__attribute__((noinline)) int hf_report_stray(hf_context *ctx)
{
	const struct hf_packet_meta *meta = hf_current_packet();
	const struct hf_service *service = meta ? hf_service_of(meta) : NULL;

	if (service && meta->kind == HF_KIND_WHOLE && hf_wants_reports(service, HF_REPORT_DENIED))
		hf_report_segment(ctx, service->pool, HF_NO_BACKEND, true);
	return 0;
}

/* Handles a packet of an unknown flow: runs one step of the search, and sends the packet on. */
HF_INLINE struct hf_outcome hf_handle_unknown(hf_context *ctx)
{
	const struct hf_cluster *c = hf_active_cluster();
	struct hf_packet_meta *meta = hf_current_packet();
	struct hf_target to = {};
	struct hf_outcome o;

	if (!meta)
		return hf_drop(HF_COUNT_DROP_INTERNAL);
	if (!meta->hops)
		meta->origin = c ? c->self : 0;
	o = meta->kind == HF_KIND_LATER_FRAGMENT ? hf_target_later_fragment(ctx, meta, &to)
						 : hf_find_target(ctx, meta, &to);
	if (o.bits == hf_drop(HF_COUNT_DROP_STRAY).bits)
		hf_report_stray(ctx);
	return hf_should_continue(o) ? hf_send_to_target(ctx, c, meta, &to)
				     : hf_hold_if_client_unknown(ctx, o);
}

#endif
