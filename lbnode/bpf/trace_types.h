/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/* Types shared by lbnode and the BPF program that traces packets (trace.bpf.c). lbnode gives the
 * program a filter, and gets an event for each packet that matches it. */
#ifndef HF_LBNODE_BPF_TRACE_TYPES_H
#define HF_LBNODE_BPF_TRACE_TYPES_H

#include "lib/packet/packet_summary.h"
#include "lib/packet/quic_lb.h"

#define HF_TRACE_HEAD 192 /* bytes recorded of each frame: its headers, and little more */

/* One endpoint of the flows to trace. */
struct hf_trace_endpoint {
	__u32 address[4]; /* network order */
	__be16 port;	  /* 0: any port */
	__u8 family;	  /* 0: any address */
	__u8 reserved;
};

struct hf_trace_filter {
	struct hf_trace_endpoint client, vip;
	__u32 drops_only; /* trace only packets that are dropped */
};

/* A packet after the node has handled it: encapsulated if forwarded, unchanged if dropped, or
 * rewritten into a reply. */
struct hf_trace_event {
	__u64 time; /* ns of CLOCK_MONOTONIC */
	/* A bit for each counter that the packet incremented: 1 << enum hf_counter. */
	__u64 counters;
	struct hf_packet packet; /* the packet's flow, inside any tunnel */
	/* Further header fields of that packet, for display. */
	struct hf_packet_summary summary;
	/* Destination of the outermost IP header; valid if the packet is sent out. */
	__u32 outer_destination[4];
	__u32 outcome;	   /* the bits of struct hf_outcome: the XDP action and its counter */
	__u32 ifindex;	   /* ingress interface */
	__u32 length;	   /* length of the frame */
	__u32 head_length; /* number of bytes in `head` */
	/* The packet's QUIC connection ID. Valid only if `counters` has the bit of
	 * HF_COUNT_QUIC_NAMED or HF_COUNT_QUIC_UNNAMED. */
	__u8 quic_id[HF_QUIC_ID_MAX];
	__u32 reserved;
	__u8 head[HF_TRACE_HEAD];
};

#endif
