/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A node and a backend that talk about connections, by the real programs of both. Every backend is
 * the one host that tests/packet/host.h has, at all of their addresses: it has the connection, or
 * not, as the test says.
 */
#ifndef HF_TESTS_PACKET_TALK_H
#define HF_TESTS_PACKET_TALK_H

#include "lbnode/flows/core/sharing.h"
#include "tests/packet/host.h"
#include "tests/packet/outer.h"
#include "tests/xdp_harness.h"

/* This node's id, another node, and backends a to c. */
#define SELF  0x100000001
#define NODE2 "198.51.100.33"
#define A     "192.0.2.101"
#define B     "192.0.2.102"
#define C     "192.0.2.103"

extern struct talk {
	struct harness node;
	struct hf_sharing sharing;
	uint64_t counters[HF_SHARING_COUNTER_END];
	struct outer sent;	     /* by the node, last */
	struct hf_host_claim said;   /* by the host, last */
	struct hf_claim_event heard; /* by the node, last */
	int said_count, heard_count;
	struct hf_record exported;
	struct hf_age exported_age;
	int exported_count;
} talk;
extern const uint8_t talk_hop_key[16];

/* Set-up and teardown of a test; unasked: no backend has said that it may be asked. */
int talk_begin(void **state);
int talk_begin_unasked(void **state);
int talk_end(void **state);

struct hf_address talk_address(const char *text);

/* Of all slots of pool p. */
void talk_set_slots(const char *choice, const char *previous);

/* The node guesses that the frame's flow is with that backend of pool p. */
void talk_guess(const struct frame *f, const char *backend);

/* The flow's packet at the node, which sends it to this backend. */
void talk_node_sends(const struct frame *f, const char *to);

/* Reads the node's packet at the backend that it went to, into *f. Returns that one's verdict. */
uint32_t talk_backend_gets(struct frame *f, const uint8_t *bytes, size_t length);

/* A new token each time: the host makes one claim for each in 268 ms. */
void talk_forget_claims(void);

/* Asserts that the host has made a claim, which is in talk.said; or none. */
void talk_host_says(void);
void talk_host_says_nothing(void);

/* The frame in which what the host said comes to the node. */
void talk_claim_frame(struct frame *f);

/* The node gets that frame, and believes it or not. */
void talk_node_hears(void);

/* Sets talk.heard_count to how many claims the node's programs have let pass, and talk.heard to the
 * last one. */
void talk_listen(void);

#endif
