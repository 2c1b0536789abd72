/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Private data in the GUE header (variant 0, flags 0: the whole optional field,
 * draft-ietf-intarea-gue-09 section 3.2), for BPF and C alike.
 *
 * From node to node, the second chance: which node sent the packet, on which hop, and a tag of
 * these bytes and the flow hash, which only a holder of the cluster's key can compute. The inner
 * packet is as the client sent it.
 *
 *	 0        1        2        3        4                 8                 12
 *	| version| kind   | hops   | flags  | origin          | epoch           | tag (8 bytes)
 *
 * From node to backend, the last chance: where to forward the packet if the backend has no such
 * flow (lbhost/bpf/last_chance.h). These are the ends of the tunnel to another backend, of either
 * family.
 *
 *	 0        1        2                 4                 8 (20)           12 (36)
 *	| version| kind   | port            | source          | address         | token (8 bytes)
 *
 * With a token at its end (kind "last chance, query") the node also asks the backend that has the
 * flow's connection to say so. A backend that forwards such a packet leaves only the query in it
 * (kind "query"):
 *
 *	| version| kind   | 0               | token (8 bytes)
 *
 * Nodes of 0.5.0 send a query of the kind "cookie" to the backend that a packet's timestamps name,
 * until its first probe has come back. If it has no such connection, it returns the packet to the
 * node, with the kind "returned".
 *
 * From backend to node, a claim: "the connection is here". Nothing follows it in its packet, whose
 * GUE protocol is 59, "no next header". The token is copied from the query. It proves that the node
 * has recently sent a packet of that flow, and that the sender of the claim has received it. A
 * token of zeros answers a last chance without a query: it says that this host answers queries. The
 * flow in such a claim does not count.
 *
 *	 0        1        2        3        4                 6
 *	| version| kind   | family | 0      | port of tunnel  | 0                |
 *	| client's port   | VIP's port      | token (8 bytes)                    |
 *	| client's address (16 bytes)       | VIP (16 bytes)                     |
 */
#ifndef HF_PACKET_ENVELOPE_H
#define HF_PACKET_ENVELOPE_H

#include <bpf/bpf_endian.h>
#include "lib/packet/siphash.h"

/* Nodes pass packets to each other inside a GUE header with private data, the envelope. A packet
 * that is too large for that goes to a node on the same link without one ("bare"). Its EtherType is
 * then this value plus its hop count, 0 or 1. IEEE 802 reserves both EtherTypes for local use. */
#define HF_BARE_ETHERTYPE 0x88b5

#define HF_ENVELOPE_VERSION 1

enum hf_envelope_kind {
	HF_ENVELOPE_SECOND_CHANCE = 1,
	HF_ENVELOPE_LAST_CHANCE = 2,
	HF_ENVELOPE_LAST_CHANCE_QUERY = 3,
	HF_ENVELOPE_QUERY = 4,
	HF_ENVELOPE_CLAIM = 5,
	HF_ENVELOPE_COOKIE = 6,
	HF_ENVELOPE_RETURNED = 7,
};

/* Flags: the inner packet is an ICMP error about the flow, or a fragment. */
#define HF_ENVELOPE_ICMP     1
#define HF_ENVELOPE_FRAGMENT 2

/* How many more nodes a packet may visit after the first, which the router chose by ECMP. */
#define HF_HOPS_MAX 2

/* The GUE header, variant 0 (draft-ietf-intarea-gue-09 section 3.2). */
struct hf_gue_header {
	__be16 version_length_protocol;
	__be16 flags;
};

/* A flag in the highest bit of hf_envelope.epoch. If the receiving nodes don't know the flow, they
 * are to send the packet back to the first node (`origin`), which counts as one more hop. */
#define HF_ENVELOPE_SEND_BACK 0x80000000U

struct hf_envelope {
	__u8 version;
	__u8 kind;
	__u8 hops; /* 0: the sender is the node that got the packet from the router */
	__u8 flags;
	__be32 origin; /* the id of the node that got the packet from the router */
	/* The version of the sender's table that says which nodes store which flows. */
	__be32 epoch;
	__u32 tag[2]; /* the authentication tag from hf_envelope_tag(), little-endian */
};

#define HF_ENVELOPE_WORDS (sizeof(struct hf_envelope) / 4)

/* Returns the envelope's authentication tag: SipHash-2-4 of its first 12 bytes and of the flow
 * hash. */
HF_INLINE __u64 hf_envelope_tag(const struct hf_envelope *e, __u64 flow_hash, struct hf_sip_key key)
{
	__u64 first = (__u64)e->flags << 24 | (__u64)e->hops << 16 | (__u64)e->kind << 8 |
		      e->version | (__u64)e->origin << 32;
	struct hf_sip s;

	hf_sip_init(&s, key);
	hf_sip24_update(&s, first);
	hf_sip24_update(&s, flow_hash << 32 | e->epoch);
	hf_sip24_update(&s, 20ULL << 56 | flow_hash >> 32);
	return hf_sip24_final(&s);
}

struct hf_last_chance4 {
	__u8 version;
	__u8 kind;
	__be16 port; /* the GUE port of the backend to which the packet is to be forwarded */
	__be32 source;
	__be32 address;
};

struct hf_last_chance6 {
	__u8 version;
	__u8 kind;
	__be16 port;
	__be32 source[4];
	__be32 address[4];
};

#define HF_LAST_CHANCE4_WORDS (sizeof(struct hf_last_chance4) / 4)
#define HF_LAST_CHANCE6_WORDS (sizeof(struct hf_last_chance6) / 4)

/* A tag that a node sends to a backend with a query about a flow. The backend copies it into its
 * reply, and so proves that it got the query. It is a little-endian SipHash. */
struct hf_token {
	__u32 word[2];
};

#define HF_TOKEN_WORDS (sizeof(struct hf_token) / 4)

struct hf_query_option {
	__u8 version;
	__u8 kind;
	__be16 reserved;
	struct hf_token token;
};

#define HF_QUERY_WORDS (sizeof(struct hf_query_option) / 4)

struct hf_claim {
	__u8 version;
	__u8 kind;
	__u8 family; /* the flow's family: 4 or 6 */
	__u8 reserved0;
	__be16 port; /* the UDP port at which the backend received the node's query */
	__be16 reserved1;
	__be16 source_port;
	__be16 destination_port;
	struct hf_token token;
	__be32 source[4]; /* IPv4: in the first word, the others are 0 */
	__be32 destination[4];
};

#define HF_CLAIM_WORDS (sizeof(struct hf_claim) / 4)

/* A token, which authenticates a backend's reply to a query, depends on the time in windows of 2^26
 * us. It is accepted in its own window and in the next. */
#define HF_TOKEN_SHIFT 26 /* a window is 67 s */

/* Returns the token that a node puts into a query about a flow, and expects in the backend's reply.
 * Only that node, `self`, checks it, so `window` is a time by its own clock. It is computed as the
 * tag of an envelope of the kind HF_ENVELOPE_CLAIM, with `window` as its epoch. */
HF_INLINE __u64 hf_token_make(__u32 self, __u32 window, __u64 flow_hash, struct hf_sip_key key)
{
	const struct hf_envelope e = {
		.version = HF_ENVELOPE_VERSION,
		.kind = HF_ENVELOPE_CLAIM,
		.origin = bpf_htonl(self),
		.epoch = bpf_htonl(window),
	};

	return hf_envelope_tag(&e, flow_hash, key);
}

_Static_assert(sizeof(struct hf_envelope) == 20, "five words");
_Static_assert(sizeof(struct hf_last_chance4) == 12, "three words");
_Static_assert(sizeof(struct hf_last_chance6) == 36, "nine words");
_Static_assert(sizeof(struct hf_query_option) == 12, "three words");
_Static_assert(sizeof(struct hf_claim) == 52, "thirteen words");

#endif
