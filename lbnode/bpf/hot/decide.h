/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Decides which backend a packet goes to. The hot path, the general path and ICMP errors all call
 * hf_decide() or its shortcut, which change no pin and no counter. They decide the clear cases.
 * Other packets go on to the search (search.h), which tries backends and other nodes one by one.
 *
 * A pin is a flow table entry. It is embryonic while only SYNs were seen, and closed after a FIN or
 * RST. A slot is an entry of a pool's Maglev table. Its choice (slot->backend) is the backend for
 * new flows, and its home is the backend that has its unpinned connections. A slot is settled if
 * both are the same. A backend has a penalty if it has failed its clients, and then gets fewer new
 * flows or none.
 *
 * Most TCP connections need no pin, thanks to the backend's agent, lbhost. It sends the nodes a
 * list of its connections, from which they make pins when a slot changes. It also returns a packet
 * for which it has no connection, if the outer TTL is HF_RETURN_TTL.
 *
 * A SYN never moves a flow that has a live pin, since anyone can forge one; the backend answers it
 * with a challenge ACK (RFC 5961 section 4). A SYN gets a new backend only if the flow has ended,
 * if its backend is gone or down, or if only SYNs were seen of the flow and its backend gets no new
 * flows. A UDP flow leaves a backend that is down, since its client would get no error.
 *
 * Only four of BPF's registers survive a map look-up. So the flow and the result are stored in the
 * flow's cache entry, `cached` (flow_cache.h). Three values are often tested:
 *
 * - cached->slot_state is 0 (HF_SLOT_HAS_NO_HOME) unless the slot has a home.
 * - cached->ttl is the outer TTL. It is 0 unless the backend is to return unknown packets.
 * - service->has_server_ids means that packets can identify their backend (QUIC or MPTCP). The
 *   programs that read these IDs are reached by HF_START_SEARCH, too.
 *
 * `family` is the flow's address family; passing it as a constant makes the code faster.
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
	HF_START_SEARCH, /* consult IDs in the packet, the backends or other nodes */
};

/* Whether a SYN gets a new backend although its flow has this pin. `member_state` is the state of
 * the pin's backend in this pool; only HF_IN_POOL_REMOVED is above HF_IN_POOL_DOWN. A backend that
 * has left this pool is no longer health-checked for it, so backend->member_state, its best state
 * in any pool, counts too. */
HF_INLINE bool hf_syn_may_replace_pin(__u64 pin, const struct hf_backend *backend,
				      enum hf_pool_member_state member_state)
{
	return member_state >= HF_IN_POOL_DOWN || backend->member_state == HF_IN_POOL_DOWN ||
	       hf_pin_is_closed(pin) ||
	       (hf_pin_state(pin) == HF_PIN_EMBRYONIC && member_state != HF_IN_POOL_ACTIVE);
}

/* Whether a SYN starts a new connection to a draining service, which refuses it. `pin` then belongs
 * to an earlier connection from the same port, whose end this node did not see. The pin stays,
 * since anyone can forge a SYN. */
HF_INLINE bool hf_drain_refuses_syn(const struct hf_service *service, __u64 pin)
{
	return service->is_draining && hf_pin_state(pin) != HF_PIN_EMBRYONIC;
}

/* Decides for a flow whose pinned backend is gone. A SYN or a datagram gets a new backend. Other
 * TCP packets start a search, since the pin may be left from an earlier connection, and the current
 * one may be alive elsewhere. So does a SYN that may join an MPTCP connection. */
HF_INLINE enum hf_decision hf_decide_for_lost_backend(const struct hf_cached_flow *cached,
						      const struct hf_service *service,
						      __u8 tcp_flags)
{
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

/* Whether the pin may be outdated, because other nodes, or the slot's home, may have a newer
 * connection with the same ports. Never true for an open pin that has had packets lately. */
HF_INLINE bool hf_may_have_newer_conn(const struct hf_cached_flow *cached,
				      const struct hf_service *service, __u8 family)
{
	const struct hf_slot *slot;

	if (HF_LIKELY((cached->pin & HF_PIN_IDLE_MASK) <= HF_PIN_IDLE_NEW &&
		      !hf_pin_is_closed(cached->pin)))
		return false;
	/* Obsolete: the connection has ended or never got past its SYN, and has been idle since. */
	if (hf_pin_is_obsolete(cached->pin))
		return !service->has_server_ids;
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

/* Whether packets after the SYN can go to their slot's choice without a pin, because that backend
 * returns packets of connections that it lacks. The backend must not have been removed from the
 * pool. The slower look-up of its state in this pool is needed only for a draining service, since
 * the table of any other service has no removed backends. */
HF_INLINE bool hf_can_continue_unpinned(const struct hf_service *service,
					const struct hf_backend *backend, __u16 id)
{
	return backend->return_support && backend->nexthop &&
	       (HF_LIKELY(!service->is_draining)
			? backend->member_state
			: hf_find_member_state(service, backend, id)) != HF_IN_POOL_REMOVED;
}

/* Redirects a SYN whose flow has a pin to its slot's choice, if new connections need no pin there.
 * Returns true if it has stored that backend in `cached`. The old pin stays. If a packet of the new
 * connection follows it, the pin's backend returns that packet. */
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
		if (service->has_server_ids)
			return HF_START_SEARCH;
		/* Treat a backend with a penalty like one that this node can't reach: it gets no
		 * new flows. */
		if (member_state == HF_IN_POOL_ACTIVE &&
		    hf_is_penalised_for_flow(cached, service, cached->backend))
			member_state = HF_IN_POOL_CUT_OFF;
		if (hf_syn_may_replace_pin(cached->pin, backend, member_state) ||
		    hf_drain_refuses_syn(service, cached->pin))
			return HF_SELECT_NEW;
		/* The client reuses a port. Prefer the slot's choice, where other nodes expect the
		 * new connection. */
		if (cached->return_ttl && cached->slot_state &&
		    hf_pin_state(cached->pin) != HF_PIN_EMBRYONIC &&
		    hf_try_bypass_pin(cached, service, family))
			return HF_USE_SLOT;
	} else if (HF_UNLIKELY(hf_is_pin_unreliable(service, backend, cached->pin)) ||
		   (!cached->return_ttl && hf_may_have_newer_conn(cached, service, family))) {
		/* The pin is only a guess, its backend has stopped responding, or it may be
		 * outdated and its backend would reset the packet rather than return it. */
		return HF_START_SEARCH;
	} else if (!HF_LIKELY(member_state < (cached->protocol == IPPROTO_TCP ? HF_IN_POOL_REMOVED
									      : HF_IN_POOL_DOWN))) {
		/* TCP stays until its backend is removed. UDP also leaves a backend that is
		 * down. */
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

/* Whether a packet of an unpinned flow can go to the slot's choice `id` without creating a pin.
 * Also stores that backend and the outer TTL in `cached`. */
HF_INLINE bool hf_try_without_pin(struct hf_cached_flow *cached, const struct hf_flow *f, __u16 id,
				  __u8 tcp_flags, __u8 family)
{
	const struct hf_packet p = hf_cached_tuple(cached, family);
	const struct hf_service *service = f->service;
	const struct hf_backend *backend;

	if (!hf_should_continue(hf_validate_new_flow(f->table, &p)) ||
	    !(backend = hf_cache_set_backend(cached, id)))
		return false;
	cached->return_ttl = cached->slot_state ? HF_RETURN_TTL : 0;
	if (service->is_stateless)
		return !service->is_draining;
	if (!hf_is_syn(tcp_flags))
		return hf_can_continue_unpinned(service, backend, id);
	/* A new connection gets a pin while its slot is changing, or as a sample for passive health
	 * checks. */
	return backend->return_support && cached->slot_state != HF_SLOT_CHANGING &&
	       hf_can_start_unpinned(cached, service, backend, id) &&
	       !hf_wants_sample_pin(id, service->id, cached->flow_hash, backend->reports_health);
}

/* Whether the pool's summary may decide for this packet. The summary is a compact table of the
 * settled slots. While a pool changes (HF_POOL_PINS_NEW), all new connections get pins. The
 * summary then still serves packets without SYN, FIN or RST, because the filter `pin_ranges` shows
 * which flows may have a pin. */
HF_INLINE bool hf_can_use_summary(const struct hf_service *service, __u8 tcp_flags)
{
	const enum hf_pool_mode mode = hf_pool_mode_of(service);

	return HF_LIKELY(mode == HF_POOL_SKIPS_PINS) ||
	       (mode == HF_POOL_PINS_NEW && !service->has_server_ids &&
		!(tcp_flags & (HF_TCP_SYN | HF_TCP_FIN | HF_TCP_RST)));
}

/* Returns the slot's choice if the slot's unpinned flows are on that backend: it is also the home,
 * or the service is stateless. Otherwise returns HF_NO_BACKEND. Stores the slot's state in
 * `cached`. */
HF_INLINE __u16 hf_unpinned_backend(struct hf_cached_flow *cached, const struct hf_service *service,
				    __u8 tcp_flags, __u8 family)
{
	const enum hf_pool_mode mode = hf_pool_mode_of(service);
	const struct hf_slot *slot;
	struct hf_packet p;
	__u32 slot_hash;
	__u16 home;

	cached->slot_state = HF_SLOT_HAS_NO_HOME;
	if (mode == HF_POOL_PINS_ALL && !service->is_stateless)
		return HF_NO_BACKEND;
	p = hf_cached_tuple(cached, family);
	slot_hash = hf_slot_hash_of(service, &p, cached->flow_hash);
	if (HF_LIKELY(hf_can_use_summary(service, tcp_flags) &&
		      (home = hf_settled_home(service, slot_hash)))) {
		cached->slot_state = hf_state_if_settled(
			hf_may_have_pin(&pin_ranges, cached->flow_hash, service->pool));
		return home;
	}
	slot = hf_find_slot(service, slot_hash);
	if (!slot)
		return HF_NO_BACKEND;
	if (mode == HF_POOL_PINS_ALL)
		return slot->backend;
	cached->slot_state = hf_state_of_slot(
		slot, mode, hf_may_have_pin(&pin_ranges, cached->flow_hash, service->pool));
	return slot->home == slot->backend ? slot->home : HF_NO_BACKEND;
}

/* Decides for a flow that has no pin and can't go by its slot alone. The flow may have begun
 * earlier, on another node, and then needs a search. For TCP, that is any packet but a SYN. A
 * datagram does not show whether it is the first, so it starts a search only if its slot has a
 * flag, which means that flows of the slot may be on other backends. */
HF_INLINE enum hf_decision hf_decide_new_or_search(const struct hf_cached_flow *cached,
						   const struct hf_service *service, __u8 tcp_flags,
						   __u8 family)
{
	struct hf_packet p;

	if (service->is_stateless)
		return HF_SELECT_NEW;
	if (cached->protocol == IPPROTO_TCP)
		return hf_is_syn(tcp_flags) && !service->has_server_ids ? HF_SELECT_NEW
									: HF_START_SEARCH;
	if (service->is_draining)
		return HF_START_SEARCH;
	p = hf_cached_tuple(cached, family);
	return hf_effective_slot_flags(service, hf_slot_hash_of(service, &p, cached->flow_hash),
				       p.destination_port)
		       ? HF_START_SEARCH
		       : HF_SELECT_NEW;
}

/* Whether the flow's SYN bypassed its old pin and went to the slot's choice, so that this packet
 * must do the same. Following the pin would work only as long as the pin's backend is alive to
 * return the packets. If the SYN was forged, the choice returns the packet, and the pin applies
 * again (unknown.h). */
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
	/* Look for a pin, and follow it unless the flow's SYN has bypassed it. The look-up is
	 * skipped for a stateless service, and if the packet can go to a slot that is neither
	 * changing nor has exceptions (flows that may be pinned elsewhere). */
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
	/* In a flood, the node drops strays (packets that no backend has a connection for), except
	 * those of flows in its history. Add this flow, since its ACK will seem a stray if a SYN
	 * proxy that lbhost can't see has answered the SYN. */
	if (hf_is_dropping_strays())
		hf_history_add(cached->flow_hash, HF_NO_BACKEND);
	hf_add_conn_events(c, HF_CONN_STARTED);
	hf_count(HF_COUNT_FLOWS_NEW);
	if ((c = hf_connections_of_backend(&cached->backend)))
		c->unpinned++;
	hf_count_new_flow(cached->backend, cached->service);
}

#endif
