/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Decides which backend a packet goes to. The entry point, hf_decide(), changes no pin and no
 * counter; its callers apply the decision.
 *
 * A flow that has a pin (flow table entry) goes to the pin's backend. Most TCP connections need
 * none, and go by their slot in the pool's Maglev table. A slot names two backends: its choice gets
 * new flows, and its home has the connections that lack a pin. Usually both are the same, and the
 * slot is settled.
 *
 * Going without a pin is safe because of lbhost, the agent on each backend. It sends the nodes a
 * list of its connections, which they pin before a slot gets another home. And if the outer TTL is
 * HF_RETURN_TTL, it returns (sends back) any packet for which it has no connection. Whenever the
 * backend is in doubt, the packet goes to the search (search.h), which tries backends and other
 * nodes one by one.
 *
 * Only four of BPF's registers survive a map look-up. So the flow and the result are kept in the
 * flow's cache entry, `cached`. Callers pass the address family as a constant, for speed.
 */
#ifndef HF_LBNODE_BPF_DECIDE_H
#define HF_LBNODE_BPF_DECIDE_H

#include "lbnode/bpf/hot/flow.h"
#include "lbnode/bpf/maps/rate_limit.h"
#include "lbnode/bpf/maps/flow_cache.h"

enum hf_decision {
	HF_USE_PIN,  /* send to the pin's backend, cached->backend */
	HF_USE_SLOT, /* send to the slot's backend, cached->backend, and create no pin */
	/* Select a backend as for a new flow, and replace cached->pin if there is one. */
	HF_SELECT_NEW,
	/* Search for the backend: by a QUIC or MPTCP ID in the packet, or among backends and
	 * nodes. */
	HF_START_SEARCH,
};

/* Whether a SYN gets a new backend although its flow has this pin. Anyone can forge a SYN, so it
 * never moves a live connection; that backend answers it with a challenge ACK (RFC 5961 section 4).
 * `member_state` is the backend's state in this pool. */
HF_INLINE bool hf_syn_may_replace_pin(__u64 pin, const struct hf_backend *backend,
				      enum hf_pool_member_state member_state)
{
	/* The pin is of no use if its backend is down or removed, if its connection has ended, or
	 * if it has seen only SYNs and its backend gets no new flows. A backend that has left this
	 * pool is no longer checked for it, so its best state in any pool shows whether it is
	 * down. */
	return member_state >= HF_IN_POOL_DOWN || backend->member_state == HF_IN_POOL_DOWN ||
	       hf_pin_is_closed(pin) ||
	       (hf_pin_state(pin) == HF_PIN_EMBRYONIC && member_state != HF_IN_POOL_ACTIVE);
}

/* Whether a SYN starts a new connection to a draining service. `pin` is then from an earlier
 * connection with the same ports. HF_SELECT_NEW refuses such a SYN, and leaves the pin in place,
 * since anyone can forge a SYN. */
HF_INLINE bool hf_drain_refuses_syn(const struct hf_service *service, __u64 pin)
{
	return service->is_draining && hf_pin_state(pin) != HF_PIN_EMBRYONIC;
}

/* Decides for a flow whose pinned backend is gone or, for UDP, down. */
HF_INLINE enum hf_decision hf_decide_for_lost_backend(const struct hf_cached_flow *cached,
						      const struct hf_service *service,
						      __u8 tcp_flags)
{
	/* A datagram gets a new backend. So does a SYN, unless it may join an MPTCP connection
	 * (`has_server_ids`). Other TCP packets start a search, since the pin may be from an
	 * earlier connection, and the current one may be alive elsewhere. */
	return (hf_is_syn(tcp_flags) ? service->has_server_ids : cached->protocol == IPPROTO_TCP)
		       ? HF_START_SEARCH
		       : HF_SELECT_NEW;
}

/* Stores the backend's id and next hop in `cached`, and returns the backend, or NULL if it does not
 * exist. */
HF_INLINE const struct hf_backend *hf_cache_set_backend(struct hf_cached_flow *cached, __u16 id)
{
	const struct hf_backend *backend = hf_find_backend(id);

	cached->backend = id;
	if (HF_LIKELY(backend))
		cached->nexthop = backend->nexthop;
	return backend;
}

HF_INLINE const struct hf_slot *hf_slot_of_cached(const struct hf_cached_flow *cached,
						  const struct hf_service *service, __u8 family)
{
	const struct hf_packet p = hf_cached_tuple(cached, family);

	return hf_find_slot(service, hf_slot_hash_of(service, &p, cached->flow_hash));
}

/* Whether the client may have reused the pin's ports for a newer connection, which another node has
 * sent to another backend. */
HF_INLINE bool hf_may_have_newer_conn(const struct hf_cached_flow *cached,
				      const struct hf_service *service, __u8 family)
{
	const struct hf_slot *slot;

	/* The pin's connection is open, and has had packets lately. */
	if (HF_LIKELY((cached->pin & HF_PIN_IDLE_MASK) <= HF_PIN_IDLE_NEW &&
		      !hf_pin_is_closed(cached->pin)))
		return false;
	/* The pin's connection has ended or never got past its SYN, and has been idle since. With
	 * QUIC or MPTCP, the packet is searched for anyway, because it changes the pin. */
	if (hf_pin_is_obsolete(cached->pin))
		return !service->has_server_ids;
	/* Otherwise, only a newer connection without a pin could have gone unnoticed. It would be
	 * on the slot's home or choice, which matters only if that is another backend. */
	if (hf_pool_mode_of(service) == HF_POOL_PINS_ALL || !hf_pin_may_be_stale(cached->pin))
		return false;
	slot = hf_slot_of_cached(cached, service, family);
	return slot && hf_newer_conn_backend(slot, cached->backend) != cached->backend;
}

/* Whether backend `id` has a penalty on the flow's destination port. Only the port is read, so the
 * family 4 serves for IPv6, too. */
HF_INLINE bool hf_is_penalised_for_flow(const struct hf_cached_flow *cached,
					const struct hf_service *service, __u16 id)
{
	return hf_is_penalised(service, hf_cached_tuple(cached, 4).destination_port, id);
}

/* Whether a new connection can go to the backend without a pin. The connection must be sure to
 * appear in the backend's connection list, and the backend must be fit for new flows. */
HF_INLINE bool hf_can_start_unpinned(const struct hf_cached_flow *cached,
				     const struct hf_service *service,
				     const struct hf_backend *backend, __u16 id)
{
	return backend->has_conn_list && hf_are_sockets_visible(backend, service) &&
	       backend->nexthop && !service->is_draining &&
	       hf_find_member_state(service, backend, id) == HF_IN_POOL_ACTIVE &&
	       !hf_is_penalised_for_flow(cached, service, id);
}

/* Whether packets after the SYN can go to the backend without a pin. That is safe if the backend
 * returns packets of connections that it lacks, has a next hop, and is still in the pool. */
HF_INLINE bool hf_can_continue_unpinned(const struct hf_service *service,
					const struct hf_backend *backend, __u16 id)
{
	/* Only a draining service's table can have removed backends, so other services skip the
	 * slower look-up of the state in this pool. */
	return backend->return_support && backend->nexthop &&
	       (HF_LIKELY(!service->is_draining)
			? backend->member_state
			: hf_find_member_state(service, backend, id)) != HF_IN_POOL_REMOVED;
}

/* Tries to direct a SYN to its slot's choice, in spite of the flow's old pin. That works if new
 * connections need no pin there. Returns true if it has stored that backend in `cached`. The old
 * pin stays; if a later packet follows it, the pin's backend returns that packet. */
HF_INLINE bool hf_try_bypass_pin(struct hf_cached_flow *cached, const struct hf_service *service,
				 __u8 family)
{
	const struct hf_slot *slot = hf_slot_of_cached(cached, service, family);
	const __u16 id = slot ? slot->backend : HF_NO_BACKEND;
	const struct hf_backend *backend = hf_find_backend(id);

	return backend && id != cached->backend &&
	       hf_can_start_unpinned(cached, service, backend, id) &&
	       hf_cache_set_backend(cached, id);
}

/* Decides for a flow that has a pin, which is in cached->pin. */
HF_INLINE enum hf_decision hf_decide_by_pin(struct hf_cached_flow *cached,
					    const struct hf_service *service, __u8 tcp_flags,
					    __u8 family)
{
	const struct hf_backend *backend =
		hf_cache_set_backend(cached, hf_pin_backend(cached->pin));
	enum hf_pool_member_state member_state;

	if (!HF_LIKELY(backend))
		return hf_decide_for_lost_backend(cached, service, tcp_flags);
	member_state = hf_find_member_state(service, backend, cached->backend);
	cached->return_ttl = hf_return_ttl_for(service, backend, cached->backend);
	if (HF_UNLIKELY(hf_is_syn(tcp_flags))) {
		/* An MPTCP SYN may join a connection on another backend, which its token
		 * identifies. */
		if (service->has_server_ids)
			return HF_START_SEARCH;
		/* A backend with a penalty from passive health checks is to get no new flows, just
		 * like one that this node can't reach. */
		if (member_state == HF_IN_POOL_ACTIVE &&
		    hf_is_penalised_for_flow(cached, service, cached->backend))
			member_state = HF_IN_POOL_CUT_OFF;
		if (hf_syn_may_replace_pin(cached->pin, backend, member_state) ||
		    hf_drain_refuses_syn(service, cached->pin))
			return HF_SELECT_NEW;
		/* The client reuses the ports of an earlier connection. Prefer the slot's choice,
		 * where other nodes expect the new one. This needs a slot with a home, and a pinned
		 * backend that returns packets. */
		if (cached->return_ttl && cached->slot_state &&
		    hf_pin_state(cached->pin) != HF_PIN_EMBRYONIC &&
		    hf_try_bypass_pin(cached, service, family))
			return HF_USE_SLOT;
	} else if (HF_UNLIKELY(hf_is_pin_unreliable(service, backend, cached->pin)) ||
		   (!cached->return_ttl && hf_may_have_newer_conn(cached, service, family))) {
		/* The pin is only a guess, or its backend has stopped responding. Or the pin may be
		 * outdated, and its backend would reset the connection instead of returning the
		 * packet. */
		return HF_START_SEARCH;
	} else if (!HF_LIKELY(member_state < (cached->protocol == IPPROTO_TCP ? HF_IN_POOL_REMOVED
									      : HF_IN_POOL_DOWN)) ||
		   hf_has_closed_udp_port(service, hf_cached_tuple(cached, 4).destination_port,
					  cached->backend)) {
		/* TCP stays until its backend is removed. UDP also leaves a backend that is down,
		 * or has closed its port, since its client would get no error. */
		return hf_decide_for_lost_backend(cached, service, tcp_flags);
	} else if (HF_UNLIKELY(service->has_server_ids) &&
		   hf_pin_after_packet(cached->pin, tcp_flags) != cached->pin) {
		/* The packet changes the pin, so it is among the flow's first, or the first for a
		 * while. For MPTCP, such a packet may carry the connection's keys. For QUIC, this
		 * is the occasion to compare the connection ID with the pin. */
		return HF_START_SEARCH;
	}
	/* The packet follows its pin, so the slot's home does not apply. */
	cached->slot_state = HF_SLOT_HAS_NO_HOME;
	return HF_USE_PIN;
}

/* Returns whether the packet can go to its slot's backend `id` without creating a pin. Stores the
 * backend and the outer TTL in `cached`. */
HF_INLINE bool hf_try_without_pin(struct hf_cached_flow *cached, const struct hf_flow *f, __u16 id,
				  __u8 tcp_flags, __u8 family)
{
	const struct hf_packet p = hf_cached_tuple(cached, family);
	const struct hf_service *service = f->service;
	const struct hf_backend *backend;

	if (!hf_should_continue(hf_validate_new_flow(f->table, &p)) ||
	    !(backend = hf_cache_set_backend(cached, id)))
		return false;
	/* In a slot that has a home, the backend is to return the packet if it lacks the
	 * connection. */
	cached->return_ttl = cached->slot_state ? HF_RETURN_TTL : 0;
	if (service->is_stateless)
		return !service->is_draining && !hf_is_sticky(service) &&
		       !hf_has_closed_udp_port(service, p.destination_port, id);
	if (!hf_is_syn(tcp_flags))
		return hf_can_continue_unpinned(service, backend, id);
	/* A new connection needs a pin while its slot is changing. A few others get one as samples
	 * for passive health checks. */
	return backend->return_support && cached->slot_state != HF_SLOT_CHANGING &&
	       hf_can_start_unpinned(cached, service, backend, id) &&
	       !hf_wants_sample_pin(id, service->id, cached->flow_hash, backend->reports_health);
}

/* Whether this packet may go by the pool's summary, a compact table of its settled slots. */
HF_INLINE bool hf_can_use_summary(const struct hf_service *service, __u8 tcp_flags)
{
	const enum hf_pool_mode mode = hf_pool_mode_of(service);

	/* While a pool changes, its new connections get pins, so packets that open or close a
	 * connection can't use the summary. The others can, because the filter `pin_ranges` shows
	 * which flows may have a pin. */
	return HF_LIKELY(mode == HF_POOL_SKIPS_PINS) ||
	       (mode == HF_POOL_PINS_NEW && !service->has_server_ids &&
		!(tcp_flags & (HF_TCP_SYN | HF_TCP_FIN | HF_TCP_RST)));
}

/* Returns the backend to which the packet can go if its flow has no pin, or HF_NO_BACKEND. Also
 * sets cached->slot_state. */
HF_INLINE __u16 hf_unpinned_backend(struct hf_cached_flow *cached, const struct hf_service *service,
				    __u8 tcp_flags, __u8 family)
{
	const enum hf_pool_mode mode = hf_pool_mode_of(service);
	const struct hf_slot *slot;
	struct hf_packet p;
	__u32 slot_hash;
	__u16 home;

	cached->slot_state = HF_SLOT_HAS_NO_HOME;
	/* All flows of this service need a pin. */
	if (mode == HF_POOL_PINS_ALL && !service->is_stateless)
		return HF_NO_BACKEND;
	p = hf_cached_tuple(cached, family);
	slot_hash = hf_slot_hash_of(service, &p, cached->flow_hash);
	/* Try the summary first, which is smaller than the Maglev table. */
	if (HF_LIKELY(hf_can_use_summary(service, tcp_flags) &&
		      (home = hf_settled_home(service, slot_hash)))) {
		cached->slot_state = hf_state_if_settled(
			hf_may_have_pin(&pin_ranges, cached->flow_hash, service->pool));
		return home;
	}
	slot = hf_find_slot(service, slot_hash);
	if (!slot)
		return HF_NO_BACKEND;
	/* The service is stateless, so its packets always go to the slot's choice. */
	if (mode == HF_POOL_PINS_ALL)
		return slot->backend;
	cached->slot_state = hf_state_of_slot(
		slot, mode, hf_may_have_pin(&pin_ranges, cached->flow_hash, service->pool));
	/* If home and choice differ, the connection may be on either. */
	return slot->home == slot->backend ? slot->home : HF_NO_BACKEND;
}

/* Decides for a flow that has no pin and can't go by its slot alone. Either the flow is new, or it
 * has begun on another node and needs a search. */
HF_INLINE enum hf_decision hf_decide_new_or_search(const struct hf_cached_flow *cached,
						   const struct hf_service *service, __u8 tcp_flags,
						   __u8 family)
{
	struct hf_packet p;

	if (service->is_stateless)
		return HF_SELECT_NEW;
	/* Only a SYN starts a connection, and with MPTCP even that may join an existing one. */
	if (cached->protocol == IPPROTO_TCP)
		return hf_is_syn(tcp_flags) && !service->has_server_ids ? HF_SELECT_NEW
									: HF_START_SEARCH;
	/* A draining service has only existing flows. */
	if (service->is_draining)
		return HF_START_SEARCH;
	p = hf_cached_tuple(cached, family);
	/* A datagram does not show whether it is the first. So search only if the slot has a flag,
	 * each of which means that its flows may be on other backends. */
	return hf_effective_slot_flags(service, hf_slot_hash_of(service, &p, cached->flow_hash),
				       p.destination_port)
		       ? HF_START_SEARCH
		       : HF_SELECT_NEW;
}

/* Whether the connection's SYN went to the slot's backend in spite of an old pin, so that this
 * packet must go there, too. If the SYN was forged, that backend returns the packet, and the pin
 * applies again (unknown.h). */
HF_INLINE bool hf_syn_bypassed_pin(const struct hf_cached_flow *cached, __u16 slot_backend,
				   __u8 tcp_flags)
{
	const __u16 pinned = hf_pin_backend(cached->pin);

	return pinned != slot_backend && !hf_is_syn(tcp_flags) &&
	       hf_history_has(cached->flow_hash, hf_event_pin_bypassed(pinned));
}

/* Decides where a packet goes. `cached` must hold the flow and its hash. Afterwards cached->bucket
 * is HF_NO_BUCKET unless the flow has a pin that applies. */
HF_INLINE enum hf_decision hf_decide(struct hf_cached_flow *cached, const struct hf_flow *f,
				     __u8 tcp_flags, __u8 family)
{
	const __u16 slot_backend = hf_unpinned_backend(cached, f->service, tcp_flags, family);
	const bool can_go_unpinned =
		slot_backend && hf_try_without_pin(cached, f, slot_backend, tcp_flags, family);

	cached->service = f->service->id;
	/* Look for a pin, and follow it unless the connection's SYN has bypassed it. Two kinds of
	 * packets skip the look-up: those of a stateless service, and those that can go unpinned in
	 * the state HF_SLOT_SETTLED, in which the flow is known to have no pin. */
	if ((can_go_unpinned ? cached->slot_state >= HF_SLOT_WITH_EXCEPTIONS
			     : !f->service->is_stateless) &&
	    hf_flow_locate(hf_get_flow_table(), cached->flow_hash, &cached->pin, &cached->bucket,
			   &cached->position) &&
	    !(can_go_unpinned && hf_syn_bypassed_pin(cached, slot_backend, tcp_flags)))
		return hf_decide_by_pin(cached, f->service, tcp_flags, family);
	cached->bucket = HF_NO_BUCKET;
	return can_go_unpinned ? HF_USE_SLOT
			       : hf_decide_new_or_search(cached, f->service, tcp_flags, family);
}

/* A shortcut for hf_decide() that covers most packets: those without SYN, FIN or RST, in a settled
 * slot, whose flow is known to have no pin. Returns true if it has stored the decision HF_USE_SLOT
 * in `cached`. Otherwise the caller must call hf_decide(). The flow is read from `f` and `p`, so
 * the processor need not wait for recent writes to `cached`. */
HF_INLINE bool hf_try_settled_shortcut(struct hf_cached_flow *cached, const struct hf_flow *f,
				       const struct hf_packet *p)
{
	const struct hf_service *service = f->service;
	const struct hf_backend *home;
	__u16 id;

	/* With client affinity (`client_bits`), the client's address selects the slot, not the flow
	 * hash. */
	if (!hf_can_use_summary(service, 0) || HF_UNLIKELY(service->client_bits))
		return false;
	id = hf_settled_home(service, hf_slot_hash(f->flow_hash));
	if (!HF_LIKELY(!hf_may_have_pin(&pin_ranges, f->flow_hash, service->pool) &&
		       hf_is_valid_source(f->table, p->source, p->family) &&
		       (home = hf_cache_set_backend(cached, id)) &&
		       hf_can_continue_unpinned(service, home, id)))
		return false;
	cached->service = service->id;
	cached->return_ttl = HF_RETURN_TTL;
	cached->slot_state = HF_SLOT_SETTLED;
	cached->bucket = HF_NO_BUCKET;
	return true;
}

HF_INLINE void hf_count_new_flow(__u32 backend, __u32 service)
{
	struct hf_traffic *t;

	if ((t = hf_traffic_of_backend(&backend)))
		t->flows++;
	if ((t = bpf_map_lookup_elem(&service_traffic, &service)))
		t->flows++;
}

/* Counts a SYN, FIN or RST that goes to its slot's home without a pin. The map `service_answers`
 * has each service's connection counters. */
HF_INLINE void hf_count_unpinned_conn(const struct hf_cached_flow *cached, __u8 tcp_flags)
{
	struct hf_conn_counters *c = bpf_map_lookup_elem(&service_answers, &cached->service);

	/* A client that closes or aborts its connection has had a reply from the backend. */
	if ((tcp_flags & (HF_TCP_SYN | HF_TCP_ACK)) == HF_TCP_ACK)
		hf_add_conn_events(c, HF_CONN_ANSWERED | HF_CONN_CLOSED);
	if (!hf_is_syn(tcp_flags))
		return;
	/* During a flood, the node drops packets that no backend has a connection for, unless it
	 * has seen their flow before. So record this flow as seen: its ACK will be such a packet if
	 * a SYN proxy that lbhost can't see has answered the SYN. */
	if (hf_is_dropping_strays())
		hf_history_add(cached->flow_hash, HF_NO_BACKEND);
	hf_add_conn_events(c, HF_CONN_STARTED);
	hf_count(HF_COUNT_FLOWS_NEW);
	if ((c = hf_connections_of_backend(&cached->backend)))
		c->unpinned++;
	hf_count_new_flow(cached->backend, cached->service);
}

#endif
