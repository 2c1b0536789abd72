/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/* Types shared by lbnode and the program that traces packets (trace.bpf.c). */
#ifndef HF_LBNODE_BPF_TRACE_TYPES_H
#define HF_LBNODE_BPF_TRACE_TYPES_H

#include "lib/packet/packet_summary.h"
#include "lib/packet/quic_lb.h"

#define HF_TRACE_HEAD 192 /* bytes of a frame that are kept: its headers, and little more */

/* One end of the flows that are traced. */
struct hf_trace_endpoint {
	__u32 address[4]; /* network order */
	__be16 port;	  /* 0: any */
	__u8 family;	  /* 0: any address */
	__u8 reserved;
};

struct hf_trace_filter {
	struct hf_trace_endpoint client, vip;
	__u32 drops_only; /* only packets that are dropped */
};

/* A packet after the node has handled it: in a tunnel, unchanged if dropped, or turned into an
 * answer. */
struct hf_trace_event {
	__u64 time;		 /* ns of CLOCK_MONOTONIC */
	__u64 counters;		 /* a bit for each that it raised: 1 << enum hf_counter */
	struct hf_packet packet; /* the flow that it belongs to, inside any tunnel */
	struct hf_packet_summary summary;
	__u32 outer_destination[4];   /* the outer destination, if the packet leaves */
	__u32 outcome;		      /* struct hf_outcome */
	__u32 ifindex;		      /* on which it arrived */
	__u32 length;		      /* of the frame */
	__u32 head_length;	      /* number of bytes in `head` */
	__u8 quic_id[HF_QUIC_ID_MAX]; /* if it raised HF_COUNT_QUIC_NAMED, or _UNNAMED */
	__u32 reserved;
	__u8 head[HF_TRACE_HEAD];
};

#endif
