/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Sends a packet of an unknown flow where unknown.h has decided: in an envelope to a node that may
 * know the flow, or to a backend. If that may be the wrong backend, the packet names another one as
 * its last chance (lib/packet/envelope.h draws both).
 */
#ifndef HF_LBNODE_BPF_ERRAND_H
#define HF_LBNODE_BPF_ERRAND_H

#include "lbnode/bpf/balance.h"
#include "lbnode/bpf/fragment.h"
#include "lib/packet/envelope.h"

/* Where a packet goes. */
struct hf_errand {
	__u16 peer;    /* the node's index in the cluster's table; 0: to a backend */
	__u16 backend; /* its id */
	bool is_guess; /* nobody knows whether the flow is that backend's */
	__u8 ttl;      /* as in struct hf_outer */
};

HF_INLINE const struct hf_service *hf_service_of(const struct hf_seen *s)
{
	const struct hf_service_table *table = hf_services();
	__u32 cell = s->service;

	if (!table || cell >= HF_SERVICE_CELLS)
		return NULL;
	HF_OPAQUE(cell); /* Linux 6.1's verifier forgets the comparison if the number is spilled */
	return &table->cell[cell & (HF_SERVICE_CELLS - 1)];
}

/* The envelope's flags for the packet in it. */
HF_INLINE __u8 hf_envelope_flags(const struct hf_seen *s)
{
	switch (s->met) {
	case HF_MET_ICMP:
		return HF_ENVELOPE_ICMP;
	case HF_MET_FIRST_FRAGMENT:
	case HF_MET_OTHER_FRAGMENT:
		return HF_ENVELOPE_FRAGMENT;
	default:
		return 0;
	}
}

HF_INLINE struct hf_outcome hf_send_to_peer(struct xdp_md *ctx, const struct hf_cluster *c,
					    const struct hf_seen *s, __u16 peer)
{
	struct hf_inner inner = hf_inner_of(&s->packet, s->digest);
	struct hf_option option = {};
	struct hf_envelope envelope = {
		.version = HF_ENVELOPE_VERSION,
		.kind = HF_ENVELOPE_SECOND_CHANCE,
		.hops = s->hops,
		.flags = hf_envelope_flags(s),
		.origin = bpf_htonl(s->origin),
		.epoch = bpf_htonl(c->epoch),
	};
	struct hf_key key = { c->hop_key[0].k0, c->hop_key[0].k1 };
	__u64 tag = hf_envelope_tag(&envelope, s->digest, key);

	envelope.tag[0] = tag;
	envelope.tag[1] = tag >> 32;
	__builtin_memcpy(&option, &envelope, sizeof(envelope));
	inner.option_words = HF_ENVELOPE_WORDS;
	hf_count(s->hops ? HF_COUNT_ENVELOPES_SENT_ON : HF_COUNT_SECOND_CHANCES);
	return hf_transmit(ctx, &inner, &c->peer[peer & (HF_MAX_PEERS - 1)],
			   c->own_family == 4 ? HF_ENCAP_GUE_OVER_IPV4 : HF_ENCAP_GUE_OVER_IPV6,
			   &option);
}

/* Writes the other backend that the flow may belong to into the option. This is the slot's previous
 * backend or, if `backend` is a guess from before the slot changed, the slot's choice. Returns the
 * number of words written; 0: there is no other backend. */
HF_INLINE __u32 hf_name_other(struct hf_option *option, const struct hf_seen *s, __u16 backend)
{
	const struct hf_service *service = hf_service_of(s);
	const struct hf_slot *slot;
	const struct hf_backend *other;
	__u32 entropy;

	if (!service || !service->has_last_chance || s->flow_protocol != IPPROTO_TCP ||
	    (s->met != HF_MET_FLOW && s->met != HF_MET_ICMP))
		return 0;
	slot = hf_find_slot(service, s->chooser);
	if (!slot)
		return 0;
	other = hf_find_backend_for(service,
				    slot->backend == backend ? slot->previous : slot->backend);
	if (!other)
		return 0;
	entropy = (__u32)(s->digest >> 8) & other->entropy;
	option->word[0] = bpf_htonl(HF_ENVELOPE_VERSION << 24 | HF_ENVELOPE_LAST_CHANCE << 16 |
				    bpf_ntohs(other->gue_port));
	if (hf_is_over_ipv4(other->encapsulation)) {
		option->word[1] = other->source[0] | entropy;
		option->word[2] = other->address[0];
		return HF_LAST_CHANCE4_WORDS;
	}
	for (int i = 0; i < 4; i++) {
		option->word[1 + i] = other->source[i];
		option->word[5 + i] = other->address[i];
	}
	option->word[4] |= entropy;
	return HF_LAST_CHANCE6_WORDS;
}

/* Adds the question whether the backend has the flow's connection (claim.h) after the other
 * backend's name, which has `words` words. Returns the number of words added. 0: this node has no
 * key for tokens, or `to` is not known to understand questions. An old lbhost would not even read
 * the name then. */
HF_INLINE __u32 hf_put_question(struct hf_option *option, __u32 words, const struct hf_seen *s,
				const struct hf_backend *to)
{
	const struct hf_cluster *c = hf_members();
	__u64 token;

	if (!c || !c->hop_key_count || !to->answers || s->met == HF_MET_ICMP)
		return 0;
	token = hf_token(c->self, hf_token_window(), s->digest,
			 (struct hf_key){ c->hop_key[0].k0, c->hop_key[0].k1 });
	if (words == HF_LAST_CHANCE4_WORDS) {
		option->word[HF_LAST_CHANCE4_WORDS] = token;
		option->word[HF_LAST_CHANCE4_WORDS + 1] = token >> 32;
	} else {
		option->word[HF_LAST_CHANCE6_WORDS] = token;
		option->word[HF_LAST_CHANCE6_WORDS + 1] = token >> 32;
	}
	return HF_TOKEN_WORDS;
}

/* How many words of private data fit after a GUE header to the backend. */
HF_INLINE __u32 hf_room_for_option(const struct hf_backend *to, __u8 encapsulation, __u32 length)
{
	__u32 key = to->nexthop, taken = length + hf_outer_length(encapsulation);
	const struct hf_nexthop *nexthop = bpf_map_lookup_elem(&nexthops, &key);

	return nexthop && nexthop->mtu > taken ? (nexthop->mtu - taken) / 4 : 0;
}

/* Writes as much into the option as fits into `room` words: the other backend's name and the
 * question, the name alone, or nothing. Returns the number of words written. */
HF_INLINE __u32 hf_put_last_chance(struct hf_option *option, const struct hf_seen *s,
				   const struct hf_backend *to, __u16 id, __u32 room)
{
	__u32 name = hf_name_other(option, s, id), question;

	if (!name || name > room)
		return 0;
	hf_count(HF_COUNT_LAST_CHANCES);
	question = hf_put_question(option, name, s, to);
	if (!question || name + question > room)
		return name;
	option->word[0] = (option->word[0] & bpf_htonl(0xff00ffff)) |
			  bpf_htonl(HF_ENVELOPE_LAST_CHANCE_ASKING << 16);
	return name + question;
}

HF_INLINE void hf_account_unknown(const struct hf_seen *s, const struct hf_service *service,
				  __u16 backend)
{
	const struct hf_flow f = { .packet = &s->packet };

	if (!s->returned)
		hf_account_to(&service_traffic, service->id, &f);
	hf_account_to(&backend_traffic, backend, &f);
	if (s->met == HF_MET_FIRST_FRAGMENT)
		hf_note_datagram(s->datagram, backend, 0);
	if (s->met == HF_MET_ICMP)
		hf_count(HF_COUNT_ICMP_ERRORS);
}

HF_INLINE struct hf_outcome hf_send_to_backend(struct xdp_md *ctx, const struct hf_seen *s,
					       const struct hf_errand *to)
{
	struct hf_inner inner = hf_inner_of(&s->packet, s->digest);
	const struct hf_backend *backend = hf_find_backend(to->backend);
	const struct hf_service *service = hf_service_of(s);
	struct hf_option option = {};
	__u8 encapsulation, gue;

	if (!backend)
		return s->met == HF_MET_FLOW && service ? hf_refuse_flow(service)
							: hf_drop(HF_COUNT_DROP_NO_BACKEND);
	if (service)
		hf_account_unknown(s, service, to->backend);
	encapsulation = backend->encapsulation;
	inner.ttl = to->ttl;
	if (to->is_guess) {
		/* IPIP has no room for an option, but lbhost understands GUE, too. */
		gue = hf_is_over_ipv4(encapsulation) ? HF_ENCAP_GUE_OVER_IPV4
						     : HF_ENCAP_GUE_OVER_IPV6;
		inner.option_words =
			hf_put_last_chance(&option, s, backend, to->backend,
					   hf_room_for_option(backend, gue, inner.length));
		if (inner.option_words)
			encapsulation = gue;
	}
	return hf_transmit(ctx, &inner, backend, encapsulation, &option);
}

/* If this returns HF_IS_TOO_BIG, the packet is unchanged. */
HF_INLINE struct hf_outcome hf_run_errand(struct xdp_md *ctx, const struct hf_cluster *c,
					  const struct hf_seen *s, const struct hf_errand *to)
{
	return to->peer && c ? hf_send_to_peer(ctx, c, s, to->peer)
			     : hf_send_to_backend(ctx, s, to);
}

#endif
