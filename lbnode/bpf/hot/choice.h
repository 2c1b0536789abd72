/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Look-ups of backends and slots, and the backend that a new flow gets by its hash
 * (hf_backend_for_new_flow()).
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
#ifndef HF_LBNODE_BPF_CHOICE_H
#define HF_LBNODE_BPF_CHOICE_H

#include "lib/packet/flow_hash.h"
#include "lbnode/bpf/maps/client_pin.h"
#include "lbnode/bpf/maps/rate_limit.h"
#include "lbnode/bpf/maps/penalties.h"
#include "lib/packet/returns.h"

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

/* The backend's state in the service's pool, possibly with the flag HF_RELEASES_CLIENTS. */
HF_INLINE __u32 hf_find_member_entry(const struct hf_service *service,
				     const struct hf_backend *backend, __u16 id)
{
	if (HF_LIKELY(!backend->has_per_pool_state))
		return backend->member_state;
	return hf_lookup_member_state(hf_member_state_key(service->pool, id),
				      backend->member_state);
}

/* The backend's state in the service's pool. */
HF_INLINE enum hf_pool_member_state hf_find_member_state(const struct hf_service *service,
							 const struct hf_backend *backend, __u16 id)
{
	return hf_find_member_entry(service, backend, id) & ~HF_RELEASES_CLIENTS;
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

/* Whether nodes remember the service's clients. */
HF_INLINE bool hf_is_sticky(const struct hf_service *service)
{
	return HF_UNLIKELY(service->client_bits) && client_tags[service->pool & (HF_MAX_POOLS - 1)];
}

HF_INLINE __u64 hf_key_of_client(const struct hf_service *service, __u32 slot_hash)
{
	return hf_client_key(slot_hash, client_tags[service->pool & (HF_MAX_POOLS - 1)]);
}

/* Whether a sticky client is on another backend than `choice`. It may have moved only just now, and
 * have left flows behind. */
HF_INLINE bool hf_has_client_left(const struct hf_service *service, __u32 slot_hash, __u16 choice)
{
	__u64 pin = 0;

	return hf_is_sticky(service) &&
	       hf_flow_find(hf_get_flow_table(), hf_key_of_client(service, slot_hash), &pin) &&
	       hf_pin_backend(pin) != choice;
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
	     hf_penalty_share(service, port, slot->backend) != HF_NO_PENALTY ||
	     hf_has_client_left(service, slot_hash, slot->backend)))
		return slot->flags | HF_SLOT_NODES_DIFFER;
	return slot->flags;
}

/* Wrappers for the flow table's insertions, which return an enum hf_insert_result. Not static, so
 * that the verifier checks each only once. */
__attribute__((noinline)) int hf_force_insert_pin(__u64 flow_hash, __u64 pin, __u32 limit)
{
	return hf_flow_force_insert(hf_get_flow_table(), flow_hash, pin, limit);
}

__attribute__((noinline)) int hf_insert_pin(__u64 flow_hash, __u64 pin)
{
	return hf_flow_insert(hf_get_flow_table(), flow_hash, pin);
}

/* Returns the table of the cluster's nodes, or NULL if this node does not know its cluster yet. */
HF_INLINE const struct hf_cluster *hf_active_cluster(void)
{
	__u32 zero = 0;
	void *table = bpf_map_lookup_elem(&cluster, &zero);

	return table ? bpf_map_lookup_elem(table, &zero) : NULL;
}

/* Whether another node has just got a backend for the service that this one may lack. */
HF_INLINE bool hf_has_change_hint(const struct hf_service *service)
{
	__u64 index = hf_hint_index(service);

	HF_OPAQUE(index);
	return hf_coarse_us() < hint_until_us[index % HF_HINT_BITS];
}

#endif
