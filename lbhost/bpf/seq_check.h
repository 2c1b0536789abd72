/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Decides by its sequence and acknowledgement numbers whether a TCP segment belongs to the
 * connection that this host has with the same addresses and ports. The client may have abandoned
 * that connection, and opened another one from the same port. Or its retransmitted SYN may have
 * reached two backends, and it has accepted the other backend's SYN-ACK.
 *
 * This implements the table in docs/internals/hosts.md, "Which packets a host keeps". No maps and
 * no I/O: sockets (socket.h), conntrack entries (conntrack_state.h) and the simulator all supply
 * the same struct hf_tcp_state.
 */
#ifndef HF_LBHOST_BPF_SEQ_CHECK_H
#define HF_LBHOST_BPF_SEQ_CHECK_H

#include "lib/packet/base.h"

#define HF_WINDOW_UNSCALED_MAX 65535
#define HF_WINDOW_UNKNOWN      (1U << 31) /* a window that contains every sequence number */

enum hf_tcp_phase {
	HF_TCP_ABSENT,	  /* there is no socket */
	HF_TCP_HALF_OPEN, /* the client has not acknowledged the SYN-ACK */
	HF_TCP_OPEN,
	/* Closed here; the socket only waits for the client's FIN, or its retransmission. */
	HF_TCP_CLOSED,
	/* Behind NAT: the conntrack entry shows no connection, but a socket may remain. */
	HF_TCP_UNCERTAIN,
};

/* The state of this host's side of a connection. Numbers are in host byte order. */
struct hf_tcp_state {
	enum hf_tcp_phase phase;
	__u32 receive_next, receive_window;
	__u32 send_next;
	/* Upper bound on the bytes that this host has sent and the client has not acknowledged. A
	 * half-open connection has such bytes only with TCP Fast Open (RFC 7413). */
	__u32 max_unacked;
	/* Conntrack's numbers are not those of the connection, so only one can be compared. */
	bool is_inexact;
	bool may_be_stale; /* `receive_next` and `send_next` may lag behind the connection */
};

struct hf_tcp_numbers {
	__u32 sequence, acknowledgement;
	bool has_ack, is_reset;
};

/* Whether a connection in this phase belongs in the list of this host's connections that nodes
 * fetch. */
HF_INLINE bool hf_is_listed_phase(enum hf_tcp_phase phase)
{
	return phase == HF_TCP_HALF_OPEN || phase == HF_TCP_OPEN;
}

/* Whether this host accepts an ICMP error about a connection in this phase. */
HF_INLINE bool hf_accepts_icmp_errors(enum hf_tcp_phase phase)
{
	return hf_is_listed_phase(phase) || phase == HF_TCP_CLOSED;
}

/* Whether `sequence` is within a window of the next expected byte, on either side: retransmissions
 * lie up to a window before that byte. */
HF_INLINE bool hf_is_in_window(const struct hf_tcp_state *tcp, __u32 sequence)
{
	const __u32 window = tcp->receive_window + HF_WINDOW_UNSCALED_MAX;

	return sequence - tcp->receive_next <= window || tcp->receive_next - sequence <= window;
}

/*
 * Whether the segment is a delayed one of this connection, even many windows behind. The test
 * bounds the product of how far its sequence and its acknowledgement number lag. Initial sequence
 * numbers are random (RFC 6528), so another connection's segment passes with a probability of about
 * 1 in 20,000.
 */
HF_INLINE bool hf_is_late_segment(const struct hf_tcp_state *tcp, struct hf_tcp_numbers segment)
{
	const __u64 received_since = tcp->receive_next - segment.sequence;
	const __u64 sent_since = tcp->send_next - segment.acknowledgement;

	return segment.has_ack && received_since < 1U << 31 &&
	       received_since * (sent_since + 1) < 1ULL << 46;
}

HF_INLINE __u64 hf_sequence_distance(__u32 a, __u32 b)
{
	return a - b < 1U << 31 ? a - b : b - a;
}

/* Whether the segment's sequence and acknowledgement numbers are close to the connection's, ahead
 * or behind. This is for a `tcp` whose numbers may be stale; hf_is_late_segment() only looks
 * behind. */
HF_INLINE bool hf_is_near_segment(const struct hf_tcp_state *tcp, struct hf_tcp_numbers segment)
{
	const __u64 received = hf_sequence_distance(tcp->receive_next, segment.sequence);
	const __u64 sent = hf_sequence_distance(tcp->send_next, segment.acknowledgement);

	return segment.has_ack && (received + 1) * (sent + 1) < 1ULL << 44;
}

HF_INLINE bool hf_is_in_both_windows(const struct hf_tcp_state *tcp, struct hf_tcp_numbers segment)
{
	return hf_is_in_window(tcp, segment.sequence) &&
	       (!segment.has_ack || tcp->send_next - segment.acknowledgement <= tcp->max_unacked);
}

HF_INLINE bool hf_matches_open_connection(const struct hf_tcp_state *tcp,
					  struct hf_tcp_numbers segment)
{
	if (tcp->is_inexact ? hf_is_in_window(tcp, segment.sequence)
			    : hf_is_in_both_windows(tcp, segment))
		return true;
	return hf_is_late_segment(tcp, segment) ||
	       (tcp->may_be_stale && hf_is_near_segment(tcp, segment));
}

/* Whether the segment belongs to the connection. */
HF_INLINE bool hf_segment_matches(const struct hf_tcp_state *tcp, struct hf_tcp_numbers segment)
{
	switch (tcp->phase) {
	case HF_TCP_OPEN:
		return hf_matches_open_connection(tcp, segment);
	case HF_TCP_HALF_OPEN:
		return hf_is_in_both_windows(tcp, segment);
	case HF_TCP_CLOSED:
		return tcp->receive_next - segment.sequence <= 1 ||
		       (segment.has_ack && segment.acknowledgement == tcp->send_next);
	case HF_TCP_UNCERTAIN:
		return segment.is_reset ||
		       (!tcp->is_inexact && hf_is_in_both_windows(tcp, segment));
	default:
		return false;
	}
}

#endif
