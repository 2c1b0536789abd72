/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Encodes and seals (encrypts) gossip messages, and decodes them.
 *
 * This module and rumour.h use each other, as in SWIM: rumours travel with other messages, and the
 * urgent ones send a message of their own.
 */
#ifndef HF_SYNC_MESSAGE_H
#define HF_SYNC_MESSAGE_H

#include "proto/gossip.pb-c.h"
#include "syncd/core/member.h"

struct hf_rumour_page;
struct hf_sync;

/* Sends a datagram with this body, which may be NULL, to a member. Adds a summary of this node's
 * state, and piggybacks pending membership updates (rumours) if there is room. */
void hf_send_to_member(struct hf_sync *s, struct hf_member *to, const ProtobufCMessage *body);
/* Sends a member a datagram that carries only the membership updates in `page`. */
void hf_send_rumours(struct hf_sync *s, struct hf_member *to, struct hf_rumour_page *page);
/* Sends a ping that is padded to the maximum datagram size, to test the path's MTU. */
void hf_send_padded(struct hf_sync *s, struct hf_member *to, Holdfast__Ping ping);

/* Sends a hello to an endpoint, at first contact. `recipient` is NULL if it is not known which node
 * is there. */
void hf_send_hello(struct hf_sync *s, const struct hf_gossip_address *to,
		   const struct hf_identity *recipient, const Holdfast__Hello *hello);

/* Decodes a datagram, or returns NULL if it is invalid. The result is valid until the next call. */
Holdfast__Datagram *hf_datagram_decode(struct hf_sync *s, const uint8_t *bytes, size_t length);

/* Parses a gossiped statement of a member's state into `claim`. Returns false if it is invalid. */
bool hf_claim_read(const Holdfast__Member *message, struct hf_member_claim *claim);
/* Fills `message` with the member's identity and state. `with_facts` adds its name, address and the
 * rest of what it reports; the message then points into `member`. */
void hf_claim_write(const struct hf_member *member, Holdfast__Member *message, bool with_facts);

/* Seals a datagram with this body into s->sealed, and returns its length. */
size_t hf_seal_message(struct hf_sync *s, const struct hf_identity *recipient,
		       const ProtobufCMessage *body);

/* Returns the size in bytes that a message's body may have in any datagram. */
uint32_t hf_body_capacity(const struct hf_sync *s);

/* Returns whether this kind of datagram carries the sender's wall clock time. Only pings and their
 * acks do. */
static inline bool hf_carries_wall(const Holdfast__Datagram *datagram)
{
	return datagram->body_case == HOLDFAST__DATAGRAM__BODY_PING ||
	       datagram->body_case == HOLDFAST__DATAGRAM__BODY_ACK;
}

#endif
