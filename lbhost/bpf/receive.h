/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/* The backend's slow path for incoming packets: parses and checks a tunnel packet, and then
 * decapsulates it, returns it to the node, or forwards it to another backend. */
#ifndef HF_LBHOST_BPF_RECEIVE_H
#define HF_LBHOST_BPF_RECEIVE_H

#include "lbhost/bpf/cookie.h"
#include "lbhost/bpf/fragments.h"
#include "lbhost/bpf/last_chance.h"
#include "lbhost/bpf/returns.h"

/* Handles a node's GUE option: looks for the packet's connection and, if it is here and the node
 * has asked, queues a claim that tells the node so (claim.h). Returns an enum hf_conn_presence;
 * without an option, HF_CONN_UNCLAIMABLE. */
HF_INLINE int hf_handle_gue_option(hf_context *ctx, const struct hf_tunnel *t,
				   const struct hf_tunnel_offsets *at, enum hf_option_kind option,
				   const struct hf_new_tunnel *new_tunnel)
{
	struct hf_host_claim *claim;
	int presence;

	if (option == HF_OPTION_NONE || !(claim = hf_current_claim()))
		return HF_CONN_UNCLAIMABLE;
	claim->node = hf_host_address(t->outer.source, t->outer.family);
	claim->own = hf_host_address(t->outer.destination, t->outer.family);
	claim->token[0] = new_tunnel->token.word[0];
	claim->token[1] = new_tunnel->token.word[1];
	claim->port = t->outer.destination_port;
	/* The node has not requested a claim (a report of a connection). Send one anyway: it shows
	 * the node that this host understands such requests. */
	if (!new_tunnel->request_kind)
		hf_enqueue_claim(claim);
	presence = hf_check_inner_connection(ctx, at);
	if (presence == HF_CONN_NOT_A_FLOW)
		return hf_check_quoted_connection(ctx, at);
	if (new_tunnel->request_kind && presence == HF_CONN_ESTABLISHED)
		hf_enqueue_claim(claim);
	return presence;
}

/* Addresses the new tunnel to the node that the packet came from. */
HF_INLINE void hf_reverse_tunnel(const struct hf_tunnel *t, struct hf_new_tunnel *new_tunnel)
{
	new_tunnel->is_ipv4 = t->outer.family == 4;
	__builtin_memcpy(new_tunnel->to.source, t->outer.destination,
			 sizeof(new_tunnel->to.source));
	__builtin_memcpy(new_tunnel->to.address, t->outer.source, sizeof(new_tunnel->to.address));
}

HF_INLINE bool hf_lacks_connection(hf_context *ctx, const struct hf_tunnel_offsets *at)
{
	const int presence = hf_check_inner_connection(ctx, at);

	if (presence == HF_CONN_NOT_A_FLOW)
		return hf_check_quoted_connection(ctx, at) == HF_CONN_ABSENT;
	return hf_should_return_datagram(ctx, at, presence == HF_CONN_ABSENT);
}

HF_INLINE int hf_return_unknown_packet(hf_context *ctx, const struct hf_tunnel *t)
{
	hf_count(HF_HOST_RETURNED);
	return hf_return_to_node(ctx, &t->outer);
}

/* Whether the tunnel looks like one from lbnode, rather than from a Linux tunnel device. Linux
 * increments the IPv4 id, and in IPv6 adds the encapsulation limit option (RFC 2473 section 4.1.1);
 * lbnode does neither. */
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

/* Handles a node's tunnel packet that is not for a VIP. IPIP passes, since it may belong to an
 * overlay network. GUE on this port can only be Holdfast's, and is dropped. */
HF_INLINE int hf_handle_non_vip(const struct hf_tunnel *t, enum hf_inner_target target)
{
	if (target == HF_TARGET_UNREADABLE)
		return hf_drop(HF_HOST_DROP_MALFORMED);
	if (t->is_gue)
		return hf_drop(HF_HOST_DROP_VIP);
	hf_count(HF_HOST_OTHER_TUNNELS);
	return XDP_PASS;
}

/* Handles a tunnel packet whose sender is not a node. It passes only if it is certainly not for a
 * VIP, so that the kernel's own IPIP can't be used to reach a VIP. */
HF_INLINE int hf_handle_foreign_tunnel(hf_context *ctx, const struct hf_tunnel *t,
				       enum hf_tunnel_match match)
{
	const int target = match == HF_MATCH_MALFORMED ? HF_TARGET_UNREADABLE
						       : hf_classify_target(ctx, t, true);

	if (target == HF_TARGET_OTHER ||
	    (target == HF_TARGET_UNREADABLE && t->outer.protocol == IPPROTO_UDP))
		return XDP_PASS;
	return hf_drop(HF_HOST_DROP_SOURCE);
}

/* Handles the inner packet, once the outer headers are known to be good. */
HF_INLINE int hf_handle_inner(hf_context *ctx, const struct hf_tunnel *t)
{
	struct hf_tunnel_offsets at = hf_get_tunnel_offsets(t);
	struct hf_new_tunnel *new_tunnel = NULL;
	enum hf_option_kind option = HF_OPTION_NONE;
	int return_mode = hf_read_return_mode(ctx, &at, t->outer.family), result, presence;

	if (return_mode == HF_RETURN_PROBE)
		return hf_return_probe_reply(ctx, &t->outer);
	result = hf_classify_target(ctx, t, false);
	/* A node that has lost track of a connection tries one backend after another, and relies on
	 * getting the packet back. It also tries hosts that have left the pool and no longer have
	 * this VIP, so return the packet even then. */
	if (result == HF_TARGET_OTHER && return_mode == HF_RETURN_IF_UNKNOWN &&
	    hf_is_node_tunnel(ctx, t) && hf_lacks_connection(ctx, &at))
		return hf_return_unknown_packet(ctx, t);
	if (result != HF_TARGET_VIP)
		return hf_handle_non_vip(t, result);
	result = hf_check_inner(ctx, &at);
	if (result != HF_HOST_NO_DROP)
		return hf_drop(result);
	if (return_mode == HF_RETURN_IF_UNKNOWN && hf_lacks_connection(ctx, &at))
		return hf_return_unknown_packet(ctx, t);
	if (t->option_words && (new_tunnel = hf_zeroed_new_tunnel()))
		option = hf_parse_gue_option(ctx, t, new_tunnel);
	presence = hf_handle_gue_option(ctx, t, &at, option, new_tunnel);
	if (option == HF_OPTION_LAST_CHANCE && presence == HF_CONN_ABSENT)
		return hf_forward_last_chance(ctx, &at, new_tunnel);
	if (option == HF_OPTION_COOKIE && presence == HF_CONN_ABSENT) {
		hf_reverse_tunnel(t, new_tunnel);
		return hf_return_cookie_packet(ctx, &at, new_tunnel);
	}
	if (cookie.bits)
		hf_subtract_cookie(ctx, &at);
	return hf_strip_tunnel(ctx, t);
}

/* Passes a packet that is not in a tunnel to the host. If cookies are on, this host adds one to the
 * TCP timestamps of all connections to a VIP (cookie.h), so the cookie must be subtracted from this
 * packet's echo, too. */
HF_INLINE int hf_handle_untunnelled(hf_context *ctx, const struct hf_packet *p)
{
	const struct hf_tunnel_offsets at = {
		.inner = p->l2_length,
		.end = p->l2_length + p->length,
		.inner_protocol = p->family == 4 ? IPPROTO_IPIP : IPPROTO_IPV6,
	};

	if (cookie.bits && p->protocol == IPPROTO_TCP)
		hf_subtract_cookie(ctx, &at);
	return XDP_PASS;
}

/* Parses the outer headers, and returns an enum hf_parsed. Not static, so that the verifier checks
 * the caller's remaining code once, and not for each form that the headers can have. */
__attribute__((noinline)) int hf_parse_outer(hf_context *ctx, struct hf_packet *outer)
{
	return outer ? hf_parse_frame(ctx, outer) : HF_PARSED_NOT_IP;
}

/* Handles any incoming packet that the fast path has left. Returns XDP's verdict, even in tc. */
HF_INLINE int hf_run_slow_path(hf_context *ctx)
{
	struct hf_tunnel t = { .is_gue = false };
	enum hf_parsed parsed = hf_parse_outer(ctx, &t.outer);
	void *data = (void *)(long)ctx->data, *end = (void *)(long)ctx->data_end;
	enum hf_tunnel_match match = hf_match_tunnel(&t, parsed, data, end);

	if (match == HF_MATCH_NO_TUNNEL && parsed == HF_PARSED_FLOW)
		return hf_handle_untunnelled(ctx, &t.outer);
	if (match == HF_MATCH_NO_TUNNEL || !hf_has_local_destination(&t.outer))
		return XDP_PASS;
	if (!hf_is_allowed(HF_HOST_NODE, t.outer.source, t.outer.family))
		return hf_handle_foreign_tunnel(ctx, &t, match);
	if (match == HF_MATCH_FRAGMENT)
		return hf_classify_target(ctx, &t, false) == HF_TARGET_OTHER
			       ? hf_handle_non_vip(&t, HF_TARGET_OTHER)
			       : hf_drop(HF_HOST_DROP_FRAGMENT);
	return match == HF_MATCH_TUNNEL ? hf_handle_inner(ctx, &t)
					: hf_drop(HF_HOST_DROP_MALFORMED);
}

#endif
