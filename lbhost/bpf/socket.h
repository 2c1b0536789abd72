/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/* Finds sockets of this host, in lbhost's network namespace and in those that --netns names. */
#ifndef HF_LBHOST_BPF_SOCKET_H
#define HF_LBHOST_BPF_SOCKET_H

#include "lbhost/bpf/seq_check.h"
#include "lbhost/bpf/maps.h"

/* The kernel's own structs, reduced to the fields that are needed here (CO-RE). */
struct tcp_sock {
	__u32 tsoffset, rcv_nxt, rcv_wnd, window_clamp, write_seq, snd_una, max_window;
	struct request_sock *fastopen_rsk;
} __attribute__((preserve_access_index));
struct tcp_request_sock {
	__u32 ts_off, rcv_nxt, snt_isn;
} __attribute__((preserve_access_index));
struct tcp_timewait_sock {
	__u32 tw_ts_offset;
} __attribute__((preserve_access_index));
struct sock_common {
	__u32 skc_tw_rcv_nxt, skc_tw_snd_nxt;
} __attribute__((preserve_access_index));

/* Writes the ID of the network namespace with this `number` to *netns. Number 0 is the host's own,
 * and 1 to HF_HOST_NAMESPACES_MAX are those of --netns. Returns false if the number is unused. */
HF_INLINE bool hf_get_namespace(__u32 number, __u64 *netns)
{
	__u32 key = number - 1;
	struct hf_host_namespace *ns;

	*netns = BPF_F_CURRENT_NETNS;
	if (number == 0)
		return true;
	ns = bpf_map_lookup_elem(&namespaces, &key);
	if (!ns || !ns->is_set)
		return false;
	*netns = ns->id;
	return true;
}

/* Returns the socket that a client's packet is for; the caller releases it. `ctx` is the context of
 * the XDP or tc program, `netns` comes from hf_get_namespace(). */
HF_INLINE struct bpf_sock *hf_find_socket(void *ctx, const struct hf_packet *p, __u64 netns)
{
	/* struct hf_packet begins with the same fields as the IPv6 form of struct bpf_sock_tuple,
	 * so it can be passed as one. */
	struct bpf_sock_tuple *ipv6 = (struct bpf_sock_tuple *)p;
	struct {
		__u32 source, destination;
		__be16 source_port, destination_port;
	} ipv4 = { p->source[0], p->destination[0], p->source_port, p->destination_port };

	_Static_assert(sizeof(ipv4) == sizeof(ipv6->ipv4) &&
			       offsetof(struct hf_packet, destination_port) ==
				       offsetof(struct bpf_sock_tuple, ipv6.dport),
		       "the kernel reads both");
	if (p->family == 4)
		return bpf_skc_lookup_tcp(ctx, (struct bpf_sock_tuple *)&ipv4, sizeof(ipv4), netns,
					  0);
	return bpf_skc_lookup_tcp(ctx, ipv6, sizeof(ipv6->ipv6), netns, 0);
}

HF_INLINE __u32 hf_tuple_size(const struct hf_packet *p)
{
	const struct bpf_sock_tuple *tuple;

	return p->family == 4 ? sizeof(tuple->ipv4) : sizeof(tuple->ipv6);
}

HF_INLINE struct hf_tcp_numbers hf_read_tcp_numbers(const struct tcphdr *segment)
{
	return (struct hf_tcp_numbers){ bpf_ntohl(segment->seq), bpf_ntohl(segment->ack_seq),
					segment->ack, segment->rst };
}

/* Reads the TCP state of a full socket, as opposed to a request or timewait socket. With TCP Fast
 * Open, even a half-open connection has a full socket. */
HF_INLINE struct hf_tcp_state hf_read_full_socket(const struct tcp_sock *tcp)
{
	return (struct hf_tcp_state){
		.phase = tcp->fastopen_rsk ? HF_TCP_HALF_OPEN : HF_TCP_OPEN,
		.receive_next = tcp->rcv_nxt,
		.receive_window =
			tcp->rcv_wnd > tcp->window_clamp ? tcp->rcv_wnd : tcp->window_clamp,
		/* These are the acknowledgements that the kernel accepts (RFC 5961 section 5.2).
		 * One can arrive before snd_nxt has advanced, but not before write_seq has. */
		.send_next = tcp->write_seq,
		.max_unacked =
			tcp->write_seq - tcp->snd_una + (tcp->fastopen_rsk ? 0 : tcp->max_window),
	};
}

/* Whether the segment's sequence and acknowledgement numbers fit the socket's connection
 * (seq_check.h). */
HF_INLINE bool hf_segment_matches_socket(struct bpf_sock *sk, const struct tcphdr *segment)
{
	struct tcp_request_sock *request;
	struct sock_common *timewait;
	struct hf_tcp_state state;
	struct tcp_sock *tcp;

	if ((tcp = bpf_skc_to_tcp_sock(sk)))
		state = hf_read_full_socket(tcp);
	else if ((request = bpf_skc_to_tcp_request_sock(sk)))
		state = (struct hf_tcp_state){ HF_TCP_HALF_OPEN, .receive_next = request->rcv_nxt,
					       .send_next = request->snt_isn + 1 };
	/* What remains besides TIME_WAIT is an MPTCP subflow in its handshake. The kernel does not
	 * expose its sequence numbers, so any segment matches. */
	else if (sk->state != BPF_TCP_TIME_WAIT)
		return true;
	else if ((timewait = (struct sock_common *)bpf_skc_to_tcp_timewait_sock(sk)))
		state = (struct hf_tcp_state){ HF_TCP_CLOSED,
					       .receive_next = timewait->skc_tw_rcv_nxt,
					       .send_next = timewait->skc_tw_snd_nxt };
	else
		return false;
	return hf_segment_matches(&state, hf_read_tcp_numbers(segment));
}

#define HF_TS_OFFSET_UNKNOWN (-1)

/* Returns the offset that the kernel adds to its clock in a connection's timestamps, or
 * HF_TS_OFFSET_UNKNOWN if the connection is not in this namespace. `p` is a packet from the
 * connection's client. */
HF_INLINE __s64 hf_find_ts_offset(void *ctx, const struct hf_packet *p, __u64 netns)
{
	struct bpf_sock *sk = hf_find_socket(ctx, p, netns);
	__s64 offset = HF_TS_OFFSET_UNKNOWN;
	struct tcp_timewait_sock *timewait;
	struct tcp_request_sock *request;
	struct tcp_sock *tcp;

	if (!sk)
		return offset;
	if ((tcp = bpf_skc_to_tcp_sock(sk)))
		offset = sk->state == BPF_TCP_LISTEN ? HF_TS_OFFSET_UNKNOWN : tcp->tsoffset;
	else if ((request = bpf_skc_to_tcp_request_sock(sk)))
		offset = request->ts_off;
	else if ((timewait = bpf_skc_to_tcp_timewait_sock(sk)))
		offset = timewait->tw_ts_offset;
	bpf_sk_release(sk);
	return offset;
}

/* Like hf_find_ts_offset(), but searches all namespaces that services live in. */
HF_INLINE __s64 hf_find_ts_offset_anywhere(void *ctx, const struct hf_packet *p)
{
	__s64 offset = HF_TS_OFFSET_UNKNOWN;
	__u64 netns;

	for (__u32 i = 0; i <= HF_HOST_NAMESPACES_MAX && offset == HF_TS_OFFSET_UNKNOWN; i++)
		if (hf_get_namespace(i, &netns))
			offset = hf_find_ts_offset(ctx, p, netns);
	return offset;
}

#endif
