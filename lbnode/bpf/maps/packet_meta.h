/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Metadata of the current packet, in a per-CPU map. The first BPF program fills it before a tail
 * call, and all later programs read it. It holds no pointers, so a map can store it.
 *
 * Most fields serve the search for the backend of a flow that the node does not know. In that
 * search, the packet is sent to backends, which send it back if they lack the connection, and is
 * passed to other nodes. The origin is the node that got the packet from the router.
 */
#ifndef HF_LBNODE_BPF_MAPS_PACKET_META_H
#define HF_LBNODE_BPF_MAPS_PACKET_META_H

#include "lib/packet/parse.h"

/* How a packet relates to its flow. */
enum hf_packet_kind {
	HF_KIND_NONE,	    /* the packet belongs to no flow */
	HF_KIND_WHOLE,	    /* an unfragmented packet of the flow */
	HF_KIND_ICMP_ERROR, /* an ICMP error that quotes a packet of the flow */
	HF_KIND_FIRST_FRAGMENT,
	HF_KIND_LATER_FRAGMENT,
};

struct hf_packet_meta {
	struct hf_packet packet;
	__u8 parsed; /* enum hf_parsed */
	__u8 kind;   /* enum hf_packet_kind */
	/* The flow's IP protocol. For an ICMP error, that of the quoted packet. */
	__u8 flow_protocol;
	bool may_have_pin;  /* false: the flow is known to have no pin (flow table entry) */
	__u64 flow_hash;    /* for a non-first fragment, the same as datagram_key */
	__u64 datagram_key; /* for a fragment: its key in the map `fragments` */
	__u32 service;	    /* the service's index in the service table, or HF_NO_SERVICE */
	__u32 origin;	    /* id of the origin */
	__u16 max_length;   /* if the packet is too big: the largest length that fits the tunnel */
	__u8 hops;	    /* number of times that one node has passed the packet to another */
	bool was_held;	    /* the daemon has queued the packet while it queried other nodes */
	__u32 outcome;	    /* the packet's struct hf_outcome, for tracing */
	__u32 slot_hash;    /* selects the flow's slot in the Maglev table */
	/* hf_address_hash() of the backend that has just sent the packet back, or 0. */
	__u32 returned_by;
	/* The backend whose ID is encoded in the packet's TCP timestamps, or HF_NO_BACKEND. */
	__u32 cookie_backend;
	/* Send the packet back to `origin` if no node knows its flow (HF_ENVELOPE_SEND_BACK). */
	bool origin_wants_back;
	/* Some backend has sent the packet back, to this node or to an earlier one. */
	bool was_returned;
	bool is_filtered_out; /* the service's `allow` or `deny` lists reject the client */
};

#define HF_NO_SERVICE 0xffffffff

_Static_assert(sizeof(struct hf_packet_meta) == 104, "no padding that the verifier could miss");

#endif
