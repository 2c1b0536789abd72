/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/* Handles a packet on the backend: parses and checks it, and decapsulates or forwards it. */
#ifndef HF_LBHOST_BPF_RECEIVE_H
#define HF_LBHOST_BPF_RECEIVE_H

#include "lbhost/bpf/cookie.h"
#include "lbhost/bpf/fragments.h"
#include "lbhost/bpf/last_chance.h"
#include "lbhost/bpf/send_back.h"

/* Does what the envelope's option asks for. Returns the packet's enum hf_seen, or HF_SEEN_BEGINNING
 * if there is no option. */
HF_INLINE int hf_handle_gue_option(hf_context *ctx, const struct hf_tunnel *t,
				   const struct hf_tunnel_at *at, enum hf_option_says says,
				   const struct hf_onward *onward)
{
	struct hf_host_claim *claim;
	int seen;

	if (says == HF_OPTION_NOTHING || !(claim = hf_claim_in_hand()))
		return HF_SEEN_BEGINNING;
	claim->node = hf_host_address(t->outer.source, t->outer.family);
	claim->own = hf_host_address(t->outer.destination, t->outer.family);
	claim->token[0] = onward->token.word[0];
	claim->token[1] = onward->token.word[1];
	claim->port = t->outer.destination_port;
	/* The node did not ask. This claim tells it that it may. */
	if (!onward->asks)
		hf_claim(claim);
	seen = hf_find_connection(ctx, at);
	if (seen == HF_SEEN_OTHER)
		return hf_look_for_quoted(ctx, at);
	if (onward->asks && seen == HF_SEEN_CONNECTION)
		hf_claim(claim);
	return seen;
}

/* Addresses the new tunnel to the node that the packet came from. */
HF_INLINE void hf_turn_tunnel(const struct hf_tunnel *t, struct hf_onward *onward)
{
	onward->is_ipv4 = t->outer.family == 4;
	__builtin_memcpy(onward->to.source, t->outer.destination, sizeof(onward->to.source));
	__builtin_memcpy(onward->to.address, t->outer.source, sizeof(onward->to.address));
}

HF_INLINE bool hf_is_unknown_here(hf_context *ctx, const struct hf_tunnel_at *at)
{
	const int seen = hf_find_connection(ctx, at);

	if (seen == HF_SEEN_OTHER)
		return hf_look_for_quoted(ctx, at) == HF_SEEN_NOTHING;
	return hf_returns_datagram(ctx, at, seen == HF_SEEN_NOTHING);
}

HF_INLINE int hf_return_unknown(hf_context *ctx, const struct hf_tunnel *t)
{
	hf_count(HF_HOST_RETURNED);
	return hf_send_back(ctx, &t->outer);
}

/* Whether the outer header is as nodes write it. The kernel's own tunnels count IPv4's id up, and
 * give IPv6 an option that limits nesting (RFC 2473 section 4.1.1). */
HF_INLINE bool hf_is_node_tunnel(hf_context *ctx, const struct hf_tunnel *t)
{
	const struct iphdr *ip = hf_bytes_at(hf_l3_header(&t->outer, (void *)(long)ctx->data),
					     sizeof(*ip), (void *)(long)ctx->data_end);

	if (t->is_gue)
		return true;
	if (t->outer.family == 6)
		return t->outer.l4_offset == sizeof(struct ipv6hdr);
	return ip && !ip->id && ip->frag_off == bpf_htons(HF_IPV4_DF);
}

/* A node's IPIP may belong to an overlay network, but GUE on this port is Holdfast's. */
HF_INLINE int hf_leave_other(const struct hf_tunnel *t, enum hf_cargo cargo)
{
	if (cargo == HF_CARGO_UNREADABLE)
		return hf_drop(HF_HOST_DROP_MALFORMED);
	if (t->is_gue)
		return hf_drop(HF_HOST_DROP_VIP);
	hf_count(HF_HOST_OTHER_TUNNELS);
	return XDP_PASS;
}

/* Others' tunnels pass unless they are for a VIP. So that the kernel's own IPIP can't be used to
 * reach one, that must be certain. */
HF_INLINE int hf_take_from_stranger(hf_context *ctx, const struct hf_tunnel *t, enum hf_found found)
{
	const int cargo =
		found == HF_FOUND_MALFORMED ? HF_CARGO_UNREADABLE : hf_read_cargo(ctx, t, true);

	if (cargo == HF_CARGO_OTHER ||
	    (cargo == HF_CARGO_UNREADABLE && t->outer.protocol == IPPROTO_UDP))
		return XDP_PASS;
	return hf_drop(HF_HOST_DROP_SOURCE);
}

/* Handles the inner packet, once the outer headers are known to be good. */
HF_INLINE int hf_take_inner(hf_context *ctx, const struct hf_tunnel *t)
{
	struct hf_tunnel_at at = hf_locate_tunnel(t);
	struct hf_onward *onward = NULL;
	enum hf_option_says says = HF_OPTION_NOTHING;
	int when = hf_read_ttl(ctx, &at, t->outer.family), found, seen;

	if (when == HF_RETURN_PROBE)
		return hf_send_probe_back(ctx, &t->outer);
	found = hf_read_cargo(ctx, t, false);
	/* Nodes also search a host that has left their pool, and may have other VIPs by now. */
	if (found == HF_CARGO_OTHER && when == HF_RETURN_IF_UNKNOWN && hf_is_node_tunnel(ctx, t) &&
	    hf_is_unknown_here(ctx, &at))
		return hf_return_unknown(ctx, t);
	if (found != HF_CARGO_FOR_VIP)
		return hf_leave_other(t, found);
	found = hf_check_inner(ctx, &at);
	if (found != HF_HOST_GOOD)
		return hf_drop(found);
	if (when == HF_RETURN_IF_UNKNOWN && hf_is_unknown_here(ctx, &at))
		return hf_return_unknown(ctx, t);
	if (t->option_words && (onward = hf_clear_onward()))
		says = hf_read_option(ctx, t, onward);
	seen = hf_handle_gue_option(ctx, t, &at, says, onward);
	if (says == HF_OPTION_NAMES && seen == HF_SEEN_NOTHING)
		return hf_try_other(ctx, &at, onward);
	if (says == HF_OPTION_COOKIE && seen == HF_SEEN_NOTHING) {
		hf_turn_tunnel(t, onward);
		return hf_return(ctx, &at, onward);
	}
	if (cookie.bits)
		hf_take_cookie(ctx, &at);
	return hf_unwrap(ctx, t);
}

/* Handles a packet without a tunnel. If it is for a VIP, its connection has cookies all the
 * same. */
HF_INLINE int hf_take_plain(hf_context *ctx, const struct hf_packet *p)
{
	const struct hf_tunnel_at at = {
		.inner = p->l2_length,
		.end = p->l2_length + p->length,
		.protocol = p->family == 4 ? IPPROTO_IPIP : IPPROTO_IPV6,
	};

	if (cookie.bits && p->protocol == IPPROTO_TCP)
		hf_take_cookie(ctx, &at);
	return XDP_PASS;
}

/* Returns an enum hf_parsed. Not static, so that the verifier checks what follows once, and not for
 * each form that the headers can have. */
__attribute__((noinline)) int hf_parse_outer(hf_context *ctx, struct hf_packet *outer)
{
	return outer ? hf_parse_frame(ctx, outer) : HF_PARSED_NOT_IP;
}

/* Returns XDP's verdict, in tc too. */
HF_INLINE int hf_decapsulate(hf_context *ctx)
{
	struct hf_tunnel t = { .is_gue = false };
	enum hf_parsed parsed = hf_parse_outer(ctx, &t.outer);
	void *data = (void *)(long)ctx->data, *end = (void *)(long)ctx->data_end;
	enum hf_found found = hf_find_inner(&t, parsed, data, end);

	if (found == HF_FOUND_NONE && parsed == HF_PARSED_FLOW)
		return hf_take_plain(ctx, &t.outer);
	if (found == HF_FOUND_NONE || !hf_is_local(&t.outer))
		return XDP_PASS;
	if (!hf_is_allowed(HF_HOST_NODE, t.outer.source, t.outer.family))
		return hf_take_from_stranger(ctx, &t, found);
	if (found == HF_FOUND_FRAGMENT)
		return hf_read_cargo(ctx, &t, false) == HF_CARGO_OTHER
			       ? hf_leave_other(&t, HF_CARGO_OTHER)
			       : hf_drop(HF_HOST_DROP_FRAGMENT);
	return found == HF_FOUND_TUNNEL ? hf_take_inner(ctx, &t) : hf_drop(HF_HOST_DROP_MALFORMED);
}

#endif
