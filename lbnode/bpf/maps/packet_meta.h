/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * What is known of the current packet. The first program that reads a packet fills this record when
 * another one takes the packet over, and all later programs on the same CPU read it. It holds no
 * pointers, so a map can store it.
 */
#ifndef HF_LBNODE_BPF_MAPS_PACKET_META_H
#define HF_LBNODE_BPF_MAPS_PACKET_META_H

#include "lib/packet/parse.h"

/* How a packet belongs to a flow. */
enum hf_packet_kind {
	HF_KIND_NONE,	    /* it does not */
	HF_KIND_WHOLE,	    /* a whole packet of the flow */
	HF_KIND_ICMP_ERROR, /* an error about one */
	HF_KIND_FIRST_FRAGMENT,
	HF_KIND_LATER_FRAGMENT,
};

struct hf_packet_meta {
	struct hf_packet packet;
	__u8 parsed; /* enum hf_parsed */
	__u8 kind;   /* enum hf_packet_kind */
	__u8 flow_protocol;
	bool may_have_pin;  /* false: the flow table has no pin for its flow */
	__u64 flow_hash;    /* of its flow; of a later fragment: of its datagram */
	__u64 datagram_key; /* of a fragment: its key in `fragments` */
	__u32 service;	    /* its flow's: a cell of the service table */
	__u32 origin;	    /* id of the node that the spine chose */
	__u16 max_length;   /* the largest packet that the tunnel takes, if this one is larger */
	__u8 hops;	    /* how many nodes it has been sent to */
	bool was_held;	    /* lbnode has held it until the owners answered */
	__u32 outcome;	    /* struct hf_outcome: what happened to it, for tracing */
	__u32 slot_hash;    /* selects its flow's slot */
	__u32 returned_by;  /* hf_address_hash() of the backend that it has just come from, or 0 */
	__u32 cookie_backend;	/* the backend that its cookie names; HF_NO_BACKEND: none */
	bool origin_wants_back; /* by its origin (HF_ENVELOPE_SEND_BACK) */
	bool was_returned;	/* by any backend, to this node or to an earlier one */
	bool is_filtered_out;	/* by its service's lists of clients */
};

#define HF_NO_SERVICE 0xffffffff

_Static_assert(sizeof(struct hf_packet_meta) == 104, "no padding that the verifier could miss");

#endif
