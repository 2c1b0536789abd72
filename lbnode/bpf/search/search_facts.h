/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Reads from the maps what the search for an unknown flow's backend (search.h) needs to know about
 * the current packet. Start with hf_read_search_facts(), at the end. Some functions are not static,
 * so that the verifier checks them only once.
 *
 * The main work is to find the packet's next stop. The search sends the packet to one backend after
 * another, and each one's agent, lbhost, returns it unless the connection is there. The likely
 * backends come first (f->tries), then a scan of the rest of the pool (f->scan), and then other
 * nodes. No position is stored in between. Instead, the order is computed again for each packet,
 * and continues after f->returned_by, the address hash ("host") of the backend that has just
 * returned it.
 */
#ifndef HF_LBNODE_BPF_SEARCH_FACTS_H
#define HF_LBNODE_BPF_SEARCH_FACTS_H

#include "lbnode/bpf/hot/classify.h"
#include "lbnode/bpf/search/last_chance/option.h"
#include "lbnode/bpf/search/search.h"

/* The daemon, lbnode, queries other nodes about a flow at most once per tick of 2^17 us, 131 ms. */
#define HF_QUERY_TICK_SHIFT 17
/* After all backends have returned a flow's packet, this node does not try them again on behalf of
 * another node for this many ticks, about a second. */
#define HF_FAILED_SEARCH_TICKS 8
/* The map `asked` records the last query for each flow. These bits of a cell hold the time in
 * ticks, and the others are those of the flow hash. */
#define HF_QUERY_TIME_MASK ((HF_QUERY_TIME_CELLS << 8) - 1ULL)
/* In a pool that is too large to scan, a flow waits this many ticks for a reset, about 3 s. By then
 * its record has arrived, if it has one. The wait begins again after the second number. */
#define HF_LARGE_POOL_WAIT_TICKS   22
#define HF_LARGE_POOL_FORGET_TICKS 2048
/* How long the cluster may need to agree again after a node has joined, left or become
 * unreachable. */
#define HF_CONVERGENCE_NS 10000000000ULL

/* A one-element map, because the facts are too large for the stack. */
HF_MAP(PERCPU_ARRAY, struct hf_search_facts, 1) search_facts SEC(".maps");

HF_INLINE struct hf_search_facts *hf_current_facts(void)
{
	__u32 zero = 0;

	return bpf_map_lookup_elem(&search_facts, &zero);
}

/* Returns the index of the next node that may know the flow, or 0. Skips the packet's origin, the
 * node that got it from the router. Also skips unreachable nodes, and sets *has_skipped if there
 * was one. */
HF_INLINE __u16 hf_next_peer(const struct hf_cluster *c, const struct hf_packet_meta *meta,
			     bool *has_skipped)
{
	const struct hf_shard *shard = &c->shard[hf_shard_of(meta->flow_hash)];

	for (int i = 0; i < HF_CANDIDATES_MAX; i++) {
		__u32 index = shard->candidate[i] & (HF_MAX_PEERS - 1), key;
		const struct hf_backend *peer = &c->peer[index];
		const struct hf_nexthop *nexthop;

		if (!index)
			return 0;
		if (peer->encapsulation == HF_ENCAP_NONE || (__u32)peer->identity == meta->origin)
			continue;
		key = peer->nexthop;
		nexthop = bpf_map_lookup_elem(&nexthops, &key);
		if (nexthop && nexthop->ifindex)
			return index;
		*has_skipped = true;
	}
	return 0;
}

/* Returns the index of the node with this id, or 0. */
__attribute__((noinline)) __u32 hf_find_peer(__u32 id)
{
	const struct hf_cluster *c = hf_active_cluster();

	for (__u32 i = 1; c && i < HF_MAX_PEERS; i++)
		if ((__u32)c->peer[i].identity == id)
			return i;
	return 0;
}

/* Returns the index of the packet's origin. Returns 0 if the packet would exceed the MTU in an
 * envelope, the tunnel header between nodes. */
HF_INLINE __u16 hf_find_origin(const struct hf_cluster *c, const struct hf_packet_meta *meta)
{
	const __u32 index = hf_find_peer(meta->origin) & (HF_MAX_PEERS - 1);

	return hf_max_option_words(&c->peer[index], meta->packet.length) < HF_ENVELOPE_WORDS
		       ? 0
		       : index;
}

/* Returns the flow's cell in `asked`, or NULL if the flow was queried within the last `ticks`
 * ticks. Stores in *now the value that records a query made now. If the cell holds another flow,
 * the difference is huge, so it counts as old. */
HF_INLINE __u64 *hf_query_cell_if_older(__u64 flow_hash, __u32 ticks, __u64 *now)
{
	__u32 index = flow_hash >> 8 & (HF_QUERY_TIME_CELLS - 1);
	__u64 *last = bpf_map_lookup_elem(&asked, &index);

	*now = (flow_hash & ~HF_QUERY_TIME_MASK) |
	       (hf_coarse_us() >> HF_QUERY_TICK_SHIFT & HF_QUERY_TIME_MASK);
	return last && *now - *(volatile __u64 *)last >= ticks ? last : NULL;
}

HF_INLINE __u64 *hf_query_cell_if_due(const struct hf_packet_meta *meta, __u64 *now)
{
	return hf_query_cell_if_older(meta->flow_hash, 1, now);
}

/* Records that all backends have just returned a packet of the flow. Without this, nodes would pass
 * the packet to each other for ever. The time is stored in `asked` under the inverted flow hash, so
 * that it does not count as a query. */
HF_INLINE void hf_record_failed_search(const struct hf_packet_meta *meta)
{
	__u64 now, *last = hf_query_cell_if_older(~meta->flow_hash, 1, &now);

	if (last)
		*(volatile __u64 *)last = now;
}

/* Whether the UDP payload starts like a QUIC long header. Only the packets of a handshake have one
 * (RFC 9000 section 17.2), so the flow is new. */
HF_INLINE bool hf_has_quic_long_header(hf_context *ctx, const struct hf_packet *p)
{
	const __u8 *first =
		hf_bytes_at(hf_l4_header(p, (void *)(long)ctx->data) + sizeof(struct udphdr), 1,
			    (void *)(long)ctx->data_end);

	return first && (*first & 0xc0) == 0xc0;
}

/* Whether the packet starts its flow, so that no other node can know the flow. */
HF_INLINE bool hf_is_first_of_flow(hf_context *ctx, const struct hf_packet_meta *meta,
				   const struct hf_service *service)
{
	__u32 flags;

	/* A SYN reaches the search only as a first fragment. */
	if (meta->flow_protocol == IPPROTO_TCP || meta->kind == HF_KIND_ICMP_ERROR)
		return meta->kind == HF_KIND_FIRST_FRAGMENT && hf_starts_flow(&meta->packet);
	/* A datagram does not show whether it is the first. Each flag of its Maglev slot is a
	 * reason why it may belong to an older flow on another backend. */
	flags = hf_effective_slot_flags(service, meta->slot_hash, meta->packet.destination_port);
	/* All slots of a pool with QUIC server IDs have HF_SLOT_USES_SERVER_IDS. The connection ID
	 * has been checked already, so that flag alone leaves no doubt. */
	if (meta->kind == HF_KIND_WHOLE)
		return flags == HF_SLOT_USES_SERVER_IDS ||
		       (meta->flow_protocol == IPPROTO_UDP &&
			hf_has_quic_long_header(ctx, &meta->packet));
	return !(flags & ~HF_SLOT_USES_SERVER_IDS); /* as in hf_decide_new_or_search() */
}

/* A slot's home is the backend of its connections that have no flow table entry. Returns the flow's
 * home before its service got another Maglev table, or HF_NO_BACKEND if there was no such
 * change. */
__attribute__((noinline)) __u32 hf_previous_home(void)
{
	const struct hf_service_table *table = hf_service_table_at(HF_SERVICES_PREVIOUS);
	const struct hf_packet_meta *meta = hf_current_packet();
	const struct hf_service *service;
	const struct hf_slot *slot;

	if (!table || !meta || meta->kind == HF_KIND_ICMP_ERROR)
		return HF_NO_BACKEND;
	service =
		hf_service_find_by_destination(table, meta->packet.destination, meta->packet.family,
					       meta->packet.destination_port, IPPROTO_TCP);
	slot = service ? hf_find_slot(service,
				      hf_slot_hash_of(service, &meta->packet, meta->flow_hash))
		       : NULL;
	return slot ? slot->home : HF_NO_BACKEND;
}

/* Returns the hf_address_hash() of the backend if it can return packets, or else 0. */
__attribute__((noinline)) __u32 hf_returning_host(__u16 pool, __u16 id)
{
	const struct hf_service service = { .pool = pool };
	const struct hf_backend *backend = id ? hf_find_pool_backend(&service, id) : NULL;

	if (!backend || !backend->nexthop || !backend->return_support)
		return 0;
	return hf_address_hash(backend->address);
}

/* Fills *facts for the backend `id`, which need not exist. The result is unused. */
__attribute__((noinline)) int hf_read_backend_facts(struct hf_backend_facts *facts,
						    const struct hf_service *service, __u32 id)
{
	const struct hf_backend *backend = hf_find_backend(id);

	if (!facts || !service)
		return 0;
	*facts = (struct hf_backend_facts){ .id = id, .member_state = HF_IN_POOL_REMOVED };
	if (!backend)
		return 0;
	facts->return_host = backend->return_support ? hf_returning_host(service->pool, id) : 0;
	facts->member_state = hf_find_member_state(service, backend, id);
	facts->has_next_hop = backend->nexthop;
	facts->are_sockets_visible = hf_are_sockets_visible(backend, service);
	facts->is_unresponsive = hf_no_longer_returns(service, backend, id);
	facts->has_conn_list = backend->has_conn_list;
	facts->has_lbhost_exited = backend->has_stopped;
	facts->has_hidden_sockets = backend->has_hidden_sockets;
	return 0;
}

/* Fills f->tries, and returns the next backend to try, HF_NO_BACKEND if none is left, or
 * HF_NEVER_TRIED if f->returned_by is not among them. `substitute` is the result of
 * hf_penalty_substitute(); it takes the place of the previous home if there is none. */
__attribute__((noinline)) int hf_read_tries(struct hf_search_facts *f, __u16 pool, __u16 substitute)
{
	struct hf_extra_candidates extra = {
		.unreconciled = unreconciled_backends[pool & (HF_MAX_POOLS - 1)]
	};

	if (!f || !hf_should_try_backends(f))
		return 0;
	extra.cookie_backend = f->cookie_backend;
	extra.previous_home = f->previous_home.id ? f->previous_home.id : substitute;
	hf_tries_fill(&f->tries, f->pin, &f->slot, &extra, f->home.member_state == HF_IN_POOL_DOWN);
	for (int i = 0; i < HF_TRIES; i++)
		f->tries.host[i] = hf_returning_host(pool, f->tries.backend[i]);
	return hf_tries_next(&f->tries, f->returned_by);
}

/* Considers the backend at `index` in `returning_backends` as the next one to scan. The loop in
 * hf_read_pool_scan() calls this for each backend of the pool. */
__attribute__((noinline)) int hf_scan_visit_backend(struct hf_search_facts *f,
						    const struct hf_service *service, __u32 index)
{
	const __u16 id = returning_backends.backend[index & (2 * HF_RETURNING_TOTAL - 1)];
	const struct hf_backend *backend = hf_find_backend(id);
	__u32 host;

	if (!f || !service || !backend || hf_is_direct(backend->encapsulation))
		return 0;
	/* The backend can't be tried just now. Unless it is down, it may have the connection. */
	if (!backend->return_support || !backend->nexthop) {
		f->scan.is_incomplete |=
			hf_find_member_state(service, backend, id) < HF_IN_POOL_DOWN;
		return 0;
	}
	host = hf_address_hash(backend->address);
	if (host == f->scan.last_host && !f->scan.last_backend)
		f->scan.last_backend = id;
	/* The next backend has the lowest hash above the last one's. Skip those in f->tries, which
	 * have been tried. */
	if (host > f->scan.last_host && (!f->scan.next_backend || host < f->scan.next_host) &&
	    hf_tries_is_new_host(&f->tries, HF_TRIES, host) &&
	    hf_find_member_state(service, backend, id) != HF_IN_POOL_REMOVED) {
		f->scan.next_backend = id;
		f->scan.next_host = host;
	}
	return 0;
}

/* Returns where `returning_backends` lists the pool's backends that return packets. lbnode may
 * change that meanwhile, so it is read in one load. */
HF_INLINE union hf_span hf_returning_span_of(const struct hf_service *service)
{
	const union hf_span *span = &returning_backends.of_pool[service->pool & (HF_MAX_POOLS - 1)];

	return (union hf_span){ .bits = *(const volatile __u32 *)&span->bits };
}

/* Whether the flow's first failed search was only a moment ago. Its time is stored in `asked`,
 * under another key than the flow's queries. */
__attribute__((noinline)) int hf_is_failure_recent(__u64 flow_hash)
{
	const __u64 key = flow_hash ^ 0x5555555555555555ULL;
	__u64 now, *first = hf_query_cell_if_older(key, HF_LARGE_POOL_FORGET_TICKS, &now);

	if (first)
		*(volatile __u64 *)first = now;
	return !hf_query_cell_if_older(key, HF_LARGE_POOL_WAIT_TICKS, &now);
}

/* Whether the connection may be on a backend that no scan reaches: one that another node has just
 * got, or any of a pool that is too large. A connection's own backend being down is a better
 * explanation than the latter, and a failover than either. */
__attribute__((noinline)) int hf_may_be_beyond_scan(const struct hf_search_facts *f,
						    const struct hf_service *service)
{
	const struct hf_packet_meta *meta = hf_current_packet();
	const struct hf_backend_facts *likely;

	if (!f || !service || !meta || has_failed_over[service->pool & (HF_MAX_POOLS - 1)])
		return false;
	if (hf_has_change_hint(service))
		return true;
	likely = f->pin ? &f->pinned : &f->home;
	return hf_returning_span_of(service).is_too_large &&
	       !(likely->id && likely->member_state >= HF_IN_POOL_DOWN) &&
	       hf_is_failure_recent(meta->flow_hash);
}

/* Fills f->scan, whose `last_host` must be set. There is no scan beyond the rate limit, nor while
 * lbnode is gone, since only lbnode removes dead backends. */
__attribute__((noinline)) int hf_read_pool_scan(struct hf_search_facts *f,
						const struct hf_service *service)
{
	union hf_span span;
	bool is_skipped;

	if (!f || !service)
		return 0;
	span = hf_returning_span_of(service);
	is_skipped = (!f->scan.last_host && !hf_may_scan_pool()) ||
		     hf_is_lbnode_stalled_for(HF_LBNODE_GONE_MS);
	if (f->was_returned || f->has_search_just_failed)
		f->scan.is_incomplete =
			(is_skipped && span.count > 1) || hf_may_be_beyond_scan(f, service);
	for (__u32 i = 0; !is_skipped && i < HF_RETURNING_PER_POOL && i < span.count; i++)
		hf_scan_visit_backend(f, service, span.first + i);
	return 0;
}

HF_INLINE bool hf_fits_tunnel(__u16 id, __u32 length)
{
	const struct hf_backend *to = hf_find_backend(id);
	const __u32 key = to ? to->nexthop : 0;
	const struct hf_nexthop *nexthop = bpf_map_lookup_elem(&nexthops, &key);

	return to && nexthop && length + hf_outer_length(to->encapsulation) <= nexthop->mtu;
}

/* While a backend has a penalty for failing its clients, its new flows are diverted. Returns the
 * backend to which this flow would have been diverted from `choice`, the Maglev table's backend, or
 * HF_NO_BACKEND if that has had no penalty lately. */
HF_INLINE __u16 hf_penalty_substitute(const struct hf_packet_meta *meta,
				      const struct hf_service *service, __u16 choice)
{
	const __be16 port = meta->packet.destination_port;

	if (hf_penalty_share(service, port, choice) == HF_NO_PENALTY)
		return HF_NO_BACKEND;
	return hf_rehash_choice(service, meta->slot_hash, port, choice);
}

/* Finds the next backend to try: in f->tries or, after those, in the scan of the pool. */
HF_INLINE void hf_read_next_try(struct hf_search_facts *f, const struct hf_packet_meta *meta,
				const struct hf_service *service)
{
	const int next = hf_read_tries(f, service->pool,
				       hf_penalty_substitute(meta, service, f->slot.backend));

	if (next > 0) {
		hf_read_backend_facts(&f->next_try, service, next);
		if (f->returned_by || !hf_tries_are_risky(&f->tries, f->pin, &f->slot))
			return;
	}
	/* If the packet comes back from a backend outside f->tries, a scan is under way, and
	 * continues from there. */
	f->scan.last_host = next == HF_NEVER_TRIED ? f->returned_by : 0;
	hf_read_pool_scan(f, service);
	/* The flow history must confirm that the scan has tried that backend. Otherwise the packet
	 * is forged, or the backend has left f->tries meanwhile, and to continue from it would skip
	 * some likely backends. */
	f->is_return_unexpected =
		f->scan.last_host &&
		!(f->scan.last_backend &&
		  hf_history_has(meta->flow_hash, hf_event_scanned(f->scan.last_backend)));
}

/* Reads the facts that matter only for packets from the middle of a TCP connection: mostly about
 * the backends of the flow's pin and Maglev slot. */
HF_INLINE void hf_read_tcp_facts(struct hf_search_facts *f, const struct hf_packet_meta *meta,
				 const struct hf_service *service)
{
	__u64 now;

	f->has_search_just_failed =
		meta->hops &&
		!hf_query_cell_if_older(~meta->flow_hash, HF_FAILED_SEARCH_TICKS, &now);
	f->is_lbnode_stalled = meta->was_returned && hf_is_lbnode_stalled_for(HF_LBNODE_STALLED_MS);
	if (f->pin) {
		f->fits_newer_conn_tunnel =
			hf_fits_tunnel(hf_newer_conn_backend(&f->slot, hf_pin_backend(f->pin)),
				       meta->packet.length);
		f->pinned_returned_earlier =
			hf_history_has(meta->flow_hash, hf_pin_backend(f->pin));
		hf_read_backend_facts(&f->pinned, service, hf_pin_backend(f->pin));
	}
	hf_read_backend_facts(&f->home, service, f->slot.home);
	hf_read_backend_facts(&f->choice, service, f->slot.backend);
	hf_read_backend_facts(&f->previous_home, service, hf_previous_home());
	/* Just after lbnode has started, no backend has proved yet that it returns packets, but
	 * `returning_backends` already lists those that should. */
	if (has_returning_backends || f->returned_by || hf_returning_span_of(service).count)
		hf_read_next_try(f, meta, service);
}

/* Whether nodes have changed so recently that searches for the service are unreliable. Always false
 * after the pool has failed over to its one remaining backend: no node can know a better one then,
 * and clients are waiting for their resets. */
HF_INLINE bool hf_have_nodes_changed_for(const struct hf_service *service)
{
	return !has_failed_over[service->pool & (HF_MAX_POOLS - 1)] &&
	       bpf_ktime_get_ns() - nodes_changed_ns < HF_CONVERGENCE_NS;
}

/* Fills hf_current_facts(). `pin` is the flow's entry in the flow table, or 0. Returns false after
 * an internal error. */
__attribute__((noinline)) int hf_read_search_facts(__u64 pin, bool begins_flow)
{
	struct hf_search_facts *f = hf_current_facts();
	const struct hf_cluster *c = hf_active_cluster();
	const struct hf_packet_meta *meta = hf_current_packet();
	const struct hf_service *service = meta ? hf_service_of(meta) : NULL;
	const struct hf_slot *slot = service ? hf_find_slot(service, meta->slot_hash) : NULL;

	if (!f || !service)
		return false;
	__builtin_memset(f, 0, sizeof(*f));
	f->kind = meta->kind;
	f->hops = meta->hops;
	f->is_reset = meta->packet.tcp_flags & HF_TCP_RST;
	f->continues_tcp = meta->flow_protocol == IPPROTO_TCP && !service->is_stateless &&
			   !hf_starts_flow(&meta->packet);
	f->refuses_unknown = service->is_draining && meta->flow_protocol != IPPROTO_TCP &&
			     meta->kind != HF_KIND_ICMP_ERROR;
	f->begins_flow = begins_flow && !f->refuses_unknown;
	f->cookie_backend = meta->cookie_backend;
	f->returned_by = meta->returned_by;
	f->was_returned = meta->was_returned;
	f->is_stateless = service->is_stateless;
	f->has_sticky_clients = hf_is_sticky(service);
	f->has_homes = hf_pool_mode_of(service) != HF_POOL_PINS_ALL;
	f->pin = pin;
	if (slot)
		f->slot = *slot;
	if (c && meta->hops < HF_HOPS_MAX)
		f->next_peer = hf_next_peer(c, meta, &f->has_unreachable_peer);
	f->is_also_backend = backend_interface;
	f->may_peer_lack_lbnode = may_peer_lack_lbnode;
	if (f->is_also_backend || f->has_unreachable_peer)
		f->have_nodes_changed = hf_have_nodes_changed_for(service);
	f->origin_wants_back = meta->origin_wants_back;
	f->is_back_at_origin = c && meta->hops && meta->origin == c->self;
	if (c && meta->origin_wants_back && !f->next_peer && (!pin || hf_pin_is_obsolete(pin)))
		f->origin_peer = hf_find_origin(c, meta);
	if (f->continues_tcp)
		hf_read_tcp_facts(f, meta, service);
	else
		f->new_flow_backend = hf_backend_for_new_flow(service, meta->slot_hash,
							      meta->packet.destination_port);
	return true;
}

#endif
