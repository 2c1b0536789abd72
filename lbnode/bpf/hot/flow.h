/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Selects the backend of a new flow (hf_select_and_pin()), and keeps its pin, its entry in the flow
 * table, up to date (hf_refresh_pin()). decide.h determines which of these a packet needs, with the
 * look-ups in the first part of this file.
 *
 * The flow's hash selects a slot in the pool's Maglev table. A new flow normally goes to that
 * slot's choice, slot->backend. It avoids a backend that this node can't reach, or that has a
 * penalty for failing its clients. lbnode, the daemon, exports pins to other nodes, so that they
 * find such a flow, too.
 *
 * Some TCP connections need no pin, and go to the slot's second backend, its home. That relies on
 * lbhost, the agent on a backend, which can return (send back) a packet for which it has no socket.
 * The node then searches for the right backend.
 */
#ifndef HF_LBNODE_BPF_FLOW_H
#define HF_LBNODE_BPF_FLOW_H

#include "lib/packet/flow_hash.h"
#include "lbnode/bpf/maps/rate_limit.h"
#include "lbnode/bpf/maps/penalties.h"
#include "lbnode/bpf/hot/source.h"
#include "lbnode/bpf/other/segment_report.h"
#include "lib/packet/returns.h"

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

HF_INLINE bool hf_is_syn(__u8 tcp_flags)
{
	return (tcp_flags & (HF_TCP_SYN | HF_TCP_ACK | HF_TCP_RST | HF_TCP_FIN)) == HF_TCP_SYN;
}

HF_INLINE bool hf_starts_flow(const struct hf_packet *p)
{
	return hf_is_syn(p->tcp_flags);
}

/* Returns whether the service's flows always get pins (HF_POOL_PINS_ALL), or can rely on their
 * slot's home. Only stateful TCP services can. */
HF_INLINE enum hf_pool_mode hf_pool_mode_of(const struct hf_service *service)
{
	return service->protocol == IPPROTO_TCP && !service->is_stateless
		       ? pool_modes[service->pool & (HF_MAX_POOLS - 1)]
		       : HF_POOL_PINS_ALL;
}

/* Whether the backend's lbhost can see the service's sockets, and so knows which connections it
 * has. Sockets in a container, for example, may be hidden from it. */
HF_INLINE bool hf_are_sockets_visible(const struct hf_backend *backend,
				      const struct hf_service *service)
{
	return backend->visible_services & hf_service_bit(service->id) &&
	       service->protocol == IPPROTO_TCP;
}

/* Like hf_are_sockets_visible(), but still true after that lbhost has restarted. */
HF_INLINE bool hf_were_sockets_visible(const struct hf_service *service, __u16 id)
{
	return ever_visible_services[id & (HF_MAX_BACKENDS - 1)] & hf_service_bit(service->id);
}

/* Whether a backend that used to return packets no longer does, because it is dead or unreachable.
 * It can't return a packet that an outdated pin sends to it, so the other backends that may have
 * the connection are tried first. */
HF_INLINE bool hf_no_longer_returns(const struct hf_service *service,
				    const struct hf_backend *backend, __u16 id)
{
	return !backend->return_support && service->protocol == IPPROTO_TCP &&
	       hf_were_sockets_visible(service, id);
}

/* Whether the pin is too doubtful to follow: it is only a guess, or its backend has stopped
 * responding. */
HF_INLINE bool hf_is_pin_unreliable(const struct hf_service *service,
				    const struct hf_backend *backend, __u64 pin)
{
	return hf_pin_needs_search(pin,
				   hf_no_longer_returns(service, backend, hf_pin_backend(pin)));
}

/* Returns HF_RETURN_TTL if the backend is to return a pinned flow's packet in case it lacks the
 * connection, or else 0 for the default outer TTL. Even a pin can be wrong: it may be left from an
 * earlier connection with the same ports. */
HF_INLINE __u8 hf_return_ttl_for(const struct hf_service *service, const struct hf_backend *backend,
				 __u16 id)
{
	if (!backend->return_support || service->protocol != IPPROTO_TCP || service->is_stateless)
		return 0;
	/* If the service's sockets are hidden from lbhost, it would return every packet. */
	return !backend->has_hidden_sockets || hf_were_sockets_visible(service, id) ? HF_RETURN_TTL
										    : 0;
}

/* Returns the backend with this id, or NULL. */
HF_INLINE struct hf_backend *hf_find_backend(__u16 id)
{
	__u32 key = id;
	struct hf_backend *backend = bpf_map_lookup_elem(&backends, &key);

	return backend && backend->encapsulation != HF_ENCAP_NONE ? backend : NULL;
}

/* Returns the enum hf_pool_member_state of a backend whose state differs between its pools. The map
 * `standings` has these states by pool and backend. Not static, so that the verifier checks it only
 * once. */
__attribute__((noinline)) __u32 hf_lookup_member_state(__u32 key, __u32 default_state)
{
	const __u32 *member_state = hf_growing_lookup(standings, &key);

	return member_state ? *member_state : default_state;
}

/* The backend's state in the service's pool. */
HF_INLINE enum hf_pool_member_state hf_find_member_state(const struct hf_service *service,
							 const struct hf_backend *backend, __u16 id)
{
	if (HF_LIKELY(!backend->has_per_pool_state))
		return backend->member_state;
	return hf_lookup_member_state(hf_member_state_key(service->pool, id),
				      backend->member_state);
}

/* Returns the backend with this id, or NULL if it does not exist or can no longer have flows of the
 * service. */
HF_INLINE struct hf_backend *hf_find_pool_backend(const struct hf_service *service, __u16 id)
{
	struct hf_backend *backend = hf_find_backend(id);

	return backend && hf_find_member_state(service, backend, id) != HF_IN_POOL_REMOVED ? backend
											   : NULL;
}

/* Returns the slot hash for client affinity, from the first `bits` bits of the client's address.
 * `low` and `high` are the address's halves. Not static, so that the verifier checks it only
 * once. */
__attribute__((noinline)) __u32 hf_slot_hash_of_client(__u64 low, __u64 high, __u32 bits)
{
	const __u32 address[4] = { low, low >> 32, high, high >> 32 };

	return hf_slot_hash(hf_client_affinity_hash(
		address, bits, (struct hf_sip_key){ flow_key.k0, flow_key.k1 }));
}

/* The hash that selects the slot of the flow of `p`. */
HF_INLINE __u32 hf_slot_hash_of(const struct hf_service *service, const struct hf_packet *p,
				__u64 flow_hash)
{
	return service->client_bits ? hf_slot_hash_of_client(hf_get_word_pair(p->source),
							     hf_get_word_pair(p->source + 2),
							     service->client_bits)
				    : hf_slot_hash(flow_hash);
}

HF_INLINE const struct hf_slot *hf_find_slot(const struct hf_service *service, __u32 slot_hash)
{
	__u32 pool = service->pool;
	void *table = bpf_map_lookup_elem(&pools, &pool);
	__u32 index;

	if (!table)
		return NULL;
	index = hf_slot_index(slot_hash, service->table_size);
	return bpf_map_lookup_elem(table, &index);
}

/* Returns the pool's summary from the map of maps `outer`, or NULL. A summary is a compact copy of
 * the pool's Maglev table, and the only element of its inner map. */
HF_INLINE const struct hf_summary *hf_lookup_summary(void *outer, __u32 pool)
{
	void *table = bpf_map_lookup_elem(outer, &pool);

	pool = 0;
	return HF_LIKELY(table) ? bpf_map_lookup_elem(table, &pool) : NULL;
}

/* Returns the slot's home if the pool's summary shows that the slot is settled, which means that
 * its home is also its choice. Otherwise returns HF_NO_BACKEND. */
HF_INLINE __u16 hf_settled_home(const struct hf_service *service, __u32 slot_hash)
{
	const __u32 index = hf_slot_index(slot_hash, service->table_size);
	const struct hf_summary *summary;

	if (hf_has_small_summary(service->table_size)) {
		summary = hf_lookup_summary(&small_summaries, service->pool);
		return summary ? hf_summary_home(summary, index, HF_SMALL_SUMMARY_SLOTS)
			       : HF_NO_BACKEND;
	}
	summary = hf_lookup_summary(&summaries, service->pool);
	return summary ? hf_summary_home(summary, index, HF_SUMMARY_SLOTS) : HF_NO_BACKEND;
}

HF_INLINE __u16 hf_slot_choice(const struct hf_service *service, __u32 slot_hash)
{
	const struct hf_slot *slot = hf_find_slot(service, slot_hash);

	return slot ? slot->backend : HF_NO_BACKEND;
}

/* How many other slots to try for a new flow that must avoid its slot's choice. */
#define HF_REHASH_ATTEMPTS 64

/* Whether this node has a next hop for the backend and can reach it. */
HF_INLINE bool hf_is_backend_reachable(const struct hf_service *service, __u16 id)
{
	const struct hf_backend *backend = hf_find_backend(id);

	return backend && backend->nexthop &&
	       hf_find_member_state(service, backend, id) != HF_IN_POOL_CUT_OFF;
}

/* Returns the slot's choice if it can get a new flow from this node, or else HF_NO_BACKEND. Not
 * static, so that the verifier checks it only once. */
__attribute__((noinline)) __u32 hf_usable_choice(const struct hf_service *service, __u32 slot_hash,
						 __be16 port)
{
	const __u16 id = service ? hf_slot_choice(service, slot_hash) : HF_NO_BACKEND;

	return id && hf_is_backend_reachable(service, id) && !hf_is_penalised(service, port, id)
		       ? id
		       : HF_NO_BACKEND;
}

/* Returns the substitute for a closed port of `choice`, or `choice` if none is usable. */
HF_INLINE __u16 hf_closed_port_substitute(const struct hf_service *service, __be16 port,
					  __u16 choice)
{
	const __u64 key = hf_port_penalty_key(service->id, port, choice);
	const struct hf_penalty_value *penalty = bpf_map_lookup_elem(&penalties, &key);
	const __u16 id = penalty ? penalty->substitute : HF_NO_BACKEND;

	return id && hf_is_backend_reachable(service, id) ? id : choice;
}

/* Rehashes to find another backend for a new flow that must avoid `choice`. Nodes that avoid the
 * same backends find the same one. Returns `choice` if none is usable. Not static, so that the
 * verifier checks it only once. */
__attribute__((noinline)) __u32 hf_rehash_choice(const struct hf_service *service, __u32 slot_hash,
						 __be16 port, __u16 choice)
{
	__u64 next = slot_hash;

	for (int i = 0; i < HF_REHASH_ATTEMPTS; i++) {
		__u16 id;

		/* A linear congruential step, with the 64-bit golden ratio as its factor. */
		next = next * 0x9e3779b97f4a7c15ULL + 1;
		id = hf_usable_choice(service, hf_slot_hash(next), port);
		if (id != HF_NO_BACKEND && id != choice)
			return id;
	}
	return service ? hf_closed_port_substitute(service, port, choice) : choice;
}

/* Returns the backend for a new flow. That is its slot's choice, unless the choice is unreachable
 * from this node, or has a penalty. The flow then gets another backend, which other nodes learn
 * from its exported pin. */
HF_INLINE __u16 hf_backend_for_new_flow(const struct hf_service *service, __u32 slot_hash,
					__be16 port)
{
	const __u16 choice = hf_slot_choice(service, slot_hash);

	if (choice == HF_NO_BACKEND ||
	    (service->is_stateless && !hf_has_closed_udp_port(service, port, choice)))
		return choice;
	/* A penalty leaves the backend only a share of its new flows, in HF_PENALTY_PARTS parts.
	 * The hash decides whether this flow is in that share. */
	if (!hf_is_backend_reachable(service, choice) ||
	    slot_hash % HF_PENALTY_PARTS >= hf_penalty_share(service, port, choice))
		return hf_rehash_choice(service, slot_hash, port, choice);
	return choice;
}

/* Returns the slot's flags (enum hf_slot_flag). If any is set, a datagram without a pin is first
 * passed to other nodes, which may know its flow. Not static, so that the verifier checks it only
 * once. */
__attribute__((noinline)) __u32 hf_effective_slot_flags(const struct hf_service *service,
							__u32 slot_hash, __be16 port)
{
	const struct hf_slot *slot = service ? hf_find_slot(service, slot_hash) : NULL;

	if (!slot)
		return 0;
	/* Nodes may choose different backends if their tables differ, or if some avoid the slot's
	 * choice. That flag is omitted if a node might not send the datagram back. */
	if (slot->backend && !may_peer_lack_lbnode &&
	    (do_tables_differ[service->pool & (HF_MAX_POOLS - 1)] ||
	     !hf_is_backend_reachable(service, slot->backend) ||
	     hf_penalty_share(service, port, slot->backend) != HF_NO_PENALTY))
		return slot->flags | HF_SLOT_NODES_DIFFER;
	return slot->flags;
}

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

/* Wrappers for the flow table's insertions, which return an enum hf_insert_result. Not static, so
 * that the verifier checks each only once. */
__attribute__((noinline)) int hf_force_insert_pin(__u64 flow_hash, __u64 pin)
{
	return hf_flow_force_insert(hf_get_flow_table(), flow_hash, pin, HF_COST_ACTIVE);
}

__attribute__((noinline)) int hf_insert_pin(__u64 flow_hash, __u64 pin)
{
	return hf_flow_insert(hf_get_flow_table(), flow_hash, pin);
}

/* Inserts the pin, evicting another one if necessary, and counts evictions and failures. */
HF_INLINE void hf_put_pin(__u64 flow_hash, __u64 pin)
{
	enum hf_insert_result inserted = hf_insert_pin(flow_hash, pin);

	if (inserted == HF_INSERT_FAILED)
		inserted = hf_force_insert_pin(flow_hash, pin);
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

/* Chooses and pins the backend of a new flow, or of a flow whose pin `old` in `cell` is no longer
 * valid. Sets f->backend_id, which is HF_NO_BACKEND if the packet is invalid or can't be served. */
HF_INLINE void hf_select_and_pin(struct hf_flow *f, __u64 *cell, __u64 old)
{
	const struct hf_packet *p = f->packet;
	bool is_start = p->protocol != IPPROTO_TCP || hf_starts_flow(p);
	__u32 slot_hash;

	f->backend_id = HF_NO_BACKEND;
	f->outcome = hf_validate_new_flow(f->table, p);
	/* A draining service refuses new flows. */
	if (!hf_should_continue(f->outcome) || (f->service->is_draining && is_start))
		return;
	slot_hash = hf_slot_hash_of(f->service, p, f->flow_hash);
	/* For a packet from the middle of a TCP connection, the slot's choice is the best guess. */
	f->backend_id =
		is_start ? hf_backend_for_new_flow(f->service, slot_hash, p->destination_port)
			 : hf_slot_choice(f->service, slot_hash);
	/* Create no pin without a backend, for a stateless service, or for a reset, which no
	 * packets follow. */
	if (f->backend_id != HF_NO_BACKEND && !f->service->is_stateless &&
	    !(p->tcp_flags & HF_TCP_RST))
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
