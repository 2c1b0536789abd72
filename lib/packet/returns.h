/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Returns: a backend that has no socket for a TCP packet sends it back to the node, which tries
 * another backend (docs/settled.md). For BPF and C alike.
 *
 * The node asks for this by the outer TTL or hop limit. That costs no byte, works with all tunnels,
 * and means nothing to other decapsulators. The packet comes back in the same tunnel, with the
 * addresses swapped and the usual TTL, so it fits the path that it came by.
 *
 * A probe finds out whether this works. It is a reset to port 0 of a VIP, which a host without
 * lbhost ignores. lbhost returns it, and fills in what it knows.
 */
#ifndef HF_PACKET_RETURNS_H
#define HF_PACKET_RETURNS_H

#include "lib/packet/parse.h"

#define HF_RETURN_TTL	    255
#define HF_RETURN_TTL_LEAST 224 /* when it arrives */

/* Whether lbhost can see the sockets of the VIPs' connections. It can't behind NAT. */
enum hf_sockets { HF_SOCKETS_UNKNOWN, HF_SOCKETS_VISIBLE, HF_SOCKETS_HIDDEN };

/* A probe's TCP header. */
struct hf_return_probe {
	__u16 backend; /* the source port: the node's id for the backend */
	__u16 zero;
	__u32 secret;	  /* the sequence number */
	__be16 list_port; /* from lbhost: where it lists connections; 0: it does not run */
	__u8 sockets;	  /* from lbhost: enum hf_sockets */
	__u8 reserved;
	__u8 offset, flags;
	__u16 window, checksum, urgent;
};

_Static_assert(sizeof(struct hf_return_probe) == sizeof(struct tcphdr), "it is one");

HF_INLINE bool hf_is_return_probe(const struct hf_packet *p)
{
	return p->protocol == IPPROTO_TCP && p->tcp_flags == HF_TCP_RST && !p->destination_port;
}

#endif
