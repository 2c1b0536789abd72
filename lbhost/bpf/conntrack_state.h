/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Derives the TCP state of a socket behind NAT from its conntrack entry, for the sequence number
 * check in seq_check.h. No maps and no I/O: the BPF programs, the connection lists and the
 * simulator all use this file.
 *
 * NAT does not translate a packet that contradicts the entry. The host's own stack then gets the
 * packet, and replies with a reset. So such a packet must fail the check.
 */
#ifndef HF_LBHOST_BPF_CONNTRACK_STATE_H
#define HF_LBHOST_BPF_CONNTRACK_STATE_H

#include <linux/netfilter/nf_conntrack_common.h>
#include <linux/netfilter/nf_conntrack_tcp.h>
#include "lbhost/bpf/seq_check.h"

struct hf_ct_side {
	__u32 next_sequence; /* next sequence number that this side will send */
	__u32 window;	     /* the largest window that this side has offered; 0: not known */
	__u8 flags;	     /* IP_CT_TCP_FLAG_* */
};

struct hf_ct_state {
	struct hf_ct_side client, server;
	__u32 status; /* IPS_* */
	__u8 state;   /* TCP_CONNTRACK_* */
};

/* Whether the conntrack entry's TCP windows are valid. The kernel stops tracking them while the
 * connection is offloaded to a netfilter flowtable, and they are 0 for a while afterwards. */
HF_INLINE bool hf_ct_has_windows(const struct hf_ct_state *ct)
{
	return !(ct->status & IPS_OFFLOAD) && ct->client.window && ct->server.window;
}

/* Whether conntrack has picked up the connection in midstream. Such an entry lacks the window
 * scale, so its sequence numbers stop advancing at the first segment that seems to be too far
 * ahead. */
HF_INLINE bool hf_ct_missed_handshake(const struct hf_ct_state *ct)
{
	return (ct->client.flags | ct->server.flags) & IP_CT_TCP_FLAG_BE_LIBERAL;
}

HF_INLINE bool hf_ct_has_unacked_data(const struct hf_ct_state *ct)
{
	return (ct->client.flags | ct->server.flags) & IP_CT_TCP_FLAG_DATA_UNACKNOWLEDGED &&
	       !hf_ct_missed_handshake(ct);
}

/* Maps the TCP state of a conntrack entry to the phase (half open, open, closed...) that the socket
 * behind NAT is presumably in. */
HF_INLINE enum hf_tcp_phase hf_ct_tcp_phase(const struct hf_ct_state *ct)
{
	switch (ct->state) {
	case TCP_CONNTRACK_SYN_SENT:
		/* The SYN has had no SYN-ACK: it was dropped, or has reached the socket of an
		 * earlier connection with the same ports. Such a socket remains until the client
		 * resets it (RFC 9293 section 3.5.1). */
		return HF_TCP_UNCERTAIN;
	case TCP_CONNTRACK_SYN_RECV:
		return HF_TCP_HALF_OPEN;
	case TCP_CONNTRACK_ESTABLISHED:
	case TCP_CONNTRACK_FIN_WAIT:
	case TCP_CONNTRACK_CLOSE_WAIT:
	case TCP_CONNTRACK_LAST_ACK:
		return HF_TCP_OPEN;
	case TCP_CONNTRACK_TIME_WAIT:
		/* Conntrack enters TIME_WAIT on any ACK after two FINs. If data are still
		 * unacknowledged, the socket is in fact still open. */
		return hf_ct_has_unacked_data(ct) ? HF_TCP_OPEN : HF_TCP_CLOSED;
	case TCP_CONNTRACK_CLOSE:
		/* A reset has closed the entry. The socket may still be open, since sockets ignore
		 * resets with an inexact sequence number (RFC 5961 section 3.2). */
		return HF_TCP_UNCERTAIN;
	default:
		return HF_TCP_ABSENT;
	}
}

HF_INLINE struct hf_tcp_state hf_ct_to_tcp_state(const struct hf_ct_state *ct)
{
	const enum hf_tcp_phase phase = hf_ct_tcp_phase(ct);
	const bool has_windows = hf_ct_has_windows(ct);

	return (struct hf_tcp_state){
		.phase = phase,
		.receive_next = ct->client.next_sequence,
		.receive_window = has_windows ? ct->server.window : HF_WINDOW_UNKNOWN,
		.send_next = ct->server.next_sequence,
		.max_unacked = HF_WINDOW_UNSCALED_MAX +
			       (phase == HF_TCP_HALF_OPEN ? 0 : ct->client.window),
		/* A SYN proxy shifts the server's numbers (IPS_SEQ_ADJUST). */
		.is_inexact =
			!has_windows || hf_ct_missed_handshake(ct) || ct->status & IPS_SEQ_ADJUST,
		.may_be_stale = hf_ct_missed_handshake(ct),
	};
}

#endif
