/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Keeps a sticky client on its backend (docs/internals/connections.md). Each new flow goes by the
 * client's pin (maps/client_pin.h): hf_place_client(). Later packets go by their flow, as in any
 * pool, and look at the client only when they change the flow's pin: hf_touch_client().
 */
#ifndef HF_LBNODE_BPF_CLIENT_H
#define HF_LBNODE_BPF_CLIENT_H

#include "lbnode/bpf/hot/choice.h"

/* A result of hf_place_client(): other nodes must be asked first (search/client_query.h). */
#define HF_CLIENT_UNKNOWN HF_MAX_BACKENDS

/* The outcome of a packet whose client is unknown, unless it is held. */
HF_INLINE struct hf_outcome hf_client_unknown(void)
{
	return hf_drop(HF_COUNT_DROP_CLIENT);
}

HF_INLINE bool hf_is_client_unknown(struct hf_outcome o)
{
	return o.bits == hf_client_unknown().bits;
}

/* Whether the backend still serves the sticky clients that it has in the service's pool. */
HF_INLINE bool hf_keeps_clients(const struct hf_service *service, __u16 id)
{
	const struct hf_backend *backend = hf_find_backend(id);

	/* HF_RELEASES_CLIENTS is above all states. */
	return backend && hf_find_member_entry(service, backend, id) < HF_IN_POOL_DOWN;
}

/* Whether another node may have placed the client on another backend than its slot's choice. */
HF_INLINE bool hf_may_be_placed_elsewhere(const struct hf_service *service, __u32 slot_hash,
					  __be16 port)
{
	const struct hf_cluster *c = hf_active_cluster();

	if (!c || !c->shard[hf_shard_of(hf_key_of_client(service, slot_hash))].candidate[0])
		return false;
	return hf_effective_slot_flags(service, slot_hash, port) & ~HF_SLOT_USES_SERVER_IDS ||
	       do_tables_differ[service->pool & (HF_MAX_POOLS - 1)] || hf_has_change_hint(service);
}

/* Inserts a client's pin, and returns whether there was room. Its source may be forged, so it
 * evicts nothing that is established. Not static, so that the verifier checks it only once. */
__attribute__((noinline)) int hf_insert_client(__u64 key, __u16 backend)
{
	const __u64 pin = hf_pin(key, backend, HF_PIN_UDP_NEW);

	return hf_insert_pin(key, pin) != HF_INSERT_FAILED ||
	       hf_force_insert_pin(key, pin, HF_COST_ESTABLISHED) != HF_INSERT_FAILED;
}

/* Has lbnode export the client's pin at once. Beyond the rate, its sweeper does that. */
HF_INLINE void hf_share_client(__u64 key)
{
	struct hf_urgent_export request = { key };

	if (!hf_exceeds_rate(&client_exports_until, HF_LIMIT_EXPORTS_US, HF_LIMIT_EXPORTS_BURST))
		bpf_ringbuf_output(&questions, &request, sizeof(request), 0);
}

/* Marks the client's pin as in use, and gives it the backend `id`. */
HF_INLINE void hf_update_client(__u64 key, __u64 *cell, __u64 pin, __u16 id)
{
	const __u64 next = hf_pin_with_backend(hf_pin_after_packet(pin, 0), id);

	if (next != pin)
		hf_pin_swap(cell, pin, next);
	if (id != hf_pin_backend(pin))
		hf_share_client(key);
}

/* Whether this node can reach the backend, and it has no full penalty. */
HF_INLINE bool hf_accepts_flows(const struct hf_service *service, __be16 port, __u16 id)
{
	return hf_is_backend_reachable(service, id) && hf_penalty_share(service, port, id);
}

/* Returns the backend for a client that is on `id` now, or HF_NO_BACKEND. If one flow must avoid
 * that backend, the client moves with it. Otherwise it would alternate between two backends until
 * all nodes have noticed a failure. */
HF_INLINE __u16 hf_next_backend_of_client(const struct hf_service *service, __u32 slot_hash,
					  __be16 port, __u16 id)
{
	const bool is_kept = hf_keeps_clients(service, id);
	__u16 next;

	if (is_kept && hf_accepts_flows(service, port, id))
		return id;
	next = hf_backend_for_new_flow(service, slot_hash, port);
	return is_kept && !hf_accepts_flows(service, port, next) ? id : next;
}

/* Returns the backend for a new flow of a sticky client, HF_NO_BACKEND, or HF_CLIENT_UNKNOWN.
 * Writes the client's pin. Not static, so that the verifier checks it only once. */
__attribute__((noinline)) __u32 hf_place_client(const struct hf_service *service, __u32 slot_hash,
						__be16 port)
{
	__u64 pin = 0, key, *cell;
	__u16 id;

	if (!service)
		return HF_NO_BACKEND;
	key = hf_key_of_client(service, slot_hash);
	cell = hf_flow_find(hf_get_flow_table(), key, &pin);
	id = cell ? hf_pin_backend(pin) : HF_NO_BACKEND;
	/* A pin without a backend reserves a cell for the answer. With no cell, or no lbnode to ask
	 * for it, the client would wait for ever. */
	if (!id && hf_may_be_placed_elsewhere(service, slot_hash, port) &&
	    !hf_is_lbnode_stalled_for(HF_LBNODE_GONE_MS) &&
	    (cell || hf_insert_client(key, HF_NO_BACKEND)))
		return HF_CLIENT_UNKNOWN;
	id = hf_next_backend_of_client(service, slot_hash, port, id);
	if (!id)
		return HF_NO_BACKEND;
	if (cell)
		hf_update_client(key, cell, pin, id);
	else if (hf_insert_client(key, id))
		hf_share_client(key);
	return id;
}

/* Has lbnode ask other nodes for the client's backend. If none knows it, the client gets `guess`,
 * if that still keeps clients. */
HF_INLINE void hf_query_client(const struct hf_service *service, __u32 slot_hash, __u16 guess)
{
	struct hf_flow_query query = { .flow_hash = hf_key_of_client(service, slot_hash),
				       .slot_hash = slot_hash,
				       .pool = service->pool,
				       .tentative_backend = guess,
				       .is_client = true };

	bpf_ringbuf_output(&questions, &query, sizeof(query), 0);
}

HF_INLINE bool hf_exceeds_client_query_rate(void)
{
	return hf_exceeds_rate(&client_queries_until, HF_LIMIT_CLIENT_QUERIES_US,
			       HF_LIMIT_CLIENT_QUERIES_BURST);
}

/* With affinity, the pin of a UDP flow does not show its slot, so lbnode assumes such flows on
 * other backends only in slots that have ever changed (forwarding/pools_udp.c). Makes the slot of a
 * flow that has avoided its choice one of these. */
HF_INLINE void hf_mark_udp_exception(const struct hf_service *service, __u32 slot_hash,
				     __u16 backend)
{
	struct hf_slot *slot = (struct hf_slot *)hf_find_slot(service, slot_hash);

	if (slot && !slot->previous && slot->backend != backend)
		slot->previous = backend;
}

/* Keeps a client active because its flow on `backend` goes on. If the flow has moved to this node,
 * the client's pin must come here, too. Not static, so that the verifier checks it only once. */
__attribute__((noinline)) int hf_touch_client(const struct hf_service *service, __u32 slot_hash,
					      __u16 backend)
{
	__u64 pin = 0, key, *cell;

	if (!service)
		return 0;
	if (service->protocol != IPPROTO_TCP)
		hf_mark_udp_exception(service, slot_hash, backend);
	if (!hf_is_sticky(service))
		return 0;
	key = hf_key_of_client(service, slot_hash);
	cell = hf_flow_find(hf_get_flow_table(), key, &pin);
	if (cell)
		hf_update_client(key, cell, pin, hf_pin_backend(pin));
	else if (!hf_exceeds_client_query_rate())
		hf_query_client(service, slot_hash, backend);
	return 0;
}

/* Calls hf_touch_client() if the service, which may be NULL, has client affinity. */
HF_INLINE void hf_touch_client_of(const struct hf_service *service, const struct hf_packet *p,
				  __u16 backend)
{
	if (service && HF_UNLIKELY(service->client_bits))
		hf_touch_client(service, hf_slot_hash_of(service, p, 0), backend);
}

#endif
