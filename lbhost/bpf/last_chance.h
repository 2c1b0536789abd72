/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * The last chance for a packet whose flow no node knew. The node has sent it here because this
 * backend is its slot's choice. The envelope names the slot's previous backend
 * (lib/packet/envelope.h). If this host has no socket for the packet, it forwards the packet to
 * that backend, in a new tunnel. The previous backend passes every such packet to its own kernel.
 * So the connection survives if it is there, and else that host answers with a reset. (Beamer, NSDI
 * 2018, and GLB do the same with each packet.)
 *
 * If the envelope asks for it, the backend that has the connection also sends a claim to the node
 * (claim.h).
 */
#ifndef HF_LBHOST_BPF_LAST_CHANCE_H
#define HF_LBHOST_BPF_LAST_CHANCE_H

#include "lbhost/bpf/claim.h"
#include "lbhost/bpf/conntrack.h"
#include "lbhost/bpf/ports.h"
#include "lbhost/bpf/socket.h"
#include "lib/packet/icmp.h"
#include "lib/packet/tunnel.h"

/* Whether the packet is the ACK for a SYN cookie, of a listener, TPROXY or SYN proxy. It opens a
 * connection, which has no socket of its own yet. */
HF_INLINE bool hf_takes_cookie(hf_context *ctx, const struct hf_packet *p)
{
	void *data = (void *)(long)ctx->data, *end = (void *)(long)ctx->data_end;
	const struct tcphdr *at = hf_bytes_at(hf_l4_header(p, data), sizeof(*at), end);
	struct tcphdr copy, *tcp = &copy;
	void *ip;

	if (!has_syn_cookies || !at)
		return false;
	copy = *at;
	copy.dest = p->destination_port; /* the service's, which the cookie was made with */
	if (p->family == 4) {
		ip = hf_bytes_at(hf_l3_header(p, data), sizeof(struct iphdr), end);
		return ip && bpf_tcp_raw_check_syncookie_ipv4(ip, tcp) == 0;
	}
	ip = hf_bytes_at(hf_l3_header(p, data), sizeof(struct ipv6hdr), end);
	return ip && bpf_tcp_raw_check_syncookie_ipv6(ip, tcp) == 0;
}

/* What this host knows of a packet's connection. */
enum hf_seen {
	HF_SEEN_NOTHING,
	HF_SEEN_BEGINNING,  /* being opened, or closed already; or not TCP */
	HF_SEEN_CONNECTION, /* established on this host */
	HF_SEEN_OTHER,	    /* not a packet of a flow, but perhaps an ICMP error about one */
};

/* After the handshake, and before TIME_WAIT. */
#define HF_LIVING_STATES                                                                 \
	(1U << BPF_TCP_ESTABLISHED | 1U << BPF_TCP_FIN_WAIT1 | 1U << BPF_TCP_FIN_WAIT2 | \
	 1U << BPF_TCP_CLOSE_WAIT | 1U << BPF_TCP_LAST_ACK | 1U << BPF_TCP_CLOSING)

/* NULL: `p` has no l4_offset, because only its ports are known. */
HF_INLINE const struct tcphdr *hf_find_tcp_header(hf_context *ctx, const struct hf_packet *p)
{
	void *data = (void *)(long)ctx->data, *end = (void *)(long)ctx->data_end;

	return p->l4_offset ? hf_bytes_at(hf_l4_header(p, data), sizeof(struct tcphdr), end) : NULL;
}

/* Returns an enum hf_seen. Not static, so that its stack frame does not add to that of
 * hf_see_translated(). */
__attribute__((noinline)) int hf_see(hf_context *ctx, const struct hf_packet *p, __u64 netns)
{
	struct bpf_sock *sk = p ? hf_find_socket(ctx, p, netns) : NULL;
	enum hf_seen seen = HF_SEEN_NOTHING;
	const struct tcphdr *tcp;

	if (!sk)
		return seen;
	tcp = hf_find_tcp_header(ctx, p);
	if (sk->state != BPF_TCP_LISTEN && (!tcp || hf_fits_socket(sk, tcp)))
		seen = HF_LIVING_STATES >> (sk->state & 31) & 1 ? HF_SEEN_CONNECTION
								: HF_SEEN_BEGINNING;
	bpf_sk_release(sk);
	return seen;
}

/* The same behind NAT. Not static, so that it has a stack frame of its own. */
__attribute__((noinline)) int hf_see_translated(hf_context *ctx, const struct hf_packet *p)
{
	struct nf_conn *ct = p ? hf_find_translation(ctx, HF_HOOK_IS_TC, p) : NULL;
	struct hf_tracked tracked;
	const struct tcphdr *tcp;
	struct hf_tcp_end end;

	if (!ct)
		return HF_SEEN_NOTHING;
	tracked = hf_read_tracked(ct);
	bpf_ct_release(ct);
	end = hf_tracked_end(&tracked);
	tcp = hf_find_tcp_header(ctx, p);
	if (tcp ? !hf_segment_fits(&end, hf_numbers_of(tcp)) : !hf_takes_errors(end.phase))
		return HF_SEEN_NOTHING;
	return end.phase == HF_TCP_OPEN ? HF_SEEN_CONNECTION : HF_SEEN_BEGINNING;
}

/* The flow that a claim is about: the connection's ports and addresses. */
HF_INLINE void hf_note_flow(struct hf_host_claim *claim, const struct hf_packet *inner)
{
	claim->family = inner->family;
	claim->source_port = inner->source_port;
	claim->destination_port = inner->destination_port;
	__builtin_memcpy(claim->source, inner->source, sizeof(claim->source));
	__builtin_memcpy(claim->destination, inner->destination, sizeof(claim->destination));
}

/* Looks in all namespaces that services live in, and behind NAT. Returns an enum hf_seen. Not
 * static, so that the verifier checks it once, and not for each form that headers can have. */
__attribute__((noinline)) int hf_see_anywhere(hf_context *ctx, const struct hf_packet *p)
{
	enum hf_seen seen = HF_SEEN_NOTHING;
	__u64 netns;

	if (!p)
		return seen;
	for (__u32 i = 0; i <= HF_HOST_NAMESPACES_MAX && seen == HF_SEEN_NOTHING; i++)
		if (hf_get_namespace(i, &netns))
			seen = hf_see(ctx, p, netns);
	return seen == HF_SEEN_NOTHING ? hf_see_translated(ctx, p) : (int)seen;
}

/* Looks for the connection that an ICMP error quotes, since only the host with that connection can
 * use the error. Returns an enum hf_seen. */
__attribute__((noinline)) int hf_look_for_quoted(hf_context *ctx, const struct hf_tunnel_at *at)
{
	void *data = (void *)(long)ctx->data, *end = (void *)(long)ctx->data_end;
	struct hf_packet inner = { .l4_offset = 0 }, quoted = { .l4_offset = 0 };
	const struct hf_icmp *icmp;

	/* Two more walks of extension headers follow, and offsets must stay within 64 KB. */
	if (!at || at->inner > HF_INNER_OFFSET_MAX / 16 ||
	    hf_parse_inner(ctx, at, &inner) != HF_PARSED_OTHER || !hf_is_icmp(&inner))
		return HF_SEEN_BEGINNING;
	icmp = hf_bytes_at(hf_l4_header(&inner, data), sizeof(*icmp), end);
	if (!icmp || hf_icmp_classify(inner.family, icmp) != HF_ICMP_IS_ERROR ||
	    hf_parse_quoted(&inner, data, end, &quoted) != HF_PARSED_FLOW ||
	    quoted.protocol != IPPROTO_TCP)
		return HF_SEEN_BEGINNING;
	hf_reverse_tuple(&quoted);
	hf_enter_port(&quoted);
	quoted.l4_offset = 0; /* the error may quote no more of the header than the ports */
	return hf_see_anywhere(ctx, &quoted) == HF_SEEN_NOTHING ? HF_SEEN_NOTHING
								: HF_SEEN_BEGINNING;
}

/* Looks for the connection of the inner packet, and notes its flow in the current claim. Returns an
 * enum hf_seen. Not static, so that the verifier checks it separately. */
__attribute__((noinline)) int hf_find_connection(hf_context *ctx, const struct hf_tunnel_at *at)
{
	struct hf_host_claim *claim = hf_claim_in_hand();
	struct hf_packet inner = { .l4_offset = 0 };
	enum hf_parsed parsed;
	enum hf_seen seen;

	if (!at || !claim || at->inner > HF_INNER_OFFSET_MAX)
		return HF_SEEN_BEGINNING;
	parsed = hf_parse_inner_segment(ctx, at, &inner);
	if (parsed == HF_PARSED_OTHER)
		return HF_SEEN_OTHER;
	if (parsed != HF_PARSED_FLOW || inner.protocol != IPPROTO_TCP ||
	    (inner.tcp_flags & HF_TCP_SYN))
		return HF_SEEN_BEGINNING;
	hf_note_flow(claim, &inner);
	hf_enter_port(&inner);
	seen = hf_see_anywhere(ctx, &inner);
	if (seen == HF_SEEN_NOTHING && hf_takes_cookie(ctx, &inner))
		return HF_SEEN_BEGINNING;
	/* A reset ends the connection. */
	return seen == HF_SEEN_CONNECTION && inner.tcp_flags & HF_TCP_RST ? HF_SEEN_BEGINNING
									  : seen;
}

/* How a packet is forwarded: the headers of the new tunnel. Its source is the node's address in the
 * family of the other backend's. */
struct hf_onward {
	struct hf_last_chance6 to; /* IPv4 addresses: in the first words */
	struct hf_token token;	   /* if the node asks */
	bool is_ipv4;
	__u8 asks; /* enum hf_envelope_kind of the question; 0: the node does not ask */
	__be16 source_port;
};

/* Of the current packet. It is too large for the stack. */
HF_MAP(PERCPU_ARRAY, struct hf_onward, 1) onward_in_hand SEC(".maps");

HF_INLINE struct hf_onward *hf_clear_onward(void)
{
	__u32 zero = 0;
	struct hf_onward *onward = bpf_map_lookup_elem(&onward_in_hand, &zero);

	if (onward)
		__builtin_memset(onward, 0, sizeof(*onward));
	return onward;
}

/* What the option after a GUE header says. */
enum hf_option_says {
	HF_OPTION_NOTHING, /* or nothing that this version understands */
	HF_OPTION_ASKS,	   /* asks whether the connection is here */
	HF_OPTION_NAMES,   /* names another backend, and may ask, too */
	HF_OPTION_COOKIE,  /* says that the packet's cookie names this backend, and asks */
};

/* Reads the token, which follows the other backend's address. */
HF_INLINE bool hf_read_token(struct hf_onward *onward, const void *at, void *end)
{
	const struct hf_token *token = hf_bytes_at(at, sizeof(*token), end);

	if (!token)
		return false;
	onward->token = *token;
	onward->asks = HF_ENVELOPE_QUERY;
	return true;
}

HF_INLINE enum hf_option_says hf_read_name(const struct hf_tunnel *t, void *option, void *end,
					   struct hf_onward *onward, __u8 kind)
{
	const struct hf_last_chance4 *to4;
	const struct hf_last_chance6 *to6;
	__u32 words = t->option_words;
	bool good = true;

	if (kind == HF_ENVELOPE_LAST_CHANCE_QUERY)
		words -= HF_TOKEN_WORDS;
	onward->is_ipv4 = words == HF_LAST_CHANCE4_WORDS;
	if (onward->is_ipv4) {
		to4 = hf_bytes_at(option, sizeof(*to4), end);
		if (!to4)
			return HF_OPTION_NOTHING;
		onward->to.port = to4->port;
		onward->to.source[0] = to4->source;
		onward->to.address[0] = to4->address;
		if (kind == HF_ENVELOPE_LAST_CHANCE_QUERY)
			good = hf_read_token(onward, option + sizeof(*to4), end);
	} else {
		to6 = hf_bytes_at(option, sizeof(*to6), end);
		if (words != HF_LAST_CHANCE6_WORDS || !to6)
			return HF_OPTION_NOTHING;
		onward->to = *to6;
		if (kind == HF_ENVELOPE_LAST_CHANCE_QUERY)
			good = hf_read_token(onward, option + sizeof(*to6), end);
	}
	return good ? HF_OPTION_NAMES : HF_OPTION_NOTHING;
}

HF_INLINE enum hf_option_says hf_read_option(hf_context *ctx, const struct hf_tunnel *t,
					     struct hf_onward *onward)
{
	void *option = hf_l4_header(&t->outer, (void *)(long)ctx->data) + HF_GUE_BYTES;
	void *end = (void *)(long)ctx->data_end;
	/* The shortest option that is understood. */
	const struct hf_query_option *asking = hf_bytes_at(option, sizeof(*asking), end);

	if (!t->is_gue || !asking || asking->version != HF_ENVELOPE_VERSION ||
	    t->outer.length < t->outer_length)
		return HF_OPTION_NOTHING;
	onward->source_port = t->outer.source_port;
	switch (asking->kind) {
	case HF_ENVELOPE_QUERY:
	case HF_ENVELOPE_COOKIE:
		if (t->option_words != HF_QUERY_WORDS)
			return HF_OPTION_NOTHING;
		onward->token = asking->token;
		onward->asks = HF_ENVELOPE_QUERY;
		return asking->kind == HF_ENVELOPE_COOKIE ? HF_OPTION_COOKIE : HF_OPTION_ASKS;
	case HF_ENVELOPE_LAST_CHANCE:
	case HF_ENVELOPE_LAST_CHANCE_QUERY:
		return hf_read_name(t, option, end, onward, asking->kind);
	default:
		return HF_OPTION_NOTHING;
	}
}

/* Writes the question after the GUE header. The other backend answers it to the node or, if the
 * packet is returned, the node gets its own question back. */
HF_INLINE bool hf_write_question(void *start, void *end, const struct hf_onward *o)
{
	struct hf_query_option *asking = hf_bytes_at(start, sizeof(*asking), end);

	if (!asking)
		return false;
	asking->version = HF_ENVELOPE_VERSION;
	asking->kind = o->asks;
	asking->reserved = 0;
	asking->token = o->token;
	return true;
}

/* Writes the new tunnel's headers at `start`, in front of the inner packet. Returns false if there
 * is no room for them. That never happens, but the verifier wants the check. */
HF_INLINE bool hf_write_headers(void *start, void *end, const struct hf_tunnel_at *at,
				const struct hf_onward *o)
{
	const __u32 words = o->asks ? HF_QUERY_WORDS : 0, length = at->end - at->inner;
	const __u32 payload = HF_GUE_BYTES + words * 4 + length;
	struct hf_outer_header outer = {
		.flow_label = bpf_ntohs(o->source_port),
		.protocol = IPPROTO_UDP,
		.tos = at->tos,
	};
	struct udphdr *udp;
	void *ip;

	__builtin_memcpy(outer.source, o->to.source, sizeof(outer.source));
	__builtin_memcpy(outer.destination, o->to.address, sizeof(outer.destination));
	if (o->is_ipv4) {
		ip = hf_bytes_at(start, sizeof(struct iphdr) + HF_GUE_BYTES, end);
		if (!ip)
			return false;
		hf_write_ipv4(ip, &outer, sizeof(struct iphdr) + payload);
		udp = ip + sizeof(struct iphdr);
	} else {
		ip = hf_bytes_at(start, sizeof(struct ipv6hdr) + HF_GUE_BYTES, end);
		if (!ip)
			return false;
		hf_write_ipv6(ip, &outer, payload);
		udp = ip + sizeof(struct ipv6hdr);
	}
	udp->source = o->source_port;
	udp->dest = o->to.port;
	hf_write_gue(udp, words, length, at->protocol);
	return !o->asks || hf_write_question((void *)udp + HF_GUE_BYTES, end, o);
}

/* Replaces the tunnel's headers with those of a new one, which are never longer, and sends the
 * frame back the way it came. */
HF_INLINE bool hf_send_to_other(hf_context *ctx, const struct hf_tunnel_at *at,
				const struct hf_onward *o)
{
	const __u32 outer = (o->is_ipv4 ? sizeof(struct iphdr) : sizeof(struct ipv6hdr)) +
			    HF_GUE_BYTES + (o->asks ? sizeof(struct hf_query_option) : 0);
	const __u32 l2 = at->outer;

	return l2 <= HF_L2_LENGTH_MAX && at->inner <= HF_INNER_OFFSET_MAX &&
	       hf_move_l2(ctx, l2, (int)(at->inner - l2) - (int)outer,
			  o->is_ipv4 ? bpf_htons(ETH_P_IP) : bpf_htons(ETH_P_IPV6)) &&
	       hf_write_headers((void *)(long)ctx->data + l2, (void *)(long)ctx->data_end, at, o) &&
	       hf_swap_macs(ctx);
}

/* Forwards a packet without a socket on this host to the backend that its envelope names. Not
 * static, so that the verifier checks it separately, and it has a stack frame of its own. */
__attribute__((noinline)) int hf_try_other(hf_context *ctx, const struct hf_tunnel_at *at,
					   const struct hf_onward *onward)
{
	__u8 family;

	if (!at || !onward)
		return hf_drop(HF_HOST_DROP_INTERNAL);
	family = onward->is_ipv4 ? 4 : 6;
	if (!hf_is_allowed(HF_HOST_NODE, onward->to.source, family))
		return hf_drop(HF_HOST_DROP_SOURCE);
	if (!hf_is_host_address(onward->to.address, family) ||
	    (backends_are_named && !hf_is_allowed(HF_HOST_BACKEND, onward->to.address, family)))
		return hf_drop(HF_HOST_DROP_BACKEND);
	if (!hf_send_to_other(ctx, at, onward))
		return hf_drop(HF_HOST_DROP_INTERNAL);
	hf_count(HF_HOST_LAST_CHANCES);
	return XDP_TX;
}

/* Sends a packet back to the node, because its cookie names this host, but there is no socket for
 * it. Not static, as above. */
__attribute__((noinline)) int hf_return(hf_context *ctx, const struct hf_tunnel_at *at,
					struct hf_onward *onward)
{
	if (!at || !onward)
		return hf_drop(HF_HOST_DROP_INTERNAL);
	onward->asks = HF_ENVELOPE_RETURNED;
	onward->to.port = bpf_htons(HF_GUE_PORT);
	if (!hf_send_to_other(ctx, at, onward))
		return hf_drop(HF_HOST_DROP_INTERNAL);
	hf_count(HF_HOST_RETURNED);
	return XDP_TX;
}

#endif
