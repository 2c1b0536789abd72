/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * The hot path forwards plain TCP and UDP packets (lib/packet/plain.h) that change no pin. It
 * leaves all other packets, unchanged and not counted, to the general path (balance.h), which would
 * treat these in the same way.
 *
 * Only four of BPF's registers survive a map look-up. So the flow is kept in its cache entry
 * (recent.h) and read from there when it is needed, and the rest of the packet is one word.
 */
#ifndef HF_LBNODE_BPF_HOT_H
#define HF_LBNODE_BPF_HOT_H

#include "lbnode/bpf/limit.h"
#include "lbnode/bpf/meet.h"
#include "lbnode/bpf/uncommon.h"
#include "lib/packet/plain.h"

/* States in which a packet without SYN, FIN or RST just follows its pin. */
#define HF_STEADY_STATES (HF_FIRM_STATES | 1U << HF_PIN_UDP_NEW)

/* What differs between the packets of a flow. */
struct hf_hot {
	__u64 word;
};

HF_INLINE struct hf_hot hf_hot_of(const struct hf_packet *p)
{
	__u64 word =
		(__u64)p->l2_length << 32 | (__u32)p->tcp_flags << 24 | p->tos << 16 | p->length;

	HF_OPAQUE(word);
	return (struct hf_hot){ word };
}

HF_INLINE bool hf_hot_has(struct hf_hot h, __u8 tcp_flags)
{
	return h.word & (__u32)tcp_flags << 24;
}

HF_INLINE bool hf_begins_or_ends(struct hf_hot h)
{
	return hf_hot_has(h, HF_TCP_SYN | HF_TCP_FIN | HF_TCP_RST);
}

HF_INLINE struct hf_outcome hf_leave_hot_path(void)
{
	return hf_look_closer(HF_IS_NOT_HOT);
}

/* The entry's flow, read again, so that the compiler does not keep it on the stack. */
HF_INLINE struct hf_packet hf_reread(const struct hf_recent_flow *r, __u8 family)
{
	HF_OPAQUE(r);
	return hf_recent_packet(r, family);
}

/* Hands over a packet from the middle of a TCP flow that has no pin. */
HF_INLINE struct hf_outcome hf_leave_unpinned(const struct hf_recent_flow *r, struct hf_hot h,
					      struct hf_flow *f, __u8 family)
{
	struct hf_seen *s = hf_recall();

	if (!s)
		return hf_leave_hot_path();
	s->packet = hf_reread(r, family);
	s->packet.length = h.word;
	s->packet.tos = h.word >> 16;
	s->packet.tcp_flags = h.word >> 24;
	s->packet.l2_length = h.word >> 32;
	s->packet.l4_offset = family == 4 ? sizeof(struct iphdr) : sizeof(struct ipv6hdr);
	f->packet = &s->packet;
	f->digest = r->digest;
	return hf_leave_unknown(s, f);
}

/* Notes the backend in `r`, and returns it. NULL: its state is worse than `worst`. */
HF_INLINE const struct hf_backend *hf_decide_for(struct hf_recent_flow *r,
						 const struct hf_service *service, __u16 id,
						 enum hf_standing worst)
{
	const struct hf_backend *backend = hf_find_backend(id);

	if (!HF_LIKELY(backend))
		return NULL;
	r->backend = id;
	r->nexthop = backend->nexthop;
	return HF_LIKELY(hf_find_standing(service, backend, id) <= worst) ? backend : NULL;
}

/* False: the packet does more than to follow the pin in `r`. */
HF_INLINE bool hf_decide_by_pin(struct hf_recent_flow *r, struct hf_hot h,
				const struct hf_service *service)
{
	const struct hf_backend *backend;

	if (hf_begins_or_ends(h) || (r->pin & HF_PIN_IDLE_MASK) > HF_PIN_IDLE_NEW ||
	    !(HF_STEADY_STATES >> hf_pin_state(r->pin) & 1))
		return false;
	backend = hf_decide_for(r, service, hf_pin_backend(r->pin), HF_LEAVES);
	if (!backend)
		return false;
	r->ttl = hf_ttl_for(service, backend);
	r->slot = HF_SLOT_HAS_NO_HOME;
	return true;
}

/* Counts a connection that begins without a pin. */
HF_INLINE void hf_count_unwatched(const struct hf_recent_flow *r)
{
	struct hf_connections *c;
	struct hf_traffic *t;

	hf_count(HF_COUNT_FLOWS_NEW);
	if ((c = bpf_map_lookup_elem(&connections, &r->backend)))
		c->unwatched++;
	if ((c = bpf_map_lookup_elem(&service_answers, &r->service)))
		c->begun++;
	if ((t = bpf_map_lookup_elem(&backend_traffic, &r->backend)))
		t->flows++;
	if ((t = bpf_map_lookup_elem(&service_traffic, &r->service)))
		t->flows++;
}

/* Takes a SYN, FIN or RST of a flow without a pin. False: the flow gets one. */
HF_INLINE bool hf_stays_unpinned(const struct hf_recent_flow *r, struct hf_hot h,
				 const struct hf_backend *backend)
{
	if (!hf_hot_has(h, HF_TCP_SYN)) {
		/* A client that closes or aborts its connection has had an answer. */
		if (hf_hot_has(h, HF_TCP_ACK))
			hf_count_in(bpf_map_lookup_elem(&service_answers, &r->service),
				    HF_CONTINUES | HF_CLOSES);
		return true;
	}
	if (hf_hot_has(h, HF_TCP_ACK))
		return true;
	if (r->slot == HF_SLOT_CHANGING || !backend->lists || !backend->nexthop ||
	    hf_is_watched(r->backend, r->service))
		return false;
	hf_count_unwatched(r);
	return true;
}

/* False: the packet can't just go to `choice`. */
HF_INLINE bool hf_decide_by_slot(struct hf_recent_flow *r, struct hf_hot h, const struct hf_flow *f,
				 __u16 choice, __u8 family)
{
	const struct hf_packet p = hf_reread(r, family);
	const struct hf_backend *backend;

	if (f->service->is_leaving || !hf_goes_on(hf_check_flow(f->table, &p)))
		return false;
	r->bucket = HF_NO_BUCKET;
	r->ttl = r->slot ? HF_RETURN_TTL : 0;
	backend = hf_decide_for(r, f->service, choice, HF_SERVES);
	if (!backend || !r->slot)
		return backend;
	return backend->returns && (!hf_begins_or_ends(h) || hf_stays_unpinned(r, h, backend));
}

/* The slot's choice if flows without a pin go there, or else HF_NO_BACKEND. Notes the slot's state
 * in `r`. */
HF_INLINE __u16 hf_choice_without_pin(struct hf_recent_flow *r, const struct hf_service *service,
				      __u8 family)
{
	const enum hf_pool_mode mode = hf_mode_of(service);
	const struct hf_packet p = hf_reread(r, family);
	const struct hf_slot *slot;

	r->slot = HF_SLOT_HAS_NO_HOME;
	if (mode == HF_POOL_PINS && !service->is_stateless)
		return HF_NO_BACKEND;
	slot = hf_find_slot(service, hf_chooser_of(service, &p, r->digest));
	if (!slot)
		return HF_NO_BACKEND;
	if (mode == HF_POOL_PINS)
		return slot->backend;
	r->slot = hf_state_of_slot(slot, mode, may_have_pin[hf_pin_range(r->digest)]);
	return slot->home == slot->backend && r->slot ? slot->home : HF_NO_BACKEND;
}

HF_INLINE struct hf_outcome hf_decide_backend(struct hf_recent_flow *r, struct hf_hot h,
					      struct hf_flow *f, __u8 family)
{
	const __u16 choice = hf_choice_without_pin(r, f->service, family);

	if (!choice && (hf_begins_or_ends(h) || f->service->is_stateless))
		return hf_leave_hot_path();
	if ((!choice || r->slot >= HF_SLOT_WITH_EXCEPTIONS) &&
	    hf_flow_locate(hf_flows(), r->digest, &r->pin, &r->bucket, &r->place))
		return hf_decide_by_pin(r, h, f->service) ? hf_go_on() : hf_leave_hot_path();
	if (choice)
		return hf_decide_by_slot(r, h, f, choice, family) ? hf_go_on()
								  : hf_leave_hot_path();
	return r->protocol == IPPROTO_TCP ? hf_leave_unpinned(r, h, f, family)
					  : hf_leave_hot_path();
}

/* Decides where a packet of the flow in `r` goes, and notes that there. Returns HF_GOES_ON if it
 * did. */
HF_INLINE struct hf_outcome hf_decide(struct hf_recent_flow *r, struct hf_hot h, __u8 family)
{
	const __u32 epoch = hf_epoch();
	struct hf_flow f = { .table = hf_services() };
	struct hf_packet p = hf_reread(r, family);
	struct hf_outcome o;

	f.service = f.table ? hf_service_find_fast(f.table, &p) : NULL;
	p = hf_reread(r, family);
	if (!HF_LIKELY(f.service)) {
		r->family = 0; /* it has no digest */
		return f.table && !hf_is_tunnel(&p, HF_PARSED_FLOW) ? hf_pass()
								    : hf_leave_hot_path();
	}
	r->service = f.service->id;
	r->digest = hf_flow_digest(&p);
	o = hf_decide_backend(r, h, &f, family);
	r->epoch = hf_goes_on(o) ? epoch : 0;
	return o;
}

/* Finds the packet's cache entry, and decides unless the entry's decision holds. Each family gets
 * its own copy of this code, in which the length of addresses is a constant. */
HF_INLINE struct hf_outcome hf_read_hot(struct hf_recent_flows *all, const struct hf_packet *p,
					struct hf_recent_flow **r, struct hf_hot *h)
{
	*h = hf_hot_of(p);
	*r = hf_recent_place(all, p);
	HF_OPAQUE(*r);
	if (!HF_LIKELY(hf_is_recent(*r, p)))
		hf_recent_take(*r, p);
	else if (HF_LIKELY(!hf_begins_or_ends(*h) && hf_recent_holds(*r)))
		return hf_go_on();
	return hf_decide(*r, *h, p->family);
}

/* `encapsulation` must be a constant, so that all lengths are constants. */
HF_INLINE bool hf_encapsulate_hot(struct xdp_md *ctx, const struct hf_recent_flow *r,
				  struct hf_hot h, const struct hf_backend *backend,
				  const struct hf_nexthop *nexthop, __u8 encapsulation)
{
	const __u32 outer = hf_outer_length(encapsulation);
	struct hf_inner in;

	if (!HF_LIKELY((__u16)h.word + outer <= nexthop->mtu) ||
	    !hf_make_room(ctx, h.word >> 32, nexthop, outer))
		return false;
	HF_OPAQUE(h.word);
	in = (struct hf_inner){ .entropy = r->digest >> 8,
				.length = h.word,
				.tos = h.word >> 16,
				.family = r->family,
				.ttl = r->ttl };
	return hf_write_tunnel(ctx, &in, backend, nexthop, encapsulation, NULL);
}

/* Puts the headers in front of the packet, and returns its next hop. NULL: it can't be sent. */
HF_INLINE const struct hf_nexthop *hf_wrap_hot(struct xdp_md *ctx, const struct hf_recent_flow *r,
					       struct hf_hot h)
{
	const struct hf_backend *to = bpf_map_lookup_elem(&backends, &r->backend);
	const struct hf_nexthop *by = bpf_map_lookup_elem(&nexthops, &r->nexthop);

	if (!HF_LIKELY(to && by && by->ifindex))
		return NULL;
	switch (__builtin_expect(to->encapsulation, HF_ENCAP_IPIP_OVER_IPV4)) {
	case HF_ENCAP_IPIP_OVER_IPV4:
		return hf_encapsulate_hot(ctx, r, h, to, by, HF_ENCAP_IPIP_OVER_IPV4) ? by : NULL;
	case HF_ENCAP_GUE_OVER_IPV4:
		return hf_encapsulate_hot(ctx, r, h, to, by, HF_ENCAP_GUE_OVER_IPV4) ? by : NULL;
	case HF_ENCAP_IPIP_OVER_IPV6:
		return hf_encapsulate_hot(ctx, r, h, to, by, HF_ENCAP_IPIP_OVER_IPV6) ? by : NULL;
	case HF_ENCAP_GUE_OVER_IPV6:
		return hf_encapsulate_hot(ctx, r, h, to, by, HF_ENCAP_GUE_OVER_IPV6) ? by : NULL;
	default:
		return NULL;
	}
}

/* Returns what the program must return. */
HF_INLINE int hf_take_hot(struct xdp_md *ctx)
{
	struct hf_recent_flows *all = hf_recent_flows();
	void *data = (void *)(long)ctx->data, *end = (void *)(long)ctx->data_end;
	struct hf_outcome result = hf_leave_hot_path();
	const struct hf_nexthop *nexthop;
	struct hf_recent_flow *r;
	__be16 protocol = 0;
	struct hf_packet p;
	struct hf_hot h;
	void *l3 = hf_parse_ethernet(&p, data, end, &protocol);

	if (!l3 || !all)
		return hf_finish(ctx, hf_pass());
	if (HF_LIKELY(protocol == bpf_htons(ETH_P_IP))) {
		if (HF_LIKELY(hf_parse_plain_ipv4(&p, l3, end) == HF_PARSED_FLOW))
			result = hf_read_hot(all, &p, &r, &h);
	} else if (protocol == bpf_htons(ETH_P_IPV6)) {
		if (HF_LIKELY(hf_parse_plain_ipv6(&p, l3, end) == HF_PARSED_FLOW))
			result = hf_read_hot(all, &p, &r, &h);
	}
	if (!HF_LIKELY(hf_goes_on(result)))
		return hf_end(ctx, result);
	nexthop = hf_wrap_hot(ctx, r, h);
	if (!HF_LIKELY(nexthop))
		return hf_end(ctx, hf_leave_hot_path());
	hf_account(bpf_map_lookup_elem(&service_traffic, &r->service), h.word, false);
	hf_account(bpf_map_lookup_elem(&backend_traffic, &r->backend), h.word, false);
	result = hf_leave_by(ctx, nexthop->ifindex, nexthop->is_bond);
	result.word |= r->slot << 16;
	return hf_finish(ctx, result);
}

#endif
