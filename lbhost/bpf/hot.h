/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * The hot path unwraps plain packets from the middle of this host's flows, and passes those without
 * a tunnel. It leaves all others, unchanged and not counted, to receive.h.
 *
 * Packets of a flow arrive in trains, and all look-ups have the same result for them. So each CPU
 * remembers the flows that it has unwrapped, until the next jiffy. A TCP packet is taken for the
 * same connection only if it begins exactly where the last one ended, since its client may have
 * opened another one from the same port. If this host has just ended it, its reset is right.
 */
#ifndef HF_LBHOST_BPF_HOT_H
#define HF_LBHOST_BPF_HOT_H

#include "lbhost/bpf/last_chance.h"
#include "lib/packet/plain.h"
#include "lib/packet/returns.h"

#define HF_TRAINS     512
#define HF_ADMISSIONS 64
#define HF_NOT_HOT    XDP_ABORTED /* in place of a verdict */

struct hf_train {
	__u64 outer[4], inner[4]; /* addresses */
	__u64 rest;		  /* ports, protocol, families, and whether the node asks */
	__u64 jiffy;		  /* of the look-ups; 0: they have failed */
	__u32 next;		  /* sequence number */
};

HF_MAP(PERCPU_ARRAY, struct hf_train, HF_TRAINS) trains SEC(".maps");

/* The same for what many flows share: a node may use this tunnel for this VIP. */
struct hf_admission {
	__u64 outer[4], vip[2];
	__u64 families;
	__u64 jiffy; /* as above */
};

HF_MAP(PERCPU_ARRAY, struct hf_admission, HF_ADMISSIONS) admissions SEC(".maps");

/* Global functions get these copies, so that the originals can stay in registers. The stack has no
 * room for them. */
struct hf_copies {
	struct hf_packet outer __attribute__((aligned(8))), inner __attribute__((aligned(8)));
};

HF_MAP(PERCPU_ARRAY, struct hf_copies, 1) copies SEC(".maps");

/* Parses the packet in a tunnel if its headers are plain, and nothing in it needs to be changed. */
HF_INLINE bool hf_parse_plain_inner(hf_context *ctx, const struct hf_tunnel *t,
				    struct hf_packet *inner)
{
	void *end = (void *)(long)ctx->data_end, *l3;
	const __u32 beyond = hf_bytes_beyond_data_end(ctx);
	enum hf_parsed parsed;

	inner->l2_length = t->outer.l2_length + t->outer_length;
	l3 = hf_l3_header(inner, (void *)(long)ctx->data);
	parsed = t->protocol == IPPROTO_IPIP ? hf_parse_plain_ipv4(inner, l3, end, beyond)
					     : hf_parse_plain_ipv6(inner, l3, end, beyond);
	return parsed == HF_PARSED_FLOW && t->outer_length + inner->length <= t->outer.length &&
	       !((t->outer.tos ^ inner->tos) & HF_ECN_MASK) &&
	       !(inner->tcp_flags & (HF_TCP_SYN | HF_TCP_FIN | HF_TCP_RST));
}

/* Stores the value, and returns the bits that this has changed. */
HF_INLINE __u64 hf_replace(__u64 *word, __u64 value)
{
	const __u64 changed = *word ^ value;

	*word = value;
	return changed;
}

HF_INLINE __u64 hf_replace_addresses(__u64 word[4], const struct hf_packet *p)
{
	if (p->family == 4)
		return hf_replace(&word[0], (__u64)p->source[0] << 32 | p->destination[0]);
	return hf_replace(&word[0], hf_get_word_pair(p->source)) |
	       hf_replace(&word[1], hf_get_word_pair(p->source + 2)) |
	       hf_replace(&word[2], hf_get_word_pair(p->destination)) |
	       hf_replace(&word[3], hf_get_word_pair(p->destination + 2));
}

/* Gives the entry to the packet's flow. Returns whether the packet continues its train. */
HF_INLINE bool hf_join_train(hf_context *ctx, struct hf_train *train, const struct hf_packet *outer,
			     const struct hf_packet *inner, bool asks)
{
	const struct tcphdr *tcp = hf_bytes_at(hf_l4_header(inner, (void *)(long)ctx->data),
					       sizeof(*tcp), (void *)(long)ctx->data_end);
	__u64 changed = hf_replace_addresses(train->outer, outer) |
			hf_replace_addresses(train->inner, inner) |
			hf_replace(&train->rest, (__u64)inner->ports << 32 | asks << 24 |
							 inner->protocol << 16 |
							 inner->family << 8 | outer->family) |
			hf_replace(&train->jiffy, bpf_jiffies64());

	if (asks && tcp) {
		changed |= train->next ^ bpf_ntohl(tcp->seq);
		train->next =
			bpf_ntohl(tcp->seq) + inner->length - inner->l4_offset - tcp->doff * 4;
	}
	return !changed;
}

/* Whether the tunnel leads from a node to this host, and carries a packet for a VIP. */
HF_INLINE bool hf_is_admitted(const struct hf_packet *outer, const struct hf_packet *inner)
{
	const __u32 sum = outer->source[0] + outer->source[3] +
			  31 * (inner->destination[0] + inner->destination[3]);
	const __u32 place = (sum * 0x9e3779b1U >> 24) % HF_ADMISSIONS;
	struct hf_admission *a = bpf_map_lookup_elem(&admissions, &place);
	__u64 changed;

	if (!a)
		return false;
	changed = hf_replace_addresses(a->outer, outer) |
		  hf_replace(&a->vip[0], hf_get_word_pair(inner->destination)) |
		  hf_replace(&a->vip[1], hf_get_word_pair(inner->destination + 2)) |
		  hf_replace(&a->families, inner->family << 8 | outer->family) |
		  hf_replace(&a->jiffy, bpf_jiffies64());
	if (!changed ||
	    (hf_is_local(outer) && hf_is_allowed(HF_HOST_NODE, outer->source, outer->family) &&
	     hf_carries_vip(outer, inner, false)))
		return true;
	a->jiffy = 0;
	return false;
}

/* Whether the packet comes from a client, by a node's tunnel, for a VIP. Not static, so that the
 * verifier checks it once. */
__attribute__((noinline)) int hf_is_ours(const struct hf_packet *outer,
					 const struct hf_packet *inner)
{
	return outer && inner && hf_is_admitted(outer, inner) &&
	       !hf_is_nested(inner, HF_PARSED_FLOW) && hf_is_from_a_client(inner);
}

HF_INLINE bool hf_is_known_here(hf_context *ctx, struct hf_packet *inner)
{
	const __be16 port = inner->destination_port;
	int seen;

	hf_enter_port(inner);
	seen = hf_see_anywhere(ctx, inner);
	inner->destination_port = port;
	return seen != HF_SEEN_NOTHING;
}

/* What a packet needs beyond its train's entry. */
struct hf_needs {
	bool look_ups, socket;
	__u32 watch; /* its tag, or 0 */
};

HF_INLINE bool hf_meet_needs(hf_context *ctx, const struct hf_packet *outer,
			     struct hf_packet *inner, struct hf_needs needs)
{
	if (needs.look_ups &&
	    (!hf_is_ours(outer, inner) || (needs.socket && !hf_is_known_here(ctx, inner))))
		return false;
	if (needs.watch)
		hf_note_client(ctx, inner, needs.watch);
	return true;
}

HF_INLINE bool hf_meet_needs_of_copies(hf_context *ctx, const struct hf_packet *outer,
				       const struct hf_packet *inner, struct hf_needs needs)
{
	struct hf_copies *c;

	if (!needs.look_ups && !needs.watch)
		return true;
	if (!(c = bpf_map_lookup_elem(&copies, &(__u32){ 0 })))
		return false;
	*c = (struct hf_copies){ *outer, *inner };
	return hf_meet_needs(ctx, &c->outer, &c->inner, needs);
}

/* Whether the tunnel only has to be removed from this packet. `is_ipv4`, a constant: both headers
 * are, so they fit into registers. */
HF_INLINE bool hf_accept_plain_inner(hf_context *ctx, const struct hf_tunnel *t, bool is_ipv4)
{
	struct hf_packet inner = { .l4_offset = 0 };
	struct hf_train *train;
	struct hf_needs needs;
	__u32 tag, place;
	bool asks, follows;

	if (t->option_words || !hf_parse_plain_inner(ctx, t, &inner))
		return false;
	asks = hf_has_return_ttl(hf_l3_header(&t->outer, (void *)(long)ctx->data), t->outer.family,
				 (void *)(long)ctx->data_end);
	if (asks && inner.protocol != IPPROTO_TCP)
		return false;
	tag = hf_watch_tag(inner.source, inner.source_port, inner.destination_port);
	place = (tag >> 1) % HF_TRAINS;
	if (!(train = bpf_map_lookup_elem(&trains, &place)))
		return false;
	follows = hf_join_train(ctx, train, &t->outer, &inner, asks);
	needs = (struct hf_needs){ .look_ups = !follows, .socket = asks };
	if (inner.protocol == IPPROTO_TCP && hf_may_be_news(tag, follows))
		needs.watch = tag;
	if (is_ipv4 ? hf_meet_needs_of_copies(ctx, &t->outer, &inner, needs)
		    : hf_meet_needs(ctx, &t->outer, &inner, needs))
		return true;
	train->jiffy = 0;
	return false;
}

/* Returns XDP's verdict, in tc too, or HF_NOT_HOT. Not static, so that it has a stack frame of its
 * own. */
__attribute__((noinline)) int hf_take_any_plain(hf_context *ctx)
{
	void *data = (void *)(long)ctx->data, *end = (void *)(long)ctx->data_end;
	struct hf_tunnel t = { .is_gue = false };
	enum hf_parsed parsed;
	enum hf_found found;

	parsed = hf_parse_plain(data, end, hf_bytes_beyond_data_end(ctx), &t.outer);
	if (parsed == HF_PARSED_MALFORMED)
		return HF_NOT_HOT;
	found = hf_find_inner(&t, parsed, data, end);
	if (found == HF_FOUND_NONE && parsed == HF_PARSED_FLOW)
		return XDP_PASS;
	if (found != HF_FOUND_TUNNEL || !hf_accept_plain_inner(ctx, &t, false))
		return HF_NOT_HOT;
	return hf_unwrap(ctx, &t);
}

/* The same for untagged IPv4 in IPv4, the commonest tunnel. It is faster, since all offsets are
 * constants. */
__attribute__((noinline)) int hf_take_plain_ipip(hf_context *ctx)
{
	void *data = (void *)(long)ctx->data, *end = (void *)(long)ctx->data_end;
	struct hf_tunnel t = { .outer.l2_length = ETH_HLEN,
			       .outer_length = sizeof(struct iphdr),
			       .protocol = IPPROTO_IPIP };

	if (hf_parse_plain_ipv4(&t.outer, data + ETH_HLEN, end, hf_bytes_beyond_data_end(ctx)) !=
		    HF_PARSED_OTHER ||
	    !hf_accept_plain_inner(ctx, &t, true))
		return HF_NOT_HOT;
	return hf_unwrap(ctx, &t);
}

HF_INLINE int hf_take_hot(hf_context *ctx)
{
	if (cookie.bits)
		return HF_NOT_HOT;
	switch (hf_peek_at_protocol((void *)(long)ctx->data, (void *)(long)ctx->data_end)) {
	case IPPROTO_IPIP:
		return hf_take_plain_ipip(ctx);
	case IPPROTO_TCP:
		return XDP_PASS;
	default:
		return hf_take_any_plain(ctx);
	}
}

#endif
