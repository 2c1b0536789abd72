/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Judges whether a TCP segment belongs to the connection that this host has for its ports. The
 * client may have given that one up, and opened another one from the same port. Or it has repeated
 * its SYN, which then reached two backends, and has taken the other one's answer.
 *
 * No maps and no I/O: sockets, connection tracking and the simulator all supply the same facts.
 */
#ifndef HF_LBHOST_BPF_FIT_H
#define HF_LBHOST_BPF_FIT_H

#include "lib/packet/base.h"

#define HF_WINDOW_UNSCALED 65535
#define HF_WINDOW_UNKNOWN  (1U << 31) /* any sequence number fits */

enum hf_tcp_phase {
	HF_TCP_HALF_OPEN, /* the client has not acknowledged the SYN-ACK */
	HF_TCP_OPEN,
	HF_TCP_CLOSED, /* it only waits for the client's FIN, or for its retransmission */
};

/* This host's end of a connection. Numbers are in host order. */
struct hf_tcp_end {
	enum hf_tcp_phase phase;
	__u32 receive_next, receive_window;
	__u32 send_next;
	__u32 sent_early; /* bytes sent while half open, as with Fast Open (RFC 7413) */
};

struct hf_tcp_numbers {
	__u32 sequence, acknowledgement;
	bool has_ack;
};

/* Retransmissions lie up to a window behind the next byte. */
HF_INLINE bool hf_is_in_window(const struct hf_tcp_end *end, __u32 sequence)
{
	const __u32 window = end->receive_window + HF_WINDOW_UNSCALED;

	return sequence - end->receive_next <= window || end->receive_next - sequence <= window;
}

/*
 * A segment that was delayed on its way may lie many windows behind, but its two numbers together
 * still identify the connection. Each backend chooses its own first sequence number at random (RFC
 * 6528), so another connection's segment passes with a probability of about 1 in 20,000.
 */
HF_INLINE bool hf_is_late_segment(const struct hf_tcp_end *end, struct hf_tcp_numbers segment)
{
	const __u64 received_since = end->receive_next - segment.sequence;
	const __u64 sent_since = end->send_next - segment.acknowledgement;

	return segment.has_ack && received_since < 1U << 31 &&
	       received_since * (sent_since + 1) < 1ULL << 46;
}

HF_INLINE bool hf_segment_fits(const struct hf_tcp_end *end, struct hf_tcp_numbers segment)
{
	if (end->phase == HF_TCP_CLOSED)
		return end->receive_next - segment.sequence <= 1;
	if (end->phase == HF_TCP_HALF_OPEN && segment.has_ack &&
	    end->send_next - segment.acknowledgement > end->sent_early)
		return false;
	return hf_is_in_window(end, segment.sequence) || hf_is_late_segment(end, segment);
}

#endif
