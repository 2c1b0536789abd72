/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * A packet summary: what the lab's flight recorder stores of a packet. That is the flow that it
 * belongs to, also if this is inside a tunnel or an ICMP error, and the main fields of its headers.
 * It has 40 bytes, for BPF and C alike.
 *
 * Invariant: both directions of a flow have the same `flow`.
 */
#ifndef HF_PACKET_PACKET_SUMMARY_H
#define HF_PACKET_PACKET_SUMMARY_H

#include "lib/packet/envelope.h"
#include "lib/packet/icmp.h"

enum hf_summary_tunnel {
	HF_SUMMARY_PLAIN,
	HF_SUMMARY_IPIP,
	HF_SUMMARY_GUE,
	HF_SUMMARY_LAST_CHANCE,	  /* GUE that names another backend */
	HF_SUMMARY_SECOND_CHANCE, /* GUE from node to node: an envelope */
};

#define HF_SUMMARY_REVERSE 1 /* from the greater of the flow's two ends to the other */
#define HF_SUMMARY_OUT	   2 /* sent by the device, not received */
#define HF_SUMMARY_OUTER6  4 /* the outer addresses are IPv6 */
#define HF_SUMMARY_OTHER6  8 /* the other backend's address is IPv6 */
#define HF_SUMMARY_ICMP \
	16 /* an ICMP error that quotes the flow, in the flow's direction as quoted */

struct hf_packet_summary {
	__u64 time; /* ns of CLOCK_MONOTONIC; 0: the recorder's cell is empty */
	__u32 flow; /* set by the recorder */
	__u32 seq;
	__u32 ack;
	/* From hf_summary_short_address(), as are `outer_destination` and `other`. */
	__u32 outer_source;
	__u32 outer_destination;
	__u32 other;  /* the backend that a last chance names */
	__u16 length; /* length of the TCP or UDP payload */
	__u8 tcp_flags;
	__u8 bits;   /* HF_SUMMARY_* */
	__u8 tunnel; /* enum hf_summary_tunnel */
	__u8 hops;   /* hop count of a second chance */
	__u8 icmp_type, icmp_code;
};

_Static_assert(sizeof(struct hf_packet_summary) == 40, "a cell of the recorder's rings");

/* Returns the part of an address that distinguishes hosts. Of an IPv4 address this is all of it,
 * and of an IPv6 address the second word, because the last word of a node's tunnel source holds the
 * flow hash (docs/internals/formats.md). */
HF_INLINE __u32 hf_summary_short_address(const __u32 address[4], __u8 family)
{
	__u32 first = address[0], second = address[1];

	/* Otherwise the compiler computes an address, which the verifier refuses. */
	HF_OPAQUE(first);
	HF_OPAQUE(second);
	return family == 4 ? first : second;
}

#endif
