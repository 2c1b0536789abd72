/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Finds out whether this host has a packet's connection, and gives a packet whose flow no node knew
 * its last chance (daisy chaining). The node has sent the packet here because its Maglev table
 * chooses this backend for the packet's slot (bucket). The envelope, an option in the GUE header,
 * names the slot's previous backend (lib/packet/envelope.h). If this host has no socket for the
 * packet, it forwards the packet to that backend, in a new tunnel. The previous backend passes
 * every such packet to its own kernel. So the connection survives if it is there, and else that
 * host replies with a reset. (Beamer, NSDI 2018, and GLB do the same with each packet.)
 *
 * If the envelope requests it, the backend that has the connection also reports this to the node,
 * by a claim (claim.h).
 */
#ifndef HF_LBHOST_BPF_LAST_CHANCE_H
#define HF_LBHOST_BPF_LAST_CHANCE_H

#include "lbhost/bpf/claim.h"
#include "lbhost/bpf/conntrack.h"
#include "lbhost/bpf/port_mapping.h"
#include "lbhost/bpf/socket.h"
#include "lib/packet/icmp.h"
#include "lib/packet/tunnel.h"

/* Not static, so that the verifier checks it only once. */
__attribute__((noinline)) int hf_has_seen_syn(__u64 hash)
{
	const struct hf_syn_filter *filter = bpf_map_lookup_elem(&syn_filter, &(__u32){ 0 });

	return filter && hf_syn_filter_has(filter, hash, bpf_ktime_get_coarse_ns());
}

/* Whether the flow has a socket other than a listener. The kernel then checks no SYN cookie. Not
 * static, so that it has a stack frame of its own. */
__attribute__((noinline)) int hf_has_own_socket(hf_context *ctx, const struct hf_packet *p)
{
	struct bpf_sock *sk = p ? hf_find_socket(ctx, p, BPF_F_CURRENT_NETNS) : NULL;
	bool is_listener;

	if (!sk)
		return false;
	is_listener = sk->state == BPF_TCP_LISTEN;
	bpf_sk_release(sk);
	return !is_listener;
}

/* Whether the packet acknowledges a SYN cookie that a listener, TPROXY or a SYN proxy on this host
 * has sent. Such an ACK belongs here although its connection has no socket yet. */
HF_INLINE bool hf_is_syn_cookie_ack(hf_context *ctx, const struct hf_packet *p)
{
	void *data = (void *)(long)ctx->data, *end = (void *)(long)ctx->data_end;
	const struct tcphdr *header = hf_bytes_at(hf_l4_header(p, data), sizeof(*header), end);
	struct tcphdr copy, *tcp = &copy;
	void *ip;

	if (!has_syn_cookies || !header)
		return false;
	copy = *header;
	if (!hf_has_seen_syn(hf_syn_hash(p, bpf_ntohl(copy.seq) - 1)))
		return false;
	/* The SYN cookie was computed from the port that the service listens on, which may differ
	 * from the VIP's port in the packet. */
	copy.dest = p->destination_port;
	if (p->family == 4) {
		ip = hf_bytes_at(hf_l3_header(p, data), sizeof(struct iphdr), end);
		return ip && bpf_tcp_raw_check_syncookie_ipv4(ip, tcp) == 0;
	}
	ip = hf_bytes_at(hf_l3_header(p, data), sizeof(struct ipv6hdr), end);
	return ip && bpf_tcp_raw_check_syncookie_ipv6(ip, tcp) == 0;
}

/* What this host knows of a packet's connection. */
enum hf_conn_presence {
	HF_CONN_ABSENT,
	/* The host keeps the packet, but does not claim the connection (report it to the node): the
	 * connection is opening or closed, or the packet is not TCP. */
	HF_CONN_UNCLAIMABLE,
	HF_CONN_ESTABLISHED, /* established on this host */
	HF_CONN_NOT_A_FLOW,  /* not a packet of a flow, but perhaps an ICMP error about one */
};

/* The socket states after the handshake and before TIME_WAIT, as a bit mask. */
#define HF_ESTABLISHED_STATES                                                            \
	(1U << BPF_TCP_ESTABLISHED | 1U << BPF_TCP_FIN_WAIT1 | 1U << BPF_TCP_FIN_WAIT2 | \
	 1U << BPF_TCP_CLOSE_WAIT | 1U << BPF_TCP_LAST_ACK | 1U << BPF_TCP_CLOSING)

/* Returns the packet's TCP header, or NULL if `p` has no l4_offset because only its ports are
 * known. */
HF_INLINE const struct tcphdr *hf_find_tcp_header(hf_context *ctx, const struct hf_packet *p)
{
	void *data = (void *)(long)ctx->data, *end = (void *)(long)ctx->data_end;

	return p->l4_offset ? hf_bytes_at(hf_l4_header(p, data), sizeof(struct tcphdr), end) : NULL;
}

/* Looks for the packet's connection among the sockets of one network namespace. Returns an enum
 * hf_conn_presence. Not static, so that its stack frame does not add to that of
 * hf_check_conntrack(). */
__attribute__((noinline)) int hf_check_socket(hf_context *ctx, const struct hf_packet *p,
					      __u64 netns)
{
	struct bpf_sock *sk = p ? hf_find_socket(ctx, p, netns) : NULL;
	enum hf_conn_presence presence = HF_CONN_ABSENT;
	const struct tcphdr *tcp;

	if (!sk)
		return presence;
	tcp = hf_find_tcp_header(ctx, p);
	if (sk->state != BPF_TCP_LISTEN && (!tcp || hf_segment_matches_socket(sk, tcp)))
		presence = HF_ESTABLISHED_STATES >> (sk->state & 31) & 1 ? HF_CONN_ESTABLISHED
									 : HF_CONN_UNCLAIMABLE;
	bpf_sk_release(sk);
	return presence;
}

/* Looks for the packet's connection among the conntrack entries with NAT. Returns an enum
 * hf_conn_presence. Not static, so that it has a stack frame of its own. */
__attribute__((noinline)) int hf_check_conntrack(hf_context *ctx, const struct hf_packet *p)
{
	struct nf_conn *ct = p ? hf_lookup_nat_entry(ctx, HF_HOOK_IS_TC, p) : NULL;
	struct hf_ct_state ct_state;
	const struct tcphdr *tcp;
	struct hf_tcp_state state;

	if (!ct)
		return HF_CONN_ABSENT;
	ct_state = hf_read_ct_state(ct);
	bpf_ct_release(ct);
	state = hf_ct_to_tcp_state(&ct_state);
	tcp = hf_find_tcp_header(ctx, p);
	if (tcp ? !hf_segment_matches(&state, hf_read_tcp_numbers(tcp))
		: !hf_accepts_icmp_errors(state.phase))
		return HF_CONN_ABSENT;
	return state.phase == HF_TCP_OPEN ? HF_CONN_ESTABLISHED : HF_CONN_UNCLAIMABLE;
}

/* Copies the packet's addresses and ports into the claim, the message that tells a node that this
 * host has the connection. */
HF_INLINE void hf_set_claim_flow(struct hf_host_claim *claim, const struct hf_packet *inner)
{
	claim->family = inner->family;
	claim->source_port = inner->source_port;
	claim->destination_port = inner->destination_port;
	__builtin_memcpy(claim->source, inner->source, sizeof(claim->source));
	__builtin_memcpy(claim->destination, inner->destination, sizeof(claim->destination));
}

/* Looks for the packet's connection in all namespaces that services live in, and behind NAT.
 * Returns an enum hf_conn_presence. Not static, so that the verifier checks it once, and not for
 * each form that headers can have. */
__attribute__((noinline)) int hf_check_connection(hf_context *ctx, const struct hf_packet *p)
{
	enum hf_conn_presence presence = HF_CONN_ABSENT;
	__u64 netns;

	if (!p)
		return presence;
	for (__u32 i = 0; i <= HF_HOST_NAMESPACES_MAX && presence == HF_CONN_ABSENT; i++)
		if (hf_get_namespace(i, &netns))
			presence = hf_check_socket(ctx, p, netns);
	return presence == HF_CONN_ABSENT ? hf_check_conntrack(ctx, p) : (int)presence;
}

/* Looks for the connection that an ICMP error quotes, since only the host with that connection can
 * use the error. Returns an enum hf_conn_presence. */
__attribute__((noinline)) int hf_check_quoted_connection(hf_context *ctx,
							 const struct hf_tunnel_offsets *at)
{
	void *data = (void *)(long)ctx->data, *end = (void *)(long)ctx->data_end;
	struct hf_packet inner = { .l4_offset = 0 }, quoted = { .l4_offset = 0 };
	const struct hf_icmp *icmp;

	/* This limit on the offset is lower than elsewhere, because two more chains of IPv6
	 * extension headers may follow, and the verifier needs packet offsets to stay within 64
	 * KB. */
	if (!at || at->inner > HF_INNER_OFFSET_MAX / 16 ||
	    hf_parse_inner(ctx, at, &inner) != HF_PARSED_OTHER || !hf_is_icmp(&inner))
		return HF_CONN_UNCLAIMABLE;
	icmp = hf_bytes_at(hf_l4_header(&inner, data), sizeof(*icmp), end);
	if (!icmp || hf_icmp_classify(inner.family, icmp) != HF_ICMP_IS_ERROR ||
	    hf_parse_quoted(&inner, data, end, &quoted) != HF_PARSED_FLOW ||
	    quoted.protocol != IPPROTO_TCP)
		return HF_CONN_UNCLAIMABLE;
	hf_reverse_tuple(&quoted);
	hf_use_service_port(&quoted);
	quoted.l4_offset = 0; /* the error may quote no more of the header than the ports */
	return hf_check_connection(ctx, &quoted) == HF_CONN_ABSENT ? HF_CONN_ABSENT
								   : HF_CONN_UNCLAIMABLE;
}

/* Looks for the inner packet's connection on this host, and returns an enum hf_conn_presence. Also
 * stores the packet's flow in hf_current_claim(), in case the connection is to be reported to the
 * node. Not static, so that the verifier checks it separately. */
__attribute__((noinline)) int hf_check_inner_connection(hf_context *ctx,
							const struct hf_tunnel_offsets *at)
{
	struct hf_host_claim *claim = hf_current_claim();
	struct hf_packet inner = { .l4_offset = 0 };
	enum hf_parsed parsed;
	enum hf_conn_presence presence;

	if (!at || !claim || at->inner > HF_INNER_OFFSET_MAX)
		return HF_CONN_UNCLAIMABLE;
	parsed = hf_parse_inner_segment(ctx, at, &inner);
	if (parsed == HF_PARSED_OTHER)
		return HF_CONN_NOT_A_FLOW;
	if (parsed != HF_PARSED_FLOW || inner.protocol != IPPROTO_TCP ||
	    (inner.tcp_flags & HF_TCP_SYN))
		return HF_CONN_UNCLAIMABLE;
	hf_set_claim_flow(claim, &inner);
	hf_use_service_port(&inner);
	presence = hf_check_connection(ctx, &inner);
	if (presence == HF_CONN_ABSENT && hf_is_syn_cookie_ack(ctx, &inner) &&
	    !hf_has_own_socket(ctx, &inner))
		return HF_CONN_UNCLAIMABLE;
	/* A reset ends the connection, so the connection is not reported to the node as established
	 * here. */
	return presence == HF_CONN_ESTABLISHED && inner.tcp_flags & HF_TCP_RST ? HF_CONN_UNCLAIMABLE
									       : presence;
}

/* The tunnel in which a packet is sent on: to another backend, or back to the node. Towards another
 * backend, the tunnel's source is the node's address. */
struct hf_new_tunnel {
	struct hf_last_chance6 to; /* IPv4 addresses use only the first word */
	/* Identifies the node's request for a claim; valid if `request_kind` is set. */
	struct hf_token token;
	bool is_ipv4;
	__u8 request_kind; /* enum hf_envelope_kind of the GUE option to write; 0: none */
	__be16 source_port;
};

/* Scratch space for the current packet's new tunnel, which is too large for the stack. */
HF_MAP(PERCPU_ARRAY, struct hf_new_tunnel, 1) tunnel_scratch SEC(".maps");

HF_INLINE struct hf_new_tunnel *hf_zeroed_new_tunnel(void)
{
	__u32 zero = 0;
	struct hf_new_tunnel *tunnel = bpf_map_lookup_elem(&tunnel_scratch, &zero);

	if (tunnel)
		__builtin_memset(tunnel, 0, sizeof(*tunnel));
	return tunnel;
}

/* What the option after a GUE header asks of this host. */
enum hf_option_kind {
	HF_OPTION_NONE,		 /* no option, or none that this version understands */
	HF_OPTION_CLAIM_REQUEST, /* tell the node (send a claim) if the connection is here */
	/* If the connection is not here, forward the packet to another backend; may also request a
	 * claim. */
	HF_OPTION_LAST_CHANCE,
	/* The node has chosen this backend by the ID in the packet's TCP timestamp. Send a claim if
	 * the connection is here, and else return the packet. */
	HF_OPTION_COOKIE,
};

/* Reads the token at `at`, by which a node requests a claim (a report that a backend has the
 * connection). In a last-chance option it follows the other backend's address. Returns false if the
 * packet is too short. */
HF_INLINE bool hf_read_token(struct hf_new_tunnel *tunnel, const void *at, void *end)
{
	const struct hf_token *token = hf_bytes_at(at, sizeof(*token), end);

	if (!token)
		return false;
	tunnel->token = *token;
	tunnel->request_kind = HF_ENVELOPE_QUERY;
	return true;
}

HF_INLINE enum hf_option_kind hf_parse_last_chance(const struct hf_tunnel *t, void *option,
						   void *end, struct hf_new_tunnel *tunnel,
						   __u8 kind)
{
	const struct hf_last_chance4 *to4;
	const struct hf_last_chance6 *to6;
	__u32 words = t->option_words;
	bool is_valid = true;

	if (kind == HF_ENVELOPE_LAST_CHANCE_QUERY)
		words -= HF_TOKEN_WORDS;
	tunnel->is_ipv4 = words == HF_LAST_CHANCE4_WORDS;
	if (tunnel->is_ipv4) {
		to4 = hf_bytes_at(option, sizeof(*to4), end);
		if (!to4)
			return HF_OPTION_NONE;
		tunnel->to.port = to4->port;
		tunnel->to.source[0] = to4->source;
		tunnel->to.address[0] = to4->address;
		if (kind == HF_ENVELOPE_LAST_CHANCE_QUERY)
			is_valid = hf_read_token(tunnel, option + sizeof(*to4), end);
	} else {
		to6 = hf_bytes_at(option, sizeof(*to6), end);
		if (words != HF_LAST_CHANCE6_WORDS || !to6)
			return HF_OPTION_NONE;
		tunnel->to = *to6;
		if (kind == HF_ENVELOPE_LAST_CHANCE_QUERY)
			is_valid = hf_read_token(tunnel, option + sizeof(*to6), end);
	}
	return is_valid ? HF_OPTION_LAST_CHANCE : HF_OPTION_NONE;
}

HF_INLINE enum hf_option_kind hf_parse_gue_option(hf_context *ctx, const struct hf_tunnel *t,
						  struct hf_new_tunnel *tunnel)
{
	void *option = hf_l4_header(&t->outer, (void *)(long)ctx->data) + HF_GUE_BYTES;
	void *end = (void *)(long)ctx->data_end;
	/* Every option that this version understands is at least as long as struct hf_query_option,
	 * and begins with its version and kind. */
	const struct hf_query_option *request = hf_bytes_at(option, sizeof(*request), end);

	if (!t->is_gue || !request || request->version != HF_ENVELOPE_VERSION ||
	    t->outer.length < t->outer_length)
		return HF_OPTION_NONE;
	tunnel->source_port = t->outer.source_port;
	switch (request->kind) {
	case HF_ENVELOPE_QUERY:
	case HF_ENVELOPE_COOKIE:
		if (t->option_words != HF_QUERY_WORDS)
			return HF_OPTION_NONE;
		tunnel->token = request->token;
		tunnel->request_kind = HF_ENVELOPE_QUERY;
		return request->kind == HF_ENVELOPE_COOKIE ? HF_OPTION_COOKIE
							   : HF_OPTION_CLAIM_REQUEST;
	case HF_ENVELOPE_LAST_CHANCE:
	case HF_ENVELOPE_LAST_CHANCE_QUERY:
		return hf_parse_last_chance(t, option, end, tunnel, request->kind);
	default:
		return HF_OPTION_NONE;
	}
}

/* Copies the node's request for a claim into the new tunnel's GUE option, so that the next backend
 * can tell the node directly that it has the connection. In a packet that goes back to the node,
 * the option gives the node its own token back. */
HF_INLINE bool hf_write_claim_request(void *start, void *end, const struct hf_new_tunnel *tunnel)
{
	struct hf_query_option *request = hf_bytes_at(start, sizeof(*request), end);

	if (!request)
		return false;
	request->version = HF_ENVELOPE_VERSION;
	request->kind = tunnel->request_kind;
	request->reserved = 0;
	request->token = tunnel->token;
	return true;
}

/* Writes the new tunnel's headers at `start`, in front of the inner packet. Returns false if the
 * packet is too short for them. That never happens, but the verifier wants the check. */
HF_INLINE bool hf_write_new_tunnel(void *start, void *end, const struct hf_tunnel_offsets *at,
				   const struct hf_new_tunnel *tunnel)
{
	const __u32 words = tunnel->request_kind ? HF_QUERY_WORDS : 0, length = at->end - at->inner;
	const __u32 payload = HF_GUE_BYTES + words * 4 + length;
	struct hf_outer_header outer = {
		.flow_label = bpf_ntohs(tunnel->source_port),
		.protocol = IPPROTO_UDP,
		.tos = at->tos,
	};
	struct udphdr *udp;
	void *ip;

	__builtin_memcpy(outer.source, tunnel->to.source, sizeof(outer.source));
	__builtin_memcpy(outer.destination, tunnel->to.address, sizeof(outer.destination));
	if (tunnel->is_ipv4) {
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
	udp->source = tunnel->source_port;
	udp->dest = tunnel->to.port;
	hf_write_gue(udp, words, length, at->inner_protocol);
	return !tunnel->request_kind ||
	       hf_write_claim_request((void *)udp + HF_GUE_BYTES, end, tunnel);
}

/* Replaces the tunnel's headers with those of a new one, which are never longer, and sends the
 * frame back to the neighbour that it came from. */
HF_INLINE bool hf_reencapsulate(hf_context *ctx, const struct hf_tunnel_offsets *at,
				const struct hf_new_tunnel *tunnel)
{
	const __u32 outer = (tunnel->is_ipv4 ? sizeof(struct iphdr) : sizeof(struct ipv6hdr)) +
			    HF_GUE_BYTES +
			    (tunnel->request_kind ? sizeof(struct hf_query_option) : 0);
	const __u32 l2 = at->outer;

	return l2 <= HF_L2_LENGTH_MAX && at->inner <= HF_INNER_OFFSET_MAX &&
	       hf_move_l2(ctx, l2, (int)(at->inner - l2) - (int)outer,
			  tunnel->is_ipv4 ? bpf_htons(ETH_P_IP) : bpf_htons(ETH_P_IPV6)) &&
	       hf_write_new_tunnel((void *)(long)ctx->data + l2, (void *)(long)ctx->data_end, at,
				   tunnel) &&
	       hf_swap_macs(ctx);
}

/* Gives a packet its last chance: this host has no socket for it, so it is forwarded to the backend
 * that the node has named in the GUE option. Not static, so that the verifier checks it separately,
 * and it has a stack frame of its own. */
__attribute__((noinline)) int hf_forward_last_chance(hf_context *ctx,
						     const struct hf_tunnel_offsets *at,
						     const struct hf_new_tunnel *tunnel)
{
	__u8 family;

	if (!at || !tunnel)
		return hf_drop(HF_HOST_DROP_INTERNAL);
	family = tunnel->is_ipv4 ? 4 : 6;
	if (!hf_is_allowed(HF_HOST_NODE, tunnel->to.source, family))
		return hf_drop(HF_HOST_DROP_SOURCE);
	if (!hf_is_host_address(tunnel->to.address, family) ||
	    (has_backend_list && !hf_is_allowed(HF_HOST_BACKEND, tunnel->to.address, family)))
		return hf_drop(HF_HOST_DROP_BACKEND);
	if (!hf_reencapsulate(ctx, at, tunnel))
		return hf_drop(HF_HOST_DROP_INTERNAL);
	hf_count(HF_HOST_LAST_CHANCES);
	return XDP_TX;
}

/* Sends a packet back to the node, which chose this backend by the ID in the packet's TCP
 * timestamp, because this host has no socket for it. Not static, so that the verifier checks it
 * separately, and it has a stack frame of its own. */
__attribute__((noinline)) int hf_return_cookie_packet(hf_context *ctx,
						      const struct hf_tunnel_offsets *at,
						      struct hf_new_tunnel *tunnel)
{
	if (!at || !tunnel)
		return hf_drop(HF_HOST_DROP_INTERNAL);
	tunnel->request_kind = HF_ENVELOPE_RETURNED;
	tunnel->to.port = bpf_htons(HF_GUE_PORT);
	if (!hf_reencapsulate(ctx, at, tunnel))
		return hf_drop(HF_HOST_DROP_INTERNAL);
	hf_count(HF_HOST_RETURNED);
	return XDP_TX;
}

#endif
