/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/* Finds sockets of this host, in lbhost's network namespace and in those that --netns names. */
#ifndef HF_LBHOST_BPF_SOCKET_H
#define HF_LBHOST_BPF_SOCKET_H

#include "lbhost/bpf/maps.h"

/* The kernel's own structs, reduced to the fields that are needed here (CO-RE). */
struct tcp_sock {
	__u32 tsoffset, rcv_nxt, rcv_wnd, window_clamp;
} __attribute__((preserve_access_index));
struct tcp_request_sock {
	__u32 ts_off, rcv_nxt, snt_isn;
} __attribute__((preserve_access_index));
struct tcp_timewait_sock {
	__u32 tw_ts_offset;
} __attribute__((preserve_access_index));
struct sock_common {
	__u32 skc_tw_rcv_nxt;
} __attribute__((preserve_access_index));

/* Gives the namespaces in which connections are looked for, by number: 0 is the host's own,
 * HF_HOST_NAMESPACES_MAX the last. Returns false if there is none with this number. */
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
	struct bpf_sock_tuple *ipv6 = (struct bpf_sock_tuple *)p; /* which begins like one */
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

#define HF_WINDOW_UNSCALED 65535

/* Retransmissions lie up to a window behind the next byte. */
HF_INLINE bool hf_is_in_window(__u32 sequence, __u32 next, __u32 window)
{
	window += HF_WINDOW_UNSCALED;
	return sequence - next <= window || next - sequence <= window;
}

/*
 * Whether a segment belongs to the socket's connection. The client may have given that one up, and
 * opened another one from the same port. Or it has repeated its SYN, which then reached two
 * backends, and has taken the other one's answer.
 *
 * A socket in TIME_WAIT only waits for the client's FIN, or for its retransmission.
 */
HF_INLINE bool hf_fits_socket(struct bpf_sock *sk, const struct tcphdr *segment)
{
	__u32 next, window = 0;
	struct tcp_request_sock *beginning;
	struct sock_common *ending;
	struct tcp_sock *tcp;

	if ((tcp = bpf_skc_to_tcp_sock(sk))) {
		next = tcp->rcv_nxt;
		window = tcp->rcv_wnd > tcp->window_clamp ? tcp->rcv_wnd : tcp->window_clamp;
	} else if ((beginning = bpf_skc_to_tcp_request_sock(sk))) {
		if (segment->ack && bpf_ntohl(segment->ack_seq) != beginning->snt_isn + 1)
			return false;
		next = beginning->rcv_nxt;
	} else if (sk->state != BPF_TCP_TIME_WAIT) {
		return true; /* the handshake of an MPTCP subflow, which the kernel does not show */
	} else {
		ending = (struct sock_common *)bpf_skc_to_tcp_timewait_sock(sk);
		return ending && ending->skc_tw_rcv_nxt - bpf_ntohl(segment->seq) <= 1;
	}
	return hf_is_in_window(bpf_ntohl(segment->seq), next, window);
}

#define HF_OFFSET_UNKNOWN (-1)

/* Returns the offset that the kernel adds to its clock in a connection's timestamps, or
 * HF_OFFSET_UNKNOWN if the connection is not in this namespace. `p` is a client's packet of it. */
HF_INLINE __s64 hf_find_offset(void *ctx, const struct hf_packet *p, __u64 netns)
{
	struct bpf_sock *sk = hf_find_socket(ctx, p, netns);
	__s64 offset = HF_OFFSET_UNKNOWN;
	struct tcp_timewait_sock *ending;
	struct tcp_request_sock *beginning;
	struct tcp_sock *tcp;

	if (!sk)
		return offset;
	if ((tcp = bpf_skc_to_tcp_sock(sk)))
		offset = sk->state == BPF_TCP_LISTEN ? HF_OFFSET_UNKNOWN : tcp->tsoffset;
	else if ((beginning = bpf_skc_to_tcp_request_sock(sk)))
		offset = beginning->ts_off;
	else if ((ending = bpf_skc_to_tcp_timewait_sock(sk)))
		offset = ending->tw_ts_offset;
	bpf_sk_release(sk);
	return offset;
}

/* The same, in all namespaces that services live in. */
HF_INLINE __s64 hf_find_offset_anywhere(void *ctx, const struct hf_packet *p)
{
	__s64 offset = HF_OFFSET_UNKNOWN;
	__u64 netns;

	for (__u32 i = 0; i <= HF_HOST_NAMESPACES_MAX && offset == HF_OFFSET_UNKNOWN; i++)
		if (hf_get_namespace(i, &netns))
			offset = hf_find_offset(ctx, p, netns);
	return offset;
}

#endif
