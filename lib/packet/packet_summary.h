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
	/* GUE with a second backend, for the case that the first lacks the connection. */
	HF_SUMMARY_LAST_CHANCE,
	HF_SUMMARY_SECOND_CHANCE, /* GUE from one node to another, which may know the flow */
};

/* A flow's two ends are ordered; the packet goes from the greater end to the lesser. */
#define HF_SUMMARY_REVERSE 1
#define HF_SUMMARY_OUT	   2 /* sent by the device, not received */
#define HF_SUMMARY_OUTER6  4 /* the outer addresses are IPv6 */
#define HF_SUMMARY_OTHER6  8 /* the address in hf_packet_summary.other is from an IPv6 address */
/* An ICMP error that quotes the flow, in the flow's direction as quoted. */
#define HF_SUMMARY_ICMP 16

struct hf_packet_summary {
	/* In ns of CLOCK_MONOTONIC; 0: this entry of the recorder's ring buffer is empty. */
	__u64 time;
	/* Identifies the flow, in both directions; set by the recorder, not the parser. */
	__u32 flow;
	__u32 seq;
	__u32 ack;
	/* This address and the next two are shortened to 32 bits by hf_summary_short_address(). */
	__u32 outer_source;
	__u32 outer_destination;
	__u32 other;  /* with HF_SUMMARY_LAST_CHANCE: the second backend's address */
	__u16 length; /* length of the TCP or UDP payload */
	__u8 tcp_flags;
	__u8 bits;   /* HF_SUMMARY_* */
	__u8 tunnel; /* enum hf_summary_tunnel */
	__u8 hops;   /* with HF_SUMMARY_SECOND_CHANCE: the number of earlier hops between nodes */
	__u8 icmp_type, icmp_code;
};

_Static_assert(sizeof(struct hf_packet_summary) == 40, "a cell of the recorder's rings");

/* Shortens an address to 32 bits that distinguish hosts: all of an IPv4 address, or the second word
 * of an IPv6 address. The last word would not do, since nodes put the flow hash there in their
 * tunnels' source addresses (docs/internals/formats.md). */
HF_INLINE __u32 hf_summary_short_address(const __u32 address[4], __u8 family)
{
	__u32 first = address[0], second = address[1];

	/* Load both words first. Otherwise the compiler selects between two pointers, which the
	 * verifier refuses. */
	HF_OPAQUE(first);
	HF_OPAQUE(second);
	return family == 4 ? first : second;
}

#endif
