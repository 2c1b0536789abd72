/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * The last chance, a form of daisy chaining: if the node has only guessed a packet's backend, the
 * GUE header's private data (the option) carries the address of a second one. The first backend's
 * agent, lbhost, forwards the packet there if it has no socket for it (lib/packet/envelope.h). The
 * option is:
 *
 *	version, kind, the second backend's GUE port   1 word
 *	outer source for the second tunnel             1 word, or 4 for IPv6
 *	the second backend's address                   1 word, or 4 for IPv6
 *	optionally a token                             2 words
 *
 * The token requests a claim: the backend that has the connection reports so to this node.
 *
 * Start with hf_put_last_chance(). This folder and flows/claims.c serve backends whose returned
 * packets (returned.h) do not reach the node.
 */
#ifndef HF_LBNODE_BPF_LAST_CHANCE_H
#define HF_LBNODE_BPF_LAST_CHANCE_H

#include "lbnode/bpf/hot/classify.h"

/* Writes the second backend into the option. The flow's slot (Maglev table entry) has a current
 * backend, its choice (slot->backend), and a previous one. The second backend is the previous one
 * if `backend` is the choice, or else the choice. Returns the number of words written, or 0 if
 * there is no second backend. */
HF_INLINE __u32 hf_put_second_backend(struct hf_gue_option *option,
				      const struct hf_packet_meta *meta, __u16 backend)
{
	const struct hf_service *service = hf_service_of(meta);
	const struct hf_slot *slot;
	const struct hf_backend *other;
	__u32 entropy;

	if (!service || !service->has_last_chance || meta->flow_protocol != IPPROTO_TCP ||
	    (meta->kind != HF_KIND_WHOLE && meta->kind != HF_KIND_ICMP_ERROR))
		return 0;
	slot = hf_find_slot(service, meta->slot_hash);
	if (!slot)
		return 0;
	other = hf_find_pool_backend(service,
				     slot->backend == backend ? slot->previous : slot->backend);
	if (!other || hf_is_direct(other->encapsulation))
		return 0;
	/* If backends have already returned the packet, a second backend is useless in two cases.
	 * If it returns packets, it has been tried. And if the slot has been stable for a while,
	 * all its connections without a flow table entry are on its choice (`home` equals
	 * `backend`). */
	if (meta->was_returned &&
	    (other->return_support ||
	     (slot->home == slot->backend && !(slot->flags & ~HF_SLOT_UDP_EXCEPTIONS))))
		return 0;
	entropy = (__u32)(meta->flow_hash >> 8) & other->entropy_mask;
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

/* Appends a token that requests a claim (claim.h). The option already has `words` words. Returns
 * the number of words added. Returns 0 if this node has no key for tokens, or if `to` has not yet
 * announced that it sends claims. */
HF_INLINE __u32 hf_put_claim_token(struct hf_gue_option *option, __u32 words,
				   const struct hf_packet_meta *meta, const struct hf_backend *to)
{
	const struct hf_cluster *c = hf_active_cluster();
	__u64 token;

	if (!c || !c->hop_key_count || !to->supports_claims || meta->kind == HF_KIND_ICMP_ERROR)
		return 0;
	token = hf_token_make(c->self, hf_token_window(), meta->flow_hash,
			      (struct hf_sip_key){ c->hop_key[0].k0, c->hop_key[0].k1 });
	/* The two branches give the verifier constant indexes. */
	if (words == HF_LAST_CHANCE4_WORDS) {
		option->word[HF_LAST_CHANCE4_WORDS] = token;
		option->word[HF_LAST_CHANCE4_WORDS + 1] = token >> 32;
	} else {
		option->word[HF_LAST_CHANCE6_WORDS] = token;
		option->word[HF_LAST_CHANCE6_WORDS + 1] = token >> 32;
	}
	return HF_TOKEN_WORDS;
}

/* Returns how many 32-bit words of option fit the MTU, if a packet of `length` bytes goes to `to`
 * in GUE. */
HF_INLINE __u32 hf_max_option_words(const struct hf_backend *to, __u32 length)
{
	__u32 key = to->nexthop, used = length + hf_outer_length(hf_as_gue(to->encapsulation));
	const struct hf_nexthop *nexthop = bpf_map_lookup_elem(&nexthops, &key);

	return nexthop && nexthop->mtu > used ? (nexthop->mtu - used) / 4 : 0;
}

/* Writes as much into the option as fits: the second backend and the token, the second backend
 * alone, or nothing. `to` is the first backend, and `id` is its id. Returns the number of words
 * written. */
HF_INLINE __u32 hf_put_last_chance(struct hf_gue_option *option, const struct hf_packet_meta *meta,
				   const struct hf_backend *to, __u16 id)
{
	const __u32 capacity = hf_max_option_words(to, meta->packet.length);
	__u32 backend_words = hf_put_second_backend(option, meta, id), token_words;

	if (!backend_words || backend_words > capacity || hf_is_direct(to->encapsulation))
		return 0;
	hf_count(HF_COUNT_LAST_CHANCES);
	token_words = hf_put_claim_token(option, backend_words, meta, to);
	if (!token_words || backend_words + token_words > capacity)
		return backend_words;
	/* Change the option's kind, in the second byte, to the one with a token. */
	option->word[0] = (option->word[0] & bpf_htonl(0xff00ffff)) |
			  bpf_htonl(HF_ENVELOPE_LAST_CHANCE_QUERY << 16);
	return backend_words + token_words;
}

#endif
