/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * The second chance: packets from the middle of flows that this node does not know. First fragments
 * are handled here as well, since they can't be told from such packets.
 *
 * The node that the spine chose first tries the backends that may have a TCP flow (search.h). Then
 * it sends the packet in an envelope to a node that may know its flow: an owner of its shard. If
 * that node knows the flow, it sends the packet to the flow's backend. If not, it sends the packet
 * to one more node, but only once. If nobody knows the flow, or there is nobody to ask, the packet
 * goes to its slot's choice for good. docs/connections.md draws each case.
 *
 * An envelope leaves no pin on the nodes that it passes. The node that the spine chose asks for the
 * flow's record (hf_ask) and pins the flow to the backend in the answer, so that later packets go
 * straight there.
 */
#ifndef HF_LBNODE_BPF_UNKNOWN_H
#define HF_LBNODE_BPF_UNKNOWN_H

#include "lbnode/bpf/target.h"

/* Other nodes are asked about a flow at most once every 2^17 us, 131 ms. */
#define HF_ASKED_SHIFT 17
#define HF_UNSURE_NS   10000000000ULL

/* The index of the next node that may know the flow; 0: there is none. It is never the node that
 * the spine chose. Nodes that can't be reached are left out, and then *hidden is set. */
HF_INLINE __u16 hf_candidate(const struct hf_cluster *c, const struct hf_seen *s, bool *hidden)
{
	const struct hf_shard *shard = &c->shard[hf_shard(s->digest)];

	for (int i = 0; i < HF_CANDIDATES_MAX; i++) {
		__u32 index = shard->candidate[i] & (HF_MAX_PEERS - 1), key;
		const struct hf_backend *peer = &c->peer[index];
		const struct hf_nexthop *nexthop;

		if (!index)
			return 0;
		if (peer->encapsulation == HF_ENCAP_NONE || (__u32)peer->identity == s->origin)
			continue;
		key = peer->nexthop;
		nexthop = bpf_map_lookup_elem(&nexthops, &key);
		if (nexthop && nexthop->ifindex)
			return index;
		*hidden = true;
	}
	return 0;
}

/* The cell that says when the flow was last asked about, whose new value goes to *now. NULL: that
 * was a moment ago. */
HF_INLINE __u64 *hf_not_asked(const struct hf_seen *s, __u64 *now)
{
	__u32 cell = s->digest >> 8 & (HF_ASKED_CELLS - 1);
	__u64 *last = bpf_map_lookup_elem(&asked, &cell);

	*now = (s->digest & ~0xffULL) | (hf_coarse_us() >> HF_ASKED_SHIFT & 0xff);
	return last && *(volatile __u64 *)last != *now ? last : NULL;
}

/* Asks the agent for the flow's record. */
HF_INLINE void hf_ask(const struct hf_seen *s, const struct hf_service *service)
{
	struct hf_question *q = bpf_ringbuf_reserve(&questions, sizeof(*q), 0);

	if (!q)
		return;
	__builtin_memset(q, 0, sizeof(*q));
	q->digest = s->digest;
	q->chooser = s->chooser;
	q->pool = service->pool;
	q->service = service->id;
	q->state = s->flow_protocol != IPPROTO_TCP ? HF_PIN_UDP_NEW : HF_PIN_ADOPTED;
	q->is_fragment = s->met == HF_MET_FIRST_FRAGMENT;
	q->is_join = hf_starts_flow(&s->packet); /* other SYNs are never asked about */
	bpf_ringbuf_submit(q, 0);
}

/* Returns HF_GOES_ON or a drop. ICMP errors create no pins, and icmp.h has already checked them. */
HF_INLINE struct hf_outcome hf_check_unknown(const struct hf_seen *s)
{
	const struct hf_service_table *table = hf_services();

	if (!table)
		return hf_drop(HF_COUNT_DROP_INTERNAL);
	if (s->met == HF_MET_ICMP)
		return hf_go_on();
	return hf_check_flow(table, &s->packet);
}

/* Where nodes are backends, a node that is cut off takes its backend and its knowledge with it.
 * Until checks and gossip agree again, no backend may reset a connection that another one has. */
HF_INLINE bool hf_is_too_early_to_give_up(const struct hf_seen *s, const struct hf_service *service)
{
	return backend_interface && s->met == HF_MET_FLOW && hf_continues_tcp(s, service) &&
	       hf_mode_of(service) != HF_POOL_PINS &&
	       bpf_ktime_get_ns() - nodes_changed_ns < HF_UNSURE_NS;
}

/* The packet goes to its slot's choice, because nobody knows the flow, or nobody can be asked.
 * `pinned`: the flow is pinned there, since nobody will be asked later either. */
HF_INLINE struct hf_outcome hf_take_choice(const struct hf_seen *s,
					   const struct hf_service *service, bool pinned,
					   struct hf_target *to)
{
	struct hf_flow f = { .packet = &s->packet, .digest = s->digest };

	f.instead = hf_check_unknown(s);
	if (!hf_goes_on(f.instead))
		return f.instead;
	if (hf_is_too_early_to_give_up(s, service))
		return hf_drop(HF_COUNT_DROP_STRAY);
	if (hf_mode_of(service) != HF_POOL_PINS && hf_continues_tcp(s, service))
		f.backend_id = hf_last_resort();
	if (f.backend_id)
		pinned = false;
	else
		f.backend_id = hf_choice(service, s->chooser);
	if (pinned && f.backend_id != HF_NO_BACKEND && !service->is_stateless &&
	    !hf_has_denied(s, service, f.backend_id) && !(s->packet.tcp_flags & HF_TCP_RST))
		hf_pin_flow(&f);
	to->backend = f.backend_id;
	to->is_guess = true;
	return f.instead;
}

/* The packet goes where its datagram's first fragment went. */
HF_INLINE struct hf_outcome hf_follow_first(const struct hf_seen *s, struct hf_target *to)
{
	struct hf_fragment *note = bpf_map_lookup_elem(&fragments, &s->datagram);

	if (!note || hf_coarse_us() - note->seen_us > HF_DATAGRAM_US)
		return hf_drop(HF_COUNT_DROP_FRAGMENT);
	if (s->hops < HF_HOPS_MAX)
		to->peer = note->peer;
	to->backend = note->backend;
	if (!to->peer)
		hf_count(HF_COUNT_FRAGMENTS_PLACED);
	return hf_go_on();
}

/* The packet goes to the backend of its flow's pin, which may be a guess. */
HF_INLINE void hf_follow_pin(const struct hf_seen *s, __u64 *cell, __u64 pin, struct hf_target *to)
{
	__u64 next = hf_pin_after(pin, s->packet.tcp_flags);

	if (s->met != HF_MET_ICMP && next != pin)
		hf_pin_swap(cell, pin, next);
	if (s->hops)
		hf_count(HF_COUNT_ENVELOPES_KNOWN);
	to->backend = hf_pin_backend(pin);
	to->is_guess = hf_pin_state(pin) == HF_PIN_ADOPTED;
}

/*
 * Whether a packet that the spine sent here may go to another node. From time to time
 * (HF_ASKED_SHIFT), a packet of the flow is checked closely, and the agent is asked about the flow.
 * The other packets only count towards the node's rate. ICMP errors ask for nothing, and icmp.h has
 * limited their sources.
 */
HF_INLINE bool hf_may_ask(const struct hf_seen *s, const struct hf_service *service)
{
	__u64 now, *last = s->met == HF_MET_ICMP ? NULL : hf_not_asked(s, &now);

	if (last && !hf_goes_on(hf_check_unknown(s)))
		return false;
	if ((last && hf_limit_unknown(s->packet.source, s->packet.family)) || hf_limit_node()) {
		hf_count(HF_COUNT_SECOND_CHANCES_LIMITED);
		return false;
	}
	if (last && !(s->packet.tcp_flags & HF_TCP_RST)) {
		*(volatile __u64 *)last = now;
		hf_ask(s, service);
	}
	return true;
}

/* The packet goes to a node that may know the flow, or else to its slot's choice. Other nodes are
 * asked even if the slot has not changed for hours: the flow may be older than its last change. */
HF_INLINE struct hf_outcome hf_ask_around(const struct hf_cluster *c, const struct hf_seen *s,
					  const struct hf_service *service, struct hf_target *to)
{
	bool hidden = false;
	__u16 peer = 0;

	if (c && s->hops < HF_HOPS_MAX)
		peer = hf_candidate(c, s, &hidden);
	if (!peer && s->hops)
		hf_count(HF_COUNT_ENVELOPES_UNKNOWN);
	/* Don't pin the flow if a node that can't be reached at present may know it. */
	if (!peer)
		return hf_take_choice(s, service, !s->hops && !hidden && s->met != HF_MET_ICMP, to);
	if (!s->hops && !hf_may_ask(s, service))
		return hf_take_choice(s, service, false, to);
	if (s->met == HF_MET_FIRST_FRAGMENT)
		hf_note_datagram(s->datagram, HF_NO_BACKEND, peer);
	to->peer = peer;
	return hf_go_on();
}

/* QUIC's long headers are those of a handshake (RFC 9000 section 17.2): they begin a flow. */
HF_INLINE bool hf_begins_quic(struct xdp_md *ctx, const struct hf_packet *p)
{
	const __u8 *first = hf_bytes_at(hf_l4(p, (void *)(long)ctx->data) + sizeof(struct udphdr),
					1, (void *)(long)ctx->data_end);

	return first && (*first & 0xc0) == 0xc0;
}

/* Whether the slot's choice is in doubt only because connection IDs may name backends, as for all
 * packets of such a pool. */
HF_INLINE bool hf_doubts_name_alone(const struct hf_seen *s, const struct hf_service *service)
{
	const struct hf_slot *slot = hf_find_slot(service, s->chooser);

	return slot && slot->doubt == HF_DOUBT_IS_NAMED;
}

/* Whether the packet begins its flow, although it looks like one from the middle. Routers hash
 * fragments by their addresses alone. So the first fragment of a flow that is pinned on another
 * node may arrive here at any time. Unless it is TCP, other nodes are asked about it if its slot
 * has ever had another backend. */
HF_INLINE bool hf_begins_flow(struct xdp_md *ctx, const struct hf_seen *s,
			      const struct hf_service *service)
{
	const struct hf_slot *slot;

	if (s->met == HF_MET_FLOW)
		return (s->flow_protocol == IPPROTO_UDP && hf_begins_quic(ctx, &s->packet)) ||
		       (s->flow_protocol != IPPROTO_TCP && hf_doubts_name_alone(s, service));
	if (s->met != HF_MET_FIRST_FRAGMENT)
		return false;
	if (s->flow_protocol == IPPROTO_TCP)
		return hf_starts_flow(&s->packet);
	slot = hf_find_slot(service, s->chooser);
	return !slot || (!(slot->doubt & HF_DOUBT_FRESH) && slot->previous == HF_NO_BACKEND);
}

/* Learns from a returned packet whose flow has the pin *pin, which is set to what is left of it. */
HF_INLINE void hf_note_return(const struct hf_seen *s, const struct hf_service *service,
			      __u64 *cell, __u64 *pin)
{
	const __u64 next = hf_pin_after_return(*pin);

	if (hf_returning_host(service->pool, hf_pin_backend(*pin)) != s->returned) {
		hf_expect_pin(may_have_pin, s->digest); /* the hot path has passed over it */
		return;
	}
	hf_note_sender(s->digest, hf_pin_backend(*pin));
	if (s->met != HF_MET_FLOW)
		return;
	/* If the agent has just replaced it, the packet must not follow the former pin either. */
	hf_pin_swap(cell, *pin, next);
	*pin = next;
	if (next && hf_mode_of(service) == HF_POOL_PINS)
		hf_may_ask(s, service);
}

/* Pins the flow to the backend that is tried, as a guess, unless a list will name it. If the return
 * is lost or late, the guess stays, so the backend must be able to deny it. Owners are asked all
 * the same, since the backend may be dead. */
HF_INLINE void hf_note_try(const struct hf_seen *s, const struct hf_service *service, __u16 id)
{
	const struct hf_backend *backend = hf_find_backend(id);

	if (!backend || (backend->lists && hf_mode_of(service) != HF_POOL_PINS) ||
	    s->met != HF_MET_FLOW || s->packet.tcp_flags & HF_TCP_RST ||
	    (id != s->named && !(hf_may_ask(s, service) && hf_sees_sockets(backend, service))))
		return;
	hf_expect_pin(may_have_pin, s->digest);
	hf_put_pin(s->digest, hf_pin(s->digest, id, HF_PIN_ADOPTED));
}

/* Whether a packet that all backends have returned is dropped. It is a stray if those of its slot
 * could tell, and then nearly always part of a flood or of a dead connection. */
HF_INLINE bool hf_is_stray_over_limit(const struct hf_seen *s, const struct hf_service *service)
{
	const struct hf_slot *slot = hf_find_slot(service, s->chooser);

	return slot && hf_has_denied(s, service, slot->backend) &&
	       (!slot->home || hf_has_denied(s, service, slot->home)) &&
	       hf_limit_strays(s->digest, service->id);
}

#define HF_AGENT_AWAY_MS 1000

/* Whether a return is enough to doubt the pin. Without an agent, no list corrects it, and tables
 * may be outdated. If the socket is only hidden, owners find it by a record, or at its home. */
HF_INLINE bool hf_may_be_outdated(const struct hf_seen *s, const struct hf_service *service,
				  __u64 pin)
{
	const struct hf_slot *slot = hf_find_slot(service, s->chooser);

	return slot && (hf_pin_is_firm(pin) || hf_pin_backend(pin) == slot->home) &&
	       hf_was_noted(s->digest, hf_pin_backend(pin)) && agent_seen_ms &&
	       (__s32)(hf_clock_ms() - agent_seen_ms) > HF_AGENT_AWAY_MS;
}

/* Whether other nodes are asked although the flow has a pin, since its backend has denied it. */
HF_INLINE bool hf_doubts_pin(const struct hf_cluster *c, const struct hf_seen *s,
			     const struct hf_service *service, __u64 pin)
{
	bool hidden = false;

	return c && !s->hops && s->returned &&
	       (hf_has_denied(s, service, hf_pin_backend(pin)) ||
		hf_may_be_outdated(s, service, pin)) &&
	       hf_candidate(c, s, &hidden);
}

/*
 * Whether backends are tried for a TCP packet whose flow has this pin, or none. A pin may be left
 * from an earlier connection with the same ports. So the receiver of an envelope searches, too: the
 * sender may have other tables, or may not reach the slot's home. After a return it goes on as if
 * the spine had chosen it. If it then asks other nodes, and they send the packet back, it does not
 * search again. Not static: the verifier looks at it once.
 */
__attribute__((noinline)) int hf_searches(__u64 pin)
{
	const struct hf_seen *s = hf_recall();
	const struct hf_service *service = s ? hf_service_of(s) : NULL;
	const struct hf_backend *backend = hf_find_backend(hf_pin_backend(pin));
	__u64 now;

	if (!service || s->met == HF_MET_FIRST_FRAGMENT || !hf_continues_tcp(s, service))
		return false;
	if (!s->hops)
		return s->returned || !backend || hf_needs_search(service, backend, pin);
	return backend && s->met == HF_MET_FLOW && !(s->packet.tcp_flags & HF_TCP_RST) &&
	       hf_not_asked(s, &now) &&
	       (hf_sees_sockets(backend, service) ||
		hf_is_absent(service, backend, hf_pin_backend(pin)));
}

/* Whether it is too early for the pin's backend to get the packet for good, since it has denied it,
 * or can't be asked. Not static, as above. */
__attribute__((noinline)) int hf_is_too_early_for(__u64 pin)
{
	const struct hf_seen *s = hf_recall();
	const struct hf_service *service = s ? hf_service_of(s) : NULL;
	const struct hf_backend *backend = hf_find_backend(hf_pin_backend(pin));
	__u64 now;

	if (!service || !backend || !hf_is_too_early_to_give_up(s, service))
		return false;
	return hf_is_absent(service, backend, hf_pin_backend(pin)) ||
	       (hf_sees_sockets(backend, service) &&
		(s->hops ? !hf_not_asked(s, &now) : s->returned));
}

/* Fills *to with the next backend to try, if one is left. *pin is the flow's, in `cell`, or 0.
 * Returns HF_GOES_ON or a drop. */
HF_INLINE struct hf_outcome hf_try_backend(const struct hf_seen *s,
					   const struct hf_service *service, __u64 *cell,
					   __u64 *pin, struct hf_target *to)
{
	const struct hf_outcome checked = hf_check_unknown(s);
	int next = hf_next_try(*pin, hf_former_home());

	if (next == HF_NEVER_TRIED)
		return hf_drop(HF_COUNT_DROP_TUNNEL);
	if (!hf_goes_on(checked))
		return checked;
	if (hf_returned_by(s)) {
		hf_count(HF_COUNT_RETURNS);
		if (s->returned == hf_returning_host(service->pool, s->named))
			hf_count(HF_COUNT_COOKIES_RETURNED);
		if (cell && *pin)
			hf_note_return(s, service, cell, pin);
	}
	/* The pin's backend was not tried if the pin came after the packet had left. */
	if (!next && *pin && hf_returned_by(s) && !hf_was_noted(s->digest, hf_pin_backend(*pin)) &&
	    hf_returning_host(service->pool, hf_pin_backend(*pin)))
		next = hf_pin_backend(*pin);
	if (next == HF_NO_BACKEND)
		return !*pin && hf_is_stray_over_limit(s, service) ? hf_drop(HF_COUNT_DROP_STRAY)
								   : hf_go_on();
	if (!*pin)
		hf_note_try(s, service, next);
	else if (cell && next == hf_pin_backend(*pin))
		hf_follow_pin(s, cell, *pin, to);
	*to = (struct hf_target){ .backend = next, .ttl = HF_RETURN_TTL };
	hf_count(next == (int)s->named ? HF_COUNT_COOKIES : HF_COUNT_TRIES);
	return hf_go_on();
}

/* Decides where the packet goes. Returns HF_GOES_ON and fills *to, or returns what happens to the
 * packet instead. */
HF_INLINE struct hf_outcome hf_place(struct xdp_md *ctx, const struct hf_cluster *c,
				     const struct hf_seen *s, struct hf_target *to)
{
	const struct hf_service *service = hf_service_of(s);
	__u64 pin = 0, *cell = NULL;

	if (s->met == HF_MET_OTHER_FRAGMENT)
		return hf_follow_first(s, to);
	if (!service)
		return hf_drop(HF_COUNT_DROP_INTERNAL);
	if (s->may_have_pin && !service->is_stateless)
		cell = hf_flow_find(hf_flows(), s->digest, &pin);
	pin = cell && hf_find_backend_for(service, hf_pin_backend(pin)) ? pin : 0;
	if (backends_return && hf_searches(pin)) {
		const struct hf_outcome o = hf_try_backend(s, service, cell, &pin, to);

		if (!hf_goes_on(o) || to->backend)
			return o;
	} else if (s->returned && !s->hops) {
		return hf_drop(HF_COUNT_DROP_TUNNEL);
	}
	if (cell && pin && !hf_doubts_pin(c, s, service, pin)) {
		if (hf_is_too_early_for(pin))
			return hf_drop(HF_COUNT_DROP_STRAY);
		hf_follow_pin(s, cell, pin, to);
		return hf_go_on();
	}
	if (service->is_stateless)
		return hf_take_choice(s, service, false, to);
	if (!s->hops && hf_begins_flow(ctx, s, service))
		return hf_take_choice(s, service, true, to);
	return hf_ask_around(c, s, service, to);
}

/* Handles a packet of an unknown flow that does not name its backend. */
HF_INLINE struct hf_outcome hf_take_unknown(struct xdp_md *ctx)
{
	const struct hf_cluster *c = hf_members();
	struct hf_seen *s = hf_recall();
	struct hf_target to = {};
	struct hf_outcome o;

	if (!s)
		return hf_drop(HF_COUNT_DROP_INTERNAL);
	if (!s->hops)
		s->origin = c ? c->self : 0;
	o = hf_place(ctx, c, s, &to);
	if (hf_goes_on(o))
		o = hf_send_to_target(ctx, c, s, &to);
	return s->met == HF_MET_FLOW || s->met == HF_MET_FIRST_FRAGMENT ? o : hf_tell_nobody(o);
}

#endif
